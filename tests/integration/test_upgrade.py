"""The older of two versions (support/versions.py) fills a database with all modules. Under load, the system is upgraded,
rolled back and upgraded again. test_upgrade_guide.py does that with the package and the images."""
import contextlib
import json
import random
import re
import threading

import pika
import pytest

from support import box_office, slices
from support.background import in_background
from support.external_commands import run
from support.small_school import SmallSchool
from support.sql_contract import STATEMENT, SqlContract
from support.versions import NEW_COLUMN, NEW_MIGRATION, NEW_QUEUE, PREVIOUS_PACKAGE, consecutive_programs, version_of
from support.world import ROOT, World, eventually

pytestmark = [pytest.mark.long("upgrade"), pytest.mark.timeout(30 * 60)]

TRANSIENT_TABLES = (
    r"\w+\.(outbox|leases|schema_migrations|\w*queue|call_holders|\w+_rate_limits|online_students|queue_counts)"
    r"|\w+\.(pending_events|sweeps|sweep_pages|sync_requests|student_checks|lookups|email_lookups|lesson_polls)"
    r"|\w+\.(submission_hints|buyer_requests|step_requests|updates|unlocked_lessons|notification_requests)"
)
SELECT_PRIMARY_KEYS = """
    select conrelid::regclass::text, string_agg(quote_ident(attname), ', ')
    from pg_constraint join pg_attribute on attrelid = conrelid and attnum = any (conkey)
    where contype = 'p' and connamespace <> 'pg_catalog'::regnamespace group by conrelid"""


class Load(contextlib.AbstractContextManager):
    """Lessons are passed and tickets are paid for at the providers, whichever daemons are running. A student keeps
    reloading the site, which may fail only while web-gateway restarts."""

    def __init__(self, school):
        self.school, self.world = school, school.world
        lessons = school.lessons[2:22]
        self.world.attach_videos(lessons)
        self.earlier_grants = 2 * (2 + len(lessons))  # One person has finished the course, and one has bought it.
        students = self.world.enrol(25)
        self.to_pass = [(student, lesson) for lesson in lessons for student, _ in students]
        self.passed, self.orders, self.unpaid = [], [], []
        self.visitor, self.gateway_restart = school.sign_in("student"), threading.Lock()
        self._stopped = threading.Event()
        self._thread = in_background(self._run)

    def __exit__(self, *_):
        self._stopped.set()
        self._thread.result(60)

    def order_ticket(self):
        self.orders.append(box_office.order(box_office.add_person(self.school), self.school.show))
        self.unpaid.append(box_office.payment_of(self.school, self.orders[-1]))

    def pay(self):
        self.world.control("POST", f"/payments/{self.unpaid.pop()}/pay", {})

    def wait_until_served(self):
        """The running version must do the work itself, and not leave it to the next one."""
        world, grants = self.world, self.earlier_grants + len(self.passed) + 1
        eventually(180, "the videos open", lambda: self._thread.done() or world.grants() >= grants)
        assert not self._thread.done(), self._thread.result()
        tickets = "select order_id::text from tickets.tickets where order_id = any (%s::uuid[])"
        expected = sorted((order,) for order in self.orders)
        eventually(180, "each order has one ticket", lambda: sorted(world.sql(tickets, self.orders)) == expected)

    def _run(self):
        while not self._stopped.wait(2):
            self.world.pass_lesson(*self.to_pass[0])
            self.passed.append(self.to_pass.pop(0))
            with self.gateway_restart:
                self.visitor.get("/")


def switch_daemons(world, load):
    """Replaces them one by one with those of `world.bin`. Only web-gateway has a fixed place in the order."""
    others = sorted({*slices.CORE, *world.modules} - {"web-gateway"})
    random.shuffle(others)
    print(f"restarting as version {version_of(world.bin)}: web-gateway, {', '.join(others)}")
    load.order_ticket()  # One version takes the order, and the other one the payment.
    for daemon in "web-gateway", *others:
        with load.gateway_restart if daemon == "web-gateway" else contextlib.nullcontext():
            assert world.stop(daemon) == 0
            world.start(daemon, **world.started[daemon][1])
    world.keep_queues(world.amqp_url)
    load.pay()
    load.wait_until_served()


def primary_keys(world, tables):
    return {(table, key) for table, columns in tables for key, in world.sql(f"select ({columns})::text from {table}")}


def lasting_tables(world):
    """(table, its key columns), except for the tables whose rows the daemons delete when their work is done."""
    return [table for table in world.sql(SELECT_PRIMARY_KEYS) if not re.fullmatch(TRANSIENT_TABLES, table[0])]


def passes_in_new_queue(world):
    found = set()
    with pika.BlockingConnection(pika.URLParameters(world.amqp_url)) as connection:
        channel = connection.channel()
        while (message := channel.basic_get(f"{world.prefix}.{NEW_QUEUE}", auto_ack=True))[0]:
            if message[0].routing_key == "lesson_passed.v1":
                data = json.loads(message[2])["data"]
                found.add((data["stepik_user_id"], data["lesson_id"]))
    return found


@contextlib.contextmanager
def keeping_newer_data(world, load):
    """Uses the imitated release's column and queue, and checks afterwards that they have kept everything."""
    notes = world.sql(f"update access.grants set {NEW_COLUMN} = random() returning grant_id, {NEW_COLUMN}")
    first = len(load.passed) + 1
    yield
    kept = world.sql(f"select grant_id, {NEW_COLUMN} from access.v_grants where {NEW_COLUMN} is not null")
    assert notes and sorted(kept) == sorted(notes)
    assert load.passed[first:] and set(load.passed[first:]) <= passes_in_new_queue(world)


def test_nothing_is_lost_in_an_upgrade_a_rollback_and_another_upgrade():
    older, newer = consecutive_programs()
    modules = [name for name in slices.MODULES if (older / name).exists()]
    with World("upgrade", older, modules=modules) as world, contextlib.ExitStack() as final_checks:
        school = SmallSchool(world)
        school.add_samples()
        contract, tables = SqlContract.of(world), lasting_tables(world)
        rows = primary_keys(world, tables)
        with Load(school) as load:
            # The load has attached videos, which deletes their lessons' marks "needs no video".
            rows &= primary_keys(world, tables)
            world.bin = newer
            schema = world.dump_schema()
            plan = world.ctl("upgrade", "--check", "--skip-backup-check").stdout
            assert world.dump_schema() == schema
            world.ctl("upgrade", "--skip-backup-check")
            if not PREVIOUS_PACKAGE:
                assert NEW_MIGRATION in plan and NEW_QUEUE in plan
                final_checks.enter_context(keeping_newer_data(world, load))
            assert not (faults := list(contract.faults(world))), "\n".join(faults)
            load.wait_until_served()
            switch_daemons(world, load)

            schema = world.dump_schema()
            for programs in older, newer:
                world.bin = programs
                for command in "upgrade --check", "upgrade", "migrate":
                    world.ctl(*command.split())
                switch_daemons(world, load)
                assert world.dump_schema() == schema
        grants = load.earlier_grants + len(load.passed)
        world.assert_settled(expected=grants, subscriptions=grants + 1)  # Visitors have a buyer for the free lesson.
        assert not (lost := rows - primary_keys(world, tables)), sorted(dict(lost))
        world.assert_no_errors_logged()
    print(f"{len(rows)} rows of {len(dict(rows))} tables were kept, and {len(load.passed)} passes opened their videos")


def command_line_of(programs):
    """The commands, their subcommands and options, and the settings that coursegate-ctl's --help lists."""
    commands, settings = run(programs / "coursegate-ctl", "--help", "--all").split("\nSettings ")
    names = set(re.findall(r"\b[A-Z]+_[A-Z_]+", settings))
    for command, rest in re.findall(r"^  ([a-z][a-z-]*(?: [a-z][a-z-]*)*)(.*)", commands, re.M):
        names |= {command, *(f"{command} {word}" for word in re.findall(r"(?:--)?[a-z][a-z-]*", rest))}
    return names


def test_no_command_or_option_is_removed():
    older, newer = map(command_line_of, consecutive_programs())
    assert {"upgrade --check", "modules enable", "MIGRATE_DATABASE_URL"} <= older
    assert older - newer == set()


def test_the_contract_has_every_statement_and_finds_breaking_migrations(world):
    contract = SqlContract.of(world)
    checked = {statement for found in contract.statements.values() for statement in found}
    constant = re.compile(r'constexpr (?:db::)?statement \w+\{\s*"([^"]+)",\s*(?:R"\((.*?)\)"|"([^"\\]*)"[,}])', re.S)
    sources = [path for path in ROOT.glob("[ls]*/**/*.cpp") if not {"tests", "testkit"} & set(path.parts)]
    written = {raw or plain: name for path in sources for name, raw, plain in constant.findall(path.read_text())}
    assert len(written) > 2000
    assert not (
        missed := [name for sql, name in written.items() if STATEMENT.match(sql) and sql not in checked]
    ), missed
    print(f"{len(checked)} statements are checked")

    changes = {
        "alter view access.v_grants rename column state to status": r"web-gateway: column \S*state\S* does not exist",
        "alter table learning.lesson_progress drop passed cascade": r'stepik-sync: column "passed" of relation',
        "alter table webhooks.outbox add note text not null": r"webhooks.outbox.note is now required",
        "alter table accounts.second_factors alter secret_ciphertext type name": r"secret_ciphertext .* another type",
        "alter function billing.terms_version rename to terms": r"billing: function \S*terms_version",
        "revoke select on accounts.v_users from coursegate_guest_list": r"guest-list: permission denied for view v_users",
    }
    for change in changes:
        world.sql(change)
    faults = "\n".join(contract.faults(world))
    assert [change for change, expected in changes.items() if not re.search(expected, faults)] == []
