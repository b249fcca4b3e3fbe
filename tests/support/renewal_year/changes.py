"""What sellers, buyers and banks do. A change that takes time is a generator, which yields until the clock's next step.
It returns False if something else ended the subscription before the change could matter, and is then drawn again."""
import uuid

from support import channels
from support.renewal_year.model import ALL_GOODS, BUNDLE, CHANNEL, LESSON, OTHER_COURSE, WHOLE_COURSE
from support.renewal_year.oracle import STEP
from support.renewals import AUTHOR, DAY, PRICES, Subscriber
from support.second_course import SECOND_COURSE

CHANGES = []
CARDS = ("yookassa", "stripe")
REPLACED = "has replaced"


def change(goods=ALL_GOODS, providers=tuple(PRICES), in_trouble=False, is_shared=False):
    """`in_trouble`: it may also meet a subscription that is blocked, paused or failing.
    `is_shared`: it concerns all subscribers of the goods, and gets one for each provider."""

    def register(function):
        function.goods, function.providers = goods, providers
        function.in_trouble, function.is_shared = in_trouble, is_shared
        CHANGES.append(function)
        return function

    return register


def next_renewal(*subscriptions):
    before = [(s, s.renewals) for s in subscriptions]
    while any(s.is_live and s.renewals == count for s, count in before):
        yield
    return all(s.renewals > count for s, count in before)


def next_renewal_or_longer(year, *subscriptions):
    has_mattered = yield from next_renewal(*subscriptions)
    yield from range(year.rng.choice((0, 0, 2, 8)))
    return has_mattered


def failed_renewal(year, s):
    year.shop.decline(s, "insufficient_funds")
    s.is_declined = True
    while s.is_live and not s.failure_told_at:
        yield
    return s.is_live


# ---- the seller ----------------------------------------------------------------------------------
@change(providers=CARDS)
def rotate_key(year, s):
    account, everybody = year.model.accounts[s.provider], year.model.live(s.provider)
    confirmation = {"subscriptions_affected": len(everybody)} if any(t.account != account for t in everybody) else {}
    assert year.shop.save_new_key(s.provider, account, **confirmation), "a new key of the same account is refused"
    return next_renewal(s)


@change(providers=CARDS)
def switch_account(year, s):
    """For a new legal entity, or by a mistake that the first failed renewal reveals."""

    def switch():
        account, everybody = 1 - year.model.accounts[s.provider], year.model.live(s.provider)
        if any(t.account != account for t in everybody):
            assert not year.shop.save_new_key(s.provider, account), "another account is saved without a confirmation"
        assert year.shop.save_new_key(s.provider, account, subscriptions_affected=len(everybody))
        year.model.accounts[s.provider] = account
        for t in everybody:
            t.excused_until = year.shop.now()

    switch()
    while s.is_live and not s.failure_told_at and s.account != year.model.accounts[s.provider]:
        yield
    if year.rng.random() < 0.5:
        switch()
    return bool(s.failure_told_at)


@change(in_trouble=True)
def change_price(year, s):
    amount = year.rng.choice(("100", "3000"))
    year.shop.edit_product(s, prices=[{"currency": currency, "amount": amount} for currency, _ in PRICES.values()])
    return next_renewal(s)


@change(in_trouble=True)
def change_terms(year, s):
    year.shop.edit_product(s, term=year.rng.choice(("year", "forever")))
    year.shop.visit(AUTHOR).send("/admin/sales/terms", "/admin/sales/terms", offer=f"The offer of {year.shop.now()}.")
    return next_renewal(s)


@change([LESSON, CHANNEL])
def add_contents(year, s):
    s.offered = s.goods | WHOLE_COURSE
    year.shop.edit_product(s, contents=year.shop.contents(s.offered))
    return next_renewal(s)


@change([WHOLE_COURSE, BUNDLE], in_trouble=True)
def remove_contents(year, s):
    s.offered = LESSON
    year.shop.edit_product(s, contents=year.shop.contents(s.offered))
    return next_renewal(s)


@change(in_trouble=True)
def stop_selling(year, s):
    year.shop.edit_product(s, state="withdrawn")
    return next_renewal(s)


def banned(year, s):
    channels.set_status(year.shop, year.shop.chat, s.phone, "kicked")
    s.person.blocked |= CHANNEL
    has_mattered = yield from next_renewal_or_longer(year, s)
    channels.set_status(year.shop, year.shop.chat, s.phone, "left")
    s.person.blocked -= CHANNEL
    return has_mattered


@change([CHANNEL])
def ban(year, s):
    return banned(year, s)


@change([BUNDLE])
def ban_from_part_of_bundle(year, s):
    return banned(year, s)


@change([LESSON, WHOLE_COURSE])
def lock_lessons(year, s):
    parts = s.goods

    def decide(what):
        for course, lesson in map(year.shop.lessons.get, sorted(parts)):
            fields = {"course": course, f"lesson-{lesson}": "on", "intent": what, "reason": "a test"}
            year.shop.submit(f"/admin/students/{s.user_id}/lessons", once=uuid.uuid4(), **fields)
        for part in parts:
            year.shop.hurry(f"“{what}” holds for {s}", lambda: what == "reset" or not year.shop.can_watch(s, part))

    decide("close")
    s.person.blocked |= parts
    has_mattered = yield from next_renewal_or_longer(year, s)
    decide("reset")
    s.person.blocked -= parts
    return has_mattered


@change([CHANNEL], is_shared=True)
def pause_channel(year, *subscriptions):
    year.shop.set_channel_paused(True)
    year.model.paused |= CHANNEL
    has_mattered = yield from next_renewal(*subscriptions)
    year.shop.set_channel_paused(False)
    year.model.paused -= CHANNEL
    return has_mattered


@change([OTHER_COURSE], is_shared=True)
def pause_course(year, *subscriptions):
    year.shop.world.gateway("PUT", f"/v1/courses/{SECOND_COURSE}", {"state": "paused"})
    year.model.paused |= OTHER_COURSE
    has_mattered = yield from next_renewal_or_longer(year, *subscriptions)
    year.shop.world.gateway("PUT", f"/v1/courses/{SECOND_COURSE}", {"state": "connected"})
    year.model.paused -= OTHER_COURSE
    return has_mattered


def archived(year, meanwhile):
    path, count = f"/admin/courses/{SECOND_COURSE}/archive", sum(s.goods == OTHER_COURSE for s in year.model.live())
    year.shop.submit(path, action="archive", subscriptions_ending=count)
    year.model.archived = OTHER_COURSE
    yield from meanwhile
    year.shop.submit(path, action="restore")
    year.model.archived = frozenset()


@change([OTHER_COURSE], is_shared=True)
def archive(year, *subscriptions):
    yield from archived(year, next_renewal(*subscriptions))
    return all(s.was_due_while_archived for s in subscriptions)


@change([OTHER_COURSE], is_shared=True)
def archive_briefly(year, *_):
    return archived(year, range(1))


@change(in_trouble=True)
def cancel_as_seller(year, s):
    if year.rng.random() < 0.5:
        year.shop.cancel_as_seller(s)
    else:
        year.shop.submit(f"/admin/sales/products/{s.product}/end-subscriptions", subscriptions_ending=1)
    year.note_decision(s, "The seller cancelled")


@change()
def refund(year, s):
    year.model.refunded.add(year.shop.latest_payment(s))
    year.shop.refund(s)
    s.periods -= 1
    year.note_decision(s, "was refunded")


@change(providers=CARDS)
def refund_at_provider(year, s):
    year.model.refunded.add(payment := year.shop.latest_payment(s))
    year.shop.world.control("POST", f"/payments/{payment}/refund", {})
    year.shop.reconcile()  # the webhook may be lost
    s.periods -= 1
    year.note_decision(s, "was refunded")


# ---- the buyer -----------------------------------------------------------------------------------
@change([LESSON, CHANNEL, BUNDLE])
def upgrade(year, s):
    year.subscribe(year.rng.choice(list(PRICES)), s.goods | WHOLE_COURSE, s, s.person)
    year.note_decision(s, REPLACED)


@change()
def buy_for_life(year, s):
    order = year.shop.order(s, year.shop.sell(f"{s.title} for life", s.next_goods, term="forever"))
    year.shop.pay(s, order)
    year.shop.wait_until_paid(order)
    s.person.owned |= s.next_goods
    year.note_decision(s, REPLACED)


def add_account(year, s):
    email = f"other.{s.email}"
    user = year.shop.world.gateway("POST", "/v1/users", {"email": email, "locale": "en"})["id"]
    return Subscriber(s.provider, email, user, s.phone)


def merge_into(year, s, other):
    request = {"from": s.user_id, "dry_run": False, "reason": "one person"}
    year.shop.world.gateway("POST", f"/v1/users/{other.user_id}/merge", request)
    left = "select from billing.orders where user_id = %s"
    year.shop.hurry("the orders have moved", lambda: not year.shop.world.sql(left, s.user_id))
    for t in year.model.of_person(s.person):
        t.user_id, t.email = other.user_id, other.email


@change(in_trouble=True)
def merge_accounts(year, s):
    merge_into(year, s, add_account(year, s))
    return next_renewal(s)


@change([LESSON])
def merge_with_subscriber(year, s):
    merge_into(year, s, year.subscribe(year.rng.choice(CARDS), WHOLE_COURSE, add_account(year, s), s.person))
    year.note_decision(s, REPLACED)


@change(providers=CARDS)
def change_card(year, s):
    if not year.shop.now() + STEP < s.due_at < year.shop.now() + 32 * DAY:
        return False
    year.shop.decline(s, "expired_card")  # so a charge of the old card would be missed
    s.is_paying_by_hand = True
    assert year.shop.change_card(s), f"{s} cannot change its card"
    return next_renewal(s)


@change(providers=CARDS)
def abandon_card_change(year, s):
    return bool(year.shop.begin_card_change(s)) and next_renewal(s)


@change(in_trouble=True)
def change_address(year, s):
    email = f"new.{s.email}"
    year.shop.world.gateway("PATCH", f"/v1/users/{s.user_id}", {"email": email})
    for t in year.model.of_person(s.person):
        t.email = email
    return next_renewal(s)


@change(in_trouble=True)
def cancel(year, s):
    year.shop.cancel_on_site(s)
    year.note_decision(s, "You cancelled")


@change()
def cancel_during_charge(year, s):
    year.when_due.append((s, cancel))
    while s.is_live:
        yield
    return (s, cancel) not in year.when_due


@change(providers=["stripe"])
def dispute(year, s):
    year.shop.world.control("POST", f"/payments/{year.shop.latest_payment(s)}/dispute", {})
    year.shop.reconcile()  # the webhook may be lost
    s.periods -= 1
    year.note_decision(s, "was disputed")


@change(providers=CARDS)  # Telegram does not retry
def run_short_of_money(year, s):
    has_failed = yield from failed_renewal(year, s)
    if has_failed:
        year.shop.decline(s, "")
        s.is_declined, s.excused_until = False, year.shop.now()
    return has_failed


@change()
def pay_by_hand(year, s):
    """The runner pays for everybody who is asked to."""
    return failed_renewal(year, s)


@change()
def never_pay_again(year, s):
    s.pays_when_asked = False
    yield from failed_renewal(year, s)
    while s.is_live:
        yield
    return bool(s.failure_told_at) and not s.decision
