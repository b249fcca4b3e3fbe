"""The shop, with payments simulated by the sandbox. A student finds it, signs in, is rejected by the bank, pays at
"YooKassa" or "Stripe", and sees the first video unlock; from a locked lesson to the provider's page it takes
three taps at most. After a refund, access is revoked at Boomstream. An anonymous visitor comes from the front
page to a playing video in four taps, and gets a refund by one button on each side. Other anonymous visitors go
the same way by each provider, also without JavaScript. On the phone the student also buys homework reviews, sends
one, and sees the answer arrive. Anonymous visitors buy by an email alone and by Telegram; a user who bought by
Stepik and comes back by Telegram keeps one account and one payment. A worker of the older system does a task
through the gateway. A student gets an access expiry date, which reaches Boomstream. On desktop and on a phone,
each page with axe-core."""
import re

import pytest

from shop import set_up_shop, put_on_sale, sell_review_package, fill_product_page
from support.box_office import add_show, in_hours
from support.access_expiry import check_access_expiry
from support.node import SCREENSHOTS, run_node
from support.legacy_worker import run_legacy_worker
from support.school import School
from support.world import COURSE, TOKEN, eventually, free_port

pytestmark = pytest.mark.modules("billing", "fulfilment", "box-office")

SCREENS = ("desk", "phone")
ABOUT = (
    "# What you will learn\n- Write **your own programs** from the first lesson\n- Work with strings, lists and files"
)
PROVIDERS = ("yookassa", "stripe", "crypto_pay")


def unlocked_at_boomstream(world):
    return sum(buyer["live"] for buyer in world.buyers())


@pytest.fixture
def mail_port():
    """The port of the mail server that the browser's script runs."""
    return free_port()


@pytest.fixture
def lessons(world, mail_port):
    """Starts the system with a course and its author. Returns the lessons whose videos are not free."""
    world.gateway_url = f"http://127.0.0.1:{free_port()}"
    world.sandbox_url = f"http://127.0.0.1:{free_port()}"
    world.register_bot()
    world.start_all(
        web_gateway={
            "APP_URL": world.gateway_url,
            "SMTP_URL": f"smtp://127.0.0.1:{mail_port}/site.example.org",
            "MAIL_FROM": "site@example.org",
            "STEPIK_LOGIN_CLIENT_ID": "sandbox-client",
            "STEPIK_LOGIN_CLIENT_SECRET": "sandbox-secret",
            "TELEGRAM_WEB_URL": world.sandbox_url,
            "TELEGRAM_BOT_TOKEN": "8090000001:sandbox-bot-token-known-to-everyone",
        }
    )
    world.start("billing")
    world.start("fulfilment")
    *lessons, free = [lesson for lesson, steps in world.connect_course() if steps > 0][: len(SCREENS) + 1]
    world.attach_videos([*lessons, free])
    world.set_free_lessons(free)
    author = world.gateway("POST", "/v1/users", {"email": "author@example.org", "first_name": "Anna", "locale": "en"})[
        "id"
    ]
    world.gateway("PUT", f"/v1/users/{author}/roles", {"role": "author", "course_id": COURSE})
    return lessons


@pytest.fixture
def shop(world, lessons):
    """Opens the shop. Returns the path of the course's product."""
    shop = set_up_shop(
        world.visitor("author@example.org"),
        lambda method, path, body: world.control(method, f"/{path}", body),
        COURSE,
        "Python from the beginning",
        {"RUB": "1500", "USD": "19", "USDT": "18"},
        ABOUT,
        for_buyers=True,
    )
    return shop


@pytest.mark.long("scenarios")
@pytest.mark.usefixtures("shop")
def test_strangers_sign_up_and_buy_by_email_telegram_and_stepik(world, mail_port):
    shop = "/shop/" + put_on_sale(
        world.visitor("author@example.org"),
        {"RUB": "1500"},
        title="Python at once",
        opening="immediate",
        **{f"content-{COURSE}.0.0": "on"},
    )
    world.start("box-office", APP_URL=world.gateway_url)
    school, day = School.from_world(world), in_hours(72)[:10]
    school.seller = world.visitor("author@example.org")
    times = {"starts_at": f"{day}T16:00:00Z", "ends_at": f"{day}T18:00:00Z"}
    event = add_show(school, [("Entry", "700", None)], title="Live coding", venue="Tverskaya 7", **times)["path"]
    ((student, _),) = world.enrol(1, accounts=False)
    earlier = [user for user, in world.sql("select id::text from accounts.users")]
    print(
        run_node(
            "guest_checkout.mjs", world.gateway_url, world.sandbox_url, SCREENSHOTS, shop, mail_port, student, event
        )
    )
    created = world.sql(
        "select u.created_by, u.telegram_id is not null, count(o.paid_at) from accounts.users u"
        " left join billing.orders o on o.user_id = u.id where u.created_by like 'sign-in/%%'"
        " and u.id::text <> all (%s) group by u.id order by 1",
        earlier,
    )
    assert created == [
        ("sign-in/email", False, 1),
        ("sign-in/email", False, 1),
        ("sign-in/stepik", True, 1),
        ("sign-in/telegram", True, 1),
    ], f"accounts that signed up, whether they have Telegram, and their payments: {created}"
    world.assert_no_dead_letters()


def test_purchases_by_every_provider_then_refunds_and_reports(world, lessons, shop):
    """The older worker's statistics come last, because they report on these orders."""
    reviews = sell_review_package(world.visitor("author@example.org"), COURSE, "Homework review", {"RUB": "700"})
    scenario = {"reviews": f"/shop/{reviews}", "token": TOKEN}
    for number, (screen, (student, _)) in enumerate(zip(SCREENS, world.enrol(len(SCREENS), accounts=False))):
        scenario[screen] = {
            "email": f"{screen}@example.org",
            "code": f"12345678{number}",
            "lesson": lessons[number],
            "course": COURSE,
        }
        world.gateway(
            "POST",
            "/v1/users",
            {
                "email": scenario[screen]["email"],
                "first_name": "Ann",
                "stepik_user_id": student,
                "boom_code": scenario[screen]["code"],
                "locale": "en",
            },
        )
        world.pass_lesson(student, lessons[number])
    fill_product_page(world.visitor("author@example.org"), shop)
    by_screen = {
        screen: dict(zip(PROVIDERS, (student for student, _ in world.enrol(len(PROVIDERS), accounts=False))))
        for screen in (*SCREENS, "plain")
    }
    scenario["strangers"] = {**by_screen, "lesson": lessons[-1]}
    strangers = [student for by_provider in by_screen.values() for student in by_provider.values()]
    for student in strangers:
        world.pass_lesson(student, lessons[-1])
    eventually(60, "the free lesson plays", lambda: world.sql("select 1 from access.v_free_lessons"))
    eventually(
        60,
        "their passed lessons are synced",
        lambda: world.sql(
            "select count(*) from learning.v_lesson_state where passed and lesson_id = any (%s)", lessons
        )[0][0]
        == len(SCREENS) + len(strangers),
    )
    print(run_node("shop.mjs", world.gateway_url, world.sandbox_url, SCREENSHOTS, shop, scenario))
    paid = [p["status"] for p in world.control("GET", "/payments")["payments"]]
    assert (
        sorted(paid) == ["canceled"] * 2 + ["complete"] * 4 + ["open"] + ["paid"] * 3 + ["succeeded"] * 5
    ), f"payments at the providers: {paid}"
    seller = world.visitor("author@example.org")
    (requested_order,) = world.sql("select order_id::text from billing.refund_requests")[0]
    page, before = f"/admin/sales/orders/{requested_order}", unlocked_at_boomstream(world)
    seller.send(page, f"{page}/request", grant=re.search(r'name="grant" value="(\d+)"', seller.get(page))[1])
    eventually(
        60,
        "the requested refund is paid, and the video is locked",
        lambda: unlocked_at_boomstream(world) == before - 1
        and world.sql("select 1 from billing.refunds where state = 'returned' and amount = 150000"),
    )
    (order,) = world.sql("select order_id::text from billing.orders where state = 'paid' and total = 150000 limit 1")[0]
    before = unlocked_at_boomstream(world)
    world.gateway("POST", f"/v1/orders/{order}/refund", {"amount": "1500", "reason": "a change of mind"})
    eventually(
        60, "the refunded order's video is locked at Boomstream", lambda: unlocked_at_boomstream(world) == before - 1
    )
    world.assert_no_dead_letters()
    check_access_expiry(world, seller)
    run_legacy_worker(world, seller, sell_review_package(seller, COURSE, "Homework reviews", {"RUB": "700"}))
