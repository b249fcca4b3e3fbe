"""Stream tickets and viewer analytics. The minutes are written by SQL; live/test_playback_auth.py counts real ones."""
import csv
import html
import io
import re
import uuid

import pytest

from support.box_office import (
    SELLER,
    add_person,
    add_show,
    add_telegram,
    buy,
    move_start_to_next_hour,
    order,
    pay,
    seller,
)
from support.check_in import add_entrance, check_in_report
from support.rejected_requests import expect_rejection
from support.stage import add_live_show, request_token, go_live, token_of
from support.viewers import Viewer
from support.world import BOT_TOKEN, COURSE, call, eventually

CONCERT_TICKET_TYPES = [
    {"title": "Зал", "currency": "RUB", "amount": "0", "admits_to": "entrance"},
    {"title": "Из дома", "currency": "RUB", "amount": "0", "admits_to": "stream", "recording_days": 30},
    {"title": "Всё", "currency": "RUB", "amount": "900"},
]


def put_show(world, show, ticket_types, expect=(200,), **changes):
    fields = {
        name: show[name]
        for name in ("course_id", "title", "starts_at", "ends_at", "time_zone", "venue", "capacity", "state", "is_live")
    }
    return world.gateway(
        "PUT", f"/v1/shows/{show['show_id']}", {**fields, "ticket_types": ticket_types, **changes}, expect=expect
    )


def record_watch_time(world, show, person, first, last):
    """The person has seen the whole minutes from `first` to `last` of the stream, counted from 0."""
    world.sql(
        "insert into stage.viewed_minutes (show_id, user_id, minute, seconds) select show_id, %s, date_trunc('minute', started_at) + n * interval '1 minute',"
        " 60 from stage.streams, generate_series(%s, %s) n where show_id = %s",
        person.id,
        first,
        last,
        show["show_id"],
    )


def add_concert(school, guest, viewer, hours=3):
    """A show in a venue with one seat, which `guest` takes. `viewer` takes a ticket for the stream only."""
    show = add_show(school, hours=hours, title="Концерт", is_live=True, capacity=1, state="draft")
    show = put_show(school.world, show, CONCERT_TICKET_TYPES, state="announced")
    pages = [f"{show['path']}?ticket_type={kind['ticket_type_id']}" for kind in show["ticket_types"]]
    eventually(120, "all kinds are on sale", lambda: sum("/order" in guest.get(page) for page in pages) == 3)
    assert all(
        text in guest.get(show["path"])
        for text in ("В зале, без эфира", "Эфир, запись на 30 дней", "Зал и эфир, запись на 7 дней")
    )
    buy(school, guest, show, kind=0)
    buy(school, viewer, show, kind=1)  # the venue is full
    return show


def test_ticket_admits_to_the_hall_or_to_the_stream(school):
    world = school.world
    guest, viewer, subscriber = (add_person(school) for _ in range(3))
    show = add_concert(school, guest, viewer)
    both = show["ticket_types"][2]["ticket_type_id"]
    assert f"/shop/{both}/waitlist" in subscriber.get(f"{show['path']}?ticket_type={both}")
    live = f"/live/{show['show_id']}"
    assert [request_token(person, show)["verdict"] for person in (guest, viewer, subscriber)] == [
        "no_ticket",
        "allowed",
        "no_ticket",
    ]
    assert all(live not in guest.get(path) and live in viewer.get(path) for path in ("/tickets", show["path"]))
    assert "ticket.pdf" in guest.get("/tickets") and "ticket.pdf" not in viewer.get("/tickets")
    code = re.search(r"/T/(\w{127})", viewer.get("/tickets"))[1]
    assert live in viewer.get(f"/T/{code}/event.ics").replace("\r\n ", "")
    entrance = add_entrance(world, show, "Вход")
    assert 'data-verdict="stream_only"' in guest.send(entrance, entrance, code=code)
    assert (
        check_in_report(world, show)["tickets"],
        len(call(world.gateway_url, "GET", f"{entrance}/list")[1]["tickets"]),
    ) == (
        1,
        1,
    )


def test_sold_ticket_keeps_what_it_admits_to(school):
    world, ticket_types = school.world, CONCERT_TICKET_TYPES
    show = add_concert(school, add_person(school), add_person(school))

    def error_of(ticket_types, **changes):
        return str(put_show(world, show, ticket_types, expect=range(400, 500), **changes))

    def changed(ordinal, **more):
        return [{**kind, **more} if n == ordinal else kind for n, kind in enumerate(ticket_types)]

    assert "ticket_types[1].recording_days" in error_of(changed(1, recording_days=29))
    assert "ticket_types[1].admits_to" in error_of(changed(1, admits_to="both", amount="1"))
    assert "ticket_types[0].admits_to" in error_of(changed(0, admits_to="stream", amount="1"))
    assert "is_live" in error_of(changed(1, amount="1"), is_live=False)
    assert "Stars" in error_of([{**ticket_types[2], "currency": "XTR"}])
    put_show(world, show, [{**ticket_types[1], "currency": "XTR", "amount": "50"}])
    assert world.sql(
        "select is_in_person from tickets.v_listings where item_id = %s", show["ticket_types"][1]["ticket_type_id"]
    ) == [(False,)]
    put_show(world, show, ticket_types, recording_days=3)  # no ticket with the show's days is sold


@pytest.fixture
def subscriber(school):
    """A season ticket admits to the shows of other tests too, so it ends with this test, even after a failure."""
    person = add_person(school)
    yield person
    school.world.sql(
        "update billing.orders set begins_at = now() - interval '2 days', ends_at = now() - interval '1 day' where user_id = %s",
        person.id,
    )


def test_season_ticket_admits_to_the_stream_of_a_full_hall(school, subscriber):
    world = school.world
    # The home page lists only the next two events, so this concert begins before those of the other tests.
    show = add_concert(school, add_person(school), add_person(school), hours=2)
    season, terms = uuid.uuid4(), {
        "course_id": COURSE,
        "title": "Абонемент",
        "term": "month",
        "covers": "course",
        "currency": "RUB",
        "amount": "990",
    }
    world.gateway("PUT", f"/v1/season-passes/{season}", terms)
    eventually(120, "the season is on sale", lambda: f"/shop/{season}" in subscriber.get("/events"))
    page = subscriber.send(f"/shop/{season}", f"/shop/{season}/order", payment_method="yookassa RUB 99000")
    pay(school, re.search(r"/purchases/([0-9a-f-]{36})", page)[1])
    world.gateway("PUT", f"/v1/season-passes/{season}", {**terms, "is_enabled": False})
    assert request_token(subscriber, show)["verdict"] == "allowed"
    assert f"/live/{show['show_id']}" in subscriber.get("/dashboard")


def test_student_watches_a_course_show_without_a_ticket(school):
    student = school.enrol()
    show = add_live_show(school, ticket_types=(), audience="course", is_online=False, venue="Аудитория 5", capacity=10)
    person = school.world.visitor(student["email"])
    eventually(120, "the student may watch without a pass", lambda: request_token(person, show)["verdict"] == "allowed")


@pytest.fixture
def show(school):
    return add_live_show(school, (("Эфир", "500", None), ("Гость", "0", None)), minutes=60)


@pytest.fixture
def people(school, show):
    """Anna with two paid `tickets`, and three guests with free ones."""
    anna, *guests = [add_person(school, name) for name in ("Анна", "Борис", "Вера", "Галина")]
    anna.tickets = buy(school, anna, show, quantity=2)
    for guest in guests:
        buy(school, guest, show, kind=1)
    return [anna, *guests]


def stream_half_an_hour(school, show, people):
    world, (anna, boris, vera, _) = school.world, people
    go_live(school, show)
    world.sql(
        "update stage.streams set started_at = date_trunc('minute', now()) - interval '30 minutes' where show_id = %s",
        show["show_id"],
    )
    for person, first, last in ((anna, 0, 29), (boris, 5, 14), (vera, 10, 24)):
        record_watch_time(world, show, person, first, last)


def let_scheduled_end_pass(world, show):
    world.sql(
        "update tickets.shows set starts_at = now() - interval '30 minutes', ends_at = now() - interval '1 minute' where show_id = %s",
        show["show_id"],
    )


def test_two_devices_use_two_tickets(school, show):
    anna = add_person(school)
    tickets = buy(school, anna, show, quantity=3)
    go_live(school, show)
    for token in [token_of(device, show) for device in (anna, school.world.visitor(anna.email))]:
        Viewer(school.media.edge_url, show, token).status()
    assert re.findall(r"/tickets/([\w-]+)/return", anna.get("/tickets")) == tickets[2:]


def test_watching_uses_one_ticket_and_goes_on_past_the_scheduled_end(school, show, people):
    world, (anna, boris, *_) = school.world, people
    live, tickets = f"/live/{show['show_id']}", anna.tickets
    assert "stream" in show["missing"] and "link" not in show["missing"], show
    assert anna.get("/tickets").count("/return") == 2
    stream_half_an_hour(school, show, people)
    assert (
        re.findall(r"/tickets/([\w-]+)/(?:return|transfer)", anna.get("/tickets")) == [tickets[1]] * 2
    ), "watching uses one of two tickets"
    assert "уже смотрели" in anna.get(f"/tickets/{tickets[0]}/return")
    assert world.sql(
        "select count(*) from billing.v_used_goods where item_id = %s", show["ticket_types"][0]["ticket_type_id"]
    ) == [(1,)]
    assert (
        world.gateway("GET", f"/v1/shows/{show['show_id']}/attendees")["absent"] == 2
    )  # the second ticket, and the fourth person
    let_scheduled_end_pass(world, show)
    assert (
        request_token(boris, show)["verdict"] == "allowed"
        and live in boris.get(show["path"])
        and live in boris.get("/tickets")
    )
    assert "когда он закончится" in expect_rejection(
        lambda: boris.get(f"{live}/rating", {"csrf": boris.csrf, "stars": "5"})
    )


def offer_and_buy(school, show, people):
    """The product is under the video in the minutes 20 to 22, and the first person pays for it in minute 21."""
    world = school.world
    other = add_show(school, (("=Курс", "5000", None),), title="=Мастер-класс")
    world.sql(
        "insert into stage.offers (show_id, product_id, title, shown_at, hidden_at) select show_id, %s, '=Мастер-класс',"
        " started_at + interval '20 minutes', started_at + interval '22.5 minutes' from stage.streams where show_id = %s",
        other["ticket_types"][0]["ticket_type_id"],
        show["show_id"],
    )
    order(people[2], other, tracking_tag=f"live-{show['number']}")  # never paid
    (ticket,) = buy(school, people[0], other, tracking_tag=f"live-{show['number']}")
    world.sql(
        "update billing.orders o set paid_at = s.started_at + interval '21.5 minutes' from stage.streams s, tickets.tickets t"
        " where s.show_id = %s and t.ticket_id = %s and o.order_id = t.order_id",
        show["show_id"],
        ticket,
    )


def replay(school, show, person):
    """Three authorization requests from an edge for the recording: after 6 s, and after a pause of an hour."""
    token = token_of(person, show)
    for gap in (0, 6, 3600):
        school.world.sql(
            "update stage.replays set counted_at = now() - %s * interval '1 second' where user_id = %s;"
            "select stage.authorize_edge_requests(array[sha256(%s::bytea)], array[%s::uuid], '{recording}', '{127.0.0.1}', '{test}')",
            gap,
            person.id,
            token,
            show["show_id"],
        )


def parse_csv(text):
    return list(csv.reader(io.StringIO(text.lstrip("\ufeff")), delimiter=";"))[1:]


def check_author_reports(school, show, people):
    world, author = school.world, seller(school)
    api, studio = f"/v1/streams/{show['show_id']}", f"/admin{show['path']}/live"
    analytics = world.gateway("GET", f"{api}/analytics")
    assert analytics["audience"] == {
        "eligible_viewer_count": 4,
        "total_viewer_count": 3,
        "live_viewer_count": 3,
        "recording_viewer_count": 1,
        "live_seconds": 55 * 60,
        "recording_seconds": 18,
        "offer_viewer_count": 2,
        "buyer_count": 1,
        "viewers_now": 0,
    }, analytics["audience"]
    assert [m["viewers"] for m in analytics["minutes"][:31]] == [1] * 5 + [2] * 5 + [3] * 5 + [2] * 10 + [1] * 5 + [
        0
    ] and analytics["peak_viewer_count"] == 3
    money = {"orders": 1, "sales": [{"currency": "RUB", "amount": "5000.00"}], "tip": []}
    assert (
        analytics["revenue_totals"]
        == analytics["minutes"][21]["revenue_totals"]
        == analytics["offers"][0]["revenue_totals"]
        == money
    ), analytics
    assert (analytics["offers"][0]["viewers"], analytics["stars"]) == (2, [0, 1, 0, 1, 0]), analytics
    assert [row[2:] for row in parse_csv(author.get(f"{studio}/analytics/csv"))[19:22]] == [
        ["2", "", "0", "0.00", "0.00"],
        ["2", "'=Мастер-класс", "0", "0.00", "0.00"],
        ["2", "'=Мастер-класс", "1", "5000.00", "0.00"],
    ]
    emails = [person.email for person in people]
    for people_filter, expected in {
        "all": [0, 2, 1, 3],
        "watched": [0, 2, 1],
        "absent": [3],
        "offer": [0, 2],
        "bought": [0],
        "rated": [2, 1],
    }.items():
        assert [
            emails.index(viewer["email"])
            for viewer in world.gateway("GET", f"{api}/people?only={people_filter}")["people"]
        ] == expected, people_filter
    assert (
        world.gateway(
            "GET", f"{api}/people?limit=3&cursor=" + world.gateway("GET", f"{api}/people?limit=3")["next_cursor"]
        )["people"][0]["since"]
        is None
    )
    attendees = f"/admin{show['path']}/people"
    row = author.get(attendees).partition(emails[1])[2].partition("</li>")[0]
    assert all(text in row for text in ("эфир: 10 мин", "запись: 1 мин", "2 из 5 · =1+1 &lt;b&gt;тихо")), row
    assert "<b>тихо" not in author.get(f"{studio}/analytics") and "<b>тихо" in html.unescape(
        author.get(f"{studio}/analytics")
    )

    member = add_person(school)
    world.sql(
        "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, '{exports}')",
        COURSE,
        member.id,
    )
    assert all(expect_rejection(lambda: member.get(page)) for page in (f"{studio}/analytics", attendees))
    world.sql("update accounts.team_members set permissions = '{students}' where user_id = %s", member.id)
    page = member.get(attendees)
    assert emails[0] in page and "есть покупка" not in page and "есть покупка" in author.get(attendees)
    world.sql("delete from accounts.team_members where user_id = %s", member.id)


def check_merge_and_deletion(school, show, boris, vera):
    world = school.world

    def exported_data(person):
        return sorted(
            world.sql(
                "select data->>'kind', data->>'stars' from stage.analytics_personal_data where user_id = %s", person.id
            )
        )

    world.gateway("POST", f"/v1/users/{vera.id}/merge", {"from": boris.id, "dry_run": False, "reason": "one person"})
    eventually(
        120,
        "the rows have moved",
        lambda: not exported_data(boris)
        and exported_data(vera) == [("stream_rating", "4"), ("watched_recording", None)],
    )
    world.gateway("DELETE", f"/v1/users/{vera.id}", {"reason": "asked for it"}, expect=(200, 204))
    eventually(120, "the person is forgotten", lambda: not exported_data(vera))
    assert world.gateway("GET", f"/v1/streams/{show['show_id']}/analytics")["comments"] == []


def test_minutes_sales_and_ratings_reach_the_authors_analytics(school, show, people):
    world, (anna, boris, vera, absent) = school.world, people
    stream_half_an_hour(school, show, people)
    let_scheduled_end_pass(world, show)
    offer_and_buy(school, show, people)
    assert "Сейчас смотрят" in seller(school).get(f"/admin{show['path']}/live/analytics")

    go_live(school, show, "ended")
    live = f"/live/{show['show_id']}"
    replay(school, show, boris)
    request_token(absent, show)
    assert "/rating" not in absent.get(live) and "404" in expect_rejection(
        lambda: absent.get(f"{live}/rating", {"csrf": absent.csrf, "stars": "1"})
    )
    assert "от одной до пяти" in expect_rejection(lambda: boris.send(live, f"{live}/rating", stars="6"))
    key = re.search(
        r"cgk_[\w-]{20,}", boris.send("/profile/api-keys", "/profile/api-keys", name="rating", **{"scope-me": "on"})
    )[0]
    rating = {"stars": 5, "comment": "=1+1 <b>тихо</b>"}
    assert call(world.gateway_url, "PUT", f"/v1/me/streams/{show['show_id']}/rating", rating, key) == (200, rating)
    assert "Ваша оценка: 2 из 5" in boris.send(live, f"{live}/rating", stars="2")
    phone = add_telegram(school, vera)
    concert = add_concert(school, add_person(school), vera)
    entrance, code = add_entrance(world, concert, "Вход"), re.search(r"/T/(\w{127})", vera.get("/tickets"))[1]
    move_start_to_next_hour(school, concert)
    school.browse(
        "live_analytics.mjs",
        seller=school.sign_in_link(SELLER),
        show=show["show_id"],
        bot=BOT_TOKEN,
        telegram=phone.id,
        entrance=entrance,
        code=code,
    )
    for text in ("Ваш билет на «Концерт»", "Эфир начнётся"):
        assert f"/live/{concert['show_id']}" in str(phone.buttons(phone.wait_for_message(text, limit=120))), text
    check_author_reports(school, show, people)

    assert all(live in anna.get(path) for path in (show["path"], "/tickets")) and show["path"] in anna.get("/events")
    world.sql("update stage.streams set ended_at = now() - interval '169 hours' where show_id = %s", show["show_id"])
    assert all(live not in anna.get(path) for path in (show["path"], "/tickets")) and show["path"] not in anna.get(
        "/events"
    )
    check_merge_and_deletion(school, show, boris, vera)
