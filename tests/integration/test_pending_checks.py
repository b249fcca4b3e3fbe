"""A refresh finds a new enrollment in a free course, and a check that Stepik has not answered is never shown as "no"."""
import contextlib
import itertools
import signal
import urllib.request

import pytest

from support.free_courses import connect_stepik, enable_sign_in, make_free
from support.phone import OFFSET, Phone, link_account
from support.second_course import SECOND_COURSE, SECOND_TITLE, add_second_course, enrol_in
from support.world import COURSE, World, cookie_of, eventually
from visitor import Refused

pytestmark = pytest.mark.modules()

CHECKING = "Checking your progress on Stepik"


@pytest.fixture(scope="module")
def world():
    """Two free courses. With production's intervals, only a requested check finds an enrollment in time."""
    with World("pending_checks") as world:
        enable_sign_in(world)
        world.start_all(stepik_sync={"STEPIK_SWEEP_SECONDS": "0"})
        world.start("telegram-bot")
        make_free(world)
        world.attach_videos([lesson for lesson, tasks in world.connect_course() if tasks > 0][:1])
        world.second_lessons = add_second_course(world, 2, is_free=True)
        eventually(60, "both use students' tokens", lambda: len(world.sql("select from learning.v_token_courses")) == 2)
        yield world
        world.assert_no_crashes()


def connect_student(world):
    """A student of the sample course. Returns the Stepik ID, the browser and the phone."""
    ((stepik_id, _),) = world.enrol(1, accounts=False)
    browser = connect_stepik(world, stepik_id)
    ((user,),) = world.sql("update accounts.users set locale = 'en' where stepik_user_id = %s returning id", stepik_id)
    link_account(world, stepik_id, user)
    return stepik_id, browser, Phone(world, stepik_id + OFFSET)


def wait_for_checks(world, stepik_id):
    """Until all checks are answered, and their cooldown is over."""
    query = """select bool_and(coalesce(s.finished_at < now() - interval '3 s', false)) from accounts.requests r
        left join learning.sync_requests s using (request_id) where r.stepik_user_id = %s"""
    eventually(60, "the checks are answered", lambda: world.sql(query, stepik_id)[0][0])


@contextlib.contextmanager
def delayed_answers(world):
    world.processes["stepik-sync"].send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        world.processes["stepik-sync"].send_signal(signal.SIGCONT)


def assert_still_checking(browser, phone):
    for shown in (browser.get("/dashboard"), phone.ask("/home", "Courses")["text"]):
        assert CHECKING in shown and "not enrolled" not in shown and "different Stepik account" not in shown


@pytest.mark.parametrize("where", ["site", "bot"])
def test_a_refresh_finds_a_new_course(world, where):
    stepik_id, browser, phone = connect_student(world)
    wait_for_checks(world, stepik_id)
    enrol_in(world, SECOND_COURSE, stepik_id)
    for lesson in world.second_lessons:
        world.control("POST", "/pass", {"course": SECOND_COURSE, "user": stepik_id, "lesson": lesson})
    assert SECOND_TITLE not in browser.get("/dashboard")
    if where == "site":
        browser.send("/dashboard", "/dashboard/check")
    else:
        phone.ask("/check", f"{SECOND_TITLE}\n🎉 Newly passed")
    eventually(30, "the course appears", lambda: SECOND_TITLE in browser.get("/dashboard"))


@pytest.mark.parametrize("is_enrolled", [True, False])
def test_home_waits_for_a_slow_answer_and_then_updates_itself(world, is_enrolled):
    with delayed_answers(world):
        stepik_id, browser, phone = connect_student(world)
        world.control("PUT", f"/students/{stepik_id}", {"enrolled": is_enrolled})
        assert_still_checking(browser, phone)
        request = urllib.request.Request(
            f"{world.gateway_url}/dashboard/updates", headers={"Cookie": cookie_of(browser)}
        )
        updates = urllib.request.urlopen(request, timeout=60)
        assert updates.readline().startswith(b"retry")
    answer = f'id="course-{COURSE}"' if is_enrolled else "You are not enrolled in any of our courses"
    with updates:  # keep-alive lines use up the limit if no event comes
        assert any(b"changed" in line and answer in browser.get("/dashboard") for line in itertools.islice(updates, 30))


def test_a_failed_check_is_not_an_answer(world):
    with delayed_answers(world):
        stepik_id, browser, phone = connect_student(world)
        world.control("POST", "/faults", {"target": "stepik", "kind": "status_500", "share": 1})
    try:
        wait_for_checks(world, stepik_id)
        assert_still_checking(browser, phone)
        reply = phone.ask("/check", "Stepik did not respond")["text"]
        assert "not enrolled" not in reply and "No new progress" not in reply
    finally:
        world.control("DELETE", "/faults")

    def refresh():
        try:
            return browser.send("/dashboard", "/dashboard/check")
        except Refused as refusal:  # a course has no button while the previous refresh is pending
            assert "has no form" in str(refusal)
            return ""

    eventually(60, "a refresh finds the course", lambda: f'id="course-{COURSE}"' in refresh(), every=2)
