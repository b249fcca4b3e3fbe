"""A school with the enabled modules only, and one sample of each thing that has a page."""
import re
import uuid

from exams import add_exam
from shop import sell_review_package, add_sample_submissions
from support import box_office
from support.check_in import add_entrance
from support.media import Media
from support.phone import OFFSET, Phone, link_account, enable_staff_commands
from support.publisher import add_post
from support.school import School
from support.stage import go_live
from support.world import COURSE, eventually

STUDENT_SURNAME = "Sokolova"  # Nobody else has it.
ROLES = {"student": None, "author": {"role": "author", "course_id": COURSE}, "administrator": {"role": "admin"}}


def daemon_settings(world):
    """Returns them as School takes them, and starts the media servers that stage needs."""
    # The pages about passwords need a mail server. No email has to arrive.
    gateway, stage = {"SMTP_URL": "smtp://127.0.0.1:1", "MAIL_FROM": "school@example.org"}, {}
    if "stage" in world.modules:
        media = Media(world)
        gateway, stage = gateway | media.for_gateway, media.for_stage
    return {"web_gateway": gateway, "stage": stage, "telegram_bot": {"TELEGRAM_CHAT_MESSAGES_PER_SECOND": "0"}}


class SmallSchool(School):
    """`people` has a student with Telegram for each of ROLES. The plain student has finished the course."""

    def __init__(self, world):
        super().__init__(world, ["telegram-bot", *world.modules], **daemon_settings(world))
        world.control("PUT", "/settings", {"telegram_chat_per_second": 0})
        world.attach_videos(self.lessons[:2])
        self.people = {role: self.add_person(grant, role) for role, grant in ROLES.items()}
        self.student = self.people["student"]
        enable_staff_commands(world)
        self.sign_in("administrator")  # Their staff commands need a second factor.
        self.finish(self.student)
        eventually(60, "the videos are open", lambda: world.grants() == 2)
        self.ids = {"course": COURSE, "lesson": self.lessons[0], "student": self.student["id"]}

    def add_person(self, grant=None, role=None):
        person = self.enrol(last_name=STUDENT_SURNAME if role == "student" else "Petrova")
        person["telegram"] = person["user"] + OFFSET
        link_account(self.world, person["user"], person["id"])
        if grant:
            self.world.gateway("PUT", f"/v1/users/{person['id']}/roles", {**grant, "reason": "works here"})
        self.world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": person["email"]})
        enrolled = "select 1 from learning.v_enrollments where stepik_user_id = %s"
        eventually(60, "the student is enrolled", lambda: self.world.sql(enrolled, person["user"]))
        phone = Phone(self.world, person["telegram"])
        phone.send("/start")
        phone.wait_for_message()
        return person

    def sign_in(self, role):
        visitor = self.world.visitor(self.people[role]["email"])
        if role == "administrator":
            visitor.get("/profile/second-factor")  # The page creates the secret.
            self.world.pass_second_factor(self.people[role]["id"])
        return visitor

    def add_samples(self):
        """Returns the paths of the samples to which no page links."""
        paths = add_core_samples(self)
        for module in self.world.modules:
            paths += SAMPLES[module](self) or []
        return paths


def add_core_samples(school):
    world, ids, author = school.world, school.ids, school.sign_in("author")
    classmate = school.add_person()  # A broadcast needs a recipient, and the crawlers turn their own notifications off.
    world.set_free_lessons(school.lessons[1])
    school.sign_in("student").send("/help/ask", "/help/ask", text="Where is my video?")
    ((ids["question"],),) = world.sql("select question_id::text from accounts.questions")
    broadcast = {"course_id": COURSE, "audience": "everybody", "text": "Hello, {{name}}!"}
    ids["broadcast"] = world.gateway("POST", "/v1/broadcasts", broadcast)["broadcast_id"]
    world.sql(
        "insert into telegram.channels (bot, chat_id, kind, title, course_id, admin_since, can_invite, can_restrict)"
        " values ('main', -1, 'channel', 'Club', %s, now(), true, true)",
        COURSE,
    )
    author.send("/admin/faq", "/admin/faq", question="When?", answer="Soon.")
    author.send("/admin/students/import", "/admin/students/import", table=b"email\nnew@example.org")
    ((imported,),) = world.sql("select import_id::text from accounts.imports")
    eventually(60, "the free lesson plays", lambda: world.sql("select from access.v_free_lessons"))
    world.sql(  # The API would refuse a course that is on sale.
        "insert into catalog.transfers values (%s, %s, null, now() + interval '7 days')",
        COURSE,
        school.people["administrator"]["email"],
    )
    team = f"/admin/courses/{COURSE}/team"
    return [
        f"/admin/questions/{ids['question']}",
        f"/admin/students/imports/{imported}",
        f"/admin/students/imports/{imported}/csv",
        f"/admin/students/{ids['student']}/merge?from={classmate['id']}",
        f"/admin/problems/external-buyers?course={COURSE}",
        f"/admin/problems/students?course={COURSE}&kind=video_missing",
        f"/admin/problems/failures?course={COURSE}&for=itself&reason=",
        "/team-invitations/" + re.search(r"team-invitations(?:/|&#x2F;)([\w-]+)", author.send(team, team))[1],
    ]


def add_order(school):
    box_office.seller(school)
    ((product,),) = school.world.sql("select product_id::text from billing.products")
    school.ids["product"] = product
    school.sign_in("administrator").send(
        f"/shop/{product}", f"/shop/{product}/order", payment_method="yookassa RUB 500000"
    )
    box_office.pay(school, school.world.sql("select order_id::text from billing.orders")[0][0])


def add_subscription(school):
    """Is not among SAMPLES, because it gives the student the whole course."""
    api, product = school.world.gateway, uuid.uuid4()
    fields = {"seller_id": api("GET", "/v1/sellers")["sellers"][0]["seller_id"], "title": "Club", "state": "on_sale"}
    fields |= {"term": "month", "prices": [{"currency": "USD", "amount": "9"}], "contents": [{"course_id": COURSE}]}
    api("PUT", f"/v1/products/{product}", fields)
    order = school.sign_in("student").send(
        f"/shop/{product}", f"/shop/{product}/order", payment_method="stripe USD 900", renews="on"
    )
    box_office.pay(school, re.search(r"/purchases/([0-9a-f-]{36})", order)[1])
    eventually(60, "the subscription has begun", lambda: school.world.sql("select from billing.subscriptions"))


def add_ticket(school):
    school.show = box_office.add_show(school, is_live="stage" in school.world.modules)
    school.ids["show"], student = school.show["show_id"], school.sign_in("student")
    _, spare = box_office.buy(school, student, school.show, quantity=2)
    offer = student.send(f"/tickets/{spare}/transfer", f"/tickets/{spare}/transfer")
    return [add_entrance(school.world, school.show, "Main door"), re.search(r"/accept-ticket/[\w-]+", offer)[0]]


def add_package(school):
    product = sell_review_package(school.seller, COURSE, "Reviews", {"RUB": "900"})
    add_sample_submissions(school.seller, school.sign_in("student"), school.student["email"], product)


def add_guests(school):
    school.world.gateway("POST", "/v1/guests", {"course_id": COURSE, "email": "guest@example.org"})
    return [school.world.gateway("POST", "/v1/guest-links", {"course_id": COURSE, "usage_limit": 10})["url"]]


def add_draft(school):
    school.ids["post"] = add_post(school, approve=False, send_at=box_office.in_hours(5))["post_id"]


def add_rewards(school):
    api, design = school.world.gateway, {"courses": [COURSE], "signer": "Boris", "is_enabled": True}
    api("PUT", f"/v1/leaderboards/{COURSE}/settings", {"is_enabled": True})
    api("PUT", f"/v1/certificate-templates/{uuid.uuid4()}", design)
    api("PUT", f"/v1/certificate-templates/{uuid.uuid4()}", {**design, "exam_id": add_exam(api, COURSE)[0]})
    eventually(60, "a certificate is issued", lambda: api("GET", "/v1/certificates?state=issued")["certificates"])
    eventually(60, "the bot has read its gifts", lambda: school.world.sql("select 1 from telegram.gift_lists"))
    api("PUT", f"/v1/gifts/rules/{uuid.uuid4()}", {"occasion": "certificate"})


def add_webhook(school):
    webhook = {"course_id": COURSE, "url": "http://127.0.0.1:1/", "types": ["lesson_passed"]}
    school.world.gateway("POST", "/v1/webhooks", webhook)


SAMPLES = {
    "billing": add_order,
    "box-office": add_ticket,
    "fulfilment": add_package,
    "guest-list": add_guests,
    "monitor": lambda school: None,
    "publisher": add_draft,
    "rewards": add_rewards,
    "stage": lambda school: go_live(school, school.show),
    "webhook-sender": add_webhook,
}
