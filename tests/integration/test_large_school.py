"""With 100,000 students, no statement takes more than two seconds.

The pages and screens come from the daemons' route tables, so a new one is opened too, or fails the test until it is
given its parameters. The times come from the daemons' own log of slow statements, which includes their background jobs.
"""
import collections
import json
import re
import urllib.error
import urllib.request
import uuid

import pytest

from support import slices
from support.bot_crawler import BotCrawler
from support.large_school import DAEMONS, LargeSchool
from support.site_data import FIRST
from support.site_crawler import SEARCHES, features_of, filter_and_page_urls
from support.world import COURSE, ROOT, World, eventually

pytestmark = [pytest.mark.long("large-school"), pytest.mark.optimised]

STUDENTS = 100_000
MAX_STATEMENT_MS = 2000
AUDIENCES = ("everybody", "stuck", "away", "finishing", "quiet_7", "passed_{lesson}", "unpassed_{lesson}")
AUDIENCES += ("contacts,-guests", "attended:{show},-event_buyers:{show}")
STAFF = ("owner", "administrator")
FOR_OPERATORS = ("/admin/problems/dead-letters", "/admin/problems/redrives/")

# The value of a route's parameter, by the path before it. The names in braces are keys of LargeSchool.ids.
PARAMETERS = {
    "/admin/channels/": "{channel}",
    "/admin/courses/": "{course}",
    "/admin/events/": "{show}",
    "/admin/gifts/rules/": "{gift_rule}",
    "/admin/guests/addresses/": "{guest}",
    "/admin/guests/links/": "{guest_link}",
    "/admin/messages/": "{broadcast}",
    "/admin/posts/": "{post}",
    "/admin/questions/": "{question}",
    "/admin/rewards/certificates/": "{certificate}",
    "/admin/rewards/templates/": "{design}",
    "/admin/rewards/exams/": "{exam}",
    "/admin/rewards/exams/{id}/questions/": "{exam_question}",
    "/admin/sales/payment-methods/": "yookassa",
    "/admin/sales/orders/": "{order}",
    "/admin/sales/products/": "{product}",
    "/admin/students/": "{student}",
    "/admin/students/{id}/courses/": "{course}",
    "/admin/students/{id}/view-as/": "{course}",
    "/admin/courses/{course_id}/lessons/": "{lesson}",
    "/admin/students/{id}/view-as/{course_id}/": "{lesson}",
    "/admin/students/imports/": "{import}",
    "/admin/problems/redrives/": "{redrive}",
    "/admin/webhooks/": "{webhook}",
    "/admin/homework/packages/": "{package}",
    "/admin/homework/tasks/": "{task}",
}
QUERIES = {
    "/admin/analytics/csv": "course={course}&table=lessons",
    "/admin/analytics/students": "course={course}&show=enrolled",
    "/admin/analytics/students/csv": "course={course}&show=enrolled",
    "/admin/students/{id}/merge": "from={other_student}",
    "/admin/problems/external-buyers": "course={course}",
    "/admin/problems/students": "course={course}&kind=video_missing",
    "/admin/problems/failures": "course={course}&for=person&reason=",
    "/admin/new-message": "audience=contacts",
}
# Each of these returns one stored file, which it finds by its key.
FILES = {
    "/admin/events/{id}/live/recording/download",
    "/admin/gifts/stickers/{hash}",
    "/admin/posts/{id}/drafts/{draft_id}/picture",
    "/admin/homework/tasks/{id}/file",
}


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
        world.assert_no_crashes()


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
    request = {"course_id": COURSE, "audience": audience, "text": "Hello, {{name}}! No. " + str(uuid.uuid4())}
    api("POST", "/v1/broadcast-previews", request)
    broadcast = api("POST", "/v1/broadcasts", request)["broadcast_id"]
    path = f"/v1/broadcasts/{broadcast}"
    recipients = eventually(60, "the recipients are chosen", lambda: api("GET", path)["recipient_count"], every=0.2)
    api("POST", f"{path}/stop", {})
    eventually(120, "the broadcast has stopped", lambda: api("GET", path)["state"] == "stopped", every=0.2)
    return broadcast, recipients


@pytest.fixture(scope="module")
def ids(school):
    return {**school.ids, "broadcast": send_broadcast(school, "everybody")[0]}


def staff_routes():
    table = (ROOT / "services/web-gateway/routes.cpp").read_text()
    routes = re.findall(r'\{"GET", "([^"]+)",\s*\{?with_(?:staff|role)_auth\(', table)
    assert set(re.findall(r'"GET",\s*"(/admin[^"]*)"', table)) <= set(routes) and "/admin" in routes
    for declared in slices.declarations().values():
        for route in declared.get("routes", []):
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


def test_every_absent_student_is_noted(school, slow):
    """The students are read in batches, and none may be lost between two of them."""
    away = {n for n in range(STUDENTS) if n % 7 == 6 and n * 31 % 50 < 49}  # Those who have finished are not inactive.
    noted = school.world.sql(
        "select stepik_user_id - %s from accounts.at_risk_students where risk_type = 'away'", FIRST
    )
    assert {n for n, in noted} == away


@pytest.mark.parametrize("audience", AUDIENCES)
def test_broadcast(school, slow, audience):
    broadcast, recipients = send_broadcast(school, audience.format(**school.ids))
    stored = "select count(distinct user_id), max(ordinal) from telegram.broadcast_recipients where broadcast_id = %s"
    assert school.world.sql(stored, broadcast) == [(recipients, recipients)]
    # The smallest audiences are the students at one of the 50 stages of the course, unless it is closed for them.
    ((closed,),) = school.world.sql("select count(*) from accounts.course_closures")
    assert recipients >= STUDENTS // 50 - closed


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
        is_hidden = role == "owner" and route.startswith(FOR_OPERATORS)
        variants += filter_and_page_urls(visit(url, 404 if is_hidden else 200), url)
    assert any(url.endswith(f"={SEARCHES[0]}") for url in variants), "no search form was recognised"
    for url in variants:
        if not features_of(url) <= seen:
            visit(url)
    assert not unexpected, json.dumps(unexpected, indent=2)


@pytest.mark.parametrize("role", STAFF)
def test_every_bot_screen(school, slow, ids, role):
    BotCrawler(school.world, school.promote_student(role), slow.collect).open_every_screen(ids)
