"""Game day: injects faults into a running system while students keep passing lessons. Each fault must fire its alert
in time, and the system must recover.

`system` is the interface through which a scenario acts on the system. The scenarios here work on any system and are
offered in the demo (demo/fault_drill.py); tests/support/fault_scenarios.py has more.
"""
import signal
import time
from typing import Callable, NamedTuple

RECOVERY_TIMEOUT = 180  # seconds


class FaultScenario(NamedTuple):
    name: str
    page: str  # the alert's section in docs/operations/runbook.md; empty: recovers before any alert
    about: str  # the component that the alert names; may be empty
    within: int  # seconds until the alert fires
    do: Callable
    undo: Callable  # removes the cause or follows the runbook; the effects must heal automatically
    is_alert: bool = True  # otherwise only coursegate-ctl doctor detects it here


def is_alert_clear(scenario, system):
    """Whether the alert is clear and stays clear. Work left from the previous fault may fire it again."""
    if system.is_alert_firing(scenario):
        return False
    time.sleep(4)
    return not system.is_alert_firing(scenario)


def run_fault_scenario(scenario, system):
    """Yields the seconds until the alert fired, then the seconds until it cleared and all passed lessons were
    unlocked."""
    if scenario.page:
        system.eventually(RECOVERY_TIMEOUT, f"{scenario.page} is off", lambda: is_alert_clear(scenario, system))
    scenario.do(system)
    started_at = time.monotonic()
    try:
        if scenario.page:
            system.eventually(
                scenario.within, f"{scenario.page} fires: {scenario.name}", lambda: system.is_alert_firing(scenario)
            )
        yield time.monotonic() - started_at
    finally:
        scenario.undo(system)
    started_at, passed = time.monotonic(), system.passed()
    system.eventually(
        RECOVERY_TIMEOUT,
        f"recovery: {scenario.name}",
        lambda: system.are_unlocked(passed) and not (scenario.page and system.is_alert_firing(scenario)),
    )
    yield time.monotonic() - started_at


def eval_on_passes_queue(system, expression):
    """Evaluates Erlang with Q bound to the queue of passed lessons."""
    return system.eval_on_broker(
        f'rabbit_amqqueue:with(rabbit_misc:r(<<"/">>, queue, <<"{system.prefix}.boomstream-grant.passes">>), fun(Q) -> {expression} end).'
    )


def delete_queue(system):
    system.signal("keep-queues", signal.SIGSTOP)  # it would restore the queue within seconds
    eval_on_passes_queue(system, 'rabbit_amqqueue:delete(Q, false, false, <<"game day">>)')


def publish_malformed_message(system):
    system.eval_on_broker(
        f'rabbit_basic:publish(rabbit_misc:r(<<"/">>, exchange, <<>>), <<"{system.prefix}.stepik-sync.requests">>, [], <<"nonsense">>).'
    )


COMMON_SCENARIOS = {
    "hangs": FaultScenario(
        "boomstream-grant hangs",
        "DaemonDown",
        "boomstream-grant",
        20,
        lambda system: system.signal("boomstream-grant", signal.SIGSTOP),
        lambda system: system.signal("boomstream-grant", signal.SIGCONT),
    ),
    "database": FaultScenario(
        "PostgreSQL is stopped",
        "DatabaseDown",
        "",
        20,
        lambda system: system.servers("stop-database"),
        lambda system: system.servers("start-database"),
    ),
    "memory": FaultScenario(
        "RabbitMQ is out of memory",
        "BrokerBlocked",
        "",
        20,
        lambda system: system.eval_on_broker("vm_memory_monitor:set_vm_memory_high_watermark(0.00001)."),
        lambda system: system.eval_on_broker("vm_memory_monitor:set_vm_memory_high_watermark({absolute, 2147483648})."),
    ),
    "nonsense": FaultScenario(
        "Boomstream returns invalid responses",
        "ProviderCircuitOpen",
        "",
        60,
        lambda system: system.fault("boomstream", "bad_gateway_html"),
        lambda system: system.clear_faults(),
    ),
    "queue": FaultScenario(
        "a queue is deleted while keep-queues hangs",
        "UnroutedEvents",
        "boomstream-grant.passes",
        20,
        delete_queue,
        lambda system: system.signal("keep-queues", signal.SIGCONT),
        is_alert=False,
    ),
    "letter": FaultScenario(
        "a malformed message arrives",
        "DeadLetters",
        "",
        30,
        publish_malformed_message,
        lambda system: system.ctl("dead-letters", "drop", "stepik-sync.requests", "--yes", "--reason", "a game day"),
    ),
}
