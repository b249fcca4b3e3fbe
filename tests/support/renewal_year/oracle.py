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
        for s in [t for s in concerned for t in self.model.of_person(s.person)] or self.model.subscriptions:
            if not s.has_ended:
                self._judge_schedule(s)
            self._judge_access(s, members)

    # ---- money -----------------------------------------------------------------------------------
    def _judge_payments(self):
        owners = "select provider_object_id, subscription_id from billing.payments join billing.orders using (order_id)"
        payments, owners = self.shop.provider_payments(), dict(self.shop.world.sql(owners))
        subscriptions = {s.order: s for s in self.model.subscriptions}
        for payment, (_, paid, refunded, at) in payments.items():
            s = subscriptions.get(owners.get(payment))
            if payment not in self.kept:
                assert payment in owners, f"only the provider knows the attempt {payment}"
                if s and s.provider != "stars":
                    sent_at = at - MAX_CHARGE_TRANSIT if s.was_changed_during_charge else at
                    assert sent_at <= (s.decided_at or at), f"{s} was charged after its cancellation"
                self.kept[payment] = paid if not s or paid and self._is_earned(s, payment, paid, refunded, at) else 0
            earned = 0 if payment in self.model.refunded else self.kept[payment]
            assert paid - refunded <= earned, f"{NOTHING_KEPT}: {s} paid {payment} at {at}"
            assert paid - refunded == earned, f"{CHARGED_ONCE}: {s} got {payment} of {at} back"

    def _is_earned(self, s, payment, paid, refunded, at):
        assert paid == PRICES[s.provider][1], f"{s} paid {paid}, which is not the agreed price"
        if s.has_ended or s.decision and (at > s.decided_at or refunded):  # a cancellation may overtake a charge
            return False
        if not s.is_paying_by_hand:
            assert at > s.due_at - TOLERANCE, f"{CHARGED_ONCE}: {s} is due at {s.due_at}, and paid at {at}"
            s.renewals += 1
        s.charged_at, s.failure_told_at = at, None
        if not self.model.is_usable(s):
            s.was_due_while_archived |= s.goods <= self.model.archived
            s.refunded_until = at + STAR_PERIOD
            self.counts["unusable period refunded", s.provider] += 1
            return False
        if s.provider != "stars" and not s.is_paying_by_hand:
            reminders = self._told(s, "renews soon", since=at - 24 * DAY)
            assert any(at - told > 23 * HOUR for told, _ in reminders), f"{s} was charged without a day's notice"
        if s.provider == "yookassa":
            payer = self.shop.world.control("GET", f"/payments/{payment}")["payer"]
            assert payer == s.email, f"the receipt for {s} went to {payer}"
        s.postpone_to(s.refunded_until or s.anchor)
        s.added_at |= dict.fromkeys(s.next_goods - s.goods, s.paid_until)
        s.periods, s.goods = s.periods + 1, s.next_goods
        s.is_paying_by_hand = s.is_held = s.was_due_while_archived = False
        self.counts["period paid", s.provider] += 1
        return True

    # ---- dates and endings -----------------------------------------------------------------------
    def _told(self, s, words, since=None):
        """(time, text) of the bot's messages about this subscription."""
        chat = [
            (datetime.datetime.fromtimestamp(m["date"], datetime.timezone.utc), m.get("text", ""))
            for m in s.phone.messages()
        ]
        return [(at, text) for at, text in chat if f"“{s.title}”" in text and words in text and at >= (since or at)]

    def _await_message(self, s, words, since=None):
        return self.shop.hurry(f"{ENDS_OPENLY}: {s} is told “{words}”", lambda: self._told(s, words, since))

    def _judge_schedule(self, s):
        now, model = self.shop.now(), self.model
        is_near = now > s.due_at - TOLERANCE
        s.was_due_while_archived |= is_near and s.goods <= model.archived
        if s.decision:
            self._await_message(s, "is cancelled")
        if (is_near or s.decision or s.was_due_while_archived) and (told := self._told(s, "is cancelled")):
            return self._judge_ending(s, *told[0])
        overdue = now - max(s.due_at, s.excused_until or s.due_at)
        if not model.is_usable(s) and (s.provider != "stars" or s.is_declined):
            s.failure_told_at = None
            if now > s.due_at + TOLERANCE and not s.is_held:
                s.is_held, s.renewals = True, s.renewals + 1
                self.counts["unusable period not charged", s.provider] += 1
        elif model.can_be_charged(s):
            assert overdue < TOLERANCE, f"{CHARGED_ONCE}: {s} was due at {s.due_at}"
        elif is_near:
            assert overdue < 6 * STEP, f"the grace of {s} never ends"
            read = self._await_message if overdue > STEP + TOLERANCE else self._told
            if told := read(s, "We could not renew", s.due_at - TOLERANCE):
                s.failure_told_at = told[0][0]

    def _judge_ending(self, s, at, text):
        if s.decision:
            is_justified = s.decision in text
        elif "no longer offers" in text:
            is_justified = s.was_due_while_archived
        else:
            is_justified = "payment in time" in text and s.failure_told_at and at - s.failure_told_at > GRACE - HOUR
            is_justified = is_justified and not self.model.can_be_charged(s)
        assert is_justified, f"{ENDS_OPENLY}: {s} was told: {text}"
        s.has_ended, s.decided_at = True, s.decided_at or at
        self.counts["subscription ended", s.provider] += 1

    # ---- access ----------------------------------------------------------------------------------
    def _judge_access(self, s, members):
        shop = self.shop
        is_payer = shop.now() < s.paid_until - TOLERANCE or s.is_live and self.model.is_usable(s)
        begun = s.goods - {part for part, at in s.added_at.items() if shop.now() < at + TOLERANCE}
        for part in sorted((s.person.owned | (begun if is_payer else set())) - s.person.blocked):
            if part != "channel":
                shop.hurry(f"{HAS_ACCESS}: {s} watches the {part}", lambda: shop.can_watch(s, part))
            elif s.phone.id not in members and part not in self.model.paused:  # the bot needs its rights to admit
                shop.hurry(f"{HAS_ACCESS}: {s} enters the channel", lambda: shop.can_enter_channel(s))
        assert "channel" not in s.person.blocked or s.phone.id not in members, f"the ban of {s} does not hold"

    def judge_end_of_year(self):
        """Those who still subscribe were never told otherwise, and those who left long ago have no access."""
        long_ago, members = self.shop.now() - 35 * DAY, channels.members_of(self.shop, self.shop.chat)
        for s in self.model.subscriptions:
            assert s.has_ended == bool(self._told(s, "is cancelled")), f"{ENDS_OPENLY}: {s}"
            theirs = self.model.of_person(s.person)
            if not s.person.owned and all(t.has_ended and max(t.decided_at, t.paid_until) < long_ago for t in theirs):
                for part in s.goods:
                    has_access = s.phone.id in members if part == "channel" else self.shop.can_watch(s, part)
                    assert not has_access, f"{s} has ended, and still has the {part}"
