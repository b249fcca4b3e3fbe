"""One short stream as its viewers see it (live_player.mjs): the countdown, the video on the site, in the Mini App
and without JavaScript, a second device, a returned ticket, a break, the end and the recording.
tests/e2e/test_live_video_latency.py measures the times."""
import re
import urllib.error
import urllib.request
import uuid

from support.stream_controller import StreamController, refund
from support.box_office import add_person, add_telegram, buy, seller
from support.stage import add_live_show, go_live
from support.tickets import find_notifications
from support.world import BOT_TOKEN, COURSE, eventually

TITLE = "Как устроены генераторы в Python"


def get_anonymously(world, path):
    try:
        response = urllib.request.urlopen(
            urllib.request.Request(world.gateway_url + path, headers={"Accept-Language": "ru"}), timeout=120
        )
    except urllib.error.HTTPError as rejection:
        response = rejection
    with response:
        return response.status, response.headers, response.read().decode()


def test_page_without_a_ticket_offers_one_and_hides_course_shows(school):
    show, outsider = add_live_show(school, title=TITLE), add_person(school)
    world, path = school.world, f"/live/{show['show_id']}"
    status, headers, page = get_anonymously(world, path + "?from=post-1")
    assert (
        status == 200 and f'href="{show["path"]}?from=post-1">Взять билет' in page and f"/login?next={path}" in page
    ), page
    assert (
        f"media-src 'self' blob: {school.media.edge_url};" in headers["Content-Security-Policy"]
        and "microphone=()" in headers["Permissions-Policy"]
    )
    assert "media-src" not in get_anonymously(world, show["path"])[1]["Content-Security-Policy"]
    page = outsider.get(path)
    assert "Взять билет" in page and not re.search(r'<video|href="/live"|/login', page), page
    assert "нет эфиров" in outsider.get("/live")
    hidden = add_live_show(school, ticket_types=(), minutes=600, audience="course", title="Только для курса")["show_id"]
    unknown = str(uuid.uuid4())
    (status, _, page), (_, _, other) = (get_anonymously(world, f"/live/{show_id}") for show_id in (hidden, unknown))
    assert status == 404 and page.replace(hidden, unknown) == other


def test_page_of_a_cancelled_ended_or_missed_stream(school):
    """What people read, and can buy, when a show has no stream for them."""
    world, student = school.world, school.enrol()
    world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": student["email"]})
    limited_show = add_live_show(school, ticket_types=(), minutes=600, audience="course", capacity=5)
    eventually(
        120,
        "the student is enrolled",
        lambda: world.sql("select from tickets.v_show_insiders where user_id = %s", student["id"]),
    )
    world.sql("update accounts.users set locale = 'ru', is_locale_known = true where id = %s", student["id"])
    visitor = world.visitor(student["email"])
    assert "Взять билет" in visitor.get(f"/live/{limited_show['show_id']}")
    world.gateway("POST", f"/v1/shows/{limited_show['show_id']}/cancellation", {"refund": False})
    assert all("отменено" in person.get(f"/live/{limited_show['show_id']}") for person in (visitor, seller(school)))

    show = add_live_show(school, ticket_types=(("С записью", "0", None), ("Без записи", "500", None)), minutes=600)
    world.sql(
        "update tickets.ticket_types set recording_days = 0 where ticket_type_id = %s",
        show["ticket_types"][1]["ticket_type_id"],
    )
    buy(school, visitor := add_person(school), show)

    def on_sale(state):
        go_live(school, show, state)
        return [
            world.sql("select is_on_sale from tickets.v_listings where item_id = %s", kind["ticket_type_id"])[0][0]
            for kind in show["ticket_types"]
        ]

    assert [on_sale(state) for state in ("live", "ended", "interrupted", "waiting", "ended")] == [
        [True, True],
        [True, False],
        [True, True],
        [True, True],
        [False, False],
    ]
    assert "Билетов в продаже нет" in get_anonymously(world, show["path"])[2] and "/live/" not in seller(school).get(
        limited_show["path"]
    )
    go_live(school, show, "waiting")
    world.sql(
        "update tickets.shows set starts_at = now() - interval '2 days', ends_at = now() - interval '1 day' where show_id = %s",
        show["show_id"],
    )
    assert "эфира не было" in visitor.get(f"/live/{show['show_id']}")


def test_guests_are_notified_again_when_a_postponed_stream_begins(school):
    show, guest = add_live_show(school, ticket_types=(("Эфир", "0", None),)), add_person(school)
    buy(school, guest, show)
    for ordinal in (1, 2):
        go_live(school, show)
        eventually(
            120,
            f"the guest has notification {ordinal}",
            lambda ordinal=ordinal: ordinal
            == sum(
                reader == guest.id
                for reader, _, _ in find_notifications(school.world, f"stream_began/{show['show_id']}%")
            ),
        )
        go_live(school, show, "waiting")
        school.world.sql(
            "delete from stage.live_guests where show_id = %s", show["show_id"]
        )  # as when the new date is far
    school.world.gateway("POST", f"/v1/shows/{show['show_id']}/cancellation", {"refund": False})


def test_viewers_watch_from_the_countdown_to_the_recording(school):
    world = school.world
    show = add_live_show(school, title=TITLE)
    people = anna, boris, vera, gleb = [
        add_person(school, name, "") for name in ("Анна", "Борис", "Вера", "Глеб")
    ]  # Gleb never comes
    annas_phone, app, phone = (add_telegram(school, person) for person in (anna, boris, gleb))
    ticket = [buy(school, person, show) for person in people][1][0]
    world.sql("update accounts.users set time_zone = 'Europe/Moscow' where id = %s", anna.id)
    eventually(120, "Home has the stream", lambda: TITLE in gleb.get("/dashboard"))
    phone.send("/start")
    eventually(
        120,
        "the bot's menu has the stream",
        lambda: any("/app/live/" in url for m in phone.messages() for *_, url in phone.buttons(m)),
    )
    StreamController(school, show, size="320x180").browse(
        "live_player.mjs",
        {"refund": lambda: refund(world, ticket)},
        bot=BOT_TOKEN,
        telegram=app.id,
        links=[school.sign_in_link(person.email) for person in (anna, anna, vera)],
    )
    notification = phone.wait_for_message("Мы в эфире", show["title"])
    assert f"/live/{show['show_id']}" in str(phone.buttons(notification))
    assert [
        sum("Мы в эфире" in m.get("text", "") for m in recipient.messages()) for recipient in (phone, annas_phone)
    ] == [
        1,
        0,
    ], "Anna had the page open"
    eventually(
        120,
        "Home has no stream",
        lambda: not world.sql("select from accounts.v_home_items where user_id = %s and kind = 'live'", anna.id),
    )
