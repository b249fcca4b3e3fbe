"""A student signs in, sees why a video is locked, passes the lesson, and the open page shows the video without being
touched, also after somebody has looked away; it plays in its frame; a student who passes the last lesson sees
that at once; on desktop, on a phone, and with scripts switched off. One of them deletes their account. Two guests
come by invitations. Every page is checked with axe-core in both themes."""
import re

import pytest

from support.node import SCREENSHOTS, run_node
from support.world import COURSE, eventually, free_port

pytestmark = pytest.mark.modules()

SCREENS = ("phone", "desk", "script-less", "newcomer")


@pytest.fixture
def course(world):
    """Starts the system with a course whose first eight lessons have videos, and returns its students by their
    screen."""
    # Sweeps are far apart, so a video is unlocked here by viewing its page or by "Refresh progress".
    world.gateway_url = f"http://127.0.0.1:{free_port()}"
    world.start_all(
        stepik_sync={"STEPIK_SWEEP_SECONDS": "600"},
        web_gateway={
            "APP_URL": world.gateway_url,
            "STEPIK_LOGIN_CLIENT_ID": "sandbox-client",
            "STEPIK_LOGIN_CLIENT_SECRET": "sandbox-secret",
        },
    )
    students = world.control("POST", "/students", {"course": COURSE, "count": len(SCREENS)})["students"]
    with_tasks = [lesson for lesson, steps in world.connect_course() if steps > 0]
    lessons = with_tasks[:8]
    world.attach_videos(lessons)
    eventually(
        60,
        "the first sweep has found the students",
        lambda: world.sql(
            "select count(*) from learning.v_enrollments where stepik_user_id = any (%s)", [s["user"] for s in students]
        )[0][0]
        == len(students),
    )
    by_screen = {}
    for number, (screen, student) in enumerate(zip(SCREENS, students)):
        code = f"12345678{number}"
        world.gateway(
            "POST",
            "/v1/users",
            {
                "email": student["email"],
                "first_name": "Anna",
                "stepik_user_id": student["user"],
                "boom_code": code,
                "locale": "en",
            },
        )
        by_screen[screen] = {
            "email": student["email"],
            "code": code,
            "user": student["user"],
            "lesson": lessons[2 * number],
            "later": lessons[2 * number + 1],
            "course": COURSE,
            "all": with_tasks,
        }
    return by_screen


def visit(world, course, screens, grants):
    """The students of these screens go through the site, which unlocks `grants` videos. Returns the script's output."""
    by_screen = {screen: course[screen] for screen in screens}
    output = run_node("site.mjs", world.gateway_url, world.sandbox_url, SCREENSHOTS, by_screen)
    world.assert_settled(expected=grants, subscriptions=grants)
    buyers = world.buyers()
    assert not any(
        b["email"] == student["email"] and b["hash"] == student["code"]
        for b in buyers
        for student in by_screen.values()
    ), "Boomstream has a student's access code for this site"
    log = world.log("web-gateway")
    assert not [
        secret
        for secret in (
            "id_recovery",
            *(student["code"] for student in by_screen.values()),
            *(b["hash"] for b in buyers),
        )
        if secret in log
    ]
    return output


@pytest.mark.main_path
def test_newcomer_passes_a_lesson_plays_its_video_and_finishes_the_course(world, course):
    visit(world, course, ["newcomer"], grants=8)


def test_open_page_shows_the_video_of_a_passed_lesson(world, course):
    visit(world, course, ["desk", "phone"], grants=4)


@pytest.mark.long("browser")
@pytest.mark.optimised
def test_open_page_follows_a_grant_within_three_seconds(world, course):
    """Needs an idle machine."""
    times = dict(re.findall(r"(\w+): open on the page at (\d+)", visit(world, course, ["desk", "phone"], grants=4)))
    assert set(times) == {"desk", "phone"}
    for screen, shown in times.items():
        granted = world.sql(
            "select extract(epoch from confirmed_at) * 1000 from access.v_grants join accounts.v_users u using (user_id) "
            "where u.stepik_user_id = %s and lesson_id = %s",
            course[screen]["user"],
            course[screen]["lesson"],
        )[0][0]
        print(f"{screen}: shown {int(shown) - int(granted)} ms after the grant")
        assert int(shown) - int(granted) <= 3000


def test_student_without_javascript_watches_and_deletes_the_account(world, course):
    visit(world, course, ["script-less"], grants=1)
    leaver = course["script-less"]
    run_node("delete_account.mjs", world.gateway_url, leaver["email"], leaver["code"])
    eventually(
        60,
        "the student's video is closed at Boomstream",
        lambda: leaver["email"] not in {b["email"] for b in world.buyers() if b["live"]}
        and world.grants("revoked") == 1,
    )
    world.assert_no_dead_letters()


@pytest.mark.modules("guest-list")
def test_guests_come_by_invitation(world, course):
    """Two people whom Stepik knows and no course lists."""
    world.start("guest-list")
    author = {"email": "vera@example.org", "code": "223456789"}
    created = world.gateway(
        "POST",
        "/v1/users",
        {"email": author["email"], "first_name": "Vera", "boom_code": author["code"], "locale": "en"},
    )
    world.gateway("PUT", f"/v1/users/{created['id']}/roles", {"role": "author", "course_id": COURSE})
    by_link, by_address = world.control("POST", "/students", {"course": COURSE, "count": 2})["students"]
    for guest in (by_link, by_address):
        world.control("PUT", f"/students/{guest['user']}", {"course": COURSE, "enrolled": False})
    run_node(
        "invite.mjs", world.gateway_url, SCREENSHOTS, {"author": author, "byLink": by_link, "byAddress": by_address}
    )
    assert not any(
        re.search(r"/invite/[\w-]{40}", world.log(daemon)) for daemon in ("web-gateway", "guest-list")
    ), "an invitation's link is in a log"
    world.assert_no_dead_letters()
