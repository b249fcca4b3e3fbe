"""A newcomer gets from /start and from the Mini App to a playing video, and from a friend's link to a ticket, in at most
seven taps and without typing, on a phone and in Russian. tests/integration/test_entrances.py has the whole matrix."""
import pytest

from support import box_office
from support.entrances import open_entrances, start_with_telegram
from support.node import SCREENSHOTS, run_node
from support.phone import OFFSET
from support.tickets import create_transfer_link


def enter(world, lesson, entrances, ticket_link=""):
    students = {entrance: world.enrol(1, accounts=False)[0][0] for entrance in entrances}
    for student in students.values():
        world.pass_lesson(student, lesson)
        world.control("POST", "/telegram/users", {"student": student, "language_code": "ru"})

    print(run_node("entrances.mjs", world.sandbox_url, SCREENSHOTS, students, ticket_link))

    for entrance, student in students.items():
        linked = world.sql("select telegram_id from accounts.users where stepik_user_id = %s", student)
        assert linked == [(None if entrance == "ticket" else student + OFFSET,)]


@pytest.mark.modules()
def test_newcomers_in_a_school_without_modules(world):
    enter(world, start_with_telegram(world)[0], ["bot", "mini-app"])


@pytest.mark.long("scenarios")
@pytest.mark.modules("billing", "box-office", "guest-list")
def test_newcomers_in_a_school_that_sells():
    with open_entrances("e2e_entrances") as school:
        friend = box_office.add_person(school)
        (ticket,) = box_office.buy(school, friend, school.show)
        link = school.world.gateway_url + create_transfer_link(friend, ticket)
        enter(school.world, school.earned, ["mini-app-shop", "ticket"], link)
