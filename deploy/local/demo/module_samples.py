"""The modules' sample content. A step uses only the core, its own module, and the modules that this one requires."""
import base64
import contextlib
import datetime
import os
import uuid
import zoneinfo

from channels import create_channels, link_telegram, post_about_show, sell_channel
from courses import PYTHON, say
from exams import add_exam
from live_stream import Lesson
from people import ANN, AUTHOR, AUTHOR_NAME, MARIA
from processes import DemoError, print_line, step, wait_for
from sales import CURRENCY, add_past_sales, open_shop, pay_open_orders, price
from school import picture
from shop import add_sample_submissions, sell_review_package
from visitor import Refused
from visits import add_visits

TIME_ZONE = say("Europe/London", "Europe/Moscow", "Europe/Kyiv")
CHAT = (
    (AUTHOR, say("Hello! Can you see and hear me?", "Добрый день! Видно и слышно?", "Добрий день! Видно й чутно?")),
    (MARIA, say("Yes! How far behind is the video?", "Да! А сильно отстаёт видео?", "Так! А відео дуже відстає?")),
    (AUTHOR, say("By about three seconds.", "Секунды на три.", "Секунди на три.")),
)


def add_homework(system):
    seller = system.sign_in(AUTHOR)
    title = say("Homework review", "Проверка домашних заданий", "Перевірка домашніх завдань")
    description = say(
        "Send a link to your solution. The author reads the code, and tells you what to improve.",
        "Пришлите ссылку на решение: автор прочитает код и ответит, что исправить.",
        "Надішліть посилання на розв’язок: автор прочитає код і відповість, що виправити.",
    )
    product = sell_review_package(seller, PYTHON.id, title, {**price(24), "USDT": "24"}, description)
    add_sample_submissions(seller, system.sign_in(ANN), ANN["email"], product, say)


def add_rewards(system):
    """Maria gets one certificate, can take an exam for another, and has a gift that awaits the author's approval."""

    def add_template(**design):
        signer = {"signer": AUTHOR_NAME, "signer_role": say("Course author", "Автор курса", "Автор курсу")}
        template = {"courses": [PYTHON.id], "language": say.code, "is_enabled": True, **signer, **design}
        system.api("PUT", f"/v1/certificate-templates/{uuid.uuid4()}", template)

    system.control("PUT", "telegram/balance", {"stars": 210})
    link_telegram(system, MARIA)
    add_template(title=PYTHON.title)
    lessons = {lesson.poster: lesson.id for lesson in PYTHON.lessons}
    related = [lessons[name] for name in ("strings", "functions", "lists", "welcome", "variables")]
    exam, _ = add_exam(system.api, PYTHON.id, say, related)
    add_template(title=f"{PYTHON.title}, {say('with the exam', 'с экзаменом', 'з іспитом')}", exam_id=exam)
    system.api("PUT", f"/v1/leaderboards/{PYTHON.id}/settings", {"is_enabled": True})
    issued = wait_for(
        "issuing a certificate", lambda: system.api("GET", "/v1/certificates?state=issued")["certificates"]
    )
    print_line(f"  {MARIA['email']} has finished the course; her certificate is {issued[0]['url']}")


def next_evening():
    """19:00, if that is at least an hour away, or else the same time tomorrow."""
    earliest = datetime.datetime.now(zoneinfo.ZoneInfo(TIME_ZONE)) + datetime.timedelta(hours=1)
    evening = earliest.replace(hour=19, minute=0, second=0, microsecond=0)
    return (evening + datetime.timedelta(days=evening < earliest)).astimezone(datetime.timezone.utc)


def add_show(system):
    """A show with five seats, of which Maria buys two. Returns the path of its page."""
    start, url = next_evening(), f"/v1/shows/{uuid.uuid4()}"
    show = system.api(
        "PUT",
        url,
        {
            "course_id": PYTHON.id,
            "title": say("Live coding evening", "Вечер живого кода", "Вечір живого коду"),
            "description": say(
                "We write a **Telegram bot** together, and answer questions about the course. Bring a laptop.",
                "Напишем вместе **телеграм-бота** с нуля и ответим на вопросы по курсу. Возьмите ноутбук.",
                "Напишемо разом **телеграм-бота** з нуля й відповімо на запитання про курс. Візьміть ноутбук.",
            ),
            "starts_at": f"{start:%FT%TZ}",
            "ends_at": f"{start + datetime.timedelta(hours=2):%FT%TZ}",
            "time_zone": TIME_ZONE,
            "venue": say("7 Old Street, London", "Москва, Тверская, 7", "Київ, Хрещатик, 7"),
            "capacity": 5,
            "state": "announced",
            "poster": base64.b64encode(picture(PYTHON.cover)).decode(),
            "ticket_types": [
                {"title": say("Admission", "Вход", "Вхід"), "currency": CURRENCY, "amount": price(7)[CURRENCY]}
            ],
        },
    )
    maria = system.sign_in(MARIA)

    def order():
        with contextlib.suppress(Refused):  # billing learns of the show a moment later
            return maria.send(f"{show['path']}?quantity=2", f"/shop/{show['ticket_types'][0]['ticket_type_id']}/order")

    wait_for("ordering two tickets", order)
    wait_for("paying for two tickets", lambda: pay_open_orders(system) and system.api("GET", url)["sold"], 0.3)
    add_visits(system.site, [f"{show['path']}?from={tag}" for tag in ["telegram"] * 7 + ["youtube"] * 3 + [""] * 2])
    return show["path"]


def start_live_lesson(system, product):
    def chat(show_id):
        with contextlib.suppress(Refused, OSError):  # skipped if a daemon is down when the lesson starts
            for person, text in CHAT:
                system.sign_in(person).send(f"/live/{show_id}/chat", f"/live/{show_id}/chat", text=text)

    settings = {
        "GATEWAY_URL": system.site,
        "GATEWAY_TOKEN": system.secret("ADMIN_API_TOKEN"),
        "COURSE_ID": str(PYTHON.id),
        "PRODUCT_ID": product.removeprefix("/shop/"),
        "TITLE": say("A clock in two lines of Python", "Часы на Python в две строки", "Годинник на Python у два рядки"),
        "TIME_ZONE": TIME_ZONE,
        "POSTER": base64.b64encode(picture("while-loops")).decode(),
    }
    return Lesson({**os.environ, **settings}, system.logs / "demo-stream.log", chat)


def seed_modules(system, history, cleanup):
    """Adds the sample data of the enabled modules. Returns {name: a function that gives the path} of their pages."""
    pages = {}
    if "billing" in system.modules:
        with step("creating the shop and its past orders"):
            products = open_shop(system)
            add_past_sales(system, products, history)
    if "fulfilment" in system.modules:
        with step("sending homework for review"):
            add_homework(system)
    if "rewards" in system.modules:
        with step("adding certificates, an exam, a leaderboard and Stars for gifts"):
            add_rewards(system)
    if "box-office" in system.modules:
        with step("selling two tickets for an event"):
            show = add_show(system)
        pages["show"] = lambda: show
    with step("creating two Telegram channels"):
        club, news = create_channels(system)
        if "billing" in system.modules:
            club_product = sell_channel(system.sign_in(AUTHOR), club)
            pages["club"] = lambda: club_product
        if "publisher" in system.modules:
            post_about_show(system.api, news)
            pages["posts"] = lambda: "/admin/posts"
    if "stage" in system.modules:
        with step("starting a webinar"):
            lesson = start_live_lesson(system, products[PYTHON.id])
            cleanup.callback(lesson.stop)
            if not lesson.has_begun.wait(120):
                raise DemoError(f"the webinar was not published; see {system.logs / 'demo-stream.log'}")
        pages.update(live=lambda: f"/live/{lesson.show_id}", studio=lambda: f"/admin/events/{lesson.show_id}/live")
    return pages
