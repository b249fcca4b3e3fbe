"""An author follows every numbered step of docs/guide/en word for word (guide.mjs), from connecting a course to the
analytics. Students, Telegram and the encoder play their parts when the browser's script asks for them."""
import contextlib
import html
import re

import pytest

from support import box_office, channels
from support.browser_callbacks import serve_callbacks
from support.media import Encoder, Media
from support.school import AUTHOR, School
from support.stage import ingest_url
from support.world import COURSE, eventually, free_port

pytestmark = pytest.mark.long("browser")

COPY = 300001  # the Stepik ID of the next cohort


class Cast:
    """Everybody but the author. The script calls the public methods by name."""

    def __init__(self, school, author, encoders):
        self._school, self._world, self._author, self._encoders = school, school.world, author, encoders

    def _newest(self, column, table, order="created_at"):
        return self._world.sql(f"select {column}::text from {table} order by {order} desc limit 1")[0][0]

    def _show(self):
        return self._world.gateway("GET", f"/v1/shows/{self._newest('show_id', 'tickets.shows')}")

    def enrol_students(self):
        """Maria passes every lesson. Boris, who has a second account, stops after two."""
        school, world = self._school, self._world
        school.lessons = [lesson for lesson, steps in world.lessons() if steps > 0]
        maria, boris = school.enrol("Мария", "Соколова"), school.enrol("Boris", "Orlov")
        for student in (maria, boris):
            channels.link_telegram(school, student)
        school.finish(maria)
        school.finish(boris, except_last=len(school.lessons) - 2)
        self._maria = world.visitor(maria["email"])
        self._maria.id = maria["id"]
        self._boris = boris

    def stall_boris(self):
        self._world.sql(
            "insert into accounts.at_risk_students values ('stuck', %s, %s, now())", COURSE, self._boris["user"]
        )

    def accept_team_invitation(self):
        return self._school.sign_in_link(box_office.add_person(self._school, "Clara", "Curator", "en").email)

    def buy_product(self):
        product = self._newest("product_id", "billing.products")
        self._maria.send(f"/shop/{product}", f"/shop/{product}/order", payment_method="yookassa RUB 150000")
        box_office.pay(self._school, self._newest("order_id", "billing.orders", "ordinal"))

    def submit_homework(self):
        self.buy_product()
        eventually(60, "the package can be used", lambda: 'name="comment"' in self._maria.get("/homework"))
        self._maria.send(
            "/homework", "/homework/", address="https://github.com/maria/loops", comment="Is my loop right?"
        )

    def buy_stars(self):
        self._world.control("PUT", "/telegram/balance", {"stars": 1000})

    def link_telegram(self):
        self._phone = channels.link_telegram(self._school, self._author)

    def add_channel(self):
        channels.add_channel(self._school, self._phone, title="School news", username="school_news")
        eventually(60, "the bot knows the channel", lambda: self._world.sql("select 1 from telegram.channels"))

    def ask_question(self):
        self._maria.send("/help/ask", "/help/ask", text="Where is my certificate?")

    def register(self):
        show = self._show()
        eventually(60, "registration is open", lambda: "/order" in html.unescape(self._maria.get(show["path"])))
        box_office.buy(self._school, self._maria, show)

    def upload_video(self):
        self._world.control("PUT", "/videos/NEWVIDEO", {"state": "ready"})

    def add_lesson(self):
        module = self._world.control("GET", f"/courses/{COURSE}")["modules"][0]["module"]
        self._world.control("POST", "/course/add-lesson", {"section": module, "title": "A new lesson", "steps": 1})
        self._world.gateway("POST", f"/v1/courses/{COURSE}/sweeps", {})

    def unlock_too_much(self):
        lesson = self._school.lessons[5]
        rule = {"scope": "lesson", "scope_id": lesson, "rule": "on_enrollment"}
        self._world.gateway("PUT", f"/v1/courses/{COURSE}/rules", rule)
        unlocked = "select from access.v_grants where user_id = %s and lesson_id = %s and state = 'confirmed'"
        eventually(60, "Boris has the video", lambda: self._world.sql(unlocked, self._boris["id"], lesson))

    def copy_on_stepik(self):
        self._world.control("POST", "/courses", {"course": COPY, "copy_of": COURSE, "title": "The next cohort"})

    def sign_in_again(self):
        return self._school.sign_in_link()

    def add_new_author(self):
        application = {"course": COPY, "client_id": "heir-client", "client_secret": "heir-secret"}
        self._world.control("POST", "/course/application", application)
        self._world.gateway("POST", "/v1/users", {"email": "heir@example.org", "locale": "en"})
        return self._school.sign_in_link("heir@example.org")

    def start_encoder(self):
        self._encoders.enter_context(Encoder(ingest_url(self._school, self._show())))


def test_author_follows_the_guides(world):
    world.gateway_url = f"http://127.0.0.1:{free_port()}"
    media, site = Media(world), {"APP_URL": world.gateway_url}
    mail = {"SMTP_URL": "smtp://127.0.0.1:1", "MAIL_FROM": "school@example.org"}  # No email has to arrive.
    world.start_all(web_gateway={**site, **mail, **media.for_gateway})
    for daemon in (
        "telegram-bot",
        *(module for module in world.modules if module not in ("monitor", "webhook-sender")),
    ):
        world.start(daemon, **site, **{"stage": media.for_stage, "telegram-bot": mail}.get(daemon, {}))
    school = School.from_world(world)
    author = school.add_author(AUTHOR, first_name="Vera", last_name="Ivanova", locale="en")
    with contextlib.ExitStack() as encoders:
        cast = Cast(school, author, encoders)
        with serve_callbacks({name: getattr(cast, name) for name in dir(cast) if re.match("[a-z]", name)}) as backstage:
            print(
                school.browse(
                    "author_guide.mjs", backstage=backstage, link=school.sign_in_link(), course=COURSE, copy=COPY
                )
            )
    world.assert_no_crashes()
