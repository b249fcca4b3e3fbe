"""Helpers for the tests of Boomstream subscriptions: those of type single, and the move to one from a group."""
import re

from support.world import COURSE, call, eventually

SUBSCRIPTION = f"/v1/courses/{COURSE}/subscription"


def live_buyers(world, subscription):
    return [b for b in world.buyers() if b["live"] and b["subscription"] == subscription]


def plays(world, lesson, code):
    """Whether the sandbox's player plays the video of this lesson for this code."""
    return call(world.sandbox_url, "GET", f"/V{lesson}/config?id_recovery={code}")[1]["mediaData"] is not None


def can_watch(site, lesson, part=1):
    """Presses "Watch" and follows the frame to the sandbox's player."""
    page = site.send(f"/lessons/{lesson}", f"/lessons/{lesson}/watch", part=str(part))
    return 'data-state="plays"' in site.get("/play/" + re.search(r"play(?:/|&#x2F;)([0-9a-f]{64})", page)[1])


def pass_lessons(world, lessons, students=1):
    """New students pass the lessons. Returns their user ids once all grants are confirmed."""
    expected = world.grants() + students * len(lessons)
    enrolled = world.enrol(students)
    for stepik_id, _ in enrolled:
        for lesson in lessons:
            world.pass_lesson(stepik_id, lesson)
    eventually(120, "the passed lessons are open", lambda: world.grants() == expected)
    return [user for _, user in enrolled]


def has_finished_trial(world, subscription):
    """Whether boomstream-grant's probe has found that the subscription allows several buyers with one email."""
    return world.sql(
        "select 1 from access.duplicate_email_probes where subscription_code = %s and allows_duplicate_email and due_at is null",
        subscription,
    )


def change_to_single(world):
    world.gateway("PUT", SUBSCRIPTION, {"subscription_code": "SBXVIDEO"})


def former_buyers(world):
    """Those of the group whose deletion boomstream-grant has not confirmed."""
    return len(world.sql("select from access.buyers where subscription_code = 'SBXGROUP' and state <> 'gone'"))


def expire_claims(world):
    """Time passes while boomstream-grant is dead, so the work that it had claimed is due again."""
    world.sql(
        "update access.buyers set request_deadline = now() where request_deadline is not null;"
        "update access.duplicate_email_probes set due_at = now() where due_at is not null;"
        "update access.free_videos set claimed_until = now(), due_at = case when due_at is not null then now() end"
        " where claimed_until is not null"
    )


def assert_moved_once(world, students, videos):
    """Each of the students has one working code per video. No buyer was created twice, and nothing was revoked."""
    moved = [b for b in world.buyers() if b["subscription"] == "SBXVIDEO"]
    assert len(moved) == len({(b["email"], b["media"]) for b in moved}) == students * videos
    assert all(b["created"] == 1 and plays(world, b["media"][1:], b["hash"]) for b in moved)
    eventually(60, "empty outboxes", world.outboxes_empty)
    assert not world.sql("select 1 from accounts.v_event_log where event->>'type' = 'grant_revoked'")
