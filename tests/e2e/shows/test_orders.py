"""Several units in one order, their return one by one, free products, and where orders come from. The browser's part
is shows_orders.mjs."""
import contextlib
import csv
import io
import re
import uuid

import pytest

from shop import put_on_sale
from support.box_office import SELLER, add_person, add_show, buy, pay, seller
from support.exam_rows import add_exam
from support.phone import OFFSET, link_account
from support.rejected_requests import expect_rejection
from support.world import BOT_TOKEN, COURSE, eventually


def refunds_of(world, order):
    return world.sql(
        "select r.amount, r.state from billing.refunds r join billing.payments using (payment_id)"
        " where order_id = %s order by decided_at",
        order,
    )


def refund_units(world, order, unit_count, expect=(200,)):
    return world.gateway(
        "POST", f"/v1/orders/{order}/refund", {"unit_count": unit_count, "reason": "заболел"}, expect=expect
    )


@contextlib.contextmanager
def on_sale(author, prices, **fields):
    product = put_on_sale(author, prices, **fields)
    yield product
    author.send(f"/admin/sales/products/{product}", f"/admin/sales/products/{product}/state", state="withdrawn")


@pytest.fixture(scope="module")
def exam(school):
    return add_exam(school.world, [("text", "Сколько будет 2 + 2?", ["четыре"], [])], "Экзамен", attempt_count=1)


@pytest.fixture
def attempt_product(school, exam):
    """The product that gives one more attempt at the exam."""
    author = seller(school)
    form = author.get(f"/admin/sales/new-product?item={exam}")
    box = re.search(rf'name="(content-[^"]*{exam})"', form)[1]
    with on_sale(
        author, {"RUB": "300", "USD": "5"}, title="Попытка", **{box: "on", f"content-{COURSE}.0.0": None}
    ) as product:
        yield product


@pytest.fixture
def free(school):
    with on_sale(
        seller(school), {"RUB": "0"}, title="Пробный поток", capacity="30", **{f"content-{COURSE}.0.0": "on"}
    ) as product:
        yield product


def test_ordering_several_units_and_a_free_product_in_the_browser(school, exam, attempt_product, free):
    """Three attempts: ordered before signing in, paid in another currency, and one returned. A free seat in the Mini
    App."""
    world, buyer, guest = school.world, add_person(school), add_person(school)
    telegram = world.control("POST", "/telegram/users", {"first_name": "Анна", "language_code": "ru"})["user"]
    link_account(world, telegram - OFFSET, guest.id)
    ((shop,),) = world.sql("select seller_id::text from billing.products where product_id = %s", attempt_product)
    school.browse(
        "shows_orders.mjs",
        author=school.sign_in_link(SELLER),
        buyer=[school.sign_in_link(buyer.email) for _ in range(2)],
        shop=shop,
        attemptProduct=attempt_product,
        free=free,
        sandbox=world.sandbox_url,
        bot=BOT_TOKEN,
        telegram=telegram,
    )
    orders = world.sql(
        "select currency, total, quantity, returned, tracking_tag, state from billing.orders where user_id = %s order by number",
        buyer.id,
    )
    assert orders == [("RUB", 90000, 3, 0, "пост-42", "expired"), ("USD", 1500, 3, 1, "пост-42", "paid")], orders
    assert world.sql("select count(*) from rewards.unused_paid_attempts(%s, %s)", exam, buyer.id) == [(2,)]
    assert "Занять место" not in guest.get(f"/shop/{free}")
    assert world.sql("select state from billing.orders where user_id = %s", guest.id) == [("paid",)]


def test_refunds_of_uneven_shares_add_up(school, attempt_product):
    """The sandbox's YooKassa rejects a receipt whose lines don't add up."""
    world, author, buyer = school.world, seller(school), add_person(school)
    world.gateway(
        "PUT",
        f"/v1/promo-codes/{uuid.uuid4()}",
        {"code": "RUBLE", "amount_off": {"currency": "RUB", "amount": "1"}, "product_id": attempt_product},
    )
    page, form = f"/shop/{attempt_product}?quantity=3&from=%3Dvk", f"/shop/{attempt_product}/order"
    for quantity in ("0", "11", "два"):
        assert ": 400" in expect_rejection(
            buyer.send, page, form, payment_method="yookassa RUB 89900", quantity=quantity
        )
    order = re.search(
        r"/purchases/([0-9a-f-]{36})", buyer.send(page, form, payment_method="yookassa RUB 89900", code="RUBLE")
    )[1]
    assert (
        refund_units(world, order, 1, expect=(400,))["field"] == "unit_count"
    ), "an unpaid order has nothing to give back"
    pay(school, order)
    ((event,),) = eventually(
        120,
        "the payment is in the feed",
        lambda: world.sql(
            "select event -> 'data' from accounts.v_event_log where event ->> 'type' = 'order_paid' and event #>> '{data,order_id}' = %s",
            order,
        ),
    )
    assert (event["quantity"], event["tracking_tag"], event["total"]) == (3, "vk", "899.00"), event

    path = f"/admin/sales/orders/{order}"
    author.send(path, f"{path}/refund", reason="заболел")
    assert "уже вернули" in expect_rejection(author.send, path, f"{path}/refund", reason="заболел", returned="0")
    eventually(120, "the first share is back", lambda: refunds_of(world, order) == [(29966, "returned")])
    assert refund_units(world, order, 3, expect=(400,))["field"] == "unit_count"
    response = refund_units(world, order, 2)
    assert (response["state"], response["quantity"], response["returned"], response["tracking_tag"]) == (
        "refunded",
        3,
        3,
        "vk",
    ), response
    eventually(120, "the rest is back", lambda: refunds_of(world, order) == [(29966, "returned"), (59934, "returned")])
    table = csv.reader(io.StringIO(author.get("/admin/sales/csv")), delimiter=";")
    assert [row[-5:] for row in table if row and row[3] == buyer.email and row[6]] == [["899,00", "", "RUB", "3", "vk"]]


def test_refund_that_the_provider_refuses_frees_the_seat(school):
    """The ticket is returned and its seat released at once. The refund waits for the seller."""
    world, buyer, show = school.world, add_person(school), add_show(school, capacity=3)
    buy(school, buyer, show, quantity=3)
    ((order,),) = world.sql("select order_id::text from billing.orders where user_id = %s", buyer.id)
    world.control("PUT", "/settings", {"yookassa_refunds": "canceled"})
    refund_units(world, order, 1)
    eventually(120, "the refund is refused", lambda: refunds_of(world, order) == [(50000, "stuck")])
    world.control("PUT", "/settings", {"yookassa_refunds": "succeeded"})
    assert world.sql(
        "select seats_left from billing.v_seats_left where product_id = %s", show["ticket_types"][0]["ticket_type_id"]
    ) == [(1,)]
    eventually(
        120,
        "two tickets are left",
        lambda: world.sql("select count(*) from tickets.tickets where order_id = %s and state = 'valid'", order)
        == [(2,)],
    )
    path = f"/admin/sales/orders/{order}"
    seller(school).send(path, f"{path}/returned", intent="again")
    eventually(
        120,
        "the second try returns the money",
        lambda: world.sql(
            "select returned, refunded, refund_state from billing.v_goods_sales where order_id = %s", order
        )
        == [(1, 50000, "returned")],
    )
