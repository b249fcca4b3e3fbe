"""The cache of points is emptied under the running daemon, for 10,000 students who have passed 50 lessons each:
within ten seconds it holds the same rows again. PLACES_STUDENTS names a smaller school."""
import os
import time

import pytest

from support.world import World, eventually

pytestmark = [pytest.mark.long("rewards"), pytest.mark.optimised, pytest.mark.timeout(10 * 60)]

STUDENTS, LESSONS, SECONDS, ROUNDS = int(os.environ.get("PLACES_STUDENTS", 10_000)), 50, 10, 3
POINTS = 10 * LESSONS + 50 * 5 + 100

SCHOOL = f"""
insert into catalog.courses (course_id, title, source, stepik_client_id, stepik_client_secret_ciphertext)
    values (5, 'Drawing', 'admin', 'x', 'x');
insert into learning.stepik_modules (course_id, module_id, position, title)
    select 5, m, m, 'Module' from generate_series(0, 4) m;
insert into learning.stepik_lessons (course_id, lesson_id, module_id, position, title, steps_amount, gradable_steps,
    first_seen_at)
  select 5, l, mod(l, 5), l, 'Lesson', 1, 1, now() from generate_series(1, {LESSONS}) l;
insert into accounts.users (id, email, stepik_user_id)
    select gen_random_uuid(), u || '@example.org', u from generate_series(1, {STUDENTS}) u;
insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep, discovery_source)
  select 5, u, now(), now(), true, gen_random_uuid() from generate_series(1, {STUDENTS}) u;
insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed, steps_total,
    missing_steps, latest_passed_at,
    seen_at, backfill)
  select 5, u, l, true, 1, 1, '{{}}', now() - random() * interval '60 days', now(), false
  from generate_series(1, {STUDENTS}) u, generate_series(1, {LESSONS}) l;
insert into rewards.ranked_courses values (5);
analyze"""


def full_cache_digest(world):
    """A digest of the cache, once every student has all points."""
    eventually(
        120,
        "the cache is full",
        lambda: world.sql("select count(*) from rewards.leaderboard_entries where points = %s", POINTS)[0][0]
        == STUDENTS,
        0.1,
    )
    return world.sql(
        "select md5(string_agg((stepik_user_id, month_points, reached_at)::text, '' order by stepik_user_id))"
        " from rewards.leaderboard_entries"
    )


def test_emptied_leaderboard_cache_is_rebuilt():
    with World("rewards_leaderboards") as world:
        world.sql(SCHOOL)
        world.start("rewards", APP_URL="http://127.0.0.1")
        first, elapsed = full_cache_digest(world), []
        for _ in range(ROUNDS):  # right after a filling, so each round waits for the timer's whole interval
            started_at = time.monotonic()
            world.sql("truncate rewards.leaderboard_entries")
            assert full_cache_digest(world) == first, "the recount differs"
            elapsed.append(time.monotonic() - started_at)
    text = f"{STUDENTS} students × {LESSONS} lessons: the emptied cache is full again after {', '.join(f'{t:.1f}' for t in elapsed)} s"
    assert max(elapsed) <= SECONDS, f"{text}; the goal is {SECONDS} s"
    print(text)
