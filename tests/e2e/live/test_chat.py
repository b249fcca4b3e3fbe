"""The chat: batches through the real edge, limits, moderation, accounts, and the pages in a browser."""
import csv
import io
import json
import re
import uuid

import pytest

from support import box_office
from support.chat import Reader, add_viewer, moderate, send_message, send_reactions
from support.rejected_requests import expect_rejection
from support.stage import add_live_show, go_live
from support.world import BOT_TOKEN, COURSE, call, eventually


@pytest.fixture
def show(school):
    school.world.sql(
        "delete from stage.bans"
    )  # a ban holds for the whole course, and the studio lists those of other tests
    return add_live_show(school, ticket_types=(("Эфир", "0", None),))


@pytest.fixture
def anna(school, show):
    return add_viewer(school, show)


@pytest.fixture
def troll(school, show):
    """A viewer whose name pretends to be the author's."""
    return add_viewer(school, show, "Автор", "курса")


@pytest.fixture
def host(school):
    return box_office.seller(school)


def wait_for_batch(reader, description, probe):
    eventually(120, description, lambda: reader.read().batch["n"] > 0 and probe(reader))


def test_messages_and_reactions_arrive_once_in_batches(school, show, anna, host):
    reader = Reader(school, anna, show)
    idempotency_key = str(uuid.uuid4())
    first = send_message(anna, show, "<b>Привет</b>", idempotency_key)
    assert (
        send_message(anna, show, "<b>Привет</b>", idempotency_key) == first and first["message"]["name"] == "Анна П."
    ), first
    assert "error" in send_message(anna, show, " ") and "error" in send_message(anna, show, "я" * 301)
    assert send_message(host, show, "Начинаем")["message"].items() >= {"name": "Вера Иванова", "is_staff": True}.items()
    assert (
        send_reactions(anna, show, idempotency_key, heart="3")
        == send_reactions(anna, show, idempotency_key, heart="3")
        == send_reactions(host, show, heart="1", clap="2")
        == {}
    )
    assert "error" in send_reactions(host, show, heart="31")
    sums = {"heart": 4, "clap": 2, "fire": 0, "laugh": 0}
    wait_for_batch(
        reader,
        "two messages and the sums",
        lambda r: r.texts() == ["<b>Привет</b>", "Начинаем"] and r.batch["reactions"] == sums,
    )
    assert anna.id not in json.dumps(reader.shown) and "@" not in json.dumps([reader.shown, reader.batch])
    assert "&lt;b&gt;Привет" in anna.get(f"/live/{show['show_id']}/chat")

    # A number that was rejected as too early serves its batch later. A quiet chat closes batches, too.
    early = reader.batch["n"] + 50
    assert reader.ask(early)[0] == 404 and reader.ask(10**11)[0] == 404
    assert call(reader.edge, "GET", f"/media/{'x' * 32}/{show['show_id']}/batch/0")[0] == 403
    school.world.sql(
        "update stage.chats set last_batch_number = %s, closed_at = now() - interval '6 seconds' where show_id = %s",
        early - 1,
        show["show_id"],
    )
    assert reader.ask(early)[1]["n"] >= early
    caught_up = eventually(
        120, "an old number gives all since", lambda: (batch := reader.ask(1)[1])["n"] >= early and batch
    )
    assert [m["number"] for m in caught_up["messages"]] == [1, 2], caught_up


def test_only_staff_messages_have_links_and_can_be_pinned(school, show, anna, host):
    world, pin = school.world, f"/v1/streams/{show['show_id']}/chat/pin"
    text = "<b> https://example.org/a, https://example.org@evil.example"
    link = '<a target="_blank" href="https://example.org/a" rel="nofollow noreferrer">https://example.org/a</a>'
    assert send_message(host, show, text)["message"]["html"] == f"&lt;b&gt; {link}, https://example.org@evil.example"
    assert send_message(anna, show, text)["message"]["html"] is None
    assert "error" in moderate(host, show, pin="2") and expect_rejection(moderate, anna, show, pin="1")
    world.gateway("PUT", pin, {"number": 1}, expect=(204,))
    world.sql(
        "select stage.append_message(%s, %s, false, 'раз', null) from generate_series(1, 200)", show["show_id"], anna.id
    )
    latecomer = Reader(school, anna, show)
    wait_for_batch(latecomer, "the pin outlives the list", lambda r: r.batch["pinned"] and 1 not in r.shown)
    assert anna.get(f"/live/{show['show_id']}").count(link) == 1
    world.gateway("DELETE", pin, expect=(204,))
    assert link not in anna.get(f"/live/{show['show_id']}")
    assert "error" not in moderate(host, show, pin="1")
    moderate(host, show, hide="1")
    assert link not in anna.get(f"/live/{show['show_id']}")


def test_moderation_and_rate_limits(school, show, anna, troll, host):
    reader = Reader(school, anna, show)
    send_message(anna, show, "Привет")
    send_message(host, show, "Начинаем")
    world, api = school.world, f"/v1/streams/{show['show_id']}"
    assert [send_message(troll, show, text)["message"]["name"] for text in ("спам", "ещё спам")] == [
        None,
        None,
    ]  # "Автор курса"
    wait_for_batch(reader, "the spam", lambda r: 4 in r.shown)
    assert expect_rejection(moderate, anna, show, hide="3") and expect_rejection(
        send_message, box_office.add_person(school), show, "без билета"
    )
    world.gateway("DELETE", f"{api}/messages/3", expect=(204,))
    wait_for_batch(reader, "a message vanishes", lambda r: list(r.shown) == [1, 2, 4])
    assert "error" in moderate(host, show, ban="2")
    ban = world.gateway("POST", f"{api}/bans", {"number": 4})
    assert "закрыли вам чат" in send_message(troll, show, "я вернулся")["error"] and "error" in send_reactions(
        troll, show, fire="1"
    )
    wait_for_batch(
        Reader(school, troll, show), "the banned viewer reads on, without the spam", lambda r: list(r.shown) == [1, 2]
    )
    world.gateway("DELETE", f"{api}/bans/{ban['ban_id']}", expect=(204,))
    assert "message" in send_message(troll, show, "извините")

    world.gateway("PUT", f"{api}/chat/rules", {"slow_mode_seconds": 600, "is_questions_only": True}, expect=(204,))
    assert (
        "только вопросы" in send_message(anna, show, "Ясно")["error"]
        and "Медленный режим" in send_message(anna, show, "Можно?")["error"]
    )
    assert "message" in send_message(host, show, "Ведущим можно")
    moderate(host, show, slow_mode_seconds="0")
    world.sql(
        "select stage.append_message(%s, %s, false, 'раз', null) from generate_series(1, 5);"
        "update stage.messages set sent_at = now() + interval '1 hour' where user_id = %s",
        show["show_id"],
        troll.id,
        troll.id,
    )
    assert "Слишком часто" in send_message(troll, show, "шесть")["error"]
    world.sql("update accounts.users set email = %s where id = %s", troll.email.replace("@", "+2@"), anna.id)
    assert "Слишком часто" in send_message(anna, show, "с другого адреса")["error"]
    world.gateway("POST", f"{api}/bans", {"number": 5})

    rows = list(csv.reader(io.StringIO(host.get(f"/admin/events/{show['show_id']}/live/chat/csv")), delimiter=";"))
    assert rows[0][:2] == ["\ufeffНомер сообщения", "Время"], rows[0]
    assert rows[3][2:] == ["Зритель 3", "false", "спам", "", "true"] and len(rows) == 12, rows
    assert world.gateway("GET", f"{api}/chat?limit=2&cursor=2")["next_cursor"] == "4"


def test_messages_and_bans_follow_merged_and_erased_accounts(school, show, anna, troll):
    reader, spam = Reader(school, anna, show), send_message(troll, show, "спам")["message"]
    school.world.gateway("POST", f"/v1/streams/{show['show_id']}/bans", {"number": spam["number"]})
    world, other = school.world, add_viewer(school, show, "Борис", "Орлов")
    number = send_message(other, show, "Забудьте меня")["message"]["number"]
    wait_for_batch(reader, "the last message", lambda r: number in r.shown)
    world.gateway("POST", f"/v1/users/{other.id}/merge", {"from": troll.id, "dry_run": False, "reason": "one person"})
    eventually(
        120,
        "the ban has moved",
        lambda: world.sql("select 1 from stage.bans where user_id = %s and course_id = %s", other.id, COURSE),
    )
    kept = json.dumps(
        world.sql("select data from stage.v_personal_data where user_id = %s", other.id), ensure_ascii=False
    )
    assert all(word in kept for word in ("спам", "Забудьте меня", "chat_ban")), kept
    world.gateway("DELETE", f"/v1/users/{other.id}", {"reason": "asked for it"}, expect=(200, 204))
    wait_for_batch(reader, "the erased person's message vanishes", lambda r: number not in r.shown)
    assert world.sql(
        "select name, text, user_id from stage.messages where show_id = %s and number = %s", show["show_id"], number
    ) == [(None, "", None)]


def test_chat_by_the_api(school, show):
    person = add_viewer(school, show)
    key = re.search(
        r"cgk_[\w-]{20,}", person.send("/profile/api-keys", "/profile/api-keys", name="chat", **{"scope-me": "on"})
    )[0]

    def call_api(method, path, body=None, idempotency_key=None):
        return call(
            school.world.gateway_url,
            method,
            f"/v1/me/streams/{show['show_id']}/{path}",
            body,
            key,
            idempotency_key=idempotency_key,
        )

    response = call_api("POST", "messages", {"text": "Из программы"}, idempotency_key="one")
    assert (
        response[0] == 201 and call_api("POST", "messages", {"text": "Из программы"}, idempotency_key="one") == response
    ), response
    assert call_api("POST", "messages", {"text": "Я автор", "is_staff": True})[1]["field"] == "is_staff"
    assert call_api("POST", "reactions", {"laugh": 2})[0] == 204
    chat = call_api("GET", "chat")[1]
    assert chat["messages"][-1] == response[1] and chat["reactions"]["laugh"] == 2, chat


def test_chat_in_the_studio_the_mini_app_and_without_javascript(school, show):
    in_app, plain = add_viewer(school, show, "Олег", "Сидоров"), add_viewer(school, show, "Мария", "Ким")
    school.browse(
        "live_chat.mjs",
        show=show["show_id"],
        host=school.sign_in_link(box_office.SELLER),
        plain=school.sign_in_link(plain.email),
        bot=BOT_TOKEN,
        telegram=box_office.add_telegram(school, in_app).id,
    )


def test_chat_closes_a_quarter_of_an_hour_after_the_stream(school, show, anna):
    go_live(school, show)
    go_live(school, show, "ended")
    school.world.sql("update tickets.shows set recording_days = 0 where show_id = %s", show["show_id"])
    assert "message" in send_message(anna, show, "Спасибо!")
    wait_for_batch(
        Reader(school, anna, show),
        "the chat goes on after the end",
        lambda r: r.batch["state"] == "ended" and "Спасибо!" in r.texts(),
    )
    school.world.sql(
        "update stage.streams set ended_at = now() - interval '16 minutes' where show_id = %s", show["show_id"]
    )
    assert "закрывается" in send_message(anna, show, "Поздно")["error"]


def test_names_lead_to_contacts_only_for_staff_who_see_students(school):
    world, show = school.world, add_live_show(school, ticket_types=(("Эфир", "0", None),))
    anna, member = add_viewer(school, show), box_office.add_person(school)
    number = send_message(anna, show, "Здравствуйте")["message"]["number"]
    page = f"/live/{show['show_id']}/chat"
    link = f"{page}?sender={number}"
    assert link in school.seller.get(page) and anna.email in school.seller.get(link)
    world.sql(
        "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, '{sales}')",
        COURSE,
        member.id,
    )
    for person in (anna, member):
        assert link not in person.get(page) and " 404 " in expect_rejection(person.get, link)
    world.sql("update stage.messages set is_anonymous = true where show_id = %s", show["show_id"])
    assert " 404 " in expect_rejection(school.seller.get, link)
