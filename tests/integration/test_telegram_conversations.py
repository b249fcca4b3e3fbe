"""Every command, button and dialogue of the bot, in three languages and with all daemons.

What the phone shows is compared with conversations/<language>.txt. After a change of texts, pytest's option
--write-conversations writes these files again, and their diff is what people will see.

Each step waits until the bot has handled it and has nothing more to send, so it sees the whole response."""
import difflib
import email
import pathlib
import re
from concurrent.futures import ThreadPoolExecutor

import pytest
from aiosmtpd.controller import Controller
from support.box_office import add_person, add_show, add_telegram, buy, move_start_to_next_hour
from support.channels import connect_channel
from support.clock import wait_out_end_of_day
from support.free_courses import enable_sign_in
from support.phone import OFFSET, Phone, link_account, enable_staff_commands
from support.publisher import add_post
from support.school import School
from support.world import BOT_TOKEN, COURSE, World, eventually, free_port

HERE = pathlib.Path(__file__).resolve().parent
LANGUAGES = ("ru", "uk", "en")
SPEEDUP = 10  # times Telegram's limit of one message a second for each chat
# text that differs between runs
VARIABLE = [
    (re.compile(r"(Order|Заказ|Замовлення) \d+\."), r"\1 <number>."),
    (re.compile(r"\b\d+ (s|с|seconds?|сек\w*)\b"), "<seconds>"),
    (re.compile(r"just now|только что|(?<!, )щойно|\b\d+ (minute|минут|хвилин)\w* (ago|назад|тому)"), "<moments ago>"),
    (re.compile(r"(today|сегодня|сьогодні|\b\d+ \w+( (?!2090)\d{4})?) (at|в|об?) \d\d:\d\d(?= \()"), "<soon>"),
    (
        re.compile(r": \d+ (of|из|із) \d+(\. [^:]+: ).* UTC\..*"),
        r": <ready> \1 <earned>\2<time>.",
    ),  # counted each minute
    (re.compile(r"http://\S+/p/\w+"), "<the post's link>"),
]
CLOCK = re.compile(r"(?<= )\d\d:\d\d$")  # at the end of a button: what time it is there


class Mailbox:
    """The mail server: keeps the last text for each address."""

    def __init__(self):
        self.to = {}

    async def handle_DATA(self, server, session, envelope):
        message = email.message_from_bytes(envelope.content)
        parts = [p for p in message.walk() if p.get_content_type() == "text/plain"]
        self.to[envelope.rcpt_tos[0]] = parts[0].get_payload(decode=True).decode()
        return "250 OK"


class Conversation:
    """One phone, and what was done and seen on it."""

    def __init__(self, world, telegram_id, name):
        self.world, self.phone = world, Phone(world, telegram_id)
        self.seen = {}
        self.lines = [f"=== {name} ==="]

    def write(self, text, shown=None):
        self.record_action(shown or text, lambda: self.phone.send(text))

    def press(self, prefix):
        """Presses the button whose data begins with `prefix`, in the last message that has one."""
        message = self.phone.last_with_button(prefix)
        assert (
            message is not None
        ), f"no button {prefix}; on the phone: {[m.get('text') for m in self.phone.messages()[-3:]]}"
        name = next(
            text for text, _, value in self.phone.buttons(message) if value == self.phone.button(message, prefix)
        )
        self.record_action(f"[{CLOCK.sub('<now>', name)}]", lambda: self.phone.press(message, prefix))

    def record_event(self, description, action, expects_message=True):
        """Causes an external event, and records the screen, by default once the bot has sent a notification."""
        before = dict(self.seen)
        self.lines.append(f"({description})")
        action()
        if expects_message:
            eventually(
                60,
                f"the bot reports that {description}",
                lambda: {m["message_id"]: m for m in self.phone.messages()} != before,
            )
        self._record_screen()

    def _handled(self):
        return self.world.sql(
            "select count(*) from telegram.updates where chat_id = %s and handled_at is not null", self.phone.id
        )[0][0]

    def record_action(self, description, action):
        before = self._handled()
        self.lines.append("> " + description)
        action()
        eventually(30, f"{description} is handled", lambda: self._handled() > before)
        self._record_screen()

    def _record_screen(self):
        eventually(
            60,
            "nothing more is to be sent",
            lambda: not self.world.sql(
                "select 1 from telegram.messages where chat_id = %s and done_at is null and not_before <= now() union all "
                "select 1 from telegram.progress_check_messages join telegram.progress_checks using (request_id) where chat_id = %s and outcome is null limit 1",
                self.phone.id,
                self.phone.id,
            ),
        )
        for m in self.phone.messages():
            if self.seen.get(m["message_id"]) == m:
                continue
            text = m.get("text") or "(a picture) " + m["caption"]
            for pattern, name in VARIABLE:
                text = pattern.sub(name, text)
            self.lines += ["", *("  " + line for line in text.splitlines())]
            for row in m.get("reply_markup", {}).get("inline_keyboard", []):
                self.lines.append("  " + " ".join(f"[{CLOCK.sub('<now>', b['text'])}]" for b in row))
            for row in m.get("reply_markup", {}).get("keyboard", []):
                self.lines.append("  " + " ".join(f"[[{b['text']}]]" for b in row))
            self.seen[m["message_id"]] = m
        self.lines.append("")


def add_user_without_stepik(world, **fields):
    """Answers the lookup of the email at once, so that the bot's words do not depend on when stepik-sync does."""
    world.sql(
        "insert into learning.email_lookups (user_id, course_id, account_updated_at, looked_up_at, outcome)"
        " select %s, course_id, now(), now(), 'not_found' from catalog.courses"
        " on conflict (user_id, course_id) do update set looked_up_at = now(), outcome = 'not_found'",
        world.gateway("POST", "/v1/users", fields)["id"],
    )


def link_by_phone(world, language, number):
    user = world.control("POST", "/telegram/users", {"first_name": "Max", "language_code": language, "phone": number})[
        "user"
    ]
    add_user_without_stepik(
        world, email=f"max-{language}@example.org", first_name="Max", locale=language, phone="+" + number
    )
    chat = Conversation(world, user, "somebody whose phone number his teacher has written down")
    chat.write("/link")
    chat.press("link_phone")
    chat.record_action("[[his number]]", lambda: world.control("POST", "/telegram/contact", {"user": user}))
    chat.press("link_yes")
    return chat


def link_by_email(world, language, mailbox):
    user = world.control("POST", "/telegram/users", {"first_name": "Zoe", "language_code": language})["user"]
    address = f"zoe-{language}@example.org"
    add_user_without_stepik(world, email=address, first_name="Zoe", locale=language)
    chat = Conversation(world, user, "a stranger, who has an account after all")
    for text in ("/start", "/my", "/link"):
        chat.write(text)
    chat.press("link_email")
    chat.write("nobody")
    chat.write(address, "<her e-mail>")
    message = eventually(30, "the code is mailed", lambda: mailbox.to.get(address))
    chat.write("00000000")
    chat.write(re.search(r"\b\d{8}\b", message)[0], "<the code>")
    return chat


def student_conversation(world, language, stepik_id, lessons):
    chat = Conversation(world, stepik_id + OFFSET, "a student")
    chat.write("/start")
    for prefix in ("back_", "sec_", "back_", "courses", "back_", "sec_", f"lesson_{COURSE}_{lessons[0]}", "sec_"):
        chat.press(prefix)
    for text in (
        "/home",
        "/library",
        "/catalog",
        "/profile",
        "/next",
        "/my",
        "/why",
        "/help",
        "/menu",
        "hello",
        "/nonsense",
    ):
        chat.write(text)
    chat.record_event("a lesson is passed on Stepik", lambda: world.pass_lesson(stepik_id, lessons[0]))
    for text in (
        "/check",
        "/my",
        "/events",
        "/watch",
        "/subscriptions",
        "/stats",
        "/broadcast",
        "/paysupport",
        "/site",
        "/notify",
    ):
        chat.write(text)
    chat.press("notify_quiet")
    chat.press("notify_zone_Europe/Moscow")
    for prefix in ("notify_topic", "notify_topic_0_news", "notify_topic_1_news"):
        chat.press(prefix)
    chat.write("/lang")
    chat.press(f"lang_{language}")
    chat.write("/stop")
    chat.write("/cancel")
    return chat


def author_conversation(world, author, student, lessons):
    chat = Conversation(world, author + OFFSET, "an author")
    enable_staff_commands(world)
    chat.write("/admin")
    chat.press("staff_problems")
    chat.press("staff_today")
    chat.press("staff_find")
    chat.write(str(student), "<Stepik's number of the student>")
    chat.press("staff_lessons_")
    chat.press("staff_lesson_")
    chat.press("staff_open_")
    chat.write("He was ill, and knows it all.")
    chat.press("staff_neutral")
    chat.write("/admin")
    chat.press("cast_new")
    chat.press("cast_to_")
    chat.write("Tomorrow at <ten> we meet live.")
    chat.press("cast_edit_")
    chat.write("/cancel")
    chat.write("/admin")
    chat.press("cast_list")
    chat.write("/stats")
    chat.write("/broadcast")

    def enable_second_factor(until):
        world.sql(
            "insert into accounts.second_factors (user_id, secret_ciphertext, confirmed_at, bot_unlocked_until) select id, '', now(), now() + %s::interval"
            " from accounts.users where telegram_id = %s on conflict (user_id) do update set bot_unlocked_until = excluded.bot_unlocked_until",
            until,
            author + OFFSET,
        )

    chat.record_event(
        "a second factor is set up on the site", lambda: enable_second_factor("0 s"), expects_message=False
    )
    chat.write("/admin")
    chat.record_event("it is shown there", lambda: enable_second_factor("12 hours"), expects_message=False)
    chat.write("/admin")
    chat.press("staff_find")
    chat.record_event("twelve hours go by", lambda: enable_second_factor("0 s"), expects_message=False)
    chat.write(str(student), "<Stepik's number of the student>")
    return chat


def support_conversation(world, language, author, account):
    """From a stranger to the course's only author, and back."""
    world.sql("delete from accounts.user_roles")
    world.sql("insert into accounts.user_roles (user_id, role, course_id) values (%s, 'author', %s)", account, COURSE)
    world.sql("delete from accounts.second_factors")
    enable_staff_commands(world)
    user = world.control("POST", "/telegram/users", {"first_name": "Ben", "language_code": language})["user"]
    asker, staff = Conversation(world, user, "a stranger with a question"), Conversation(
        world, author + OFFSET, "the author who answers"
    )
    staff.seen = {m["message_id"]: m for m in staff.phone.messages()}
    asker.write("/help")
    asker.press("faq_")
    asker.press("ask_")
    staff.record_event("somebody asks", lambda: asker.write("Does <b>old.example</b> still count?"))
    staff.press("reply_")
    asker.write("I mean the old course.")
    asker.record_event("the author answers", lambda: staff.write("It does: https://example.org/old"))
    asker.press("ask_more_")
    return [asker, staff]


def attendee_conversation(school, language):
    show = add_show(school, ticket_types=(("Stalls", "0", None),), title="Open evening", venue="Main Street 1")
    school.world.sql(
        "update tickets.shows set starts_at = '2090-01-15 16:00Z', ends_at = '2090-01-15 18:00Z' where show_id = %s",
        show["show_id"],
    )
    person = add_person(school, "Anna", "Bell", language)
    chat = Conversation(school.world, add_telegram(school, person).id, "a ticket's holder")
    chat.seen = {m["message_id"]: m for m in chat.phone.messages()}
    chat.record_event("a free ticket is taken", lambda: (buy(school, person, show), wait_for_ticket_images(chat, 1)))
    chat.write("/menu")
    return chat, show


def wait_for_ticket_images(chat, count):
    eventually(120, "the QR code is in the chat", lambda: sum("photo" in m for m in chat.phone.messages()) == count)


def attendee_conversations(world):
    for daemon in ("billing", "box-office"):
        world.start(daemon)
    school = School.from_world(world)
    found = {language: attendee_conversation(school, language) for language in LANGUAGES}
    for _, show in found.values():
        move_start_to_next_hour(school, show)
    for chat, _ in found.values():
        chat.record_event("the event begins in an hour", lambda: wait_for_ticket_images(chat, 2), expects_message=False)
    return {language: chat for language, (chat, _) in found.items()}


def approver_conversation(school, language, channel):
    world = school.world
    world.sql("delete from accounts.user_roles")
    person = add_person(school, "Vera", "Bell", language)
    chat = Conversation(world, add_telegram(school, person).id, "an author with posts to approve")
    chat.seen = {m["message_id"]: m for m in chat.phone.messages()}
    world.sql("insert into accounts.user_roles (user_id, role, course_id) values (%s, 'author', %s)", person.id, COURSE)
    text = "**{{title}}**: {{price}}\n{{link}}"
    first, second = (add_post(school, [channel], approve=False, locale=language, texts=[text]) for _ in range(2))
    for post, day in ((first, 10), (second, 20)):  # the API takes no time that is this far away
        world.sql("update posts.posts set send_at = %s where post_id = %s", f"2090-01-{day} 10:00Z", post["post_id"])

    def state_of(post):
        return world.gateway("GET", f"/v1/posts/{post['post_id']}")["state"]

    chat.record_event(
        "two drafts have waited for five minutes",
        lambda: world.sql("update posts.posts set approval_reminder_at = now() where state = 'draft'"),
    )
    enable_staff_commands(world)
    chat.press("staff_post_")
    assert any("/posters/" in m.get("link_preview_options", {}).get("url", "") for m in chat.phone.messages())
    chat.record_event(
        "a colleague changes the text",
        lambda: world.sql(
            "update posts.posts set texts = %s, revision = revision + 1 where post_id = %s",
            [text + "\n100 ₽"],
            first["post_id"],
        ),
        expects_message=False,
    )
    chat.press("staff_postyes_")
    chat.record_event(
        "the price rises",
        lambda: world.sql("update billing.prices set amount = amount + 10000 where amount > 0"),
        expects_message=False,
    )
    chat.press("staff_postyes_")
    assert state_of(first) == "draft"
    question = chat.phone.last_with_button("staff_postyes_")
    chat.press("staff_postyes_")
    chat.record_action("[the same button again]", lambda: chat.phone.press(question, "staff_postyes_"))
    assert state_of(first) == "approved"
    chat.press("staff_posts")
    chat.press("staff_post_")
    chat.press("staff_postno_")
    chat.press("staff_postend_")
    assert state_of(second) == "cancelled"
    return chat


def approver_conversations(world):
    world.sql(
        "update tickets.shows set starts_at = '2090-01-15 16:00Z', ends_at = '2090-01-15 18:00Z'"
    )  # else new authors get reminders
    world.start("publisher", APP_URL=world.gateway_url)
    school = School.from_world(world)
    _, channel = connect_channel(school, title="News")
    return {language: approver_conversation(school, language, channel) for language in LANGUAGES}


def record_conversations(world, mailbox, mail_port):
    enable_sign_in(world)
    world.start_all(
        web_gateway={
            "TELEGRAM_BOT_TOKEN": BOT_TOKEN,
            "SMTP_URL": f"smtp://127.0.0.1:{mail_port}",
            "MAIL_FROM": "site@example.org",
        }
    )
    world.control("PUT", "/settings", {"telegram_time_scale": SPEEDUP})
    world.start("telegram-bot")
    lessons = [l for l, steps in world.connect_course() if steps > 0]
    world.attach_videos(lessons[:3])
    people = {}
    for language in LANGUAGES:
        people[language] = world.enrol(2)
        for stepik_id, account in people[language]:
            link_account(world, stepik_id, account)
            world.gateway(
                "PATCH", f"/v1/users/{account}", {"locale": language, "first_name": "Anna", "last_name": "Bell"}
            )
        world.gateway("PUT", f"/v1/users/{people[language][1][1]}/roles", {"role": "author", "course_id": COURSE})
    eventually(
        30,
        "they are students of the course",
        lambda: world.sql("select 1 from learning.v_enrollments having count(*) >= %s", 2 * len(LANGUAGES)),
    )

    def students(language):
        return [
            link_by_email(world, language, mailbox),
            link_by_phone(world, language, f"7999123450{LANGUAGES.index(language)}"),
            student_conversation(world, language, people[language][0][0], lessons),
        ]

    wait_out_end_of_day(300)  # the authors read how many students have passed a lesson today
    with ThreadPoolExecutor() as side_by_side:
        conversations = dict(zip(LANGUAGES, side_by_side.map(students, LANGUAGES)))
    for language, ((student, _), (author, _)) in people.items():
        conversations[language].append(author_conversation(world, author, student, lessons))
    world.gateway(
        "POST",
        "/v1/faq",
        {"list": f"course/{COURSE}", "question": "Is there a certificate?", "answer": "Yes, from Stepik."},
    )
    for language, (_, (author, account)) in people.items():
        conversations[language] += support_conversation(world, language, author, account)
    for language, chat in [*attendee_conversations(world).items(), *approver_conversations(world).items()]:
        conversations[language].append(chat)
    conversations = {
        language: "\n".join("\n".join(chat.lines) for chat in chats).replace("\n\n\n", "\n\n") + "\n"
        for language, chats in conversations.items()
    }
    world.assert_no_crashes()
    return conversations


@pytest.fixture(scope="module")
def transcripts():
    mail = Controller(Mailbox(), hostname="127.0.0.1", port=free_port(), ready_timeout=30)
    mail.start()
    limits = {"TELEGRAM_CHAT_MESSAGES_PER_SECOND": str(SPEEDUP)}
    try:
        with World("telegram_conversations", extra_env={"telegram-bot": limits}) as world:
            yield record_conversations(world, mail.handler, mail.port)
    finally:
        mail.stop()


@pytest.mark.parametrize("language", LANGUAGES)
def test_the_bot_says_what_is_recorded(transcripts, language, pytestconfig):
    file, seen = HERE / "conversations" / f"{language}.txt", transcripts[language]
    if pytestconfig.getoption("write_conversations"):
        file.write_text(seen)
    diff = "".join(difflib.unified_diff(file.read_text().splitlines(True), seen.splitlines(True), str(file), "seen"))
    assert not diff, f"if this change is intended, run pytest with --write-conversations\n{diff}"
