"""With production's limits, neither faults nor bulk work of the sample course delay a student of the second one."""
import base64
import contextlib
import itertools
import json
import time
import urllib.request

import pytest

from support.second_course import SECOND_COURSE, add_second_course, enrol_in
from support.world import COURSE, PRODUCTION_LIMITS, World, call, eventually

pytestmark = pytest.mark.modules()

CLICKERS = itertools.count(700_000_001)
CROWD = 100


def owner_of_sample_course(world):
    keys = base64.b64encode(b"sandbox-client:sandbox-secret").decode()
    request = urllib.request.Request(
        f"{world.sandbox_url}/oauth2/token/", b"grant_type=client_credentials", {"Authorization": f"Basic {keys}"}
    )
    with urllib.request.urlopen(request, timeout=30) as response:
        token = json.load(response)["access_token"]
    return call(world.sandbox_url, "GET", "/api/stepics/1", token=token)[1]["users"][0]["id"]


def set_up_courses(world, students):
    world.start_all(boomstream_grant=PRODUCTION_LIMITS["boomstream_grant"])
    world.crowd = world.enrol(students)
    world.connect_course()
    (world.lesson,) = add_second_course(world, 1)
    world.owner = owner_of_sample_course(world)
    swept = "select count(*) = 2 from learning.courses where last_sweep_good"
    eventually(60, "both courses are swept", lambda: world.sql(swept)[0][0])


@pytest.fixture(scope="module")
def school():
    with World("course_isolation") as world:
        set_up_courses(world, CROWD)
        yield world
        world.assert_no_crashes()


def restart_sync(world, **settings):
    """Also ends the pauses and requests that an earlier case has left."""
    world.stop("stepik-sync")
    world.sql("update learning.call_budgets set paused_until = '-infinity'")
    world.sql("delete from learning.credential_pauses")
    world.sql("delete from learning.student_checks")
    world.sql("delete from learning.lookups")
    world.start("stepik-sync", **settings)


def request_reads(world, count):
    for _, user in world.crowd[:count]:
        world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": user})


def make_due(world, column):
    world.sql(f"update learning.courses set {column} = now() where course_id = %s", COURSE)


def add_fault(world, **fault):
    """For the sample course only. Returns a function that counts the hits."""
    world.control("POST", "/faults", {"target": "stepik", "share": 1, "body_has": f"account={world.owner};", **fault})
    return lambda: world.control("GET", "/faults")["faults"][-1]["hits"]


def await_call(world, path, before):
    eventually(60, f"a call of {path}", lambda: world.calls("stepik", path) > before)


# Each case disturbs the sample course, yields while the student opens the link, and may then check the sample course.
def rate_limit(world):
    hits = add_fault(world, kind="status_429", retry_after=60)
    request_reads(world, 1)
    eventually(30, "the refusal", hits)
    world.start("stepik-sync", "follower", **PRODUCTION_LIMITS["stepik_sync"])
    try:
        request_reads(world, 10)
        yield
    finally:
        world.stop("follower")
    assert hits() == 1, "Retry-After was not obeyed"


def hanging_calls(world):
    hits = add_fault(world, kind="latency", millis=8000)
    request_reads(world, 10)
    eventually(30, "a call hangs", hits)
    yield


def server_errors(world):
    hits = add_fault(world, kind="status_500")
    request_reads(world, 10)
    eventually(60, "a dozen calls have failed", lambda: hits() >= 12)
    yield


def failing_submissions(world):
    hits = add_fault(world, kind="status_500", path="/api/submissions")

    def poll_submissions():  # the daemon would choose them only for a far larger course
        world.sql("update learning.courses set discovery = 'submissions' where course_id = %s", COURSE)
        world.sql(
            """insert into learning.lesson_polls (course_id, lesson_id, step_id)
            select * from learning.last_tasks where course_id = %s on conflict do nothing""",
            COURSE,
        )
        return hits()

    eventually(30, "a list of submissions fails", poll_submissions)
    yield


def structure_sync(world):
    before = world.calls("stepik", "/api/sections")
    make_due(world, "structure_due_at")
    await_call(world, "/api/sections", before)
    yield


def crowd_of_clicks(world):
    ((began,),) = world.sql("select now()")
    request_reads(world, CROWD)
    yield
    outcomes = "select distinct outcome from learning.sync_requests where course_id = %s and finished_at > %s"
    assert set(world.sql(outcomes, COURSE, began)) == {("checked",), ("failed",)}
    restart_sync(world, STEPIK_SWEEP_SECONDS="3600", STEPIK_CONCURRENCY="16")  # faster, and without sweeps
    served = "select from learning.enrollments where course_id = %s and last_read_at > %s and not is_awaited"
    eventually(60, "everybody is read", lambda: len(world.sql(served, COURSE, began)) == CROWD)


def lookups_and_email_searches(world):
    world.sql("insert into learning.lookups select %s, n, true, now() from generate_series(1, 2000) n", COURSE)
    for n in range(30):
        world.gateway("POST", "/v1/users", {"email": f"unlinked{n}@example.org"})
    await_call(world, "/api/members", world.calls("stepik", "/api/members"))
    yield


def large_sweep(world):
    world.control("POST", "/students", {"course": COURSE, "count": 2000})
    make_due(world, "sweep_due_at")
    running = """select from learning.sweeps join learning.sweep_pages using (sweep_id)
        where course_id = %s and finished_at is null and done_at is not null"""
    eventually(60, "the sweep has begun", lambda: world.sql(running, COURSE))
    yield
    assert world.sql(running, COURSE)


def wrong_secret(world):
    world.connect_course(stepik_client_secret="wrong-secret")
    try:
        request_reads(world, 10)
        refused = "select from learning.course_health where course_id = %s and token_state <> 'ok'"
        eventually(30, "the secret is refused", lambda: world.sql(refused, COURSE))
        yield
    finally:
        world.connect_course()


CASES = [
    rate_limit,
    hanging_calls,
    server_errors,
    failing_submissions,
    crowd_of_clicks,
    structure_sync,
    lookups_and_email_searches,
    wrong_secret,
]


# The goal is 5 s. A busy machine gets half of the pause in rate_limit, so sharing that pause still fails.
GOAL = pytest.param(5, marks=[pytest.mark.long("faults"), pytest.mark.optimised, pytest.mark.speed])


def assert_link_offers_video(school, case, seconds):
    school.control("DELETE", "/faults")
    restart_sync(school, **PRODUCTION_LIMITS["stepik_sync"])
    student = next(CLICKERS)
    account = school.gateway("POST", "/v1/users", {"email": f"{student}@example.org", "stepik_user_id": student})
    browser = school.visitor(account["email"])
    link = f"/go/{SECOND_COURSE}/{school.lesson}"

    with contextlib.contextmanager(case)(school):
        enrol_in(school, SECOND_COURSE, student)
        school.control("POST", "/pass", {"course": SECOND_COURSE, "user": student, "lesson": school.lesson})
        clicked = time.monotonic()
        browser.get(link)
        eventually(
            seconds, "the video is offered", lambda: 'class="player' in browser.get(f"{link}?update=1"), every=0.2
        )
        print(f"{case.__name__}: {time.monotonic() - clicked:.1f} s")


@pytest.mark.parametrize("seconds", [30, GOAL])
@pytest.mark.parametrize("case", CASES)
def test_a_link_in_another_course_offers_its_video(school, case, seconds):
    assert_link_offers_video(school, case, seconds)


@pytest.mark.parametrize("seconds", [pytest.param(30, marks=pytest.mark.long("scenarios")), GOAL])
def test_a_link_in_another_course_offers_its_video_during_a_large_sweep(world, seconds):
    """Its students would stay in the course, so it has a system of its own."""
    set_up_courses(world, students=1)
    assert_link_offers_video(world, large_sweep, seconds)
    world.assert_no_crashes()
