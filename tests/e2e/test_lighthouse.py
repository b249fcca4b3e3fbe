"""Lighthouse on the sign-in page, the dashboard and a lesson, as a phone sees them: performance, accessibility and
best practices at least 95 each, and at most 60 KB over the wire, without images and fonts, for a first visit to the
dashboard."""
import pytest

from support.node import run_node
from support.world import COURSE, eventually


@pytest.mark.long("browser")
@pytest.mark.optimised
def test_lighthouse_scores_and_page_weight(world):
    world.start_all()
    student = world.control("POST", "/students", {"course": COURSE, "count": 1})["students"][0]
    lessons = [lesson for lesson, steps in world.connect_course() if steps > 0][:6]
    world.attach_videos(lessons)
    world.gateway(
        "POST",
        "/v1/users",
        {
            "email": student["email"],
            "first_name": "Anna",
            "boom_code": "123456789",
            "stepik_user_id": student["user"],
            "locale": "en",
        },
    )
    world.pass_lesson(student["user"], lessons[0])
    eventually(60, "the video is open", lambda: world.grants() == 1)
    print(
        run_node(
            "lighthouse.mjs",
            world.gateway_url,
            {"email": student["email"], "code": "123456789", "lesson": lessons[0]},
            timeout=300,
        )
    )
