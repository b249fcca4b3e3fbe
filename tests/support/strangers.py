"""Plants a stranger, whom only the staff's own acts tie to the course, and reads what staff routes say about her."""
import html
import itertools
import re
import secrets
import urllib.request
import uuid

from support import box_office
from support.site_crawler import SiteCrawler
from support.world import COURSE, ROOT, eventually

FIRST_NAME, SURNAME, PHONE, USERNAME = "Xenobia", "Quillfeather", "380671112233", "hidden_handle"
PRIVATE = re.compile("|".join((FIRST_NAME, SURNAME, PHONE, USERNAME)))


def staff_routes():
    """The paths of all GET routes for staff. team_permissions_pgtest.cpp compares this table with the routers'."""
    table = (ROOT / "services/web-gateway/tests/team_permissions.txt").read_text().partition("\neverybody:")[0]
    return re.findall(r"^  \S*GET\S* +(/\S+)", table, re.MULTILINE)


class StaffReader(SiteCrawler):
    """Reads pages, files and the API as one person. `bodies` has every response by its URL."""

    def __init__(self, world, email):
        self.visitor, self.bodies, self.key = world.visitor(email), {}, "cgk_" + secrets.token_hex(32)
        super().__init__(self.visitor)
        world.sql(
            "insert into accounts.api_keys (key_id, user_id, name, hint, key_hash, scopes)"
            " select gen_random_uuid(), id, 'reader', 'cgk_', sha256(%s::bytea),"
            " '{read,people,courses,grants,sales,tasks,rewards,gifts}' from accounts.users where email = %s",
            self.key,
            email,
        )

    def read(self, url):
        """Returns the status and the body."""
        return self._request("GET", url)[0], self.bodies[url]

    def has_route(self, method, url):
        return True  # Other walks check the forms.

    def _local(self, link):
        url = super()._local(link)
        return url if url and url.startswith("/admin") else None

    def _request(self, method, url):
        headers = {"Authorization": f"Bearer {self.key}"} if url.startswith(("/v1/", "/api/")) else self._headers
        with self._opener.open(urllib.request.Request(self.site + url, headers=headers), timeout=120) as response:
            kind = response.headers.get_content_type()
            body = (response.read1() if kind == "text/event-stream" else response.read()).decode(errors="replace")
        assert response.status not in (429, 500), url
        self.bodies[url] = html.unescape(body)
        return response.status, response.headers, body if kind == "text/html" else ""


def add_reader(school, permissions):
    member = box_office.add_person(school)
    school.world.sql("insert into accounts.team_members values (%s, %s, %s)", COURSE, member.id, permissions)
    return StaffReader(school.world, member.email)


def plant_stranger(school, author, show):
    """Returns the stranger. The responses to the author's forms go into `author.bodies`."""
    world, stranger = school.world, box_office.add_person(school, FIRST_NAME, SURNAME)
    world.sql(
        "update accounts.users set phone = %s, telegram_username = %s where id = %s", PHONE, USERNAME, stranger.id
    )

    def submit(path, **fields):
        author.bodies[f"POST {path} {fields}"] = author.visitor.send(path, path, **fields)

    seller = world.gateway("GET", "/v1/sellers")["sellers"][0]
    lesson = {"seller_id": seller["seller_id"], "title": "One lesson", "state": "on_sale", "term": "forever"}
    lesson |= {"prices": [{"currency": "RUB", "amount": "100"}]}
    lesson |= {"contents": [{"course_id": COURSE, "lesson_id": school.lessons[0]}]}
    gift = world.gateway("PUT", f"/v1/products/{uuid.uuid4()}", lesson)["product_id"]
    submit(f"/admin{show['path']}/guests", name="Typed Name", email="speaker@example.org")
    for product in (gift, show["ticket_types"][0]["ticket_type_id"]):
        submit("/admin/sales/orders", email=stranger.email, product=product)
    # This creates a second account with her address, which would get any later gift.
    submit(f"/admin{school.show['path']}/guests", name="Typed Name", email=stranger.email)
    submit("/admin/guests", email=stranger.email)
    submit("/admin/students/import", table=f"email\n{stranger.email}".encode())
    world.sql(
        "update catalog.transfers set email = %s", stranger.email
    )  # The form would refuse a course that is on sale.
    given = "select from access.v_grants join tickets.tickets on holder_id = user_id where user_id = %s"
    eventually(60, "she has the gifts", lambda: world.sql(given, stranger.id))
    return stranger


def urls_about(school, stranger, show):
    """Each staff route with each ID that leads to her, and with the queries that some routes require."""
    found = school.world.sql(
        "select id from accounts.users where email = %s union select order_id from billing.orders where user_id = %s"
        " union select guest_id from guests.guests where email = %s"
        " union select import_id from accounts.import_rows where email = %s",
        *(stranger.email, stranger.id, stranger.email, stranger.email),
    )
    ids = [show["show_id"], *(str(one) for one, in found)]
    queries = {
        "rule-preview": ["scope=course&rule=always"],
        "unlock-date-preview": ["scope=course"],
        "/(search|students|users|people|attendees|orders)$": ["q=Quillf", f"q={stranger.email}", "q=0671112233"],
        "/students(/csv)?$": [f"audience=registered:{show['show_id']}"],
        "new-message|grants$|explain": [f"user={stranger.id}", f"student={stranger.email}"],
    }
    for route in staff_routes():
        route = route.replace("{course_id}", str(COURSE)).replace("{lesson_id}", str(school.lessons[0]))
        suffixes = [
            "",
            *(f"?{query}" for pattern, some in queries.items() if re.search(pattern, route) for query in some),
        ]
        for one, query in itertools.product(ids if "{" in route else [""], suffixes):
            yield re.sub(r"\{\w+\}", one, route) + query
