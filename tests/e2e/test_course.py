"""An author connects a course from scratch: wrong keys first, then right ones; sees a video proposed to each lesson;
pastes a media table with one bad row, sees the difference, fixes it and saves it; sees who would gain by a rule
and saves it, and it unlocks a video; makes a webhook, which their server receives. On a phone and on desktop,
each page checked with axe-core in both themes."""
import pytest

from support.node import SCREENSHOTS, run_node
from support.world import COURSE, eventually

pytestmark = pytest.mark.modules("webhook-sender")


def test_author_connects_a_course_maps_videos_and_sets_a_rule(world):
    world.start("sandbox")
    world.start("web-gateway", STEPIK_URL=world.sandbox_url, BOOMSTREAM_URL=world.sandbox_url)
    world.start("webhook-sender")
    world.start("stepik-sync")
    world.start("boomstream-grant")
    student, *found = world.control("POST", "/students", {"course": COURSE, "count": 3})["students"]
    world.gateway(
        "POST",
        "/v1/users",
        {
            "email": student["email"],
            "first_name": "Boris",
            "stepik_user_id": student["user"],
            "boom_code": "223456789",
            "locale": "en",
        },
    )
    author = world.gateway(
        "POST",
        "/v1/users",
        {"email": "author@example.org", "first_name": "Anna", "boom_code": "123456789", "locale": "en"},
    )["id"]
    world.gateway("PUT", f"/v1/users/{author}/roles", {"role": "author", "course_id": COURSE})
    listed = world.control("GET", "/subscriptions")
    scenario = {
        "email": "author@example.org",
        "code": "123456789",
        "course": COURSE,
        "student": student["email"],
        "found": {"desk": found[0], "phone": found[1]},
        "group": listed["group"],
        "single": "SBXVIDEO",
        "sandbox": world.sandbox_url,
        "videos": [[v["lesson"], v["media"], v["subscription"], v["title"]] for v in listed["lessons"]],
    }
    print(run_node("course.mjs", world.gateway_url, SCREENSHOTS, scenario))
    ruled = [video["lesson"] for video in listed["lessons"][1:3]]  # one on each screen; nobody has passed them
    eventually(
        60,
        "the student's videos open by the rules that were saved",
        lambda: world.sql(
            "select count(distinct lesson_id) from access.v_grants where state = 'confirmed' and lesson_id = any (%s)",
            ruled,
        )[0][0]
        == len(ruled),
    )
    for secret in ("sandbox-secret", "sandbox-key", "wrong-secret"):
        assert secret not in world.log("web-gateway"), "a secret is in the gateway's log"
    world.assert_no_dead_letters()
