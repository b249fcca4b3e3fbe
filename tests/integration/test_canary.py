"""The canary student gets from Stepik to an unlocked video and back. The game day breaks the other components."""
import time

import pytest

from support.world import call, eventually

pytestmark = pytest.mark.modules("monitor")


def test_the_canary_passes_and_names_a_broken_provider(world):
    world.start_all()
    lessons = [lesson for lesson, steps in world.connect_course() if steps > 0]
    world.attach_videos(lessons[:2])
    ((_, canary),) = world.enrol(1)
    (email,) = world.sql("select email from accounts.users where id = %s", canary)[0]
    world.stop("web-gateway")
    world.start("web-gateway", CANARY_STUDENT=email)
    world.start("monitor", CANARY_STUDENT=email, CANARY_SECONDS="1", CANARY_VIDEO_SECONDS="1")

    def failing_steps():
        """The components that monitor reports as broken, or None before its first report."""
        text = call(f"http://127.0.0.1:{world.admin_ports['monitor']}", "GET", "/metrics")[1]
        reported = {
            line.split('component="')[1].split('"')[0]: line.endswith(" 1")
            for line in text.splitlines()
            if line.startswith("coursegate_canary_broken{")
        }
        return None if not reported else [component for component, is_broken in reported.items() if is_broken]

    def canary_succeeds():
        last_success_at = world.metric("monitor", "coursegate_canary_last_success_timestamp_seconds")
        return failing_steps() == [] and last_success_at > started_at

    started_at = time.time()
    eventually(60, "the canary succeeds", canary_succeeds)
    assert world.sql("select count(*) from monitor.canary_runs where closed_at is not null")[0][
        0
    ], "no video opened and closed again"
    events = world.sql(
        "select event->>'type' from accounts.v_event_log where event->>'type' ~ '^(grant_|lesson_passed)'"
    )
    assert not events, f"the event log has the canary's events: {events}"

    started_at = time.time()
    world.control("POST", "/faults", {"target": "boomstream", "kind": "status_500", "share": 1})
    eventually(120, "boomstream is named", lambda: failing_steps() == ["boomstream"])
    print(f"boomstream was named after {time.time() - started_at:.1f} s")
    world.control("DELETE", "/faults")
    started_at = time.time()
    eventually(120, "the canary succeeds again", canary_succeeds)
    world.assert_no_crashes()
