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
    before = [(subscription, subscription.renewals) for subscription in subscriptions]
    while any(subscription.is_live and subscription.renewals == count for subscription, count in before):
        yield
    return all(subscription.renewals > count for subscription, count in before)


def next_renewal_or_longer(year, *subscriptions):
    has_mattered = yield from next_renewal(*subscriptions)
    yield from range(year.rng.choice((0, 0, 2, 8)))
    return has_mattered


def failed_renewal(year, subscription):
    year.shop.decline(subscription, "insufficient_funds")
    subscription.is_declined = True
    while subscription.is_live and not subscription.failure_told_at:
        yield
    return subscription.is_live


# ---- the seller ----------------------------------------------------------------------------------
@change(providers=CARDS)
def rotate_key(year, subscription):
    account, everybody = year.model.accounts[subscription.provider], year.model.live(subscription.provider)
    confirmation = (
        {"subscriptions_affected": len(everybody)} if any(sibling.account != account for sibling in everybody) else {}
    )
    assert year.shop.save_new_key(
        subscription.provider, account, **confirmation
    ), "a new key of the same account is refused"
    return next_renewal(subscription)


@change(providers=CARDS)
def switch_account(year, subscription):
    """For a new legal entity, or by a mistake that the first failed renewal reveals."""

    def switch():
        account, everybody = 1 - year.model.accounts[subscription.provider], year.model.live(subscription.provider)
        if any(sibling.account != account for sibling in everybody):
            assert not year.shop.save_new_key(
                subscription.provider, account
            ), "another account is saved without a confirmation"
        assert year.shop.save_new_key(subscription.provider, account, subscriptions_affected=len(everybody))
        year.model.accounts[subscription.provider] = account
        for sibling in everybody:
            sibling.excused_until = year.shop.now()

    switch()
    while (
        subscription.is_live
        and not subscription.failure_told_at
        and subscription.account != year.model.accounts[subscription.provider]
    ):
        yield
    if year.rng.random() < 0.5:
        switch()
    return bool(subscription.failure_told_at)


@change(in_trouble=True)
def change_price(year, subscription):
    amount = year.rng.choice(("100", "3000"))
    year.shop.edit_product(
        subscription, prices=[{"currency": currency, "amount": amount} for currency, _ in PRICES.values()]
    )
    return next_renewal(subscription)


@change(in_trouble=True)
def change_terms(year, subscription):
    year.shop.edit_product(subscription, term=year.rng.choice(("year", "forever")))
    year.shop.visit(AUTHOR).send("/admin/sales/terms", "/admin/sales/terms", offer=f"The offer of {year.shop.now()}.")
    return next_renewal(subscription)


@change([LESSON, CHANNEL])
def add_contents(year, subscription):
    subscription.offered = subscription.goods | WHOLE_COURSE
    year.shop.edit_product(subscription, contents=year.shop.contents(subscription.offered))
    return next_renewal(subscription)


@change([WHOLE_COURSE, BUNDLE], in_trouble=True)
def remove_contents(year, subscription):
    subscription.offered = LESSON
    year.shop.edit_product(subscription, contents=year.shop.contents(subscription.offered))
    return next_renewal(subscription)


@change(in_trouble=True)
def stop_selling(year, subscription):
    year.shop.edit_product(subscription, state="withdrawn")
    return next_renewal(subscription)


def banned(year, subscription):
    channels.set_status(year.shop, year.shop.chat, subscription.phone, "kicked")
    subscription.person.blocked |= CHANNEL
    has_mattered = yield from next_renewal_or_longer(year, subscription)
    channels.set_status(year.shop, year.shop.chat, subscription.phone, "left")
    subscription.person.blocked -= CHANNEL
    return has_mattered


@change([CHANNEL])
def ban(year, subscription):
    return banned(year, subscription)


@change([BUNDLE])
def ban_from_part_of_bundle(year, subscription):
    return banned(year, subscription)


@change([LESSON, WHOLE_COURSE])
def lock_lessons(year, subscription):
    parts = subscription.goods

    def decide(intent):
        for course, lesson in map(year.shop.lessons.get, sorted(parts)):
            fields = {"course": course, f"lesson-{lesson}": "on", "intent": intent, "reason": "a test"}
            year.shop.submit(f"/admin/students/{subscription.user_id}/lessons", nonce=uuid.uuid4(), **fields)
        for part in parts:
            year.shop.hurry(
                f"“{intent}” holds for {subscription}",
                lambda: intent == "reset" or not year.shop.can_watch(subscription, part),
            )

    decide("close")
    subscription.person.blocked |= parts
    has_mattered = yield from next_renewal_or_longer(year, subscription)
    decide("reset")
    subscription.person.blocked -= parts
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
    path, count = f"/admin/courses/{SECOND_COURSE}/archive", sum(
        subscription.goods == OTHER_COURSE for subscription in year.model.live()
    )
    year.shop.submit(path, action="archive", subscriptions_ending=count)
    year.model.archived = OTHER_COURSE
    yield from meanwhile
    year.shop.submit(path, action="restore")
    year.model.archived = frozenset()


@change([OTHER_COURSE], is_shared=True)
def archive(year, *subscriptions):
    yield from archived(year, next_renewal(*subscriptions))
    return all(subscription.was_due_while_archived for subscription in subscriptions)


@change([OTHER_COURSE], is_shared=True)
def archive_briefly(year, *_):
    return archived(year, range(1))


@change(in_trouble=True)
def cancel_as_seller(year, subscription):
    if year.rng.random() < 0.5:
        year.shop.cancel_as_seller(subscription)
    else:
        year.shop.submit(f"/admin/sales/products/{subscription.product}/end-subscriptions", subscriptions_ending=1)
    year.note_decision(subscription, "The seller cancelled")


@change()
def refund(year, subscription):
    year.model.refunded.add(year.shop.latest_payment(subscription))
    year.shop.refund(subscription)
    subscription.periods -= 1
    year.note_decision(subscription, "was refunded")


@change(providers=CARDS)
def refund_at_provider(year, subscription):
    year.model.refunded.add(payment := year.shop.latest_payment(subscription))
    year.shop.world.control("POST", f"/payments/{payment}/refund", {})
    year.shop.reconcile()  # the webhook may be lost
    subscription.periods -= 1
    year.note_decision(subscription, "was refunded")


# ---- the buyer -----------------------------------------------------------------------------------
@change([LESSON, CHANNEL, BUNDLE])
def upgrade(year, subscription):
    year.subscribe(year.rng.choice(list(PRICES)), subscription.goods | WHOLE_COURSE, subscription, subscription.person)
    year.note_decision(subscription, REPLACED)


@change()
def buy_for_life(year, subscription):
    order = year.shop.order(
        subscription, year.shop.sell(f"{subscription.title} for life", subscription.next_goods, term="forever")
    )
    year.shop.pay(subscription, order)
    year.shop.wait_until_paid(order)
    subscription.person.owned |= subscription.next_goods
    year.note_decision(subscription, REPLACED)


def add_account(year, subscription):
    email = f"other.{subscription.email}"
    user = year.shop.world.gateway("POST", "/v1/users", {"email": email, "locale": "en"})["id"]
    return Subscriber(subscription.provider, email, user, subscription.phone)


def merge_into(year, subscription, other):
    request = {"from": subscription.user_id, "dry_run": False, "reason": "one person"}
    year.shop.world.gateway("POST", f"/v1/users/{other.user_id}/merge", request)
    left = "select from billing.orders where user_id = %s"
    year.shop.hurry("the orders have moved", lambda: not year.shop.world.sql(left, subscription.user_id))
    for sibling in year.model.of_person(subscription.person):
        sibling.user_id, sibling.email = other.user_id, other.email


@change(in_trouble=True)
def merge_accounts(year, subscription):
    merge_into(year, subscription, add_account(year, subscription))
    return next_renewal(subscription)


@change([LESSON])
def merge_with_subscriber(year, subscription):
    merge_into(
        year,
        subscription,
        year.subscribe(year.rng.choice(CARDS), WHOLE_COURSE, add_account(year, subscription), subscription.person),
    )
    year.note_decision(subscription, REPLACED)


@change(providers=CARDS)
def change_card(year, subscription):
    if not year.shop.now() + STEP < subscription.due_at < year.shop.now() + 32 * DAY:
        return False
    year.shop.decline(subscription, "expired_card")  # so a charge of the old card would be missed
    subscription.is_paying_by_hand = True
    assert year.shop.change_card(subscription), f"{subscription} cannot change its card"
    return next_renewal(subscription)


@change(providers=CARDS)
def abandon_card_change(year, subscription):
    return bool(year.shop.begin_card_change(subscription)) and next_renewal(subscription)


@change(in_trouble=True)
def change_address(year, subscription):
    email = f"new.{subscription.email}"
    year.shop.world.gateway("PATCH", f"/v1/users/{subscription.user_id}", {"email": email})
    for sibling in year.model.of_person(subscription.person):
        sibling.email = email
    return next_renewal(subscription)


@change(in_trouble=True)
def cancel(year, subscription):
    year.shop.cancel_on_site(subscription)
    year.note_decision(subscription, "You cancelled")


@change()
def cancel_during_charge(year, subscription):
    year.when_due.append((subscription, cancel))
    while subscription.is_live:
        yield
    return (subscription, cancel) not in year.when_due


@change(providers=["stripe"])
def dispute(year, subscription):
    year.shop.world.control("POST", f"/payments/{year.shop.latest_payment(subscription)}/dispute", {})
    year.shop.reconcile()  # the webhook may be lost
    subscription.periods -= 1
    year.note_decision(subscription, "was disputed")


@change(providers=CARDS)  # Telegram does not retry
def run_short_of_money(year, subscription):
    has_failed = yield from failed_renewal(year, subscription)
    if has_failed:
        year.shop.decline(subscription, "")
        subscription.is_declined, subscription.excused_until = False, year.shop.now()
    return has_failed


@change()
def pay_by_hand(year, subscription):
    """The runner pays for everybody who is asked to."""
    return failed_renewal(year, subscription)


@change()
def never_pay_again(year, subscription):
    subscription.pays_when_asked = False
    yield from failed_renewal(year, subscription)
    while subscription.is_live:
        yield
    return bool(subscription.failure_told_at) and not subscription.decision
