"""A game day with all daemons: each scenario of fault_scenarios.py runs in turn, while students pass lessons and
game_day_workload.py has work for the shop, the box office and the channels. Each time the right alert fires in
time, and the system recovers automatically: nothing is lost, nothing is done twice. It prints the alert, its delay,
the finding of `doctor` and the time to recover. SABOTAGES selects by parts of names, with commas."""
import os
import pathlib
import subprocess
import textwrap
import time

import psycopg2
import pytest

from game_day import RECOVERY_TIMEOUT, run_fault_scenario
from support.game_day_workload import Workload
from support.fault_scenarios import FAULT_SCENARIOS, FaultyProxy, SimulatedHost, System, record_backups
from support.school import School
from support.monitoring import run_prometheus
from support.world import DAEMONS, Failed, World, eventually, control_servers, services

pytestmark = [pytest.mark.long("game-day"), pytest.mark.optimised, pytest.mark.timeout(75 * 60)]

CANARY = "canary@example.org"


def format_seconds(number):
    return "at once" if number < 1 else f"{number:.0f} s"


def run_failure_scenario(scenario, system, workload):
    """Runs one scenario to its end, and returns its row of the table."""

    def inject_during_workload(_):
        workload.prepare()
        scenario.do(system)
        workload.start()

    def is_workload_done():
        if unfinished := workload.unfinished_work():
            raise OSError(", ".join(unfinished))
        return True

    steps = run_fault_scenario(scenario._replace(do=inject_during_workload), system)
    alert_seconds = next(steps)
    findings = system.doctor() if scenario.page else {}
    text = findings.get(scenario.page.lower()) or "; ".join(findings.values()) or "–"
    text = textwrap.shorten(text.replace(system.prefix, "coursegate"), 140, placeholder=" …")
    alert = scenario.page or "none: no impact"
    recovery_seconds, recovered_at = next(steps), time.monotonic()
    for daemon in services.daemons():
        system.world.wait_ready(daemon, RECOVERY_TIMEOUT)
    eventually(RECOVERY_TIMEOUT, "the workload is done", is_workload_done)
    return f"| {scenario.name} | {alert} | {format_seconds(alert_seconds) if scenario.page else '–'} | {text} | {format_seconds(recovery_seconds + time.monotonic() - recovered_at)} |"


def run_all_scenarios(name_parts):
    chosen = [scenario for scenario in FAULT_SCENARIOS if any(word in scenario.name for word in name_parts)]
    assert chosen, f"no scenario matches {name_parts}"
    with World("game_day") as world:
        machine = SimulatedHost(world.log_dir)
        proxies = {
            kind: FaultyProxy(world.resolve_placeholder(kind, daemon))
            for kind, daemon in (("database", "boomstream-grant"), ("broker", "stepik-sync"))
        }
        world.start("sandbox")
        for daemon in dict.fromkeys((*DAEMONS, *services.daemons())):
            settings = {
                "stepik-sync": {"AMQP_URL": proxies["broker"].url},
                "boomstream-grant": {"DATABASE_URL": proxies["database"].url},
                "web-gateway": {"CANARY_STUDENT": CANARY},
                "monitor": {"CANARY_STUDENT": CANARY, "CANARY_SECONDS": "2", "CANARY_VIDEO_SECONDS": "1"},
            }.get(daemon, {})
            world.start(daemon, **machine.environment(), **settings)
        lessons = [lesson for lesson, steps in world.connect_course() if steps > 0]
        world.attach_videos(lessons)
        students = world.enrol(80)
        world.gateway(
            "POST",
            "/v1/users",
            {
                "email": CANARY,
                "stepik_user_id": world.control("POST", "/students", {"list": [{"email": CANARY}]})["students"][0][
                    "user"
                ],
            },
        )
        workload = Workload(School.from_world(world))
        record_backups(world, "0")
        daemons = {name: port for name, port in world.admin_ports.items() if name != "sandbox"}
        with run_prometheus(
            pathlib.Path(os.environ["TEST_SERVERS_DIR"]), daemons, world.gateway_url, world.log_dir
        ) as query_prometheus:
            system = System(
                world,
                machine,
                proxies,
                query_prometheus,
                [(student, lesson) for lesson in lessons for student, _ in students],
                pace=0.5,
            )
            started_at, errors = time.monotonic(), []
            try:
                world.sql("alter system set max_connections = 100")  # so that they are soon used up
                system.servers("restart-database")  # on a disk that may be full
                for scenario in chosen:
                    try:
                        print(run_failure_scenario(scenario, system, workload), flush=True)
                    # The remaining scenarios still run.
                    except (Failed, OSError, subprocess.SubprocessError, psycopg2.Error) as failure:
                        errors.append(f"{scenario.name}: {failure}")
                        print(errors[-1], flush=True)
            finally:
                system.end()
                world.sql("alter system reset max_connections")
                control_servers("restart-database")
            world.assert_settled(len(system.done), len(system.done), pairs=system.done, canary=CANARY)
            assert not errors, "\n".join(errors)
        print(
            f"{len(chosen)} scenarios in {time.monotonic() - started_at:.0f} s, {len(system.done)} lessons passed meanwhile:"
            " each has its video, once; "
            f"{len(workload.ticket_orders)} tickets, posts and members each"
        )


def test_each_failure_alerts_and_recovers():
    run_all_scenarios(os.environ.get("SABOTAGES", "").split(","))
