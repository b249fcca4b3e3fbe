"""The one-container image in Docker, against a managed database and broker. Render itself is not involved."""
import base64
import concurrent.futures
import re
import socket

import pika
import pytest

from support.external_commands import attempt, require_docker, run
from support.images import costliest_jpeg
from support.one_container import FIXED_SETTINGS, IMAGE, SERVICE, SITE, Platform
from support.packages import build_image
from support.phone import OFFSET
from support.slices import CORE
from support.world import COURSE, ROOT, TOKEN, call, eventually

pytestmark = [pytest.mark.long("one-container"), pytest.mark.optimised, pytest.mark.timeout(60 * 60)]

STUDENTS = 10
PROCESSES = [*CORE, "keep-queues"]
SCHEMAS = "select 1 from pg_namespace where nspname = 'accounts'"


@pytest.fixture(scope="module", autouse=True)
def image():
    """As on Render, the variables are build arguments, and there is no target."""
    require_docker()
    build_image(IMAGE, arguments=FIXED_SETTINGS)


@pytest.fixture
def platform(request):
    with Platform(request.node.name, modules=[]) as platform:
        yield platform


def test_a_bad_start_names_its_cause_and_changes_nothing(platform):
    for name, value in (
        ("SECRET_KEY", ""),
        ("SECRET_KEY", "short"),
        ("TOKEN_SECRET", ""),
        ("MODULES", "all"),
        ("PORT", "http"),
        ("DATABASE_CONNECTIONS", 4),
        ("DATABASE_URL", platform.forward(platform.owner_url)),  # a superuser
        ("AMQP_URL", platform.settings["AMQP_URL"].replace(platform.servers.password, "wrong-password")),
    ):
        container = platform.launch(**{name: value})
        assert container.exit_code() != 0 and name in container.log(), container.log()
    container = platform.launch("--user=nobody")
    assert container.exit_code() != 0 and "must start as root" in container.log()
    assert not platform.sql(SCHEMAS) and platform.servers.queues() == 0


def test_an_interrupted_first_start_is_finished_by_two_containers_at_once(platform):
    first = platform.launch()
    eventually(120, "the migration has begun", lambda: platform.sql(SCHEMAS))
    assert first.stop() == 143
    for container in [platform.launch(), platform.launch()]:
        container.wait_healthy()


def assert_daemons_are_isolated(platform):
    container = platform.live
    for daemon in PROCESSES:
        process, user = f"/proc/{container.pid(daemon)}", f"coursegate-{daemon}"
        assert container.shell(f"stat -c %U {process}") == user
        environment = container.shell(f"cat {process}/environ")
        assert "AMQP_URL=" in environment and platform.settings["TOKEN_SECRET"] not in environment
        assert ("ADMIN_API_TOKEN=" in environment) == (daemon == "web-gateway")
        assert "denied" in attempt("docker", "exec", "-u", user, container.id, "cat", "/proc/1/environ").stderr
    with pytest.raises(ConnectionRefusedError):
        socket.create_connection((container.address(), 9201), timeout=10)  # boomstream-grant's admin port
    for secret in (platform.settings["TOKEN_SECRET"], platform.settings["SECRET_KEY"], platform.servers.password):
        assert secret not in container.log()


def test_an_operator_follows_the_guide(platform):
    assert len(SERVICE["envVars"]) <= 8
    container = platform.route_to(
        platform.launch(
            STEPIK_COURSE_ID=COURSE,
            STEPIK_CLIENT_ID="sandbox-client",
            STEPIK_CLIENT_SECRET="sandbox-secret",
            BOOMSTREAM_API_KEY="sandbox-key",
            BOOMSTREAM_SUBSCRIPTION="SBXVIDEO",
        )
    )
    assert "not isolated" in container.log()
    assert f"{SITE}/login/link" in platform.ctl("admin", "--email", "olga@example.org").stdout
    eventually(60, "the course's structure is known", platform.lessons, every=0.5)

    # Another machine derives the same API token.
    elsewhere = ["docker", "run", "--rm", "-v", f"{ROOT}/services/coursegate-ctl/tests:/import:ro", "-w", "/import"]
    elsewhere += ["-e", f"TOKEN_SECRET={platform.settings['TOKEN_SECRET']}", "-e", f"GATEWAY_URL={container.url()}"]
    move_in = f"move-in legacy_export.json --menu menu_tree.py --course {COURSE} --as olga@example.org --yes"
    done = attempt(*elsewhere, IMAGE, "coursegate-ctl", *move_in.split())
    assert platform.sql("select count(*) from accounts.users")[0][0] > 1, done

    # What these would save is lost with the container.
    for command in ("setup --yes", "rotate-keys", "rotate-logins", "modules enable billing"):
        done = platform.ctl(*command.split(), check=False)
        assert done.returncode == 1 and "docs/operations/" in done.stderr, done
    report = platform.ctl("doctor", check=False).stdout  # SITE does not exist
    healthy = {line.split()[1] for line in report.splitlines() if line.startswith("ok")}
    assert healthy >= {"database", "broker", "daemons"} and "NOT OK  bot" not in report, report


def test_an_enabled_module_runs_behind_the_gateway(platform):
    platform.servers.limit_database(40)
    platform.deploy(MODULES="billing")
    eventually(60, "billing responds", lambda: call(platform.gateway_url, "GET", "/v1/sellers", token=TOKEN)[0] == 200)


def test_an_idle_core_publishes_as_many_messages_as_the_guide_says(platform):
    guide = (ROOT / "docs/operations/container-platforms.md").read_text()
    documented = int(re.search(r"publishes\s+about\s+(\d+)\s+million", guide)[1])
    seconds = 120  # a multiple of both probe intervals
    platform.deploy(STEPIK_SWEEP_SECONDS=0, AMQP_PREFIX="idle")
    platform.connect_course()
    with pika.BlockingConnection(pika.URLParameters(platform.servers.amqp_url)) as connection:
        connection.sleep(20)  # the events of the new course are not counted
        channel = connection.channel()
        channel.queue_declare("copies", exclusive=True)
        channel.queue_bind("copies", "idle.events", "#")
        connection.sleep(seconds)
        count = channel.queue_declare("copies", passive=True).method.message_count
    millions = count / seconds * 30 * 86400 / 1e6
    print(f"{millions:.1f} million messages a month, on {platform.servers.broker_connections()} connections")
    assert millions == pytest.approx(documented, rel=0.2)


def test_the_costliest_images_fit_into_the_container(platform):
    container = platform.deploy()

    def upload(file):
        body = {"logo": base64.b64encode(file).decode()}
        return call(platform.gateway_url, "PUT", "/v1/school", body, token=TOKEN)[0]

    before = container.peak_megabytes()
    assert upload(costliest_jpeg(extra_rows=1)) == 400
    with concurrent.futures.ThreadPoolExecutor() as senders:
        assert list(senders.map(upload, [costliest_jpeg()] * 3)) == [200] * 3
    print(f"peak: {before} MB before the images, {container.peak_megabytes()} MB with them")
    assert container.peak_megabytes() - before <= 200
    assert "killed by signal" not in container.log()


def test_each_pass_opens_once_through_a_redeploy_and_kills(platform):
    old = platform.deploy()
    lessons = [lesson for lesson, steps in platform.connect_course() if steps > 0][:5]
    platform.attach_videos(lessons)
    students = [stepik_id for stepik_id, _ in platform.enrol(STUDENTS)]
    passed = []

    def begin_next_lesson():
        """Returns when its first video is open. Boomstream's rate limit keeps the others in progress."""
        before, lesson = len(passed), lessons.pop(0)
        passed.extend((student, lesson) for student in students)
        platform.control("POST", "/pass-many", {"users": students, "lessons": [lesson]})
        eventually(180, "the lesson's first video opens", lambda: len(platform.buyers()) > before, every=0.2)

    begin_next_lesson()
    new = platform.deploy()
    begin_next_lesson()
    platform.visitor(platform.sql("select email from accounts.users limit 1")[0][0]).get("/")
    print(f"peaks: {old.peak_megabytes()} MB, {platform.servers.peak_connections} database connections")
    begin_next_lesson()
    assert old.stop() == 0
    assert old.log().count('"message":"stopped"') == len(CORE) and "killed by signal" not in old.log()
    assert platform.servers.refused_connections() == 0

    pids = " ".join(str(new.pid(daemon)) for daemon in PROCESSES)
    begin_next_lesson()
    new.shell(f"kill -9 {pids}")
    begin_next_lesson()
    assert new.log().count("was killed by signal 9") == len(PROCESSES)
    run("docker", "kill", new.id)
    platform.deploy("--cap-add=SYS_PTRACE")  # lets the test read the environments of the daemons
    platform.assert_settled(expected=len(passed), subscriptions=len(passed), pairs=passed, limit=180)

    sent = platform.calls("telegram", "sendMessage")
    platform.control("POST", "/telegram/send-many", {"users": [students[0] + OFFSET], "text": "/help"})
    eventually(120, "the bot responds", lambda: platform.calls("telegram", "sendMessage") > sent, every=0.5)
    assert_daemons_are_isolated(platform)
