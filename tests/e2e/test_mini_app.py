"""The Mini App in a frame of another origin, as Telegram Web shows it: a page simulates Telegram (colours, insets,
back and main button), students see a video unlock by the main button and play it, on desktop and on a phone, and
guests another daemon's page; then sign-ins that fail. An anonymous visitor goes from /start to a playing video,
bought with Stars, in counted taps. Questions from the site, the app and the chat get their answers. Every view is
checked with axe-core in a light and a dark theme."""
import pytest

from support.node import SCREENSHOTS, run_node
from support.phone import Phone
from support.world import BOT_TOKEN, COURSE, eventually, free_port

pytestmark = pytest.mark.modules("billing", "guest-list")

SCREENS = ("desk", "phone")


def open_shop(world, free_lesson):
    """The course costs 250 Stars, and one lesson plays for everybody."""
    world.start("billing")
    world.start("telegram-bot")
    world.sql(
        """
        with s as (insert into billing.sellers (seller_id, name) values (gen_random_uuid(), 'School') returning seller_id),
        c as (insert into billing.seller_courses (course_id, seller_id) select %s, seller_id from s),
        a as (insert into billing.provider_accounts (account_id, seller_id, provider, settings, currencies, payment_window, webhook_token)
          select gen_random_uuid(), seller_id, 'stars', '{}', '{XTR}', '30 min', 'x' from s),
        p as (insert into billing.products (product_id, seller_id, title, term, state)
          select gen_random_uuid(), seller_id, 'The whole course', 'forever', 'on_sale' from s returning product_id),
        o as (insert into billing.product_contents (product_id, course_id) select product_id, %s from p)
        insert into billing.prices (product_id, currency, amount) select product_id, 'XTR', 250 from p""",
        COURSE,
        COURSE,
    )
    world.set_free_lessons(free_lesson)
    eventually(60, "the free lesson plays", lambda: world.sql("select 1 from access.v_free_lessons"))


def assert_one_message_after_buying(world, stranger):
    eventually(
        60,
        "all that was bought is open",
        lambda: world.sql(
            "select 1 from access.v_grants join accounts.v_students using (user_id) where telegram_id = %s "
            "having bool_and(state = 'confirmed')",
            stranger,
        ),
    )
    phone = Phone(world, stranger)
    phone.wait_for_message("🔔", "The whole course")
    plays = [text for message in phone.messages()[1:] for text, _, _ in phone.buttons(message) if text.startswith("▶")]
    waiting = world.sql(
        "select lesson_id from telegram.unlocked_lessons join accounts.v_students using (user_id) where telegram_id = %s",
        stranger,
    )
    assert len(plays) == 1 and not waiting, f"after buying: {plays}, and notifications of {waiting}"


def test_students_guests_and_buyers_in_the_mini_app(world):
    telegram = f"http://127.0.0.1:{free_port()}"
    world.gateway_url = f"http://127.0.0.1:{free_port()}"
    world.register_bot()
    world.start_all(
        stepik_sync={"STEPIK_SWEEP_SECONDS": "600"},
        web_gateway={
            "APP_URL": world.gateway_url,
            "TELEGRAM_BOT_TOKEN": BOT_TOKEN,
            "TELEGRAM_WEB_URL": telegram,
        },
    )
    students = world.control("POST", "/students", {"course": COURSE, "count": len(SCREENS)})["students"]
    lessons = [lesson for lesson, steps in world.connect_course() if steps > 0][:4]
    world.attach_videos(lessons)
    eventually(
        60,
        "the first sweep has found the students",
        lambda: world.sql(
            "select count(*) from learning.v_enrollments where stepik_user_id = any (%s)", [s["user"] for s in students]
        )[0][0]
        == len(students),
    )
    by_screen = {}
    for number, (screen, student) in enumerate(zip(SCREENS, students)):
        world.gateway(
            "POST",
            "/v1/users",
            {
                "email": student["email"],
                "first_name": "Anna",
                "stepik_user_id": student["user"],
                "boom_code": f"12345678{number}",
                "locale": "en",
            },
        )
        world.sql(
            "update accounts.users set telegram_id = %s, telegram_verified_at = now() where email = %s",
            1000 + number,
            student["email"],
        )
        by_screen[screen] = {
            "telegram": 1000 + number,
            "user": student["user"],
            "lesson": lessons[number],
            "course": COURSE,
        }
    world.start("guest-list")
    for number, screen in enumerate(SCREENS):
        guest = f"guest-{screen}@example.org"
        world.gateway("POST", "/v1/users", {"email": guest, "locale": "en"})
        world.sql(
            "update accounts.users set telegram_id = %s, telegram_verified_at = now() where email = %s",
            2000 + number,
            guest,
        )
        world.gateway("POST", "/v1/guests", {"course_id": COURSE, "email": guest, "until": "2090-02-01T00:00:00Z"})
        by_screen[screen]["guest"] = 2000 + number
        by_screen[screen]["link"] = world.gateway("POST", "/v1/guest-links", {"course_id": COURSE, "usage_limit": 1})[
            "url"
        ]
    open_shop(world, lessons[3])
    author = world.gateway(
        "POST", "/v1/users", {"email": "author@example.org", "boom_code": "223456789", "locale": "en"}
    )["id"]
    world.gateway("PUT", f"/v1/users/{author}/roles", {"role": "author", "course_id": COURSE})
    world.gateway("POST", "/v1/users", {"email": "asker@example.org", "boom_code": "323456789", "locale": "en"})
    for screen in SCREENS:
        by_screen[screen]["stranger"] = world.control(
            "POST", "/telegram/users", {"first_name": "Anna", "language_code": "en"}
        )["user"]
    print(
        run_node(
            "mini_app.mjs",
            world.gateway_url,
            world.sandbox_url,
            telegram,
            SCREENSHOTS,
            {"bot": BOT_TOKEN, "students": by_screen},
        )
    )
    for screen in SCREENS:
        assert_one_message_after_buying(world, by_screen[screen]["stranger"])
    for secret in ("id_recovery", "hash=", "123456780"):
        assert secret not in world.log("web-gateway"), f"{secret} is in the gateway's log"
    world.assert_no_dead_letters()
