"""Purchases and refunds for fault injection tests: buyers order on the site, the simulated YooKassa or Stripe
accepts or declines, and a seller refunds. In the end both ledgers must match, with nothing lost or duplicated."""
import concurrent.futures
import http.client
import random
import re
import time
import uuid

from support.world import COURSE, TOKEN, Failed, call, eventually, wait
from shop import set_up_shop  # support.world adds it to sys.path
from visitor import Refused

CONNECTION_ERRORS = (OSError, http.client.HTTPException)  # a daemon was just killed; the caller retries


def retry_until_response(request):
    """Retries while the site is down, as a user would."""
    for _ in range(1200):
        try:
            return request()
        except CONNECTION_ERRORS as error:
            last = error
            wait(0.1)
    raise Failed(f"the site was away for two minutes: {last}")


class PurchaseScenario:
    """One shop with a product for each of the last `products` lessons, and `buyers` with an account and nothing bought. Each order
    goes by one of `providers`."""

    def __init__(self, world, buyers, products, rng=random, providers=("yookassa",)):
        self.world, self.rng, self.providers = world, rng, providers
        self.orders = {}  # id -> (buyer, price in kopecks)
        self.returned = {}  # id -> kopecks
        self.payment_methods = {}  # id -> provider
        lessons = list(world.lessons())[-products:]
        author = world.gateway("POST", "/v1/users", {"email": "author@example.org", "locale": "en"})["id"]
        world.gateway("PUT", f"/v1/users/{author}/roles", {"role": "author", "course_id": COURSE})
        set_up_shop(
            world.visitor("author@example.org"),
            lambda method, path, body: world.control(method, f"/{path}", body),
            COURSE,
            "The whole course",
            {"RUB": "5000"},
        )
        seller = world.gateway("GET", "/v1/sellers")["sellers"][0]["seller_id"]
        self.products = []
        for number, (lesson, _) in enumerate(lessons):
            self.products.append(str(uuid.uuid4()))
            world.gateway(
                "PUT",
                f"/v1/products/{self.products[-1]}",
                {
                    "seller_id": seller,
                    "title": f"Lesson {number}",
                    "state": "on_sale",
                    "prices": [{"currency": c, "amount": str(100 + number)} for c in ("RUB", "USD")],
                    "contents": [{"course_id": COURSE, "lesson_id": lesson}],
                },
            )
        self.buyers = []
        for number in range(buyers):
            email = f"buyer{number}@example.org"
            world.gateway("POST", "/v1/users", {"email": email, "locale": "en"})
            self.buyers.append(world.visitor(email))

    def order(self, buyer, product):
        """The same form is sent until it is answered: that is one order."""
        page = retry_until_response(lambda: buyer.get(f"/shop/{product}"))
        hidden = "csrf", "nonce", "terms_version", "unlock_mode"
        fields = {name: re.search(rf'name="{name}" value="([^"]+)"', page)[1] for name in hidden}
        payment_method, price = re.search(
            rf'name="payment_method" value="({self.rng.choice(self.providers)} [A-Z]+ (\d+))"', page
        ).groups()
        email = re.search(r'name="email"[^>]* value="([^"]*)"', page)[1]
        page = retry_until_response(
            lambda: buyer.get(
                f"/shop/{product}/order", {**fields, "payment_method": payment_method, "email": email, "code": ""}
            )
        )
        order = re.search(r"/purchases/([0-9a-f-]{36})", page)[1]
        self.payment_methods[order] = payment_method.split()[0]
        self.orders[order] = (buyer, int(price))
        return order

    def settle_payments(self, declined_share=0.0):
        """Pays all pending payments, except a share that is declined. Declined buyers pay again."""
        for payment in self.world.control("GET", "/payments")["payments"]:
            if payment["status"] in ("pending", "open"):
                action = "refuse" if self.rng.random() < declined_share else "pay"
                self.world.control(
                    "POST",
                    f"/payments/{payment['payment']}/{action}",
                    {"reason": "expired"} if (action, payment["provider"]) == ("refuse", "stripe") else {},
                )
        for (order,) in self.world.sql(
            """select order_id::text from billing.orders o where state = 'open' and not exists (
                select from billing.payments p where p.order_id = o.order_id and p.state not in ('cancelled', 'failed'))"""
        ):
            buyer, _ = self.orders.get(order, (None, 0))
            if buyer:
                try:
                    buyer.send(
                        f"/purchases/{order}", f"/purchases/{order}/pay", payment_method=self.payment_methods[order]
                    )
                except (*CONNECTION_ERRORS, Refused):  # down, or already paid; the next poll will show
                    pass

    def wait_until_paid(self, order):
        deadline = time.monotonic() + 900
        while self.world.sql("select state from billing.orders where order_id = %s", order)[0][0] == "open":
            assert time.monotonic() < deadline, f"order {order} was never paid"
            self.settle_payments()
            wait(0.05)

    def refund(self, order, kopecks, at_provider=0):
        """Refunds `at_provider` kopecks in the provider's dashboard, and the rest through Coursegate."""
        if kopecks > at_provider:
            self.refund_through_api(order, kopecks - at_provider)
        if at_provider:
            (payment,) = self.world.sql(
                "select provider_object_id from billing.payments where order_id = %s and state = 'succeeded'", order
            )[0]
            self.world.control(
                "POST", f"/payments/{payment}/refund", {"amount": f"{at_provider // 100}.{at_provider % 100:02}"}
            )
        self.returned[order] = kopecks

    def refund_through_api(self, order, kopecks):
        """The idempotency key ensures a single refund despite retries."""
        idempotency_key = str(uuid.uuid4())
        payload = {
            "amount": f"{kopecks // 100}.{kopecks % 100:02}",
            "revokes_access": kopecks == self.orders[order][1],
            "reason": "a bad day",
        }

        def ask():
            status, response = call(
                self.world.gateway_url,
                "POST",
                f"/v1/orders/{order}/refund",
                payload,
                TOKEN,
                idempotency_key=idempotency_key,
            )
            if status >= 500:
                raise ConnectionError(f"{status} {response}")
            if status != 200:
                raise Failed(f"the refund of order {order}: {status} {response}")

        retry_until_response(ask)

    def all_paid(self):
        return self.world.sql("select count(*) from billing.orders where state = 'open'")[0][0] == 0

    def all_refunded(self):
        in_progress, refunded = self.world.sql(
            "select count(*) filter (where state <> 'returned'), coalesce(sum(amount), 0)::bigint from billing.refunds"
        )[0]
        return in_progress == 0 and refunded >= sum(list(self.returned.values()))

    def reconcile(self):
        """Runs the nightly reconciliation, which finds refunds whose webhooks were lost."""
        self.world.sql("update billing.provider_accounts set next_reconciliation_at = now()")

    def assert_settled(self, limit=180, free=()):
        """By the providers' ledgers and ours: each order paid once, each refund returned once, and nothing else but the `free` orders."""
        world = self.world
        eventually(limit, "no payment is pending", lambda: self.all_paid() and self.all_refunded())
        eventually(limit, "an empty outbox", lambda: world.sql("select count(*) from billing.outbox")[0][0] == 0)
        theirs = {
            (their_payment["paid_at"] and their_payment.get("payment_intent"))
            or their_payment["payment"]: their_payment
            for their_payment in world.control("GET", "/payments")["payments"]
        }
        ours = {
            provider_object_id: (order, state, amount, returned)
            for provider_object_id, order, state, amount, returned in world.sql(
                """
            select provider_object_id, order_id::text, state, amount, (select coalesce(sum(r.amount), 0)::bigint from billing.refunds r
              where r.payment_id = p.payment_id and r.state = 'returned') from billing.payments p where provider_object_id is not null"""
            )
        }
        if theirs.keys() != ours.keys():
            raise Failed(f"payments that only one side knows: {list(theirs.keys() ^ ours.keys())[:3]}")
        for payment, (order, state, amount, returned) in ours.items():
            their_payment = theirs[payment]
            at_provider = (
                "succeeded" if their_payment["paid_at"] else "cancelled",
                round(float(their_payment["amount"]) * 100),
                round(float(their_payment["returned"]) * 100),
            )
            if at_provider != (state, amount, returned):
                raise Failed(
                    f"payment {payment} of order {order}: {their_payment['provider']} says {at_provider}, we {(state, amount, returned)}"
                )
        paid = [order for order, state, _, _ in ours.values() if state == "succeeded"]
        if sorted(paid) != sorted(self.orders):
            raise Failed(f"{len(paid)} payments for {len(set(paid))} orders, {len(self.orders)} were placed")
        refunded = dict(
            world.sql(
                "select order_id::text, sum(r.amount)::bigint from billing.refunds r join billing.payments using (payment_id) group by 1"
            )
        )
        if refunded != self.returned:
            raise Failed(
                f"refunds that differ from what was decided: {list(refunded.items() ^ self.returned.items())[:3]}"
            )
        opened = {order for order, in world.sql("select order_id::text from billing.entitlements")} - set(free)
        kept = {order for order, (_, price) in self.orders.items() if self.returned.get(order) != price}
        if opened != kept:
            raise Failed(
                f"{len(opened - kept)} orders are open without money, {len(kept - opened)} are paid and not open"
            )
        eventually(
            limit,
            "the ledger was looked through",
            lambda: world.sql(
                "select last_entry_id >= (select max(entry_id) from billing.ledger) from billing.ledger_check_cursor"
            )[0][0],
        )
        wrong = world.sql("select description from billing.ledger_errors") + world.sql(
            "select kind || ' ' || provider_object_id from billing.discrepancies"
        )
        if wrong:
            raise Failed(f"what does not add up: {wrong[:3]}")
        world.assert_no_dead_letters()
        world.assert_no_crashes()


def run_in_parallel(workers, function, items):
    """Calls function(item) for all `items`, `workers` at a time; the first failure is raised."""
    with concurrent.futures.ThreadPoolExecutor(workers) as pool:
        list(pool.map(function, items))
