"""billing follows what box-office lists: products and their end, prepayments and second receipts, Telegram's terms,
and season passes. A browser creates a season pass and takes a seat with it (shows_listings.mjs)."""
import html
import re
import uuid

from support.box_office import (
    SELLER,
    add_person,
    add_show,
    buy,
    in_hours,
    order,
    pay,
    payment_of,
    receipts_of,
    update_show,
    seller,
    set_up_provider,
)
from support.rejected_requests import expect_rejection
from support.tickets import find_notifications
from support.world import COURSE, eventually
from visitor import Visitor, _Forms


def state_of(world, order_id):
    return world.sql("select state from billing.orders where order_id = %s", order_id)[0][0]


def extract_order_id(page):
    return re.search(r"/purchases/([0-9a-f-]{36})", page)[1]


def seats_left(reader, show):
    return int(re.search(r"Осталось\s(\d+)\sмест", reader.get(show["path"]))[1])


def test_products_follow_the_show_until_it_is_cancelled(school):
    world, author, buyer = school.world, seller(school), add_person(school)
    show = add_show(school, ticket_types=(("Партер", "900", None), ("Балкон", "400", None)), title="Концерт в среду")
    kind = show["ticket_types"][0]["ticket_type_id"]
    shop = Visitor(world.gateway_url).get("/shop")
    assert shop.count(f'href="{show["path"]}"') == 1 and kind not in shop
    assert re.search(r"Концерт в среду.*?от 400", buyer.get("/shop"), re.S)
    assert f'href="{show["path"]}">Концерт в среду<' in buyer.get(f"/shop/{kind}")
    assert f'action="/admin{show["path"]}/edit"' in author.get(f"/admin/sales/products/{kind}")

    ((seller_id, course_product),) = world.sql(
        "select seller_id::text, product_id::text from billing.products where title = 'Весь курс'"
    )
    own = {"seller_id": seller_id, "title": "Дёшево", "term": "forever", "prices": [{"currency": "RUB", "amount": "1"}]}
    world.gateway("PUT", f"/v1/products/{kind}", {**own, "contents": [{"course_id": COURSE}]}, expect=(409,))
    bundle = {**own, "contents": [{"course_id": COURSE, "item_id": kind}]}
    assert world.gateway("PUT", f"/v1/products/{uuid.uuid4()}", bundle, expect=(400,))["field"] == "contents"

    # A listing with the id of the seller's own product, and a change for which no event comes.
    world.sql(
        """insert into tickets.ticket_types (ticket_type_id, show_id, course_id, number, title, currency, amount) values (%s, %s, %s, 9, 'x', 'RUB', 0);
                 update tickets.ticket_types set amount = 95000 where ticket_type_id = %s""",
        course_product,
        show["show_id"],
        COURSE,
        kind,
    )
    eventually(
        120,
        "the sweep finds the price",
        lambda: world.sql("select 1 from billing.prices where product_id = %s and amount = 95000", kind),
    )
    assert world.sql(
        "select title, amount, missing from billing.products join billing.prices using (product_id)"
        " join billing.v_listed_products on item_id = product_id where product_id = %s",
        course_product,
    ) == [("Весь курс", 500000, "id")]
    world.sql("delete from tickets.ticket_types where ticket_type_id = %s", course_product)

    unpaid = order(buyer, show)
    payment = payment_of(school, unpaid)
    world.gateway("POST", f"/v1/shows/{show['show_id']}/cancellation", {"refund": False})
    eventually(120, "the open order ends", lambda: state_of(world, unpaid) == "expired")
    assert "Событие отменено" in buyer.get(f"/shop/{kind}") and show["path"] not in buyer.get("/shop")
    world.control("POST", f"/payments/{payment}/pay", {})
    eventually(120, "the late money is back", lambda: len(receipts_of(school, unpaid)) == 2)
    assert (
        receipts_of(school, unpaid)[1] == ("refund", "full_prepayment", "cashless", "950.00")
        and state_of(world, unpaid) == "expired"
    )
    assert "Уже не продавалось" in buyer.get(f"/purchases/{unpaid}")


def test_course_without_a_seller_offers_only_free_seats(school):
    world, guest = school.world, add_person(school)
    world.sql(
        "insert into catalog.courses (course_id, title, source, state, stepik_client_id, stepik_client_secret_ciphertext)"
        " values (85, 'Рисование', 'admin', 'paused', 'x', 'x')"
    )
    show = add_show(school, ticket_types=(("Место", "0", 5), ("Первый ряд", "300", None)), course_id=85)
    assert world.gateway("GET", f"/v1/shows/{show['show_id']}")["missing"][0] == "seller"
    buy(school, guest, show)
    assert "/order" not in guest.get(f"{show['path']}?ticket_type={show['ticket_types'][1]['ticket_type_id']}")
    assert "Первый ряд" not in seller(school).get("/admin/sales/products") and guest.email not in seller(school).get(
        "/admin/sales/orders"
    )
    assert not world.sql("select 1 from billing.v_support_orders where user_id = %s", guest.id)
    world.gateway("POST", f"/v1/shows/{show['show_id']}/cancellation", {"refund": True})
    eventually(
        120,
        "the free order is closed",
        lambda: world.sql("select 1 from billing.orders where user_id = %s and state = 'refunded'", guest.id),
    )


def test_checkout_asks_again_after_a_change_of_venue(school):
    buyer, show = add_person(school), add_show(school)
    action = f"/shop/{show['ticket_types'][0]['ticket_type_id']}/order"
    shown = next(fields for url, fields, _ in _Forms(buyer.get(show["path"])).all if url == action)
    update_show(school, show, venue="Другой город")
    assert "Продавец изменил условия" in expect_rejection(buyer.get, action, shown)
    assert order(buyer, show)


def test_prepayment_gets_a_second_receipt_when_the_show_begins(school):
    world, author, buyer = school.world, seller(school), add_person(school)
    show = add_show(school)
    kept = order(buyer, show, quantity=3)
    pay(school, kept)
    assert "предоплата" in author.get(f"/admin/sales/orders/{kept}")

    def refund(amount, receipts):
        world.gateway(
            "POST", f"/v1/orders/{kept}/refund", {"amount": amount, "reason": "Не придёт", "revokes_access": False}
        )
        eventually(120, "the refund has its receipt", lambda: len(receipts_of(school, kept)) == receipts)

    refund("500", 2)
    world.control("POST", "/faults", {"target": "yookassa", "kind": "drop_after", "path": "/v3/receipts", "count": 1})
    update_show(school, show, starts_at=in_hours(0))
    eventually(
        120,
        "the second receipt is issued",
        lambda: "выдала чек зачёта" in author.get(f"/admin/sales/orders/{kept}"),
        0.5,
    )
    refund("200", 4)
    at_entrance = order(add_person(school), show)
    pay(school, at_entrance)
    assert receipts_of(school, kept) == [
        ("payment", "full_prepayment", "cashless", "1500.00"),
        ("refund", "full_prepayment", "cashless", "500.00"),
        ("payment", "full_payment", "prepayment", "1000.00"),
        ("refund", "full_payment", "cashless", "200.00"),
    ], receipts_of(school, kept)
    assert receipts_of(school, at_entrance) == [("payment", "full_payment", "cashless", "500.00")]


def test_seller_who_issues_receipts_is_reminded_of_the_second(school):
    world, author = school.world, seller(school)
    set_up_provider(school, "stripe", receipts="seller")
    show = add_show(school)
    kind = show["ticket_types"][0]["ticket_type_id"]
    show = update_show(
        school, show, ticket_types=[{"ticket_type_id": kind, "title": "Вход", "currency": "EUR", "amount": "12"}]
    )
    eventually(
        120,
        "the price is in euros",
        lambda: world.sql("select 1 from billing.prices where product_id = %s and currency = 'EUR'", kind),
    )
    paid = order(add_person(school), show)
    pay(school, paid)
    assert "Выдайте чек на предоплату 12" in author.get(f"/admin/sales/orders/{paid}")
    update_show(school, show, starts_at=in_hours(0))
    eventually(
        120, "the seller is reminded", lambda: "Выдайте чек зачёта" in author.get(f"/admin/sales/orders/{paid}"), 0.5
    )
    today = re.search(rf'href="([^"]*product={kind})"', author.get("/admin"))[1]
    assert paid in author.get(html.unescape(today))


def test_stars_pay_only_for_online_shows(school):
    world, buyer = school.world, add_person(school)
    set_up_provider(school, "stars", receipts="nobody")
    show = add_show(school, is_online=True)
    kind = show["ticket_types"][0]["ticket_type_id"]
    show = update_show(
        school, show, ticket_types=[{"ticket_type_id": kind, "title": "Вход", "currency": "XTR", "amount": "50"}]
    )
    eventually(
        120,
        "the price is in Stars",
        lambda: world.sql("select 1 from billing.prices where product_id = %s and currency = 'XTR'", kind),
    )
    invoice = order(buyer, show)
    checkout = (
        "select v.state from billing.v_payable_orders v join billing.payments using (payment_id) where order_id = %s"
    )
    assert world.sql(checkout, invoice) == [("open",)]
    update_show(
        school,
        show,
        is_online=False,
        venue="Москва",
        ticket_types=[{"ticket_type_id": kind, "title": "Вход", "currency": "RUB", "amount": "50"}],
    )
    eventually(120, "Telegram's pre-checkout is refused", lambda: world.sql(checkout, invoice) == [("over",)])
    assert "/order" in buyer.get(f"/shop/{kind}")
    world.sql(
        "update tickets.ticket_types set currency = 'XTR' where ticket_type_id = %s", kind
    )  # as if box-office did not check the currency
    eventually(120, "the seat is off sale", lambda: "/order" not in buyer.get(f"/shop/{kind}"), 0.5)


def test_season_ticket_admits_until_it_is_refunded(school):
    world, holder, stranger = school.world, add_person(school), add_person(school)
    hall = add_show(school, ticket_types=(("Партер", "500", 2),), title="Вечер в зале")
    online = add_show(school, is_online=True, join_url="https://meet.example.org/season")
    later = add_show(school, hours=24 * 40)
    school.browse("shows_listings.mjs", step="make", person=school.sign_in_link(SELLER))
    (season,) = world.gateway("GET", "/v1/season-passes")["season_passes"]
    url, path = f"/v1/season-passes/{season['season_id']}", f"/shop/{season['season_id']}"
    same = {name: season[name] for name in ("course_id", "title", "term", "covers", "currency", "amount")}
    for field, value in (("currency", "XTR"), ("term", "year"), ("amount", "0")):
        assert world.gateway("PUT", url, {**same, "amount": "1500", field: value}, expect=(400,))["field"] == field
    assert (
        world.gateway("PUT", f"/v1/season-passes/{hall['ticket_types'][0]['ticket_type_id']}", same, expect=(409,))[
            "field"
        ]
        == "season_id"
    )
    eventually(120, "the season is offered", lambda: path in holder.get("/events"))
    assert path in holder.get(hall["path"]) and path not in holder.get(later["path"])

    def pass_of(show):
        return world.sql(
            "select ticket_type_id::text from tickets.ticket_types where show_id = %s and is_pass", show["show_id"]
        )[0][0]

    bought = extract_order_id(holder.send(path, f"{path}/order", payment_method="yookassa RUB 150000"))
    pay(school, bought)
    assert receipts_of(school, bought) == [("payment", "full_payment", "cashless", "1500.00")]
    assert online["join_url"] in holder.get(online["path"]) and online["join_url"] not in stranger.get(online["path"])
    library = holder.get("/library")
    assert 'data-kind="season_pass"' in library and online["path"] in library and later["path"] not in library
    update_show(school, online, starts_at=in_hours(50), ends_at=in_hours(52), join_url=online["join_url"])
    eventually(
        120,
        "the holder hears that the show has moved",
        lambda: holder.id in [reader for reader, _, _ in find_notifications(world, f"show/{online['show_id']}/%")],
    )
    assert pass_of(later) not in holder.get(later["path"]) and pass_of(hall) not in stranger.get(hall["path"])
    action, fields, _ = next(form for form in _Forms(stranger.get(hall["path"])).all if form[0].endswith("/order"))
    stranger.get(f"/shop/{pass_of(hall)}/order", {**fields, "payment_method": " RUB 0"})
    assert not world.sql("select 1 from billing.orders where user_id = %s", stranger.id)

    school.browse("shows_listings.mjs", step="take", person=school.sign_in_link(holder.email), show=hall["path"])
    ticket = "select state, can_transfer from tickets.ticket_facts where holder_id = %s"
    eventually(120, "the holder has a ticket", lambda: world.sql(ticket, holder.id) == [("valid", False)])
    assert " 422 " in expect_rejection(
        lambda: stranger.get(action, {**fields, "quantity": "2", "payment_method": "yookassa RUB 100000"})
    )
    assert seats_left(stranger, hall) == 1

    world.gateway("POST", f"/v1/orders/{bought}/refund", {"amount": "1500", "reason": "Передумала"})
    assert online["join_url"] not in holder.get(online["path"])
    eventually(120, "the ticket goes with the season", lambda: world.sql(ticket, holder.id) == [("returned", False)])
    assert seats_left(stranger, hall) == 2
    world.gateway("PUT", url, {**same, "is_enabled": False})
    assert path not in holder.get("/events")


def test_students_take_the_limited_seats_of_a_course_show(school):
    world = school.world
    show = add_show(
        school,
        ticket_types=(),
        audience="course",
        is_online=True,
        join_url="https://meet.example.org/class",
        capacity=1,
    )
    students = [school.enrol(locale="ru") for _ in range(2)]
    for student in students:
        world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": student["email"]})
    first, second = (world.visitor(student["email"]) for student in students)
    eventually(
        120, "both see the show", lambda: all(show["path"] in reader.get("/events") for reader in (first, second)), 0.3
    )
    eventually(120, "the place is offered", lambda: ">Занять место<" in first.get(show["path"]), 0.3)
    assert show["join_url"] not in first.get(show["path"])
    first.send(show["path"], "/shop/")
    eventually(120, "the first student has the link", lambda: show["join_url"] in first.get(show["path"]), 0.3)
    page = second.get(show["path"])
    assert show["join_url"] not in page and "/waitlist" in page
