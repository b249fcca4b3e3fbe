"""Tickets are reconciled with orders. Their codes are checked by openssl; they are transferred and returned in a
browser (shows_tickets.mjs), and then against the rules: by anonymous visitors, twice, concurrently with a scan,
by the seller's refund schedule, and for a cancelled show."""
import base64
import concurrent.futures
import contextlib
import json
import re
import subprocess
import tempfile

import psycopg2
import pytest

from support.api_keys import personal_api_client
from support.box_office import SELLER, add_person, add_show, buy, order, payment_of, seller
from support.check_in import DIGITS
from support.rejected_requests import expect_rejection
from support.tickets import return_ticket, create_transfer_link, find_notifications, refunds_of
from support.world import eventually


def order_of(world, ticket):
    return world.sql("select order_id::text from tickets.tickets where ticket_id = %s", ticket)[0][0]


def states(world, tickets):
    return [world.sql("select state from tickets.tickets where ticket_id = %s", ticket)[0][0] for ticket in tickets]


def codes_of(person):
    return set(re.findall(r"/T/([0-9A-Z]{127})", person.get("/tickets")))


def decode_ticket_code(world, code):
    """(key, show, ticket, kind, issue), after openssl has verified the signature."""
    raw = (int("".join(f"{DIGITS.index(digit):05b}" for digit in code), 2) >> 3).to_bytes(79, "big")
    ((key,),) = world.sql("select public_key from tickets.keys where number = %s", raw[1])
    with tempfile.TemporaryDirectory() as folder:
        for name, content in (
            ("key", base64.b64decode("MCowBQYDK2VwAyEA") + bytes(key)),
            ("facts", raw[:15]),
            ("signature", raw[15:]),
        ):
            with open(f"{folder}/{name}", "wb") as file:
                file.write(content)
        subprocess.run(
            "openssl pkeyutl -verify -pubin -keyform DER -inkey key -rawin -in facts -sigfile signature".split(),
            cwd=folder,
            check=True,
            capture_output=True,
        )
    assert raw[0] == 1 and raw[12:15] == bytes(3), raw
    return raw[1], int.from_bytes(raw[2:6], "big"), int.from_bytes(raw[6:10], "big"), raw[10], raw[11]


SCAN = """with d as (insert into tickets.entrances (entrance_id, show_id, title, secret_hash, shows_attendee_names)
            select gen_random_uuid(), show_id, '', uuid_send(gen_random_uuid()), false from tickets.tickets where ticket_id = %s returning entrance_id)
          insert into tickets.scans (scan_id, entrance_id, ticket_id, is_admitted, scanned_at) select gen_random_uuid(), entrance_id, %s, true, now() from d"""


def race_with_scan(world, ticket, action):
    """Runs `action` while an entrance's scan of the ticket is not yet committed. Returns the rejection."""
    with contextlib.closing(
        psycopg2.connect(world.database_url())
    ) as entrance, concurrent.futures.ThreadPoolExecutor() as pool:
        entrance.cursor().execute(SCAN, (ticket, ticket))
        rejection = pool.submit(expect_rejection, action)
        eventually(
            120,
            "the action waits for the scan",
            lambda: rejection.done()
            or world.sql(
                "select 1 from pg_stat_activity where %s = any (pg_blocking_pids(pid))", entrance.get_backend_pid()
            ),
        )
        entrance.commit()
        return rejection.result()


def backdate_payment(world, order_id, days):
    world.sql(
        "update billing.orders set paid_at = now() - make_interval(days => %s) where order_id = %s", days, order_id
    )


@pytest.fixture
def show(school):
    return add_show(school)


@pytest.fixture
def friend(school):
    return add_person(school, "Борис", "Орлов")


def test_transfer_and_return_in_the_browser(school, show, friend):
    """One of three tickets goes to a friend, who returns it for half its price; for another one the seller is asked."""
    world, anna = school.world, add_person(school)
    tickets = buy(school, anna, show, quantity=3)
    bought, codes = order_of(world, tickets[0]), codes_of(anna)
    assert {decode_ticket_code(world, code)[1:] for code in codes} == set(
        world.sql("select show_number, number, kind_number, 1 from tickets.ticket_facts where order_id = %s", bought)
    )
    (late,) = buy(school, anna, show)
    backdate_payment(world, bought, 20)
    backdate_payment(world, order_of(world, late), 40)
    school.browse(
        "shows_tickets.mjs",
        anna=school.sign_in_link(anna.email),
        friend=school.sign_in_link(friend.email),
        seller=school.sign_in_link(SELLER),
        tickets=tickets,
        late=late,
    )
    assert states(world, [*tickets, late]) == ["returned", "valid", "valid", "returned"]
    backdate_payment(world, bought, 0)
    return_ticket(anna, tickets[1])  # its price has no share of what the seller has kept of the first one
    eventually(
        120,
        "the money is back",
        lambda: (refunds_of(world, bought), refunds_of(world, order_of(world, late))) == ([25000, 50000], [50000]),
    )
    eventually(
        120,
        "the transfer is reported to both",
        lambda: {n[0] for n in find_notifications(world, f"ticket/{tickets[0]}/issue/2")} == {anna.id, friend.id},
    )
    assert len(find_notifications(world, f"tickets/{bought}/made/%")) == 1


def test_transfer_has_one_winner_and_invalidates_the_old_code(school, show, friend):
    world, anna, stranger = school.world, add_person(school), add_person(school)
    first, second = buy(school, anna, show, quantity=2)
    purchase, before = f"/purchases/{order_of(world, first)}", codes_of(anna)
    assert "refund-request" in anna.get(purchase)
    for page in ("transfer", "name", "return"):
        assert " 404 " in expect_rejection(lambda: stranger.get(f"/tickets/{first}/{page}"))
    replaced, withdrawn = create_transfer_link(anna, first), create_transfer_link(anna, first)
    anna.send(f"/tickets/{first}/transfer", f"/tickets/{first}/keep")
    assert all(" 404 " in expect_rejection(lambda: friend.get(link)) for link in (replaced, withdrawn))

    link = create_transfer_link(anna, first)
    assert "Это ваш билет" in anna.get(link)
    forms = {
        person: {"csrf": re.search(r'name="csrf" value="(.*?)"', person.get(link))[1]} for person in (friend, stranger)
    }
    with concurrent.futures.ThreadPoolExecutor() as pool:
        attempts = {person: pool.submit(person.get, link, form) for person, form in forms.items()}
    (winner,) = [person for person, tried in attempts.items() if not tried.exception()]
    (old,) = before - codes_of(anna)
    (new,) = codes_of(winner)
    assert decode_ticket_code(world, new) == (*decode_ticket_code(world, old)[:4], 2)
    assert world.sql(
        "select why from tickets.v_admitted where show_id = %s and user_id = %s", show["show_id"], winner.id
    ) == [("ticket",)]
    assert " 404 " in expect_rejection(
        lambda: anna.get(f"/tickets/{first}/return")
    ) and "refund-request" not in anna.get(purchase)
    assert not any(link.split("/")[-1] in world.log(daemon) for daemon in ("web-gateway", "box-office"))

    link = create_transfer_link(anna, second)
    assert " 404 " in race_with_scan(world, second, lambda: friend.send(link, link))
    assert " 422 " in race_with_scan(world, first, lambda: return_ticket(winner, first))
    assert "уже прошли" in winner.get(f"/tickets/{first}/return") and states(world, (first, second)) == ["valid"] * 2


def test_transfer_refund_and_account_merge_by_the_api(school, show):
    """The seller refunds unit after unit; the holder's terms change; two accounts are merged, and the result is
    deleted."""
    world, anna, friend = school.world, add_person(school), add_person(school)
    scanned, transferred, named, plain, requested = tickets = buy(school, anna, show, quantity=5)
    bought, annas_api, friends_api = (
        order_of(world, plain),
        personal_api_client(world, anna),
        personal_api_client(world, friend),
    )
    world.sql(SCAN, scanned, scanned)
    assert annas_api("POST", f"tickets/{scanned}/transfer")[0] == 409
    secret = {"secret": annas_api("POST", f"tickets/{transferred}/transfer")[1]["secret"]}
    assert [api("POST", "accepted-tickets", secret)[0] for api in (annas_api, friends_api, friends_api)] == [
        409,
        200,
        404,
    ]
    assert annas_api("PUT", f"tickets/{named}/name", {"name": "x" * 101})[0] == 400
    assert annas_api("PUT", f"tickets/{named}/name", {"name": "Борис Орлов"})[1]["name"] == "Борис Орлов"

    terms = annas_api("GET", f"tickets/{requested}/return")[1]
    assert terms == {
        "is_possible": True,
        "needs_approval": False,
        "percent": 100,
        "currency": "RUB",
        "amount": "500.00",
    }, terms
    backdate_payment(world, bought, 40)
    shown_terms = {"currency": "RUB", "amount": "500.00", "needs_approval": False}
    assert annas_api("POST", f"tickets/{requested}/return", shown_terms)[0] == 409
    assert (
        annas_api("POST", f"tickets/{requested}/return", {**shown_terms, "needs_approval": True})[1]["request"]
        == "requested"
    )
    requests = f"/v1/shows/{show['show_id']}/refund-requests"
    assert [r["ticket_id"] for r in world.gateway("GET", requests)["requests"]] == [requested]
    for status in (204, 409):
        world.gateway("POST", f"{requests}/{requested}", {"is_granted": False}, expect=(status,))
    assert "declined" in annas_api("GET", f"tickets/{requested}/return")[1]["blocked_reason"]

    for unit_count, left in ((2, [scanned, transferred, named]), (1, [scanned, transferred])):
        world.gateway("POST", f"/v1/orders/{bought}/refund", {"unit_count": unit_count, "reason": "a test"})
        eventually(
            120,
            "the unused tickets go first",
            lambda: [t for t, state in zip(tickets, states(world, tickets)) if state == "valid"] == left,
        )

    def exported_data(person):
        return json.dumps(
            world.sql("select data from tickets.tickets_personal_data where user_id = %s", person.id),
            ensure_ascii=False,
        )

    assert (
        "Борис Орлов" in exported_data(anna)
        and "transferred" in exported_data(anna)
        and "Вечер вопросов" in exported_data(friend)
    )
    world.gateway("POST", f"/v1/users/{friend.id}/merge", {"from": anna.id, "dry_run": False, "reason": "one person"})
    eventually(
        120, "the tickets have moved", lambda: exported_data(anna) == "[]" and "Борис Орлов" in exported_data(friend)
    )
    world.gateway("DELETE", f"/v1/users/{friend.id}", {"reason": "asked for it"}, expect=(200, 204))
    eventually(
        120,
        "the person is forgotten",
        lambda: world.sql(
            "select distinct buyer_id, holder_id, holder_name from tickets.tickets where order_id = %s", bought
        )
        == [(None, None, "")],
    )
    world.gateway("POST", f"/v1/orders/{bought}/refund", {"amount": "1000", "reason": "a test"})


def test_cancelled_show_is_refunded_in_full_even_after_its_start(school):
    world, show = school.world, add_show(school)
    anna, slow = add_person(school), add_person(school)
    tickets = buy(school, anna, show, quantity=2)
    bought, unpaid = order_of(world, tickets[0]), order(slow, show)
    payment = payment_of(school, unpaid)
    world.sql("update tickets.shows set starts_at = now() where show_id = %s", show["show_id"])
    assert "уже началось" in anna.get(f"/tickets/{tickets[0]}/return") and "refund-request" not in anna.get(
        f"/purchases/{bought}"
    )
    backdate_payment(world, bought, 20)
    cancellation = f"/v1/shows/{show['show_id']}/cancellation"
    world.gateway("POST", cancellation, {"refund": False})
    assert "решает продавец" in anna.get(
        f"/tickets/{tickets[0]}/return"
    ), "the refund schedule does not cut the price of a cancelled show"
    assert re.search(
        r"1\s000\s₽", re.search(r"По условиям[^<]*", anna.get(f"/purchases/{bought}"))[0]
    ), "nor does it on the order's page"
    assert re.search(r"1\s000\s₽", seller(school).get(f"/admin{show['path']}/cancel"))
    for _ in ("pressed", "again"):
        world.gateway("POST", cancellation, {"refund": True})
    world.control("POST", f"/payments/{payment}/pay", {})
    eventually(
        120, "all money is back", lambda: (refunds_of(world, bought), refunds_of(world, unpaid)) == ([100000], [50000])
    )
    assert not world.sql("select 1 from tickets.tickets where show_id = %s and state = 'valid'", show["show_id"])


def test_only_a_stolen_signing_key_changes_the_codes(school):
    world, anna = school.world, add_person(school)
    show = add_show(school, ticket_types=(("Вход", "0", None),))
    (ticket,) = buy(school, anna, show)
    (old,) = codes_of(anna)
    world.gateway("POST", "/v1/ticket-keys", {"is_compromised": False})
    assert codes_of(anna) == {old}
    number = world.gateway("POST", "/v1/ticket-keys", {"is_compromised": True})["number"]
    (new,) = codes_of(anna)
    assert decode_ticket_code(world, new) == (
        number,
        *decode_ticket_code(world, old)[1:],
    ) and " 404 " in expect_rejection(lambda: anna.get(f"/T/{old}"))
    assert "Билет возвращён" in return_ticket(anna, ticket)
    eventually(
        120,
        "the free order is closed",
        lambda: not world.sql("select 1 from billing.v_bought_goods where user_id = %s", anna.id),
    )
