"""A course with two seats: holds, a second pricing plan, gifts, late payments, a renewal, a bot, and the checker."""
import re
import uuid

from support import box_office
from support.rejected_requests import expect_rejection
from support.world import COURSE, eventually


class Group:
    """The products of a small study group with limited seats, and their orders."""

    def __init__(self, school):
        self.school, self.world, self.seller = school, school.world, box_office.seller(school)

    def put_product(self, product=None, **changes):
        product = product or str(uuid.uuid4())
        self.world.gateway(
            "PUT",
            f"/v1/products/{product}",
            {
                "title": "Малая группа",
                "state": "on_sale",
                "term": "month",
                "contents": [{"course_id": COURSE}],
                "prices": [{"currency": "RUB", "amount": "500"}, {"currency": "USD", "amount": "5"}],
                **changes,
            },
        )
        return product

    def order(self, person, product, payment_method="yookassa RUB 50000", **more):
        """Sends the form even where the page shows none, as a page that was opened before the seats sold out does."""
        csrf = re.search(r'name="csrf" value="([^"]+)"', person.get("/purchases"))[1]
        more |= box_office.terms_fields(self.world, product)
        page = person.get(
            f"/shop/{product}/order",
            {"csrf": csrf, "nonce": str(uuid.uuid4()), "payment_method": payment_method, "email": person.email, **more},
        )
        order = re.search(r"/purchases/([0-9a-f-]{36})", page)[1]
        eventually(120, "the provider has the payment", lambda: self.payment(order))
        return order

    def payment(self, order):
        return self.query_value("select max(provider_object_id) from billing.payments where order_id = %s", order)

    def query_value(self, query, *values):
        return self.world.sql(query, *values)[0][0]

    def seats_left(self, product):
        return self.query_value("select seats_left from billing.v_seats_left where product_id = %s", product)

    def expire_orders(self, *orders):
        self.world.sql("update billing.orders set expires_at = now() where order_id = any (%s::uuid[])", list(orders))
        eventually(
            120,
            "the holds have ended",
            lambda: not self.world.sql(
                "select from billing.orders where order_id = any (%s::uuid[]) and state = 'open'", list(orders)
            ),
        )


def assert_refused(text, action, *args, **fields):
    assert text in expect_rejection(action, *args, **fields)


def test_robot_cannot_keep_holding_the_last_seats(school):
    group, robot = Group(school), box_office.add_person(school)
    product = group.put_product(capacity=1)
    for _ in range(3):
        order = group.order(robot, product)
        group.world.sql(
            "update billing.orders set created_at = created_at - interval '10 minutes' where order_id = %s", order
        )
    group.world.sql("update billing.orders set state = 'expired', expires_at = now() where order_id = %s", order)
    assert_refused("бронировали их без оплаты", group.order, robot, product)
    group.put_product(product, capacity=10)
    group.order(robot, product)  # with enough seats left, nobody is kept out
    assert group.seats_left(product) == 9


def test_checker_reports_a_wrong_seat_counter(school):
    group, world, buyer = Group(school), school.world, box_office.add_person(school)
    watched = group.put_product(capacity=10)
    group.expire_orders(group.order(buyer, watched))
    group.order(buyer, watched)
    world.sql("update billing.stocks set taken = 7 where %s = any (sources)", watched)
    eventually(
        120,
        "the checker names the wrong counter",
        lambda: world.sql("select from billing.ledger_errors where description like '%7 counted, 1 in orders'"),
    )
    world.sql("delete from billing.stocks where %s = any (sources)", watched)  # as the runbook says
    assert group.seats_left(watched) == 9


def test_limited_seats_through_holds_renewals_and_late_payments(school):
    group = Group(school)
    world = school.world
    ann, bob, eve, dan = (box_office.add_person(school) for _ in range(4))

    # A limit counts the orders from before it, also those of a product that shares it later.
    basic, plus = group.put_product(), group.put_product(title="С наставником")
    box_office.pay(school, group.order(ann, plus))
    group.put_product(basic, capacity=3)
    assert group.seats_left(basic) == 3
    group.put_product(plus, title="С наставником", shares_capacity_with=basic)
    assert (group.seats_left(basic), group.seats_left(plus)) == (2, 2)

    # A hold lasts ten minutes, whatever payment method is chosen later.
    box_office.set_up_provider(school, "transfer", details="Счёт 40802", receipts="seller")
    assert 'value="transfer' not in bob.get(f"/shop/{basic}?plan=once")
    assert 'value="transfer' in bob.get(f"/shop/{group.put_product()}?plan=once")
    bobs, eves = group.order(bob, basic), group.order(eve, plus, "stripe USD 500")
    assert_refused("/pay: 400", bob.send, f"/purchases/{bobs}", f"/purchases/{bobs}/pay", payment_method="transfer")
    world.visitor(box_office.SELLER).send(
        "/admin/sales/payment-methods/transfer", "/admin/sales/payment-methods/transfer/state", state="off"
    )
    bob.send(f"/purchases/{bobs}", f"/purchases/{bobs}/pay", payment_method="yookassa")
    assert (
        group.query_value(
            "select extract(epoch from expires_at - created_at) from billing.orders where order_id = %s", bobs
        )
        == 600
    )

    # Sold out for others and for gifts, but not for a renewal. A wrong code costs no seat.
    assert_refused("Вас опередили", group.order, dan, basic)
    assert_refused(
        "подарок тоже занимает место",
        group.seller.send,
        "/admin/sales/orders",
        "/admin/sales/orders",
        email=dan.email,
        product=plus,
    )
    assert_refused("Такого", group.order, bob, basic, code="WRONG")
    box_office.pay(school, group.order(ann, plus))
    assert group.seats_left(basic) == 0
    school.browse(
        "shows_capacity.mjs",
        product=basic,
        order=bobs,
        seller=school.sign_in_link(box_office.SELLER),
        holder=school.sign_in_link(bob.email),
        other=school.sign_in_link(dan.email),
    )
    assert group.seats_left(basic) == 1  # the seller has raised the limit

    # Stripe's session ends with the hold. A late payment takes an available seat, or is refunded.
    dans = group.order(dan, basic)
    group.expire_orders(bobs, eves, dans)
    assert group.seats_left(basic) == 3
    eventually(
        120,
        "Stripe's session is closed",
        lambda: group.query_value("select state from billing.payments where order_id = %s", eves) == "cancelled",
    )
    group.put_product(basic, capacity=2)
    box_office.pay(school, bobs)
    world.control("POST", f"/payments/{group.payment(dans)}/pay", {})
    eventually(120, "the late money goes back", lambda: "Мест не осталось" in dan.get(f"/purchases/{dans}"))
    assert group.query_value("select state from billing.orders where order_id = %s", dans) == "expired"

    group.put_product(basic, capacity=0)  # a lowered limit takes no seat away
    assert "Занято мест: 2 из 0" in group.seller.get("/admin/sales/products") and group.seats_left(basic) == 0
