"""`setup`, `doctor` and the daemons on servers with one login and with limits, and behind a real PgBouncer."""
import concurrent.futures
import contextlib
import json
import threading

import psycopg2
import pytest

import services
from support import slices
from support.hosted_school import HostedSchool
from support.pgbouncer import pgbouncer
from support.world import TOKEN, call, eventually

pytestmark = pytest.mark.newest_servers
LONG = pytest.mark.long("managed")
CORE_QUEUES = 2 + 7 * sum(len(declared["queues"]) for declared in slices.declarations([]).values())


@pytest.fixture
def school(request):
    with HostedSchool("managed-" + request.node.name) as new:
        yield new


@pytest.fixture(scope="module")
def empty_school():
    with HostedSchool("managed-refusals") as new:
        yield new


def open_videos(school, students):
    lesson = next(lesson for lesson, gradable in school.connect_course() if gradable)
    school.attach_videos([lesson])
    for stepik_id, _ in school.enrol(students):
        school.pass_lesson(stepik_id, lesson)
    school.assert_settled(students, students)


def assert_refused(school, reason, *args, **options):
    def state():
        return school.file.read_text(), school.servers.queues(), school.servers.sql("select count(*) from pg_class")

    before = state()
    done = school.install(*args, check=False, **options)
    assert done.returncode == 1 and reason in done.stderr, done.stdout + done.stderr
    assert state() == before


@pytest.mark.parametrize(
    "options",
    [
        {"pool_mode": "transaction"},
        pytest.param(
            {"pool_mode": "transaction", "server_round_robin": 1, "ignore_startup_parameters": "options"}, marks=LONG
        ),
        pytest.param({"pool_mode": "statement"}, marks=LONG),
    ],
)
def test_transaction_pooler_is_refused(empty_school, options):
    school, reason = empty_school, "MIGRATE_DATABASE_URL leads to a transaction pooler"
    with pgbouncer(school.servers, **options) as url:
        if "server_round_robin" in options:  # It needs two server connections to rotate.
            with psycopg2.connect(url) as first, psycopg2.connect(url) as second:
                for client in first, second:
                    client.cursor().execute("select")
        assert_refused(school, reason, database=url)
        assert_refused(school, "DATABASE_URL_STEPIK_SYNC leads to a", "--set", f"DATABASE_URL_STEPIK_SYNC={url}")
        env = {"MIGRATE_DATABASE_URL": url, "AMQP_URL": school.servers.amqp_url}
        assert reason in school.ctl("migrate", check=False, env=env).stderr


@pytest.mark.parametrize(
    "database, broker, reason",
    [
        pytest.param(7, {}, "database: up to 8 connections are needed, and 7 are allowed", marks=LONG),
        (22, {"queues": 5}, f"broker: {CORE_QUEUES} queues are needed, and 5 are allowed"),
        pytest.param(
            22, {"connections": 10}, "broker: up to 15 connections are needed, and 10 are allowed", marks=LONG
        ),
    ],
)
def test_plan_that_is_too_small_is_refused(empty_school, database, broker, reason):
    empty_school.servers.limit_database(database)
    empty_school.servers.limit_broker(**broker)
    assert_refused(empty_school, reason)


def test_videos_open_with_one_login_behind_a_session_pooler(school):
    """The daemons have no roles that would give them their search paths, so their session settings must arrive."""
    with pgbouncer(school.servers, pool_mode="session", default_pool_size=21) as url:
        output = school.install(database=url).stdout
        assert "up to 21 connections are needed, and 22 are allowed" in output and "session pooler" in output
        assert output.count("they are not isolated") == 2
        assert f"broker: {school.servers.queues()} queues declared" in output
        school.run_daemons()
        open_videos(school, 2)
        assert school.findings() == []


@contextlib.contextmanager
def requests_to(sites):
    """Eight clients of each site read from the database without a pause, and none may fail."""
    done = threading.Event()

    def read(site):
        while not done.is_set():
            assert call(site, "GET", "/v1/users", token=TOKEN)[0] == 200

    with concurrent.futures.ThreadPoolExecutor(8 * len(sites)) as pool:
        clients = [pool.submit(read, site) for site in sites * 8]
        try:
            yield
        finally:
            done.set()
    for client in clients:
        client.result()


def fill_all_pools(school, expected):
    """While all tables are locked, every timer of a daemon takes another connection."""
    tables = "select string_agg(relid::regclass::text, ', ') from pg_stat_user_tables"
    lock = f"begin; set local lock_timeout = '500ms'; lock table {school.sql(tables)[0][0]}"
    eventually(60, "all tables are locked", lambda: school.sql(lock) == [])
    eventually(60, f"{expected} connections", lambda: school.servers.peak_connections >= expected)
    school.sql("rollback")


@LONG
@pytest.mark.parametrize("copies, pool_size, held", [([""], 4, 18), (["", "-new"], 2, 20)], ids=["one", "redeploy"])
def test_core_stays_within_22_connections_under_load(school, copies, pool_size, held):
    school.install("--set", f"DATABASE_CONNECTIONS={pool_size}")
    sites = [school.run_daemons(copy=copy) for copy in copies]
    with requests_to(sites):
        open_videos(school, 100)
    fill_all_pools(school, held)
    with requests_to(sites):
        school.ctl("migrate")
    print(f"peak: {school.servers.peak_connections} connections")
    assert school.servers.refused_connections() == 0
    eventually(90, "the idle pools shrink", lambda: school.servers.connections() <= 9 * len(copies))
    school.assert_no_crashes()


@LONG
def test_all_modules_fit_with_smaller_pools(school):
    servers = school.servers
    servers.limit_broker(queues=CORE_QUEUES)
    school.install()
    assert_refused(school, f"queues are needed, and {CORE_QUEUES} are allowed", "--modules", "all")
    servers.limit_broker(connections=33)
    school.ctl("modules", "enable", "all")
    assert school.settings()["DATABASE_CONNECTIONS"] == "1"
    school.run_daemons(services.daemons())
    open_videos(school, 10)
    eventually(60, "the connections that slice.json declares", lambda: servers.connections() == 18)
    expected = [f"{daemon} {role}" for daemon in services.daemons() for role in ("consumer", "publisher")]
    expected.remove("monitor consumer")  # It has no queue.
    expected.append("coursegate-ctl keep-queues caretaker")
    eventually(
        60, f"only the broker connections {expected}", lambda: servers.broker_connection_names() == sorted(expected)
    )
    assert not [finding for finding in school.findings() if finding.startswith(("database", "broker"))]
    assert servers.refused_connections() == 0


@LONG
def test_doctor_compares_needs_with_limits(school):
    servers = school.servers
    school.install()
    servers.limit_database(0)
    assert any("close other clients, or raise the limit" in finding for finding in school.findings())
    servers.limit_database(22)
    school.run_daemons()

    servers.limit_broker(connections=15)
    assert school.findings() == []
    with pgbouncer(servers, pool_mode="transaction") as url:
        assert "Use the direct address" in school.findings(MIGRATE_DATABASE_URL=url)[0]
    servers.sql(f"alter role {servers.name} connection limit 20")
    servers.limit_broker(connections=13)  # RabbitMQ 3.10 may admit one too many in a burst.
    # The broker closes keep-queues' second connection while it is idle.
    eventually(60, "only the daemons and keep-queues are connected", lambda: servers.broker_connections() in (9, 10))
    # A probe would reach the limit.
    assert not [finding for finding in school.findings() if finding.startswith("broker")]
    school.kill_daemons()
    eventually(60, "the daemons are gone", lambda: servers.broker_connections() == 0)
    database, broker = (finding for finding in school.findings() if finding.startswith(("database", "broker")))
    assert "up to 21 connections are needed, and 20 are allowed; set DATABASE_CONNECTIONS=3" in database
    assert broker.startswith("broker: up to 15 connections are needed, and ")


@LONG
def test_maintenance_keeps_the_shared_logins_and_the_providers_objects(school, tmp_path):
    servers = school.servers
    assert school.install(database=servers.database_url.replace(servers.password, "typo"), check=False).returncode == 1
    school.install("--modules", "guest-list")
    for command in "rotate-logins", "upgrade", "modules disable guest-list":
        school.ctl(*command.split())
    servers.sql(f"alter role {servers.name} password '{servers.password[::-1]}'")
    school.install(database=servers.database_url.replace(servers.password, servers.password[::-1]))
    school.run_daemons()
    open_videos(school, 1)

    dump = tmp_path / "dump"
    dump.write_text(school.ctl("dump").stdout)
    school.disconnect()
    load = "load", str(dump), "--replace"
    assert "Stop the daemons first" in school.ctl(*load, check=False).stderr
    school.kill_daemons()
    eventually(30, "the daemons are gone", lambda: servers.connections() == 0)
    school.ctl(*load)
    assert school.grants() == 1
    assert servers.sql("select from provider.schema_migrations") == []


@LONG
def test_roles_made_beforehand_are_isolated(school):
    servers, urls = school.servers, {}
    for number, daemon in enumerate(slices.CORE):
        servers.sql(f"create role {servers.name}_{number} login password '{servers.password}'")
        urls[daemon] = servers.database_url.replace(servers.name, f"{servers.name}_{number}", 1)
    settings = [f"DATABASE_URL_{services.env_var_name(daemon)}={url}" for daemon, url in urls.items()]
    assert (
        "share the owner's login"
        not in school.install(*(word for setting in settings for word in ("--set", setting))).stdout
    )
    school.ctl("rotate-logins")
    school.run_daemons()
    open_videos(school, 1)
    with pytest.raises(psycopg2.errors.InsufficientPrivilege):
        psycopg2.connect(urls["stepik-sync"]).cursor().execute("select from accounts.users")
    unknown = "DATABASE_URL_BILLING=" + servers.database_url.replace(servers.name, "unknown", 1)
    assert_refused(school, "the role unknown does not exist", "--modules", "billing", "--set", unknown)

    assert "import_definitions" in school.install("--separate-logins", check=False).stderr
    permissions = json.loads(school.ctl("definitions").stdout)["permissions"]
    assert [entry["vhost"] for entry in permissions] == [servers.name] * 5
