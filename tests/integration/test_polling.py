"""Active students are read one by one. Sweeps are an hour apart here, so nothing else can find their passes."""
import re
import subprocess

import pytest
from support.crash_points import CrashRun, run_crash_points
from support.free_courses import connect_stepik, enable_sign_in, make_free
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


def end_visits(world):
    world.sql("update accounts.sessions set created_at = now() - interval '11 minutes'")
    world.sql("update learning.enrollments set results_changed_at = null, read_requested_at = null")


def test_a_link_a_refresh_a_played_video_and_a_sign_in_make_a_student_active():
    with World("polling_visits", extra_env=RARE_SWEEPS) as world:
        world.start_all()
        students = world.enrol(5)
        linked, refreshed, watching, signing_in, absent = (student for student, _ in students)
        first, second = [lesson for lesson, steps in world.connect_course() if steps > 0][:2]
        world.attach_videos([first, second])
        eventually(60, "the first sweep", lambda: world.sql("select from learning.sweeps where outcome = 'good'"))
        sites = {student: world.visitor(f"student.{student}@example.org") for student in (linked, watching)}
        world.pass_lesson(watching, first)
        eventually(60, "a video to play", lambda: world.grants() == 1)
        end_visits(world)

        request_progress_refresh(world, dict(students)[refreshed])
        sites[linked].get(f"/go/{COURSE}/{second}")
        page = sites[watching].send(f"/lessons/{first}", f"/lessons/{first}/watch")
        sites[watching].get("/play/" + re.search(r"play(?:/|&#x2F;)([0-9a-f]{64})", page)[1])
        world.visitor(f"student.{signing_in}@example.org")
        served = "select stepik_user_id from learning.sync_requests where finished_at is not null order by 1"
        eventually(
            60, "only the link and the refresh ask for a read", lambda: world.sql(served) == [(linked,), (refreshed,)]
        )
        for student, _ in students:
            world.pass_lesson(student, second)
        eventually(60, "the visitors' lessons open", lambda: world.grants() == 5)
        assert not world.sql("select from learning.lesson_progress where passed and stepik_user_id = %s", absent)


def test_a_submission_unlocks_a_video_and_its_answer_is_neither_stored_nor_logged():
    with World("polling_submissions", extra_env=RARE_SWEEPS) as world:
        enable_sign_in(world)
        world.start_all(stepik_sync={"LOG_LEVEL": "debug"})
        make_free(world)
        _, lesson, *others = (entry["lesson"] for entry in world.control("GET", "/subscriptions")["lessons"])
        for other in others:
            world.control("POST", "/course/remove-lesson", {"lesson": other})
        students = [student for student, _ in world.enrol(3, accounts=False)]
        world.connect_course()
        world.attach_videos([lesson])
        eventually(60, "the course uses students' tokens", lambda: world.sql("select from learning.v_token_courses"))
        for student in students:
            connect_stepik(world, student)
        eventually(60, "all are read", lambda: len(world.sql("select from learning.token_readings")) == 3)
        world.stop("stepik-sync")
        end_visits(world)
        world.sql("delete from learning.lesson_polls")
        world.pass_lesson(students[0], lesson)
        world.start("stepik-sync", LOG_LEVEL="debug")
        world.assert_settled(expected=1, subscriptions=1)
        assert world.sql("select stepik_user_id from learning.submission_hints") == [(students[0],)]
        dump = subprocess.check_output(["pg_dump", "--data-only", world.database_url()], text=True)
        assert "sandbox-private-answer" not in dump + world.log("stepik-sync")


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


@pytest.mark.long("crash grant")
@pytest.mark.parametrize("when", ["before", "after"])
def test_every_crash_point_of_a_reading(when):
    assert run_crash_points(when, ("stepik-sync", 1, 1), run=PollingCrashRun) > 0
