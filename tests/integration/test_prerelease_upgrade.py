"""The programs of an earlier commit fill a school with all modules. They are stopped with work unfinished, and ours take
over by the changelog's steps. test_upgrade.py covers upgrades between releases, which need no stop."""
import collections
import html
import re
import urllib.parse

import pytest

from integration.test_dead_letters import QUEUE, count_audit_rows, count_dead_letters, publish_dead_letters
from integration.test_upgrade import lasting_tables, primary_keys
from support import box_office, subscriptions
from support.external_commands import run
from support.probe import send
from support.second_course import SECOND_COURSE, add_second_course, enrol_in
from support.site_crawler import SiteCrawler
from support.small_school import ROLES, SmallSchool, add_subscription
from support.world import COURSE, ROOT, World, cookie_of, eventually

pytestmark = pytest.mark.long("prerelease-upgrade")

COMMIT = "a4c2aed7"
LAST_CANDIDATE = "d3cebf46", "debug", "programs"
COPY = SECOND_COURSE + 1
DEAD_LETTERS = 3
# Migrations reset these, so that the daemons read new facts from Stepik and Boomstream.
RESET_COLUMNS = [
    "access.media.next_fetch_at",
    "learning.courses.structure_due_at",
    "learning.enrollments.results_digest",
]
# Migrations drop these.
DROPPED_COLUMNS = r"""access\.(code_migrations\..*|group_migrations\..*|grants\.is_migration|media\.waiting_count
    |buyers\.(verify_after|migration_due_at|replaced_buyer_id|needs_migration_from_group|is_selected_for_migration
    |is_deferred)|lesson_decisions\.(carry_over|awaited_videos))
    |accounts\.(calendar_links|merged_grants|moved_lessons)\..*"""
SELECT_COLUMNS = """
    select c.oid::regclass::text, string_agg(quote_ident(attname), ', ')
    from pg_class c join pg_attribute on attrelid = c.oid and attnum > 0 and not attisdropped
    where relkind = 'r' and relnamespace not in ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)
        and relname <> 'schema_migrations' and c.oid::regclass || '.' || attname <> all (%s)
        and c.oid::regclass || '.' || attname !~ ('(?x)' || %s) group by c.oid"""
SELECT_UNLOCKED = """
    select u.email, course_id, lesson_id from access.v_grants g join accounts.users u on u.id = g.user_id
    where state = 'confirmed'"""


class LenientWorld(World):
    """Its Boomstream behaves as the earlier programs expect: one buyer for each address, so they use aliases."""

    def start_all(self, **per_daemon):
        super().start_all(**per_daemon)
        self.control(
            "PUT", "/settings", {"refused_email_suffix": "", "omit_empty_lists": False, "same_email": "replaced"}
        )


def build_earlier_programs(commit, preset, target):
    """Needs the repository's history. The build stays under .local for the next run."""
    tree = ROOT / ".local" / commit
    if not tree.exists():
        run("git", "clone", "--no-checkout", ROOT, tree)
    run("git", "checkout", commit, cwd=tree)
    run("deploy/local/install", "build", "build-tests", cwd=tree, timeout=1800)  # It has another compiler.
    run("deploy/local/build", preset, target, cwd=tree, timeout=3600)
    return tree / "build/bin"


def wait_until_unlocked(world, student, course, lesson):
    wanted = student["email"], course, lesson
    eventually(180, f"{wanted} is unlocked", lambda: wanted in world.sql(SELECT_UNLOCKED))


def earn(world, student, course, lesson):
    enrol_in(world, course, student["user"])
    world.control("POST", "/pass", {"course": course, "user": student["user"], "lesson": lesson})
    wait_until_unlocked(world, student, course, lesson)


def add_archived_course_and_its_copy(school):
    """One student is in both, and so has one buyer for two courses. Each course also has a student of its own."""
    world = school.world
    first, second = add_second_course(world, 2)
    for student, lesson in (school.student, first), (school.student, second), (school.enrol(), first):
        earn(world, student, SECOND_COURSE, lesson)
    world.control("POST", "/courses", {"course": COPY, "copy_of": SECOND_COURSE, "title": "The next cohort"})
    world.gateway("PUT", f"/v1/courses/{COPY}", {"copy_from": SECOND_COURSE})
    copied = "select lesson_id from catalog.lesson_media where course_id = %s order by boom_media"
    (lesson,), _ = eventually(60, "the videos are copied", lambda: world.sql(copied, COPY))
    for student in school.student, school.enrol():
        earn(world, student, COPY, lesson)
    submit(school.sign_in("administrator"), f"/admin/courses/{SECOND_COURSE}/archive", action="archive")
    assert world.sql("select course_id from catalog.courses where archived_at is not null") == [(SECOND_COURSE,)]


def fill(school):
    """Returns the paths of the samples to which no page links."""
    world, in_group = school.world, school.lessons[2]
    paths = school.add_samples()
    add_subscription(school)
    world.attach_videos([in_group], single=False)
    for role in "student", "administrator":  # One has passed the lesson, and the other has bought it.
        wait_until_unlocked(world, school.people[role], COURSE, in_group)
    add_archived_course_and_its_copy(school)
    return paths


def submit(visitor, path, **fields):
    return visitor.get(path, {"csrf": re.search('"csrf" value="([^"]+)', visitor.get("/profile"))[1], **fields})


def player_url(visitor, course, lesson):
    """Presses Watch."""
    page = submit(visitor, f"/lessons/{lesson}/watch", course=course, part=1)
    frame = urllib.parse.urljoin(visitor.site, html.unescape(re.search(r'<iframe[^>]* src="([^"]+)', page)[1]))
    return send(frame, headers={"Cookie": cookie_of(visitor)})[0].getheader("Location")


def video_and_code(player):
    url = urllib.parse.urlsplit(player)
    return url.path, *urllib.parse.parse_qs(url.query)["id_recovery"]


def watch(visitor, course, lesson):
    """Presses Watch. Returns the video and the access code with which the player plays it."""
    player = player_url(visitor, course, lesson)
    assert 'data-state="plays"' in visitor.get(player), f"lesson {lesson} of course {course} does not play"
    return video_and_code(player)


def read_rows(world, tables):
    return collections.Counter(
        (table, row) for table, columns in tables for row, in world.sql(f"select ({columns})::text from {table}")
    )


def migrate_without_loss(world):
    """Migrates a stopped school, which must keep every value of every row."""
    tables = world.sql(SELECT_COLUMNS, RESET_COLUMNS, DROPPED_COLUMNS)
    rows = read_rows(world, tables)
    world.ctl("upgrade", "--skip-backup-check")
    lost = list(rows - read_rows(world, tables))
    assert not lost
    print(f"the migration has kept {rows.total()} rows of {len({table for table, _ in rows})} tables")


def upgrade(world, daemons):
    world.bin = None
    assert "0012_playback_attempts.sql" in world.ctl("upgrade", "--check", "--skip-backup-check").stdout
    migrate_without_loss(world)
    world.keep_queues(world.amqp_url)
    for daemon in daemons:
        world.start(daemon, **world.started[daemon][1])


def open_pages(crawler, paths):
    """Opens these pages and all that they lead to. Returns the URLs that have opened."""
    for path in "/dashboard", "/admin", *paths:
        crawler.follow(path)
    assert len(crawler.opened) > 10 and not crawler.problems
    return crawler.opened


def wait_for_rereading(world):
    """Waits for the new version's own checks of videos and progress, which could take a video away."""
    due = """select from access.media where next_fetch_at <= now() union all select from access.reconcile_queue
        union all select from access.buyers where due_at <= now()
        union all select from learning.enrollments where course_id <> %s and results_digest is null and not is_teacher"""
    eventually(180, "everything is read again", lambda: not world.sql(due, SECOND_COURSE))


def live_buyers(world):
    return {
        (buyer["subscription"], buyer["media"], buyer["hash"], buyer["email"])
        for buyer in world.buyers()
        if buyer["live"]
    }


def test_a_school_keeps_its_data_and_its_videos():
    with LenientWorld("prerelease", build_earlier_programs(COMMIT, "build", "programs")) as world:
        school = SmallSchool(world)
        paths = fill(school)
        publish_dead_letters(world, f"{QUEUE}.dead", 1, DEAD_LETTERS)
        eventually(60, "the dead letters are listed", lambda: count_dead_letters(world) == DEAD_LETTERS)
        assert world.sql("select from access.buyers where uses_alias_email")
        unlocked = world.sql(SELECT_UNLOCKED)
        sessions = {email: world.visitor(email) for email, *_ in unlocked}
        sessions |= {school.people[role]["email"]: school.sign_in(role) for role in ROLES}
        codes = {grant: watch(sessions[grant[0]], *grant[1:]) for grant in unlocked}
        buyers = live_buyers(world)
        tables = [row for row in lasting_tables(world) if not re.fullmatch(DROPPED_COLUMNS, f"{row[0]}.", re.X)]
        keys = primary_keys(world, tables)

        # One pass waits in a queue. Another pass and a payment happen while nothing runs.
        late, (queued, unseen) = school.add_person(), school.lessons[:2]
        order = box_office.order(box_office.add_person(school), school.show)
        payment = box_office.payment_of(school, order)
        assert world.stop("boomstream-grant") == 0
        school.finish(late, except_last=len(school.lessons) - 1)
        daemons = [daemon for daemon in world.started if daemon != "sandbox"]
        assert not [daemon for daemon in daemons if world.stop(daemon)]
        world.stop_queue_keeper()
        world.pass_lesson(late["user"], unseen)
        world.control("POST", f"/payments/{payment}/pay", {})

        upgrade(world, daemons)

        for lesson in queued, unseen:
            wait_until_unlocked(world, late, COURSE, lesson)
            watch(world.visitor(late["email"]), COURSE, lesson)
        tickets = "select from tickets.tickets where order_id = %s"
        assert len(eventually(180, "the order has a ticket", lambda: world.sql(tickets, order))) == 1
        wait_for_rereading(world)
        assert {grant: watch(sessions[grant[0]], *grant[1:]) for grant in unlocked} == codes
        assert buyers < live_buyers(world) and len(live_buyers(world)) == len(buyers) + 2
        assert not keys - primary_keys(world, tables)
        assert world.sql("select state from billing.subscriptions") == [("active",)]

        assert count_dead_letters(world) == DEAD_LETTERS
        world.ctl("dead-letters", "redrive", QUEUE, "--yes", "--reason", "the upgrade is done")
        assert count_audit_rows(world) == DEAD_LETTERS
        world.assert_no_dead_letters()
        world.assert_queues_are_consumed()

        for role in ROLES:
            open_pages(SiteCrawler(sessions[school.people[role]["email"]]), paths)
        world.assert_no_errors_logged()
        with World("prerelease-fresh") as fresh:
            assert world.dump_schema() == fresh.dump_schema()
    print(f"{len(codes)} videos play with their codes")


def test_a_gradual_move_from_a_group_goes_on():
    """One student has moved and still has the old code. The others have yet to move."""
    with World("prerelease-move", build_earlier_programs(*LAST_CANDIDATE), modules=()) as world:
        world.start_all()
        lessons = [lesson for lesson, steps in world.connect_course() if steps > 0][:2]
        world.attach_videos(lessons, single=False)
        users = subscriptions.pass_lessons(world, lessons, students=3)
        subscriptions.change_to_single(world)
        eventually(120, "one student has moved", lambda: world.sql("select from access.buyers where state = 'closing'"))
        daemons = [daemon for daemon in world.started if daemon != "sandbox"]
        assert not [daemon for daemon in daemons if world.stop(daemon)]
        assert len(subscriptions.live_buyers(world, "SBXVIDEO")) == len(lessons)
        assert len(subscriptions.live_buyers(world, "SBXGROUP")) == len(users)

        world.bin = None
        world.ctl("upgrade", "--skip-backup-check")
        for daemon in daemons:
            world.start(daemon, **world.started[daemon][1])

        eventually(120, "nobody is left in the group", lambda: subscriptions.former_buyers(world) == 0)
        assert not subscriptions.live_buyers(world, "SBXGROUP")
        subscriptions.assert_moved_once(world, len(users), len(lessons))
        world.assert_no_errors_logged()
        with World("prerelease-move-fresh", modules=()) as fresh:
            assert world.dump_schema() == fresh.dump_schema()
