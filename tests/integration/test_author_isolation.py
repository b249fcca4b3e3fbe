"""Two attacks that once worked, by Bob, the author of another course.

He enters a stranger's phone number beside an email address of his own to get her account. And he asks which phone
numbers, addresses and Stepik ids are known here: each response about Ann must equal the response about nobody."""
import contextlib
import email
import email.policy
import queue
import re
import urllib.parse

import pytest
from aiosmtpd.controller import Controller
from support.phone import Phone
from support.other_author import OTHER_AUTHORS_COURSE, create_other_author
from support.world import BOT_TOKEN, World, call, eventually, free_port
from visitor import Refused, Visitor

pytestmark = pytest.mark.modules("guest-list")


class Mailbox:
    """Bob's: the texts of the emails to mine@bob.example."""

    def __init__(self):
        self.emails = queue.Queue()

    async def handle_DATA(self, _server, _session, envelope):
        if envelope.rcpt_tos == ["mine@bob.example"]:
            self.emails.put(
                email.message_from_bytes(envelope.content, policy=email.policy.default)
                .get_body(["plain"])
                .get_content()
            )
        return "250 OK"


@pytest.fixture(scope="module")
def mail():
    server = Controller(Mailbox(), hostname="127.0.0.1", port=free_port(), ready_timeout=30)
    server.start()
    yield server
    server.stop()


@pytest.fixture(scope="module")
def world(mail):
    with World("rival_author") as world:
        world.gateway_url = f"http://127.0.0.1:{free_port()}"
        world.start("sandbox")
        world.start(
            "web-gateway",
            APP_URL=world.gateway_url,
            TELEGRAM_BOT_TOKEN=BOT_TOKEN,
            SMTP_URL=f"smtp://127.0.0.1:{mail.port}",
            MAIL_FROM="site@example.org",
        )
        for daemon in ("stepik-sync", "telegram-bot", "guest-list"):
            world.start(daemon)
        world.connect_course()
        yield world
        world.assert_no_crashes()


@pytest.fixture(scope="module")
def api(world):
    """Calls the API with Bob's key."""
    key = create_other_author(world)
    return lambda method, path, body=None: call(world.gateway_url, method, path, body, key, timeout=120)


def request_sign_in_link(world, mailbox):
    """Bob requests a sign-in link for his address. Returns the link from the email."""
    Visitor(world.gateway_url).send("/login", "/login/email", email="mine@bob.example")
    return re.search(r"http\S+token=\w+", mailbox.emails.get(timeout=60))[0]


def try_link(world, link):
    with contextlib.suppress(Refused):
        Visitor(world.gateway_url, link)


def test_entering_a_phone_number_does_not_take_over_an_account(world, api, mail):
    mailbox = mail.handler
    trap_account = api("POST", "/v1/users", {"email": "mine@bob.example", "phone": "+79061234567"})[1]
    early_link = request_sign_in_link(world, mailbox)
    assert "has not been verified" not in Visitor(world.gateway_url).get(
        early_link
    ), "the link must work until Vera takes the account, or the rest of the test proves nothing"
    vera = world.control(
        "POST", "/telegram/users", {"first_name": "Vera", "phone": "79061234567", "language_code": "en"}
    )["user"]
    world.control("POST", "/telegram/send", {"user": vera, "text": "/start"})
    world.control("POST", "/telegram/contact", {"user": vera})

    phone = Phone(world, vera)
    question = phone.wait_for_message(
        "Is this your account?", "mine@bob", "bob@example"
    )  # the account's address, and its creator's
    assert not world.sql(
        "select 1 from accounts.users where telegram_id = %s", vera
    ), "the bot has linked Vera before she confirmed"
    phone.press(question, "link_yes")  # she does not read it
    eventually(
        60,
        "Vera has the account",
        lambda: world.sql("select 1 from accounts.users where id = %s and telegram_id = %s", trap_account["id"], vera),
    )

    for link in (early_link, request_sign_in_link(world, mailbox)):
        try_link(world, link)
        assert not world.sql(
            "select 1 from accounts.sessions where user_id = %s", trap_account["id"]
        ), f"Bob is in Vera's account by {urllib.parse.urlsplit(link).path}"


def response_shape(response, *personal_fields):
    """A response in which times and `personal_fields`, which differ between any two people, only say whether
    they have a value."""
    if isinstance(response, dict):
        return {
            name: bool(value)
            if name in personal_fields or name.endswith("_at")
            else response_shape(value, *personal_fields)
            for name, value in response.items()
        }
    return (
        [response_shape(part, *personal_fields) for part in response]
        if isinstance(response, (list, tuple))
        else response
    )


@pytest.fixture(scope="module")
def student(world):
    """The Stepik id and the account id of Ann, who studies with another author."""
    ((ann, anns_id),) = world.enrol(1)
    eventually(
        60,
        "Ann is a student of the course",
        lambda: world.sql("select 1 from learning.v_enrollments where stepik_user_id = %s", ann),
    )
    world.gateway("PATCH", f"/v1/users/{anns_id}", {"email": "ann@example.org", "phone": "+380501234567"})
    return ann, anns_id


@pytest.mark.usefixtures("student")
def test_an_import_does_not_reveal_phone_numbers(api):
    table = "email,phone\n" + "".join(f"x{import_id}@a.io,+{380501230000 + import_id}\n" for import_id in range(9900))
    import_id = api("POST", "/v1/imports", {"table": table})[1]["import_id"]
    rows, cursor = [], ""
    while cursor is not None:
        page = api(
            "GET", f"/v1/imports/{import_id}/rows?limit=500" + (cursor and f"&cursor={urllib.parse.quote(cursor)}")
        )[1]
        rows, cursor = rows + page["rows"], page["next_cursor"]
    shapes = {repr(response_shape(row, "line", "email")) for row in rows}
    assert (
        len(rows) == 9900 and len(shapes) == 1
    ), f"{len(rows)} rows, and one distinguishes Ann's number from the others: {shapes}"


def test_a_dry_run_does_not_reveal_accounts(api, student):
    ann, _ = student
    for field, anns, nobodys in (
        ("phone", "+380501234567", "+380501234568"),
        ("email", "ann@example.org", "zoe@example.org"),
        ("stepik_user_id", ann, ann + 1000),
    ):
        responses = [
            response_shape(
                api("POST", "/v1/users", {"email": "x@a.io", field: value, "dry_run": True}), field, "target"
            )
            for value in (anns, nobodys)
        ]
        assert responses[0] == responses[1] and responses[0][0] < 300, f"a dry run reveals Ann's {field}: {responses}"


def test_an_import_does_not_reveal_addresses_or_stepik_ids(api, student):
    ann, _ = student
    import_id = api(
        "POST",
        "/v1/imports",
        {"table": f"email,stepik_user_id\nann@example.org,\nzoe@example.org,\ny@a.io,{ann}\nz@a.io,{ann + 1000}\n"},
    )[1]["import_id"]
    rows = [response_shape(row, "line", "email") for row in api("GET", f"/v1/imports/{import_id}/rows")[1]["rows"]]
    assert rows[0] == rows[1] and rows[2] == rows[3], f"an import reveals Ann's email or Stepik ID: {rows}"


def test_invitations_and_broadcasts_do_not_reveal_accounts(api, student):
    _, anns_id = student
    responses = [
        response_shape(
            api("POST", "/v1/guests", {"course_id": OTHER_AUTHORS_COURSE, "email": address}), "email", "guest_id", "url"
        )
        for address in ("ann@example.org", "zoe@example.org")
    ]
    assert responses[0] == responses[1] and responses[0][0] == 201, f"the guest list reveals Ann's email: {responses}"

    for path in ("/v1/broadcast-previews", "/v1/broadcasts"):
        responses = [
            response_shape(
                api("POST", path, {"course_id": OTHER_AUTHORS_COURSE, "user_id": user_id, "text": "Hi"}), "request_id"
            )
            for user_id in (anns_id, "01900000-0000-7000-8000-000000000000")
        ]
        assert (
            responses[0] == responses[1] and responses[0][0] == 404
        ), f"{path} reveals that Ann has an account: {responses}"
    reach = api(
        "POST", "/v1/broadcast-previews", {"course_id": OTHER_AUTHORS_COURSE, "audience": "everybody", "text": "Hi"}
    )[1]["reach"]
    assert sum(reach.values()) == 0, f"a broadcast's count has people whom Bob has only invited: {reach}"
