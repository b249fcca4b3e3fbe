"""Every crash point: a daemon is killed at its N-th socket call, before or after it, for N = 1, 2, … until the run
ends by itself; each time it is started again and the same invariants must hold.

Counting starts when the daemon is up and the work begins (CRASHPOINT_ARM), so the points are those of one piece
of work: a grant for boomstream-grant, a sweep page with a pass for stepik-sync, the events of one grant for
web-gateway, a purchase and its refund for billing (integration/test_crash_points_of_purchases.py). The restarted
process finishes the remaining work, and is then killed at the next point."""
import concurrent.futures
import itertools
import os
import signal
import time

from support.programs import program
from support.world import Failed, World, eventually, wait

STRIDE = int(os.environ.get("CRASH_STRIDE", "1"))  # 10 makes the long tests take every tenth point


def crash_library():
    library = program("libcrashpoint.so")
    # The loader would only warn, and a run without a single crash would pass.
    assert library.exists(), f"{library} is missing"
    return str(library)


class CrashRun:
    """One system in which daemons are killed, point after point. `when` is "before" or "after" the socket call."""

    def __init__(self, when, name=""):
        self.when = when
        self.cancelled = False
        self.world = World(f"crash_{when}{name}")
        self.operation_count = 0  # the operations started so far: passed lessons, or the work of a subclass

    def run(self, shares):
        """`shares` are (daemon, first, stride): every stride-th point from `first`. Returns how many each daemon
        had."""
        with self.world as world:
            world.start_all()
            lessons = [lesson for lesson, steps in world.connect_course() if steps > 0][:40]
            world.attach_videos(lessons)
            students = world.enrol(40)
            self.work = iter([(student, lesson) for lesson in lessons for student, _ in students])
            tried = [self.points(*share) for share in shares]
            world.assert_settled(expected=self.operation_count, subscriptions=self.operation_count, limit=180)
        return tried

    def points(self, daemon, first, stride):
        """Kills the daemon at each point, and returns their number. All earlier work must finish before the next one:
        a call in flight is retried after 12 s, and a dead leader's lease expires after 10 s."""
        world = self.world
        world.stop(daemon)
        for tried in itertools.count():
            assert not self.cancelled
            at = first + tried * stride
            process, arm = self.start(daemon, at)
            if tried:
                eventually(
                    300, f"{daemon}, point {at - stride} {self.when}: all {self.operation_count} are done", self.settled
                )
            if daemon == "stepik-sync":  # else the calls of waiting for the lease would be counted
                eventually(30, "it leads", lambda: world.metric(daemon, "coursegate_stepik_leader") == 1)
            arm.touch()
            self.start_operation()
            self.operation_count += 1
            if self.finishes_without_crash(daemon, process):
                break
            if process.returncode != -signal.SIGKILL:
                raise Failed(f"{daemon}, point {at}: ended with {process.returncode}\n{world.log_tail(daemon)}")
        # it would still die at its point, with nobody to start it again
        world.stop(daemon, signal.SIGKILL)
        world.start(daemon)
        return tried

    def start_operation(self):
        self.world.pass_lesson(*next(self.work))

    def start(self, daemon, at):
        """Starts the daemon with tests/crashpoint.c. Returns the process, and the file that starts the count."""
        arm = self.world.log_dir / "armed"
        arm.unlink(missing_ok=True)
        self.world.start(
            daemon,
            LD_PRELOAD=crash_library(),
            CRASHPOINT_AT=str(at),
            CRASHPOINT_WHEN=self.when,
            CRASHPOINT_ARM=str(arm),
        )
        return self.world.processes[daemon], arm

    def finishes_without_crash(self, daemon, process):
        """True when the work was done, False when the daemon died at its point."""
        deadline = time.monotonic() + 300
        while time.monotonic() < deadline:
            if process.poll() is not None:
                return False
            if self.settled():
                return process.poll() is None
            wait(0.05)
        raise Failed(f"neither died nor done within 300 s; its log ends:\n{self.world.log_tail(daemon)}")

    def settled(self):
        """Whether all work so far is complete. A subclass overrides this together with start_operation()."""
        world = self.world
        return (
            world.grants() == self.operation_count
            and world.outboxes_empty()
            and world.sql("select count(*) from accounts.v_event_log where event->>'type' = 'grant_issued'")[0][0]
            == self.operation_count
        )


def run_crash_points(when, *shares, run=CrashRun):
    """Each of `shares` is (daemon, first point, stride). Six worlds share the points and run in
    parallel, because half of the time is waiting. Returns how many points there were."""
    started_at, worlds = time.monotonic(), 6

    runs = [run(when, f"_{n}") for n in range(worlds)]

    def part(index):
        return runs[index].run([(daemon, first + stride * index, stride * worlds) for daemon, first, stride in shares])

    with concurrent.futures.ThreadPoolExecutor(worlds) as pool:
        try:
            parts = concurrent.futures.as_completed([pool.submit(part, n) for n in range(worlds)])
            tried = [sum(of_all) for of_all in zip(*(each.result() for each in parts))]
        finally:  # after a failure or a timeout, the pool would otherwise wait for all remaining points
            for each in runs:
                each.cancelled = True
    for (daemon, first, stride), points in zip(shares, tried):
        which = "all there are" if stride == 1 else f"one in {stride} from {first}"
        print(f"{daemon}: {points} crash points, {which} ({when} the call)", flush=True)
    print(f"in {time.monotonic() - started_at:.0f} s", flush=True)
    return sum(tried)
