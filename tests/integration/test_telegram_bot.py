"""The bot with real daemons. Buttons are found by their data; test_telegram_conversations.py compares the texts."""

import pytest
from support.phone import OFFSET, Phone, link_account
from support.traces import wait_for_no_traces
from support.world import BOT_TOKEN, COURSE, World, call, eventually, free_port

pytestmark = pytest.mark.modules()


def check_lesson_navigation(phone, lesson, title):
    phone.send("/start")
    home = phone.wait_for_message("📚")
    phone.press(home, "back_")
    modules = phone.wait_for_edit(home, "📚")
    phone.press(modules, "sec_")
    module = phone.wait_for_edit(modules, "📂")
    phone.press(module, f"lesson_{COURSE}_{lesson}")
    card = phone.wait_for_edit(module, title)
    assert len(phone.messages()) == 1, f"one message changes, but there are {len(phone.messages())}"
    assert phone.button(card, f"{phone.world.sandbox_url}/lesson/{lesson}"), "the card does not lead to the lesson"


def check_unlock_notification(world, phone, stepik_id, lesson, title):
    before = phone.messages()[-1]["message_id"]
    world.pass_lesson(stepik_id, lesson)
    notification = phone.wait_for_message(title, after=before, limit=60)
    watch = phone.button(notification, f"/app/watch/{lesson}/next")
    assert call(world.gateway_url, "GET", watch.removeprefix(world.gateway_url))[0] == 200, f"{watch} leads nowhere"
    phone.send("/my")
    phone.button(phone.wait_for_message("🎬", after=notification["message_id"]), f"lesson_{COURSE}_{lesson}")
    eventually(
        60,
        "the notification is in the ledger",
        lambda: world.sql(
            "select 1 from telegram.v_notifications where lesson_id = %s and notified_at is not null", lesson
        ),
    )


def check_student_commands(world, phone):
    last = phone.messages()[-1]["message_id"]
    for command in ("/why", "/next", "/check", "/notify", "/help", "/site"):
        phone.send(command)
        last = phone.wait_for_message(after=last)["message_id"]
    link = phone.button(phone.messages()[-1], "/login/link")
    assert (
        call(world.gateway_url, "GET", link.removeprefix(world.gateway_url))[0] == 200
    ), "the link to the site does not work"
    for language, word in (("en", "lessons"), ("uk", "уроків"), ("ru", "уроков")):
        phone.send("/lang")
        choice = phone.wait_for_message(after=last)
        phone.press(choice, f"lang_{language}")
        phone.wait_for_edit(choice)
        phone.send("/start")
        last = phone.wait_for_message("📚", word, after=choice["message_id"])["message_id"]


def set_up_shop(world):
    """The course is paywalled now: 250 Stars."""
    world.sql(
        """
        with s as (insert into billing.sellers (seller_id, name) values (gen_random_uuid(), 'School') returning seller_id),
        c as (insert into billing.seller_courses (course_id, seller_id, purchase_required_since) select %s, seller_id, '2020-01-01' from s),
        a as (insert into billing.provider_accounts (account_id, seller_id, provider, settings, currencies, payment_window, webhook_token)
          select gen_random_uuid(), seller_id, 'stars', '{}', '{XTR}', '30 min', 'x' from s),
        p as (insert into billing.products (product_id, seller_id, title, term, state)
          select gen_random_uuid(), seller_id, 'The whole course', 'forever', 'on_sale' from s returning product_id),
        o as (insert into billing.product_contents (product_id, course_id) select product_id, %s from p)
        insert into billing.prices (product_id, currency, amount) select product_id, 'XTR', 250 from p""",
        COURSE,
        COURSE,
    )


def check_purchase_in_chat(world, phone, stepik_id, lesson):
    world.pass_lesson(stepik_id, lesson)  # which alone unlocks nothing any more
    phone.send(f"/start lesson_{lesson}")
    card = eventually(60, "the lesson can be bought", lambda: phone.last_with_button("buy_"))
    phone.press(card, "buy_")
    invoice = phone.wait_for_message("The whole course", "Видео открываются по одному", after=card["message_id"])
    link = next(value for _, kind, value in phone.buttons(invoice) if kind == "url")
    checkout = world.control("POST", "/telegram/pay", {"user": phone.id, "invoice": link})["checkout"]
    eventually(
        60,
        "the bot lets the student pay",
        lambda: world.control("GET", f"/telegram/checkouts/{checkout}")["state"] == "paid",
    )
    bought = phone.wait_for_message("🔔", "The whole course", after=invoice["message_id"], limit=60)
    plays = [text for text, _, _ in phone.buttons(bought) if text.startswith("▶")]
    assert len(plays) == 1 and phone.button(bought, "/app/watch/"), f"one ▶ after buying, not {phone.buttons(bought)}"
    eventually(
        60,
        "the lesson is open",
        lambda: world.sql("select 1 from access.grants where lesson_id = %s and state = 'confirmed'", lesson),
    )
    phone.send("/paysupport")
    phone.button(phone.wait_for_message("The whole course", "School", after=bought["message_id"]), "/app/purchases/")
    assert world.control("GET", "/telegram/bots")["bots"][0]["stars"] == 250, "the seller's bot does not have the Stars"


def check_stars_refund(world, phone, lesson):
    ((order, user),) = world.sql("select order_id::text, user_id from billing.orders where state = 'paid'")
    world.gateway("POST", f"/v1/orders/{order}/refund", {"amount": "250", "reason": "The student asked for it."})
    eventually(
        60, "the student has the Stars again", lambda: world.control("GET", "/telegram/bots")["bots"][0]["stars"] == 0
    )
    eventually(60, "the ledger says so", lambda: world.sql("select 1 from billing.refunds where state = 'returned'"))
    eventually(
        60,
        "the lesson is closed",
        lambda: not world.sql(
            "select 1 from access.grants where user_id = %s and lesson_id = %s and state = 'confirmed'", user, lesson
        ),
    )


def check_free_order(world, phone, lesson):
    world.sql("update billing.prices set currency = 'RUB', amount = 0")
    before = phone.messages()[-1]["message_id"]
    phone.send(f"/start lesson_{lesson}")
    card = eventually(
        60,
        "the lesson is free",
        lambda: next(
            (
                m
                for m in phone.messages()
                if m["message_id"] > before and any(text == "Получить бесплатно" for text, _, _ in phone.buttons(m))
            ),
            None,
        ),
    )
    phone.press(card, "buy_")
    phone.wait_for_message("The whole course", "платить ничего не нужно", after=card["message_id"])
    phone.wait_for_message("🔔", "Это бесплатно.", after=card["message_id"])


def check_account_deletion(world, phone, user):
    """An operator deletes the student's account, after which no table identifies the student. Stepik and Telegram
    ids remain only in historical records."""
    ((email, first_name),) = world.sql("select email, first_name from accounts.users where id = %s", user)
    (profile,) = world.sql("select first_name, username from telegram.telegram_users where telegram_id = %s", phone.id)
    identifiers = [w for w in {email, first_name, *profile} if w]
    world.gateway(
        "POST",
        "/v1/grants",
        {
            "user": user,
            "course": COURSE,
            "lesson": world.lessons()[0][0],
            "reason": f"{email} was ill",
            "message_to_student": f"Get well soon, {profile[0]}",
        },
    )
    partial_match = world.ctl("users", "erase", email[1:], "--reason", "asked for it by email", "--yes", check=False)
    assert (
        partial_match.returncode != 0 and "no user matches" in partial_match.stderr
    ), f"a partial email address matches a user: {partial_match.stdout}{partial_match.stderr}"
    dry_run = world.ctl("users", "erase", email, "--reason", "asked for it by email")
    assert (
        "telegram" not in dry_run.stdout and "grants" in dry_run.stdout and "--yes" in dry_run.stderr
    ), f"the dry run says: {dry_run.stdout}{dry_run.stderr}"
    world.ctl("users", "erase", email, "--reason", "asked for it by email", "--yes")
    wait_for_no_traces(world, identifiers)


@pytest.fixture
def world():
    with World("telegram_bot") as world:
        world.gateway_url = f"http://127.0.0.1:{free_port()}"  # the Mini App's site knows its own address
        world.start_all(web_gateway={"APP_URL": world.gateway_url, "TELEGRAM_BOT_TOKEN": BOT_TOKEN})
        # The bot sends bursts of at most three messages to a chat, but a delayed one may arrive with the next burst.
        world.control("PUT", "/settings", {"telegram_chat_at_once": 4})
        world.start("telegram-bot")
        for module in world.modules:
            world.start(module)
        world.connect_course()
        yield world
        assert world.control("GET", "/telegram/ledger")["refused"] == 0, "Telegram's rate limits were exceeded"
        world.assert_no_dead_letters()
        world.assert_no_crashes()


def test_a_stranger_browses_the_courses(world):
    user = world.control("POST", "/telegram/users", {"first_name": "Zoe", "language_code": "en"})["user"]
    stranger = Phone(world, user)
    stranger.send("/start")
    hello = stranger.wait_for_message("Hello, Zoe")
    assert "📚" not in hello["text"], "a course without videos is named"
    world.attach_videos([world.lessons()[0][0]])
    stranger.press(hello, "courses")
    stranger.wait_for_edit(hello, "📚")


def test_formatted_questions_reach_support(world):
    phone = Phone(world, world.control("POST", "/telegram/users", {"first_name": "Zoe", "language_code": "en"})["user"])
    paragraph = {"type": "paragraph", "text": ["Where is ", {"type": "bold", "text": "my video"}, "?"]}
    checklist = {"title": "Please", "tasks": [{"id": 1, "text": "unlock it"}]}
    phone.press(phone.ask("/help"), "ask")
    phone.wait_for_message("Send your question")
    for content, text in (
        ({"rich_message": {"blocks": [paragraph]}}, "Where is my video?"),
        ({"checklist": checklist}, "Please\n☐ unlock it"),
    ):
        world.control("POST", "/telegram/send-formatted", {"user": phone.id, **content})
        stored = "select from accounts.question_messages where text = %s"
        eventually(60, f"support has {text!r}", lambda: world.sql(stored, text))


def learn_in_chat(world):
    """A new student passes the first lesson. Returns their phone, Stepik ID and account, and the next lesson."""
    lessons = [lesson for lesson, steps in world.lessons() if steps > 0]
    world.attach_videos(lessons[:3])
    ((stepik_id, user),) = world.enrol(1)
    link_account(world, stepik_id, user)
    titles = dict(world.sql("select lesson_id, lesson_title from learning.v_structure where course_id = %s", COURSE))
    eventually(
        30,
        "he is a student of the course",
        lambda: world.sql("select 1 from learning.v_enrollments where stepik_user_id = %s", stepik_id),
    )

    phone = Phone(world, stepik_id + OFFSET)
    check_lesson_navigation(phone, lessons[0], titles[lessons[0]])
    check_unlock_notification(world, phone, stepik_id, lessons[0], titles[lessons[0]])
    return phone, stepik_id, user, lessons[1]


@pytest.mark.main_path
def test_a_student_is_told_of_an_unlocked_video(world):
    learn_in_chat(world)


@pytest.mark.modules("billing")
def test_a_student_learns_buys_gets_a_refund_and_is_erased(world):
    """This is one story, because the erasure at its end has to remove what every earlier step has stored."""
    phone, stepik_id, user, lesson = learn_in_chat(world)
    check_student_commands(world, phone)
    set_up_shop(world)
    check_purchase_in_chat(world, phone, stepik_id, lesson)
    check_stars_refund(world, phone, lesson)
    check_free_order(world, phone, lesson)
    check_account_deletion(world, phone, user)
