"""Active students are read one by one. Sweeps are an hour apart here, so nothing else can find their passes."""
import pytest
from support.crash_points import CrashRun, run_crash_points
from support.world import COURSE, World, eventually

pytestmark = pytest.mark.modules()

RARE_SWEEPS = {"stepik-sync": {"STEPIK_SWEEP_SECONDS": "3600"}}


def request_progress_refresh(world, user):
    """A student's own request; returns its outcome."""
    finished = (
        "select outcome from learning.v_sync_requests where finished_at is not null order by finished_at offset %s"
    )
    earlier = len(world.sql(finished, 0))
    world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": user})
    return eventually(60, "the request ends", lambda: world.sql(finished, earlier))[0][0]


def test_polling_survives_a_429_failing_calls_and_the_leaders_death():
    with World("polling", extra_env=RARE_SWEEPS) as world:
        world.start_all()
        students = world.enrol(5)
        lessons = [lesson for lesson, steps in world.connect_course() if steps > 0][:3]
        world.attach_videos(lessons)
        eventually(60, "the first sweep", lambda: world.sql("select from learning.sweeps where outcome = 'good'"))
        world.start("stepik-sync", "follower")
        for student, user in students:
            world.pass_lesson(student, lessons[0])
            assert request_progress_refresh(world, user) == "checked"
        world.sql("update learning.student_checks set requested_at = requested_at - interval '3 seconds'")
        assert request_progress_refresh(world, students[-1][1]) == "checked"

        world.control("POST", "/faults", {"target": "stepik", "kind": "status_429", "count": 1, "retry_after": 1})
        for student, _ in students:
            world.pass_lesson(student, lessons[1])
        eventually(60, "the second lessons open", lambda: world.grants() == 10)
        assert 0.5 <= world.sql("select learning.budget_share(b, now()) from learning.call_budgets b")[0][0] < 0.75

        for kind in ("status_500", "truncated"):
            world.control(
                "POST", "/faults", {"target": "stepik", "kind": kind, "count": 1, "path": "/api/course-grades"}
            )
        eventually(60, "empty outboxes", world.outboxes_empty)  # a killed relay's rows would wait for 30 s
        world.kill_and_restart("stepik-sync")
        for student, _ in students:
            world.pass_lesson(student, lessons[2])
        world.assert_settled(expected=15, subscriptions=15)
        assert world.sql("select count(*) from learning.sweeps") == [(1,)]


class PollingCrashRun(CrashRun):
    """The operation under test is one poll of an active student."""

    def __init__(self, when, name):
        super().__init__(when, f"_polling{name}")
        self.world.extra_env = RARE_SWEEPS

    def points(self, daemon, first, stride):
        def has_read_all():
            self.world.sql("update learning.courses set sweep_due_at = now() where students = 0")
            return self.world.sql("select from learning.enrollments having count(*) = 40")

        eventually(120, "a sweep finds the students", has_read_all, every=1)
        return super().points(daemon, first, stride)

    def start_operation(self):
        student, lesson = next(self.work)
        self.world.pass_lesson(student, lesson)
        self.world.sql(
            "update learning.enrollments set results_changed_at = case when stepik_user_id = %s then now() end", student
        )


@pytest.mark.long("crash-points")
@pytest.mark.parametrize("when", ["before", "after"])
def test_every_crash_point_of_a_reading(when):
    assert run_crash_points(when, ("stepik-sync", 1, 1), run=PollingCrashRun) > 0
