"""Judges the year by the model, the providers' records, the buyers' chats, the channel's members and the video player.
Billing is asked only which subscription a payment belongs to."""
import collections
import datetime

from support import channels
from support.renewal_year.model import STAR_PERIOD
from support.renewals import DAY, HOUR, PRICES

STEP = 2 * DAY  # of the clock
TOLERANCE = 30 * HOUR  # of a date, because a late reminder delays its charge by a day
GRACE = 3 * DAY
# A charge that is on its way cannot be stopped. It has to be refunded instead.
MAX_CHARGE_TRANSIT = datetime.timedelta(seconds=1)

CHARGED_ONCE = "every due, usable period is charged exactly once"
NOTHING_KEPT = "no money is kept for a period that was unusable at its charge"
HAS_ACCESS = "a payer has access unless staff locked or banned them"
ENDS_OPENLY = "no subscription ends without a decision or a failed payment that its buyer was told of"


class Oracle:
    def __init__(self, shop, model):
        self.shop, self.model = shop, model
        self.kept = {}  # the payments that are judged -> how much of each the seller has earned
        self.counts = collections.Counter()  # (outcome, provider)

    def judge(self, *concerned):
        """Call this when nothing is under way, and before the next change. Without arguments it looks at everybody."""
        self._judge_payments()
        members = channels.members_of(self.shop, self.shop.chat)
        for subscription in [
            sibling for subscription in concerned for sibling in self.model.of_person(subscription.person)
        ] or self.model.subscriptions:
            if not subscription.has_ended:
                self._judge_schedule(subscription)
            self._judge_access(subscription, members)

    # ---- money -----------------------------------------------------------------------------------
    def _judge_payments(self):
        owners = "select provider_object_id, subscription_id from billing.payments join billing.orders using (order_id)"
        payments, owners = self.shop.provider_payments(), dict(self.shop.world.sql(owners))
        subscriptions = {subscription.order: subscription for subscription in self.model.subscriptions}
        for payment, (_, paid, refunded, at) in payments.items():
            subscription = subscriptions.get(owners.get(payment))
            if payment not in self.kept:
                assert payment in owners, f"only the provider knows the attempt {payment}"
                if subscription and subscription.provider != "stars":
                    sent_at = at - MAX_CHARGE_TRANSIT if subscription.was_changed_during_charge else at
                    assert sent_at <= (
                        subscription.decided_at or at
                    ), f"{subscription} was charged after its cancellation"
                self.kept[payment] = (
                    paid
                    if not subscription or paid and self._is_earned(subscription, payment, paid, refunded, at)
                    else 0
                )
            earned = 0 if payment in self.model.refunded else self.kept[payment]
            assert paid - refunded <= earned, f"{NOTHING_KEPT}: {subscription} paid {payment} at {at}"
            assert paid - refunded == earned, f"{CHARGED_ONCE}: {subscription} got {payment} of {at} back"

    def _is_earned(self, subscription, payment, paid, refunded, at):
        assert paid == PRICES[subscription.provider][1], f"{subscription} paid {paid}, which is not the agreed price"
        if (
            subscription.has_ended or subscription.decision and (at > subscription.decided_at or refunded)
        ):  # a cancellation may overtake a charge
            return False
        if not subscription.is_paying_by_hand:
            assert (
                at > subscription.due_at - TOLERANCE
            ), f"{CHARGED_ONCE}: {subscription} is due at {subscription.due_at}, and paid at {at}"
            subscription.renewals += 1
        subscription.charged_at, subscription.failure_told_at = at, None
        if not self.model.is_usable(subscription):
            subscription.was_due_while_archived |= subscription.goods <= self.model.archived
            subscription.refunded_until = at + STAR_PERIOD
            self.counts["unusable period refunded", subscription.provider] += 1
            return False
        if subscription.provider != "stars" and not subscription.is_paying_by_hand:
            reminders = self._told(subscription, "renews soon", since=at - 24 * DAY)
            assert any(
                at - told > 23 * HOUR for told, _ in reminders
            ), f"{subscription} was charged without a day's notice"
        if subscription.provider == "yookassa":
            payer = self.shop.world.control("GET", f"/payments/{payment}")["payer"]
            assert payer == subscription.email, f"the receipt for {subscription} went to {payer}"
        subscription.postpone_to(subscription.refunded_until or subscription.anchor)
        subscription.added_at |= dict.fromkeys(subscription.next_goods - subscription.goods, subscription.paid_until)
        subscription.periods, subscription.goods = subscription.periods + 1, subscription.next_goods
        subscription.is_paying_by_hand = subscription.is_held = subscription.was_due_while_archived = False
        self.counts["period paid", subscription.provider] += 1
        return True

    # ---- dates and endings -----------------------------------------------------------------------
    def _told(self, subscription, words, since=None):
        """(time, text) of the bot's messages about this subscription."""
        chat = [
            (datetime.datetime.fromtimestamp(m["date"], datetime.timezone.utc), m.get("text", ""))
            for m in subscription.phone.messages()
        ]
        return [
            (at, text)
            for at, text in chat
            if f"“{subscription.title}”" in text and words in text and at >= (since or at)
        ]

    def _await_message(self, subscription, words, since=None):
        return self.shop.hurry(
            f"{ENDS_OPENLY}: {subscription} is told “{words}”", lambda: self._told(subscription, words, since)
        )

    def _judge_schedule(self, subscription):
        now, model = self.shop.now(), self.model
        is_near = now > subscription.due_at - TOLERANCE
        subscription.was_due_while_archived |= is_near and subscription.goods <= model.archived
        if subscription.decision:
            self._await_message(subscription, "is cancelled")
        if (is_near or subscription.decision or subscription.was_due_while_archived) and (
            told := self._told(subscription, "is cancelled")
        ):
            return self._judge_ending(subscription, *told[0])
        overdue = now - max(subscription.due_at, subscription.excused_until or subscription.due_at)
        if not model.is_usable(subscription) and (subscription.provider != "stars" or subscription.is_declined):
            subscription.failure_told_at = None
            if now > subscription.due_at + TOLERANCE and not subscription.is_held:
                subscription.is_held, subscription.renewals = True, subscription.renewals + 1
                self.counts["unusable period not charged", subscription.provider] += 1
        elif model.can_be_charged(subscription):
            assert overdue < TOLERANCE, f"{CHARGED_ONCE}: {subscription} was due at {subscription.due_at}"
        elif is_near:
            assert overdue < 6 * STEP, f"the grace of {subscription} never ends"
            read = self._await_message if overdue > STEP + TOLERANCE else self._told
            if told := read(subscription, "We could not renew", subscription.due_at - TOLERANCE):
                subscription.failure_told_at = told[0][0]

    def _judge_ending(self, subscription, at, text):
        if subscription.decision:
            is_justified = subscription.decision in text
        elif "no longer offers" in text:
            is_justified = subscription.was_due_while_archived
        else:
            is_justified = (
                "payment in time" in text
                and subscription.failure_told_at
                and at - subscription.failure_told_at > GRACE - HOUR
            )
            is_justified = is_justified and not self.model.can_be_charged(subscription)
        assert is_justified, f"{ENDS_OPENLY}: {subscription} was told: {text}"
        subscription.has_ended, subscription.decided_at = True, subscription.decided_at or at
        self.counts["subscription ended", subscription.provider] += 1

    # ---- access ----------------------------------------------------------------------------------
    def _judge_access(self, subscription, members):
        shop = self.shop
        is_payer = (
            shop.now() < subscription.paid_until - TOLERANCE
            or subscription.is_live
            and self.model.is_usable(subscription)
        )
        begun = subscription.goods - {part for part, at in subscription.added_at.items() if shop.now() < at + TOLERANCE}
        for part in sorted((subscription.person.owned | (begun if is_payer else set())) - subscription.person.blocked):
            if part != "channel":
                shop.hurry(
                    f"{HAS_ACCESS}: {subscription} watches the {part}", lambda: shop.can_watch(subscription, part)
                )
            elif (
                subscription.phone.id not in members and part not in self.model.paused
            ):  # the bot needs its rights to admit
                shop.hurry(
                    f"{HAS_ACCESS}: {subscription} enters the channel", lambda: shop.can_enter_channel(subscription)
                )
        assert (
            "channel" not in subscription.person.blocked or subscription.phone.id not in members
        ), f"the ban of {subscription} does not hold"

    def judge_end_of_year(self):
        """Those who still subscribe were never told otherwise, and those who left long ago have no access."""
        long_ago, members = self.shop.now() - 35 * DAY, channels.members_of(self.shop, self.shop.chat)
        for subscription in self.model.subscriptions:
            assert subscription.has_ended == bool(
                self._told(subscription, "is cancelled")
            ), f"{ENDS_OPENLY}: {subscription}"
            theirs = self.model.of_person(subscription.person)
            if not subscription.person.owned and all(
                sibling.has_ended and max(sibling.decided_at, sibling.paid_until) < long_ago for sibling in theirs
            ):
                for part in subscription.goods:
                    has_access = (
                        subscription.phone.id in members
                        if part == "channel"
                        else self.shop.can_watch(subscription, part)
                    )
                    assert not has_access, f"{subscription} has ended, and still has the {part}"
