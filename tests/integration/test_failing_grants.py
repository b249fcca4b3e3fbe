"""With production defaults and in real time, a grant and a revocation whose outcomes can't be read are reported as
problems within five minutes, although the daemon is killed meanwhile. The problems end when Boomstream works
again."""
import html
import time

import pytest

from support.world import COURSE, PRODUCTION_LIMITS, eventually

pytestmark = pytest.mark.long("faults")


def test_unconfirmed_calls_are_reported_within_five_minutes(world):
    world.start_all(**PRODUCTION_LIMITS)
    ((_, user),) = world.enrol(1)
    first, second = [lesson for lesson, tasks in world.connect_course() if tasks > 0][:2]
    world.attach_videos([first, second])
    author = world.gateway("POST", "/v1/users", {"email": "author@example.org", "locale": "en"})
    world.gateway("PUT", f"/v1/users/{author['id']}/roles", {"role": "author", "course_id": COURSE})
    world.gateway("POST", "/v1/grants", {"user": user, "course": COURSE, "lesson": first, "reason": "a gift"})
    eventually(60, "the first lesson is open", world.grants)

    def reported_problems():
        return {problem["kind"]: problem for problem in world.gateway("GET", "/v1/problems")["problems"]}

    world.control("POST", "/faults", {"target": "boomstream", "kind": "bad_gateway_html", "share": 1})
    started_at = time.monotonic()
    world.gateway("POST", "/v1/revocations", {"user": user, "course": COURSE, "lesson": first, "reason": "a refund"})
    world.gateway("POST", "/v1/grants", {"user": user, "course": COURSE, "lesson": second, "reason": "a gift"})
    eventually(30, "a call has failed", lambda: world.sql("select 1 from access.buyers where reason is not null"))
    world.kill_and_restart("boomstream-grant")
    eventually(
        270,
        "both problems are reported",
        lambda: set(reported_problems()) == {"videos_waiting", "revocations_failing"},
        every=2,
    )
    print(f"reported after {time.monotonic() - started_at:.0f} s")
    today = html.unescape(world.visitor(author["email"]).get("/admin"))
    for problem in reported_problems().values():
        assert problem["detail"] and all(problem[text] in today for text in ("sentence", "detail", "advice"))

    world.control("DELETE", "/faults")
    eventually(300, "the problems have ended", lambda: not reported_problems(), every=2)
    assert (world.grants(), world.grants("revoked")) == (1, 1)
    assert [buyer["created"] for buyer in world.buyers() if buyer["live"]] == [1]
