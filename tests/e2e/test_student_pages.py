"""Four people open every student page that they can reach, in Russian, which has the longest words. The tabs are the
same on each page, and nothing overlaps or is cut off (layout.mjs). The long tests add two widths, the Mini App, axe
and screenshots. Staff see the owner of everything on one contact page, to which all their pages link."""
import base64
import re

import pytest

from support import box_office, strangers
from support.contact_links import ContactLinkCrawler
from support.images import photo_jpeg
from support.phone import Phone
from support.private_channel import PrivateChannel
from support.site_crawler import SiteCrawler, matches, page_routes
from support.small_school import STUDENT_SURNAME, SmallSchool
from support.stage import add_live_show, go_live
from support.world import BOT_TOKEN, COURSE, World, call, eventually
from visitor import Refused

TABS = ["/dashboard", "/library", "/shop", "/help", "/profile"]
# The student who owns everything must see every other route.
NOT_STUDENT_PAGES = re.compile(
    r"^/(admin|entrance|team-invitations|course-transfers)\b|/bot$"  # for staff
    r"|^/(login|connect)\b|/(confirm|sign-in-methods)$|^/block-sender"  # need a token or a provider: test_every_page.py
    r"|^/(app|play)\b|^/dashboard/"  # parts of pages
    r"|^/(me$|go/|p/|t/)|/order$"  # redirects and aliases
    r"|^/(assets|school|covers|healthz)\b|/(posters?|pictures|data|export|receipt|indicator)\b|\.\w+$"  # files
    r"|^/certificates/(keys|issuer|achievements|revocations|signatures)\b"  # for validators
)


class StudentPageCrawler(SiteCrawler):
    """Opens every order and event, because each kind looks different."""

    def _local(self, link):
        url = super()._local(link)
        return None if url is None or NOT_STUDENT_PAGES.search(url.partition("?")[0]) else url

    def _kinds_of(self, url):
        return {url} if re.fullmatch(r"/(purchases|events|live|shop)/[\w-]+", url) else super()._kinds_of(url)


def open_school(world):
    school = SmallSchool(world)
    logo = base64.b64encode(photo_jpeg(256, 256)).decode()
    world.gateway("PUT", "/v1/school", {"name": "Школа программирования Веры Ивановой", "logo": logo})
    school.unlinked_paths = [*school.add_samples(), f"/free/{COURSE}/{school.lessons[1]}"]
    world.sql("update accounts.users set locale = 'ru' where id = %s", school.student["id"])
    return school


def buy_product(school, person, product, roubles, **fields):
    person.send(f"/shop/{product}", f"/shop/{product}/order", payment_method=f"yookassa RUB {roubles}00", **fields)
    box_office.pay(school, school.world.sql("select order_id::text from billing.orders order by ordinal desc")[0][0])


@pytest.fixture(scope="module")
def school():
    with World("student_pages") as world:
        school = open_school(world)
        owner = school.sign_in("student")
        club = PrivateChannel(school, "Закрытый клуб начинающих питонистов")
        buy_product(school, owner, club.product, 300, renews="on")
        webinar = add_live_show(school, title="Вебинар: объектно-ориентированное программирование", capacity=1)
        box_office.buy(school, owner, webinar)
        go_live(school, webinar)
        # With only one stream, /live redirects to it.
        streams = "select from stage.live_guests where user_id = %s"
        eventually(60, "the owner may watch two streams", lambda: len(world.sql(streams, school.student["id"])) == 2)
        school.tonight = box_office.add_show(school, title="Вечер живого кода с разбором ваших проектов", hours=5)
        box_office.buy(school, owner, school.tonight)
        school.unlinked_paths += [
            f"/shop/{webinar['ticket_types'][0]['ticket_type_id']}/waitlist",
            f"/live/{webinar['show_id']}/chat",
        ]
        yield school
        world.assert_no_crashes()


def walk(school, name, person, *, is_thorough=True, time_zone="Europe/Moscow", telegram=None):
    """Returns the routes of student pages that the person has not seen."""
    all_routes, crawler = page_routes(school.world.modules), StudentPageCrawler(person)
    routes = [route for route in all_routes if not NOT_STUDENT_PAGES.search(route)]
    for url in (*(route for route in routes if "{" not in route), *school.unlinked_paths):
        crawler.follow(url)
    assert not crawler.problems
    urls = sorted(crawler.opened)
    if any(matches("/lessons/{id}", url) for url in urls):
        urls.append(f"/lessons/{school.lessons[0]}")  # The crawler may have chosen a lesson without a video.
    app_urls = [url for url in urls if telegram and any(matches(route, f"/app/parts{url}") for route in all_routes)]
    has_tab = {"/shop": "billing" in school.world.modules, "/library": bool(school.world.modules)}
    output = school.browse(
        "student_pages.mjs",
        name=name,
        cookies={cookie.name: cookie.value for cookie in person.cookies},
        timeZone=time_zone,
        urls=urls,
        appUrls=app_urls,
        telegram={"bot": BOT_TOKEN, "user": telegram},
        widths=[320, 390, 1280] if is_thorough else [390],
        tabs=[tab for tab in TABS if has_tab.get(tab, True)],
        isThorough=is_thorough,
    )
    print(output)
    return [route for route in routes if not any(matches(route, url) for url in urls)]


@pytest.mark.long("scenarios")
def test_owner_of_everything_on_a_phone(school):
    assert walk(school, "owner", school.sign_in("student"), is_thorough=False) == []


@pytest.mark.long("scenarios")
def test_staff_pages_link_the_name_of_a_contact(school):
    student = school.student
    crawler = ContactLinkCrawler(school.seller, student["id"], [STUDENT_SURNAME, student["email"]])
    # A walk opens one URL of each kind, so those of the contact's page come first.
    for url in (f"/admin/students/{student['id']}", "/admin", *school.unlinked_paths):
        crawler.follow(url)
    assert not crawler.problems, "\n".join(crawler.problems)
    for route in (
        "/admin/sales/orders",
        "/admin/homework",
        "/admin/rewards",
        "/admin/grants",
        "/admin/events/{id}/people",
    ):
        assert any(matches(route, url) for url in crawler.naming), route


def test_contact_page_agrees_with_the_orders(school):
    """A ticket holder without a course has a page, too, and so has the person who accepts a ticket."""
    world, buyer, friend = school.world, box_office.add_person(school), box_office.add_person(school)
    tickets = box_office.buy(school, buyer, school.show, quantity=3)
    ((order,),) = world.sql("select order_id::text from billing.orders where user_id = %s", buyer.id)
    world.gateway(
        "POST", f"/v1/orders/{order}/refund", {"amount": "600", "reason": "a discount", "revokes_access": False}
    )
    page = school.seller.get(f"/admin/students/{buyer.id}")
    assert "<strong>900\xa0₽</strong>" in page and order in page and school.show["show_id"] in page

    with pytest.raises(Refused, match="404"):
        school.seller.get(f"/admin/students/{friend.id}")
    transfer = f"/tickets/{tickets[0]}/transfer"
    link = re.search(r"/accept-ticket/\w+", buyer.send(transfer, transfer))[0]
    friend.send(link, link)
    page = school.seller.get(f"/admin/students/{friend.id}")
    assert school.show["show_id"] in page and order not in page


@pytest.fixture(scope="module")
def planted(school):
    author, show = strangers.StaffReader(school.world, box_office.SELLER), add_live_show(school)
    return author, show, strangers.plant_stranger(school, author, show)


def test_no_staff_route_names_a_stranger(school, planted):
    world, (author, show, stranger) = school.world, planted
    urls = [url for url in strangers.urls_about(school, stranger, show) if author.read(url)[0] != 404]
    for url in (f"/admin{show['path']}/people", *school.unlinked_paths, "/admin"):
        author.follow(url)
    rules, message = f"/admin/courses/{COURSE}/rules", {"course_id": COURSE, "user_id": stranger.id, "text": "{{name}}"}
    author.bodies["rule"] = author.visitor.send(rules, rules, place="course", rule="always", step="look")
    author.bodies["message"] = str(call(world.gateway_url, "POST", "/v1/broadcast-previews", message, author.key))
    author.bodies["notifications"] = str(Phone(world, school.people["author"]["telegram"]).messages())
    for url in ("rule", "/admin/grants", "/v1/grants", "/admin/sales/orders", f"/v1/shows/{show['show_id']}/attendees"):
        assert stranger.email in author.bodies[url], f"{url} has no row of the stranger"

    # Members add guests on behalf of the first author, who knows this namesake. The team does not.
    host = strangers.StaffReader(world, school.people["author"]["email"])
    namesake = {"email": "namesake@example.org", "last_name": strangers.SURNAME}
    assert call(world.gateway_url, "POST", "/v1/users", namesake, host.key)[0] == 201
    readers = {"author": author}
    for permissions in ("{students,course,free_access,exports}", "{sales,refunds,homework,exports}"):
        member = readers[permissions] = strangers.add_reader(school, permissions)
        if "free_access" in permissions:
            guests, people = f"/admin{show['path']}/guests", f"/admin{show['path']}/people"
            member.visitor.send(guests, guests, name="Guess", email=namesake["email"])
            eventually(120, "the guest is listed", lambda: namesake["email"] in author.visitor.get(people))
            assert strangers.SURNAME in host.visitor.get(f"{people}?q=quillf")
        for url in urls:
            member.read(url)
    leaks = [
        f"{reader_name}: {url}"
        for reader_name, reader in readers.items()
        for url, body in reader.bodies.items()
        if strangers.PRIVATE.search(body) or (re.search("q=(Quillf|067)", url) and stranger.email in body)
    ]
    assert not leaks, "\n".join(leaks)


def test_export_has_the_people_of_its_list_or_is_refused(school, planted):
    author, show, stranger = planted
    box_office.buy(school, box_office.add_person(school), show)
    seller = school.world.gateway("GET", "/v1/sellers")["sellers"][0]["seller_id"]
    event, segment = f"/admin{show['path']}", f"?course={COURSE}&show=enrolled"
    attendees = f"/students/csv?audience=registered:{show['show_id']}"
    ((imported,),) = school.world.sql("select import_id from accounts.import_rows where email = %s", stranger.email)
    lists = {
        f"/admin{attendees}": f"{event}/people",
        f"/v1{attendees}": f"{event}/people",
        f"/admin/students/csv?audience=buyers:{seller}": "/admin/sales/orders",
        f"/admin/analytics/students/csv{segment}": f"/admin/analytics/students{segment}",
        f"/admin/analytics/csv?course={COURSE}&table=lessons": f"/admin/analytics?course={COURSE}",
        f"/admin/courses/{COURSE}/media/csv": f"/admin/courses/{COURSE}/media/import",
        f"{event}/live/chat/csv": f"/v1/streams/{show['show_id']}/chat",
    }
    for page in ("rewards", "sales", "audit-log", "posts/results", f"students/imports/{imported}"):
        lists[f"/admin/{page}/csv"] = f"/admin/{page}"
    lists[f"{event}/live/analytics/csv"] = f"{event}/live/analytics"
    for route in strangers.staff_routes():
        assert not route.endswith("/csv") or any(matches(route, url) for url in lists), f"name the list of {route}"

    def emails(text):
        return set(re.findall(r"[\w.-]+@example\.\w+", text)) - {box_office.SELLER}

    table = author.read(f"/admin{attendees}")[1]
    assert emails(table) == emails(author.read(f"{event}/people")[1]) and "Typed Name" in table
    assert stranger.email in author.read("/admin" + attendees.replace("/csv", ""))[1]
    members = [strangers.add_reader(school, permissions) for permissions in ("{students,exports}", "{sales,exports}")]
    for url, page in lists.items():
        status, whole = author.read(url)
        assert status == 200, url
        for member in members:
            status, table = member.read(url)
            assert (status == 200) == (member.read(page)[0] == 200), url
            assert status != 200 or (emails(table), table.count("\n")) == (emails(whole), whole.count("\n")), url
    assert STUDENT_SURNAME in members[1].bodies[f"/admin/students/csv?audience=buyers:{seller}"]


def test_manual_grant_makes_no_contact(school):
    """A merge brings the grants of an account that an author has created for somebody's address."""
    world, person = school.world, box_office.add_person(school)
    grant = {"user": person.id, "course": COURSE, "lesson": school.lessons[0], "reason": "a gift"}
    world.gateway("POST", "/v1/grants", grant)
    eventually(60, "the grant is listed", lambda: person.email in school.seller.get("/admin/grants"))
    with pytest.raises(Refused, match="404"):
        school.seller.get(f"/admin/students/{person.id}")


def test_events_and_their_buyers_do_not_move_with_a_course(school):
    world, buyer, show = school.world, box_office.add_person(school), add_live_show(school, title="Former")
    box_office.buy(school, buyer, show)
    author, event = strangers.StaffReader(world, box_office.SELLER), show["show_id"]
    urls = [
        re.sub(r"\{\w+\}", event, r) for r in strangers.staff_routes() if re.search(r"/(events|shows|streams)/\{", r)
    ]
    urls += [f"/admin/students/{buyer.id}", f"/admin/students/csv?audience=registered:{event}"]
    lists = ["/admin/events", "/v1/shows", "/admin/search?q=Former", "/admin/students"]
    assert all(event in author.read(url)[1] for url in lists) and author.read(urls[-2])[0] == 200
    world.sql("update catalog.courses set transferred_at = now()")
    try:
        # The form for guests is only for upcoming events, which prevent a real transfer.
        assert not [url for url in urls if author.read(url)[0] == 200 and not url.endswith("/guests")]
        assert not [url for url in lists if event in author.read(url)[1]]
        assert buyer.email in str(world.gateway("GET", f"/v1/shows/{event}/attendees"))
    finally:
        world.sql("update catalog.courses set transferred_at = null")


@pytest.mark.long("browser")
def test_owner_of_everything(school):
    assert walk(school, "owner", school.sign_in("student"), telegram=school.student["telegram"]) == []


@pytest.mark.long("browser")
def test_email_buyer(school):
    buyer = box_office.add_person(school)
    buy_product(school, buyer, school.ids["product"], 5000)
    eventually(120, "the buyer has the course", lambda: "/lessons/" in buyer.get("/dashboard"))
    assert not {"/lessons/{id}", "/purchases/{order}"} & set(walk(school, "email-buyer", buyer))


@pytest.mark.long("browser")
def test_ticket_holder_in_another_time_zone(school):
    holder = box_office.add_person(school)
    school.world.sql("update accounts.users set time_zone = 'Asia/Novosibirsk' where id = %s", holder.id)
    box_office.buy(school, holder, school.tonight)
    ((venue_time,),) = school.world.sql(
        "select to_char(%s::timestamptz at time zone 'Europe/Moscow', 'HH24:MI')", school.tonight["starts_at"]
    )
    for path in ("/dashboard", "/library", "/tickets", "/events", "/shop", school.tonight["path"]):
        assert f"{venue_time} (Москва, UTC+3)" in holder.get(path), path
    assert "/tickets/{id}/transfer" not in walk(school, "ticket-holder", holder, time_zone="Asia/Novosibirsk")


@pytest.mark.long("browser")
def test_student_of_a_school_without_modules():
    with World("student_pages_core", modules=[]) as world:
        school = open_school(world)
        assert walk(school, "no-modules", school.sign_in("student"), telegram=school.student["telegram"]) == []
