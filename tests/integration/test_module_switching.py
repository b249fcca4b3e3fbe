"""A wrong MODULES loses nothing and unlocks nothing, and `coursegate-ctl modules` changes it safely."""
import concurrent.futures
import contextlib
import fcntl
import itertools
import json
import os
import pathlib
import random
import re
import signal
import subprocess

import psycopg2
import pytest

from support.crash_points import STRIDE, crash_library
from support.queue_pool import queues_of
from support.world import World, eventually, free_port, services, eval_on_broker

SELL_A_COURSE = """
    with s as (insert into billing.sellers (seller_id, name) values (gen_random_uuid(), 'Vera') returning seller_id)
    insert into billing.seller_courses (course_id, seller_id, purchase_required_since) select 5, seller_id, now() from s"""


class Operator:
    """Runs coursegate-ctl with a settings file, as the package does. Other tests share the servers' users, so the
    file always has their logins, and rabbitmqctl is not on the PATH."""

    def __init__(self, world):
        self.world, self.file = world, pathlib.Path(world.log_dir, "coursegate.env")
        self.file.touch()
        self.set(AMQP_PREFIX=world.prefix, STEPIK_URL="http://127.0.0.1:1", BOOMSTREAM_URL="http://127.0.0.1:1")
        self.set(PORT=free_port(), ADMIN_PORT_WEB_GATEWAY=0)

    def settings(self):
        return dict(re.findall(r"^(\w+)=(.*)", self.file.read_text(), re.M))

    def set(self, **values):
        self.file.write_text("".join(f"{name}={value}\n" for name, value in (self.settings() | values).items()))

    def attempt(self, *args, stdin=subprocess.DEVNULL, **env):
        self.set(**services.logins(self.world.resolve_placeholder))
        env |= {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
        env |= {"COURSEGATE_SETTINGS": str(self.file), "PATH": str(self.file.parent)}
        command = [self.world.program("coursegate-ctl"), *args]
        return subprocess.run(command, env=env, stdin=stdin, capture_output=True, text=True, timeout=600)

    def run(self, *args, **options):
        done = self.attempt(*args, **options)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def state(self):
        """MODULES, the database's relations with their privileges, and the broker's queues."""
        relations = """
            select oid::regclass::text, array(select unnest(relacl)::text order by 1), pg_get_viewdef(oid) from pg_class
            where relnamespace::regnamespace::text !~ '^(pg_|information_schema)' order by 1"""
        names = f"[binary_to_atom(element(4, amqqueue:get_name(Q))) || Q <- {queues_of(self.world.prefix)}]."
        queues = sorted(re.findall(rf"{self.world.prefix}\.([\w.-]+)", eval_on_broker(names)))
        assert "web-gateway.event-log" in queues
        # A killed check of the broker's limits leaves empty queues, which expire after two minutes.
        queues = [name for name in queues if not name.startswith("capacity-")]
        return self.settings().get("MODULES", ""), self.world.sql(relations), queues


@contextlib.contextmanager
def new_installation(name):
    """The operator accepts every default of `setup`."""
    with World(name, modules=[]) as world:
        world.stop_queue_keeper()
        operator = Operator(world)
        keyboard, terminal = os.openpty()
        os.write(keyboard, b"\n" * 20)
        assert "Modules to enable" in operator.run("setup", stdin=terminal)
        os.close(keyboard)
        os.close(terminal)
        assert "MODULES" not in operator.settings()
        yield operator


@pytest.fixture(scope="module")
def installation():
    with new_installation("wrong-modules") as operator:
        operator.core_state = operator.state()
        yield operator


@pytest.fixture
def operator(installation):
    """billing and fulfilment are enabled and empty."""
    if installation.settings().get("MODULES") != "billing,fulfilment":
        assert "enabled modules: billing,fulfilment" in installation.run("modules", "enable", "fulfilment")
    installation.world.modules = ["billing", "fulfilment"]
    installation.world.sql("delete from billing.seller_courses; delete from billing.sellers")
    return installation


def reserved_courses(operator):
    return operator.world.sql("select course_id from access.v_reserved_courses")


@pytest.mark.parametrize(
    "command, modules, reason",
    [
        ("migrate", "biling", "MODULES: 'biling' is not a module"),
        ("migrate", "fulfilment", "MODULES: fulfilment requires billing"),
        ("migrate", "rewards", "billing cannot be disabled, because it contains data"),
        ("migrate --dry-run", "", "billing.sellers"),
        ("upgrade", "", "billing.sellers"),
        ("rotate-logins", "", "billing.sellers"),
        ("setup --yes --modules monitor", "billing,fulfilment", "billing.sellers"),
        ("modules disable all", "billing,fulfilment", "billing.sellers"),
        ("modules disable billing", "billing,fulfilment", "required by fulfilment"),
        ("modules disable web-gateway", "billing,fulfilment", "'web-gateway' is not a module"),
        ("run telegram-bot", "", "MODULES lists no module, but the database has billing,fulfilment"),
        ("run boomstream-grant", "billing,rewards", "but the database has billing,fulfilment"),
        ("run rewards", "billing,fulfilment", "MODULES does not include rewards"),
    ],
)
def test_refusal_names_its_reason_and_changes_nothing(operator, command, modules, reason):
    operator.world.sql(SELL_A_COURSE)
    operator.set(MODULES=modules, ADMIN_PORT_TELEGRAM_BOT=0, ADMIN_PORT_BOOMSTREAM_GRANT=0)
    before = operator.state()
    refused = operator.attempt(*command.split())
    assert refused.returncode != 0 and reason in refused.stderr, refused.stderr
    assert operator.state() == before
    assert reserved_courses(operator) == [(5,)]
    operator.set(MODULES="billing,fulfilment")


@pytest.mark.long("modules")
def test_status_reports_a_typo_and_repair_corrects_it(operator):
    before = operator.state()
    operator.set(MODULES="biling")
    status = operator.attempt("status")
    assert status.returncode == 3
    assert "NOT OK: MODULES: 'biling'" in status.stdout and "queue billing.stars" in status.stdout
    operator.run("modules", "repair")
    assert operator.state() == before


def test_only_one_command_changes_the_settings_at_a_time(operator):
    with open(f"{operator.file}.lock") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        for command in "modules repair", "setup", "upgrade", "rotate-keys":
            assert "another command is changing" in operator.attempt(*command.split()).stderr


def test_sale_that_commits_during_disabling_keeps_the_module(operator):
    world, before = operator.world, operator.state()
    waiting = """select from pg_locks where not granted and relation = 'billing.seller_courses'::regclass
        and database = (select oid from pg_database where datname = current_database())"""
    with contextlib.closing(psycopg2.connect(world.database_url())) as sale:
        sale.cursor().execute(SELL_A_COURSE)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            disabling = pool.submit(operator.attempt, "migrate", MODULES="")
            eventually(300, "the command waits for the sale", lambda: world.sql(waiting))
            sale.commit()
    assert "billing cannot be disabled" in disabling.result().stderr
    assert operator.state() == before
    assert reserved_courses(operator) == [(5,)]


def test_disabling_beside_running_daemons_leaves_nothing_behind(operator):
    world = operator.world
    for daemon in "billing", "stepik-sync":
        world.start(daemon, SECRET_KEY=operator.settings()["SECRET_KEY"], APP_URL="http://127.0.0.1:1")
    operator.run("modules", "disable", "all")
    world.stop("billing")
    assert not [name for name in operator.settings() if name.endswith("_BILLING")]
    assert "billing" not in operator.file.with_name("targets.json").read_text()
    with pytest.raises(psycopg2.OperationalError, match="permission denied"):
        psycopg2.connect(world.database_url("billing"))

    world.keep_queues(world.amqp_url)  # with the previous MODULES
    eventually(60, "keep-queues follows the migration", lambda: "MODULES differs" in world.log("keep-queues"))
    port = str(world.admin_ports["stepik-sync"])
    doctor = json.loads(world.ctl("doctor", "--json", check=False, env={"ADMIN_PORT_STEPIK_SYNC": port}).stdout)
    assert [finding["message"] for finding in doctor["findings"] if finding["runbook"].endswith("#modulesdiffer")] == [
        "MODULES lists billing,fulfilment, but the database has no module",
        "stepik-sync was started with different modules",
    ]
    world.stop("stepik-sync")
    world.stop_queue_keeper()
    assert operator.state() == operator.core_state


def assert_billing_is_connected_if_it_can_write(operator):
    can_write = "select has_table_privilege('coursegate_billing', to_regclass('billing.sellers'), 'insert')"
    if operator.world.sql(can_write) == [(True,)]:
        assert "billing." in operator.world.sql("select pg_get_viewdef('access.v_reserved_courses')")[0][0]
        assert "billing.stars" in operator.state()[2]


@pytest.mark.long("crash modules")
@pytest.mark.parametrize("verb, opposite", [("enable", "disable"), ("disable", "enable")])
def test_killed_command_can_be_completed_or_undone(verb, opposite):
    """The command makes thousands of socket calls, most of them within a few transactions. It is killed at every
    hundredth, from a random first one."""
    step = 100 * STRIDE
    with new_installation(f"crash-modules-{verb}") as operator:
        expected = {}
        for action in verb, opposite:
            operator.run("modules", action, "billing")
            expected[action] = operator.state()
        for ordinal, at in enumerate(itertools.count(random.randint(1, step), step)):
            print(f"killed before call {at}")
            killed = operator.attempt("modules", verb, "billing", LD_PRELOAD=crash_library(), CRASHPOINT_AT=str(at))
            if killed.returncode == 0:
                break
            assert killed.returncode == -signal.SIGKILL, killed.stderr
            assert_billing_is_connected_if_it_can_write(operator)
            for action in (verb, opposite) if ordinal % 2 else (opposite,):
                operator.run("modules", action, "billing")
                assert operator.state() == expected[action]
        assert ordinal > 0
