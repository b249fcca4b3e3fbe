"""In a free Stepik course, a student connects Stepik, gets the videos, loses the token and connects again. The
author is shown who is visible. Each page is checked with axe-core, on desktop and on a phone."""
import pytest

from support.free_courses import start_free_course
from support.node import SCREENSHOTS, run_node
from support.world import COURSE

pytestmark = pytest.mark.modules()


def test_student_connects_and_reconnects_stepik(world):
    lessons = start_free_course(world, 2)
    people = {}
    for number, name in enumerate(("author", "desk", "phone"), 1):
        email, code = f"{name}@example.net", f"{number}23456789"
        user = world.gateway("POST", "/v1/users", {"email": email, "boom_code": code, "locale": "en"})["id"]
        people[name] = {"email": email, "code": code}
        if name == "author":
            world.gateway("PUT", f"/v1/users/{user}/roles", {"role": "author", "course_id": COURSE})
        else:
            people[name]["stepik"] = world.enrol(1, accounts=False)[0][0]
    scenario = {"course": COURSE, "lessons": lessons, "people": people, "sandbox": world.sandbox_url}
    print(run_node("free_course.mjs", world.gateway_url, SCREENSHOTS, scenario))
    world.assert_settled(expected=4, subscriptions=4)
