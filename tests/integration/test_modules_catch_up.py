"""Modules that are enabled on a school with history catch up from the tables, and notify nobody about the past.

Only rewards, monitor and webhook-sender build anything from the core's events. The other modules use events to update
rows that people have made in them, and read students and lessons from the core's views."""
import uuid

import pytest
from support import slices
from support.media import Media
from support.small_school import SmallSchool, add_order, add_webhook
from support.world import COURSE, World, call, eventually


def events(world, kind):
    """The data of the logged events, as far as a reader of the log sees them."""
    query = (
        "select event->'data' from accounts.event_log where type = %s and xid < pg_snapshot_xmin(pg_current_snapshot())"
    )
    return [data for data, in world.sql(query, kind)]


def enable_all(world):
    world.set_modules(slices.MODULES)
    settings = {"stage": Media(world).for_stage}
    for name in slices.MODULES:
        world.start(name, ready=False, APP_URL=world.gateway_url, **settings.get(name, {}))
    for name in slices.MODULES:
        world.wait_ready(name)


@pytest.mark.long("scenarios")
def test_modules_catch_up_without_old_notifications_or_false_alarms():
    with World("modules_catch_up", modules=[]) as world:
        school, api, sql = SmallSchool(world), world.gateway, world.sql
        lessons, earlier = len(school.lessons), school.student
        eventually(120, "the passes are logged", lambda: len(events(world, "lesson_passed")) == lessons)
        eventually(120, "the grants are logged", lambda: len(events(world, "grant_issued")) == 2)
        sql("update access.grants set earliest_passed_at = confirmed_at - interval '1 hour'")  # Both videos were late.
        ((last_old_event,),) = sql("select max(seq) from accounts.event_log")

        enable_all(world)
        world.assert_queues_are_consumed()
        assert sql("select seconds from monitor.recent_videos") == [(3600,), (3600,)]
        # Catching up stores nothing that would forbid disabling a module again.
        disable = {"check": False, "env": {"MODULES": ""}}
        eventually(60, "they can be disabled", lambda: world.ctl("migrate", "--dry-run", **disable).returncode == 0, 1)
        add_webhook(school)
        api("PUT", f"/v1/leaderboards/{COURSE}/settings", {"is_enabled": True})
        api(
            "PUT",
            f"/v1/certificate-templates/{uuid.uuid4()}",
            {"courses": [COURSE], "signer": "Boris", "is_enabled": True},
        )
        (issued,) = eventually(120, "the old passes earn a certificate", lambda: events(world, "certificate_issued"))
        assert issued["user_id"] == earlier["id"]

        # A later student does cause notifications and webhooks. Any about the earlier student would arrive before them.
        later = school.add_person()
        school.finish(later)
        points = "select count(*), count(distinct points) from rewards.leaderboard_entries where points > 0"
        eventually(60, "both have the same points", lambda: sql(points) == [(2, 1)])
        notified = (
            "select event->'data'->>'user_id' from accounts.event_log where type = 'notification_requested' and seq > %s"
            " and event->>'source' ~ %s"
        )
        by_modules = (notified, last_old_event, "|".join(slices.MODULES))
        assert set(eventually(60, "somebody is notified", lambda: sql(*by_modules))) == {(later["id"],)}
        deliveries = "select (body::jsonb->>'stepik_user_id')::bigint, count(*) from webhooks.deliveries group by 1"
        eventually(120, "the webhook gets the new passes only", lambda: sql(deliveries) == [(later["user"], lessons)])
        eventually(120, "two videos count", lambda: world.metric("monitor", "coursegate_access_videos_total") == 2)
        assert world.metric("monitor", "coursegate_access_late_total") == 0
        assert not sql("select * from monitor.pending_events where stepik_user_id = %s", earlier["user"])
        eventually(60, "the status is green", lambda: call(world.gateway_url, "GET", "/status/indicator")[0] == 200)

        add_order(school)  # billing has never heard of this course's lessons.
        bought = "select count(*) from access.v_grants where state = 'confirmed' and entitled_by = 'billing'"
        eventually(60, "the bought videos are open", lambda: sql(bought) == [(2,)])
        assert world.grants() == 6
        world.assert_no_errors_logged()
        world.assert_no_dead_letters()
        world.assert_no_crashes()
