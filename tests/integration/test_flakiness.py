"""Each test program with a database passes 20 times on a busy machine: ROUNDS (5) times in each of four parts.
STEADY_PROGRAMS names some programs instead of all *_pgtest.

Four programs run at once and take each other's processors. Each has a PostgreSQL of its own, in which a neighbour
keeps transactions open. At a random moment of each run the clock of program and server is set forward by 12 s,
CLOCK_STEPS (1) times: more steps find a sensitive test sooner. The output of a run that failed stays in
.local/log/steady_tests/."""
import contextlib
import os
import queue
import random
import shutil
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import psycopg2
import pytest

from support.programs import program as built_program
from support.fault_scenarios import SimulatedHost
from support.world import ROOT, Failed, wait

pytestmark = pytest.mark.timeout(75 * 60)

LOGS = ROOT / ".local/log/steady_tests"
ROUNDS = int(os.environ.get("ROUNDS", 5))
CLOCK_STEPS = int(os.environ.get("CLOCK_STEPS", 1))
STEP_SECONDS = 12
PARALLEL_RUNS = 4
RUN_LIMIT = 1800  # seconds


class IsolatedEnvironment:
    """A PostgreSQL and a clock, for one run at a time."""

    def __init__(self, number):
        self.process = None
        self.folder = ROOT / f".local/steady-{number}"
        self.machine, self.seconds_ahead, self.is_over = SimulatedHost(LOGS, f"clock-{number}"), 0, threading.Event()

    def servers(self, verb, *more, **environment):
        subprocess.run(
            [ROOT / "deploy/local/servers", verb, self.folder, *more],
            check=True,
            timeout=300,
            env={**os.environ, **environment},
        )

    @contextlib.contextmanager
    def running(self):
        try:
            self.servers("up", "--in-memory")
            self.servers("stop-broker")
            self.servers("restart-database", **self.machine.environment())
            self.url = subprocess.check_output(
                ["bash", "-c", '. "$0" && echo "$TEST_DATABASE_URL"', self.folder / "env"], text=True, timeout=60
            ).strip()
            threading.Thread(target=self.hold_write_transactions, daemon=True).start()
            yield self
        finally:
            self.is_over.set()
            if self.process:
                self.process.kill()
            self.servers("down")

    def hold_write_transactions(self):
        """A transaction that writes holds back the event log of every database of its server."""
        with contextlib.suppress(psycopg2.OperationalError), contextlib.closing(
            psycopg2.connect(self.url)
        ) as connection:
            while not self.is_over.wait(random.uniform(0, 0.2)):
                with connection, connection.cursor() as cursor:
                    cursor.execute("select pg_current_xact_id()")
                    wait(random.uniform(0, 0.2))

    def run(self, program, log, expected_seconds):
        """Returns (exit code, whether the clock was set while the program ran)."""
        environment = {**os.environ, **self.machine.environment(), "TEST_DATABASE_URL": self.url}
        with open(log, "wb") as out:
            process = subprocess.Popen(
                [program, "--reporter", "compact"], cwd=ROOT, env=environment, stdout=out, stderr=out
            )
        self.process = process
        started_at, steps = time.monotonic(), 0
        for moment in sorted(random.uniform(0, expected_seconds) for _ in range(CLOCK_STEPS)):
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(started_at + moment - time.monotonic())
                break
            self.seconds_ahead, steps = self.seconds_ahead + STEP_SECONDS, steps + 1
            self.machine.put(seconds_ahead=self.seconds_ahead)
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(RUN_LIMIT)
        process.kill()
        return process.wait(60), steps > 0


def database_test_programs():
    """The largest first. The names come from the sources, so that a program which was not built is not overlooked."""
    sources = [*ROOT.glob("libs/*/tests/*_pgtest.cpp"), *ROOT.glob("services/*/tests/*_pgtest.cpp")]
    names = {f"{path.parents[1].name}_pgtest" for path in sources}
    names |= {"playback_pgtest", "histories_pgtest"}  # tests/ builds them from several services
    names = os.environ.get("STEADY_PROGRAMS", "").split() or names
    return sorted(map(built_program, names), key=lambda path: -path.stat().st_size)


@pytest.mark.parametrize("part", [pytest.param(n, marks=pytest.mark.long(f"steady {n}")) for n in (1, 2, 3, 4)])
def test_database_tests_pass_on_a_busy_machine(part):
    programs = database_test_programs()
    assert programs
    shutil.rmtree(LOGS, ignore_errors=True)
    LOGS.mkdir(parents=True)
    free_environments, seconds = queue.SimpleQueue(), {}  # seconds: of each program's last run

    def passes(program, number):
        environment, log = free_environments.get(timeout=60), LOGS / f"{program.name}-{number}.log"
        try:
            for _ in range(20):
                started_at, first_guess = time.monotonic(), program.stat().st_size / 2e6  # a second for 2 MB
                code, was_clock_stepped = environment.run(program, log, 0.8 * seconds.get(program, first_guess))
                seconds[program] = time.monotonic() - started_at
                if code != 0 or was_clock_stepped:  # a run that ended before its step does not count
                    break
            else:
                raise Failed(f"{program.name} always ended before the clock was set")
        finally:
            free_environments.put(environment)
        print(
            f"{'ok    ' if code == 0 else 'FAILED'} {program.name}, round {number}: {seconds[program]:.0f} s",
            flush=True,
        )
        if code == 0:
            log.unlink()
        return code == 0

    with ThreadPoolExecutor(PARALLEL_RUNS) as threads, contextlib.ExitStack() as cleanup:
        for number in range(PARALLEL_RUNS):
            free_environments.put(cleanup.enter_context(IsolatedEnvironment(number).running()))
        cleanup.callback(threads.shutdown, wait=False, cancel_futures=True)
        rounds = range((part - 1) * ROUNDS + 1, part * ROUNDS + 1)
        runs = {
            f"{program.name}-{number}": threads.submit(passes, program, number)
            for number in rounds
            for program in programs
        }
        failed = [name for name, run in runs.items() if not run.result()]
    assert not failed, f"see {LOGS}"
