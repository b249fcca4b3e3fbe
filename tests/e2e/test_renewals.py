"""Automatic renewal with each provider, while the clock runs through months. The tests share one shop and one clock.
integration/test_renewal_year.py adds faults."""
import pytest

from support.node import SCREENSHOTS, run_node
from support.renewals import AUTHOR, DAY, HOUR, PRICES, renewal_shop, text_of
from support.world import COURSE, eventually
from visitor import Refused

pytestmark = pytest.mark.modules("billing")


@pytest.fixture(scope="module")
def running_shop():
    with renewal_shop("renewals") as new:
        yield new


@pytest.fixture
def shop(running_shop):
    """Each test has products of its own, and its subscriptions end with it. It begins on the
    morning of the first day of a month that is as long as Telegram's period."""
    start = running_shop.now().replace(hour=9, minute=0) + DAY
    while start.day != 1 or start.month not in (4, 6, 9, 11):
        start += DAY
    running_shop.jump_to(start)
    running_shop.settle()
    running_shop.product = running_shop.add_product("Python club")
    yield running_shop
    running_shop.world.sql("update billing.products set state = 'withdrawn'")
    running_shop.world.sql(
        "select billing.cancel_after_restore(subscription_id, 'seller', 0) from billing.subscriptions"
    )
    running_shop.settle()


def charges_of(shop, buyer):
    """The states of the charges that billing has started."""
    started = """select p.state from billing.payments p join billing.orders using (order_id)
        where subscription_id = %s and charged_method_token is not null order by p.created_at"""
    return [state for state, in shop.world.sql(started, buyer.order)]


def test_buyer_and_seller_in_the_browser(shop):
    failing = shop.subscribe("yookassa")
    shop.decline(failing, "insufficient_funds")
    shop.run_until(shop.state(failing).renews_at + 4 * HOUR)
    people = {
        screen: {"buyer": shop.add_buyer("yookassa").email, "failing": failing.email, "author": AUTHOR}
        for screen in ("desk", "phone")
    }
    scenario = {"product": shop.product, "sandbox": shop.world.sandbox_url, "people": people}
    run_node("renewals.mjs", shop.world.gateway_url, SCREENSHOTS, scenario)


def test_each_provider_renews_at_the_agreed_price_until_cancelled(shop):
    subscribers = [shop.subscribe(provider) for provider in PRICES]
    one_time_buyer = shop.add_buyer("stripe")
    shop.pay(one_time_buyer, single := shop.order(one_time_buyer))
    shop.wait_until_paid(single)
    for buyer in subscribers:
        buyer.phone.wait_for_message("You now have access", "Next payment:")
    expiring = {user for user, in shop.world.sql("select user_id from accounts.personal_access_ends")}
    assert one_time_buyer.user_id in expiring and not expiring & {buyer.user_id for buyer in subscribers}
    dearer = [{"currency": currency, "amount": "900"} for currency, _ in PRICES.values()]
    shop.add_product("Python club", shop.product, prices=dearer)

    # A reminder expires at the renewal, so the clock must not get there before the bot has sent it.
    shop.run_until(shop.now() + 28 * DAY)
    reminders = [buyer.phone.wait_for_message("renews soon", "Next payment:") for buyer in subscribers]
    assert all(len(shop.periods(buyer)) == 1 for buyer in subscribers)

    shop.run_until(shop.now() + 5 * DAY)
    assert not shop.has_access(one_time_buyer)
    for buyer, reminder in zip(subscribers, reminders):
        first, second = shop.periods(buyer)
        assert (second[1], second[2]) == (PRICES[buyer.provider][1], first[3])
        assert shop.has_access(buyer)
        assert buyer.phone.wait_for_message("is renewed")["message_id"] > reminder["message_id"]
        assert not any("expires soon" in m.get("text", "") for m in buyer.phone.messages())

        buyer.phone.press(reminder, "renewal_")  # the first tap
        question = buyer.phone.wait_for_edit(reminder, "you keep your access until")
        buyer.phone.press(question, "renewal_")
        buyer.phone.wait_for_message("is cancelled", "You have access until")
        assert shop.has_access(buyer)

    shop.settle()
    before = shop.provider_payments()
    shop.run_until(shop.now() + 33 * DAY)
    assert shop.provider_payments() == before
    assert not any(shop.has_access(buyer) for buyer in subscribers)
    tokens = "select from billing.payments join billing.orders using (order_id) where product_id = %s and charged_method_token <> ''"
    assert not shop.world.sql(tokens, shop.product)
    shop.assert_ledgers_agree()


def test_failed_charge_has_three_days_of_grace(shop):
    recovers, never, expired, pays, no_stars = (
        shop.subscribe(provider) for provider in ("stripe", "yookassa", "stripe", "yookassa", "stars")
    )
    revokes = shop.subscribe("yookassa")
    for buyer in (recovers, never, pays, no_stars):
        shop.decline(buyer, "insufficient_funds")
    shop.decline(expired, "expired_card")
    shop.decline(revokes, "permission_revoked")
    due = shop.state(never).renews_at

    shop.run_until(due + 6 * HOUR)
    assert shop.state(revokes).cancel_reason == "method_revoked"
    failure = never.phone.wait_for_message("We could not renew", "try again tomorrow")
    assert never.phone.button(failure, "/app/purchases/").endswith(shop.state(never).unpaid_order_id)
    expired.phone.wait_for_message("We could not renew", "Pay by")
    no_stars.phone.wait_for_message("We could not renew", "Pay by")
    shop.decline(recovers, "")
    shop.pay_by_hand(pays)

    shop.run_until(due + 2 * DAY + 23 * HOUR)
    assert all(shop.has_access(buyer) for buyer in (recovers, never, expired, pays))
    unlocked = "select from access.v_grants where user_id = %s and state = 'confirmed' and revoked_by is null"
    assert shop.world.sql(unlocked, never.user_id)

    shop.run_until(due + 4 * DAY)
    assert charges_of(shop, recovers) == ["cancelled", "succeeded"]
    assert charges_of(shop, never) == ["cancelled"] * 4
    assert charges_of(shop, expired) == ["cancelled"]
    for buyer in (never, expired, no_stars):
        assert shop.state(buyer).cancel_reason == "payment_failed" and not shop.has_access(buyer)

    shop.run_until(due + 33 * DAY)  # the card with which the buyer paid by hand is the saved one now
    assert charges_of(shop, pays) == ["cancelled", "succeeded"]
    assert len(shop.periods(pays)) == len(shop.periods(recovers)) == 3


def test_a_failed_renewal_comes_first_until_it_is_settled(shop):
    buyer = shop.subscribe("yookassa")
    shop.decline(buyer, "expired_card")
    shop.run_until(shop.state(buyer).renews_at + HOUR)
    unpaid, browser = f"/purchases/{shop.state(buyer).unpaid_order_id}", shop.visit(buyer.email)
    for path in ("/dashboard", "/library"):
        first_item = browser.get(path).split("data-kind=")[1]
        assert "Renewal failed" in first_item and "Payment is due by" in first_item and unpaid in first_item
    for command in ("/home", "/library"):
        reply = buyer.phone.ask(command, "Renewal failed", "Payment is due by")
        assert buyer.phone.buttons(reply)[0][2].endswith(unpaid)
    browser.send(f"/purchases/{buyer.order}/subscription", f"/purchases/{buyer.order}/subscription")
    assert "Renewal failed" not in browser.get("/dashboard")


@pytest.mark.long("renewals")
def test_renewal_follows_what_has_changed_since_the_last_one(shop):
    lesson, course = [{"course_id": COURSE, "lesson_id": shop.lesson}], [{"course_id": COURSE}]
    narrowed, widened = shop.subscribe("stripe"), shop.subscribe(
        "stripe", small := shop.add_product("Small", contents=lesson)
    )
    rejected, late = shop.subscribe("yookassa", small), shop.subscribe("yookassa", small)
    shop.add_product("Python club", shop.product, contents=lesson)
    shop.add_product("Small", small)
    (token,) = shop.world.sql(
        "select token from billing.saved_methods join billing.payments using (payment_id) where order_id = %s",
        rejected.order,
    )[0]
    shop.world.control("POST", "/faults", {"target": "yookassa", "kind": "status_404", "share": 1, "body_has": token})
    shop.decline(late, "expired_card")
    shop.run_until(shop.state(late).renews_at - HOUR)
    shop.jump_to(shop.now() + 4 * HOUR)
    eventually(60, "the charge is rejected", lambda: charges_of(shop, rejected) == ["requested"])
    eventually(60, "the card is declined", lambda: shop.state(late).state == "past_due")
    assert shop.state(rejected).state == "active"
    shop.jump_to(shop.now() + 25 * HOUR)
    shop.settle()
    for buyer in (narrowed, widened):
        assert shop.world.sql("select contents from billing.orders where order_id = %s", shop.periods(buyer)[1][0]) == [
            (course,)
        ]
    rejected.phone.wait_for_message("We could not renew", "Pay by")

    # A transfer is confirmed after the grace period, when the buyer has bought the same time again.
    author, transfer = shop.visit(AUTHOR), "/admin/sales/payment-methods/transfer"
    author.send(transfer, transfer, details="Account 1", receipts="nobody", **{"in-RUB": "on"})
    unpaid = shop.state(late).unpaid_order_id
    page = shop.visit(late.email).get(f"/purchases/{unpaid}")
    assert "One payment. Later renewals use your saved payment method" in page
    shop.visit(late.email).send(f"/purchases/{unpaid}", f"/purchases/{unpaid}/pay", payment_method="transfer")
    shop.run_until(shop.now() + 4 * DAY)
    shop.pay(late, again := shop.order(late, small))
    shop.wait_until_paid(again)
    author = shop.visit(AUTHOR)
    author.send(f"/admin/sales/orders/{unpaid}", f"/admin/sales/orders/{unpaid}/mark-paid")
    late.phone.wait_for_message("You already own")
    shop.settle()
    author.send(f"/admin/sales/orders/{unpaid}", f"/admin/sales/orders/{unpaid}/returned", intent="sent", proof="1")
    author.send(transfer, f"{transfer}/state", state="off")


def test_what_else_ends_a_subscription(shop):
    ended = {
        "seller": shop.subscribe("yookassa"),
        "refund": shop.subscribe("stars"),
        "dispute": shop.subscribe("stripe"),
        "erasure": shop.subscribe("stars"),
        "buyer": shop.subscribe("stars"),
        "replaced": shop.subscribe("yookassa"),
    }
    closed = shop.subscribe("stars", old_club := shop.add_product("Old club"))
    gifted = shop.subscribe("stripe")
    shop.cancel_as_seller(ended["seller"])
    shop.refund(ended["refund"])
    shop.world.control("POST", f"/payments/{ended['dispute'].card}/dispute", {})
    shop.world.gateway("DELETE", f"/v1/users/{ended['erasure'].user_id}", {"reason": "asked for it"})
    shop.world.control("POST", "/telegram/subscriptions/cancel", {"user": ended["buyer"].phone.id})
    lifetime = shop.order(ended["replaced"], shop.add_product("Forever", term="forever"))
    shop.pay(ended["replaced"], lifetime)
    end_all = "/admin/sales/subscriptions", f"/admin/sales/products/{old_club}/end-subscriptions"
    with pytest.raises(Refused, match="Nothing was cancelled"):
        shop.visit(AUTHOR).send(*end_all)
    shop.visit(AUTHOR).send(*end_all, subscriptions_ending="1")
    closed.phone.wait_for_message("is cancelled", "The seller cancelled")
    shop.world.gateway("POST", "/v1/orders", {"product_id": shop.product, "email": gifted.email})
    for reason in ("dispute", "erasure", "buyer", "replaced"):
        eventually(60, f"cancelled for {reason}", lambda: shop.state(ended[reason]).cancel_reason == reason)

    shop.run_until(shop.now() + 34 * DAY)
    assert {shop.state(buyer).cancel_reason: buyer for buyer in ended.values()} == ended
    assert all(len(shop.periods(buyer)) == 1 for buyer in (*ended.values(), gifted))
    assert shop.state(gifted).state == "active" and shop.has_access(gifted)
    people = [buyer.phone.id for buyer in (*ended.values(), closed) if buyer.provider == "stars"]
    payers = [
        transaction["source"]["user"]["id"] for transaction in shop.star_transactions() if "source" in transaction
    ]
    assert sorted(payer for payer in payers if payer in people) == sorted(people), "Telegram charged again"
    assert shop.world.calls("stripe", "/detach") > 0


def test_keys_of_another_account_need_a_confirmation_and_can_be_taken_back(shop):
    buyer, form = shop.subscribe("stripe"), "/admin/sales/payment-methods/stripe"
    right = shop.world.control("GET", "/payments/shops")["stripe"][0]["secret_key"]
    shop.world.control("PUT", "/payments/stripe", {"secret_key": (wrong := right + "Other")})
    with pytest.raises(Refused, match="cannot charge your subscribers"):
        shop.visit(AUTHOR).send(form, form, secret=wrong)
    shop.visit(AUTHOR).send(form, form, secret=wrong, subscriptions_affected="1")
    try:
        shop.run_until(shop.state(buyer).renews_at + HOUR)
        buyer.phone.wait_for_message("We could not renew")
        assert "does not recognize 1 saved card" in shop.visit(AUTHOR).get("/admin")
    finally:
        shop.visit(AUTHOR).send(form, form, secret=right)
    shop.run_until(shop.now() + 2 * DAY)
    assert charges_of(shop, buyer) == ["failed", "succeeded"]


def test_pause_postpones_a_card_and_refunds_stars(shop):
    card, stars = subscribers = [shop.subscribe("yookassa"), shop.subscribe("stars")]
    shop.world.sql("update catalog.courses set state = 'paused'")
    try:
        shop.run_until(shop.now() + 35 * DAY)
        for buyer in subscribers:
            buyer.phone.wait_for_message("is on hold", "paused")
            assert len(shop.periods(buyer)) == 1 and shop.has_access(buyer)
            assert buyer.email in shop.visit(AUTHOR).get("/admin/sales/subscriptions?state=postponed")
        stars.phone.wait_for_message("250", "Your refund for")
    finally:
        shop.world.sql("update catalog.courses set state = 'connected'")
    resumed = shop.now()
    shop.run_until(resumed + 27 * DAY)
    for buyer in subscribers:
        _, (_, _, begins, ends) = shop.periods(buyer)
        assert begins > resumed and ends - begins >= 30 * DAY
        shop.cancel_on_site(buyer)

    # Boomstream may ignore an earlier expiry, so the buyer is deleted when the paid period ends, without the grace.
    shop.run_until(shop.state(card).paid_until + HOUR)
    states = "select distinct state from access.v_grants where user_id = %s"
    eventually(120, "the video is revoked", lambda: shop.world.sql(states, card.user_id) == [("revoked",)])


def test_outage_uses_no_grace_and_a_late_charge_is_announced(shop):
    failing = shop.subscribe("yookassa")
    shop.decline(failing, "insufficient_funds")
    shop.run_until(shop.now() + 5 * DAY)
    due_in_outage = shop.subscribe("stripe")
    shop.run_until(shop.state(failing).renews_at + 4 * HOUR)
    changes_mind = shop.add_buyer("stars")
    changes_mind.order = shop.order(changes_mind, renews="on")
    invoice = """select from telegram.v_star_invoices join billing.payments using (payment_id)
        join telegram.v_star_payments using (payment_id) where order_id = %s and (cancelled_at is not null) = %s"""
    with shop.world.connect_to_server(shop.world.database) as db, db.cursor() as blocker:
        blocker.execute("begin; lock billing.saved_methods in share mode")  # the first payment cannot be credited
        shop.pay(changes_mind, changes_mind.order)
        eventually(60, "the bot has the payment", lambda: shop.world.sql(invoice, changes_mind.order, False))
        shop.world.control("POST", "/telegram/subscriptions/cancel", {"user": changes_mind.phone.id})
        eventually(60, "the bot has the cancellation", lambda: shop.world.sql(invoice, changes_mind.order, True))
        shop.kill_daemons()
    shop.jump_to(shop.now() + 7 * DAY)
    shop.start_daemons()
    shop.settle()
    assert shop.state(failing).state == "past_due" and shop.state(failing).grace_ends_at > shop.now() + DAY
    due_in_outage.phone.wait_for_message("renews soon")
    assert charges_of(shop, due_in_outage) == []
    assert shop.has_access(failing) and shop.has_access(due_in_outage)
    assert shop.world.sql("select has_released_seat from billing.orders where order_id = %s", due_in_outage.order) == [
        (False,)
    ]
    assert shop.state(changes_mind).cancel_reason == "buyer"

    shop.run_until(shop.now() + 28 * HOUR)
    first, second = shop.periods(due_in_outage)
    assert second[2] == first[3]


@pytest.mark.long("renewals")
def test_restored_backup_charges_nobody_twice(shop):
    subscribers = [shop.subscribe(provider) for provider in PRICES]
    leaves = shop.subscribe("stripe")
    shop.run_until(shop.now() + 24 * DAY)
    shop.back_up()
    shop.cancel_on_site(leaves)
    shop.run_until(shop.now() + 9 * DAY)
    before = shop.provider_payments()

    shop.restore(is_database_readable=False)
    shop.settle()
    shop.run_until(shop.now() + 2 * DAY)
    assert shop.provider_payments() == before
    assert [len(shop.periods(buyer)) for buyer in subscribers] == [2, 2, 2]
    assert shop.state(leaves).cancel_reason == "method_revoked"
    shop.assert_ledgers_agree()


@pytest.mark.long("renewals")
def test_restored_cancellation_keeps_the_period_that_was_paid_before_it(shop):
    subscribers, erased = [shop.subscribe(provider) for provider in PRICES], shop.subscribe("yookassa")
    shop.run_until(shop.now() + 29 * DAY)
    shop.back_up()
    shop.world.stop("billing")
    shop.world.gateway("DELETE", f"/v1/users/{erased.user_id}", {"reason": "asked for it"})
    shop.kill_daemons()
    shop.jump_to(shop.now() + 2 * DAY)
    shop.renew_at_telegram()
    shop.start_daemons()
    shop.settle()
    assert len(shop.periods(erased)) == 1
    for buyer in subscribers:
        shop.cancel_on_site(buyer)
    shop.settle()
    before = shop.provider_payments()

    shop.restore(is_database_readable=True)
    shop.settle()
    shop.reconcile()
    assert shop.provider_payments() == before
    for buyer in subscribers:
        assert len(shop.periods(buyer)) == 2 and shop.has_access(buyer) and shop.state(buyer).cancel_reason == "buyer"


def test_a_charge_that_a_cancellation_overtakes_is_refunded(shop):
    buyer = shop.subscribe("yookassa")
    due = shop.state(buyer).renews_at
    shop.run_until(due - HOUR)
    earlier = shop.provider_payments()
    slow_charge = {"target": "yookassa", "kind": "latency", "millis": 8000, "body_has": "payment_method_id"}
    shop.world.control("POST", "/faults", {**slow_charge, "share": 1})
    try:
        shop.jump_to(due)
        eventually(60, "the charge is sent", lambda: shop.world.control("GET", "/faults")["faults"][-1]["hits"])
        shop.cancel_on_site(buyer)
    finally:
        shop.world.control("DELETE", "/faults")
    price = PRICES["yookassa"][1]
    new_payments = lambda: [row[1:3] for payment, row in shop.provider_payments().items() if payment not in earlier]
    eventually(120, "the charge is refunded", lambda: new_payments() == [(price, price)])
    shop.settle()
    assert len(shop.periods(buyer)) == 1


def test_change_of_card_never_pays_a_period_twice(shop):
    changes, abandons, races, too_late = (shop.subscribe(provider) for provider in ("stripe", "yookassa") * 2)
    page = lambda buyer: text_of(shop.visit(buyer.email).get(f"/purchases/{buyer.order}/subscription"))
    assert "Visa •••• 4242" in page(changes) and "MasterCard •••• 4444" in page(abandons)
    stars = shop.subscribe("stars")
    assert "from your balance" in page(stars) and not shop.begin_card_change(stars)
    shop.cancel_on_site(stars)

    due = shop.state(races).renews_at
    shop.add_product("Python club", shop.product, state="withdrawn", prices=[{"currency": "USD", "amount": "90"}])
    shop.decline(changes, "expired_card")
    assert shop.change_card(changes)
    assert shop.begin_card_change(abandons) == shop.begin_card_change(abandons) is not None
    shop.run_until(due - HOUR / 6)
    racing, late = shop.begin_card_change(races), shop.begin_card_change(too_late)
    shop.run_until(due + HOUR / 6)
    assert charges_of(shop, abandons) == ["succeeded"] and charges_of(shop, races) == []
    shop.pay(races, racing)
    shop.wait_until_paid(racing)
    shop.run_until(due + 2 * HOUR)
    assert charges_of(shop, too_late) == ["succeeded"]
    by_hand = "select state from billing.payments where order_id = %s and charged_method_token is null"
    assert shop.world.sql(by_hand, late) == [("cancelled",)]  # the provider's page has closed

    path = f"/purchases/{abandons.order}/subscription"
    shop.visit(abandons.email).send(path, f"{path}/payment-method", payment_method="yookassa", period="2")  # an old tab
    assert not shop.world.sql("select from billing.orders where product_id = %s and period = 3", shop.product)

    shop.run_until(due + 33 * DAY)
    for buyer, automatic in ((changes, 1), (abandons, 2), (races, 1), (too_late, 2)):
        _, totals, begins, ends = zip(*shop.periods(buyer))
        assert totals == (PRICES[buyer.provider][1],) * 3 and begins[1:] == ends[:-1]
        assert charges_of(shop, buyer) == ["succeeded"] * automatic
    shop.assert_ledgers_agree()


def test_renewal_is_refused_where_it_cannot_work(shop):
    forever = shop.add_product("Forever", term="forever")
    assert 'name="renews"' not in shop.visit(AUTHOR).get(f"/shop/{forever}")
    with pytest.raises(Refused, match="cannot renew this purchase"):
        shop.order(shop.add_buyer("yookassa"), forever, renews="on")
    with pytest.raises(Refused, match="cannot renew this purchase"):
        shop.order(shop.add_buyer("stars"), shop.add_product("A year", term="year"), renews="on")
    subscriber, stranger = shop.subscribe("stripe"), shop.visit(shop.add_buyer("stripe").email)
    with pytest.raises(Refused, match="404"):
        stranger.get(f"/purchases/{subscriber.order}/subscription")

    shop.world.control("PUT", "/payments/yookassa", {"recurring": False})
    try:
        buyer = shop.add_buyer("yookassa")
        order = shop.order(buyer, renews="on")
        page = lambda: text_of(shop.visit(buyer.email).get(f"/purchases/{order}"))
        eventually(60, "the buyer is told", lambda: "You can pay for one period" in page(), every=1)
        shop.visit(buyer.email).send(f"/purchases/{order}", f"/purchases/{order}/pay", payment_method="yookassa")
        shop.pay(buyer, order)
        shop.wait_until_paid(order)
        assert "does not renew automatically" in page()
        assert "refused to save" in shop.visit(AUTHOR).get("/admin/sales/payment-methods/yookassa")
    finally:
        shop.world.control("PUT", "/payments/yookassa", {"recurring": True})
        shop.visit(AUTHOR).send(
            "/admin/sales/payment-methods/yookassa", "/admin/sales/payment-methods/yookassa", offers_renewal="on"
        )


def test_bot_sells_a_subscription_in_the_chat(shop):
    buyer = shop.add_buyer("stars")
    short_id = shop.world.sql("select rtrim(encode(uuid_send(%s), 'base64'), '=')", shop.product)
    menu = buyer.phone.wait_for_message()
    press = {"user": buyer.phone.id, "message": menu["message_id"], "data": f"buy_{short_id[0][0]}_250"}
    version = lambda: shop.world.sql("select billing.terms_version(%s)", shop.product)[0][0]
    outdated = f"{press['data']}_{version()}_renews"
    shop.add_product("Python club", shop.product, contents=[{"course_id": COURSE, "lesson_id": shop.lesson}])
    shop.world.control("POST", "/telegram/press", {**press, "data": outdated})
    buyer.phone.wait_for_message("The seller has changed this offer")
    shop.world.control("POST", "/telegram/press", {**press, "data": f"{press['data']}_{version()}"})
    buyer.phone.press(buyer.phone.wait_for_message("The invoice expires"), "buy_")
    invoice = buyer.phone.wait_for_message("Telegram will charge ⭐ 250 now", "every 30 days")
    shop.world.control(
        "POST", "/telegram/pay", {"user": buyer.phone.id, "invoice": buyer.phone.button(invoice, "http")}
    )
    paid = buyer.phone.wait_for_message("You now have access", "Next payment:")
    buyer.phone.send("/subscriptions")
    buyer.phone.wait_for_message("Subscriptions", "Python club", "Next payment:", after=paid["message_id"])
