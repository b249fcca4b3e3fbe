"""An admin finds a student, unlocks a lesson for her with a reason and looks at the site as she does; then retries a
failed message that no daemon could read; on desktop and on a phone. Every page is checked with axe-core in both
themes. Then an author writes to the students who are stuck, by the bot and by a real SMTP server
(broadcasts.mjs), and invites a curator (team.mjs)."""
import pytest

from support import broadcasts
from support.node import SCREENSHOTS, run_node
from support.world import COURSE, World, eventually, free_port

pytestmark = pytest.mark.modules()

SCREENS = ("desk", "phone")
QUEUE = "boomstream-grant.passes"


@pytest.fixture(scope="module")
def world():
    with World("e2e_staff") as world:
        world.start_all(stepik_sync={"STEPIK_SWEEP_SECONDS": "600"})
        yield world
        world.assert_no_crashes()


@pytest.fixture(scope="module", autouse=True)
def lesson(world):
    """Sets up the course, its students and its staff. Returns the one lesson that has a video."""
    students = world.control("POST", "/students", {"course": COURSE, "count": len(SCREENS)})["students"]
    lessons = [lesson for lesson, steps in world.connect_course() if steps > 0][:1]
    world.attach_videos(lessons)
    for student, screen in zip(students, SCREENS):
        world.gateway(
            "POST",
            "/v1/users",
            {
                "email": student["email"],
                "first_name": "Anna",
                "last_name": screen,
                "stepik_user_id": student["user"],
                "locale": "en",
            },
        )
    emil = world.gateway(
        "POST",
        "/v1/users",
        {"email": "emil@example.org", "first_name": "Emil", "boom_code": "555555555", "locale": "en"},
    )
    world.gateway("PUT", f"/v1/users/{emil['id']}/roles", {"role": "admin", "reason": "he runs this"})
    clara = world.gateway(
        "POST",
        "/v1/users",
        {"email": "clara@example.org", "first_name": "Clara", "boom_code": "333333333", "locale": "en"},
    )
    world.gateway("PUT", f"/v1/users/{clara['id']}/roles", {"role": "author", "course_id": COURSE})
    for screen in SCREENS:
        world.gateway(
            "POST",
            "/v1/users",
            {"email": f"olga-{screen}@example.org", "first_name": "Olga", "last_name": screen, "locale": "en"},
        )
    eventually(
        60,
        "the first sweep has found the students",
        lambda: world.sql(
            "select count(*) from learning.v_enrollments where stepik_user_id = any (%s)", [s["user"] for s in students]
        )[0][0]
        == len(students),
    )
    return lessons[0]


def test_author_writes_to_students_who_are_stuck(world, lesson):
    port = free_port()
    world.start("telegram-bot", SMTP_URL=f"smtp://127.0.0.1:{port}/site.example.org", MAIL_FROM="site@example.org")
    ids, olga = broadcasts.add_recipients(world, lesson)
    author = {"email": "vera@example.org", "code": "666666666"}
    vera = world.gateway("POST", "/v1/users", {"email": author["email"], "boom_code": author["code"], "locale": "en"})[
        "id"
    ]
    world.gateway("PUT", f"/v1/users/{vera}/roles", {"role": "author", "course_id": COURSE})
    scenario = {
        "port": port,
        "lesson": lesson,
        "author": author,
        "chat": f"{world.sandbox_url}/control/telegram/chat?user={olga.id}",
        "rita": {"id": ids["rita"], "email": "rita@example.org", "code": f"777{broadcasts.FIRST + 2}"},
    }
    print(run_node("broadcasts.mjs", world.gateway_url, SCREENSHOTS, scenario))
    broadcasts.check_api(world, ids)


def test_admin_helps_a_student_and_redrives_a_message(world, lesson):
    # They fail again on each retry, so every screen has them: two, for different reasons.
    for body in ("not json", "{}"):
        world.publish(QUEUE, body)
    eventually(
        30, "the messages are parked", lambda: "2 dead letters in total" in world.ctl("dead-letters", "list").stdout
    )
    run_node("staff.mjs", world.gateway_url, SCREENSHOTS, lesson, QUEUE)
    redriven = world.sql(
        "select count(*) from accounts.audit_log where action = 'messages.redrive' and reason = 'try it once more'"
        " and after->>'reason_contains' = 'the body is not a JSON object'"
    )
    assert redriven[0][0] == len(SCREENS), f"{redriven[0][0]} rows of the audit log report it"


def test_author_invites_a_curator(world):
    run_node("team.mjs", world.gateway_url, SCREENSHOTS)
