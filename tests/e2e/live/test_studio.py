"""The studio: a rehearsal with a real encoder, the author's buttons in a browser, the origin's hooks, and what the
clock does to a stream."""
import http.client
import uuid

import pytest

from support import box_office
from support.chat import add_viewer, send_message
from support.media import Encoder
from support.rejected_requests import expect_rejection
from support.stage import add_live_show, go_live, ingest_url
from support.studio import Studio
from support.tickets import find_notifications
from support.world import COURSE, eventually


def call_origin_hook(school, name, form):
    """Calls stage as the origin does. Returns the status and the body."""
    connection = http.client.HTTPConnection("127.0.0.1", school.media.gate_port, timeout=120)
    connection.request("POST", f"/hooks/{name}", f"app=live&call=publish&{form}", {"X-Media-Token": school.media.token})
    response = connection.getresponse()
    return response.status, response.read()


def accepts_stream(school, url):
    name, key = url.rsplit("/", 1)[1].split("?")
    return call_origin_hook(school, "publish", f"clientid=999999&name={name}&{key}")[0] == 200


@pytest.fixture
def studio(school):
    return Studio(school, add_live_show(school, (("Эфир", "0", None),), minutes=5))


@pytest.fixture
def address(school, studio):
    """Where the encoder sends to. Its key may be in no log."""
    address = ingest_url(school, {"show_id": studio.id})
    yield address
    key = address.split("key=")[1]
    assert not [name for name in ("stage", "origin", "web-gateway") if key in school.world.log(name)]


@pytest.fixture
def encoder(studio, address):
    """A running encoder, which makes the stream a rehearsal."""
    with Encoder(address) as encoder:
        studio.wait_for_state("rehearsal")
        yield encoder


@pytest.mark.usefixtures("encoder")
def test_wrong_keys_do_not_displace_the_encoder(school, studio, address):
    key, encoder = address.split("key=")[1], studio.column("encoder_id")
    other = add_live_show(school, minutes=600)
    others_key = ingest_url(school, other).split("key=")[1]
    for form in (
        f"name={studio.id}",
        f"name={studio.id}&key={'0' * 32}",
        f"name={uuid.uuid4()}&key={key}",
        f"name={studio.id}&key={others_key}",
        f"name={studio.id.upper()}&key={key}",
        f"name={studio.id}&key={others_key}&name={other['show_id']}",
        f"name={studio.id}&key=x&clientid={encoder}",
    ):
        assert call_origin_hook(school, "publish", f"clientid=999999&{form}") == (403, b""), form
        call_origin_hook(school, "published", f"clientid=999999&{form}")
    assert studio.column("encoder_id") == encoder


@pytest.mark.usefixtures("encoder")
def test_only_staff_who_sell_the_course_see_the_key(school, studio, address):
    world, key = school.world, address.split("key=")[1]
    support, member = box_office.add_person(school), box_office.add_person(school)
    world.gateway("PUT", f"/v1/users/{support.id}/roles", {"role": "support"})
    world.sql(
        "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, '{sales}')",
        COURSE,
        member.id,
    )
    page = world.visitor(support.email).get(studio.page)
    assert "Репетиция" in page and key not in page and "/live/start" not in page
    assert key in world.visitor(member.email).get(studio.page)
    rival = box_office.add_person(school)
    world.gateway(
        "PUT", "/v1/courses/9090", {"title": "Чужой курс", "stepik_client_id": "c", "stepik_client_secret": "s"}
    )
    world.gateway("PUT", f"/v1/users/{rival.id}/roles", {"role": "author", "course_id": 9090})
    for path in (studio.page, f"{studio.page}/status"):
        assert ": 404" in expect_rejection(world.visitor(rival.email).get, path)


def test_key_is_replaced_when_its_reader_leaves_the_team(school):
    """Of two members who leave, one has seen the key."""
    world, show = school.world, add_live_show(school, minutes=600)
    reader, other = (box_office.add_person(school) for _ in range(2))
    for member in (reader, other):
        world.sql(
            "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, '{sales}')",
            COURSE,
            member.id,
        )
    url = ingest_url(school, show)
    assert url.split("key=")[1] in reader.get(Studio(school, show).page)
    assert world.sql("select user_id::text from stage.stream_key_viewers where show_id = %s", show["show_id"]) == [
        (reader.id,)
    ]
    world.sql("delete from accounts.team_members where user_id in (%s, %s)", reader.id, other.id)
    eventually(
        120,
        "the author is notified of the new key",
        lambda: find_notifications(world, f"stream-key/{show['show_id']}/%"),
    )
    assert not accepts_stream(school, url) and ingest_url(school, show) != url


def test_state_follows_the_schedule(school):
    show = add_live_show(school, minutes=600)
    ingest_url(school, show)  # creates the stream
    world, studio = school.world, Studio(school, show)

    def state_when(starts_in, state=None, since="0"):
        """The state once the show starts in `starts_in` minutes, and has been `state` for `since` minutes."""
        if state:
            go_live(school, show, state)
        world.sql(
            """update tickets.shows set starts_at = now() + %s * interval '1 minute', ends_at = now() + (%s + 120) * interval '1 minute'
                       where show_id = %s;
                     update stage.streams set state_since = now() - %s::integer * interval '1 minute' where show_id = %s;
                     select stage.advance_stream_states()""",
            starts_in,
            starts_in,
            studio.id,
            since,
            studio.id,
        )
        return studio.status()["state"]

    assert studio.run_action("start", 409)["error"] == studio.run_action("end", 409)["error"] == "stream_state"
    assert [state_when(10, "rehearsal"), state_when(-1)] == [
        "rehearsal",
        "rehearsal",
    ], "the clock alone starts no stream"
    assert "Пора начинать" in school.seller.get(studio.page)
    assert studio.run_action("start")["state"] == "live" and "Пора начинать" not in school.seller.get(studio.page)
    url = ingest_url(school, show)
    assert [state_when(-60, "interrupted", 20), state_when(-20, since=40), state_when(-60, since=40)] == [
        "interrupted",
        "interrupted",
        "ended",
    ]
    assert not accepts_stream(school, url) and world.gateway("GET", f"{studio.api}/key")["key"] is None
    assert studio.run_action("reopen")["state"] == "interrupted" and not accepts_stream(school, url)
    assert state_when(24 * 60) == "waiting"  # postponed
    assert state_when(-9 * 60) == "waiting" and world.gateway("GET", f"{studio.api}/key")["key"] is None
    assert studio.run_action("end")["state"] == "ended" and studio.run_action("reopen", 409)
    assert state_when(48 * 60) == "waiting"
    url = ingest_url(school, show)
    world.sql("update tickets.shows set state = 'cancelled' where show_id = %s", studio.id)
    assert studio.status()["state"] == "ended" and not accepts_stream(school, url) and studio.run_action("reopen", 409)


def test_author_rehearses_goes_live_and_ends_the_stream(school, studio, address, encoder):
    world = school.world
    assert "В студию" in school.seller.get("/admin")
    stats = studio.wait_for_encoder_stats()
    assert [stats[name] for name in ("width", "height", "frame_rate", "video_codec", "audio_codec")] == [
        320,
        180,
        15,
        "H264",
        "AAC",
    ], stats
    assert -25 < stats["peak_db"] < -10 and stats["kbit_per_second"] > 0, stats  # ffmpeg's tone has -18 dB
    show = {"show_id": studio.id, **world.gateway("GET", f"/v1/shows/{studio.id}")}
    anna = add_viewer(school, show)
    send_message(anna, show, "Когда начнём?")
    box_office.add_promo_code(school, "STUDIO10", "10")
    school.browse(
        "live_studio.mjs",
        link=school.sign_in_link(box_office.SELLER),
        page=studio.page,
        address=address,
        viewer=anna.id,
    )
    eventually(120, "the encoder is cut off", encoder.is_refused)
    assert not accepts_stream(school, address)

    world.sql("update stage.streams set state_since = now() - interval '3 minutes' where show_id = %s", studio.id)
    studio.run_action("new-key")  # wakes the daemon
    eventually(
        120,
        "the author is notified of the interruption",
        lambda: world.sql(
            "select 1 from telegram.notification_requests n join accounts.users u on u.id = n.user_id where deduplication_key like %s and u.email = %s",
            f"%stream-interrupted/{studio.id}/%",
            box_office.SELLER,
        ),
    )
    assert "пропала картинка" in school.seller.get("/admin")  # the number includes the streams of other tests
    studio.run_action("end")
    eventually(
        120,
        "the actions are in the audit log",
        lambda: world.sql(
            "select 1 from accounts.audit_log where target like %s having count(distinct action) = 4",
            f"%/stream/{studio.id}",
        ),
    )
