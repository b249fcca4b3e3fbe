"""The waitlist of a show that is sold out, and its staff reports: analytics, attendees, no-shows. billing's
waiting_pgtest has the moments between a freed seat and its offer; integration/test_shows_waitlist.py measures the
time."""
import re
import time

import pytest

from support.box_office import SELLER, add_person, add_show, buy, order, pay, seller
from support.phone import OFFSET, link_account
from support.rejected_requests import expect_rejection
from support.world import BOT_TOKEN, COURSE, call, eventually


def waitlist_path(show, kind=0):
    return f"/shop/{show['ticket_types'][kind]['ticket_type_id']}/waitlist"


def offer_of(world, person):
    return eventually(
        120,
        "the person has an offer",
        lambda: world.sql(
            "select order_id::text from billing.waitlist_entries where user_id = %s and order_id is not null", person.id
        ),
    )[0][0]


def assert_notified(world, person, notification_kind):
    return eventually(
        120,
        f"the person is notified: {notification_kind}",
        lambda: world.sql(
            "select 1 from telegram.notification_requests where user_id = %s and deduplication_key like %s",
            person.id,
            f"%waiting/%/{notification_kind}",
        ),
    )


def set_capacity(world, show, capacity):
    world.sql("update tickets.shows set capacity = %s where show_id = %s", capacity, show["show_id"])


@pytest.fixture
def sold_show(school):
    """A show for which two people from different sources have bought two seats each."""
    show = add_show(school, ticket_types=(("Партер", "500", None), ("Балкон", "300", None)), capacity=4, hours=10)
    buy(school, add_person(school, "Олег", "=Орлов"), show, quantity=2, tracking_tag="vk")
    buy(school, add_person(school, "Семён", "Волков"), show, quantity=2, tracking_tag="tg")
    return show


def test_a_reserved_seat_comes_first_for_its_holder(school):
    show, buyer, waiting = add_show(school, capacity=2, title="Вечер с бронью"), add_person(school), add_person(school)
    buy(school, buyer, show, quantity=2)
    assert ">подтверждён<" in buyer.get("/purchases"), "a ticket does not last for life"
    assert re.findall(r'<option value="(\d+)"', waiting.get(waitlist_path(show))) == ["1", "2"]
    waiting.send(waitlist_path(show), waitlist_path(show), quantity="1")
    set_capacity(school.world, show, 3)
    offer, reserved = f"/purchases/{offer_of(school.world, waiting)}", "Место за вами. Бронь закончится"

    def card_in_list(person, path="/events"):
        return person.get(path).split(show["title"])[1].split("</li>")[0]

    for page in (waiting.get(show["path"]), card_in_list(waiting)):
        assert reserved in page and "Мест нет" not in page
    assert "Место забронировано" in card_in_list(waiting, "/shop")
    assert "Мест нет" in card_in_list(add_person(school))
    for path in ("/dashboard", "/library"):
        first_item = waiting.get(path).split("data-kind=")[1]
        assert reserved in first_item and offer in first_item
    waiting.send(offer, waitlist_path(show) + "/leave")
    assert reserved not in waiting.get("/dashboard")


def test_waitlist_offers_seats_once_enough_are_free(school):
    """Two ticket types share the show's two seats."""
    world, show = school.world, add_show(
        school, ticket_types=(("Партер", "500", None), ("Балкон", "300", None)), capacity=2, hours=10
    )
    family, single, api_user = add_person(school, "Семён", "Волков"), add_person(school), add_person(school)
    key = re.search(
        r"cgk_[\w-]{20,}", api_user.send("/profile/api-keys", "/profile/api-keys", name="line", **{"scope-me": "on"})
    )[0]
    entry_path = f"/v1/me/waitlist/{show['ticket_types'][0]['ticket_type_id']}"
    assert call(world.gateway_url, "PUT", entry_path, {}, key)[1]["error"] == "not_sold_out"
    buy(school, add_person(school, "Олег", "=Орлов"), show, quantity=2, tracking_tag="vk")
    assert "под номером 1" in family.send(show["path"] + "?from=tg", waitlist_path(show), quantity="2")
    single.send(waitlist_path(show, 1), waitlist_path(show, 1), quantity="1")
    assert call(world.gateway_url, "PUT", entry_path, {"quantity": 11}, key)[1]["field"] == "quantity"
    assert call(world.gateway_url, "PUT", entry_path, {"quantity": 3}, key)[1]["waitlist_position"] == 2

    waiting = seller(school).get(f"/admin{show['path']}/people?status=waitlist")
    assert all(person.email in waiting for person in (family, single, api_user)) and "Орлов" not in waiting

    noon = f"Etc/GMT{time.gmtime().tm_hour - 12:+d}"  # offers pause at night
    world.sql("update tickets.shows set time_zone = %s where show_id = %s", noon, show["show_id"])
    set_capacity(world, show, 3)
    offer = offer_of(world, single)
    assert_notified(world, single, "offered")
    assert "В ближайшие сутки" in seller(school).get("/admin")
    assert world.sql("select kind from tickets.v_today where path = %s", f"/admin{show['path']}") == [("show_soon",)]
    assert world.sql(
        "select (expires_at - created_at)::text, network is not null from billing.orders where order_id = %s", offer
    ) == [("01:00:00", True)]
    assert world.sql("select billing.product_time_zone(%s)", show["ticket_types"][1]["ticket_type_id"]) == [(noon,)]
    assert "Вы вышли из очереди" in single.send(f"/purchases/{offer}", waitlist_path(show, 1) + "/leave")
    assert "Свободно 1 место, а вам нужно 2" in family.get(waitlist_path(show))
    assert "Нужно больше мест?" in single.get(show["path"])
    listed = world.gateway("GET", f"/v1/products/{show['ticket_types'][0]['ticket_type_id']}/waitlist")
    assert [(row["email"], row["reason"]) for row in listed["people"]] == [
        (family.email, "too_few_seats"),
        (api_user.email, "too_few_seats"),
    ]

    set_capacity(world, show, 4)
    offer = offer_of(world, family)
    assert "Держим для вас 2 места" in family.get(waitlist_path(show))
    analytics = world.gateway("GET", f"/v1/shows/{show['show_id']}/analytics")
    assert [analytics[name] for name in ("sold", "held", "free", "waiting")] == [2, 2, 0, 1], analytics
    family.send(f"/purchases/{offer}", f"/purchases/{offer}/pay")
    pay(school, offer)
    assert [
        row["waitlist_position"]
        for row in call(world.gateway_url, "GET", "/v1/me/waitlist", None, key)[1]["waitlist_entries"]
    ] == [1]
    assert world.sql(
        "select data ->> 'quantity' from accounts.v_personal_data where user_id = %s and data ? 'waits_for'",
        api_user.id,
    ) == [("3",)]
    assert call(world.gateway_url, "DELETE", entry_path, None, key)[0] == 204
    assert not world.gateway("GET", f"/v1/products/{show['ticket_types'][0]['ticket_type_id']}/waitlist")["people"]
    api = f"/v1/shows/{show['show_id']}"
    eventually(120, "everybody has a ticket", lambda: world.gateway("GET", f"{api}/attendees")["tickets"] == 4)
    sources = world.gateway("GET", f"{api}/analytics")["sources"]
    assert [(row["tracking_tag"], row["seats"], row["paid"]) for row in sources] == [
        ("tg", 2, "1000.00"),
        ("vk", 2, "1000.00"),
    ]


def test_staff_read_analytics_and_attendees(school, sold_show):
    show = sold_show
    world, api, tab = school.world, f"/v1/shows/{show['show_id']}", f"/admin{show['path']}"
    first = world.gateway("GET", f"{api}/attendees?limit=3")
    (last,) = world.gateway("GET", f"{api}/attendees?cursor={first['next_cursor']}")["attendees"]
    assert (
        last["name"] == "Семён Волков"
        and len(world.gateway("GET", f"{api}/attendees?q=%D0%B2%D0%BE%D0%BB%D0%BA")["attendees"]) == 2
    )
    check_in(world, show, last["ticket_id"])
    assert len(world.gateway("GET", f"{api}/attendees?absent=true")["attendees"]) == 3

    (order_id,) = world.sql(
        "select order_id::text from tickets.tickets where ticket_id = %s", first["attendees"][0]["ticket_id"]
    )[0]
    world.gateway("POST", f"/v1/orders/{order_id}/refund", {"amount": "100", "reason": "A bad seat"})
    analytics = world.gateway("GET", f"{api}/analytics")
    assert [(row["tracking_tag"], row["seats"], row["paid"], row["refunded"]) for row in analytics["sources"]] == [
        ("tg", 2, "1000.00", "0.00"),
        ("vk", 2, "1000.00", "100.00"),
    ], analytics
    assert (
        analytics["checked_in"],
        sum(day["seats"] for day in analytics["days"]),
        analytics["totals"][0]["paid"],
    ) == (
        1,
        4,
        "2000.00",
    ), analytics

    member = add_person(school)
    world.sql(
        "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, '{sales,exports}')",
        COURSE,
        member.id,
    )
    assert "/people" not in member.get(tab)
    assert re.search(": 40[34] ", expect_rejection(member.get, f"{tab}/people"))


def check_in(world, show, ticket_id):
    world.gateway("POST", f"/v1/shows/{show['show_id']}/entrances", {"title": "Вход"})
    world.sql(
        "insert into tickets.scans (scan_id, entrance_id, ticket_id, is_admitted, scanned_at)"
        " select gen_random_uuid(), entrance_id, %s, true, now() from tickets.entrances where show_id = %s",
        ticket_id,
        show["show_id"],
    )
    world.sql("update tickets.shows set starts_at = now() - interval '1 hour' where show_id = %s", show["show_id"])


def test_free_seats_are_offered_and_no_shows_are_counted(school):
    """A free offer is confirmed. Its holder never comes, which the next show's list says. A cancelled show ends its
    waitlist."""
    world, show = school.world, add_show(school, ticket_types=(("Вход", "0", None),), capacity=1)
    guest, robot, late = add_person(school), add_person(school), add_person(school)
    (ticket,) = buy(school, guest, show)
    assert "уже есть" in guest.get(waitlist_path(show))
    robot.send(waitlist_path(show), waitlist_path(show))
    set_capacity(world, show, 2)
    offer = offer_of(world, robot)
    assert "Занять место" in robot.get(f"/purchases/{offer}")
    robot.send(f"/purchases/{offer}", f"/purchases/{offer}/pay")
    eventually(
        120,
        "the free ticket is there",
        lambda: world.gateway("GET", f"/v1/shows/{show['show_id']}/attendees")["tickets"] == 2,
    )
    check_in(world, show, ticket)
    world.sql("update tickets.shows set ends_at = now() - interval '1 minute' where show_id = %s", show["show_id"])
    assert world.gateway("GET", f"/v1/shows/{show['show_id']}/attendees")["total_free_no_shows"] == 1

    next_show = add_show(school, ticket_types=(("Вход", "0", None),), capacity=2)
    for person in (guest, robot):
        buy(school, person, next_show)
    assert [
        row["missed_free_event_count"]
        for row in world.gateway("GET", f"/v1/shows/{next_show['show_id']}/attendees")["attendees"]
    ] == [0, 1]
    late.send(waitlist_path(next_show), waitlist_path(next_show))
    seller(school).send(f"/admin{next_show['path']}/cancel", f"/admin{next_show['path']}/cancel")
    assert_notified(world, late, "ended")
    assert "под номером" not in late.get("/purchases")


def test_waitlist_and_attendees_in_the_browser(school, sold_show):
    last = school.world.gateway("GET", f"/v1/shows/{sold_show['show_id']}/attendees")["attendees"][-1]
    check_in(school.world, sold_show, last["ticket_id"])
    show = add_show(school, capacity=2)
    holder = add_person(school)
    held = order(holder, show, quantity=2)
    telegram = school.world.control("POST", "/telegram/users", {"first_name": "Ира", "language_code": "ru"})["user"]
    link_account(school.world, telegram - OFFSET, add_person(school).id)
    school.browse(
        "shows_waitlist.mjs",
        seller=school.sign_in_link(SELLER),
        links=[school.sign_in_link(add_person(school).email) for _ in range(2)],
        line=waitlist_path(show),
        held=held,
        shown=sold_show["path"],
        bot=BOT_TOKEN,
        telegram=telegram,
    )
