"""What people have agreed to and decided. Nothing here is read from billing."""
import calendar
import dataclasses
import datetime

from support.renewals import DAY, Subscriber

STAR_PERIOD = 30 * DAY

# Goods are sets of parts.
LESSON = frozenset({"first lesson"})
WHOLE_COURSE = LESSON | {"second lesson"}
CHANNEL = frozenset({"channel"})
BUNDLE = LESSON | CHANNEL
OTHER_COURSE = frozenset({"other course"})
ALL_GOODS = (LESSON, WHOLE_COURSE, CHANNEL, BUNDLE, OTHER_COURSE)


def months_later(moment, months):
    year, month = divmod(moment.year * 12 + moment.month - 1 + months, 12)
    return moment.replace(year=year, month=month + 1, day=min(moment.day, calendar.monthrange(year, month + 1)[1]))


@dataclasses.dataclass(eq=False)
class Person:
    blocked: frozenset = frozenset()  # the parts that staff have locked, or banned the person from
    owned: frozenset = frozenset()  # for life
    players: dict = dataclasses.field(default_factory=dict)  # part -> the URL that Watch led to


@dataclasses.dataclass(kw_only=True)
class Subscription(Subscriber):
    person: Person
    title: str  # of a product that nobody else buys
    product: str
    goods: frozenset
    offered: frozenset  # what the product holds now
    account: int  # the seller's account at the provider that has saved the card
    anchor: datetime.datetime  # from which `periods` count
    periods: int = 0
    added_at: dict = dataclasses.field(default_factory=dict)  # part -> the beginning of the first period that has it
    charged_at: datetime.datetime = None
    refunded_until: datetime.datetime = None  # the end of the last period whose Stars were returned
    renewals: int = 0  # the dates that have passed with a charge, or rightly without one
    is_declined: bool = False
    pays_when_asked: bool = True
    is_paying_by_hand: bool = False
    is_held: bool = False  # its date has passed while it was unusable
    excused_until: datetime.datetime = None  # no charge could succeed before this
    failure_told_at: datetime.datetime = None
    decision: str = None  # the explanation that the buyer must get
    decided_at: datetime.datetime = None
    was_changed_during_charge: bool = False
    was_due_while_archived: bool = False
    has_ended: bool = False  # and the buyer was told

    def __str__(self):
        return f"{self.title} ({self.provider}, {' + '.join(sorted(self.goods))})"

    @property
    def is_live(self):
        return not self.decision and not self.has_ended

    @property
    def paid_until(self):
        if self.provider == "stars":
            return self.anchor + self.periods * STAR_PERIOD
        return months_later(self.anchor, self.periods)

    @property
    def due_at(self):
        return self.charged_at + STAR_PERIOD if self.provider == "stars" else self.paid_until

    @property
    def next_goods(self):
        """A subscriber gets what the seller adds, and keeps what the seller removes."""
        return self.offered if self.offered > self.goods else self.goods

    def postpone_to(self, moment):
        if moment > self.paid_until:
            self.anchor, self.periods = moment, 0


class Model:
    def __init__(self):
        self.subscriptions = []
        self.paused = self.archived = frozenset()  # parts
        self.accounts = {"yookassa": 0, "stripe": 0, "stars": 0}  # whose keys the seller has saved
        self.refunded = set()  # the payments that somebody has decided to refund

    def live(self, provider=None):
        return [
            subscription
            for subscription in self.subscriptions
            if subscription.is_live and provider in (None, subscription.provider)
        ]

    def of_person(self, person):
        return [subscription for subscription in self.subscriptions if subscription.person is person]

    def is_on_sale(self, goods):
        return not goods & (self.paused | self.archived)

    def is_usable(self, subscription):
        return bool(
            subscription.next_goods
            - subscription.person.blocked
            - subscription.person.owned
            - self.paused
            - self.archived
        )

    def can_be_charged(self, subscription):
        return not subscription.is_declined and subscription.account == self.accounts[subscription.provider]

    def is_untroubled(self, subscription):
        return (
            self.can_be_charged(subscription)
            and self.is_on_sale(subscription.goods)
            and not (subscription.person.blocked or subscription.is_held or subscription.failure_told_at)
        )
