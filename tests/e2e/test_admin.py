"""Support watches grants flow: each comes into the table by itself, and none is lost when the gateway is killed in
between; then looks at analytics, the students behind the figures and the audit log; on desktop and on a phone.
Every page is checked with axe-core in both themes."""
import subprocess

import pytest

from support.node import SCREENSHOTS, node_command
from support.world import COURSE, eventually

pytestmark = pytest.mark.modules()

SCREENS = ("desk", "phone")
# One passes while support watches, one while the table is paused, and on desktop one while the gateway is down.
STUDENTS_PER_SCREEN = 3


def test_support_watches_grants_live_across_a_gateway_crash(world):
    world.start_all(stepik_sync={"STEPIK_SWEEP_SECONDS": "10"})
    students = world.control("POST", "/students", {"course": COURSE, "count": len(SCREENS) * STUDENTS_PER_SCREEN})[
        "students"
    ]
    lessons = [lesson for lesson, steps in world.connect_course() if steps > 0][:3]
    world.attach_videos(lessons)
    eventually(
        60,
        "the first sweep has found the students",
        lambda: world.sql(
            "select count(*) from learning.v_enrollments where stepik_user_id = any (%s)", [s["user"] for s in students]
        )[0][0]
        == len(students),
    )
    for number, student in enumerate(students):
        world.gateway(
            "POST",
            "/v1/users",
            {
                "email": student["email"],
                "first_name": "Anna",
                "last_name": f"No. {number}",
                "stepik_user_id": student["user"],
                "locale": "en",
            },
        )
    dora = world.gateway(
        "POST",
        "/v1/users",
        {"email": "dora@example.org", "first_name": "Dora", "boom_code": "444444444", "locale": "en"},
    )
    world.gateway("PUT", f"/v1/users/{dora['id']}/roles", {"role": "support", "reason": "she answers the mail"})

    def pass_lesson(student, requests_sync=True):
        world.pass_lesson(student["user"], lessons[0])
        if requests_sync:
            world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": student["email"]})

    plan = {
        screen: [s["email"] for s in students[i * STUDENTS_PER_SCREEN : (i + 1) * STUDENTS_PER_SCREEN]]
        for i, screen in enumerate(SCREENS)
    }
    node = subprocess.Popen(
        node_command("admin.mjs", world.gateway_url, SCREENSHOTS, plan, COURSE),
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )
    by_email = {s["email"]: s for s in students}
    try:
        # The browser's part asks for what happens outside of it, one line each.
        for line in node.stdout:
            command, _, email = line.strip().partition(" ")
            if command == "pass":
                pass_lesson(by_email[email])
            elif command == "kill":
                world.stop("web-gateway", signal_number=9)
            elif command == "pass-and-start":  # the grant is issued while nobody streams
                pass_lesson(by_email[email], requests_sync=False)
                eventually(
                    60,
                    "the grant is issued without the gateway",
                    lambda: world.sql(
                        "select count(*) from access.v_grants g join accounts.users u on u.id = g.user_id "
                        "where u.email = %s and g.state = 'confirmed'",
                        email,
                    )[0][0]
                    == 1,
                )
                world.start("web-gateway", ready=False)
            else:
                print(line, end="", flush=True)
                continue
            node.stdin.write("done\n")
            node.stdin.flush()
    finally:
        if node.poll() is None:
            try:
                node.wait(30)
            except subprocess.TimeoutExpired:
                node.kill()
    assert node.returncode == 0, f"admin.mjs failed:\n{node.stderr.read()}"
    passed = len(students) - 1  # the phone's third student passes nothing
    world.assert_settled(expected=passed, subscriptions=passed)
