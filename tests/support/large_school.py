"""A school with the benchmarks' students and the rows of all other daemons around them."""
import pathlib
import uuid

from psycopg2.extensions import adapt

import services
from exams import add_exam
from support import box_office
from support.check_in import add_entrance
from support.media import Media
from support.publisher import add_post
from support.school import School
from support.site_data import FIRST, Students, add_course
from support.stage import go_live
from support.world import COURSE, eventually, free_port

OWNER, ADMINISTRATOR = box_office.SELLER, "administrator@example.org"

# stepik-sync and boomstream-grant have no pages. They stay off, because the sandbox does not know these students.
DAEMONS = ("web-gateway", *services.setting_by_program("INTERNAL_PORT"))


class LargeSchool:
    """`ids` holds the id of one sample of each kind, such as "order" or "show"."""

    def __init__(self, world):
        self.world = world
        self.students = Students(world)
        self.ids = {"course": COURSE}
        world.gateway_url = f"http://127.0.0.1:{free_port()}"
        world.start("sandbox")
        world.control("PUT", "/settings", {"telegram_chat_per_second": 0})
        media = Media(world)
        # Without a mail server an audience's email branch would not run. No email has to arrive.
        mail = {"SMTP_URL": "smtp://127.0.0.1:1", "MAIL_FROM": "school@example.org"}
        self._settings = {
            "web-gateway": media.for_gateway,
            "stage": media.for_stage,
            "telegram-bot": {**mail, "TELEGRAM_CHAT_MESSAGES_PER_SECOND": "0"},
        }

    def fill(self, students):
        """Leaves the daemons running. They are stopped during the load, so that no statement waits for it."""
        self._start_daemons()
        add_course(self.world)
        self._add_samples()
        for daemon in DAEMONS:
            self.world.stop(daemon)
        self.students.grow_to(students)
        self._add_rows_around_students()
        self._start_daemons()
        eventually(
            120, "the stuck students are noted", lambda: self.world.sql("table accounts.at_risk_students limit 1")
        )

    def promote_student(self, role):
        """Makes a student an "owner" or "administrator", who then sees both kinds of screens. Returns the Telegram
        ID."""
        ordinal, grant = {
            "owner": (1, {"role": "author", "course_id": COURSE}),
            "administrator": (3, {"role": "admin"}),
        }[role]
        telegram_id = self.students.register_telegram_ids(ordinal + 1)[ordinal]
        user = self._value("select id::text from accounts.users where telegram_id = %s", telegram_id)
        self.world.gateway("PUT", f"/v1/users/{user}/roles", {**grant, "reason": "helps out"})
        self.world.pass_second_factor(user)
        return telegram_id

    def sign_in(self, role):
        """Returns the "owner" or the "administrator" as a Visitor."""
        visitor = self.world.visitor({"owner": OWNER, "administrator": ADMINISTRATOR}[role])
        self.world.pass_second_factor(self.ids[role])
        self.world.sql("update accounts.imports set user_id = %s", self.ids[role])  # Only its author sees an import.
        return visitor

    def _start_daemons(self):
        """One by one: if all ran their first jobs at once, a statement's time would be mostly its wait for a core."""
        busy = (
            "select 1 from pg_stat_activity where datname = current_database() and state = 'active'"
            " and backend_type = 'client backend' and pid <> pg_backend_pid()"
        )
        for daemon in DAEMONS:
            self.world.start(daemon, APP_URL=self.world.gateway_url, **self._settings.get(daemon, {}))
            eventually(120, f"the first jobs of {daemon} have ended", lambda: not self.world.sql(busy))

    def _value(self, query, *params):
        return self.world.sql(query, *params)[0][0]

    def _add_samples(self):
        world, api, ids, school = self.world, self.world.gateway, self.ids, School.from_world(self.world)
        in_course = {"course_id": COURSE}
        ids.update({kind: str(uuid.uuid4()) for kind in ("design", "gift_rule", "package")})
        ids["lesson"] = world.lessons()[0][0]

        owner, buyer = box_office.seller(school), box_office.add_person(school)
        ids["owner"] = self._value("select id::text from accounts.users where email = %s", OWNER)
        ids["administrator"] = api("POST", "/v1/users", {"email": ADMINISTRATOR, "locale": "en"})["id"]
        api("PUT", f"/v1/users/{ids['administrator']}/roles", {"role": "admin", "reason": "runs the school"})

        ids["product"] = self._value("select product_id::text from billing.products")
        buyer.send(f"/shop/{ids['product']}", f"/shop/{ids['product']}/order", payment_method="yookassa RUB 500000")
        ids["order"] = self._value("select order_id::text from billing.orders")
        box_office.pay(school, ids["order"])
        show = box_office.add_show(school, is_live=True)
        box_office.buy(school, buyer, show)
        ids["show"], ids["ticket_order"] = show["show_id"], self._value("select order_id::text from tickets.tickets")
        add_entrance(world, show, "Main door")
        go_live(school, show, "ended")

        ids["exam"], ids["exam_question"] = add_exam(api, COURSE)
        api("PUT", f"/v1/leaderboards/{COURSE}/settings", {"is_enabled": True})
        api(
            "PUT",
            f"/v1/certificate-templates/{ids['design']}",
            {"courses": [COURSE], "signer": "Boris", "is_enabled": True},
        )
        eventually(60, "the bot has read its gifts", lambda: world.sql("select 1 from telegram.gift_lists"))
        api("PUT", f"/v1/gifts/rules/{ids['gift_rule']}", {"occasion": "certificate"})
        api("PUT", f"/v1/packages/{ids['package']}", {**in_course, "title": "Reviews"})

        ids["guest"] = api("POST", "/v1/guests", {**in_course, "email": "guest@example.org"})["guest_id"]
        ids["guest_link"] = api("POST", "/v1/guest-links", {**in_course, "usage_limit": 10})["link_id"]
        webhook = {**in_course, "url": "http://127.0.0.1:1/", "types": ["grant_issued"]}
        ids["webhook"] = api("POST", "/v1/webhooks", webhook)["webhook_id"]
        owner.send("/admin/students/import", "/admin/students/import", table=b"email\nnew@example.org")
        ids["import"] = self._value("select import_id::text from accounts.imports")
        ids["redrive"] = self._value(
            "insert into accounts.redrives (redrive_id, queue, actor, requeued_message_ids, previously_processed)"
            " values (gen_random_uuid(), 'boomstream-grant.passes', 'user/' || %s, '{}', '{}') returning redrive_id::text",
            ids["owner"],
        )
        ids["channel"] = self._value(
            "insert into telegram.channels (bot, chat_id, kind, title, course_id, admin_since, can_invite, can_restrict)"
            " values ('main', -1, 'channel', 'Club', %s, now(), true, true) returning channel_id::text",
            COURSE,
        )
        ids["post"] = add_post(school, approve=False, send_at=box_office.in_hours(5))["post_id"]

    def _add_rows_around_students(self):
        script = pathlib.Path(__file__).with_suffix(".sql").read_text()
        literals = {name: adapt(value) for name, value in {**self.ids, "first": FIRST}.items()}
        # As on a replica, triggers do not fire: the script itself writes what they would.
        self.world.sql(f"begin; set local session_replication_role = replica; {script % literals} commit")
        self.world.sql("vacuum analyze")
        student = "select id::text from accounts.users where stepik_user_id = %s"
        self.ids.update(
            student=self._value(student, FIRST + 10),
            other_student=self._value(student, FIRST + 11),
            question=self._value("select question_id::text from accounts.questions limit 1"),
            task=self._value("select task_id::text from fulfilment.tasks limit 1"),
            certificate=self._value("select certificate_id::text from rewards.certificates limit 1"),
        )
