"""What earlier versions have stored opens whole, and their SQL still runs after a rollback. tests/stored/record wrote
each folder of tests/stored with the programs of one version, so no earlier commit has to be built here."""
import datetime
import html
import json
import lzma
import re
import time
import urllib.parse

import pytest

from integration.test_prerelease_upgrade import migrate_without_loss, open_pages, player_url, video_and_code
from support import slices
from support.external_commands import run
from support.simulated_time import database_with_clock
from support.site_crawler import SiteCrawler, without_ids
from support.small_school import ROLES, SmallSchool, daemon_settings
from support.sql_contract import SqlContract
from support.world import BOT_TOKEN, ROOT, World, eventually, free_port

STORED = ROOT / "tests/stored"
DUMP, SCHOOL, STATEMENTS = "dump.sql.xz", "school.json", "statements.json.xz"
# The figures that a later version counts differently on purpose, with their values of today.
RECOUNTED = {
    "d3cebf46": {  # From 1.0.0 on, a student for whom the course is closed does not count.
        "/v1/courses/247644/analytics": {
            "/active": 4,
            "/enrolled": 11,
            "/students": 11,
            "/lessons/1/opened": 5,
            "/lessons/1/passed": 4,
        },
        "/v1/leaderboards": {"/courses/0/ranked_student_count": 4},
    },
}
SELECT_DUE_WORK = """
    select from accounts.outbox union all select from access.outbox union all select from billing.outbox
    union all select from access.reconcile_queue union all select from access.buyers where due_at <= now()"""


class PageCrawler(SiteCrawler):
    """Opens each page once, without the filters and forms, which e2e/every_page tries. With `only_from`, it follows
    only the links on that page."""

    def __init__(self, visitor, only_from=None):
        super().__init__(visitor)
        self._only_from = only_from

    def _links_on(self, page, url):
        links = re.findall(r' (?:href|src)="([^"#]+)', page) if self._only_from in (None, url) else []
        return [(urllib.parse.urljoin(url, html.unescape(link)), url) for link in links]

    @staticmethod
    def _kinds_of(url):
        return {tuple(map(without_ids, url.partition("?")[0].split("/")))}


def versions_with(file):
    return sorted(path.parent.name for path in STORED.glob(f"*/{file}"))


def sign_in(school, email):
    """The administrator needs a second factor."""
    is_administrator = email == school.people["administrator"]["email"]
    return school.sign_in("administrator") if is_administrator else school.world.visitor(email)


def read_verdicts(world, email):
    """{"COURSE/LESSON": its state and the reason}"""
    user = world.sql("select id::text from accounts.users where email = %s", email)[0][0]
    return {
        f"{course['course_id']}/{lesson['lesson_id']}": f"{lesson['state']}: {lesson['stage']}"
        for course in world.gateway("GET", f"/v1/users/{user}/lessons")["courses"]
        for lesson in course["lessons"]
    }


def flatten(value, path=""):
    """Yields (path, value) for each value in a response, and for the length of each list."""
    if isinstance(value, list):
        yield f"{path}/length", len(value)
        value = dict(enumerate(value))
    if isinstance(value, dict):
        for name, inner in value.items():
            yield from flatten(inner, f"{path}/{name}")
    else:
        yield path, value


def read_figures(world, administrator, path):
    """The values of an API response, or the figures of a page by their labels."""
    if path.startswith("/v1/"):
        return dict(flatten(world.gateway("GET", path)))
    figures = re.findall(r"<dt>([^<]+)</dt><dd><strong>(?:<a [^>]*>)?([^<]+)", administrator.get(path))
    return {html.unescape(label): html.unescape(value) for label, value in figures}


def differences(recorded, read):
    """Compares each {name: value} of `recorded` with what read() shows for its key. A later version may show more."""
    found = []
    for subject, values in recorded.items():
        shown = read(subject)
        found += [
            f"{subject} {name}: {value!r} has become {shown.get(name)!r}"
            for name, value in values.items()
            if shown.get(name) != value
        ]
    return found


def restore(world, dump):
    with world.connect_to_server("postgres") as server:
        server.cursor().execute(f'drop database "{world.database}" with (force)')
        server.cursor().execute(f'create database "{world.database}"')
    run("psql", "--no-psqlrc", "--single-transaction", "-vON_ERROR_STOP=1", "-f-", world.database_url(), input=dump)


def start_daemons(world):
    """All but stepik-sync, which would learn from a new sandbox that every student has left."""
    world.gateway_url = f"http://127.0.0.1:{free_port()}"
    settings = daemon_settings(world)
    settings["web_gateway"]["TELEGRAM_BOT_TOKEN"] = BOT_TOKEN
    world.start("sandbox")
    daemons = [daemon for daemon in slices.CORE + world.modules if daemon != "stepik-sync"]
    for daemon in daemons:
        world.start(daemon, ready=False, APP_URL=world.gateway_url, **settings.get(daemon.replace("-", "_"), {}))
    for daemon in daemons:
        world.wait_ready(daemon)


@pytest.fixture(scope="module")
def server():
    with database_with_clock("stored") as url_and_clock:
        yield url_and_clock


def test_the_promised_versions_are_stored():
    assert {"d3cebf46", "46f6d525c"} <= set(versions_with(DUMP))
    assert "46f6d525c" in versions_with(STATEMENTS)


@pytest.mark.parametrize("version", versions_with(DUMP))
def test_a_stored_school_keeps_its_rows_verdicts_sums_and_pages(server, version):
    stored = json.loads((STORED / version / SCHOOL).read_bytes())
    for path, values in RECOUNTED.get(version, {}).items():
        stored["figures"][path] |= values
    owner_url, clock = server
    clock.put(seconds_ahead=round(datetime.datetime.fromisoformat(stored["dumped_at"]).timestamp() - time.time()))
    # jemalloc's thread would spin, because its deadlines have passed by the kernel's clock, which is not set back.
    settings = {**clock.environment(), "MALLOC_CONF": "background_thread:false", "SECRET_KEY": stored["secret_key"]}
    programs = "coursegate-ctl", "sandbox", *slices.CORE, *stored["modules"]
    world = World(f"stored-{version}", extra_env=dict.fromkeys(programs, settings), modules=stored["modules"])
    world.owner_url = owner_url
    with world:
        restore(world, lzma.decompress((STORED / version / DUMP).read_bytes()).decode())
        migrate_without_loss(world)
        start_daemons(world)
        eventually(120, "the work that the migration has queued is done", lambda: not world.sql(SELECT_DUE_WORK))

        school = SmallSchool.from_world(world)
        school.people = stored["people"]
        sessions = {role: school.sign_in(role) for role in ROLES}

        def read_codes(email):
            visitor = sign_in(school, email)
            return {
                lesson: " ".join(video_and_code(player_url(visitor, *lesson.split("/"))))
                for lesson in stored["codes"][email]
            }

        world.sql("update learning.course_health set checked_at = now()")  # as stepik-sync would, or verdicts blame it
        changes = differences(stored["verdicts"], lambda email: read_verdicts(world, email))
        changes += differences(stored["figures"], lambda path: read_figures(world, sessions["administrator"], path))
        assert not changes, "\n".join(changes)
        assert not differences(stored["codes"], read_codes)  # after the figures, which count each view

        opened = open_pages(PageCrawler(sessions["student"]), stored["paths"])
        opened |= open_pages(PageCrawler(sessions["administrator"]), stored["paths"])
        opened |= open_pages(PageCrawler(sessions["author"], only_from="/admin"), stored["paths"])
        assert {path.partition("?")[0] for path in stored["paths"]} <= {url.partition("?")[0] for url in opened}
        world.assert_no_errors_logged()
        world.assert_no_crashes()


@pytest.mark.parametrize("version", versions_with(STATEMENTS))
def test_the_statements_of_a_release_fit_the_schema(world, version):
    contract = SqlContract(**json.loads(lzma.decompress((STORED / version / STATEMENTS).read_bytes())))
    assert sum(map(len, contract.statements.values())) > 2000
    assert not (faults := list(contract.faults(world))), "\n".join(faults)
