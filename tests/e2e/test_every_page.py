"""Every page that the route table names, seen by an admin who is a student as well: no violation of axe-core in
either theme, nothing wider than a phone or than a window at 200 %, no complaint of the browser. A route that this
test does not know how to open fails it. No form loses what was typed, and no rejection loses its frame
(error_pages.mjs)."""
import re
import types
import uuid

import pytest

import services
from exams import add_exam
from support.box_office import buy, in_hours
from support.check_in import add_entrance
from support.media import Media
from support.node import SCREENSHOTS, run_node
from support.publisher import add_post
from support.site_crawler import page_routes
from support.world import COURSE, eventually, free_port

QUEUE = "boomstream-grant.passes"


def add_rewards(world, user_id):
    """An exam, a leaderboard, a rule for gifts, and a certificate as if the student had finished the course. Returns
    their ids."""
    design, rule = str(uuid.uuid4()), str(uuid.uuid4())
    exam, question = add_exam(world.gateway, COURSE)
    world.gateway("PUT", f"/v1/leaderboards/{COURSE}/settings", {"is_enabled": True})
    world.gateway(
        "PUT",
        f"/v1/certificate-templates/{design}",
        {"courses": [COURSE], "language": "en", "signer": "Boris", "is_enabled": True},
    )
    world.sql(
        """
        insert into rewards.certificates (certificate_id, template_id, user_id, code, state, courses, earned_at, shared_at)
          select gen_random_uuid(), template_id, %s, 'everypagexyz', 'earned', courses, now(), now() from rewards.certificate_templates;
        insert into rewards.issuance_queue (template_id, user_id, is_bulk) select template_id, %s, false from rewards.certificate_templates;
        notify rewards_due""",
        user_id,
        user_id,
    )
    (issued,) = eventually(
        60, "the certificate is issued", lambda: world.gateway("GET", "/v1/certificates?state=issued")["certificates"]
    )
    eventually(60, "the bot has read its gifts", lambda: world.sql("select 1 from telegram.gift_lists"))
    world.gateway("PUT", f"/v1/gifts/rules/{rule}", {"occasion": "certificate"})
    return {
        "code": issued["code"],
        "question": question,
        "ids": {"templates": design, "certificates": issued["certificate_id"], "exams": exam, "rules": rule},
    }


def add_box_office(world, admin, giver):
    """A free show with an entrance. Both users, given as email addresses, take its two seats, and `giver` creates a
    transfer link."""
    show = world.gateway(
        "PUT",
        f"/v1/shows/{uuid.uuid4()}",
        {
            "course_id": COURSE,
            "title": "Open evening",
            "description": "Bring a **laptop**.",
            "starts_at": in_hours(20),
            "ends_at": in_hours(22),
            "time_zone": "Europe/Moscow",
            "venue": "Main Street 1",
            "capacity": 2,
            "is_live": True,
            "state": "announced",
            "ticket_types": [{"title": "Entry", "currency": "RUB", "amount": "0"}],
        },
    )
    admin, giver = world.visitor(admin), world.visitor(giver)
    eventually(120, "the show is on sale", lambda: "/order" in admin.get(show["path"]))
    (own,), (offered,) = (buy(types.SimpleNamespace(world=world), person, show) for person in (admin, giver))
    offer = giver.send(f"/tickets/{offered}/transfer", f"/tickets/{offered}/transfer")
    return {
        "ids": {"events": show["show_id"], "live": show["show_id"], "tickets": own},
        "kind": show["ticket_types"][0]["ticket_type_id"],
        "code": re.search(r"/T/([0-9A-Z]+)", admin.get("/tickets"))[1],
        "offer": re.search(r"/accept-ticket/([\w-]+)", offer)[1],
        "entrance": add_entrance(world, show, "Main door").split("/")[-1],
    }


@pytest.mark.timeout(4000)
@pytest.mark.parametrize("screen", ["phone", pytest.param("desk", marks=pytest.mark.long("browser"))])
def test_every_page_is_accessible_and_fits_the_screen(world, screen, monkeypatch):
    monkeypatch.delenv("TEST_SKIP_AXE", raising=False)
    daemons_with_pages = [daemon for daemon in services.daemons() if "INTERNAL_PORT" in services.settings(daemon)]
    world.gateway_url = f"http://127.0.0.1:{free_port()}"
    media = Media(world)  # the pages of a live stream ask an edge for the chat
    world.start_all(
        web_gateway={
            "APP_URL": world.gateway_url,
            **media.for_gateway,
            "SMTP_URL": "smtp://127.0.0.1:1",
            "MAIL_FROM": "site@example.org",
        }
    )  # a mail server enables the password pages; nothing is mailed
    for daemon in daemons_with_pages:
        world.start(daemon, **(media.for_stage if daemon == "stage" else {}))
    people = world.control("POST", "/students", {"course": COURSE, "count": 8})["students"]
    lessons = [lesson for lesson, steps in world.connect_course() if steps > 0][:6]
    world.attach_videos(lessons)
    names = ("Anna", "Boris", "Vera", "Gleb", "Dina", "Egor", "Zoya", "Ivan")
    ids = [
        world.gateway(
            "POST",
            "/v1/users",
            {
                "email": person["email"],
                "first_name": name,
                "stepik_user_id": person["user"],
                "locale": "en",
                "boom_code": f"12345678{number}",
            },
        )["id"]
        for number, (name, person) in enumerate(zip(names, people))
    ]
    world.gateway("PUT", f"/v1/users/{ids[0]}/roles", {"role": "admin", "reason": "runs this"})
    world.gateway("PUT", f"/v1/users/{ids[1]}/roles", {"role": "author", "course_id": COURSE})
    world.gateway("PUT", f"/v1/users/{ids[5]}/roles", {"role": "support"})
    world.sql(
        "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, '{homework}') returning 1",
        COURSE,
        ids[6],
    )
    others = {
        role: {"email": people[number]["email"], "code": f"12345678{number}"}
        for role, number in (("student", 4), ("support", 5), ("member", 6))
    }
    for person in people[:6]:
        for lesson in lessons[:3]:
            world.pass_lesson(person["user"], lesson)
    world.publish(QUEUE, "not json")
    eventually(90, "the videos are open", lambda: world.grants() == 18)
    rewards = add_rewards(world, ids[2])  # a student without a passed lesson would lose the certificate
    eventually(30, "the message is parked", lambda: QUEUE in world.ctl("dead-letters", "list").stdout)
    redrive = world.gateway("POST", f"/v1/dead-letters/{QUEUE}", {"reason": "try it"})["redrive_id"]
    eventually(30, "it is parked again", lambda: world.gateway("GET", f"/v1/redrives/{redrive}")["failed_again"] == 1)
    notifications = [
        world.sql(
            "insert into telegram.unsolicited_notifications (user_id, deduplication_key, course_id, senders, is_offer, is_counted) "
            "values (%s, %s, %s, %s, true, false) returning token::text",
            ids[0],
            f"guest/course/{course}",
            course,
            [f"course/{course}"],
        )[0][0]
        for course in (COURSE, 5)
    ]
    broadcast = world.gateway(
        "POST", "/v1/broadcasts", {"course_id": COURSE, "audience": "everybody", "text": "Hello, {{name}}!"}
    )
    ((channel,),) = world.sql(
        "insert into telegram.channels (bot, chat_id, kind, title, course_id, admin_since, can_invite, can_restrict)"
        " values ('main', -1, 'channel', 'Club', %s, now(), true, true) returning channel_id::text",
        COURSE,
    )
    box_office = add_box_office(world, people[0]["email"], people[3]["email"])
    post = add_post(
        types.SimpleNamespace(world=world),
        show={"show_id": box_office["ids"]["events"]},
        approve=False,
        send_at=in_hours(5),
    )
    scenario = {
        "screen": screen,
        "email": people[0]["email"],
        "code": "123456780",
        "course": COURSE,
        "lesson": lessons[0],
        "student": ids[2],
        "other": ids[3],
        "redrive": redrive,
        "routes": page_routes(),
        "notifications": notifications,
        "broadcast": broadcast["broadcast_id"],
        "others": others,
        "channel": channel,
        "post": post["post_id"],
        "rewards": rewards,
        "boxOffice": box_office,
    }
    # Some pages and forms need a sign-in of the last ten minutes, and a walk may take longer.
    world.sql("alter table accounts.sessions alter created_at set default now() + interval '1 hour'")
    print(run_node("every_page.mjs", world.gateway_url, SCREENSHOTS, scenario, timeout=3600))
    world.assert_no_crashes()
