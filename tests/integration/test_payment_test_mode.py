"""With test keys of any provider only staff can pay, and their orders are marked."""
import contextlib

import pytest

import shop
from support.school import School
from support.world import COURSE, World, eventually
from visitor import Refused, Visitor

pytestmark = pytest.mark.modules("billing")

# provider: the sandbox's new account, what the seller types, the live keys, and the price as the order form names it
ACCOUNTS = {
    "yookassa": ({"shop": "7"}, {"shop_id": "7", "secret": "test_7"}, shop.SHOP, "RUB 150000"),
    "stripe": ({"secret_key": "sk_test_7"}, {"secret": "sk_test_7"}, shop.STRIPE, "USD 2000"),
    "crypto_pay": ({"token": "7:testnet"}, {"secret": "7:testnet"}, shop.APP, "USDT 20000000"),
}


@pytest.fixture(scope="module")
def school():
    with World("payment_test_mode") as world:
        school = School(world, daemons=("billing",))
        school.add_author("owner@example.org")
        school.product = shop.set_up_shop(
            world.visitor("owner@example.org"),
            lambda method, path, body: world.control(method, "/" + path, body),
            COURSE,
            "Python",
            {"RUB": "1500", "USD": "20", "USDT": "20"},
        )
        yield school
        world.assert_no_crashes()


@pytest.mark.parametrize("provider", ACCOUNTS)
def test_only_staff_pay_with_test_keys(school, provider):
    world, product, page = school.world, school.product, f"/admin/sales/payment-methods/{provider}"
    account, test_keys, live_keys, price = ACCOUNTS[provider]
    payment_method, currency = f"{provider} {price}", price.split()[0]
    staff, student = school.add_author(f"{provider}@example.org", locale="en"), school.enrol()
    author, buyer = world.visitor(staff["email"]), world.visitor(student["email"])

    def is_public():
        """For a student, for a visitor, and in what the other daemons advertise."""
        advertised = world.sql("select 1 from billing.v_storefront where prices ? %s", currency)
        return [
            payment_method in buyer.get(product),
            payment_method in Visitor(world.gateway_url).get(product),
            bool(advertised),
        ]

    def payments_of(person):
        return world.sql(
            "select order_id::text, provider_object_id from billing.orders left join billing.payments using (order_id) where user_id = %s",
            person["id"],
        )

    world.control("PUT", f"/payments/{provider.replace('_', '-')}", account)
    saved = author.send(page, page, **test_keys)
    assert "These are test keys" in saved and product in saved and "active and available to buyers" not in saved
    assert "test mode: staff only" in author.get("/admin/sales/payment-methods")
    assert "is using test keys" in author.get("/admin/sales")
    assert not any(is_public())

    with contextlib.suppress(Refused):
        buyer.send(product, f"{product}/order", payment_method=payment_method)
    [(forged, _)] = payments_of(student)
    with pytest.raises(Refused, match="/pay: 400"):
        buyer.send(f"/purchases/{forged}", f"/purchases/{forged}/pay", payment_method=provider)
    assert not world.sql("select 1 from billing.payments where order_id = %s", forged)

    assert "Test mode: only staff" in author.get(product)
    assert "This is a test order" in author.send(product, f"{product}/order", payment_method=payment_method)
    [(order, payment)] = eventually(60, "the payment is open", lambda: [p for p in payments_of(staff) if p[1]])
    world.control("POST", f"/payments/{payment}/pay", {})
    eventually(90, "the order is paid", lambda: "paid (test)" in author.get(f"/admin/sales/orders/{order}"))

    assert "These are test keys" not in author.send(page, page, **live_keys)
    assert all(is_public())
    for path in ("/admin/sales/orders", f"/admin/sales/ledger?order={order}", "/purchases"):
        assert "(test)" in author.get(path), path
    assert world.gateway("GET", f"/v1/orders/{order}")["is_test"]
    assert "This is a test order" not in buyer.send(
        f"/purchases/{forged}", f"/purchases/{forged}/pay", payment_method=provider
    )
