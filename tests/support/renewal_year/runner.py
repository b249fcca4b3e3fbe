"""Lets a year pass. After each step of the clock the oracle judges, and then people make their changes."""
import collections
import inspect
import random
import time

from support.renewal_year import changes
from support.renewal_year.model import ALL_GOODS, Model, Person, Subscription
from support.renewal_year.oracle import GRACE, STEP, TOLERANCE, Oracle
from support.renewals import DAY, HOUR, PRICES
from support.world import wait

CALL_FAULTS = ("status_500", "drop", "drop_after", "truncated", "bad_gateway_html")
WEBHOOK_FAULTS = ("webhook_doubled", "webhook_lost", "webhook_reordered")
# Days of the year. The backup and the outage begin just before the first subscribers renew.
BACKUP_DAY, OUTAGE_DAY, LAST_DRAWN_DAY = 116, 236, 270


class Year:
    def __init__(self, shop, seed, size):
        """Each change happens `size` times for each of its providers."""
        self.shop, self.size, self.rng = shop, size, random.Random(seed)
        self.model = Model()
        self.oracle = Oracle(shop, self.model)
        self.start = shop.now().replace(year=shop.now().year + 1, month=1, day=10, hour=9, minute=0, second=0)
        self.day, self._began = 0, time.monotonic()
        self.planned = [
            (self.rng.randrange(LAST_DRAWN_DAY), change, providers)
            for change in changes.CHANGES * size
            for providers in ([change.providers] if change.is_shared else [[one] for one in change.providers])
        ]
        self.running = []  # (change, its subscriptions, its generator)
        self.when_due = []  # (subscription, the change that races with its charge)
        self.counts = collections.Counter()  # (change, provider)

    def log(self, text):
        print(
            f"{time.monotonic() - self._began:4.0f} s, day {self.day}, {self.shop.now():%d %b %H:%M}: {text}",
            flush=True,
        )

    def run(self):
        self.shop.jump_to(self.start)
        for goods in ALL_GOODS * self.size:
            for provider in PRICES:
                self.subscribe(provider, goods)
        self.oracle.judge()
        self._inject_faults()
        disasters = [(BACKUP_DAY, self._restore_backup), (OUTAGE_DAY, self._outage)]
        while self.day < 366 or self.planned or self.running:
            assert self.day < 600, f"changes that never end: {self.planned} {self.running}"
            self._step()
            self._make_changes()
            if disasters and self.day >= disasters[0][0]:
                disasters.pop(0)[1]()
                self.shop.assert_ledgers_agree()
        self.shop.assert_ledgers_agree()
        self.oracle.judge()
        self.oracle.judge_end_of_year()
        self.log("the year is over")

    # ---- people ----------------------------------------------------------------------------------
    def subscribe(self, provider, goods, buyer=None, person=None):
        shop, title = self.shop, f"Club {len(self.model.subscriptions) + 1}"
        buyer = buyer or shop.add_buyer(provider)
        subscription = Subscription(
            provider, buyer.email, buyer.user_id, buyer.phone, person=person or Person(), title=title,
            product=shop.sell(title, goods), goods=goods, offered=goods, account=self.model.accounts[provider],
            anchor=shop.now(), is_paying_by_hand=True,
        )  # fmt: skip
        subscription.order = shop.order(subscription, subscription.product, renews="on")
        shop.pay(subscription, subscription.order)
        shop.wait_until_paid(subscription.order)
        self.model.subscriptions.append(subscription)
        self.log(f"{subscription} begins as {subscription.order}")
        return subscription

    def note_decision(self, subscription, explanation):
        subscription.decision, subscription.decided_at = explanation, self.shop.now()

    def _choose(self, change, provider):
        """A subscription that suits the change, or a new one. Some get a second change while their first one lasts."""
        may_overlap = self.day < LAST_DRAWN_DAY and self.rng.random() < 0.5
        busy = [
            subscription
            for one, theirs, _ in self.running
            if one.is_shared or not may_overlap
            for subscription in theirs
        ]
        suitable = [
            subscription
            for subscription in self.model.live(provider)
            if subscription.goods in change.goods
            and subscription not in busy
            and (change.in_trouble or self.model.is_untroubled(subscription))
        ]
        if suitable:
            return self.rng.choice(suitable)
        new = self.subscribe(provider, self.rng.choice(list(filter(self.model.is_on_sale, change.goods))))
        self._judge(new)
        return new

    def _begin(self, change, providers):
        subscriptions = [self._choose(change, provider) for provider in providers]
        self.log(f"{change.__name__}: {', '.join(map(str, subscriptions))}")
        self._continue(change, subscriptions, change(self, *subscriptions))
        for subscription in subscriptions:
            subscription.person.players.clear()  # the site must still lead them to the video
        self._judge(*([] if change.is_shared else subscriptions))

    def _continue(self, change, subscriptions, outcome):
        if inspect.isgenerator(outcome):
            try:
                next(outcome)
                return self.running.append((change, subscriptions, outcome))
            except StopIteration as end:
                outcome = end.value
                self.log(f"{change.__name__} is over: {', '.join(map(str, subscriptions))}")
        providers = [subscription.provider for subscription in subscriptions]
        if outcome is False:
            self.planned.append((self.day, change, providers))
        else:
            self.counts.update((change.__name__, provider) for provider in providers)

    def _make_changes(self):
        model = self.model
        unusable, obstacles = [
            subscription for subscription in model.live() if not model.is_usable(subscription)
        ], model.paused | model.archived
        running, self.running = self.running, []
        for one in running:
            self._continue(*one)
        resumed = [subscription for subscription in unusable if model.is_usable(subscription)]
        if resumed or obstacles != model.paused | model.archived:
            self._resume(resumed)
        for subscription in model.live():
            if (
                subscription.failure_told_at
                and subscription.pays_when_asked
                and not model.can_be_charged(subscription)
                and model.is_usable(subscription)
            ):
                self._pay_by_hand(subscription)
        for plan in list(self.planned):
            day, change, providers = plan
            if day <= self.day and any(map(model.is_on_sale, change.goods)):
                self.planned.remove(plan)
                self._begin(change, providers)

    def _resume(self, subscriptions):
        """Billing has an hour to notice that they are usable again, and then gives a day's notice of the charge."""
        self.shop.settle()
        self.shop.skip(HOUR)
        for subscription in subscriptions:
            subscription.excused_until = self.shop.now()
            if subscription.provider != "stars" or subscription.is_held:
                subscription.postpone_to(self.shop.now() + DAY)
        self._judge()

    def _pay_by_hand(self, subscription):
        self.log(f"{subscription} pays by hand")
        self.shop.pay_by_hand(subscription)
        self.shop.decline(subscription, "")
        subscription.is_paying_by_hand, subscription.is_declined, subscription.account = (
            True,
            False,
            self.model.accounts[subscription.provider],
        )
        subscription.renewals += 1
        self._judge(subscription)

    # ---- time ------------------------------------------------------------------------------------
    def _judge(self, *concerned):
        self.shop.settle()
        self.oracle.judge(*concerned)

    def _move_clock(self):
        """Goes to the next step, and past the charges that Telegram makes on that day."""
        self.day += STEP.days
        moment = self.start + self.day * DAY
        charges = [
            subscription.due_at for subscription in self.model.live("stars") if subscription.due_at < moment + DAY
        ]
        self.shop.jump_to(max([moment, *charges]) + HOUR / 60)
        self.shop.renew_at_telegram()

    def _is_quiet(self, day):
        """Whether no reminder or charge is due by then."""
        awaited = [
            subscription.due_at
            for subscription in self.model.live()
            if not subscription.is_held or self.model.is_usable(subscription)
        ]
        return bool(awaited) and self.start + day * DAY < min(awaited) - STEP - TOLERANCE

    def _step(self):
        shop = self.shop
        while self._is_quiet(self.day + STEP.days) and self.rng.random() < 0.85:  # some changes come in mid-period
            self.day += STEP.days
        self._move_clock()
        shop.wake("billing", "telegram-bot")
        due = [
            subscription
            for subscription in self.model.live()
            if subscription.due_at < shop.now() + HOUR and not subscription.is_held
        ]
        for subscription, change in list(self.when_due):
            if subscription in due and self.model.is_untroubled(subscription):
                self.when_due.remove((subscription, change))
                subscription.was_changed_during_charge = True
                change(self, subscription)
        daemon, delay = self.rng.choice(("billing", "billing", "telegram-bot")), self.rng.uniform(0, 0.2)
        if self.rng.random() < 0.1 * len(due):
            wait(delay)
            shop.world.kill_and_restart(daemon)
            shop.world.wait_ready(daemon)
        self._judge()

    # ---- failures --------------------------------------------------------------------------------
    def _inject_faults(self):
        def inject(**fault):
            self.shop.world.control("POST", "/faults", {**fault, "seed": self.rng.randrange(1, 1 << 30)})

        for target in changes.CARDS:
            for kind in CALL_FAULTS + WEBHOOK_FAULTS:
                inject(target=target, kind=kind, share=0.1 if kind in WEBHOOK_FAULTS else 0.02)
        for method in ("refundStarPayment", "editUserStarSubscription"):
            inject(target="telegram", kind="drop_after", share=0.2, path=method)

    def _restore_backup(self):
        """The restore loses several renewals, and a cancellation and a refund at each provider."""
        lost = []
        for change in (changes.cancel, changes.refund):
            for provider in PRICES:
                while (subscription := self._choose(change, provider)) in [chosen for _, chosen in lost]:
                    self._judge(self.subscribe(provider, changes.LESSON))
                lost.append((change, subscription))
        self.log(f"a backup, after which these end: {', '.join(str(subscription) for _, subscription in lost)}")
        self.shop.back_up()
        ends = self._paid_ends()
        for change, subscription in lost:
            change(self, subscription)
        self._judge()
        for _ in range(3):
            self._step()
        self.log("the backup is restored")
        self.shop.restore(is_database_readable=True)
        self.shop.settle()
        self.shop.reconcile()
        self._recover(ends)

    def _outage(self):
        self.log("everything is down for eight days")
        self.shop.kill_daemons()
        for _ in range(4):
            self._move_clock()
        self.shop.start_daemons()
        self._recover(self._paid_ends())

    def _paid_ends(self):
        return [
            (subscription, subscription.paid_until, subscription.charged_at)
            for subscription in self.model.live()
            if not subscription.is_held and self.model.is_usable(subscription)
        ]

    def _recover(self, ends):
        """`ends` are as billing knows them. It makes up for the time since their grace has run out."""
        start = self.shop.now() - GRACE
        for subscription, end, charged_at in ends:
            if subscription.is_live and end < start and subscription.anchor < start:
                subscription.anchor, subscription.periods = start, int(subscription.charged_at != charged_at)
        for subscription in self.model.live():
            subscription.excused_until = self.shop.now()
        self._judge()
