"""With 100,000 students, no statement takes more than two seconds.

The pages and screens come from the daemons' route tables, so a new one is opened too, or fails the test until it is
given its parameters. The times come from the daemons' own log of slow statements, which includes their background jobs.
"""
import base64
import collections
import html
import json
import re
import urllib.error
import urllib.parse
import urllib.request
import uuid

import pytest

from support.large_school import DAEMONS, LargeSchool
from support.phone import Phone
from support.site_data import FIRST
from support.world import COURSE, ROOT, World, eventually

pytestmark = [pytest.mark.long("large-school"), pytest.mark.optimised]

STUDENTS = 100_000
MAX_STATEMENT_MS = 2000
AUDIENCES = ("everybody", "stuck", "away", "finishing", "quiet_7", "passed_{lesson}", "unpassed_{lesson}")
SEARCHES = ("Student", "student.4711@example.org")  # One finds everybody, and the other finds one person.
MAX_OPTIONS = 8  # A longer list of a filter holds values of one kind, such as the audit log's actions.
STAFF = ("owner", "administrator")

# The value of a route's parameter, by the path before it. The names in braces are keys of LargeSchool.ids.
PARAMETERS = {
    "/admin/channels/": "{channel}",
    "/admin/courses/": "{course}",
    "/admin/events/": "{show}",
    "/admin/gifts/rules/": "{gift_rule}",
    "/admin/guests/addresses/": "{guest}",
    "/admin/guests/links/": "{guest_link}",
    "/admin/letters/": "{broadcast}",
    "/admin/posts/": "{post}",
    "/admin/questions/": "{question}",
    "/admin/rewards/certificates/": "{certificate}",
    "/admin/rewards/designs/": "{design}",
    "/admin/rewards/exams/": "{exam}",
    "/admin/rewards/exams/{id}/questions/": "{exam_question}",
    "/admin/sales/money/": "yookassa",
    "/admin/sales/orders/": "{order}",
    "/admin/sales/products/": "{product}",
    "/admin/students/": "{student}",
    "/admin/students/{id}/site/": "{course}",
    "/admin/students/{id}/site/{course_id}/": "{lesson}",
    "/admin/students/imports/": "{import}",
    "/admin/trouble/redrives/": "{redrive}",
    "/admin/webhooks/": "{webhook}",
    "/admin/work/packages/": "{package}",
    "/admin/work/tasks/": "{task}",
}
QUERIES = {
    "/admin/numbers/csv": "course={course}&table=lessons",
    "/admin/numbers/students": "course={course}&show=enrolled",
    "/admin/numbers/students/csv": "course={course}&show=enrolled",
    "/admin/students/{id}/merge": "from={other_student}",
    "/admin/trouble/buyers": "course={course}",
    "/admin/trouble/failures": "course={course}&for=person&reason=",
    "/admin/write": "show=everybody",
}
# Each of these returns one stored file, which it finds by its key.
FILES = {
    "/admin/events/{id}/live/recording/download",
    "/admin/gifts/stickers/{hash}",
    "/admin/posts/{id}/drafts/{draft_id}/picture",
    "/admin/work/tasks/{id}/file",
}
FORBIDDEN = {"owner": {"/admin/school"}, "administrator": set()}

# Buttons that only a notification has, or a screen in a state that this school is not in.
UNLINKED_BUTTONS = (
    "buy_{product}_100",
    "cast_show_{broadcast}",
    "link",
    "reply_{question}",
    "site",
    "staff_back_0",
    "staff_incident",
    "staff_open_{student}_{course}_{lesson}",
    "staff_close_{student}_{course}_{lesson}",
    "staff_posts",
    "staff_post_{post}",
    "staff_postyes_{post}",
    "staff_postno_{post}",
    "staff_postend_{post}",
    "stop",
)


class SlowStatements:
    """Reads the daemons' logs, and remembers what the test was doing when a statement was too slow."""

    def __init__(self, world):
        self._world = world
        self._lines_read = collections.Counter()
        self._found = []

    def collect(self, during):
        for daemon in DAEMONS:
            *lines, _unfinished = self._world.log(daemon).split("\n")
            for line in lines[self._lines_read[daemon] :]:
                if '"slow statement"' in line and (entry := json.loads(line))["ms"] > MAX_STATEMENT_MS:
                    self._found.append(f"{entry['query']} took {entry['ms']} ms in {daemon} during {during}")
            self._lines_read[daemon] = len(lines)

    def assert_none(self):
        self.collect("the last step")
        found, self._found = self._found, []
        assert not found, "\n".join(found)


@pytest.fixture(scope="module")
def school():
    with World("large_school") as world:
        school = LargeSchool(world)
        school.fill(STUDENTS)
        yield school
        world.assert_no_surprises()


@pytest.fixture(scope="module")
def slow_log(school):
    return SlowStatements(school.world)


@pytest.fixture
def slow(slow_log):
    """Checks after the test, so that a statement is named even if its timeout has made the test fail."""
    slow_log.collect("the setup")
    yield slow_log
    slow_log.assert_none()


def send_broadcast(school, audience):
    """Returns the broadcast's id and its number of recipients. It is stopped as soon as they are chosen."""
    api = school.world.gateway
    request = {"course_id": COURSE, "audience": audience, "text": f"Hello, {{name}}! This is no. {uuid.uuid4()}."}
    api("POST", "/v1/broadcast-previews", request)
    broadcast = api("POST", "/v1/broadcasts", request)["broadcast_id"]
    path = f"/v1/broadcasts/{broadcast}"
    recipients = eventually(60, "the recipients are chosen", lambda: api("GET", path)["recipients"], every=0.2)
    api("POST", f"{path}/stop", {})
    eventually(120, "the broadcast has stopped", lambda: api("GET", path)["state"] == "stopped", every=0.2)
    return broadcast, recipients


@pytest.fixture(scope="module")
def ids(school):
    return {**school.ids, "broadcast": send_broadcast(school, "everybody")[0]}


def staff_routes():
    table = (ROOT / "services/web-gateway/routes.cpp").read_text()
    routes = re.findall(r'\{"GET", "([^"]+)",\s*\{?for_(?:staff|roles)\(', table)
    assert set(re.findall(r'"GET",\s*"(/admin[^"]*)"', table)) <= set(routes) and "/admin" in routes
    for file in sorted(ROOT.glob("services/*/slice.json")):
        for route in json.loads(file.read_text()).get("routes", []):
            if route["method"] == "GET" and route["for"] not in ("anybody", "students", "tools", "providers"):
                routes.append(route["path"])
    return [route for route in routes if route not in FILES]


def url_of(route, ids):
    def value(parameter):
        before = route[: parameter.start()]
        assert before in PARAMETERS, f"add the value of {parameter[0]} in {route} to PARAMETERS"
        return PARAMETERS[before]

    path = re.sub(r"\{\w+\}", value, route)
    return (f"{path}?{QUERIES[route]}" if route in QUERIES else path).format(**ids)


def without_ids(text):
    """Two links or buttons that differ only in ids and numbers lead to the same statements."""
    return re.sub(r"[0-9a-f-]{36}|[A-Za-z0-9+/]{22,}|\d+", "#", text)


def open_page(visitor, url):
    """Returns the status and the text. An event stream never ends, so it is not read."""
    opener = urllib.request.build_opener(urllib.request.HTTPCookieProcessor(visitor.cookies))
    try:
        with opener.open(visitor.site + url, timeout=120) as response:
            assert response.url.startswith(f"{visitor.site}/admin"), f"{url} redirects to {response.url}"
            is_stream = response.headers.get_content_type() == "text/event-stream"
            return response.status, "" if is_stream else response.read().decode(errors="replace")
    except urllib.error.HTTPError as error:
        return error.code, ""


def variants_on(page, url):
    """The URLs of the page's filters, searches and further pages."""
    for link in re.findall(r'href="((?:/admin[^"?]*)?\?[^"#]+)', page):
        yield urllib.parse.urljoin(url, html.unescape(link))
    for attributes, form in re.findall(r'<form(?![^>]*method="post")([^>]*)>(.*?)</form>', page, re.DOTALL):
        action = re.search(r'action="([^"?#]+)', attributes)
        hidden = dict(re.findall(r'type="hidden" name="(\w+)" value="([^"]*)"', form))
        choices = [(name, SEARCHES) for name in re.findall(r'<input(?=[^>]*type="search")[^>]* name="(\w+)"', form)]
        for name, options in re.findall(r'<select[^>]* name="(\w+)"(.*?)</select>', form, re.DOTALL):
            choices.append((name, re.findall(r'value="([^"]+)"', options)[:MAX_OPTIONS]))
        for name, values in choices:
            for value in values:
                query = urllib.parse.urlencode({**hidden, name: value})
                yield f"{html.unescape(action[1]) if action else url.partition('?')[0]}?{query}"


def features_of(url):
    """A URL is worth opening if it has a query parameter that its page has not been opened with yet."""
    path, _, query = url.partition("?")
    page = tuple(map(without_ids, path.split("/")))
    return {(page, name, without_ids(value)) for name, value in urllib.parse.parse_qsl(query)}


def test_every_absent_student_is_noted(school, slow):
    """The students are read in batches, and none may be lost between two of them."""
    away = {n for n in range(STUDENTS) if n % 7 == 6 and n * 31 % 50 < 49}  # Those who have finished are not away.
    noted = school.world.sql("select stepik_user_id - %s from accounts.people_in_need where need = 'away'", FIRST)
    assert {n for n, in noted} == away


@pytest.mark.parametrize("audience", AUDIENCES)
def test_broadcast(school, slow, audience):
    broadcast, recipients = send_broadcast(school, audience.format(**school.ids))
    stored = "select count(distinct user_id), max(place) from telegram.broadcast_recipients where broadcast_id = %s"
    assert school.world.sql(stored, broadcast) == [(recipients, recipients)]
    assert (
        recipients >= STUDENTS // 50
    )  # The smallest audiences are the students at one of the 50 stages of the course.


@pytest.mark.parametrize("role", STAFF)
def test_every_staff_page(school, slow, ids, role):
    visitor = school.sign_in(role)
    seen, variants, unexpected = set(), [], {}

    def visit(url, expected=200):
        seen.update(features_of(url))
        status, page = open_page(visitor, url)
        slow.collect(url)
        if status != expected:
            unexpected[url] = status
        return page

    for route in staff_routes():
        url = url_of(route, ids)
        variants += variants_on(visit(url, 403 if route in FORBIDDEN[role] else 200), url)
    assert any(url.endswith(f"={SEARCHES[0]}") for url in variants), "no search form was recognised"
    for url in variants:
        if not features_of(url) <= seen:
            visit(url)
    assert not unexpected, json.dumps(unexpected, indent=2)


def bot_table(file, name):
    source = (ROOT / "services/telegram-bot/handlers" / file).read_text()
    size, entries = re.search(rf"(\d+)> {name}\{{\{{(.*?)\}}\}};", source, re.DOTALL).groups()
    words = re.findall(r'\{"(\w+)",', entries)
    assert len(words) == int(size)
    return words


def in_button(value):
    return base64.b64encode(uuid.UUID(value).bytes).decode().rstrip("=") if isinstance(value, str) else value


class BotWalk:
    """Presses one button of each kind that the bot shows, and answers the bot's questions."""

    def __init__(self, world, telegram_id, slow):
        self.world, self.phone, self.slow = world, Phone(world, telegram_id), slow
        self.pressed = set()

    def send(self, text):
        self._explore(text, lambda: self.phone.send(text))

    def press(self, data):
        if without_ids(data) not in self.pressed:
            self.pressed.add(without_ids(data))
            press = {"user": self.phone.id, "message": self.phone.messages()[-1]["message_id"], "data": data}
            self._explore(data, lambda: self.world.control("POST", "/telegram/press", press))

    def _explore(self, what, act):
        question = self._open_question()
        buttons = self._take_turn(what, act)
        while (asked := self._open_question()) and asked != question:
            question = asked
            buttons += self._take_turn(f"the answer to {what}", lambda: self.phone.send(SEARCHES[0]))
        for data in buttons:
            self.press(data)

    def _open_question(self):
        return self.world.sql("select step, data from telegram.dialogues where chat_id = %s", self.phone.id)

    def _take_turn(self, what, act):
        """Returns the buttons of the bot's new and changed messages."""
        sql, chat, before = self.world.sql, self.phone.id, self.phone.messages()
        last = sql("select coalesce(max(update_id), 0) from telegram.updates")[0][0]
        act()
        handled = (
            "select failure from telegram.updates where chat_id = %s and update_id > %s and handled_at is not null"
        )
        ((failure,),) = eventually(120, f"the bot has handled {what}", lambda: sql(handled, chat, last), every=0.02)
        self.slow.collect(what)
        assert failure is None, what
        unsent = "select 1 from telegram.messages where chat_id = %s and lane = 0 and state in ('waiting', 'sending')"
        eventually(60, f"the bot has responded to {what}", lambda: not sql(unsent, chat), every=0.02)
        changed = [message for message in self.phone.messages() if message not in before]
        return [data for message in changed for _, kind, data in Phone.buttons(message) if kind == "callback_data"]


@pytest.mark.parametrize("role", STAFF)
def test_every_bot_screen(school, slow, ids, role):
    walk = BotWalk(school.world, school.promote_student(role), slow)
    for command in bot_table("routes.cpp", "commands"):
        walk.send(f"/{command}")
    for button in UNLINKED_BUTTONS:
        walk.press(button.format(**{name: in_button(value) for name, value in ids.items()}))

    screens = bot_table("routes.cpp", "buttons")
    screens += [f"staff_{word}" for word in bot_table("staff/menu.cpp", "screens")]
    screens += [f"cast_{word}" for word in bot_table("broadcasts/dialogue.cpp", "steps")]
    missed = [screen for screen in screens if not any(f"{data}_".startswith(f"{screen}_") for data in walk.pressed)]
    assert not missed, f"no button has led to {missed}; add them to UNLINKED_BUTTONS"
