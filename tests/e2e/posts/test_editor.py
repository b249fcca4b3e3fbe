"""What an author does with a post: writing, scheduling, approving, correcting, copying and unpublishing it; what
others can't do with it. A browser writes and publishes a post (posts_editor.mjs)."""
import concurrent.futures
import datetime
import re
import uuid

import pytest

from support.box_office import SELLER, add_person, add_show, in_hours, update_show, seller
from support.channels import connect_channel, posts_in
from support.publisher import add_post
from support.rejected_requests import expect_rejection
from support.world import COURSE, eventually
from visitor import _Forms

PLAIN = "{{title}}\n{{date}}, {{time}}\n{{link}}"


@pytest.fixture
def show(school):
    return add_show(school)


@pytest.fixture
def channel(school):
    return connect_channel(school)[1]


def parse_form(page):
    return next((url, fields) for url, fields, _ in _Forms(page).all if "text1" in fields)


def new_form(person, show):
    """The URL and the fields of a new post's form, without channels."""
    url, fields = parse_form(person.get(f"/admin/posts/new?kind=show&id={show['show_id']}"))
    return url, {name: value for name, value in fields.items() if not name.startswith("channel.")}


def test_approval_validates_the_post_and_an_edit_revokes_it(school, show, channel):
    world, author = school.world, seller(school)
    url, fields = new_form(author, show)
    api = url.replace("/admin", "/v1")
    fields.update({"when": "at", "send_at": in_hours(20)[:16], "time_zone": "UTC", "intent": "approve"})
    assert ": 422" in expect_rejection(lambda: author.get(url, {**fields, "intent": "preview", "ad_label": "x" * 201}))
    assert "хотя бы один канал" in expect_rejection(lambda: author.get(url, fields))
    fields[f"channel.{channel}"] = "on"
    for changed, text in (
        ({"text1": PLAIN + "\n" + "слово " * 600}, "Сократите"),
        ({"text1": PLAIN + " {{prise}}"}, "prise"),
        ({"text1": PLAIN + "\nВсего 400 рублей"}, "Проверьте отмеченное"),
        ({"send_at": "2020-01-01T10:00"}, "уже прошло"),
        ({"facts_digest": "0"}, "Только что изменились"),
    ):
        assert text in expect_rejection(lambda: author.get(url, {**fields, **changed})), text
    world.gateway("GET", api, expect=(404,))  # a rejected approval saves nothing

    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        list(pool.map(lambda _: author.get(url, fields), range(3)))
    post = world.gateway("GET", api)
    assert (post["state"], post["revision"], post["skips_reapproval"]) == ("approved", 1, True)
    assert world.sql("select approved_facts->'prices' from posts.posts where post_id = %s", post["post_id"]) == [
        ({"RUB": 50000},)
    ]
    assert "В пределах суток" in author.get(new_form(author, show)[0], {**fields, "intent": "preview"})

    assert world.gateway("PATCH", api, {"revision": 1})["state"] == "approved"  # nothing has changed
    page = author.send(url, url, intent="save", asks_reapproval="on", text1=PLAIN + "\nБыло 700 ₽")
    assert not world.gateway("GET", api)["skips_reapproval"]
    assert world.gateway("GET", api)["state"] == "draft" and "ждёт утверждения" in author.get("/admin").replace(
        "ждут", "ждёт"
    )
    assert "пост изменили" in expect_rejection(lambda: author.get(url, {**fields, "revision": "1"}))
    world.gateway("POST", f"{api}/approve", {"revision": 1}, expect=(412,))
    assert world.gateway("POST", f"{api}/approve", {"revision": 2}, expect=(400,))["field"] == "confirms_warnings"
    checkbox = re.search(r'name="confirms_warnings" value="(\w+)"', page)[1]
    assert "Проверьте отмеченное" in expect_rejection(
        lambda: author.send(url, url, intent="approve", confirms_warnings=checkbox, text1=PLAIN + "\nБыло 600 ₽")
    )
    author.send(url, url, intent="approve", confirms_warnings=checkbox)
    assert world.gateway("GET", api)["state"] == "approved"
    author.send(url, url, intent="save")
    assert world.gateway("GET", api)["state"] == "draft"

    world.sql("update posts.posts set ai_generated_texts = texts where post_id = %s", post["post_id"])
    assert (
        world.gateway("POST", f"{api}/approve", {"revision": 3, "confirms_warnings": True}, expect=(400,))["field"]
        == "texts[0]"
    )
    author.send(url, f"{url}/cancel")
    world.gateway("POST", f"{api}/approve", {"revision": 4}, expect=(409,))


def test_plain_post_arrives_as_it_was_written(school):
    (chat, channel), author = connect_channel(school), seller(school)
    assert "kind=none" in author.get("/admin/posts/new")
    url, fields = parse_form(author.get(f"/admin/posts/new?kind=none&id=&course={COURSE}"))
    fields = {name: value for name, value in fields.items() if not name.startswith("channel.")}
    words = "Уже сегодня бесплатный вебинар по Python 3! 👩\u200d💻 ❤\ufe0f __init__, a**b + c**d\n"
    text = words + "[Вопросы](https://example.org/a_b)\n```python\nprint(2**3 + 4**2)\n```"
    author.get(url, {**fields, "text1": text, "when": "now", "intent": "approve", f"channel.{channel}": "on"})
    (message,) = eventually(120, "the post is out", lambda: posts_in(school, chat))
    assert message["text"] == words + "Вопросы\nprint(2**3 + 4**2)" and "reply_markup" not in message
    assert [entity["type"] for entity in message["entities"]] == ["text_link", "pre"]


@pytest.mark.parametrize("ends_in, text", [(1, "We are live"), (-1, "The recording is ready")])
def test_post_after_the_start_of_its_event(school, show, ends_in, text):
    (chat, channel), author = connect_channel(school), seller(school)
    school.world.sql(
        "update tickets.shows set starts_at = %s, ends_at = %s where show_id = %s",
        in_hours(-3),
        in_hours(ends_in),
        show["show_id"],
    )
    # An ended show loses its price. If that happened under the open form, the approval would be refused.
    on_sale = "select 1 from billing.v_storefront where product_id = %s", show["ticket_types"][0]["ticket_type_id"]
    eventually(120, "billing knows the end", lambda: bool(school.world.sql(*on_sale)) == (ends_in > 0))
    url, fields = new_form(author, show)
    author.get(url, {**fields, "text1": text, "when": "now", "intent": "approve", f"channel.{channel}": "on"})
    assert eventually(120, "the post is out", lambda: posts_in(school, chat))[0]["text"] == text


def test_scheduling_across_clock_changes(school, channel):
    """Berlin's clocks go back on the last Sunday of October, and forward on that of March."""
    author = seller(school)
    url, fields = parse_form(author.get(f"/admin/posts/new?kind=course&id={COURSE}"))
    days = (datetime.date.today() + datetime.timedelta(days=n) for n in range(-7, 365))
    sundays = {day.month: day for day in days if day.isoweekday() == 7 and day.day > 24}  # of each month, the later one
    fields.update({"when": "at", "time_zone": "Europe/Berlin", "intent": "save", f"channel.{channel}": "on"})
    assert "Такого времени нет" in expect_rejection(
        lambda: author.get(url, {**fields, "send_at": f"{sundays[3]}T02:30"})
    )
    fields["send_at"] = f"{sundays[10]}T02:30"
    assert "дважды" in expect_rejection(lambda: author.get(url, fields))
    if sundays[10] > datetime.date.today() + datetime.timedelta(
        days=1
    ):  # on a few days of the year, the next such night is too far
        assert parse_form(author.get(url, {**fields, "repeat": "second"}))[1]["repeat"] == "second"
        assert school.world.gateway("GET", url.replace("/admin", "/v1"))["send_at"].startswith(f"{sundays[10]}T01:30")
        assert url in author.get(f"/admin/posts?from={sundays[10]}")
        author.send(url, f"{url}/cancel")


def test_two_texts_alternate_between_channels_and_copies(school, show):
    world, channels = school.world, [connect_channel(school)[1] for _ in range(2)]
    texts = [PLAIN, "Приходите!\n" + PLAIN]
    both = add_post(school, channels, show, texts=texts, send_at=in_hours(10))
    assert sorted(placement["text_variant_number"] for placement in both["placements"]) == [1, 2]
    alone = add_post(school, channels[:1], show, texts=texts[::-1], send_at=in_hours(10))
    assert [twin["post_id"] for twin in alone["similar_posts"]] == [both["post_id"]]
    copy = world.gateway("POST", f"/v1/posts/{alone['post_id']}/copy")
    copy = world.gateway("POST", f"/v1/posts/{copy['post_id']}/approve", {"revision": 1})
    assert [post["placements"][0]["text_variant_number"] for post in (alone, copy)] == [1, 2] and copy[
        "similar_posts"
    ] == []
    for post in (both, alone, copy):
        world.gateway("POST", f"/v1/posts/{post['post_id']}/cancel")


def test_held_post_is_approved_edited_and_unpublished(school):
    chat, channel = connect_channel(school)
    world, author = school.world, seller(school)
    show = add_show(school, title="Перенос")
    post = add_post(school, [channel], show, texts=[PLAIN], send_at=in_hours(5), skips_reapproval=False)
    api, page = f"/v1/posts/{post['post_id']}", post["path"]
    update_show(school, show, starts_at=in_hours(96), ends_at=in_hours(98))
    world.sql("update posts.posts set send_at = now() where post_id = %s", post["post_id"])
    eventually(120, "the post is held", lambda: world.gateway("GET", api)["state"] == "held")
    assert "нового утверждения" in author.get("/admin") and "Нужно утвердить заново" in author.get("/admin/posts")
    author.send(page, page, intent="approve")
    eventually(120, "the post is out", lambda: world.gateway("GET", api)["status"] == "sent")
    revision = world.gateway("GET", api)["revision"]
    world.gateway("PATCH", api, {"revision": revision, "texts": ["Новое: " + PLAIN]}, expect=(409,))
    world.gateway("PATCH", api, {"revision": revision, "channel_ids": [], "approve": True}, expect=(409,))
    world.sql(
        "update telegram.channels set can_post = false where channel_id = %s", channel
    )  # stops new posts, and no correction
    author.send(page, page, intent="approve", text1="Исправлено: " + PLAIN, ad_label="Реклама. erid: 2Vtzq")
    world.sql("update telegram.channels set can_post = true where channel_id = %s", channel)
    eventually(
        120,
        "the post is corrected",
        lambda: re.fullmatch(r"Исправлено: Перенос.*erid: 2Vtzq", posts_in(school, chat)[0]["text"], re.S),
    )
    author.send(page, f"{page}/cancel")
    eventually(120, "the post is withdrawn", lambda: not posts_in(school, chat))


def test_other_authors_and_team_members_stay_within_their_rights(school, show, channel):
    world = school.world
    post = add_post(school, [channel], show, approve=False, send_at=in_hours(60))
    rival, member = add_person(school), add_person(school)
    world.sql("insert into accounts.user_roles (user_id, role, course_id) values (%s, 'author', 371)", rival.id)
    assert "Подключить канал" in rival.get("/admin/posts") and post["path"] not in rival.get("/admin/posts")
    assert show["title"] not in rival.get(f"/admin/posts/new?kind=show&id={show['show_id']}")
    assert ": 404" in expect_rejection(
        lambda: rival.get(f"/posters/{uuid.uuid4()}/1?course={COURSE}&kind=show&id={show['show_id']}&locale=ru")
    )
    csrf = next(fields["csrf"] for _, fields, _ in _Forms(rival.get("/profile")).all if "csrf" in fields)
    url, fields = new_form(seller(school), show)
    for path, sent in (
        (post["path"], None),
        (f"{post['path']}/cancel", {}),
        (f"{post['path']}/copy", {"copy_id": str(uuid.uuid4())}),
        *((path, {**fields, "intent": action}) for path in (post["path"], url) for action in ("preview", "approve")),
    ):
        assert ": 404" in expect_rejection(
            lambda: rival.get(path, sent if sent is None else {**sent, "csrf": csrf})
        ), path
    assert "снято с продажи" in expect_rejection(
        lambda: rival.get(url, {**fields, "course_id": "371", "intent": "save", "csrf": csrf})
    )

    _, foreign = connect_channel(school, course=372, title="Чужой канал")
    world.sql(
        "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, '{sales}')",
        COURSE,
        member.id,
    )
    forgotten = add_post(school, [channel], show, approve=False)
    assert forgotten["path"] in member.get("/admin/posts?from=2001-01-01")
    world.sql("update posts.posts set send_at = now() - interval '8 days' where post_id = %s", forgotten["post_id"])
    assert forgotten["path"] not in member.get("/admin/posts?from=2001-01-01")
    world.gateway("POST", f"/v1/posts/{forgotten['post_id']}/cancel")
    assert "Чужой канал" not in member.get(post["path"])
    assert "не можете публиковать" in expect_rejection(
        lambda: member.send(post["path"], post["path"], intent="save", **{f"channel.{foreign}": "on"})
    )
    world.gateway("PATCH", f"/v1/posts/{post['post_id']}", {"revision": 1, "channel_ids": [foreign]})  # an admin may
    assert "не можете публиковать" in expect_rejection(
        lambda: member.send(post["path"], post["path"], intent="approve")
    )
    member.send(
        post["path"], post["path"], intent="approve", **{f"channel.{foreign}": None, f"channel.{channel}": "on"}
    )
    eventually(
        120,
        "the audit log names the approver",
        lambda: post["post_id"]
        in str(world.gateway("GET", f"/v1/audit-log?action=post.approve&person=user/{member.id}")),
    )


def test_writing_and_publishing_in_the_browser(school):
    _, (news, _) = (connect_channel(school, title=title) for title in ("Клуб выпускников", "Новости школы"))
    show = add_show(school, title="Вечер вопросов о Python")
    school.browse(
        "posts_editor.mjs", author=school.sign_in_link(SELLER), phone=school.sign_in_link(SELLER), title=show["title"]
    )
    (published,) = eventually(120, "the browser's post is out", lambda: posts_in(school, news))
    assert show["title"] in published["text"] and "Ждём вас" in published["text"]
