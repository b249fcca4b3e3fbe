"""The site, the Mini App, the API, the bot and its notifications offer a student the same next action. The outline, a locked
lesson's page and its card in the bot have the same words and the same button. The students are random; SEED chooses others."""
import dataclasses
import html
import os
import random
import re
import uuid

import pytest

from support.box_office import seller
from support.free_courses import enable_sign_in
from support.phone import Phone
from support.school import School
from support.second_course import SECOND_COURSE, SECOND_TITLE, add_second_course, enrol_in
from support.site_crawler import mini_app_token
from support.world import COURSE, World, call, eventually
from visitor import Visitor

pytestmark = pytest.mark.modules("billing")

VIDEOS = 5  # in each course


@dataclasses.dataclass
class Progress:
    passed: int = 0  # the first lessons
    has_begun_tasks: bool = False  # of the lesson after them
    watched: int = 0  # the first videos, to the end
    is_halfway: bool = False  # through the video after them
    hours_ago: int = 0
    is_locked: bool = False  # the author has locked the first video


@dataclasses.dataclass
class Student:
    courses: dict  # Progress by course; empty: no Stepik account
    purchase: str = None  # of a month of the sample course: "active" or "lapsed"
    browser: Visitor = None
    stepik_id: int = None


def random_student(rng):
    def progress():
        passed = rng.randint(0, VIDEOS)
        return Progress(
            passed=passed,
            has_begun_tasks=passed < VIDEOS and rng.random() < 0.4,
            watched=rng.randint(0, passed),
            is_halfway=rng.random() < 0.5,
            hours_ago=rng.choice([0, 5, 30, 500]),
            is_locked=passed > 0 and rng.random() < 0.3,
        )

    courses = rng.sample([COURSE, SECOND_COURSE], rng.choice([0, 1, 2, 2, 2]))
    return Student({course: progress() for course in courses}, rng.choice([None, None, "active", "lapsed"]))


SEED = int(os.environ.get("SEED", 1))
STUDENTS = {
    "four_new_videos": Student({COURSE: Progress(4)}),
    "moved_on": Student(
        {COURSE: Progress(1, is_halfway=True, hours_ago=500), SECOND_COURSE: Progress(1, is_halfway=True)}
    ),
    "beginner": Student({COURSE: Progress()}),
    "no_stepik": Student({}),
    "unmatched": Student({}),  # the email has not been looked up on Stepik yet
    "buyer": Student({}, "active"),
    "lapsed": Student({}, "lapsed"),
    **{f"random_{n}": random_student(random.Random(f"{SEED}/{n}")) for n in range(9)},
}


def expected_actions(lessons):
    return {
        "four_new_videos": ("watch", lessons[COURSE][0]),
        "moved_on": ("watch", lessons[SECOND_COURSE][0]),
        "beginner": ("unlock", lessons[COURSE][0]),
        "no_stepik": None,
        "unmatched": None,
        "buyer": ("watch", lessons[COURSE][0]),
        "lapsed": None,
    }


# ---- making the students -------------------------------------------------------------------------
def add_monthly_product(school):
    seller(school)
    product = str(uuid.uuid4())
    shop = school.world.gateway("GET", "/v1/sellers")["sellers"][0]["seller_id"]
    fields = {"seller_id": shop, "title": "Club", "state": "on_sale", "term": "month"}
    fields |= {"prices": [{"currency": "RUB", "amount": "490"}], "contents": [{"course_id": COURSE}]}
    school.world.gateway("PUT", f"/v1/products/{product}", fields)
    return product


def study(school, student):
    world = school.world
    for course, progress in student.courses.items():
        enrol_in(world, course, student.stepik_id)
        target, lessons = {"course": course, "user": student.stepik_id}, school.videos[course]
        for lesson in lessons[: progress.passed]:
            world.control("POST", "/pass", {**target, "lesson": lesson})
        if progress.has_begun_tasks:
            tasks = "select step_id from learning.stepik_steps where lesson_id = %s and gradable order by position"
            for (step,) in world.sql(tasks, lessons[progress.passed])[:-1]:
                world.control("POST", "/pass", {**target, "step": step})


def wait_for_videos(school, student, is_final):
    """Before the final state, no purchase has lapsed and no video is locked."""
    wanted = {lesson for course, p in student.courses.items() for lesson in school.videos[course][: p.passed]}
    if student.purchase == "active" or (student.purchase and not is_final):
        wanted |= set(school.videos[COURSE])
    if is_final:
        wanted -= {school.videos[course][0] for course, p in student.courses.items() if p.is_locked}
    query = "select lesson_id from access.v_grants where user_id = %s and state = 'confirmed'"
    eventually(
        60, f"{student} has {wanted}", lambda: {row[0] for row in school.world.sql(query, student.browser.id)} == wanted
    )


def take_videos_away(school, student):
    world, user = school.world, student.browser
    for course, progress in student.courses.items():
        if progress.is_locked:
            lesson = school.videos[course][0]
            world.gateway(
                "POST", "/v1/revocations", {"user": user.email, "course": course, "lesson": lesson, "reason": "A test"}
            )
    if student.purchase == "lapsed":
        world.sql("update billing.entitlements set until = now() where user_id = %s", user.id)
        world.sql(
            "insert into access.reconcile_queue (user_id, rank) values (%s, 'single_change')"
            " on conflict (user_id) do update set since = now()",
            user.id,
        )


def watch_and_age(school, student):
    world, user = school.world, student.browser.id
    for course, progress in student.courses.items():
        ((then,),) = world.sql("select now() - %s * interval '1 hour'", progress.hours_ago)
        world.sql(
            "update access.grants set confirmed_at = %s where (user_id, course_id, state) = (%s, %s, 'confirmed')",
            then,
            user,
            course,
        )
        world.sql(
            "update learning.enrollments set last_viewed = %s where (stepik_user_id, course_id) = (%s, %s)",
            then,
            student.stepik_id,
            course,
        )
        for n, lesson in enumerate(school.videos[course][: progress.watched + progress.is_halfway]):
            world.sql(
                "insert into accounts.playback_positions (user_id, course_id, lesson_id, part, position, last_at, ended_at) values %s",
                (
                    user,
                    course,
                    lesson,
                    1,
                    0 if n < progress.watched else 60,
                    then,
                    then if n < progress.watched else None,
                ),
            )


@pytest.fixture(scope="module")
def school():
    with World("next_action") as world:
        enable_sign_in(world)
        school = School(world, ("billing", "telegram-bot"), telegram_bot={"TELEGRAM_CHAT_MESSAGES_PER_SECOND": "20"})
        world.control("PUT", "/settings", {"telegram_time_scale": 20})
        school.videos = {COURSE: school.lessons[:VIDEOS], SECOND_COURSE: add_second_course(world, VIDEOS)}
        world.attach_videos(school.videos[COURSE])
        product = add_monthly_product(school)
        for stepik_id, student in enumerate(STUDENTS.values(), 900005001):
            student.stepik_id, email = stepik_id, f"{stepik_id}@example.org"
            study(school, student)
            linked = {"stepik_user_id": stepik_id} if student.courses else {}
            account = world.gateway("POST", "/v1/users", {"email": email, "locale": "en", **linked})
            student.browser = world.visitor(email)
            student.browser.id, student.browser.email = account["id"], email
            if student.purchase:
                world.gateway("POST", "/v1/orders", {"product_id": product, "email": email})
        for student in STUDENTS.values():
            wait_for_videos(school, student, is_final=False)
            take_videos_away(school, student)
        for student in STUDENTS.values():
            wait_for_videos(school, student, is_final=True)
        count = sum(len(student.courses) for student in STUDENTS.values())
        eventually(
            60,
            "all are enrolled",
            lambda: len(world.sql("select from learning.enrollments where stepik_user_id > 900005000")) == count,
        )
        eventually(
            60, "the emails are looked up", lambda: not world.sql("select from accounts.v_pending_email_matches")
        )
        for daemon in ("stepik-sync", "boomstream-grant"):  # nothing may change between two screens
            world.stop(daemon)
        for student in STUDENTS.values():
            watch_and_age(school, student)
        world.sql("delete from learning.email_lookups where user_id = %s", STUDENTS["unmatched"].browser.id)
        yield school
        world.assert_no_crashes()


def link_telegram(world, user):
    """Follows the link from the profile to the bot. Returns the phone and the bot's greeting."""
    phone = Phone(
        world, world.control("POST", "/telegram/users", {"first_name": "Anna", "language_code": "en"})["user"]
    )
    token = re.search(r"start=(link_[\w-]+)", user.send("/profile/identities", "/profile/identities/telegram/bot"))[1]
    phone.press(phone.ask(f"/start {token}"), "link_yes_")
    return phone, phone.wait_for_message("Your account is linked")


def announce_new_videos(world, user, course):
    """Has the bot announce the course's new videos again, now that it has a chat. Returns whether there are any."""
    return world.sql(
        """with unlocks as (
          insert into telegram.unlocked_lessons (user_id, course_id, lesson_id, is_backfill, confirmed_at, enqueued_at)
          select user_id, course_id, lesson_id, false, confirmed_at, now() - interval '1 minute' from access.grants g
          where (user_id, course_id, state) = (%s, %s, 'confirmed') and confirmed_at > now() - interval '1 day'
            and lesson_id not in (select lesson_id from accounts.v_watched_lessons where user_id = g.user_id)
          on conflict (user_id, course_id, lesson_id) do update
            set is_backfill = false, notification_id = null, skip_reason = null, enqueued_at = excluded.enqueued_at
          returning user_id)
        insert into telegram.notification_recipients select distinct user_id, true, now() from unlocks
        on conflict (user_id) do update set due_at = now(), notified_at = null returning user_id""",
        user,
        course,
    )


# ---- reading the screens: ("watch" or "unlock", lesson), or None ------------------------------------
def action_of(state, lesson):
    return "watch" if state == "open" else "unlock", int(lesson)


def action_on_page(page):
    card = re.search(r'id="turn-(\d+)" data-state="(\w+)"', page)
    return card and action_of(card[2], card[1])


def action_in_message(message):
    for _, _, target in Phone.buttons(message):
        if found := re.search(r"(/app/watch/|^lesson_\d+_|/lesson/)(\d+)", target):
            return "watch" if "watch" in found[1] else "unlock", int(found[2])
    return None


def reason_on_page(page, lesson):
    """The sentence about a locked lesson, and the target of its button without a return path."""
    pattern = rf'data-lesson="{lesson["course_id"]}-{lesson["lesson_id"]}".*?<p class="reason">(.*?)</p>(.*?)</d'
    sentence, rest = map(html.unescape, re.search(pattern, page, re.S).groups())
    button = re.search(r'class="button(?: plain)?" href="(.*?)(\?next=.*?)?"', rest)
    return sentence, button and button[1]


def as_in_outline(sentence):
    """The outline shortens the commonest reason, because the lesson's title is just above it."""
    tasks = re.search(r"The video unlocks when you solve all tasks in “.*”(?:: (\d+ of \d+) so far)?\.$", sentence)
    return f"Solve all tasks to unlock the video: {tasks[1] or '0 of 1'} so far." if tasks else sentence


@pytest.mark.parametrize("name", STUDENTS)
def test_every_screen_offers_the_same(school, name):
    world, student = school.world, STUDENTS[name]
    browser, site = student.browser, world.gateway_url
    keys = browser.send("/profile/api-keys", "/profile/api-keys", name="test", **{"scope-me": "on"})
    api = call(site, "GET", "/v1/me/dashboard", token=re.search(r"cgk_[\w-]{20,}", keys)[0])[1]
    phone, greeting = link_telegram(world, browser)
    has_video = api["next"] and api["next"]["state"] == "open"
    is_notified = has_video and announce_new_videos(world, browser.id, api["next"]["course_id"])
    app_token = mini_app_token(Visitor(site), phone.id)

    def home_pages(query=""):
        status, app_home = call(site, "GET", f"/app/parts/dashboard{query}", token=app_token)
        assert status == 200
        return {"site": browser.get(f"/dashboard{query}"), "Mini App": app_home}

    def ask(command):  # notifications may arrive at any moment
        return phone.ask(command, skip=("🎬", "🔔", "🔑"))

    pages = home_pages()
    messages = {"greeting": greeting, **{command: ask(command) for command in ("/start", "/home", "/next")}}
    if is_notified:
        messages["notification"] = phone.wait_for_message("🎬", "unlocked", after=greeting["message_id"])

    offered = {"API": api["next"] and action_of(api["next"]["state"], api["next"]["lesson_id"])}
    offered |= {screen: action_on_page(page) for screen, page in pages.items()}
    offered |= {screen: action_in_message(message) for screen, message in messages.items()}
    assert offered == dict.fromkeys(offered, expected_actions(school.videos).get(name, offered["API"])), student
    if words := {"no_stepik": "Connect Stepik", "unmatched": "Checking your progress", "lapsed": "Buy again"}.get(name):
        lesson = school.videos[COURSE][1]
        screens = pages | messages | {"card": ask(f"/start lesson_{lesson}")}
        screens["lesson"] = browser.get(f"/go/{COURSE}/{lesson}")
        screens["lesson in the Mini App"] = call(site, "GET", f"/app/parts/lessons/{lesson}", token=app_token)[1]
        for screen, shown in screens.items():
            assert words in str(shown) and ("Connect Stepik" in str(shown)) == (name == "no_stepik"), screen

    for course in api["courses"]:
        lessons = [lesson for module in course["modules"] for lesson in module["lessons"]]
        videos = school.videos[course["course_id"]]
        for lesson in [lesson for lesson in lessons if lesson["state"] == "locked" and lesson["lesson_id"] in videos][
            :1
        ]:
            for page in home_pages(f"?course={course['course_id']}").values():
                assert reason_on_page(page, lesson) == (as_in_outline(lesson["sentence"]), lesson["link"])
            assert reason_on_page(browser.get(lesson["path"]), lesson) == (lesson["sentence"], lesson["link"])
            card = ask(f"/start lesson_{lesson['lesson_id']}")
            assert lesson["sentence"] in card["text"]
            assert lesson["link"] in str(card) or "Contact the author" in str(card)


def test_the_latest_course_comes_first_and_has_the_only_outline(school):
    browser = STUDENTS["moved_on"].browser
    home = browser.get("/dashboard")
    assert re.findall(r'id="course-(\d+)"', home) == [str(SECOND_COURSE), str(COURSE)]
    assert re.findall(r'id="outline-(\d+)"', home) == [str(SECOND_COURSE)]
    assert SECOND_TITLE in browser.get(f"/finished/{SECOND_COURSE}")
    assert SECOND_TITLE not in browser.get(f"/finished/{COURSE}")
