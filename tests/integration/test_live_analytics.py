"""2,000 students have watched a stream for 120 minutes, with five offers. Its analytics page, its list of people and
both files each come within a second, and their sums are exact. Checking the access of one person takes under 2
ms, and that of all under 20 ms. VIEWERS sets another size. A build with sanitizers prints the times and does not
check them."""
import os
import statistics
import time

import pytest

from support.box_office import seller
from support.programs import is_sanitized
from support.stage import add_live_show, go_live, live_school
from support.world import COURSE, World

pytestmark = [pytest.mark.long("live"), pytest.mark.optimised, pytest.mark.timeout(10 * 60)]

VIEWERS = int(os.environ.get("VIEWERS", 2000))


def median_response_ms(work):
    def time_request():
        started_at = time.monotonic()
        work()
        return (time.monotonic() - started_at) * 1000

    return statistics.median(time_request() for _ in range(7))


def test_analytics_are_exact_and_fast():
    with World("live_numbers") as world:
        school = live_school(world)
        world.stop("stepik-sync")  # Stepik does not know the students that are made here
        show = add_live_show(school, ticket_types=(), audience="course")
        show_id = show["show_id"]
        go_live(school, show)
        go_live(school, show, "ended")
        world.sql(
            """update stage.streams set started_at = date_trunc('minute', now()) - interval '120 minutes'
                where show_id = %s;
            insert into accounts.users (id, email, first_name, stepik_user_id)
                select gen_random_uuid(), 'viewer' || n || '@example.org', 'Viewer', 900000000 + n
                    from generate_series(1, %s) n;
            insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep,
                discovery_source)
                select %s, stepik_user_id, now(), now(), true, gen_random_uuid()
                    from accounts.users where first_name = 'Viewer';
            insert into stage.viewed_minutes (show_id, user_id, minute, seconds)
                select show_id, u.id, started_at + n * interval '1 minute', 60
                from stage.streams, generate_series(0, 119) n, accounts.users u
                    where show_id = %s and first_name = 'Viewer' order by n;
            insert into stage.offers (show_id, product_id, title, shown_at, hidden_at)
                select show_id, gen_random_uuid(), 'Course',
                started_at + n * interval '20 minutes', started_at + n * interval '21 minutes'
                    from stage.streams, generate_series(1, 5) n where show_id = %s;
            analyze""",
            show_id,
            VIEWERS,
            COURSE,
            show_id,
            show_id,
        )
        analytics = world.gateway("GET", f"/v1/streams/{show_id}/analytics")
        assert (
            analytics["peak_viewer_count"],
            analytics["audience"]["live_seconds"],
            analytics["audience"]["offer_viewer_count"],
        ) == (
            VIEWERS,
            VIEWERS * 7200,
            VIEWERS,
        ), f"the sums are wrong: {analytics['audience']}"
        author = seller(school)
        paths = {
            "analytics": f"/admin{show['path']}/live/analytics",
            "analytics as CSV": f"/admin{show['path']}/live/analytics/csv",
            "attendees": f"/admin/students?audience=attended:{show_id}",
            "attendees as CSV": f"/admin/students/csv?audience=attended:{show_id}",
        }
        assert author.get(paths["attendees as CSV"]).count("@example.org") == VIEWERS
        figures = [(page, median_response_ms(lambda: author.get(path)), 1000) for page, path in paths.items()]
        ((person,),) = world.sql("select id::text from accounts.users where first_name = 'Viewer' limit 1")
        world.sql(
            "prepare of_show as select count(*) from tickets.v_stream_rights where show_id = $1;"
            "prepare of_person as select * from tickets.v_stream_rights where show_id = $1 and user_id = $2;"
            " set plan_cache_mode = force_generic_plan"
        )
        figures += [
            ("rights of all", median_response_ms(lambda: world.sql("execute of_show(%s)", show_id)), 20),
            ("rights of one", median_response_ms(lambda: world.sql("execute of_person(%s, %s)", show_id, person)), 2),
        ]
        for label, elapsed, goal in figures:
            print(f"{VIEWERS} viewers, {label}: {elapsed:.1f} ms (goal {goal})", flush=True)
        world.assert_no_crashes()
        if not is_sanitized("stage"):
            assert not [(label, elapsed) for label, elapsed, goal in figures if elapsed > goal]
