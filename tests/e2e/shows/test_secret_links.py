"""Every {secret_…} route of every daemon declares here what ends its links before they expire. Each declared ending is
performed: the link works before it, and is refused immediately after it."""
import http.client
import re
import secrets

import pytest

from support.box_office import add_person, add_show, buy
from support.site_crawler import mini_app_token
from support.tickets import create_transfer_link, return_ticket
from support.world import COURSE, ROOT, Visitor, cookie_of, eventually

# "sign-out" is signing out everywhere, and "leaving" is leaving the course's staff.
DECLARED = {
    "/accept-ticket/": ["sign-out", "erasure", "replacement", "refund"],
    "/ticket-calendar/": ["sign-out", "erasure", "replacement"],
    "/T/": ["transfer", "refund"],  # a ticket must stay valid on paper
    "/t/": ["transfer", "refund"],
    "/entrance/": ["sign-out", "leaving"],  # of anybody who has seen the scanner's link
    "/invite/": ["sign-out", "leaving"],  # an invitation for one address ends only when it is withdrawn
    "/team-invitations/": ["sign-out"],
    "/play/": ["sign-out", "erasure"],
    "/app/play/": ["sign-out", "erasure"],
    "/app/posters/": ["erasure"],  # shows a poster while its lesson is unlocked
    "/billing/webhooks/": ["nothing"],  # grants nothing: billing only reads the payment from its provider
}
ROUTES = {
    route
    for pattern in ("*/slice.json", "**/*.cpp")
    for file in (ROOT / "services").glob(pattern)
    for route in re.findall(r'"(/[^" ]*\{secret_[^" ]*)"', file.read_text())
}


class Owner:
    """A new person who makes a link, and then does what should end it."""

    def __init__(self, school, show, lesson, stranger):
        self.school, self.world, self.show, self.lesson, self.stranger = school, school.world, show, lesson, stranger
        self.person, self.ticket = add_person(school), None
        self.role = f"/v1/users/{self.person.id}/roles"

    def buy_ticket(self):
        self.ticket = self.ticket or buy(self.school, self.person, self.show)[0]
        return self.ticket

    def send_as_author(self, page, action=None, **fields):
        self.world.gateway("PUT", self.role, {"role": "author", "course_id": COURSE})
        self.person = self.open_session()
        return self.person.send(page, action or page, **fields)

    def open_session(self):
        session = self.world.visitor(self.person.email)
        session.id, session.email = self.person.id, self.person.email
        return session

    def unlock_lesson(self):
        self.world.gateway(
            "POST",
            "/v1/grants",
            {"user": self.person.email, "course": COURSE, "lesson": self.lesson, "reason": "A test"},
        )
        confirmed = "select 1 from access.grants where user_id = %s and state = 'confirmed'"
        eventually(120, "the lesson is unlocked", lambda: self.world.sql(confirmed, self.person.id))

    def request(self, method, path, body=None, **headers):
        """Returns the status and the text, without following a redirect."""
        connection = http.client.HTTPConnection(self.world.gateway_url.removeprefix("http://"), timeout=120)
        connection.request(method, path, body, {"Content-Type": "application/x-www-form-urlencoded", **headers})
        with connection.getresponse() as response:
            return response.status, response.read().decode(errors="replace")

    def in_mini_app(self, method, path, body=None):
        self.unlock_lesson()
        telegram_id = secrets.randbits(40)
        self.world.sql(
            "update accounts.users set telegram_id = %s, telegram_verified_at = now() where id = %s",
            telegram_id,
            self.person.id,
        )
        token = mini_app_token(Visitor(self.world.gateway_url), telegram_id)
        return self.request(method, path, body, Authorization=f"Bearer {token}")[1]

    def page_with_link(self, prefix):
        lesson, team = f"/lessons/{self.lesson}", f"/admin/courses/{COURSE}/team"
        match prefix:
            case "/accept-ticket/":
                return create_transfer_link(self.person, self.buy_ticket())
            case "/ticket-calendar/":
                self.buy_ticket()
                return self.person.send("/tickets", "/ticket-calendar", intent="renew")
            case "/T/":
                self.buy_ticket()
                return self.person.get("/tickets")
            case "/entrance/":
                return self.send_as_author(f"/admin{self.show['path']}/entrances", title=self.person.email)
            case "/invite/":
                return self.send_as_author("/admin/guests/new-link", course=str(COURSE))
            case "/team-invitations/":
                return self.send_as_author(team, f"{team}/invitations", **{"right-students": "on"})
            case "/play/":
                self.unlock_lesson()
                return self.person.send(lesson, f"{lesson}/watch")
            case "/app/play/":
                return self.in_mini_app("POST", f"/app{lesson}/watch", f"csrf=&course={COURSE}&part=1")
            case "/app/posters/":
                return self.in_mini_app("GET", f"/app/parts{lesson}")
        pytest.fail(f"this test cannot make a link below {prefix}")

    def make_link(self, prefix):
        page = self.page_with_link(prefix)
        links = re.findall(prefix + r"[\w-]{20,}[\w./-]*", page)
        assert links, page
        return min(links, key=len)

    def end(self, ending, prefix):
        match ending:
            case "sign-out":
                self.person.send("/profile/sessions/end-all", "/profile/sessions/end-all")
            case "erasure":
                self.person.send("/profile", "/profile/delete", email=self.person.email)
            case "replacement":
                self.make_link(prefix)
            case "refund":
                return_ticket(self.person, self.ticket)
            case "transfer":
                link = create_transfer_link(self.person, self.ticket)
                add_person(self.school).send(link, link)
            case "leaving":
                self.world.sql("delete from accounts.user_roles where user_id = %s", self.person.id)
            case _:
                pytest.fail(f"this test cannot perform the ending {ending}")

    def works(self, link, cookie):
        self.world.sql("update accounts.play_links set used_at = null where user_id = %s", self.person.id)
        status, page = self.request("GET", link, Cookie=cookie)
        assert status in (200, 302, 404, 410), page
        # A closed invitation still has a page, but no button.
        return status < 400 and (not link.startswith("/invite/") or f'action="{link}"' in page)


@pytest.fixture(scope="module")
def surroundings(school):
    school.world.attach_videos(school.lessons[:1])
    eventually(120, "the video has a poster", lambda: school.world.sql("select 1 from access.v_posters"))
    return add_show(school, ticket_types=(("Вход", "0", None),), hours=2), school.lessons[0], add_person(school)


@pytest.fixture
def owner(school, surroundings):
    owner = Owner(school, *surroundings)
    yield owner
    school.world.sql("delete from accounts.user_roles where user_id = %s", owner.person.id)


def test_every_secret_route_declares_what_ends_it():
    assert {route.split("{")[0] for route in ROUTES} == set(DECLARED)
    outlive_sessions = {prefix for prefix, endings in DECLARED.items() if "sign-out" not in endings}
    assert outlive_sessions == {"/T/", "/t/", "/app/posters/", "/billing/webhooks/"}


@pytest.mark.parametrize(
    "prefix, ending",  # /t/ only redirects to /T/
    [(prefix, ending) for prefix in DECLARED for ending in DECLARED[prefix] if ending != "nothing" and prefix != "/t/"],
)
def test_secret_link_ends(owner, prefix, ending):
    link = owner.make_link(prefix)
    cookie = cookie_of(owner.person if prefix == "/play/" else owner.stranger)
    assert owner.works(link, cookie)
    owner.end(ending, prefix)
    assert not owner.works(link, cookie)
    if ending == "sign-out" and "play" not in prefix:
        owner.person = owner.open_session()
        assert owner.works(owner.make_link(prefix), cookie) and not owner.works(link, cookie), "only a new link works"
