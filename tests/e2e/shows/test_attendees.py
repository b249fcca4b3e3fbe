"""An event from its staff's side: the one list of people, guests, check-in by name, names at registration, Duplicate,
and the event's line on Today."""
import datetime
import html
import re
import uuid

import pytest

from support.box_office import SELLER, add_person, add_show, buy, pay, seller
from support.check_in import add_entrance, check_in_report
from support.other_author import OTHER_AUTHORS_COURSE
from support.rejected_requests import expect_rejection
from support.world import COURSE, call, eventually

from .test_check_in import scan, upload_scans

FREE = (("Вход", "0", None),)


def add_member(school, permissions):
    member = add_person(school)
    school.world.sql(
        "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, %s)",
        COURSE,
        member.id,
        permissions,
    )
    return member


def add_rival(school):
    rival = add_person(school)
    course = {"title": "Other", "stepik_client_id": "sandbox-client", "stepik_client_secret": "sandbox-secret"}
    school.world.gateway("PUT", f"/v1/courses/{OTHER_AUTHORS_COURSE}", {**course, "boomstream_api_key": "sandbox-key"})
    school.world.sql(
        "insert into accounts.user_roles (user_id, role, course_id) values (%s, 'author', %s)",
        rival.id,
        OTHER_AUTHORS_COURSE,
    )
    return rival


def post(person, path, **fields):
    csrf = re.search(r'name="csrf" value="(.*?)"', person.get("/profile"))[1]
    return person.get(path, {"csrf": csrf, **fields})


def names_on(page):
    rows = page.partition('class="rows attendees"')[2]
    return [re.sub("<.*?>", "", name).strip() for name in re.findall(r"<div>\s*<strong>(.*?)</strong>", rows, re.S)]


def wait_for_holders(world, show, count):
    def listed():
        return world.gateway("GET", f"/v1/shows/{show['show_id']}/attendees")["attendees"]

    eventually(120, f"{count} tickets are issued", lambda: len(listed()) == count)
    return listed()


def audit_entries(world, action, number):
    return world.sql(
        "select actor from accounts.audit_log where action = %s and target like %s", action, f"%/ticket/{number}"
    )


def test_filters_combine_and_check_in_follows_the_rights(school):
    world, author, show = school.world, seller(school), add_show(school, FREE, hours=2)
    path = f"/admin{show['path']}/people"
    people = [add_person(school, *name) for name in (("Мария", "Соколова"), ("Олег", "Орлов"), ("Ян", "Ким"))]
    maria, oleg, _ = (buy(school, person, show)[0] for person in people)
    ((course,),) = world.sql("select product_id::text from billing.products where title = 'Весь курс'")
    page = people[1].send(f"/shop/{course}", f"/shop/{course}/order")
    pay(school, re.search(r"/purchases/([0-9a-f-]{36})", page)[1])
    number = wait_for_holders(world, show, 3)[0]["number"]
    for query in ("Sokolova+maria", "Sokolava", number):
        assert names_on(author.get(f"{path}?q={query}"))[0] == "Мария Соколова", query

    for ticket in (maria, maria, oleg):
        post(author, f"{path}/{ticket}/check-in")
    report = check_in_report(world, show)
    assert (report["checked_in"], report["duplicates"]) == (2, []), report
    assert world.gateway("GET", f"/v1/shows/{show['show_id']}/entrances")["entrances"] == []
    for query, names, terms in (
        ("status=attended&bought=no", ["Мария Соколова"], "attended:ID,-event_buyers:ID"),
        ("bought=yes", ["Олег Орлов"], "registered:ID,event_buyers:ID"),
        ("status=no_show", ["Ян Ким"], "registered:ID,-attended:ID"),
    ):
        page = html.unescape(author.get(f"{path}?{query}"))
        assert names_on(page) == names
        assert re.search(
            rf'/admin/new-message\?audience={terms.replace("ID", show["show_id"])}">[^<]*\(1\)', page
        ), query
    assert f'href="/admin/students/{people[0].id}"' in html.unescape(author.get(path))

    curator, cashier, rival = add_member(school, "{students}"), add_member(school, "{sales}"), add_rival(school)
    page = curator.get(path)
    assert len(names_on(page)) == 3 and not re.search("есть покупка|bought=|check-in|/guests|/csv", page), page
    assert ": 403 " in expect_rejection(curator.get, f"{path}?bought=yes")
    assert ": 404 " in expect_rejection(rival.get, path)
    for person in (curator, cashier, rival):
        assert re.search(": 40[34] ", expect_rejection(post, person, f"{path}/{maria}/undo-check-in"))
    later = add_show(school, FREE)
    assert ": 404 " in expect_rejection(post, author, f"/admin{later['path']}/people/{maria}/undo-check-in")
    (early,) = buy(school, people[0], later)
    assert "за 24 часа" in expect_rejection(post, author, f"/admin{later['path']}/people/{early}/check-in")

    post(author, f"{path}/{maria}/undo-check-in")
    assert names_on(author.get(f"{path}?status=attended")) == ["Олег Орлов"]
    eventually(120, "the undoing is audited", lambda: audit_entries(world, "ticket.undo_check_in", number))
    assert len(audit_entries(world, "ticket.check_in", number)) == 1


def test_scanner_link_finds_names_and_undoes_only_its_own_check_ins(school):
    world, show, maria = school.world, add_show(school, FREE, hours=2), add_person(school, "Мария", "Соколова")
    buy(school, maria, show)
    number, (front, yard) = wait_for_holders(world, show, 1)[0]["number"], (add_entrance(world, show, t) for t in "AB")
    helper = add_person(school)
    helper.cookies.clear()
    for typed, is_found in (("sokolova", True), (str(number), True), (maria.email, False), (maria.email[:12], False)):
        assert ("Мария Соколова" in helper.send(front, front, code=typed)) == is_found, typed

    page = helper.get(front, {"csrf": "", "nonce": str(uuid.uuid4()), "number": number})
    assert 'data-verdict="in"' in page
    own = re.search(r'id="undo".*?name="nonce" value="(.*?)"', page, re.S)[1]
    manual = {"is_admitted": False, "number": number, "scanned_at": scan("")["scanned_at"]}
    assert upload_scans(
        world,
        yard,
        {**manual, "scan_id": own, "is_undone": True},
        {**manual, "scan_id": str(uuid.uuid4())},
        {**manual, "scan_id": str(uuid.uuid4()), "number": number + 1000},
    ) == ["undone", "duplicate", "unknown"]
    assert "Прошли 0 из 1" in helper.get(front, {"csrf": "", "nonce": own, "number": number, "undo": "yes"})
    assert upload_scans(world, front, {**manual, "scan_id": own, "is_admitted": True}) == ["undone"]

    code = re.search(r"/T/([0-9A-Z]+)", maria.get("/tickets"))[1]
    scanned = scan(code)
    upload_scans(world, front, scanned, {**manual, "scan_id": scanned["scan_id"], "is_undone": True})
    assert check_in_report(world, show)["checked_in"] == 1
    world.sql("update tickets.entrances set shows_attendee_names = false where show_id = %s", show["show_id"])
    assert 'name="number" value="%d">' % number not in helper.send(front, front, code="sokolova")
    assert call(world.gateway_url, "GET", f"{front}/list")[1]["tickets"] == [[number, 1, ""]]


def test_guest_gets_a_ticket_whether_or_not_the_address_has_an_account(school, mailbox):
    world, author = school.world, seller(school)
    show = add_show(school, capacity=3, is_live=True, hours=2)
    path, new = f"/admin{show['path']}/guests", f"speaker-{uuid.uuid4().hex[:8]}@example.org"
    stranger, blocker = add_person(school, "Тайное", "Имя"), add_person(school)
    world.sql("insert into accounts.blocked_senders (user_id, sender) values (%s, %s)", blocker.id, f"course/{COURSE}")
    host = add_member(school, "{free_access}")
    for person in (add_member(school, "{sales,students}"), add_rival(school)):
        assert re.search(": 40[34] ", expect_rejection(person.get, path))
    assert ": 422 " in expect_rejection(author.send, path, path, name="Гость", email="nobody")

    host.send(path, path, name="Не Писать", email=blocker.email)
    wait_for_holders(world, show, 1)
    for name, address in (("Лев Докладчик", new), ("Лев Докладчик", new.upper()), ("Ада Гостья", stranger.email)):
        assert "Гость добавлен" in host.send(path, path, name=name, email=address)
    assert sorted(holder["name"] for holder in wait_for_holders(world, show, 3)) == [
        "Ада Гостья",
        "Лев Докладчик",
        "Не Писать",
    ]
    page = html.unescape(author.get(f"/admin{show['path']}/people"))
    assert page.count('href="/admin/students/') - page.count("/students/csv") == 3 and stranger.id not in page
    assert "уже есть билет" in expect_rejection(author.send, path, path, name="Лев", email=new)
    assert "мест нет" in expect_rejection(author.send, path, path, name="Лишний", email="late@example.org")

    def email_text_to(address):
        (message,) = eventually(120, "the guest has an email", lambda: mailbox[address])
        return message.get_body(["plain"]).get_content()

    assert "/T/" in email_text_to(new) and "/accept-ticket/" not in email_text_to(new)
    claim = re.search(r"/accept-ticket/\w+", email_text_to(stranger.email))[0]
    assert show["title"] in stranger.send(claim, claim)
    assert not mailbox[blocker.email]
    assert not world.sql("select 1 from accounts.event_log where event::text like %s", f"%{claim}%")


def test_gift_does_not_show_the_name_of_a_stranger(school):
    world, author, show = school.world, seller(school), add_show(school, hours=2)
    stranger, orders = add_person(school, "Тайное", "Имя"), "/admin/sales/orders"
    author.send(orders, orders, email=stranger.email, product=show["ticket_types"][0]["ticket_type_id"])
    assert wait_for_holders(world, show, 1)[0]["name"] == "Тайное Имя"  # An administrator sees everybody.
    path = f"/admin{show['path']}/people"
    assert stranger.email in author.get(path) and "Тайное" not in author.get(path)
    assert names_on(author.get(f"{path}?q=taynoe")) == []

    ((ticket, order),) = world.sql(
        "select ticket_id::text, order_id::text from tickets.tickets where holder_id = %s", stranger.id
    )
    post(author, f"{path}/{ticket}/check-in")
    world.gateway("POST", f"/v1/orders/{order}/refund", {"amount": "0", "reason": "a test"})
    wait_for_holders(world, show, 0)
    assert "Тайное" not in author.get(path)


def test_today_names_the_next_event(school):
    world, author = school.world, seller(school)
    world.sql(  # the events of other tests are over
        "update tickets.shows set starts_at = now() - interval '2 days', ends_at = now() - interval '1 day'"
        " where starts_at < now() + interval '25 hours'"
    )
    add_show(school, hours=9, title="Позже")
    add_show(school, hours=5, title="Раньше")
    webinar = add_show(school, FREE, hours=1, title="Вебинар", is_online=True, is_live=True)
    assert re.search(r"Ближайшее: Вебинар · [\w ]+ в \d\d:\d\d", author.get("/admin"))
    world.sql("insert into stage.streams (show_id, state, ended_at) values (%s, 'ended', now())", webinar["show_id"])
    page = author.get("/admin")
    assert "Вебинар ·" not in page and re.search(r"Ближайшее: Раньше · [\w ]+ в \d\d:\d\d \(Москва", page), page


@pytest.mark.long("browser")
def test_registration_check_in_and_duplicate_in_the_browser(school):
    world, show = school.world, add_show(school, FREE, hours=2)
    newcomer = add_person(school, "", "")
    order = f"/shop/{show['ticket_types'][0]['ticket_type_id']}/order"
    assert "Укажите имя" in expect_rejection(newcomer.send, show["path"], order, full_name=" ")
    buy(school, add_person(school, "Олег", "Орлов"), show)
    day = datetime.date(datetime.date.today().year + 1, 3, 24)  # Berlin's clocks change within the next week
    original = add_show(
        school,
        (("Партер", "500", 20), ("Балкон", "300", None)),
        description="Живой **код**",
        time_zone="Europe/Berlin",
        starts_at=f"{day}T18:00:00Z",
        ends_at=f"{day}T20:00:00Z",
    )
    world.sql("insert into tickets.posters values (%s, 'jpeg')", original["show_id"])
    world.sql("update tickets.shows set poster_id = gen_random_uuid() where show_id = %s", original["show_id"])
    assert ": 404 " in expect_rejection(add_rival(school).get, f"/admin/new-event?copy_of={original['show_id']}")
    shows = world.sql("select count(*) from tickets.shows")[0][0]
    copy, webinar = school.browse(
        "shows_attendees.mjs",
        seller=school.sign_in_link(SELLER),
        newcomer=[school.sign_in_link(newcomer.email) for _ in range(2)],
        year=day.year,
        show=show["path"],
        original=original["path"],
        entrance=add_entrance(world, show, "Вход"),
    ).split()
    assert world.sql(
        "select first_name, last_name, marketing_consent_text is not null from accounts.v_names"
        " join billing.orders using (user_id) where user_id = %s",
        newcomer.id,
    ) == [("Мария", "Соколова", True)]
    assert world.sql("select count(*) from tickets.shows") == [(shows + 2,)]
    copied = world.gateway("GET", f"/v1/shows/{copy}")
    assert (copied["starts_at"][:16], copied["description"]) == (f"{day.year}-03-31T17:00", "Живой **код**")
    assert [(k["title"], k["amount"], k["capacity"]) for k in copied["ticket_types"]] == [
        (k["title"], k["amount"], k["capacity"]) for k in original["ticket_types"]
    ]
    assert world.sql("select 1 from tickets.posters where show_id = %s and jpeg = 'jpeg'", copy)
    assert [k["amount"] for k in world.gateway("GET", f"/v1/shows/{webinar}")["ticket_types"]] == ["0.00"]
