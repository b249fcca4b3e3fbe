"""The programs of d3cebf46 inferred unlocks from grants, and copied them. The upgrade records them, and has to lose nothing
and give nothing away."""
import re
import uuid

import pytest

from integration.test_prerelease_upgrade import LAST_CANDIDATE, build_earlier_programs, submit, watch
from support import box_office
from support.free_courses import allow_access, connect_stepik, enable_sign_in
from support.school import School
from support.world import COURSE, World, eventually

pytestmark = pytest.mark.long("prerelease-upgrade")

API = f"/v1/courses/{COURSE}"
REASON = {"reason": "a test"}
WORK = """select from accounts.outbox union all select from access.outbox union all select from billing.outbox
    union all select from access.reconcile_queue union all select from access.buyers
    where (due_at <= now() or request_deadline is not null) and not exists (select from accounts.boomstream_pause)"""
EFFECTS = """select event->>'type', event->'data'->>'user_id' from accounts.v_event_log where event->>'type' like 'grant%%'
    union all select 'notification', user_id::text from telegram.notifications"""


class EarlierSchool(School):
    """Its first four lessons have videos. The second gets a stricter rule, and the last two videos move."""

    def __init__(self, world):
        enable_sign_in(world)
        super().__init__(world, ["billing", "telegram-bot"])
        self.plain, self.restricted, self.moved, self.moved_late, self.target, self.late_target = self.lessons[:6]
        world.attach_videos(self.lessons[:4])
        self.students = {}

    def add(self, name, *passed):
        student = self.students[name] = self.enrol()
        connect_stepik(self.world, student["user"])
        for lesson in passed:
            self.world.pass_lesson(student["user"], lesson)
        self.world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": student["email"]})
        enrolled = "select from learning.v_enrollments where stepik_user_id = %s"
        eventually(60, f"{name} is enrolled", lambda: self.world.sql(enrolled, student["user"]))
        self.await_lessons(name, *passed)

    def read_stages(self, name):
        listed = self.world.gateway("GET", f"/v1/users/{self.students[name]['id']}/lessons")["courses"]
        return {lesson["lesson_id"]: lesson["stage"] for course in listed for lesson in course["lessons"]}

    def await_lessons(self, name, *lessons):
        """Until exactly these play."""

        def have_arrived():
            return {lesson for lesson, stage in self.read_stages(name).items() if stage == "open"} == set(lessons)

        eventually(60, f"{name} has {lessons}", have_arrived)

    def call(self, method, name, path="", **body):
        return self.world.gateway(method, f"/v1/users/{self.students[name]['id']}{path}", body)

    def decide(self, name, action, lesson):
        return self.call("POST", name, "/lessons", course=COURSE, action=action, lessons=[lesson], **REASON)

    def replace_account(self, name):
        """Returns the former account."""
        former, email = dict(self.students[name]), f"{uuid.uuid4().hex}@example.org"
        self.students[name] |= {"email": email, "id": self.world.gateway("POST", "/v1/users", {"email": email})["id"]}
        return former

    def merge_into_new_account(self, name):
        source = self.replace_account(name)["id"]
        self.call("POST", name, "/merge", dry_run=False, **{"from": source}, **REASON)

    def link_to_new_account(self, name):
        self.call("PATCH", name, stepik_user_id=None)
        self.students[f"formerly {name}"] = former = self.replace_account(name)
        browser = self.world.visitor(self.students[name]["email"])
        allow_access(
            self.world, browser, browser.send("/profile/identities", "/profile/identities/stepik/link"), former["user"]
        )

    def buy(self, name, **contents):
        api, product = self.world.gateway, uuid.uuid4()
        fields = {"seller_id": api("GET", "/v1/sellers")["sellers"][0]["seller_id"], "title": name, "state": "on_sale"}
        fields |= {"prices": [{"currency": "RUB", "amount": "90"}], "contents": [{"course_id": COURSE, **contents}]}
        api("PUT", f"/v1/products/{product}", fields)
        buyer = self.world.visitor(self.students[name]["email"])
        page = buyer.send(f"/shop/{product}", f"/shop/{product}/order", payment_method="yookassa RUB 9000")
        order = self.students[name]["order"] = re.search(r"/purchases/([0-9a-f-]{36})", page)[1]
        box_office.pay(self, order)

    def refund(self, name):
        self.world.gateway("POST", f"/v1/orders/{self.students[name]['order']}/refund", {"amount": "90", **REASON})

    def move(self, lesson, target):
        submit(
            box_office.seller(self),
            f"/admin/courses/{COURSE}/media/remedy",
            action="move",
            lesson=lesson,
            to_lesson=target,
        )

    def settle(self):
        """Plans every account again, as the hourly sweep does."""
        eventually(120, "no work is left", lambda: not self.world.sql(WORK))
        self.world.sql(
            "insert into access.reconcile_queue (user_id, %s) select id, 'backfill' from accounts.users"
            " on conflict do nothing" % ("priority" if self.world.bin else "rank")
        )
        eventually(120, "everybody is planned", lambda: not self.world.sql(WORK))

    def read_verdicts(self, name):
        """By lesson: what the pages show, and what boomstream-grant has decided."""
        user, stages = self.students[name]["id"], self.read_stages(name)
        decided = self.world.sql(
            "select lesson_id, open, reason from access.v_lesson_decision where user_id = %s", user
        )
        # A merge used to make up a manual grant. Its lesson now has its true basis.
        equivalent = {"granted_manually": "stays_open"} if name.startswith("merged") else {}
        equivalent["not_checked"] = "no_stepik_account"  # stepik-sync looks for an address in its own time.
        found = ((lesson, stages.get(lesson), is_open, reason) for lesson, is_open, reason in decided)
        return {lesson: [equivalent.get(part, part) for part in verdict] for lesson, *verdict in found}


def fill(school):
    world, plain, restricted, moved = school.world, school.plain, school.restricted, school.moved
    for name in "kept", "merged", "merged twice", "relinked", "unlinked", "reset", "locked", "merged and locked":
        school.add(name, plain, restricted, moved)
    for name in "closed", "extended", "expired", "erased":
        school.add(name, plain, moved)
    for name in "granted", "undone", "waiting", "lesson buyer", "refunded", "merged buyer":
        school.add(name)
    for name in "merged late", "relinked late", "locked late":
        school.add(name, plain, restricted, school.moved_late)
    box_office.seller(school)

    school.buy("lesson buyer", lesson_id=moved)
    school.buy("merged buyer", lesson_id=plain)
    school.buy("refunded", lesson_id=plain)
    school.await_lessons("lesson buyer", moved)
    school.await_lessons("refunded", plain)
    school.refund("refunded")
    school.await_lessons("refunded")
    world.gateway("PUT", f"{API}/rules", {"scope": "lesson", "scope_id": restricted, "rule": "manual"})
    school.decide("granted", "open", restricted)
    undo = school.decide("undone", "open", restricted)["undo"]
    school.await_lessons("undone", restricted)
    world.gateway("POST", undo, {})
    for name in "locked", "merged and locked":
        school.decide(name, "close", plain)
    # These are the field names of the earlier commit.
    fields = {"course": COURSE, f"lesson-{restricted}": "on", "what": "reset", "once": uuid.uuid4(), **REASON}
    submit(school.seller, f"/admin/students/{school.students['reset']['id']}/lessons", **fields)
    school.call("PUT", "closed", f"/courses/{COURSE}/closure", **REASON)
    school.call("PUT", "expired", f"/courses/{COURSE}/access-expiry", access_until="2020-01-01T00:00:00Z", **REASON)
    school.call("PUT", "extended", f"/courses/{COURSE}/access-expiry", access_until="2090-01-01T00:00:00Z", **REASON)
    world.gateway("PUT", API, {"access_until": "2080-01-01T00:00:00Z", "students_losing_access": 99})
    school.settle()

    for name in "merged", "merged twice", "merged twice", "merged and locked", "merged buyer":
        school.merge_into_new_account(name)
        school.settle()
    school.link_to_new_account("relinked")
    school.call("PATCH", "unlinked", stepik_user_id=None)
    world.gateway("DELETE", f"/v1/users/{school.students.pop('erased')['id']}", REASON)
    school.settle()
    school.move(moved, school.target)
    school.await_lessons("kept", plain, restricted, school.target)
    school.settle()

    world.sql("insert into accounts.boomstream_pause (paused_by, reason) values ('operator', 'an upgrade')")
    world.pass_lesson(school.students["waiting"]["user"], plain)
    world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": school.students["waiting"]["email"]})
    eventually(60, "a grant waits", lambda: world.grants("pending"))
    school.settle()


def test_every_student_keeps_their_verdicts_on_the_same_terms():
    with World("prerelease-unlocks", build_earlier_programs(*LAST_CANDIDATE), modules=("billing",)) as world:
        school = EarlierSchool(world)
        fill(school)
        plain, restricted, target, late_target = school.plain, school.restricted, school.target, school.late_target
        late = [name for name in school.students if name.endswith(" late")]
        verdicts = {name: school.read_verdicts(name) for name in school.students if name not in late}
        settled = {school.students[name]["id"] for name in verdicts}

        def effects():
            return sorted(row for row in world.sql(EFFECTS) if row[1] in settled)

        def live_codes():
            """Without expired ones, which play nothing. That of a video that has moved since is deleted."""
            emails = {school.students[name]["email"] for name in verdicts}
            return {
                (buyer["media"], buyer["hash"])
                for buyer in world.buyers()
                if buyer["live"] and buyer["email"] in emails and not buyer["end_utc"].startswith("2020-")
            }

        # boomstream-grant does not see these before the upgrade.
        assert world.stop("boomstream-grant") == 0
        school.merge_into_new_account("merged late")
        school.link_to_new_account("relinked late")
        school.decide("locked late", "close", plain)
        school.move(school.moved_late, late_target)
        earlier_effects, codes, world.bin = effects(), live_codes(), None

        refused = world.ctl("migrate", check=False)
        assert refused.returncode != 0 and "connected to the database: billing, stepik-sync" in refused.stderr
        assert not world.sql("select from pg_tables where tablename = 'unlocks'")
        daemons = [daemon for daemon in world.started if daemon != "sandbox"]
        assert not [daemon for daemon in daemons if daemon != "boomstream-grant" and world.stop(daemon)]
        world.start("boomstream-grant", ready=False)  # A daemon of this version waits, and is no obstacle.
        eventually(60, "it waits", lambda: "is not migrated" in world.log("boomstream-grant"))
        world.ctl("upgrade", "--skip-backup-check")
        for daemon in set(daemons) - {"boomstream-grant"}:
            world.start(daemon, **world.started[daemon][1])
        world.wait_ready("boomstream-grant")
        school.settle()

        for name, before in verdicts.items():
            after = school.read_verdicts(name)
            for lesson in school.moved_late, late_target:  # Neither is earned, and each has changed its video.
                del before[lesson], after[lesson]
            assert after == before, name
        assert effects() == earlier_effects

        world.sql("delete from accounts.boomstream_pause")
        school.await_lessons("waiting", plain)
        school.await_lessons("merged late", plain, restricted, late_target)
        school.await_lessons("relinked late", plain, restricted, late_target)
        school.await_lessons("formerly relinked late")
        school.await_lessons("locked late", restricted, late_target)
        school.settle()
        assert codes < live_codes() and len(live_codes()) == len(codes) + 1
        assert {user for _, user in set(effects()) - set(earlier_effects)} == {school.students["waiting"]["id"]}
        assert world.sql("select max(access_until)::date::text from accounts.student_expiries") == [("2080-01-01",)]

        # The terms have survived, too.
        school.call("DELETE", "closed", f"/courses/{COURSE}/closure", **REASON)
        school.call("DELETE", "expired", f"/courses/{COURSE}/access-expiry", **REASON)
        for name in "closed", "expired":
            school.await_lessons(name, plain, target)
            watch(world.visitor(school.students[name]["email"]), COURSE, target)
        for name, bought in ("lesson buyer", target), ("merged buyer", plain):
            school.await_lessons(name, bought)
            school.refund(name)
            school.await_lessons(name)
        for name in "merged twice", "unlinked":
            school.link_to_new_account(name)
            school.await_lessons(name, plain, restricted, target)
            school.await_lessons(f"formerly {name}")
        school.link_to_new_account("granted")
        school.settle()
        school.await_lessons("formerly granted", restricted)
        school.await_lessons("granted")
        world.assert_no_dead_letters()
        world.assert_no_errors_logged()
        with World("prerelease-unlocks-fresh", modules=("billing",)) as fresh:
            assert world.dump_schema() == fresh.dump_schema()
