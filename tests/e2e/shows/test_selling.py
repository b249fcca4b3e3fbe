"""A show from its form to its cancellation: what the author may save, who sees the show, and who is notified of
which change. A browser creates a show and buys a ticket as an anonymous visitor (shows_selling.mjs)."""
import concurrent.futures
import datetime
import re
import uuid

import pytest

from support.box_office import SELLER, add_person, add_show, add_telegram, buy, in_hours, seller
from support.rejected_requests import expect_rejection
from support.world import BOT_TOKEN, COURSE, eventually
from visitor import Refused, Visitor, _Forms

LATER_YEAR = (
    datetime.date.today().year + 2
)  # pages leave out the current year, and the next one may have begun in the show's zone
JOIN_URL = "https://meet.example.org/secret"


def load_form(person, path):
    """The URL and the fields of the show's form. `poster` makes them a form with a file."""
    url, fields, _ = next(form for form in _Forms(person.get(path)).all if form[0].endswith("/edit"))
    return url, {**fields, "poster": b""}


def edit_show(person, show, **changed):
    url, fields = load_form(person, f"/admin{show['path']}/edit")
    return person.get(url, {**fields, **changed})


def last_sunday(month):
    last = datetime.date(LATER_YEAR, month, 31)
    return last - datetime.timedelta(days=last.isoweekday() % 7)


def notifications(world, show):
    """(account, sequence) of each notification about the show that has reached the bot."""
    return sorted(
        world.sql(
            "select user_id::text, split_part(deduplication_key, '/', 3)::int from telegram.notification_requests where deduplication_key like %s",
            f"show/{show['show_id']}/%",
        )
    )


def test_form_handles_clock_changes_and_concurrent_edits(school):
    world, author = school.world, seller(school)
    url, fields = load_form(author, "/admin/new-event")
    fields.update(
        {
            "title": "Ночь кода",
            "time_zone": "Europe/Berlin",
            "venue": "Берлин",
            "ticket_types[0].amount": "1 500,50 руб.",
            "currency": "RUB",
        }
    )
    assert "Такого времени нет" in expect_rejection(
        lambda: author.get(url, {**fields, "starts_at": f"{last_sunday(3)}T02:30"})
    )
    assert "уже прошло" in expect_rejection(lambda: author.get(url, {**fields, "starts_at": "2020-01-01T19:00"}))
    fields["starts_at"] = f"{last_sunday(10)}T02:30"
    assert "наступает дважды" in expect_rejection(lambda: author.get(url, fields))
    with concurrent.futures.ThreadPoolExecutor() as threads:
        list(threads.map(lambda _: author.get(url, {**fields, "repeat": "second"}), range(2)))
    (show,) = [
        listed for listed in world.gateway("GET", "/v1/shows?limit=100")["shows"] if listed["title"] == "Ночь кода"
    ]
    assert show["starts_at"].startswith(f"{last_sunday(10)}T01:30") and (show["version"], show["state"]) == (
        1,
        "draft",
    ), show
    assert [(kind["title"], kind["amount"]) for kind in show["ticket_types"]] == [("Билет", "1500.50")], show
    for reader in (Visitor(world.gateway_url), add_person(school)):
        assert " 404 " in expect_rejection(lambda: reader.get(show["path"])) and "Ночь кода" not in reader.get(
            "/events"
        )

    # Two people edit. The form has kept which of the two hours is meant.
    url, first = load_form(author, f"/admin{show['path']}/edit")
    edit_show(author, show, description="Первая правка")
    assert "кто-то изменил" in expect_rejection(lambda: author.get(url, {**first, "description": "Вторая правка"}))
    saved = world.gateway("GET", f"/v1/shows/{show['show_id']}")
    assert (saved["description"], saved["starts_at"]) == ("Первая правка", show["starts_at"]), saved
    author.send(f"/admin{show['path']}/edit", f"/admin{show['path']}/delete")
    world.gateway("GET", f"/v1/shows/{show['show_id']}", expect=(404,))


def test_changes_and_cancellation_reach_buyers_and_the_waitlist(school):
    world, author = school.world, seller(school)
    show = add_show(
        school, ticket_types=(("Партер", "500", 2), ("Балкон", "300", None)), capacity=10, hours=20
    )  # so near that notifications come at any hour
    buyer, waiter = add_person(school), add_person(school, locale="en")
    phone = add_telegram(school, waiter)
    world.sql("update accounts.users set locale = 'en', time_zone = 'Asia/Tokyo' where id = %s returning 1", waiter.id)
    buy(school, buyer, show, quantity=2, tracking_tag="post")
    assert ">Ваш билет<" in buyer.get(show["path"])
    stalls, balcony = (kind["ticket_type_id"] for kind in show["ticket_types"])
    after_sign_in = f"/shop/{balcony}?payment_method=yookassa%20RUB%2030000"
    assert "data-may-go-on" in waiter.get(after_sign_in)
    assert "data-may-go-on" not in buyer.get(after_sign_in) and "У вас уже есть билет" in buyer.get(after_sign_in)
    waiter.send(f"{show['path']}?ticket_type={stalls}", f"/shop/{stalls}/waitlist")
    assert "Your waitlist position: 1" in waiter.get(show["path"])
    assert "сообщим об этом 2 участникам" in author.get(f"/admin{show['path']}/edit")

    for field in ("capacity", "ticket_types[0].capacity"):
        assert "забронировано мест: 2" in expect_rejection(lambda: edit_show(author, show, **{field: "1"}))
    edit_show(author, show, description="Без опечатки")
    edit_show(author, show, venue="Москва, Арбат, 1")
    edit_show(author, show, venue="Москва, Арбат, 1")
    both = sorted([buyer.id, waiter.id])
    eventually(
        120, "both hear of the new place", lambda: notifications(world, show) == [(person, 1) for person in both]
    )
    at_venue = datetime.datetime.fromisoformat(show["starts_at"]) + datetime.timedelta(hours=3)
    phone.wait_for_message("New venue", f"at {at_venue:%H:%M} (Moscow, UTC+3)", "Арбат", limit=120)
    edit_show(author, show, **{"ticket_types[0].remove": "on"})
    saved = world.gateway("GET", f"/v1/shows/{show['show_id']}")
    assert ([kind["is_enabled"] for kind in saved["ticket_types"]], saved["sold"], saved["sequence"]) == (
        [False, True],
        2,
        1,
    ), saved
    assert saved["income"] == [{"currency": "RUB", "amount": "1000.00"}], saved
    assert "Партер" not in add_person(school).get(show["path"]) and ">Ваш билет<" in buyer.get(show["path"])

    # A member without the refunds permission can cancel, and the owner then refunds.
    member, cancel = add_person(school), f"/admin{show['path']}/cancel"
    world.sql(
        "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, '{sales}') returning 1",
        COURSE,
        member.id,
    )
    assert " 403 " in expect_rejection(lambda: member.send(cancel, cancel, refund="yes"))
    assert re.search(r"К возврату: 2 билета на 1\s000\s₽", member.send(cancel, cancel))
    assert cancel in author.get("/admin")
    purchase = re.search(r"/purchases/[0-9a-f-]{36}", buyer.get("/purchases"))[0]
    eventually(120, "the order says so", lambda: "Продавец ещё не вернул деньги" in buyer.get(purchase))
    world.control("PUT", "/settings", {"yookassa_refunds": "canceled"})
    author.send(cancel, cancel, refund="yes")
    order = eventually(
        120, "the refused refund is listed", lambda: re.search(r"/admin/sales/orders/[0-9a-f-]{36}", author.get(cancel))
    )[0]
    world.control("PUT", "/settings", {"yookassa_refunds": "succeeded"})
    author.send(order, f"{order}/returned", intent="again")
    eventually(120, "the money is back", lambda: "Возвращено заказов: 1 из 1" in author.get(cancel))
    eventually(120, "the buyer hears of the cancellation", lambda: (buyer.id, 2) in notifications(world, show))
    assert max(sequence for _, sequence in notifications(world, show)) == 2
    assert "Событие отменено" in buyer.get(show["path"]) and "/order" not in buyer.get(show["path"])


@pytest.fixture
def free(school):
    """A free online show that has begun."""
    return add_show(school, ticket_types=(("Место", "0", None),), hours=0, is_online=True, join_url=JOIN_URL)


def test_guest_gets_one_free_seat_and_the_link(school, free):
    world, link = school.world, JOIN_URL
    guest = add_person(school)
    page = guest.get(free["path"])
    assert link not in page and ">Занять место<" in page
    action, fields, _ = next(form for form in _Forms(page).all if form[0].endswith("/order"))
    buy(school, guest, free)
    try:
        guest.get(action, fields)  # a second tab, with a key of its own
    except Refused:
        pass
    assert world.gateway("GET", f"/v1/shows/{free['show_id']}")["sold"] == 1
    assert re.search(rf'class="button main" href="{link}"', guest.get(free["path"]))


def test_course_show_is_visible_only_to_students(school):
    world, link, guest = school.world, JOIN_URL, add_person(school)
    lesson = add_show(school, ticket_types=(), title="Разбор задач", audience="course", is_online=True, join_url=link)
    student = school.enrol()
    world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": student["email"]})
    reader = world.visitor(student["email"])
    eventually(120, "the student sees the show", lambda: "Разбор задач" in reader.get("/events"))
    assert link in reader.get(lesson["path"]) and 'href="/events"' in reader.get("/shop")
    assert " 404 " in expect_rejection(lambda: guest.get(lesson["path"])) and "Разбор задач" not in guest.get("/events")
    edit_show(seller(school), lesson, join_url=f"{link}-2")
    eventually(120, "the student hears of the new link", lambda: (student["id"], 1) in notifications(world, lesson))


def test_other_author_cannot_reach_the_show(school, free):
    world = school.world
    rival = add_person(school)
    world.sql(
        "insert into accounts.user_roles (user_id, role, course_id) values (%s, 'author', 5) returning 1", rival.id
    )
    for path in ("/edit", "/cancel"):
        assert " 404 " in expect_rejection(lambda: rival.get(f"/admin{free['path']}{path}"))
    assert free["show_id"] not in rival.get("/admin/events")


def test_api_refuses_a_taken_id_and_an_unknown_version(school, free):
    world = school.world
    taken = {
        "course_id": COURSE,
        "title": "x",
        "starts_at": in_hours(1),
        "ends_at": in_hours(2),
        "time_zone": "UTC",
        "venue": "x",
        "ticket_types": [{"title": "x", "currency": "RUB", "amount": "1"}],
    }
    assert (
        world.gateway("PUT", f"/v1/shows/{free['ticket_types'][0]['ticket_type_id']}", taken, expect=(409,))["field"]
        == "show_id"
    )
    world.gateway("PUT", f"/v1/shows/{uuid.uuid4()}", {**taken, "version": 3}, expect=(412,))


def test_author_announces_and_stranger_orders_in_the_browser(school):
    buyer = add_person(school)
    school.browse(
        "shows_selling.mjs",
        author=school.sign_in_link(SELLER),
        buyer=school.sign_in_link(buyer.email),
        year=LATER_YEAR,
        bot=BOT_TOKEN,
        telegram=add_telegram(school, add_person(school)).id,
    )
    assert school.world.sql(
        "select quantity, tracking_tag, total from billing.orders where user_id = %s", buyer.id
    ) == [(2, "poster", 60000)]
