"""A school with every way in: a site, a bot, a Mini App, a mail server, a shop, guest links and an event."""
import contextlib
import email
import email.policy
import re
import uuid

from aiosmtpd.controller import Controller

from support import box_office
from support.free_courses import enable_sign_in
from support.person import Person
from support.school import School
from support.world import BOT_TOKEN, COURSE, World, eventually, free_port


def start_with_telegram(world, **gateway_settings):
    """Starts the core with sign-in by Stepik and Telegram. Returns three lessons, which have videos."""
    enable_sign_in(world)
    world.sandbox_url = f"http://127.0.0.1:{free_port()}"
    telegram = {"TELEGRAM_BOT_TOKEN": BOT_TOKEN, "TELEGRAM_WEB_URL": world.sandbox_url}
    world.register_bot()
    world.start_all(web_gateway={**telegram, **gateway_settings})
    world.start("telegram-bot", **telegram)
    lessons = [lesson for lesson, tasks in world.connect_course() if tasks > 0][:3]
    world.attach_videos(lessons)
    return lessons


class Mailbox:
    """An SMTP handler. `codes` has the last verification code or password link of each recipient."""

    def __init__(self):
        self.codes = {}

    async def handle_DATA(self, _server, _session, envelope):
        message = email.message_from_bytes(envelope.content, policy=email.policy.default)
        text = message["Subject"] + "\n" + message.get_body(("plain",)).get_content()
        if code := re.search(r"(?<!\S)\d{4} ?\d{4}\b|/login/password/set\?\S+", text):
            self.codes[envelope.rcpt_tos[0]] = code[0]
        return "250 OK"


class Entrances:
    """Everybody has passed the lesson `earned`. The lessons `bought` and `on_sale` are a product each."""

    add_author = School.add_author

    def __init__(self, world, codes, lessons):
        self.world, self.codes = world, codes
        self.earned, self.bought, self.on_sale = lessons
        self.lesson_link = f"/go/{COURSE}/{self.earned}"
        self.show = box_office.add_show(self, [("Entry", "0", None)])
        box_office.set_up_provider(self, "stars", receipts="nobody")
        self.products = {lesson: self._sell(lesson) for lesson in (self.bought, self.on_sale)}
        self.invitation = world.gateway("POST", "/v1/guest-links", {"course_id": COURSE, "usage_limit": 100})["url"]

    def _sell(self, lesson):
        product = uuid.uuid4()
        details = {
            "seller_id": self.world.gateway("GET", "/v1/sellers")["sellers"][0]["seller_id"],
            "title": f"Lesson {lesson}",
            "state": "on_sale",
            "prices": [{"currency": currency, "amount": "100"} for currency in ("RUB", "XTR")],
            "contents": [{"course_id": COURSE, "lesson_id": lesson}],
        }
        self.world.gateway("PUT", f"/v1/products/{product}", details)
        return f"/shop/{product}"

    def person(self):
        """A student on Stepik who has no account here."""
        (student,) = self.world.control("POST", "/students", {"course": COURSE, "count": 1})["students"]
        self.world.pass_lesson(student["user"], self.earned)
        return Person(self.world, self.codes, student)

    def buy(self, person, lesson):
        product = self.products[lesson]
        page = person.visitor.send(product, f"{product}/order", email=person.email)
        box_office.pay(self, re.search(r"/purchases/([0-9a-f-]{36})", page)[1])

    def buy_with_stars(self, person, lesson):
        product = self.products[lesson]
        person.open_app(product)
        person.press(person.form(f"{product}/order"))

        def invoice():
            person.reload()
            return next((c.target for c in person.controls if "/$" in c.target), None)

        self.world.control(
            "POST", "/telegram/pay", {"user": person.phone.id, "invoice": eventually(30, "an invoice", invoice)}
        )

    def accounts_of(self, person):
        """The accounts that have any of the person's identities, oldest first."""
        rows = self.world.sql(
            "select id::text from accounts.users where deleted_at is null"
            " and (email in %s or stepik_user_id = %s or telegram_id = %s) order by created_at",
            (person.stepik_email, person.other_email),
            person.stepik_id,
            person.phone.id,
        )
        return [account for account, in rows]

    def videos_of(self, account):
        query = "select lesson_id from access.v_grants where user_id = %s and state = 'confirmed'"
        return {lesson for lesson, in self.world.sql(query, account)}

    def await_videos(self, account, *lessons):
        eventually(30, f"{account} has exactly the videos {lessons}", lambda: self.videos_of(account) == set(lessons))


@contextlib.contextmanager
def open_entrances(name):
    mailbox = Mailbox()
    mail = Controller(mailbox, hostname="127.0.0.1", port=free_port(), ready_timeout=30)
    mail.start()
    with contextlib.ExitStack() as cleanup, World(name) as world:
        cleanup.callback(mail.stop)
        lessons = start_with_telegram(
            world,
            SMTP_URL=f"smtp://127.0.0.1:{mail.port}/site.example.org",
            MAIL_FROM="site@example.org",
            UNVERIFIED_EMAILS_PER_DAY="100000",
            TRUSTED_PROXIES="127.0.0.1",
        )
        for module in world.modules:
            world.start(module)
        yield Entrances(world, mailbox.codes, lessons)
        world.assert_no_dead_letters()
        world.assert_no_crashes()
