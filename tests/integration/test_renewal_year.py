"""A year of 200 subscribers at YooKassa, Stripe and Telegram. Daemons are killed, responses are lost, webhooks are
repeated, a backup is restored, and everything is down for a week. Each due period with a working payment method is paid
exactly once, billing starts no charge after a cancellation, and the ledger equals the providers'.

The seed is printed; FAULT_SEED repeats it."""
import collections
import datetime
import os
import random
import time

import pytest

from support.renewals import DAY, HOUR, PRICES, renewal_shop
from support.world import eventually, wait

pytestmark = pytest.mark.long("renewals")

SUBSCRIBERS = int(os.environ.get("SUBSCRIBERS", 200))
CALL_FAULTS = ("status_500", "drop", "drop_after", "truncated", "bad_gateway_html")
WEBHOOK_FAULTS = ("webhook_doubled", "webhook_lost", "webhook_reordered")
# What happens to a subscriber, and the share of those with each provider to whom it happens. The others stay.
FATES = {
    "cancels": 0.12,
    "cancels_during_the_charge": 0.06,
    "is_cancelled_by_the_seller": 0.04,
    "is_refunded": 0.06,
    "is_refunded_or_disputes_at_the_provider": 0.06,
    "is_short_of_money_for_a_day": 0.12,
    "pays_by_hand": 0.08,
    "never_pays_again": 0.06,
}
BACKUP_MONTH, OUTAGE_MONTH = 4, 8

seed = int(os.environ.get("FAULT_SEED", time.time_ns() % 1_000_000))
rng = random.Random(seed)


class Year:
    def __init__(self, shop):
        self.shop, self.world = shop, shop.world
        self.fates = {}  # first order -> (fate, the renewal that it concerns, counted from 1)
        self.last_periods = {}  # first order -> the periods that the subscriber may have paid when it was cancelled
        self.cancelled_at = {}  # first order -> when the test had cancelled it
        self.reminded = collections.defaultdict(set)  # user -> when each reminder was requested
        self.start = datetime.datetime(shop.now().year + 1, 1, 10, 9, tzinfo=datetime.timezone.utc)
        self.everybody = []

    def month(self, n):
        """The first day on which cards are charged for the n-th time. Telegram's 30 days are up to five days earlier."""
        return self.start.replace(year=self.start.year + n // 12, month=1 + n % 12)

    def sign_up(self):
        for day in range(2):
            self.shop.jump_to(self.start + day * DAY)
            providers = [list(PRICES)[n % len(PRICES)] for n in range(day, SUBSCRIBERS, 2)]
            for provider in providers:
                self.everybody.append(self.shop.subscribe(provider))
        months = [n for n in range(1, 12) if n not in (BACKUP_MONTH, OUTAGE_MONTH)]
        for provider in PRICES:
            theirs = [who for who in self.everybody if who.provider == provider]
            fates = [fate for fate, share in FATES.items() for _ in range(max(1, round(share * len(theirs))))]
            for who, fate in zip(rng.sample(theirs, len(fates)), fates):
                self.fates[who.order] = (fate, rng.choice(months))

    def inject_faults(self):
        for target in ("yookassa", "stripe"):
            for kind in CALL_FAULTS + WEBHOOK_FAULTS:
                share = 0.1 if kind in WEBHOOK_FAULTS else 0.04
                self.world.control("POST", "/faults", {"target": target, "kind": kind, "share": share, "seed": seed})
        for method in ("refundStarPayment", "editUserStarSubscription"):
            self.world.control(
                "POST", "/faults", {"target": "telegram", "kind": "drop_after", "share": 0.2, "path": method}
            )

    def with_fate(self, month, *fates):
        return [who for who in self.everybody if self.fates.get(who.order) in [(fate, month) for fate in fates]]

    def staying(self, provider):
        return [who for who in self.everybody if who.provider == provider and who.order not in self.fates]

    def note_cancellation(self, who, *periods):
        eventually(120, "it is cancelled", lambda: self.shop.state(who).state == "cancelled" or self.shop.reconcile())
        self.cancelled_at[who.order], self.last_periods[who.order] = self.shop.now(), periods

    def before_renewal(self, n):
        """Everybody who is still there has paid n periods."""
        shop = self.shop
        for who in self.with_fate(n, "cancels"):
            shop.cancel_on_site(who)
            self.note_cancellation(who, n)
        for who in self.with_fate(n, "is_cancelled_by_the_seller"):
            shop.cancel_as_seller(who)
            self.note_cancellation(who, n)
        for who in self.with_fate(n, "is_refunded", "is_refunded_or_disputes_at_the_provider"):
            if self.fates[who.order][0] == "is_refunded" or who.provider == "stars":
                shop.refund(who)
            else:
                how = "dispute" if who.provider == "stripe" and rng.random() < 0.5 else "refund"
                self.world.control("POST", f"/payments/{shop.latest_payment(who)}/{how}", {})
            self.note_cancellation(who, n)
        for who in self.with_fate(n, "is_short_of_money_for_a_day", "pays_by_hand", "never_pays_again"):
            shop.decline(who, "insufficient_funds")
        shop.settle()

    def during_renewal(self, n):
        """Runs while billing works on what has just become due."""
        shop = self.shop
        for who in self.with_fate(n, "cancels_during_the_charge"):
            state = shop.state(who)
            if state.state != "cancelled" and (state.renews_at <= shop.now() or len(shop.periods(who)) > n):
                shop.cancel_on_site(who)
                self.last_periods[who.order] = (n, n + 1)
        if self.world.sql("select from billing.subscriptions where renews_at <= now() and state <> 'cancelled'"):
            for daemon in rng.sample(("billing", "billing", "telegram-bot"), rng.choice((0, 1, 1, 2))):
                wait(rng.uniform(0, 2))
                self.world.kill_and_restart(daemon)
                self.world.wait_ready(daemon)
        shop.settle()
        self.note_reminders()
        for who in self.with_fate(n, "is_short_of_money_for_a_day", "pays_by_hand"):
            if shop.state(who).state == "past_due":
                assert shop.has_access(who)
                if who.provider == "stars" or self.fates[who.order][0] == "pays_by_hand":  # Telegram does not retry
                    shop.pay_by_hand(who)
                shop.decline(who, "")

    def note_reminders(self):
        for user, at in self.world.sql(
            "select user_id, enqueued_at from telegram.notification_requests where deduplication_key like '%/reminder/%'"
        ):
            self.reminded[user].add(at)

    def renew(self, n):
        shop = self.shop
        if n == BACKUP_MONTH:
            shop.back_up()
            for provider in PRICES:
                cancels, refunded = self.staying(provider)[:2]
                self.fates.update({cancels.order: ("cancels", n), refunded.order: ("is_refunded", n)})
        self.before_renewal(n)
        if n == OUTAGE_MONTH:
            shop.run_until(self.month(n) - 5 * DAY, lambda: self.during_renewal(n))
            shop.kill_daemons()
            for _ in range(7):
                shop.jump_to(shop.now() + DAY)
                shop.renew_at_telegram()
            shop.start_daemons()
            shop.settle()
            self.note_reminders()
        shop.run_until(self.month(n) + 6 * DAY, lambda: self.during_renewal(n))
        if n == BACKUP_MONTH:
            shop.restore(is_database_readable=True)
            shop.settle()
            shop.run_until(shop.now() + 2 * DAY)
        for who in self.with_fate(n, "never_pays_again"):
            assert shop.state(who).cancel_reason == "payment_failed"
            self.note_cancellation(who, n)
        shop.assert_ledgers_agree()

    def assert_each_period_is_paid_once(self):
        shop, at_providers = self.shop, self.shop.provider_payments()
        for who in self.everybody:
            periods, about = shop.periods(who), f"{who.provider} {who.order} {self.fates.get(who.order)}"
            assert len(periods) in self.last_periods.get(who.order, (13,)), about
            assert all(earlier[3] == later[2] for earlier, later in zip(periods, periods[1:])), about
            assert shop.has_access(who) == (who.order not in self.last_periods), about
            payments = self.world.sql(
                """select provider_object_id, charged_method_token is not null, o.state = 'paid' from billing.payments
                    join billing.orders o using (order_id) where subscription_id = %s and provider_object_id is not null""",
                who.order,
            )
            kept = sum(at_providers[payment][1] - at_providers[payment][2] for payment, _, _ in payments)
            orders = "select count(*) from billing.orders where subscription_id = %s and state = 'paid'"
            assert kept == self.world.sql(orders, who.order)[0][0] * PRICES[who.provider][1], about
            for payment, is_ours, _ in payments:
                at = at_providers[payment][3]
                assert at <= self.cancelled_at.get(who.order, at), f"a charge after the cancellation: {about}"
                if is_ours:
                    assert any(23 * HOUR < at - told < 14 * DAY for told in self.reminded[who.user_id]), about
        known = {payment for payment, in self.world.sql("select provider_object_id from billing.payments")}
        assert at_providers.keys() <= known, "an attempt that only the provider knows"


def test_each_due_period_is_paid_exactly_once():
    print(f"FAULT_SEED={seed}", flush=True)
    started_at = time.monotonic()
    with renewal_shop("renewal_year") as shop:
        year = Year(shop)
        year.sign_up()
        year.inject_faults()
        for n in range(1, 13):
            year.renew(n)
            print(f"month {n} after {time.monotonic() - started_at:.0f} s", flush=True)
        year.assert_each_period_is_paid_once()
        payments = [row for row in shop.provider_payments().values() if row[1]]
        print(
            f"{SUBSCRIBERS} subscribers, {len(payments)} payments, {sum(row[2] > 0 for row in payments)} refunds,"
            f" {len(year.last_periods)} cancellations, {shop.world.kills} kills: each due period was paid once"
        )
