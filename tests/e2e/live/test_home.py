"""The home page and the library follow an event from its announcement to the end of its recording."""
import re

from support.box_office import add_person, add_show, buy
from support.goods import add_product
from support.recordings import await_recording
from support.stage import add_live_show, go_live
from support.world import COURSE


def rows_about(show, page):
    """(kind, link) of each row of the page that names the show."""
    rows = re.findall(r'data-kind="(\w+)"(.*?)</li>', page, re.S)
    return [(kind, re.search(r'href="([^"]+)"', row)[1]) for kind, row in rows if show["title"] in row]


def test_ticket_holder_sees_the_ticket_and_nothing_about_stepik(school):
    show, holder = add_show(school, hours=5), add_person(school)
    buy(school, holder, show, quantity=2)
    home, library = holder.get("/dashboard").split("<main")[1], holder.get("/library")
    assert rows_about(show, home) == rows_about(show, library) == [("ticket", "/tickets")]
    assert "(Москва, UTC+3)" in home and "Stepik" not in home and home.count('class="button"') == 1
    assert 'href="/purchases"' in library and show["title"] not in add_person(school).get("/library")
    school.world.gateway("POST", f"/v1/shows/{show['show_id']}/cancellation", {"refund": False})
    assert not re.search(f"Stepik|{show['title']}", holder.get("/dashboard").split("<main")[1])


def test_live_lesson_becomes_a_recording_of_its_course(school):
    world, outsider = school.world, add_person(school)
    enrolled = school.enrol()
    school.finish(enrolled, except_last=len(school.lessons) - 1)
    student = world.visitor(enrolled["email"])
    show = add_live_show(school, ticket_types=(), audience="course", title="Разбор задач")
    path = f"/live/{show['show_id']}"
    assert rows_about(show, student.get("/dashboard")) == [("event", path)]
    go_live(school, show)
    assert rows_about(show, student.get("/dashboard")) == [("live", path)]
    go_live(school, show, "ended")
    await_recording(school, show, state="failed")  # nothing was sent
    assert rows_about(show, student.get("/dashboard")) == []

    world.sql(
        "update stage.recordings set state = 'ready', problem = null, is_notified = true, retry_at = null where show_id = %s",
        show["show_id"],
    )
    assert rows_about(show, student.get("/dashboard").split('class="plan"')[1]) == [("recording", path)]
    pages = ("/dashboard", "/library", "/live", "/events")
    for page in pages:
        row = student.get(page).split(f'href="{path}"')[1].split("</li>")[0]
        assert re.search(r"Recording · Access ends: \d", row), page
        assert show["title"] not in outsider.get(page)
    world.sql("update stage.streams set ended_at = now() - interval '169 hours' where show_id = %s", show["show_id"])
    assert [page for page in pages if path in student.get(page)] == []
    world.gateway("POST", f"/v1/shows/{show['show_id']}/cancellation", {"refund": False})


def test_a_gift_names_nobody_and_can_be_blocked(school):
    world = school.world
    show = add_live_show(school, ticket_types=(), audience="course", title="Незваный эфир")
    stranger, volunteer, product = add_person(school), add_person(school), add_product(world, "0")
    world.sql("update accounts.users set email_verified_at = now() where id in (%s, %s)", stranger.id, volunteer.id)
    world.gateway("POST", "/v1/orders", {"product_id": product, "email": stranger.email})
    volunteer.send(f"/shop/{product}", f"/shop/{product}/order")
    listed = str(world.gateway("GET", f"/v1/streams/{show['show_id']}/people"))
    assert volunteer.email in listed and stranger.email not in listed

    for person in (stranger, volunteer):
        assert rows_about(show, person.get("/dashboard"))
        world.sql("insert into accounts.blocked_senders values (%s, %s)", person.id, f"course/{COURSE}")
    assert rows_about(show, volunteer.get("/dashboard")) and not rows_about(show, stranger.get("/dashboard"))
    world.sql("update billing.products set state = 'withdrawn' where product_id = %s", product)
    world.gateway("POST", f"/v1/shows/{show['show_id']}/cancellation", {"refund": False})
