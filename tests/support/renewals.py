"""A shop with subscribers, on a PostgreSQL of its own whose clock, like that of the daemons and the sandbox, the test
moves forward."""
import collections
import contextlib
import dataclasses
import datetime
import html
import re
import signal
import time
import uuid

from support.phone import Phone
from support.purchases import retry_until_response
from support.simulated_time import world_with_clock
from support.world import BOT_TOKEN, COURSE, Failed, call, eventually, free_port, wait
from shop import set_up_shop  # support.world adds it to sys.path

AUTHOR = "author@example.org"
DAEMONS = ("web-gateway", "stepik-sync", "boomstream-grant", "telegram-bot", "billing")
PRICES = {"yookassa": ("RUB", 1500_00), "stripe": ("USD", 20_00), "stars": ("XTR", 250)}
HOUR, DAY = datetime.timedelta(hours=1), datetime.timedelta(days=1)

# When the work that is under way is due again; null if there is none.
NEXT_RETRY = """
    select min(at) from (
        select next_check_at as at from billing.payments where state <> 'succeeded' and next_check_at is not null
            and (state <> 'open' or charged_method_token is not null or next_check_at <= now())
        union all select next_reversal_check_at from billing.payments where next_reversal_check_at is not null
        union all select next_check_at from billing.refunds where next_check_at is not null
        union all select detach_at from billing.saved_methods where detach_at is not null
        union all select due_at from billing.subscriptions where due_at <= now() + interval '1 minute'
        union all select now() from billing.outbox
        union all select now() from telegram.outbox
        union all select now() from telegram.star_payments where charge_id not in (
            select provider_object_id from billing.payments where provider_object_id is not null)) work"""

# Billing looks at a subscription on hold every hour, which would make too many steps.
NEXT_PLAN = """
    select min(case when hold_reason is null then due_at else now() + interval '2 days' end) from billing.subscriptions"""


@dataclasses.dataclass
class Subscriber:
    provider: str
    email: str
    user_id: str
    phone: Phone
    order: str = None  # the first one, whose ID the subscription has
    card: str = None  # the sandbox's payment that saved the card


@contextlib.contextmanager
def renewal_shop(name):
    with world_with_clock(name, DAEMONS) as (world, clock):
        yield RenewalShop(world, clock)


def text_of(page):
    return " ".join(html.unescape(re.sub(r"<[^>]+>", " ", page)).split())


class RenewalShop:
    daemons = DAEMONS

    def __init__(self, world, clock):
        self.world, self._clock, self._seconds_ahead = world, clock, 0
        self.without_stars = set()  # Telegram IDs
        self.is_down = False
        world.gateway_url = f"http://127.0.0.1:{free_port()}"
        world.start("sandbox")
        self.start_daemons()
        self.lesson = next(lesson for lesson, steps in world.connect_course() if steps > 0)
        world.attach_videos([self.lesson])
        author = world.gateway("POST", "/v1/users", {"email": AUTHOR, "locale": "en"})["id"]
        world.gateway("PUT", f"/v1/users/{author}/roles", {"role": "author", "course_id": COURSE})
        eventually(60, "the bot has introduced itself", lambda: world.sql("select from telegram.v_bots"))
        set_up_shop(
            world.visitor(AUTHOR),
            lambda method, path, body: world.control(method, f"/{path}", body),
            COURSE,
            "Lifetime access",
            {"RUB": "9000", "XTR": "5000"},
        )
        self.seller = world.gateway("GET", "/v1/sellers")["sellers"][0]["seller_id"]
        self.product = self.add_product("Python club")

    def start_daemons(self):
        for daemon in self.daemons:
            self.world.start(daemon, ready=False, APP_URL=self.world.gateway_url, TELEGRAM_BOT_TOKEN=BOT_TOKEN)
        for daemon in self.daemons:
            self.world.wait_ready(daemon)
        self.is_down = False

    def kill_daemons(self):
        self.is_down = True
        for daemon in self.daemons:
            self.world.stop(daemon, signal.SIGKILL)

    def add_product(self, title, product=None, **changed):
        """The whole course for a month. With `product`, changes that one."""
        product = product or str(uuid.uuid4())
        prices = [{"currency": c, "amount": str(n if c == "XTR" else n // 100)} for c, n in PRICES.values()]
        fields = {"seller_id": self.seller, "title": title, "state": "on_sale", "term": "month", "prices": prices}
        self.world.gateway("PUT", f"/v1/products/{product}", {**fields, "contents": [{"course_id": COURSE}], **changed})
        return product

    # ---- time ------------------------------------------------------------------------------------
    def now(self):
        return datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=self._seconds_ahead)

    def jump_to(self, moment):
        self._seconds_ahead += max(0, int((moment - self.now()).total_seconds()) + 1)
        self._clock.put(seconds_ahead=self._seconds_ahead)

    def renew_at_telegram(self):
        self.world.control("POST", "/telegram/subscriptions/renew", {"without_stars": sorted(self.without_stars)})

    def run_until(self, moment, at_each_step=lambda: None):
        """Lets time pass in steps, each of which ends three hours after the next thing that billing has planned."""
        while self.now() < moment:
            (due,) = self.world.sql(NEXT_PLAN)[0]
            self.jump_to(min(moment, due + 3 * HOUR) if due else moment)
            self.renew_at_telegram()
            at_each_step()
            self.settle()

    def settle(self, limit=300):
        """Waits until nothing is under way. A lease or a pause before a retry is cut short by the clock."""
        deadline, quiet_since, last = time.monotonic() + limit, time.monotonic(), None
        self._read_stars()
        while due := self.world.sql(NEXT_RETRY)[0][0]:
            assert time.monotonic() < deadline, f"work is still under way:\n{self.world.log_tail('billing')}"
            if due != last:
                last, quiet_since = due, time.monotonic()
            elif time.monotonic() > quiet_since + 1:
                assert "could not advance" not in self.world.log("billing"), self.world.log_tail("billing", 2)
                self.jump_to(due)
            wait(0.05)

    def _read_stars(self):
        """The bot reads Telegram's list when it starts and each minute, by a timer that our clock does not move."""
        overdue = """select from billing.v_subscriptions, telegram.v_bots where provider = 'stars' and state = 'active'
            and renews_at + interval '2 hours' between coalesce(star_transactions_read_at, '-infinity') and now()"""
        charges = sum("source" in one for one in self.star_transactions())
        has_all = lambda: self.world.sql("select count(*) from telegram.star_payments")[0][0] == charges
        with contextlib.suppress(Failed):  # their updates may have expired, or been lost in a restore
            eventually(10, "the bot has all charges", has_all)
        if not has_all() or self.world.sql(overdue):
            self.world.kill_and_restart("telegram-bot")
            eventually(300, "the bot has read the list", lambda: has_all() and not self.world.sql(overdue))
            self.jump_to(self.now() + HOUR / 4)  # billing looks for an awaited charge this often

    # ---- people ----------------------------------------------------------------------------------
    def add_buyer(self, provider, locale="en"):
        person = self.world.control("POST", "/telegram/users", {"first_name": "Ann"})["user"]
        email = f"buyer{person}@example.org"
        user = self.world.gateway("POST", "/v1/users", {"email": email, "locale": locale})["id"]
        linked = "update accounts.users set telegram_id = %s, telegram_verified_at = now() where id = %s"
        self.world.sql(linked, person, user)
        phone = Phone(self.world, person)
        phone.send("/start")
        return Subscriber(provider, email, user, phone)

    def visit(self, email):
        return retry_until_response(lambda: self.world.visitor(email))

    def order(self, subscriber, product=None, price=None, **fields):
        """Submits the product's form, and returns the order's ID."""
        currency, regular = PRICES[subscriber.provider]
        path, payment_method = (
            f"/shop/{product or self.product}",
            f"{subscriber.provider} {currency} {price or regular}",
        )
        return re.search(
            r"/purchases/([0-9a-f-]{36})",
            self.visit(subscriber.email).send(path, f"{path}/order", payment_method=payment_method, **fields),
        )[1]

    def pay(self, subscriber, order):
        """Pays on the provider's page, without waiting for the result."""
        waiting = "select provider_object_id, pay_url from billing.payments where order_id = %s and state = 'open' and pay_url <> ''"
        payment, url = eventually(120, "the payment page is ready", lambda: self.world.sql(waiting, order))[0]
        if subscriber.provider == "stars":
            self.world.control("POST", "/telegram/pay", {"user": subscriber.phone.id, "invoice": url})
        else:
            self.world.control("POST", f"/payments/{payment}/pay", {})
            subscriber.card = payment

    def wait_until_paid(self, order):
        paid = "select from billing.orders where order_id = %s and state = 'paid'"
        eventually(120, f"order {order} is paid", lambda: self.world.sql(paid, order))

    def subscribe(self, provider, product=None, **fields):
        subscriber = self.add_buyer(provider)
        subscriber.order = self.order(subscriber, product, renews="on", **fields)
        self.pay(subscriber, subscriber.order)
        self.wait_until_paid(subscriber.order)
        return subscriber

    def decline(self, subscriber, reason):
        """From now on the subscriber's charges fail. An empty reason ends that."""
        if subscriber.provider != "stars":
            self.world.control("POST", f"/payments/{subscriber.card}/card", {"reason": reason})
        elif reason:
            self.without_stars.add(subscriber.phone.id)
        else:
            self.without_stars.discard(subscriber.phone.id)

    def pay_by_hand(self, subscriber):
        order = self.state(subscriber).unpaid_order_id
        self.visit(subscriber.email).send(
            f"/purchases/{order}", f"/purchases/{order}/pay", payment_method=subscriber.provider
        )
        self.pay(subscriber, order)
        self.wait_until_paid(order)

    def begin_card_change(self, subscriber):
        """Goes as far as the provider's page. Returns the next period's order, or None if no change is offered."""
        buyer, path = self.visit(subscriber.email), f"/purchases/{subscriber.order}/subscription"
        if f"{path}/payment-method" not in buyer.get(path):
            return None
        page = buyer.send(path, f"{path}/payment-method", payment_method=subscriber.provider)
        return next((one for one in re.findall(r"/purchases/([0-9a-f-]{36})", page) if one != subscriber.order), None)

    def change_card(self, subscriber):
        order = self.begin_card_change(subscriber)
        if order:
            self.pay(subscriber, order)
            self.wait_until_paid(order)
        return bool(order)

    def cancel_on_site(self, subscriber):
        path = f"/purchases/{subscriber.order}/subscription"
        return self.visit(subscriber.email).send(path, path)

    def cancel_as_seller(self, subscriber):
        path = f"/admin/sales/orders/{subscriber.order}"
        self.visit(AUTHOR).send(path, f"{path}/cancel-subscription")

    def refund(self, subscriber):
        """The latest period, in full."""
        order, total = self.periods(subscriber)[-1][:2]
        amount = str(total) if subscriber.provider == "stars" else f"{total / 100:.2f}"
        self.world.gateway("POST", f"/v1/orders/{order}/refund", {"amount": amount, "reason": "asked for it"})

    def latest_payment(self, subscriber):
        """Its ID at the provider."""
        paid = "select provider_object_id from billing.payments where order_id = %s and state = 'succeeded'"
        return self.world.sql(paid, self.periods(subscriber)[-1][0])[0][0]

    # ---- what we and the providers have recorded -------------------------------------------------
    def state(self, subscriber):
        columns = "state cancel_reason renews_at paid_until grace_ends_at unpaid_order_id cancelled_at".split()
        row = self.world.sql(
            f"select {', '.join(columns)} from billing.v_subscriptions where subscription_id = %s", subscriber.order
        )
        return collections.namedtuple("State", columns)(*row[0])

    def periods(self, subscriber):
        """(order, total, begins_at, ends_at) of each period that was paid."""
        paid = "select order_id, total, begins_at, ends_at from billing.orders where subscription_id = %s and paid_at is not null"
        return self.world.sql(f"{paid} order by period", subscriber.order)

    def has_access(self, subscriber):
        entitled = "select from access.v_entitlements where user_id = %s and now() between since and coalesce(until, 'infinity')"
        return bool(self.world.sql(entitled, subscriber.user_id))

    def star_transactions(self):
        out = []
        while True:
            path = f"/bot{BOT_TOKEN}/getStarTransactions?offset={len(out)}"
            page = eventually(
                60,
                "Telegram lists its transactions",
                lambda: call(self.world.sandbox_url, "GET", path)[1].get("result"),
            )
            if not page["transactions"]:
                return out
            out += page["transactions"]

    def provider_payments(self):
        """Every attempt to take money, by the providers' records: {ID: (currency, paid, refunded, time)} in minor units."""
        out = {}
        for p in self.world.control("GET", "/payments")["payments"]:
            paid, refunded = (round(float(p[name]) * 100) if p["paid_at"] else 0 for name in ("amount", "returned"))
            at = datetime.datetime.fromisoformat(p["created_at"])
            out[p.get("payment_intent") or p["payment"]] = (p["currency"], paid, refunded, at)
        for one in self.star_transactions():
            if "source" in one:
                out[one["id"]] = (
                    "XTR",
                    one["amount"],
                    0,
                    datetime.datetime.fromtimestamp(one["date"], datetime.timezone.utc),
                )
            else:
                out[one["id"]] = (*out[one["id"]][:2], one["amount"], out[one["id"]][3])
        return out

    def reconcile(self):
        began = self.now()
        behind = "select from billing.provider_accounts where coalesce(reconciled_until < %s, true)"

        def is_done():  # a call that fails postpones its account by an hour, so we ask again
            is_behind = self.world.sql(behind, began)
            if is_behind:
                self.visit(AUTHOR).send("/admin/sales/payment-methods", "/admin/sales/reconciliation")
            return not is_behind

        eventually(180, "all accounts are reconciled", is_done, every=0.7)
        self.settle()

    def assert_ledgers_agree(self):
        self.reconcile()
        theirs = {payment: row[:3] for payment, row in self.provider_payments().items() if row[1]}
        ours = self.world.sql(
            """select provider_object_id, currency, amount, (select coalesce(sum(amount), 0)::bigint from billing.refunds r
                where r.payment_id = p.payment_id and state = 'returned') from billing.payments p where state = 'succeeded'
                and account_id not in (select account_id from billing.provider_accounts where provider = 'transfer')"""
        )
        assert {row[0]: row[1:] for row in ours} == theirs
        balances = collections.Counter()
        for currency, paid, refunded in theirs.values():
            balances[currency] += paid - refunded
        booked = """select currency, sum(amount)::bigint from billing.ledger
            where account = 'provider' and transaction_key similar to '%/(received|returned)' group by 1"""
        assert dict(self.world.sql(booked)) == dict(balances)
        assert self.world.sql("select sum(amount) from billing.ledger where account = 'buyer'")[0][0] == 0
        assert self.world.sql("select kind, provider_object_id from billing.discrepancies") == []
        assert self.world.sql("select description from billing.ledger_errors") == []
        self.world.assert_no_dead_letters()

    # ---- backups ---------------------------------------------------------------------------------
    def _copy_database(self, source, target):
        self.kill_daemons()
        self.world.stop_queue_keeper()
        self.world.disconnect()
        with self.world.connect_to_server("postgres") as db, db.cursor() as server:
            server.execute("select pg_terminate_backend(pid) from pg_stat_activity where datname = %s", [source])
            server.execute(f'drop database if exists "{target}" with (force)')
            server.execute(f'create database "{target}" template "{source}" strategy file_copy')
        self.world.keep_queues(self.world.amqp_url)

    def back_up(self):
        self._copy_database(self.world.database, "backup")
        self.start_daemons()

    def restore(self, is_database_readable):
        """`deploy/package/backup` repeats the cancellations only if it can still read them."""
        cancelled = "select subscription_id, cancel_reason, period from billing.subscriptions where cancel_reason <> 'payment_failed'"
        lost = self.world.sql(cancelled) if is_database_readable else []
        self._copy_database("backup", self.world.database)
        for row in lost:
            self.world.sql("select billing.cancel_after_restore(%s, %s, %s)", *row)
        self.start_daemons()
