"""Game day: injects faults into a running system while students keep passing lessons. Each fault must fire its alert
in time, and the system must recover.

`at` is the interface through which a scenario acts on the system. The scenarios here work on any system and are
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


def is_alert_clear(one, at):
    """Whether the alert is clear and stays clear. Work left from the previous fault may fire it again."""
    if at.is_alert_firing(one):
        return False
    time.sleep(4)
    return not at.is_alert_firing(one)


def run_fault_scenario(one, at):
    """Yields the seconds until the alert fired, then the seconds until it cleared and all passed lessons were
    unlocked."""
    if one.page:
        at.eventually(RECOVERY_TIMEOUT, f"{one.page} is off", lambda: is_alert_clear(one, at))
    one.do(at)
    started_at = time.monotonic()
    try:
        if one.page:
            at.eventually(one.within, f"{one.page} fires: {one.name}", lambda: at.is_alert_firing(one))
        yield time.monotonic() - started_at
    finally:
        one.undo(at)
    started_at, passed = time.monotonic(), at.passed()
    at.eventually(
        RECOVERY_TIMEOUT,
        f"recovery: {one.name}",
        lambda: at.are_unlocked(passed) and not (one.page and at.is_alert_firing(one)),
    )
    yield time.monotonic() - started_at


def eval_on_passes_queue(at, expression):
    """Evaluates Erlang with Q bound to the queue of passed lessons."""
    return at.eval_on_broker(
        f'rabbit_amqqueue:with(rabbit_misc:r(<<"/">>, queue, <<"{at.prefix}.boomstream-grant.passes">>), fun(Q) -> {expression} end).'
    )


def delete_queue(at):
    at.signal("keep-queues", signal.SIGSTOP)  # it would restore the queue within seconds
    eval_on_passes_queue(at, 'rabbit_amqqueue:delete(Q, false, false, <<"game day">>)')


def publish_malformed_message(at):
    at.eval_on_broker(
        f'rabbit_basic:publish(rabbit_misc:r(<<"/">>, exchange, <<>>), <<"{at.prefix}.stepik-sync.requests">>, [], <<"nonsense">>).'
    )


COMMON_SCENARIOS = {
    "hangs": FaultScenario(
        "boomstream-grant hangs",
        "DaemonDown",
        "boomstream-grant",
        20,
        lambda at: at.signal("boomstream-grant", signal.SIGSTOP),
        lambda at: at.signal("boomstream-grant", signal.SIGCONT),
    ),
    "database": FaultScenario(
        "PostgreSQL is stopped",
        "DatabaseDown",
        "",
        20,
        lambda at: at.servers("stop-database"),
        lambda at: at.servers("start-database"),
    ),
    "memory": FaultScenario(
        "RabbitMQ is out of memory",
        "BrokerBlocked",
        "",
        20,
        lambda at: at.eval_on_broker("vm_memory_monitor:set_vm_memory_high_watermark(0.00001)."),
        lambda at: at.eval_on_broker("vm_memory_monitor:set_vm_memory_high_watermark({absolute, 2147483648})."),
    ),
    "nonsense": FaultScenario(
        "Boomstream returns invalid responses",
        "ProviderCircuitOpen",
        "",
        60,
        lambda at: at.fault("boomstream", "bad_gateway_html"),
        lambda at: at.clear_faults(),
    ),
    "queue": FaultScenario(
        "a queue is deleted while keep-queues hangs",
        "UnroutedEvents",
        "boomstream-grant.passes",
        20,
        delete_queue,
        lambda at: at.signal("keep-queues", signal.SIGCONT),
        is_alert=False,
    ),
    "letter": FaultScenario(
        "a malformed message arrives",
        "DeadLetters",
        "",
        30,
        publish_malformed_message,
        lambda at: at.ctl("dead-letters", "drop", "stepik-sync.requests", "--yes", "--reason", "a game day"),
    ),
}
