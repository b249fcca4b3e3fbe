"""Check-in. Two phones scan with and without a network, one of them by a camera that films printed, blurred and
photographed tickets (shows_check_in.mjs). Then what a link may send and learn is tried without a browser."""
import concurrent.futures
import datetime
import http.server
import json
import re
import tempfile
import threading
import urllib.request
import uuid

import pytest

from support.box_office import SELLER, add_person, add_show, in_hours, update_show, seller
from support.check_in import add_entrance, buy_ticket_codes, ticket_number, print_ticket, check_in_report
from support.world import COURSE, call

RUSSIAN_KEYS = str.maketrans("QWERTYUIOPASDFGHJKLZXCVBNM:/.", "ЙЦУКЕНГШЩЗФЫВАПРОЛДЯЧСМИТЬЖ.ю")


def return_ticket(world, code):
    world.sql(
        "update tickets.tickets set state = 'returned', returned_by = 'staff', returned_at = now() where number = %s returning 1",
        ticket_number(code),
    )


def scan(code, is_admitted=True, at=None):
    return {
        "scan_id": str(uuid.uuid4()),
        "code": code,
        "is_admitted": is_admitted,
        "scanned_at": at or datetime.datetime.now(datetime.timezone.utc).isoformat(),
    }


def upload_scans(world, link, *scans):
    """Returns the verdict of each scan, or the status if the request is rejected."""
    status, response = call(world.gateway_url, "POST", f"{link}/scans", {"scans": scans}, timeout=120)
    return [scan_result["verdict"] for scan_result in response["scans"]] if status == 200 else status


@pytest.fixture
def show(school):
    return add_show(school, hours=2)


@pytest.fixture
def codes(school, show):
    """The codes of seven tickets, of which one is returned, and two codes that belong to no ticket of the show."""
    world, other = school.world, add_show(school)
    codes = dict(
        zip(
            ("in_russian", "slow", "twice", "returned", "returned_later", "replaced", "typed"),
            buy_ticket_codes(school, show, 7, "Борис", "Орлов"),
        )
    )
    (codes["other_show"],) = buy_ticket_codes(school, other, 1)
    codes["forged"] = codes["typed"][:24] + codes["slow"][24:]  # one ticket's payload, another's signature
    codes["in_russian"] = f"HTTPS://SCHOOL.EXAMPLE/T/{codes['in_russian']}".translate(RUSSIAN_KEYS)
    return_ticket(world, codes["returned"])
    world.sql("update tickets.tickets set issue = 2 where number = %s returning 1", ticket_number(codes["replaced"]))
    return codes


@pytest.fixture
def link(school, show):
    return add_entrance(school.world, show, "Касса")


@pytest.fixture
def earlier_check_ins(school, show, codes):
    """Two tickets have been checked in, one of them at two entrances."""
    world = school.world
    front, yard = (add_entrance(world, show, title) for title in ("Главный вход", "Двор"))
    assert upload_scans(world, front, scan(codes["slow"]), scan(codes["twice"])) == ["in", "in"]
    assert upload_scans(world, yard, scan(codes["twice"])) == ["duplicate"]


def test_two_phones_scan_online_and_offline(school, show, codes):
    world = school.world

    class BrowserCallback(http.server.BaseHTTPRequestHandler):
        """What happens while the phones are offline."""

        def do_GET(self):
            return_ticket(world, codes["returned_later"])
            (sold,) = buy_ticket_codes(school, show, 1, "Поздний", "Гость")
            self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + json.dumps({"sold": sold}).encode())

    with tempfile.TemporaryDirectory() as folder, http.server.HTTPServer(("127.0.0.1", 0), BrowserCallback) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        school.browse(
            "shows_check_in.mjs",
            link=school.sign_in_link(SELLER),
            tab=f"/admin{show['path']}/entrances",
            film=f"{folder}/film.mjpeg",
            codes=codes,
            papers=[print_ticket(world, code, folder) for code in buy_ticket_codes(school, show, 3)],
            meanwhile=f"http://127.0.0.1:{server.server_port}",
        )
    report = check_in_report(world, show)
    (duplicate,) = report["duplicates"]
    assert (duplicate["number"], {duplicate["first_entrance"], duplicate["entrance"]}) == (
        ticket_number(codes["twice"]),
        {"Главный вход", "Двор"},
    ), duplicate
    assert [(row["number"], row["reason"]) for row in report["invalid"]] == [
        (ticket_number(codes["returned_later"]), "returned")
    ], report
    assert (report["checked_in"], sum(quarter["checked_in"] for quarter in report["by_time"])) == (8, 8), report
    front, yard = (row["rejected_scans"] for row in report["by_entrance"])
    assert front >= 3 and yard == 1, report  # the camera video at the front entrance may have looped
    assert not world.sql(
        "select 1 from tickets.scans c join tickets.entrances d using (entrance_id) where show_id = %s"
        " and c.scanned_at < d.created_at - interval '1 minute'",
        show["show_id"],
    ), "a phone's slow clock is corrected"


def test_check_in_without_javascript(school, link, codes, earlier_check_ins):
    code = codes["typed"]
    helper = add_person(school)
    helper.cookies.clear()
    form = {
        "csrf": "",
        "nonce": re.search(r'name="nonce" value="(.*?)"', helper.get(link))[1],
        "code": f"HTTPS://SCHOOL.EXAMPLE/T/{code}".translate(RUSSIAN_KEYS),
    }
    for _ in ("sent", "reloaded"):
        page = helper.get(link, form)
        assert 'data-verdict="in"' in page and "Борис Орлов" in page and "Прошли 3 из 6" in page, page
    page = helper.send(link, link, code=code)
    assert 'data-verdict="duplicate"' in page and re.search(r"\d\d:\d\d · Касса", page), page
    assert 'data-verdict="garbage"' in helper.send(link, link, code="https://example.org/menu")


def test_scanner_link_is_limited_in_what_it_sends_and_reads(school, show, link, codes, earlier_check_ins):
    world = school.world

    def stored_scan_count():
        return world.sql(
            "select count(*) from tickets.scans join tickets.entrances using (entrance_id) where show_id = %s",
            show["show_id"],
        )[0][0]

    def camera_and_wasm_allowed(path):
        """(whether the response may use the camera, whether it may run WebAssembly)"""
        with urllib.request.urlopen(world.gateway_url + path, timeout=120) as response:
            assert (
                response.headers["Referrer-Policy"] == "strict-origin"
                and "frame-ancestors 'none'" in response.headers["Content-Security-Policy"]
            )
            return (
                "camera=(self)" in response.headers["Permissions-Policy"],
                "wasm-unsafe-eval" in response.headers["Content-Security-Policy"],
            )

    assert [camera_and_wasm_allowed(path) for path in (link, f"{link}/reader.js", show["path"])] == [
        (True, True),
        (False, True),
        (False, False),
    ]
    listed = json.dumps(call(world.gateway_url, "GET", f"{link}/list")[1])
    assert not re.search(r"@|[0-9a-f]{8}-[0-9a-f]{4}|[0-9A-Z]{127}", listed), "the list has no address, id or code"

    before = stored_scan_count()
    assert upload_scans(world, link, scan(codes["forged"]), scan(codes["other_show"]), scan("x")) == [
        "forged",
        "other_show",
        "garbage",
    ]
    assert upload_scans(world, link, *[scan(codes["slow"]) for _ in range(201)]) == 400
    assert (
        upload_scans(world, link, scan("x" * 70_000))
        == upload_scans(world, "/entrance/unknown", scan("x" * 5000))
        == 413
    )
    assert upload_scans(world, "/entrance/unknown", scan(codes["slow"])) == 404 and stored_scan_count() == before
    assert (
        upload_scans(world, link, *[scan(codes["slow"], is_admitted=False) for _ in range(200)]) == ["duplicate"] * 200
        and stored_scan_count() == before + 10
    )

    (fresh,) = buy_ticket_codes(school, show, 1)
    scans = [scan(fresh) for _ in range(8)]
    with concurrent.futures.ThreadPoolExecutor(8) as phones:
        verdicts = [verdict for verdict, in phones.map(lambda body: upload_scans(world, link, body), scans)]
    assert sorted(verdicts) == ["duplicate"] * 7 + ["in"], verdicts
    assert (
        upload_scans(world, link, *[{**body, "is_admitted": False} for body in scans]) == verdicts
        and stored_scan_count() == before + 18
    )
    report = check_in_report(world, show)
    assert (report["checked_in"], len(report["duplicates"])) == (
        3,
        1,
    ), "only the entries that the server objected to are reverted"
    for daemon in ("web-gateway", "box-office"):
        assert link.removeprefix("/entrance/") not in world.log(daemon)


def test_scanner_works_only_on_the_day_of_the_show(school):
    world, show = school.world, add_show(school, hours=72)
    (code,) = buy_ticket_codes(school, show, 1)
    link = add_entrance(world, show, "Вход")
    assert "Сканер заработает" in seller(school).get(link)
    assert upload_scans(world, link, scan(code)) == call(world.gateway_url, "GET", f"{link}/list")[0] == 404
    world.sql(
        "update tickets.shows set starts_at = now() - interval '12 hours', ends_at = now() - interval '10 hours' where show_id = %s returning 1",
        show["show_id"],
    )
    assert [call(world.gateway_url, "GET", path)[0] for path in (link, f"{link}/list")] == [410, 404]
    assert upload_scans(world, link, scan(code), scan(code, at=in_hours(-11))) == ["unknown", "in"]


def test_scanned_ticket_is_valid_again_when_the_show_is_postponed(school):
    world, show = school.world, add_show(school, hours=2)
    link, (code,) = add_entrance(world, show, "Вход"), buy_ticket_codes(school, show, 1)
    assert upload_scans(world, link, scan(code)) == ["in"]
    show = update_show(school, show, starts_at=in_hours(3), ends_at=in_hours(5))
    assert upload_scans(world, link, scan(code, is_admitted=False)) == [
        "duplicate"
    ], "an hour later is the same evening"
    show = update_show(school, show, starts_at=in_hours(7 * 24), ends_at=in_hours(7 * 24 + 2))
    update_show(school, show, starts_at=in_hours(2), ends_at=in_hours(4))  # the new day has come
    assert upload_scans(world, link, scan(code)) == ["in"]


def test_ticket_admits_on_each_day_of_a_show(school):
    world, show = school.world, add_show(school, hours=2)
    link, (code, absent_today) = add_entrance(world, show, "Вход"), buy_ticket_codes(school, show, 2)
    zone = f"Etc/GMT{datetime.datetime.now(datetime.timezone.utc).hour - 12:+d}"  # it is noon there
    update_show(school, show, starts_at=in_hours(-25), ends_at=in_hours(2), time_zone=zone)
    assert upload_scans(world, link, scan(code, at=in_hours(-24)), scan(absent_today, at=in_hours(-24))) == ["in"] * 2
    assert upload_scans(world, link, scan(code), scan(code)) == ["in", "duplicate"]
    listed = call(world.gateway_url, "GET", f"{link}/list")[1]
    ((number, entered_at, _),), (midnight,) = listed["entries"], listed["day_starts"]
    assert number == ticket_number(code) and 12 <= (entered_at - midnight) / 3600 < 14
    assert "Прошли 1 из 2" in seller(school).get(link)
    report = check_in_report(world, show)
    (duplicate,) = report["duplicates"]
    assert report["checked_in"] == 2 and duplicate["first_at"] > in_hours(-1), report


def test_names_need_the_right_to_see_students(school, show, link, earlier_check_ins):
    world, member, tab = school.world, add_person(school), f"/admin{show['path']}/entrances"
    world.sql(
        "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, '{sales}') returning 1",
        COURSE,
        member.id,
    )
    page = member.send(tab, tab, title="Без имён")
    assert "Уже работает" in page and "Заработает" not in page
    (own,) = set(re.findall(r"/entrance/[0-9a-f]{32}", page))
    assert own != link and "Орлов" not in page and "Прошли по одному билету дважды" in page
    assert {ticket[2] for ticket in call(world.gateway_url, "GET", f"{own}/list")[1]["tickets"]} == {""}
    entrances = f"/v1/shows/{show['show_id']}/entrances"
    assert world.gateway("POST", entrances, {"title": "Без имён"}, expect=(400,))["field"] == "title"
    world.gateway(
        "DELETE", f"{entrances}/{world.gateway('GET', entrances)['entrances'][-1]['entrance_id']}", expect=(204,)
    )
    assert upload_scans(world, own, scan("x")) == 404


def test_link_hides_names_once_its_reader_may_not_see_them(school, show):
    """Two members lose the permission. The first has never seen the link."""
    (code,) = buy_ticket_codes(school, show, 1, "Борис", "Орлов")
    world, tab = school.world, f"/admin{show['path']}/entrances"
    link, other, reader = add_entrance(world, show, "Служебный вход"), add_person(school), add_person(school)
    for member in (other, reader):
        world.sql(
            "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, '{sales,students}') returning 1",
            COURSE,
            member.id,
        )
    assert link in reader.get(tab)

    def names_without(member):
        world.sql("update accounts.team_members set permissions = '{sales}' where user_id = %s returning 1", member.id)
        listed = call(world.gateway_url, "GET", f"{link}/list")[1]["tickets"]
        answered = call(world.gateway_url, "POST", f"{link}/scans", {"scans": [scan(code, is_admitted=False)]})[1][
            "scans"
        ]
        return {ticket[2] for ticket in listed} | {answered[0]["name"]}

    assert "Борис Орлов" in names_without(other)
    assert names_without(reader) == {""}
    assert "нет к ним доступа" in seller(school).get(tab)
