"""An idle system sends few requests to its broker and its database. Requests are counted, not processor time, so a
busy machine changes nothing."""
import signal
import subprocess
import time
import types

import pytest
from support.fault_scenarios import FaultyProxy
from support.world import World, eventually, services, wait

WATCHED = "guest-list"
SECONDS = 35  # longer than the poll intervals of keep-queues and of monitor
# Limits per second and program: about twice the measured rates.
MAX_STATEMENTS = 10
MAX_WRITES = 4
MAX_WRITES_BY_DAEMON = {"monitor": 20, "keep-queues": 50}  # these two look at every queue of the system


def count_statements(world, daemon):
    return world.metric(daemon, "coursegate_db_query_seconds_count")


def start_health_check(world, daemon, mark, seconds):
    return subprocess.Popen(
        [world.program("coursegate-ctl"), "ready", "--watch", str(seconds), "--mark", mark],
        env={**world.environment(), "ADMIN_PORT": str(world.admin_ports[daemon])},
    )


def measure_rates(world, proxies):
    def counts():
        return {
            **{(name, "writes to the broker"): proxy.writes for name, proxy in proxies.items()},
            **{(name, "statements"): count_statements(world, name) for name in services.daemons()},
        }

    before, started_at = counts(), time.monotonic()
    wait(SECONDS)
    return {key: (count - before[key]) / (time.monotonic() - started_at) for key, count in counts().items()}


@pytest.fixture(scope="module")
def idle():
    """All daemons after an idle period, their rates and logs during it, and a health check that watches WATCHED."""
    with World("idle_system") as world:
        proxies = {name: FaultyProxy(world.amqp_url) for name in (*services.daemons(), "keep-queues")}
        world.keep_queues(proxies["keep-queues"].url)
        world.start("sandbox")
        for daemon in sorted(services.daemons(), key=lambda name: name != "web-gateway"):  # the others need its address
            world.start(daemon, AMQP_URL=proxies[daemon].url, STEPIK_SWEEP_SECONDS="300")
        mark = world.log_dir / "ready"
        assert start_health_check(world, WATCHED, mark, 600).wait(25) == 0  # the first check gives its verdict at once
        watching = start_health_check(world, WATCHED, mark, 600)
        try:
            offsets = {name: len(world.log(name)) for name in proxies}
            rates = measure_rates(world, proxies)
            logs = {name: world.log(name)[offset:] for name, offset in offsets.items()}
            yield types.SimpleNamespace(world=world, rates=rates, logs=logs, watching=watching, mark=mark)
        finally:
            watching.kill()
            watching.wait()
        world.assert_no_crashes()


def test_idle_daemons_send_few_requests(idle):
    for (name, measure), rate in idle.rates.items():
        print(f"{name}: {rate:.1f} {measure} a second")
        assert (
            0 < rate <= (MAX_STATEMENTS if measure == "statements" else MAX_WRITES_BY_DAEMON.get(name, MAX_WRITES))
        ), name


def test_idle_daemons_close_their_spare_connections(idle):
    """The ceiling of the benchmark `idle`. Full pools would hold 58."""
    eventually(120, "at most 30 database connections", lambda: 0 < idle.world.database_connections() <= 30, every=0.5)


def test_idle_daemons_log_no_warnings(idle):
    """A connection that is idle longer than its heartbeat would cause one."""
    for name, log in idle.logs.items():
        for line in log.splitlines():
            if '"slow statement"' in line and '"rows":' in line:  # it has succeeded, on a busy machine
                continue
            assert '"level":"warning"' not in line and '"level":"error"' not in line, f"{name} logs {line}"


def test_a_watching_health_check_notices_a_hanging_daemon(idle):
    world, mark = idle.world, idle.mark
    assert idle.watching.poll() is None, "the health check of a ready daemon ended early"
    world.processes[WATCHED].send_signal(signal.SIGSTOP)
    assert idle.watching.wait(25) == 1
    assert not mark.exists()
    world.processes[WATCHED].send_signal(signal.SIGCONT)
    world.wait_ready(WATCHED)
    assert start_health_check(world, WATCHED, mark, 600).wait(25) == 0
    assert start_health_check(world, WATCHED, mark, 1).wait(25) == 0
    assert mark.exists()
