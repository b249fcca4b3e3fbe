"""Bounds the SQL of one grant, one dashboard and the main staff pages, with all modules enabled. These are the causes
behind the benchmarks `latency`, `site` and `search`, and a busy machine does not change them. Run those benchmarks
before raising a bound."""
import re
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import pytest
from support.school import AUTHOR, School
from support.site_data import KINDS_OF_STUDENTS, Students
from support.sql_cost import Cost, cost_of, track_statements
from support.world import COURSE, DAEMONS, World, eventually

STUDENTS = 1000  # enough for a scan of their progress, grants or buyers to exceed the bounds
REPEATS = 30  # each of a pool's four connections plans a statement six times before it keeps the plan
# A grant takes 78 statements and about 970 buffers, with the event log's writes counted as one batch. The plans are
# the five statements of the claim, whose queue grows faster than its statistics, three deletions from outboxes, and
# libpqxx's SELECT 1 before four pipelines.
MAX_PER_GRANT = Cost(statements=80, plans=12, buffers=1050)
MAX_PER_DASHBOARD = Cost(statements=2, plans=0, buffers=60)
# Each request has another contact and other words, so a plan that is kept only for equal arguments does not pass.
# The plans that remain are those of small statements and functions. Buffers vary with the last vacuum.
MAX_PER_STAFF_PAGE = {
    "/admin": Cost(statements=23, plans=5, buffers=1500),
    "/admin/students": Cost(statements=12, plans=0, buffers=10000),
    "/admin/students?audience=guests": Cost(statements=13, plans=0, buffers=300),
    "/admin/students/{user}": Cost(statements=20, plans=4, buffers=6000),
    "/admin/search?q=student+{number}": Cost(statements=9, plans=0, buffers=600),
    "/admin/search?q=nobody{number}": Cost(statements=13, plans=0, buffers=600),
    "/admin/problems": Cost(statements=11, plans=3, buffers=1000),
    "/admin/new-message?audience=stuck": Cost(statements=8, plans=0, buffers=2500),
}


def pass_and_await_grant(world, student, lesson):
    stepik_id, user = student
    world.pass_lesson(stepik_id, lesson)
    world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": user})
    logged = "select 1 from accounts.event_log where type = 'grant_issued' and user_id = %s"
    eventually(120, "the grant is in the event log", lambda: world.sql(logged, user) and world.outboxes_empty())


def dashboard_of(world, student):
    request = urllib.request.Request(f"{world.gateway_url}/dashboard", headers={"Cookie": Students.cookie(student)})
    with urllib.request.urlopen(request, timeout=60) as response:
        return response.read().decode()


def first_lesson(world):
    return next(lesson for lesson, steps in world.lessons() if steps)


@pytest.fixture(scope="module")
def school():
    """Yields a system with many students, and some more who have passed nothing yet."""
    with World("sql_cost") as world:
        track_statements(world)
        world.start_all(stepik_sync={"STEPIK_SWEEP_SECONDS": "3600"})
        first, *newcomers = world.enrol(REPEATS + 1)
        world.attach_videos([lesson for lesson, steps in world.connect_course() if steps])
        swept = "select 1 from learning.v_course_health where last_good_sweep_at is not null"
        eventually(120, "the first sweep ends", lambda: world.sql(swept))
        pass_and_await_grant(world, first, first_lesson(world))  # this one also waits for the address trial
        eventually(120, "all students are reconciled", lambda: not world.sql("select 1 from access.reconcile_queue"))
        Students(world).grow_to(STUDENTS)
        # These buyers are deleted ones, so no audit misses them at Boomstream.
        world.sql(
            "insert into access.buyers (buyer_id, user_id, course_id, subscription_code, boom_media, scope, state, priority,"
            " boom_code_version, ends_at) select grant_id, user_id, course_id, subscription_code, boom_media, boom_media,"
            " 'gone', priority, 1, now() from access.grants where buyer_id is null; analyze access.buyers"
        )
        # A connection compares its plans with those that it made while the tables were empty, so start without any.
        for daemon in DAEMONS:
            world.stop(daemon)
            world.start(daemon, **world.started[daemon][1])
        yield world, newcomers
        world.assert_no_crashes()


def assert_within(bound, cost, statements):
    print(statements, cost, sep="\n")
    assert cost.statements > bound.statements / 2, "the measurement has missed statements, or the bound is outdated"
    assert cost.statements <= bound.statements
    assert cost.plans <= bound.plans, "a statement is planned again on every call (decision 109)"
    assert cost.buffers <= bound.buffers


def test_one_grant(school):
    """Counts everything from the request to check a student to the grant's entry in the event log."""
    world, newcomers = school
    lesson = first_lesson(world)
    event_log = ("insert into accounts.event_log", "select pg_notify")
    measured = cost_of(
        world, lambda student: pass_and_await_grant(world, student, lesson), newcomers, batched=event_log
    )
    assert_within(MAX_PER_GRANT, *measured)


def test_one_dashboard(school):
    """The students have each passed half of the course."""
    world, _ = school

    def open_dashboard(student):
        assert 'data-state="open"' in dashboard_of(world, student)

    # The grants before may have changed the statistics, above all while another test kept a transaction open.
    world.sql("vacuum analyze")
    halfway = [(25 + n * KINDS_OF_STUDENTS) % STUDENTS for n in range(REPEATS)]
    assert_within(MAX_PER_DASHBOARD, *cost_of(world, open_dashboard, halfway))


@pytest.fixture(scope="module")
def author(school):
    world, _ = school
    world.start("telegram-bot")  # serves the page of a new message
    School.from_world(world).add_author(AUTHOR)
    yield world.visitor(AUTHOR)
    world.stop("telegram-bot")


@pytest.mark.parametrize("page", MAX_PER_STAFF_PAGE)
def test_one_staff_page(school, author, page):
    world, newcomers = school
    urls = [page.format(user=user, number=number) for number, (_, user) in enumerate(newcomers[:20], 500)]
    assert_within(MAX_PER_STAFF_PAGE[page], *cost_of(world, author.get, urls, with_functions=True))


def test_batched_requests_get_their_own_sessions(school):
    """Concurrent requests share one look-up. Some of them have the same token, and some an unknown one."""
    world, _ = school
    unknown = STUDENTS
    students = [3, unknown, 2, 2, 7, unknown, 5, 1] * 6
    with ThreadPoolExecutor(len(students)) as threads:
        for student, page in zip(students, threads.map(lambda number: dashboard_of(world, number), students)):
            assert set(re.findall(r"Student (\d+)", page)) == (set() if student == unknown else {str(student)})
