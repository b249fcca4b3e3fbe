"""What holders see: the page of their tickets, also offline and in the Mini App (shows_wallet.mjs), a ticket by its
code, the PDF, the calendar, and the QR codes and the last reminder in Telegram. The rules of reminders are tried in
box-office_pgtest."""
import datetime
import html
import json
import re
import subprocess
import urllib.error
import urllib.parse
import urllib.request
import zoneinfo

from support.box_office import add_person, add_show, add_telegram, buy, in_hours, move_start_to_next_hour, update_show
from support.traces import find_traces
from support.world import BOT_TOKEN, eventually

JOIN_URL = "https://meet.example.org/only-for-the-admitted"
LONG_VENUE = "Берлин; Унтер-ден-Линден, 6, главное здание университета, второй этаж, зал у лестницы"
NEXT_YEAR = datetime.date.today().year + 1  # read once, since the year may change during a test


def fetch(world, path):
    """As an anonymous visitor: (status, headers, body)."""
    request = urllib.request.Request(urllib.parse.urljoin(world.gateway_url, path), headers={"Accept-Language": "ru"})
    try:
        with urllib.request.urlopen(request, timeout=120) as response:
            return response.status, response.headers, response.read()
    except urllib.error.HTTPError as rejection:
        return rejection.code, rejection.headers, rejection.read()


def decode_qr(image):
    return (
        subprocess.run(["zbarimg", "-q", "--raw", "--nodbus", "png:-"], input=image, capture_output=True, check=True)
        .stdout.decode()
        .strip()
    )


def code_of(person, ticket_id):
    return re.findall(r"/T/([0-9A-Z]{127})", person.get("/tickets").split(f"/tickets/{ticket_id}/")[0])[-1]


def codes_in_chat(world, phone, after=0):
    return [
        decode_qr(fetch(world, world.sandbox_url + f"/control/telegram/files/{m['photo'][-1]['file_id']}")[2]).split(
            "/T/"
        )[1]
        for m in phone.messages()
        if "photo" in m and m["message_id"] > after
    ]


def daylight_saving_change():
    """The next night on which Berlin has 02:30 twice: the first 02:30, and two hours later."""
    day = datetime.datetime(NEXT_YEAR, 10, 31, 0, 30, tzinfo=datetime.timezone.utc)
    start = day - datetime.timedelta(days=(day.weekday() + 1) % 7)
    return [(start + datetime.timedelta(hours=hours)).strftime("%Y-%m-%dT%H:%M:00Z") for hours in (0, 2)]


def assert_not_logged(world, secrets):
    assert not find_traces(world, secrets)
    for daemon in ("web-gateway", "box-office", "telegram-bot"):
        assert not [secret for secret in secrets if secret.upper() in world.log(daemon).upper()], daemon


def buy_four_tickets(school, anna, friend, hall):
    """Anna keeps one, names a companion on one, transfers one and returns one. Returns her four codes and the
    friend's."""
    world = school.world
    tickets = buy(school, anna, hall, quantity=4)
    codes = [code_of(anna, ticket) for ticket in tickets]
    anna.send(f"/tickets/{tickets[1]}/name", "/tickets/", name="Борис Орлов")
    offer = re.search(
        r"/accept-ticket/\w+", anna.send(f"/tickets/{tickets[2]}/transfer", f"/tickets/{tickets[2]}/transfer")
    )[0]
    friend.send(offer, offer)
    world.sql(
        "update tickets.tickets set state = 'returned', returned_by = 'staff', returned_at = now() where ticket_id = %s returning 1",
        tickets[3],
    )
    return *codes, code_of(friend, tickets[2])


def test_code_opens_only_a_valid_ticket_and_shows_nothing_private(school):
    world, anna = school.world, add_person(school)
    buy(school, anna, add_show(school, is_online=True, venue="", join_url=JOIN_URL))
    (online,) = set(re.findall(r"/T/(\w{127})/event", anna.get("/tickets")))
    _, valid, replaced, returned, _ = buy_four_tickets(school, anna, add_person(school), add_show(school))
    status, headers, page = fetch(world, f"/t/{valid.lower()}")
    page = page.decode()
    assert (
        status == 200
        and "ticket-qr" in page
        and f"/T/{valid}/ticket.pdf" in page
        and 'name="robots" content="noindex"' in page
    ), page
    assert (headers["Referrer-Policy"], headers["Cache-Control"]) == ("strict-origin", "no-cache")
    assert not re.search(r"Анна|Петрова|Борис|₽|@example|/tickets/", page), "a code shows no person and no price"
    assert JOIN_URL.encode() not in fetch(world, f"/T/{online}")[2] + fetch(world, f"/T/{online}/event.ics")[2]
    for code, status, text in (
        (replaced, 410, "больше не действует"),
        (returned, 410, "возвращён"),
        (valid[:24] + returned[24:], 404, "недействительный"),
        ("X", 404, "недействительный"),
    ):
        for file in ("", "/ticket.pdf", "/event.ics"):
            response = fetch(world, f"/T/{code}{file}")
            assert response[0] == status and text in response[2].decode() and b"ticket-qr" not in response[2], (
                code,
                file,
                response[0],
            )
    _, headers, pdf = fetch(world, f"/T/{valid}/ticket.pdf")
    assert headers["X-Robots-Tag"] == "noindex" and "no-store" in headers["Cache-Control"]
    printed = subprocess.run(["pdftoppm", "-r", "100", "-png"], input=pdf, capture_output=True, check=True).stdout
    assert decode_qr(printed) == f"{world.gateway_url.upper()}/T/{valid}"
    school.SCREENSHOTS.mkdir(parents=True, exist_ok=True)
    (school.SCREENSHOTS / "wallet-printed.png").write_bytes(printed)
    assert_not_logged(world, (valid, replaced, returned))


def test_a_traveller_reads_the_venues_time_and_their_own_for_an_online_event(school):
    world, anna = school.world, add_person(school)
    world.sql("update accounts.users set time_zone = 'Asia/Novosibirsk' where id = %s", anna.id)
    day = in_hours(72)[:10]
    hall = add_show(school, starts_at=f"{day}T16:07:00Z", ends_at=f"{day}T18:00:00Z")
    add_show(school, starts_at=f"{day}T16:09:00Z", ends_at=f"{day}T18:00:00Z", is_online=True, venue="")
    venue = "19:07 (Москва, UTC+3)"
    for path in ("/events", "/shop"):
        own, anonymous = anna.get(path), fetch(world, path)[2].decode()
        assert venue in own and "23:09 (Новосибирск, UTC+7)" in own, path
        assert venue in anonymous and "19:09 (Москва, UTC+3)" in anonymous, path
    buy(school, anna, hall)
    tickets = anna.get("/tickets")
    assert venue in tickets and "23:07" not in tickets
    pdf = fetch(world, re.search(r"/T/\w+/ticket\.pdf", tickets)[0])[2]
    printed = " ".join(subprocess.check_output(["pdftotext", "-raw", "-", "-"], input=pdf).decode().split())
    assert f"{day[:4]} в {venue}" in printed and "Организатор: " in printed, printed


def calendar_versions(school, anna, night, ticket_id):
    """The ticket's file, and the person's calendar before a move, after it and after the cancellation with its
    refund."""
    world = school.world
    url = re.search(r"/ticket-calendar/\w+/events\.ics", anna.send("/tickets", "/ticket-calendar", intent="renew"))[0]
    versions = [fetch(world, f"/T/{code_of(anna, ticket_id)}/event.ics")[2], fetch(world, url)[2]]
    update_show(school, night, starts_at=daylight_saving_change()[0].replace("T00:", "T01:"))
    assert "02:30 (Берлин, UTC+1)" in anna.get("/tickets")
    versions.append(fetch(world, url)[2])
    world.gateway("POST", f"/v1/shows/{night['show_id']}/cancellation", {"refund": True})
    versions.append(fetch(world, url)[2])
    assert not re.search(rb"[0-9A-Z]{60}|meet\.example", b"".join(versions).replace(b"\r\n ", b""))
    newer = re.search(r"/ticket-calendar/\w+/events\.ics", anna.send("/tickets", "/ticket-calendar", intent="renew"))[0]
    assert [fetch(world, link)[0] for link in (url, newer)] == [404, 200]
    anna.send("/tickets", "/ticket-calendar", intent="off")
    assert fetch(world, newer)[0] == 404
    return [version.decode() for version in versions], url.split("/")[2]


def test_tickets_reach_the_wallet_the_calendar_and_telegram(school):
    world, anna, friend = school.world, add_person(school), add_person(school, "Олег", "Друг", "uk")
    annas_phone, friends_phone = add_telegram(school, anna), add_telegram(school, friend)
    starts_at, ends_at = daylight_saving_change()
    night = add_show(
        school,
        title="Ночь, когда переводят часы",
        time_zone="Europe/Berlin",
        venue=LONG_VENUE,
        starts_at=starts_at,
        ends_at=ends_at,
    )
    online = add_show(school, title="Живой урок", hours=100, is_online=True, venue="", join_url=JOIN_URL)
    hall, past = add_show(school), add_show(school, title="Первая встреча")
    (for_night,), _, _ = (buy(school, anna, show) for show in (night, online, past))
    world.sql(
        "update tickets.shows set starts_at = now() - interval '50 hours', ends_at = now() - interval '48 hours' where show_id = %s returning 1",
        past["show_id"],
    )
    own, companions, replaced, returned, friends = buy_four_tickets(school, anna, friend, hall)
    page = html.unescape(anna.get("/tickets"))
    assert (
        friends not in page and replaced not in page and returned not in page and "02:30 (Берлин, UTC+2)" in page
    ), page
    assert (
        len(set(re.findall(r"/T/(\w{127})/event", page)) - {own, code_of(anna, for_night)}) == 1
    ), "the online show has a calendar file"
    calendars, secret = calendar_versions(school, anna, night, for_night)

    eventually(120, "the friend has the ticket in the chat", lambda: codes_in_chat(world, friends_phone), every=0.5)
    friends_phone.wait_for_message("Ваш квиток", limit=120)
    world.sql(
        "update accounts.users set time_zone = 'Asia/Tokyo', notify_by_telegram = false, quiet_from = (now() at time zone 'Asia/Tokyo') - interval '1 hour',"
        " quiet_to = (now() at time zone 'Asia/Tokyo') + interval '5 hours' where id = %s returning 1",
        friend.id,
    )
    begins = move_start_to_next_hour(school, hall)
    calendar_events_json = school.browse(
        "shows_wallet.mjs",
        links=[school.sign_in_link(anna.email) for _ in range(2)],
        bot=BOT_TOKEN,
        telegram=annas_phone.id,
        codes=[own, companions],
        join=JOIN_URL,
        calendars=calendars,
    )
    file, first, moved, cancelled = (
        [e for e in events if e["uid"].startswith(night["show_id"])] for events in json.loads(calendar_events_json)
    )
    event = {
        "uid": f"{night['show_id']}@coursegate",
        "summary": night["title"],
        "location": LONG_VENUE,
        "start": starts_at,
        "end": ends_at,
        "sequence": 0,
        "status": "CONFIRMED",
    }
    assert file == first == [event], (file, first)
    assert moved == [{**event, "start": starts_at.replace("T00:", "T01:"), "sequence": 1}], moved
    assert cancelled == [{**moved[0], "sequence": 2, "status": "CANCELLED"}], cancelled
    assert sorted(e["summary"] for e in json.loads(calendar_events_json)[1]) == [
        "Вечер вопросов",
        "Живой урок",
        night["title"],
        "Первая встреча",
    ]

    reminder = friends_phone.wait_for_message(
        "Незабаром початок", begins.astimezone(zoneinfo.ZoneInfo("Europe/Moscow")).strftime("%H:%M (Москва"), limit=120
    )
    for phone, text, codes in (
        (friends_phone, reminder, [friends]),
        (annas_phone, annas_phone.wait_for_message("Скоро начало", limit=120), [own, companions]),
    ):
        eventually(
            120,
            "the codes follow the reminder",
            lambda: sorted(codes_in_chat(world, phone, text["message_id"])) == sorted(codes),
            every=0.5,
        )
    (confirmation,) = [m for m in annas_phone.messages() if "Ваши билеты" in m.get("text", m.get("caption"))]
    assert "Партер × 4" in confirmation["caption"] and "Итого: 2\xa0000\xa0₽" in confirmation["caption"]
    assert [label for label, _, _ in annas_phone.buttons(confirmation)] == ["Мои билеты"]
    assert len([c for c in codes_in_chat(world, annas_phone) if c in (own, companions, replaced, returned)]) == 1 + 2
    assert codes_in_chat(world, friends_phone) == [friends, friends]
    assert_not_logged(world, (own, companions, replaced, returned, secret))
