"""Two instances of box-office remind 3,000 students of a show, and are killed repeatedly meanwhile. Each student's
reminder is requested exactly once. STUDENTS sets another size."""
import os
import time

import pytest

from support.box_office import add_show, move_start_to_next_hour
from support.phone import insert_enrollments
from support.school import School
from support.world import World, eventually

pytestmark = [pytest.mark.long("shows"), pytest.mark.timeout(15 * 60)]

STUDENTS = int(os.environ.get("STUDENTS", 3000))
INSTANCES = ("box-office", "box-office-2")


def test_each_student_is_reminded_once_despite_kills():
    with World("shows_wallet") as world:
        school = School(world, daemons=("box-office", "billing", "telegram-bot"))
        world.start("box-office", INSTANCES[1])
        world.stop("stepik-sync")  # it would find that Stepik does not know these students
        show = add_show(school, ticket_types=(), audience="course")
        insert_enrollments(world, list(range(70_000_000, 70_000_000 + STUDENTS)))
        # telegram-bot drops duplicate requests, so what box-office has committed is counted here.
        world.sql(
            """
            create table tickets.requested_reminders (user_id text);
            create function tickets.note_reminder() returns trigger language plpgsql security definer as $$
              begin insert into tickets.requested_reminders values (new.body::jsonb #>> '{data,user_id}');
              return new; end $$;
            create trigger note_reminder after insert on tickets.outbox for each row
              when (position('show_reminder/' in new.body) > 0) execute function tickets.note_reminder()"""
        )
        (admitted,) = world.sql(
            "select count(distinct user_id) from tickets.v_admitted where show_id = %s", show["show_id"]
        )[0]

        def count_reminders():
            return world.sql("select count(*), count(distinct user_id) from tickets.requested_reminders")[0]

        move_start_to_next_hour(school, show)
        started_at, kills = time.monotonic(), 0
        while (done := count_reminders()[1]) < admitted and kills < 6:
            eventually(120, "more reminders are requested", lambda: count_reminders()[1] > done, every=0.01)
            world.kill_and_restart(INSTANCES[kills % 2])
            kills += 1
        eventually(
            600,
            "telegram-bot has every reminder",
            lambda: world.sql(
                "select count(*) from telegram.notification_requests where starts_with(deduplication_key, 'show_reminder/')"
            )[0][0]
            == admitted,
            every=0.5,
        )
        print(
            f"{admitted} admitted, {count_reminders()[0]} reminders for {count_reminders()[1]} people, {kills} kills,"
            f" {time.monotonic() - started_at:.0f} s"
        )
        assert admitted >= STUDENTS and tuple(count_reminders()) == (
            admitted,
            admitted,
        ), "somebody was reminded twice, or not at all"
