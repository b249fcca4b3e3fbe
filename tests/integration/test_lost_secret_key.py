"""A filled school loses its SECRET_KEY, and does what docs/operations/lost-secret-key.md says."""
import base64
import hmac
import re
import shlex
import signal
import time

import pytest

from shop import APP, SHOP, STRIPE
from support.check_in import add_entrance
from support.free_courses import connect_stepik, start_free_course
from support.renewals import AUTHOR, DAY, renewal_shop
from support.small_school import SmallSchool, add_subscription
from support.subscriptions import can_watch, pass_lessons
from support.world import COURSE, SECRETS, Failed, call, eventually
from visitor import Refused

NEW_KEY = {"SECRET_KEY": base64.b64encode(b"n" * 32).decode()}
PAYMENT_KEYS = {"yookassa": SHOP, "crypto_pay": APP, "stripe": {**STRIPE, "webhook_secret": "whsec_sandbox"}}

long = pytest.mark.long("operations")


def discard(world, *options, check=True):
    return world.ctl("discard-secrets", *options, env=NEW_KEY, check=check)


def stop_daemons(world):
    for name in set(world.started) - {"sandbox"}:
        world.stop(name, signal.SIGKILL)
    eventually(60, "the daemons have disconnected", lambda: world.database_connections() == 0)


def recover(world):
    """Returns the command's output."""
    stop_daemons(world)
    output = discard(world, "--yes").stdout
    daemons = {name: env for name, (_, env) in world.started.items() if name != "sandbox"}
    for name, env in daemons.items():
        world.start(name, ready=False, **env | NEW_KEY)
    for name in daemons:
        world.wait_ready(name)
    return output


def enter_course_keys(author):
    form = "/admin/courses/connect"
    author.send(f"{form}?course={COURSE}", form, client_secret="sandbox-secret", api_key="sandbox-key")


def enter_payment_keys(seller):
    for provider, keys in PAYMENT_KEYS.items():
        form = f"/admin/sales/payment-methods/{provider}"
        seller.send(form, form, **{name: value for name, value in keys.items() if "secret" in name})


def problems(world):
    return {problem["kind"] for problem in world.gateway("GET", "/v1/problems")["problems"]}


def live_codes(world):
    return {buyer["hash"] for buyer in world.buyers() if buyer["live"] and not buyer["email"].startswith("visitors-")}


def wait_until_playing(student, lesson):
    eventually(60, "the video can be opened", lambda: f"/lessons/{lesson}/watch" in student.get(f"/lessons/{lesson}"))
    assert can_watch(student, lesson)


def totp_code(secret):
    digest = hmac.digest(secret, (int(time.time()) // 30).to_bytes(8, "big"), "sha1")
    return f"{(int.from_bytes(digest[digest[-1] & 15:][:4], 'big') & 0x7FFFFFFF) % 10**6:06}"


@pytest.mark.modules()
def test_a_second_factor_accepts_no_code_until_it_is_reset(world):
    world.start("web-gateway")
    world.ctl("admin", "--email", "olga@example.org")
    world.visitor("olga@example.org").get("/profile/second-factor")
    world.sql("update accounts.second_factors set confirmed_at = now()")
    assert "nothing to discard" in world.ctl("discard-secrets", "--yes", env=SECRETS).stdout
    for options in [], ["--yes"]:
        assert "stop the daemons first" in discard(world, *options, check=False).stderr
    stop_daemons(world)
    with pytest.raises(Failed, match="coursegate-ctl discard-secrets"):
        world.start("web-gateway", **NEW_KEY)

    output = recover(world)
    world.sql("update accounts.users set locale = 'en', is_locale_known = true")
    olga = world.visitor("olga@example.org")
    with pytest.raises(Refused, match="can no longer check your codes"):
        olga.send("/admin", "/login/second-factor", code=totp_code(b""))
    world.ctl(*shlex.split(re.search(r"reset-2fa .*", output)[0]))
    assert 'action="/profile/second-factor"' in world.visitor("olga@example.org").get("/profile/second-factor")
    assert "secrets.discard" in world.ctl("audit-log").stdout


def assert_only_a_complete_run_changes_anything(world):
    stop_daemons(world)
    before = world.ctl("dump").stdout
    assert "Nothing was changed" in discard(world).stdout
    world.sql("alter table accounts.audit_log add constraint last_step_fails check (false) not valid")
    for options in [], ["--yes"]:
        assert "last_step_fails" in discard(world, *options, check=False).stderr
    world.sql("alter table accounts.audit_log drop constraint last_step_fails")
    changed = set(world.ctl("dump").stdout.splitlines()) ^ set(before.splitlines())
    assert not [line for line in changed if line.startswith("[") and "_seq" not in line]  # Sequences never go back.


@long
def test_a_school_with_all_modules_recovers(world):
    school = SmallSchool(world)
    school.add_samples()
    add_subscription(school)
    student, author, lesson = school.sign_in("student"), school.sign_in("author"), school.lessons[0]
    ticket = re.search(r"/T/\w+", student.get("/tickets"))[0]
    entrance = add_entrance(world, school.show, "Side door")
    ((certificate,),) = world.sql("select jws from rewards.certificate_versions")
    assert_only_a_complete_run_changes_anything(world)
    old_codes = live_codes(world)

    output = recover(world)
    eventually(60, "the problems appear", lambda: problems(world) == {"stepik", "boomstream", "payments"})
    eventually(60, "the author sees why", lambda: "videos are waiting" in author.get("/admin/problems"))
    assert "waiting for a connection to Boomstream" in student.get(f"/lessons/{lesson}")

    world.ctl(*shlex.split(re.search(r"reset-2fa .*", output)[0]))
    enter_course_keys(author)
    enter_payment_keys(school.seller)
    world.gateway("POST", "/v1" + re.search(r"/webhooks/[\w-]+", output)[0] + "/secret", {})
    assert "To enter again" not in discard(world).stdout
    wait_until_playing(student, lesson)
    eventually(60, "the old codes are deleted", lambda: not old_codes & live_codes(world))
    eventually(60, "the problems have ended", lambda: not problems(world))

    new_ticket = re.search(r"/T/\w+", student.get("/tickets"))[0]
    assert new_ticket != ticket
    for path in ticket, new_ticket, add_entrance(world, school.show, "New door"):
        assert call(world.gateway_url, "GET", path)[0] == 200
    assert call(world.gateway_url, "GET", entrance)[0] != 200
    school.finish(school.add_person())
    (newer,) = eventually(
        60,
        "a certificate",
        lambda: world.sql("select jws from rewards.certificate_versions where jws <> %s", certificate),
    )
    world.stop("rewards")
    world.start("rewards", APP_URL="https://school.example.com", **NEW_KEY)  # They survive a changed domain, too.
    for jws in certificate, *newer:
        assert world.gateway("POST", "/v1/certificate-checks", {"jws": jws})["verdict"] == "genuine"
    world.assert_no_dead_letters()
    world.assert_no_crashes()


@long
@pytest.mark.modules()
@pytest.mark.parametrize("is_single, same_email", [(True, "second"), (True, "kept"), (False, "kept")])
def test_old_codes_are_replaced_and_external_buyers_stay(world, is_single, same_email):
    world.start_all()
    world.control("PUT", "/settings", {"same_email": same_email})
    lessons = [lesson for lesson, steps in world.connect_course() if steps > 0][:2]
    world.attach_videos(lessons, is_single)
    *users, stranger = pass_lessons(world, lessons, students=3)
    world.stop("boomstream-grant")
    old_codes = live_codes(world)
    # One student's buyers become external ones, and another's calls are in flight.
    external = len(world.sql("delete from access.buyers where user_id = %s returning 1", stranger))
    for table in "buyers", "grants":
        world.sql(
            f"update access.{table} set state = 'requested', request_deadline = now() where user_id = %s", users[0]
        )
    recover(world)
    world.connect_course()
    for user in users:
        for lesson in lessons:
            wait_until_playing(world.visitor(user), lesson)
    eventually(60, "the audit has ended", lambda: world.sql("select from access.audits where state = 'done'"))
    eventually(60, "no call waits", lambda: not world.sql("select from access.buyers where state = 'closing'"))
    assert len(old_codes & live_codes(world)) == external


@long
@pytest.mark.modules()
def test_students_of_a_free_course_are_asked_to_reconnect(world):
    first, second = start_free_course(world, 2)
    ((stepik_id, _),) = world.enrol(1, accounts=False)
    world.pass_lesson(stepik_id, first)
    wait_until_playing(connect_stepik(world, stepik_id), first)
    recover(world)
    world.connect_course()
    eventually(120, "the connection is lost", lambda: world.sql("select from learning.v_lost_connections"))
    world.pass_lesson(stepik_id, second)
    wait_until_playing(connect_stepik(world, stepik_id), second)


@long
@pytest.mark.modules("billing")
def test_subscriptions_outlast_their_grace_without_payment_keys():
    with renewal_shop("lost-key") as shop:
        world, subscribers = shop.world, [shop.subscribe("yookassa"), shop.subscribe("stripe")]
        due = shop.state(subscribers[-1]).renews_at
        shop.run_until(due - DAY)
        recover(world)
        enter_course_keys(shop.visit(AUTHOR))
        is_late = """select from billing.subscriptions where due_at <= now()
            union all select from billing.payments where next_check_at <= now()"""
        for day in range(6):
            shop.jump_to(due + day * DAY)
            eventually(60, "billing has looked at them", lambda: not world.sql(is_late))
        for subscriber in subscribers:
            assert (shop.state(subscriber).state, shop.has_access(subscriber), len(shop.periods(subscriber))) == (
                "active",
                True,
                1,
            )
        enter_payment_keys(shop.visit(AUTHOR))
        shop.run_until(due + 7 * DAY)
        assert [len(shop.periods(subscriber)) for subscriber in subscribers] == [2, 2]
