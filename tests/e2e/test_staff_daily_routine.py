"""A morning with 200 students and a team of three: the owner, a curator and a checker of homework. Each begins at
Today and sees only their own lines and menu entries; the bot's /admin has the same lines. The most frequent things
that an author does are clicked through from Today, and the clicks are counted."""
from shop import sell_review_package
import pytest

from support.clock import use_midday_time_zone
from support.node import SCREENSHOTS, run_node
from support.phone import OFFSET, Phone, link_account, enable_staff_commands
from support.purchases import PurchaseScenario
from support.world import COURSE, eventually, free_port

pytestmark = pytest.mark.modules("billing", "fulfilment", "guest-list", "monitor", "webhook-sender")

STUDENTS = 200
STUCK = 22  # are active, but have not passed their lesson for weeks
AWAY = 23  # have not been active for 20 days
PASSING = 6  # pass one, two or three lessons this morning
FIRST_NAMES = [
    "Anna",
    "Boris",
    "Vera",
    "Gleb",
    "Dina",
    "Egor",
    "Zoya",
    "Ivan",
    "Maria",
    "Oleg",
    "Nina",
    "Pavel",
    "Sasha",
]
LAST_NAMES = [
    "Gritsenko",
    "Bondar",
    "Kim",
    "Melnyk",
    "Koval",
    "Shevchuk",
    "Tkach",
    "Lysenko",
    "Moroz",
    "Kravets",
    "Boyko",
    "Popovich",
    "Savchenko",
    "Rudenko",
    "Marchuk",
    "Klymenko",
]


def add_students(world, students, lessons):
    """Stepik's sandbox can't go back in time, so the weeks before this morning are written manually."""
    ids = [s["user"] for s in students]
    world.sql(
        """insert into accounts.users (id, email, first_name, last_name, stepik_user_id, locale)
        select gen_random_uuid(), 'student.' || id || '@example.org', (%s::text[])[1 + ordinal %% %s],
            (%s::text[])[1 + ordinal %% %s], id, 'en'
        from unnest(%s::bigint[]) with ordinality as s (id, ordinal)""",
        FIRST_NAMES,
        len(FIRST_NAMES),
        LAST_NAMES,
        len(LAST_NAMES),
        ids,
    )
    world.sql("insert into catalog.player_statuses values (%s, 'reporting')", COURSE)
    stuck, away = ids[-STUCK:], ids[-STUCK - AWAY : -STUCK]
    world.sql(
        """update learning.enrollments set date_joined = now() - interval '40 days', last_viewed = now() - case
        when stepik_user_id = any (%s) then interval '2 days' when stepik_user_id = any (%s) then interval '20 days' else '0' end""",
        stuck,
        away,
    )
    # The others joined three days ago. With an older date they would count as stuck, too.
    world.sql(
        "update learning.enrollments set date_joined = now() - interval '3 days' where stepik_user_id <> all (%s)",
        stuck + away,
    )
    world.sql(
        """insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed, steps_total,
            missing_steps, backfill)
        select %s, id, %s, false, 3, 12, '{}', false from unnest(%s::bigint[]) id
        on conflict (course_id, stepik_user_id, lesson_id) do update set steps_passed = 3""",
        COURSE,
        lessons[1],
        stuck,
    )
    world.sql(
        "insert into accounts.student_expiries (user_id, course_id, access_until) select id, %s, now() + interval '3 days' "
        "from accounts.users where stepik_user_id = any (%s)",
        COURSE,
        ids[PASSING : PASSING + 2],
    )


def add_team(world):
    for name, permissions in (("curator", ["students"]), ("checker", ["homework"])):
        user = world.gateway(
            "POST", "/v1/users", {"email": f"{name}@example.org", "first_name": name.title(), "locale": "en"}
        )["id"]
        world.sql(
            "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, %s)",
            COURSE,
            user,
            permissions,
        )


def add_orders_homework_and_question(world, student):
    """Three orders are paid, two homework submissions sent, and a question asked."""
    purchases = PurchaseScenario(world, buyers=3, products=1)
    author = world.visitor("author@example.org")
    reviews = sell_review_package(author, COURSE, "Homework review", {"RUB": "1990"})
    for buyer in purchases.buyers:
        purchases.wait_until_paid(purchases.order(buyer, reviews))
    for buyer in purchases.buyers[:2]:
        buyer.send("/homework", "/homework/", address="https://github.com/ann/loops", comment="Is my loop right?")
    world.visitor(student["email"]).send(
        f"/help/ask?course={COURSE}", "/help/ask", text="When does the next module open?"
    )


def owners_bot_menu(world, stepik_id):
    """The bot's answer to the owner's /admin command: its text, and the URLs of its buttons."""
    link_account(world, stepik_id, world.sql("select id from accounts.users where email = 'author@example.org'")[0][0])
    enable_staff_commands(world)
    phone = Phone(world, stepik_id + OFFSET)
    phone.send("/admin")
    menu = phone.wait_for_message("Today")
    return {"text": menu["text"], "links": [value for _, kind, value in phone.buttons(menu) if kind == "url"]}


def assert_tasks_took_effect(world):
    for description, count, query in (
        ("broadcasts", 2, "select count(*) from telegram.broadcasts"),
        (
            "lessons unlocked manually",
            1,
            "select count(*) from access.v_grants where cause = 'manual' and state = 'confirmed'",
        ),
        ("reviewed submissions", 2, "select count(*) from fulfilment.tasks where state = 'done'"),
        ("refunds", 1, "select count(*) from billing.refunds where state = 'returned' and amount = 199000"),
        ("invitations to the team", 1, "select count(*) from accounts.team_invitations"),
        ("answers", 1, "select count(*) from accounts.question_messages where is_answer"),
    ):
        eventually(
            30, f"there are {count} {description}", lambda query=query, count=count: world.sql(query)[0][0] == count
        )


@pytest.mark.long("scenarios")
def test_team_works_through_a_morning_from_today(world):
    use_midday_time_zone(world)
    world.gateway_url = f"http://127.0.0.1:{free_port()}"
    gateway = {"APP_URL": world.gateway_url}
    world.start_all(stepik_sync={"STEPIK_SWEEP_SECONDS": "600"}, web_gateway=gateway)
    for daemon in ("billing", "fulfilment", "guest-list", "webhook-sender"):
        world.start(daemon, ready=False)
    world.start("telegram-bot", APP_URL=world.gateway_url, SMTP_URL="smtp://127.0.0.1:1", MAIL_FROM="site@example.org")
    world.start("monitor")
    students = world.control("POST", "/students", {"course": COURSE, "count": STUDENTS})["students"]
    lessons = [lesson for lesson, steps in world.connect_course() if steps > 0][:3]
    world.attach_videos(lessons)
    eventually(
        60,
        "the first sweep is over",
        lambda: world.sql("select 1 from learning.v_course_health where last_good_sweep_at is not null"),
    )
    add_students(world, students, lessons)
    for ordinal, student in enumerate(students[:PASSING]):
        for lesson in lessons[: 1 + ordinal % 3]:
            world.pass_lesson(student["user"], lesson)
        world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": student["email"]})
    add_orders_homework_and_question(world, students[0])
    add_team(world)
    world.visitor("author@example.org").send(f"/admin/courses/{COURSE}", f"/admin/courses/{COURSE}/setup-checklist")
    eventually(60, "the passed lessons are open", lambda: world.grants() == 2 * PASSING)  # two each, on average
    world.stop("web-gateway")  # it looks for stuck students at its start, and then only once a minute
    world.start("web-gateway", **gateway)
    eventually(
        30,
        "the stuck and the inactive students are found",
        lambda: world.sql("select count(*) from accounts.at_risk_students")[0][0] == STUCK + AWAY,
    )

    scenario = {
        "bot": owners_bot_menu(world, students[-1]["user"]),
        "links": {
            name: world.gateway("POST", "/v1/sign-in-links", {"user": f"{name}@example.org"})["path"]
            for name in ("author", "curator", "checker")
        },
    }
    print(run_node("staff_daily_routine.mjs", world.gateway_url, SCREENSHOTS, scenario))
    assert_tasks_took_effect(world)

    world.stop("monitor")
    assert "A service is not responding" in world.visitor("author@example.org").get(
        "/admin/problems"
    ), "Health does not say that monitor's section is missing"
    world.assert_no_crashes()
