"""2,000 people message the bot simultaneously and get replies at Telegram's rate limit, while 200 pay with Stars:
the bot confirms 99 % of the checkouts within two seconds."""
import datetime
import uuid

import pytest

from support.phone import OFFSET, insert_enrollments
from support.world import BOT_TOKEN, World, call, eventually, wait

pytestmark = [pytest.mark.long("telegram"), pytest.mark.optimised, pytest.mark.timeout(10 * 60)]

PEOPLE, BUYERS, SECONDS = 2000, 200, 2.0


def create_invoices(world, buyers):
    """{Telegram id: link of an invoice}, as billing would have requested them."""
    seller, product, account = (str(uuid.uuid4()) for _ in range(3))
    world.sql("insert into billing.sellers (seller_id, name) values (%s, 'School')", seller)
    world.sql(
        "insert into billing.products (product_id, seller_id, title, term) values (%s, %s, 'Drawing', 'forever')",
        product,
        seller,
    )
    world.sql(
        "insert into billing.provider_accounts (account_id, seller_id, provider, settings, currencies, payment_window,"
        " webhook_token) "
        "values (%s, %s, 'stars', '{}', '{XTR}', '30 min', 'x')",
        account,
        seller,
    )
    world.sql(
        "insert into billing.orders (order_id, seller_id, product_id, user_id, email, title, term, contents,"
        " currency, full_price, total, "
        "expires_at) select gen_random_uuid(), %s, %s, id, '', 'Drawing', 'forever', '[]', 'XTR', 250, 250,"
        " now() + interval '1 hour' "
        "from accounts.users where telegram_id = any (%s)",
        seller,
        product,
        buyers,
    )
    world.sql(
        "insert into billing.payments (payment_id, order_id, account_id, currency, amount, state, provider_idempotency_key) "
        "select gen_random_uuid(), order_id, %s, 'XTR', 250, 'open', order_id from billing.orders",
        account,
    )
    wanted = world.sql(
        "select u.telegram_id, p.payment_id::text from billing.payments p join billing.orders o using (order_id) "
        "join accounts.users u on u.id = o.user_id"
    )
    return {person: create_invoice_link(world, payment) for person, payment in wanted}


def create_invoice_link(world, payment):
    status, response = call(
        world.sandbox_url,
        "POST",
        f"/bot{BOT_TOKEN}/createInvoiceLink",
        {
            "title": "Drawing",
            "description": "Drawing",
            "payload": payment,
            "currency": "XTR",
            "prices": [{"label": "Drawing", "amount": 250}],
        },
    )
    assert status == 200, f"no invoice: {response}"
    return response["result"]


def response_seconds(checkout):
    assert checkout["state"] == "paid", f"somebody could not pay: {checkout}"
    requested_at, answered_at = (
        datetime.datetime.fromisoformat(checkout[at].replace("Z", "+00:00")) for at in ("at", "answered_at")
    )
    return (answered_at - requested_at).total_seconds()


def test_checkouts_are_confirmed_while_the_bot_is_busy():
    with World("star_checkouts") as world:
        world.start("sandbox")
        world.start("web-gateway")
        world.start("telegram-bot")
        students = world.control("POST", "/students", {"count": PEOPLE})["students"]
        insert_enrollments(world, [s["user"] for s in students])
        people = [s["user"] + OFFSET for s in students]
        links = create_invoices(world, people[:BUYERS])

        world.control("POST", "/telegram/send-many", {"users": people, "text": "/courses"})
        checkouts = []
        for person, link in links.items():
            checkouts.append(world.control("POST", "/telegram/pay", {"user": person, "invoice": link})["checkout"])
            wait(0.05)
        backlog = world.sql(
            "select (select count(*) from telegram.updates where handled_at is null)"
            " + (select count(*) from telegram.messages where state = 'waiting')"
        )[0][0]
        assert backlog >= PEOPLE / 4, f"the bot was not busy: only {backlog} people waited"
        elapsed = sorted(
            response_seconds(eventually(12, "a response", lambda checkout=checkout: finished_checkout(world, checkout)))
            for checkout in checkouts
        )
        eventually(
            30,
            "each payment is recorded once",
            lambda: world.sql("select count(*) from telegram.star_payments")[0][0] == BUYERS,
        )
        p99 = elapsed[int(len(elapsed) * 0.99) - 1]
        assert p99 <= SECONDS, f"99 of 100 waited up to {p99:.2f} s"
        world.assert_no_crashes()
        print(
            f"{BUYERS} payments while {backlog} people waited: half within {elapsed[len(elapsed) // 2] * 1000:.0f} ms,"
            " 99th percentile "
            f"{p99 * 1000:.0f} ms, all within {elapsed[-1] * 1000:.0f} ms"
        )


def finished_checkout(world, checkout):
    current = world.control("GET", f"/telegram/checkouts/{checkout}")
    return current if current["state"] != "pending" else None
