"""Support watches grants flow: each comes into the table by itself, and none is lost when the gateway is killed in
between; then looks at analytics, the students behind the figures and the audit log; on desktop and on a phone.
Every page is checked with axe-core in both themes."""
import subprocess

import pytest

from support.node import SCREENSHOTS, node_command
from support.world import COURSE, eventually

pytestmark = pytest.mark.modules()

SCREENS = ("desk", "phone")
EACH = 3  # passes: watched live, held back by the pause, and on desktop one while the gateway is away


def test_support_watches_grants_live_across_a_gateway_crash(world):
    world.start_all(stepik_sync={"STEPIK_SWEEP_SECONDS": "10"})
    students = world.control("POST", "/students", {"course": COURSE, "count": len(SCREENS) * EACH})["students"]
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

    def passes(student, wait=True):
        world.pass_lesson(student["user"], lessons[0])
        if wait:
            world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": student["email"]})

    plan = {screen: [s["email"] for s in students[i * EACH : (i + 1) * EACH]] for i, screen in enumerate(SCREENS)}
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
            word, _, rest = line.strip().partition(" ")
            if word == "pass":
                passes(by_email[rest])
            elif word == "kill":
                world.stop("web-gateway", how=9)
            elif word == "pass-and-start":  # the grant is issued while nobody streams
                passes(by_email[rest], wait=False)
                eventually(
                    60,
                    "the grant is issued without the gateway",
                    lambda: world.sql(
                        "select count(*) from access.v_grants g join accounts.users u on u.id = g.user_id "
                        "where u.email = %s and g.state = 'confirmed'",
                        rest,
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
    passed = len(students) - 1
    world.assert_settled(expected=passed, subscriptions=passed)
