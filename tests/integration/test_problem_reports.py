"""Each kind of problem that a slice declares is shown wherever its readers look, and nowhere else: the Health page,
Today, the bot's menu and messages, status, doctor and the metric.

All readers speak Russian. The daemons that would fix the rows do not run."""
import html
import json
import re

import pytest
from support.phone import Phone, link_account, enable_staff_commands
from support.slices import declarations
from support.world import ROOT, World, call, eventually

KINDS = {kind["kind"]: kind for declared in declarations().values() for kind in declared.get("problem_kinds", [])}
RUSSIAN = {
    text: said
    for path in ROOT.glob("*/*/po/ru.po")
    for text, said in re.findall(
        r'^msgid "(.*)"\n(?:msgid_plural .*\n)?msgstr(?:\[0\])? "(.*)"', path.read_text("utf-8"), re.M
    )
}
STUDENT = "'00000000-0000-7000-8000-000000000001'"
ROLES = {  # role: the audiences whose problems it reads
    "author": {"author", "all_authors"},
    "support": {"support"},
    "ops": {"author", "operator"},
    "other_author": {"all_authors"},
}


def grant_sql(lesson, state):
    return (
        f"insert into access.grants (grant_id, user_id, course_id, lesson_id, subscription_code, boom_media, state, cause, priority)"
        f" values (gen_random_uuid(), {STUDENT}, 5, {lesson}, 's{lesson}', 'm', '{state}', 'on_pass', 'fresh')"
    )


def overdue_call_sql(state, failures, reason="null"):
    return (
        "insert into access.buyers (buyer_id, user_id, course_id, subscription_code, boom_media, state, priority, hash_ciphertext,"
        f" failures, reason, ends_at, created_at, due_at) select gen_random_uuid(), {STUDENT}, 6, '{state}{failures}', 'm', '{state}',"
        f" 'fresh', 'x', {failures}, {reason}, '2100-01-01', t, t from (values (now() - interval '4 minutes')) as since (t)",
        "delete from access.buyers",
    )


def finding_sql(kind, course=5):
    return (
        f"insert into access.audit_findings (course_id, kind, buyers) values ({course}, '{kind}', 1)",
        f"delete from access.audit_findings where kind = '{kind}'",
    )


def unreadable_course_sql(course, problem):
    return (
        f"update learning.course_health set ok = false, problem_names = '{{{problem}}}' where course_id = {course}",
        "update learning.course_health set ok = true, problem_names = '{}'",
    )


def stale_backup_sql(kind):
    return (
        f"insert into accounts.backups values ('{kind}', now(), now() - interval '2 days', '')",
        "delete from accounts.backups",
    )


def failed_draft_sql(kind, failure):
    return (
        f"insert into posts.drafts (course_id, kind, prompt, state, tokens, failure, finished_at) values (5, '{kind}', '', 'failed', 0, '{failure}', now())",
        "delete from posts.drafts",
    )


def channel_member_sql(is_held):
    return (
        "with c as (insert into telegram.channels (bot, chat_id, kind, title, course_id)"
        f" values ('main', {-810 - is_held}, 'channel', 'Клуб', 5) returning channel_id)"
        " insert into telegram.channel_members (channel_id, telegram_id, status, is_managed, access_loss_cause, lost_at, is_held)"
        f" select channel_id, 1, 'inside', true, 'revoked', now() - interval '1 hour', {is_held} from c",
        f"delete from telegram.channels where chat_id = {-810 - is_held}",
    )


def stream_sql(number, state, break_sql, fix_sql):
    show = f"'00000000-0000-7000-8000-00000000010{number}'"
    return (
        f"""insert into tickets.shows (show_id, course_id, title, starts_at, ends_at, time_zone, is_online, is_live, state)
                  values ({show}, 5, '', now() + interval '2 days', now() + interval '3 days', 'UTC', true, true, 'announced');
                insert into stage.streams (show_id, started_at) values ({show}, now());
                update stage.streams set state = '{state}' where show_id = {show}; {break_sql}""",
        f"{fix_sql}; delete from stage.streams; delete from tickets.shows",
    )


def lesson_sql(lesson, first_seen_at="2020-01-01"):
    return f"insert into learning.stepik_lessons values (5, {lesson}, 1, {lesson}, 'Урок', 1, 1, '{first_seen_at}');"


def video_sql(lesson, status, more=""):
    return (
        f"{lesson_sql(lesson)} insert into catalog.lesson_media values (5, {lesson}, 1, 'VIDEO0{lesson}');"
        " insert into access.media (course_id, boom_media, status, status_since, earned_count)"
        f" values (5, 'VIDEO0{lesson}', '{status}', now() - interval '1 hour', 1); {more}",
        "delete from access.media; delete from catalog.lesson_media; delete from learning.stepik_steps;"
        " delete from learning.stepik_lessons",
    )


def failed_playback_sql(course, more=""):
    students = "from accounts.users where last_name = 'Watcher'"
    return (
        "insert into accounts.users (id, email, last_name)"
        " select gen_random_uuid(), n || '@watchers.example', 'Watcher' from generate_series(1, 5) n on conflict do nothing;"
        f" insert into catalog.lesson_media values ({course}, 20, 1, 'VIDEO020');"
        f" insert into accounts.playback_attempts select {course}, 'VIDEO020', id, now() - interval '1 hour' {students}; {more}",
        f"delete {students}; delete from catalog.lesson_media; delete from catalog.player_statuses",
    )


INJECTIONS = {  # kind: (SQL that causes it, SQL that fixes it). A course has one sync problem at a time.
    "stepik": unreadable_course_sql(5, "wrong_secret"),
    "stepik_unavailable": unreadable_course_sql(6, "stepik_unreachable"),
    "sweeps_late": (
        "update learning.course_health set checked_at = now() - interval '1 hour' where course_id = 7",
        "update learning.course_health set checked_at = now() + interval '1 hour'",
    ),
    "boomstream": (
        "insert into access.provider_health (course_id, ok) values (5, false)",
        "delete from access.provider_health",
    ),
    "video_missing": video_sql(11, "missing"),
    "video_not_in_subscription": video_sql(12, "not_in_subscription"),
    "video_processing": video_sql(13, "processing"),
    "video_not_checked": video_sql(14, "not_checked"),
    "playback_failing": failed_playback_sql(6, "insert into catalog.player_statuses values (6, 'reporting')"),
    "playback_not_confirmed": failed_playback_sql(7),
    "lesson_disabled": video_sql(
        15, "ready", "insert into learning.stepik_steps values (5, 1, 15, 1, 'choice', true, now(), null, false)"
    ),
    "lesson_without_video": (
        "insert into learning.stepik_modules values (5, 1, 1, 'Модуль');"
        + lesson_sql(16)
        + lesson_sql(17, "2021-01-01"),
        "delete from learning.stepik_lessons; delete from learning.stepik_modules",
    ),
    "stepik_incomplete": (
        "update learning.courses set skipped_pages = 1 where course_id = 5",
        "update learning.courses set skipped_pages = 0",
    ),
    "students_not_connected": (
        "update learning.courses set progress_source = 'student_tokens' where course_id = 5;"
        " insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep,"
        " discovery_source, unconnected_since) values (5, 1, '2020-01-01', now(), true, gen_random_uuid(), now())",
        "delete from learning.enrollments; update learning.courses set progress_source = 'grade_book'",
    ),
    "audit_failing": (
        "insert into access.audits (request_id, course_id, dry_run, max_repairs, actor, state, requested_at, finished_at)"
        " values (gen_random_uuid(), 5, true, 0, '', 'failed', now() - interval '3 days', now())",
        "delete from access.audits",
    ),
    "plan_limit": overdue_call_sql("pending", 1, "'Buyer limit exceeded'"),
    "revocations_failing": overdue_call_sql("closing", 3),
    "videos_waiting": (  # The gateway is kept from counting again.
        "update catalog.waiting_counts_run set counted_at = 'infinity';"
        " insert into catalog.waiting_counts values (6, 'videos_waiting', 1, 0, 0, 1, 1, now(), 'Урок', null)",
        "delete from catalog.waiting_counts; update catalog.waiting_counts_run set counted_at = now()",
    ),
    "unlocking_stopped": (
        f"insert into access.reconcile_queue (user_id, rank, since) values ({STUDENT}, 'new_pass', now() - interval '6 minutes')",
        "delete from access.reconcile_queue",
    ),
    "writes_paused": (
        "insert into accounts.boomstream_pause (paused_by, reason) values ('ops', 'Работы')",
        "delete from accounts.boomstream_pause",
    ),
    "refused": (grant_sql(1, "failed"), "delete from access.grants"),
    "devices": (
        grant_sql(2, "confirmed")
        + "; insert into access.buyers (buyer_id, user_id, course_id, subscription_code, boom_media, state, priority, hash_ciphertext,"
        f" ends_at, activations_exhausted_at) values (gen_random_uuid(), {STUDENT}, 5, 's2', 'm', 'live', 'fresh', 'x', now(), now())"
        "; insert into access.unlocks (user_id, course_id, lesson_id, basis, unlocked_at, is_sent)"
        f" values ({STUDENT}, 5, 2, 'always', now(), true)",
        "delete from access.unlocks; delete from access.grants; delete from access.buyers",
    ),
    "subscription_gone": finding_sql("subscription_gone", 7),  # It would replace the problems of course 5's videos.
    "course_paused": (
        "update catalog.courses set state = 'paused' where course_id = 9",
        "update catalog.courses set state = 'connected'",
    ),
    "former_author_keys": (
        "update catalog.courses set former_author_id = gen_random_uuid() where course_id = 5",
        "update catalog.courses set former_author_id = null",
    ),
    "subscription_type": (
        "insert into catalog.subscriptions (course_id, subscription_code, set_at, check_at)"
        " values (5, 's', now() - interval '1 hour', 'infinity');"
        " update catalog.courses set default_subscription = 's', boomstream_api_key_ciphertext = 'x' where course_id = 5",
        "delete from catalog.subscriptions;"
        " update catalog.courses set default_subscription = null, boomstream_api_key_ciphertext = null",
    ),
    "free_lessons": (
        "insert into access.free_videos (course_id, boom_media, subscription_code, requested_at, lesson_id, part, position, problem)"
        " values (5, 'm', 's', now(), 1, 1, 1, 'refused')",
        "delete from access.free_videos",
    ),
    "buyers_missing": finding_sql("buyers_missing"),
    "external_buyers": (
        "insert into access.external_buyers (external_buyer_id, course_id, subscription_code, hash_hmac, hash_ciphertext, email)"
        " values (gen_random_uuid(), 5, 's', 'x', 'x', 'x@example.org')",
        "delete from access.external_buyers",
    ),
    "payments": (
        "with s as (insert into billing.sellers (seller_id, name) values (gen_random_uuid(), 'Анна') returning seller_id)"
        " insert into billing.provider_accounts (account_id, seller_id, provider, settings, currencies, payment_window, webhook_token, last_error)"
        " select gen_random_uuid(), seller_id, 'yookassa', '{}', '{}', '1 hour', 't', '401' from s",
        "delete from billing.provider_accounts",
    ),
    "emails": (
        "insert into telegram.mail_queue (email_id, due_at, problem, failure_cause)"
        " values (gen_random_uuid(), now() + interval '1 hour', '451', 'sender')",
        "delete from telegram.mail_queue",
    ),
    "channel_removals_held": channel_member_sql(True),
    "channel_members_stuck": channel_member_sql(False),
    "gifts_unknown": (
        "insert into telegram.gift_calls (purchase_id, bot, gift_id, stars, message, state, requested_at)"
        " values (gen_random_uuid(), 'gone', '7', 15, '', 'unknown', now() - interval '1 hour')",
        "delete from telegram.gift_calls",
    ),
    "channel_rights": (
        "insert into telegram.channels (bot, chat_id, kind, title, course_id, is_included_with_course) values ('main', -1, 'channel', 'Club', 5, true)",
        "delete from telegram.channels where chat_id = -1",
    ),
    "certificates": (
        "with d as (insert into rewards.certificate_templates (template_id, courses, language, title, text, signer, signer_role)"
        " values (gen_random_uuid(), '{5}', 'ru', '', '', '', '') returning template_id)"
        f" insert into rewards.issuance_queue select template_id, {STUDENT}, false, now() - interval '1 hour' from d",
        "delete from rewards.certificate_templates",
    ),
    "tickets_missing": (
        f"""
        insert into tickets.shows (show_id, course_id, title, starts_at, ends_at, time_zone, is_online)
          values ({STUDENT}, 5, '', now(), now() + interval '1 day', 'UTC', true);
        insert into tickets.ticket_types (ticket_type_id, show_id, course_id, number, title, currency, amount) values ({STUDENT}, {STUDENT}, 5, 1, '', 'RUB', 0);
        insert into billing.sellers (seller_id, name, contact) values ({STUDENT}, 'Школа', '');
        insert into billing.products (product_id, seller_id, title, term) values ({STUDENT}, {STUDENT}, '', 'forever');
        insert into billing.orders (order_id, seller_id, product_id, user_id, email, title, term, contents, currency, full_price, total, state,
            expires_at, begins_at)
          values ({STUDENT}, {STUDENT}, {STUDENT}, {STUDENT}, '', '', 'forever', jsonb_build_array(jsonb_build_object('course_id', 5, 'item_id', {STUDENT})),
            'RUB', 0, 0, 'paid', now(), now() - interval '1 hour')""",
        "delete from billing.orders; delete from billing.products; delete from billing.sellers;"
        " delete from tickets.ticket_types; delete from tickets.shows",
    ),
    "recording_disk": stream_sql(
        1, "waiting", "insert into stage.recording_disk (hours_left) values (1)", "delete from stage.recording_disk"
    ),
    "recording_stopped": stream_sql(
        2, "live", "insert into stage.recording_pauses default values", "delete from stage.recording_pauses"
    ),
    "recording_failed": stream_sql(
        3, "ended", "update stage.recordings set state = 'failed', problem = 'broken'", "delete from stage.recordings"
    ),
    "origin_down": (
        "insert into tickets.shows (show_id, course_id, title, starts_at, ends_at, time_zone, is_online, is_live, state, updated_at)"
        " values (gen_random_uuid(), 5, '', now(), now() + interval '1 day', 'UTC', true, true, 'announced', now() - interval '1 hour')",
        "delete from tickets.shows where is_live",
    ),
    "origin_crashes": ("insert into stage.origin_crashes (show_ids) values ('{}')", "delete from stage.origin_crashes"),
    "posts_overdue": (
        "insert into posts.posts (post_id, course_id, subject_kind, subject_id, locale, time_zone, texts, send_at, state)"
        " values (gen_random_uuid(), 5, 'course', '5', 'ru', 'UTC', '{x}', now() - interval '1 hour', 'approved')",
        "delete from posts.posts",
    ),
    "model_key": failed_draft_sql("text", "key"),
    "model_quota": failed_draft_sql("picture", "quota"),
    "email_budget": (
        "insert into accounts.mail_queue (email_id, source, held_at) values (gen_random_uuid(), 'flood', now())",
        "delete from accounts.mail_queue where source = 'flood'",
    ),
    "backup": stale_backup_sql("backup"),
    "backup_archive": (  # The tests' server archives nothing.
        "insert into accounts.backups values ('archive', now(), null, '')",
        "delete from accounts.backups",
    ),
    "backup_proof": stale_backup_sql("proof"),
    "disk_low": (
        "insert into accounts.leases values ('low-disk/data', '/data', 1, 'infinity')",
        "delete from accounts.leases where holder = '/data'",
    ),
}


def translate_to_russian(text):
    return RUSSIAN[text].replace("{n}", "1").replace("{student}", "Вера")


class Reader:
    def __init__(self, world, number, role):
        self.role, email = role, f"{number}@example.org"
        user = world.gateway("POST", "/v1/users", {"email": email, "locale": "ru"})["id"]
        for course in {"author": [5, 6, 7, 9], "other_author": [8]}.get(role, [None]):
            world.gateway(
                "PUT", f"/v1/users/{user}/roles", {"role": "author", "course_id": course} if course else {"role": role}
            )
        link_account(world, world.control("POST", "/students", {"count": 1})["students"][0]["user"], user)
        enable_staff_commands(world)
        self.phone = Phone(world, world.sql("select telegram_id from accounts.users where id = %s", user)[0][0])
        self.site = world.visitor(email)

    def should_see(self, kind):
        return bool(ROLES[self.role] & set(kind["for"]))

    def page(self, path):
        return html.unescape(re.sub(r"<[^>]*>", " ", self.site.get(path)))

    def request_menu(self):
        self.last_message_id = max([0, *(m["message_id"] for m in self.phone.messages())])
        self.phone.send("/admin")

    def menu(self):
        return self.phone.wait_for_message(translate_to_russian("Today"), after=self.last_message_id)["text"]


@pytest.fixture(scope="module")
def world():
    with World("fault_reports") as world:
        for daemon in ("sandbox", "web-gateway", "telegram-bot"):
            world.start(daemon)
        for course in (5, 6, 7, 8, 9):
            world.gateway(
                "PUT",
                f"/v1/courses/{course}",
                {"title": f"Курс {course}", "stepik_client_id": "c", "stepik_client_secret": "s"},
            )
            world.sql(
                "insert into learning.courses (course_id) values (%s); insert into learning.course_health (course_id, ok, checked_at)"
                " values (%s, true, now() + interval '1 hour')",
                course,
                course,
            )
        world.sql(f"insert into accounts.users (id, email, first_name) values ({STUDENT}, 'vera@example.org', 'Вера')")
        yield world
        world.assert_no_crashes()


@pytest.fixture(scope="module")
def readers(world):
    return [Reader(world, number, role) for number, role in enumerate(ROLES)]


@pytest.fixture
def inject(world):
    """inject(kind) causes that problem until the test ends."""
    fixes = []

    def inject(kind):
        cause, fix = INJECTIONS[kind]
        world.sql(cause)
        fixes.append(fix)

    yield inject
    for fix in fixes:
        world.sql(fix)


def test_every_declared_fault_can_be_injected():
    assert set(INJECTIONS) == set(KINDS)


@pytest.mark.parametrize("name", sorted(KINDS))
def test_a_fault_is_shown_to_its_readers_only(world, readers, inject, name):
    kind = KINDS[name]
    inject(name)
    for reader in readers:
        reader.request_menu()
    sentence = translate_to_russian(kind.get("says_of_student") or kind["says"][0])
    for reader in readers:
        for place, text in [
            *((path, reader.page(path)) for path in ("/admin/problems", "/admin")),
            ("the bot", reader.menu()),
        ]:
            assert (sentence in text) == reader.should_see(
                kind
            ), f"{name}, {reader.role}, {place}: “{sentence}” is {'missing' if reader.should_see(kind) else 'shown'}"
            english = re.search(r"\b[a-z]+ [a-z]+ [a-z]+\b", re.sub("«coursegate-ctl .*?»", "", text))
            assert not english, f"{name}, {reader.role}, {place}: English among Russian: {english and english[0]}"
    if "author" in kind["for"]:
        assert translate_to_russian("All systems operational") not in readers[0].page("/admin/problems")
    assert translate_to_russian(kind["advice"]) in readers[2].page("/admin"), f"{name}: Today has no remedy"
    reported = [(problem["kind"], problem["advice"]) for problem in world.gateway("GET", "/v1/problems")["problems"]]
    assert reported == [(name, kind["advice"])], f"{name}: the API reports {reported}"


def test_a_disabled_wal_archive_reaches_health_status_and_doctor(world, readers):
    reason = "WAL archiving is switched off or misconfigured."  # as on the tests' server
    assert "ok      backup" not in world.ctl("doctor", check=False).stdout
    world.sql("insert into accounts.backups values ('backup', now(), now(), ''), ('archive', now(), null, '')")
    try:
        assert [problem["kind"] for problem in world.gateway("GET", "/v1/problems")["problems"]] == ["backup_archive"]
        assert translate_to_russian(reason) in readers[2].page("/admin/problems")
        for command in ("status", "doctor"):
            done = world.ctl(command, check=False)
            assert done.returncode == 3 and reason in done.stdout and "ok      backup" not in done.stdout
    finally:
        world.sql("delete from accounts.backups")


def problem_metrics(world):
    metrics = call(f"http://127.0.0.1:{world.admin_ports['web-gateway']}", "GET", "/metrics")[1]
    return {
        kind: float(count) for kind, count in re.findall(r'^coursegate_problems\{kind="(\w+)"\} (\S+)$', metrics, re.M)
    }


def failing_parts(world):
    return set(call(world.gateway_url, "GET", "/healthz?deep=1")[1]["failing"])


def test_all_faults_reach_status_doctor_metric_and_bot(world, readers, inject):
    for reader in readers:  # The bot writes only to a chat that it knows.
        reader.request_menu()
        reader.menu()
    eventually(60, "the metric is 0 for each kind", lambda: problem_metrics(world) == dict.fromkeys(KINDS, 0))
    for name in INJECTIONS:
        inject(name)
    status, doctor = (json.loads(world.ctl(command, "--json", check=False).stdout) for command in ("status", "doctor"))
    of_operators = {name: kind for name, kind in KINDS.items() if "operator" in kind["for"]}
    assert not status["ok"] and sorted(f["kind"] for f in status["problems"]) == sorted(
        of_operators
    ), f"status reports {status['problems']}"
    # doctor adds the author's problems of a course with an overdue student, and an earned video that is not checked.
    runbooks = dict.fromkeys(("plan_limit", "revocations_failing", "video_not_checked"), "grantsdelayed")
    runbooks |= {name: kind["runbook"] for name, kind in of_operators.items()}
    del runbooks["backup"], runbooks["backup_proof"]  # They are consequences of the failing archive.
    for name, kind in KINDS.items():
        sentence = kind["says"][0].replace("{n}", "1").rstrip(".")
        pages = [f["runbook"].split("#")[1] for f in doctor["findings"] if sentence in f["message"]]
        assert pages == ([runbooks[name]] if name in runbooks else []), f"{name}: doctor leads to {pages}"
    eventually(60, "the metric is 1 for each kind", lambda: problem_metrics(world) == dict.fromkeys(KINDS, 1))
    # The authors' own problems, such as a rejected Boomstream key, are not the operator's.
    parts = {"stepik", "stepik-sync", "backup", "disk", "mail"}
    eventually(30, f"the outside check names {parts}", lambda: parts < failing_parts(world))
    assert not {"boomstream", "course"} & failing_parts(world)
    world.sql("update accounts.users set notify_by_telegram = false")  # There is no mail server either.
    assert "course" in failing_parts(world)
    world.sql("update accounts.users set notify_by_telegram = true")

    for reader in readers:
        for kind in filter(reader.should_see, KINDS.values()):  # the button leads to a page that this reader may open
            reader.site.get(kind["page"].format(course=5, detail=""))

    def all_are_incidents():
        world.sql("update telegram.incidents set started_at = now() - interval '2 minutes' where notified_at is null")
        return world.sql(
            "select 1 from telegram.incidents where notified_at is not null and ended_at is null having count(*) = %s",
            len(KINDS),
        )

    eventually(90, "the bot has reported each kind", all_are_incidents, every=0.5)
    for reader in readers:
        wanted = [kind for kind in KINDS.values() if reader.should_see(kind) and reader.role != "support"]
        wanted = [
            kind for kind in wanted if not kind.get("notice") or "operator" in ROLES[reader.role] & {*kind["for"]}
        ]
        for kind in wanted:
            reader.phone.wait_for_message(translate_to_russian(kind["says"][0]), translate_to_russian(kind["advice"]))
        alarms = [m for m in reader.phone.messages() if m["text"].startswith("🚨")]
        assert len(alarms) == len(wanted), f"{reader.role} got {len(alarms)} messages, not {len(wanted)}"
