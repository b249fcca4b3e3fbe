"""In a free course, no pass is lost and no video is granted twice, although tokens expire, Stepik fails and daemons
crash. The sandbox accepts each refresh token once, so some students are asked to connect again, and do.
CRASH_STRIDE=10 takes every tenth crash point."""
import os
import random

import pytest

from support.crash_points import STRIDE, CrashRun, run_crash_points
from support.fault_injection import start_passing_lessons, inject_faults, random_kills, wait_for_injected_faults
from support.free_courses import connect_stepik, reconnect_students, start_free_course
from support.world import DAEMONS, eventually


def connected_students(world, count):
    students = [student for student, _ in world.enrol(count, accounts=False)]
    for student in students:
        connect_stepik(world, student)
    eventually(60, "all were read", lambda: len(world.sql("select 1 from learning.v_enrollments")) == count)
    return students


@pytest.mark.long("faults")
def test_every_pass_opens_one_video_under_fault_injection(world):
    seed = int(os.environ.get("FAULT_SEED", random.randrange(1_000_000)))
    print(f"seed {seed}")
    lessons = start_free_course(world, 6)
    world.start("stepik-sync", "stepik-sync-2")
    passes = [(student, lesson) for student in connected_students(world, 10) for lesson in lessons]
    inject_faults(world, 0.2, seed, all_kinds=False)
    passing, rng = start_passing_lessons(world, passes, 30), random.Random(seed)
    for _ in range(3):
        world.control("POST", "/expire-tokens")
        random_kills(3)(world, rng, passing)
    passing.join()
    eventually(240, "videos open while calls fail", lambda: world.grants() >= len(passes) / 3, every=0.5)
    print(wait_for_injected_faults(world, 0.2, all_kinds=False, limit=240))
    world.control("DELETE", "/faults")
    for daemon in DAEMONS:
        world.wait_ready(daemon)

    eventually(
        240, "all videos are open", lambda: reconnect_students(world) or world.grants() == len(passes), every=0.5
    )
    world.assert_settled(expected=len(passes), subscriptions=len(passes), pairs=passes)
    assert not world.sql("select 1 from accounts.v_event_log where event->>'type' = 'student_left'")


class TokenRefreshCrashRun(CrashRun):
    """The work is one pass, which can be read only after a refresh of the student's token."""

    def run(self, shares):
        with self.world as world:
            self.lessons = start_free_course(world, 40)
            self.work = []
            tried = [self.points(*share) for share in shares]
            world.assert_settled(expected=self.operation_count, subscriptions=self.operation_count, limit=180)
        return tried

    def start(self, daemon, at):
        self.world.sql("update learning.student_tokens set refresh_claimed_until = now()")  # saves a minute of waiting
        return super().start(daemon, at)

    def start_operation(self):
        if not self.work:
            ((student, _),) = self.world.enrol(1, accounts=False)
            connect_stepik(self.world, student)
            self.work = [(student, lesson) for lesson in self.lessons]
        self.world.control("POST", "/expire-tokens")
        self.world.pass_lesson(*self.work.pop())

    def settled(self):
        reconnect_students(self.world)
        return super().settled()


@pytest.mark.long("crash student-tokens")
@pytest.mark.parametrize("when", ["before", "after"])
def test_a_crash_during_a_refresh_or_a_reading_loses_no_pass(when):
    assert run_crash_points(when, ("stepik-sync", 1, STRIDE), run=TokenRefreshCrashRun) > 0
