"""Walks the routes of channels and posts as slice.json lists them: staff without permission get nothing and change
nothing, and no odd input breaks a route. Then come single attacks. web-gateway's everybody_pgtest has students
and anonymous visitors."""
import base64
import html
import http.client
import json
import re
import struct
import urllib.parse
import uuid
import zlib

import pytest

from support import channels as tg
from support.box_office import add_person, add_show, in_hours
from support.drafts import request_draft, wait_for_draft
from support.phone import enable_staff_commands
from support.scheduled_posts import wait_for_outcome
from support.publisher import add_post
from support.slices import declarations
from support.world import COURSE, eventually
from visitor import _Forms

RIVAL_COURSE = 3737
SECRET = "<i>Tajna&"  # in every title and text that the others must not read
TEXT = SECRET + " {{title}}\n{{date}}, {{time}}\n{{link}}"
ODD_TEXTS = ("\0", "9" * 600 + '"><script>')
ODD_VALUES = {str: ("\0", "0001-01-01T00:00:00Z"), int: (-(2**63),), bool: ("",), list: ([], ["\0"])}


def png(side, rows):
    def chunk(kind, data):
        return struct.pack(">I", len(data)) + kind + data + struct.pack(">I", zlib.crc32(kind + data))

    return (
        b"\x89PNG\r\n\x1a\n"
        + chunk(b"IHDR", struct.pack(">IIBBBBB", side, side, 8, 0, 0, 0, 0))
        + chunk(b"IDAT", zlib.compress(bytes((side + 1) * rows)))
        + chunk(b"IEND", b"")
    )


class Caller:
    """Sends pages' requests with the person's cookies, and those of the API with the person's key. Follows no redirect."""

    def __init__(self, school, person, scope="sales"):
        self.site, self.person = urllib.parse.urlsplit(school.world.gateway_url), person
        page = person.send("/profile/api-keys", "/profile/api-keys", name=scope, **{f"scope-{scope}": "on"})
        self.csrf, self.key = re.search(r'name="csrf" value="([^"]+)"', page)[1], re.search(r"cgk_[\w-]{20,}", page)[0]

    def __call__(self, method, path, fields=None):
        """Returns the status and the body."""
        headers = {
            "Cookie": "; ".join(f"{c.name}={c.value}" for c in self.person.cookies),
            "Content-Type": "application/x-www-form-urlencoded",
        }
        body = None if method == "GET" else urllib.parse.urlencode({**(fields or {}), "csrf": self.csrf})
        if path.startswith("/v1/"):
            headers, body = {
                "Authorization": f"Bearer {self.key}",
                "Content-Type": "application/json",
            }, fields and json.dumps(fields)
        elif method == "POST" and path.endswith("/picture"):
            headers["Content-Type"] = "multipart/form-data; boundary=b"
            body = (
                "".join(
                    f'--b\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n'
                    for name, value in {"csrf": self.csrf, **fields}.items()
                )
                + "--b--\r\n"
            )
        connection = http.client.HTTPConnection(self.site.hostname, self.site.port, timeout=120)
        connection.request(method, path, body.encode() if body else None, headers)
        response = connection.getresponse()
        result = response.status, response.read().decode("utf-8", "replace")
        connection.close()
        return result


def add_staff(school, role=None, course=COURSE, permissions=None):
    person = add_person(school, locale="en")
    if role:
        school.world.gateway(
            "PUT", f"/v1/users/{person.id}/roles", {"role": role, **({"course_id": course} if role == "author" else {})}
        )
    else:
        school.world.sql(
            "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, %s)",
            course,
            person.id,
            permissions,
        )
    return person


def post_form(owner, path):
    return next((url, fields) for url, fields, _ in _Forms(owner("GET", path)[1]).all if "text1" in fields)


def requests_of(owner, post, channel, draft):
    """(method, path, valid fields) for each staff route. A route that takes a body and is missing here fails the walk
    with a 400."""
    _, form = post_form(owner, post["path"])
    edit = {
        "texts": [TEXT],
        "locale": "en",
        "time_zone": "UTC",
        "ad_label": "",
        "late_policy": "ask",
        "send_at": in_hours(30),
        "channel_ids": [channel],
    }
    bodies = {
        "/admin/channels/{id}": {"intent": "give", "is_included_with_course": "on"},
        "/admin/channels/{id}/members": {"is_managed": "yes", "telegram_id": "7"},
        "PATCH /v1/channels/{id}": {"course_id": COURSE, "is_included_with_course": True, "show_ids": []},
        "member-decisions": {"is_managed": True, "telegram_id": 7},
        "decisions": {"decision": "retry"},
        "{placement}": {"decision": "retry"},
        "/admin/posts/{id}": {**form, "intent": "save"},
        "/admin/posts/{id}/copy": {"copy_id": str(uuid.uuid4())},
        "/admin/posts/{id}/picture": {"remove": "yes"},
        "PUT /v1/posts/{id}/picture": {"picture": base64.b64encode(png(8, 8)).decode()},
        "/v1/posts": {**edit, **{name: post[name] for name in ("course_id", "subject_kind", "subject_id")}},
        "PATCH /v1/posts/{id}": {**edit, "revision": 1},
        "approve": {"revision": 1, "facts_digest": "0"},
        "text-exports": {"platform": "vk", "text_variant_number": 1},
        "drafts": {"kind": "text", "prompt": "short"},
        "apply": {"revision": 1, "text_variant_number": 1},
    }
    for daemon in ("telegram-bot", "publisher"):
        for route in declarations()[daemon]["routes"]:
            method, pattern = route["method"], route["path"]
            if re.match(r"/(admin|v1)/(channels|post)", pattern):
                keys = (f"{method} {pattern}", pattern, pattern.rpartition("/")[2])
                path = pattern.format(
                    id=channel if daemon == "telegram-bot" else post["post_id"],
                    draft_id=draft["draft_id"],
                    placement=post["placements"][0]["placement_id"],
                )
                yield method, path, None if method == "GET" else next(
                    (bodies[key] for key in keys if key in bodies), {}
                )


def author_with_phone(school, course):
    person = add_staff(school, "author", course)
    person.phone = tg.link_telegram(school, {"id": person.id})
    return person


@pytest.fixture
def author(school):
    return author_with_phone(school, COURSE)


@pytest.fixture
def rival(school):
    return author_with_phone(school, RIVAL_COURSE)


@pytest.fixture
def owner(school, author):
    return Caller(school, author)


@pytest.fixture
def show(school):
    world, show = school.world, add_show(school, title=SECRET)
    yield show
    world.sql("update posts.posts set state = 'cancelled' where subject_id = %s and state = 'draft'", show["show_id"])


@pytest.fixture
def channel(school):
    return tg.connect_channel(school, title=SECRET)[1]


@pytest.fixture
def post(school, show, channel):
    return add_post(school, [channel], show, texts=[TEXT], approve=False, send_at=in_hours(30))


@pytest.fixture
def staff_requests(school, owner, post, channel):
    assert html.escape(SECRET) in owner("GET", post["path"])[1]
    return list(
        requests_of(
            owner, post, channel, wait_for_draft(school.world, post, request_draft(school.world, post, "", "picture"))
        )
    )


def test_staff_without_the_right_read_and_change_nothing(school, staff_requests, post, channel, rival):
    world = school.world

    def stored():
        return world.sql(
            "select p::text, c.course_id, c.is_included_with_course, (select count(*) from posts.posts where subject_id = p.subject_id),"
            " (select count(*) from posts.drafts where post_id = p.post_id), (select count(*) from posts.links where post_id = p.post_id)"
            " from posts.posts p, telegram.channels c where post_id = %s and channel_id = %s",
            post["post_id"],
            channel,
        )

    world.sql("update posts.posts set approval_reminder_at = null where post_id = %s", post["post_id"])
    before = stored()
    removed, elsewhere = add_staff(school, permissions="{sales}"), add_staff(
        school, permissions="{students,exports,course}"
    )
    world.sql(
        "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, '{sales}')",
        RIVAL_COURSE,
        elsewhere.id,
    )
    callers = {
        "a rival": Caller(school, rival),
        "a removed member": Caller(school, removed),
        "a member who sells elsewhere": Caller(school, elsewhere),
    }
    world.sql("delete from accounts.team_members where user_id = %s", removed.id)
    read_only_key, support = Caller(school, add_staff(school, "author"), "read"), Caller(
        school, add_staff(school, "support")
    )
    for method, path, fields in staff_requests:
        is_list = method == "GET" and post["post_id"] not in path and channel not in path
        for caller_name, call in callers.items():
            status, body = call(method, path, fields)
            assert (status in (403, 404) or is_list and status == 200) and "Tajna" not in body, (
                caller_name,
                method,
                path,
                status,
            )
        assert not path.startswith("/v1/") or read_only_key(method, path, fields)[0] == 403, (
            "a key that only reads",
            method,
            path,
        )
        assert method == "GET" or support(method, path, fields)[0] == 403, ("support", method, path)
    for caller_name, call in callers.items():
        assert call("GET", f"/posters/{post['post_id']}/1")[0] == 404, caller_name
    assert stored() == before


def test_odd_input_breaks_no_route(owner, staff_requests):
    """The routes that end a post or a channel come last."""

    def attempt(method, path, fields=None):
        status, body = owner(method, path, fields)
        assert status < 500 and status != 429 and ("<html" not in body or not re.search('"><script>|<i>Tajna', body)), (
            method,
            path,
            fields,
            status,
        )

    for method, path, fields in sorted(staff_requests, key=lambda r: r[0] == "DELETE" or r[1].endswith("/cancel")):
        for name in fields or ():
            for odd in ODD_VALUES[type(fields[name])] if path.startswith("/v1/") else ODD_TEXTS:
                attempt(method, path, {**fields, name: odd})
        attempt(method, path, fields)
    queries = (
        "/admin/channels?cursor",
        "/admin/posts?day",
        "/admin/posts?from",
        "/admin/posts/new?kind",
        "/admin/posts/results?days",
        "/v1/posts?from",
        "/v1/posts?state",
        "/v1/posts?cursor",
        f"/posters/{uuid.uuid4()}/1?course={COURSE}&locale=en&kind=show&id",
    )
    for odd in map(urllib.parse.quote, (*ODD_TEXTS, "", "0001-01-01T00:00:00Z")):
        for path in (*(f"{query}={odd}" for query in queries), f"/p/{odd}"):
            attempt("GET", path)


def test_images_are_bounded_in_size_and_number(school, owner, show):
    api = f"/v1/posts/{add_post(school, show=show, approve=False)['post_id']}"
    for bomb in (
        png(60_000, 1),
        png(7_300, 7_300),
        b"\xff\xd8\xff\xc0\0\x0b\x08\xff\xff\xff\xff\x01\x01\x11\0",
        b"<svg/>",
    ):
        assert owner("PUT", f"{api}/picture", {"picture": base64.b64encode(bomb).decode()})[0] == 400
    world = school.world
    world.sql(
        "begin; insert into posts.posts (post_id, course_id, subject_kind, subject_id, locale, time_zone, texts, send_at)"
        " select gen_random_uuid(), 1, 'course', '1', 'en', 'UTC', '{x}', now() from generate_series(1, 1001);"
        "set local session_replication_role = replica;"  # without triggers
        "insert into posts.pictures (post_id, jpeg, is_ai_generated) select post_id, '', false from posts.posts where course_id = 1 limit 1000;"
        "set local session_replication_role = default;"
        "insert into posts.pictures (post_id, jpeg, is_ai_generated) select post_id, '', false from posts.posts where course_id = 1 on conflict do nothing"
    )
    kept = world.sql("select count(*) from posts.pictures join posts.posts using (post_id) where course_id = 1")
    world.sql("rollback")
    assert kept == [(1000,)], kept


def test_new_post_refuses_the_nil_id_and_an_overlong_text(owner, show):
    url, form = post_form(owner, f"/admin/posts/new?kind=show&id={show['show_id']}")
    assert (
        owner("POST", f"/admin/posts/{uuid.UUID(int=0)}", {**form, "intent": "save"})[0] == 404
    )  # unsaved posts have this id
    assert "Shorten it" in owner("POST", url, {**form, "text1": "{{price}}" * 850})[1]


def test_forged_button_press_approves_nothing(school, post, author, rival):
    """The rival presses the very button that the author has got."""

    def press(person, data):
        last = person.phone.messages()[-1]["message_id"]
        school.world.control("POST", "/telegram/press", {"user": person.phone.id, "message": last, "data": data})

    enable_staff_commands(school.world)
    press(author, "staff_post_" + base64.b64encode(uuid.UUID(post["post_id"]).bytes).decode().rstrip("="))
    eventually(120, "the author is asked", lambda: author.phone.last_with_button("staff_postyes_"))
    before = rival.phone.messages()
    press(rival, author.phone.button(author.phone.last_with_button("staff_postyes_"), "staff_postyes_"))
    eventually(120, "the rival is answered", lambda: rival.phone.messages() != before)
    assert (
        "Tajna" not in str(rival.phone.messages())
        and school.world.gateway("GET", f"/v1/posts/{post['post_id']}")["state"] == "draft"
    )


def test_bot_does_not_unpublish_a_published_post(school, show, author):
    """The post is out in one channel, and held for another."""

    def press(data):
        before = author.phone.messages()
        school.world.control(
            "POST", "/telegram/press", {"user": author.phone.id, "message": before[-1]["message_id"], "data": data}
        )
        eventually(120, "the bot replies", lambda: author.phone.messages() != before)

    enable_staff_commands(school.world)
    post = add_post(school, [tg.connect_channel(school)[1]], show)
    wait_for_outcome(school, post["post_id"], state="sent")
    school.world.sql("update posts.posts set state = 'held', hold_reason = 'late' where post_id = %s", post["post_id"])
    short_id = base64.b64encode(uuid.UUID(post["post_id"]).bytes).decode().rstrip("=")
    press(f"staff_post_{short_id}")
    question = eventually(120, "the author is asked", lambda: author.phone.last_with_button(f"staff_postno_{short_id}"))
    press(author.phone.button(question, "staff_postno_").replace("postno", "postend", 1))
    author.phone.wait_for_message("already published in some channels", limit=120)
    assert school.world.gateway("GET", f"/v1/posts/{post['post_id']}")["state"] == "held"
    school.world.gateway("POST", f"/v1/posts/{post['post_id']}/cancel", {})


def test_former_administrator_keeps_no_hold_on_the_channel(school, author, rival, show):
    """The rival manages the author's chats for a while."""
    world = school.world

    def wait_for_channel(chat, condition):
        return eventually(
            120,
            f"the channel has {condition}",
            lambda: world.sql(
                f"select channel_id::text from telegram.channels where chat_id = %s and {condition}", chat
            ),
        )[0][0]

    chat, channel = tg.connect_channel(school, author.phone, title="Taken")
    tg.set_status(school, chat, rival.phone, "administrator", permissions=(*tg.ALL_RIGHTS, "promote_members"))
    post = add_post(school, [channel], show, send_at=in_hours(30))
    tg.remove_bot(school, chat)
    tg.set_rights(school, chat, by=rival.phone)
    wait_for_channel(chat, "unapproved_admin_rights is not null")
    world.sql("update posts.posts set send_at = now() where post_id = %s", post["post_id"])
    wait_for_outcome(school, post["post_id"], state="refused")
    assert "Taken" in rival.get("/admin/channels")
    added_user, requesting_user = tg.new_telegram_user(school), tg.new_telegram_user(school)
    tg.add_member_as_owner(school, chat, added_user)
    tg.request_to_join(school, requesting_user, tg.create_link_as_owner(school, chat, creates_join_request=True))
    tg.set_status(school, chat, rival.phone, "left")
    wait_for_channel(chat, "added_by is null")
    assert (
        world.sql(
            "select from telegram.channel_members where telegram_id in (%s, %s)", added_user.id, requesting_user.id
        )
        == []
    ), "a channel that awaits its owner's approval has recorded members"
    assert "Taken" not in rival.get("/admin/channels") and tg.posts_in(school, chat) == []

    chat = tg.add_channel(school, tg.new_telegram_user(school))
    tg.add_member_as_owner(school, chat, tg.new_telegram_user(school))
    tg.request_to_join(
        school, tg.new_telegram_user(school), tg.create_link_as_owner(school, chat, creates_join_request=True)
    )
    tg.change_chat(school, chat, title="Busy")  # a chat's updates are handled in order
    assert (
        world.sql(
            "select from telegram.channel_members where channel_id = %s", wait_for_channel(chat, "title = 'Busy'")
        )
        == []
    )


def test_correction_needs_rights_in_every_course(school, show):
    """An author of two courses has a post for a channel of the second one, whose approver has left. The post goes out,
    and a member who sells only the first course may not change it."""
    world, second = school.world, RIVAL_COURSE + 1
    author = add_staff(school, "author")
    world.sql("insert into accounts.user_roles (user_id, role, course_id) values (%s, 'author', %s)", author.id, second)
    chat, channel = tg.connect_channel(school)
    world.sql("update telegram.channels set course_id = %s where channel_id = %s", second, channel)
    post = add_post(school, [channel], show, texts=[TEXT], send_at=in_hours(30))
    world.sql(
        "update posts.posts set send_at = now(), approved_by = gen_random_uuid() where post_id = %s", post["post_id"]
    )
    wait_for_outcome(school, post["post_id"], state="sent")
    correction = (
        "PATCH",
        f"/v1/posts/{post['post_id']}",
        {"revision": post["revision"], "texts": ["Новое " + TEXT], "approve": True},
    )
    member = Caller(school, add_staff(school, permissions="{sales}"))
    own = tg.connect_channel(school)[1]
    both = add_post(school, [own, channel], show, texts=[TEXT])
    eventually(
        120,
        "the post is in both channels",
        lambda: world.gateway("GET", f"/v1/posts/{both['post_id']}")["status"] == "sent",
    )
    for state in ("sent", "refused", "missed"):  # a retry would send the correction
        world.sql(
            "update posts.placements set state = %s where post_id = %s and channel_id = %s",
            state,
            both["post_id"],
            channel,
        )
        status, body = member("PATCH", f"/v1/posts/{both['post_id']}", correction[2])
        assert (status, json.loads(body)["field"]) == (400, "channel_ids"), (state, body)
    assert Caller(school, author)(*correction)[0] == 200
    eventually(120, "the post is corrected", lambda: tg.posts_in(school, chat)[0]["text"].startswith("Новое"))
    world.sql("update telegram.channels set course_id = null where channel_id = %s", channel)


def test_markup_stays_text(school, show):
    chat, channel = tg.connect_channel(school, title=SECRET)
    add_post(school, [channel], show, texts=[TEXT], ad_label='<a href="x">', confirms_warnings=True)
    (message,) = eventually(120, "the post is out", lambda: tg.posts_in(school, chat))
    assert message["text"].startswith(f"{SECRET} {SECRET}") and message["text"].endswith('<a href="x">'), message
