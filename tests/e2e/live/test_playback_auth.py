"""Playback authorization through a real edge: who gets a token, whom a token serves, what revokes it, and watch
time. integration/test_live_authorization.py measures the seconds."""
import contextlib
import http.client
import os
import re
import time

import pytest

from support.api_keys import personal_api_client
from support.box_office import add_person, buy, seller
from support.rejected_requests import expect_rejection
from support.stage import add_live_show, request_token, go_live, token_of
from support.tickets import return_ticket, create_transfer_link
from support.viewers import PHONE, Viewer, new_token
from support.world import eventually


def write_stream_files(school, show, names=("index.m3u8", "1.ts")):
    """A playlist and a segment at the origin, without an encoder. The origin deletes old files, so these are dated
    ahead."""
    folder = school.media.folder / "hls" / show["show_id"]
    folder.mkdir(parents=True, exist_ok=True)
    for name in names:
        (folder / name).write_text("1.ts\n")
        os.utime(folder / name, (time.time() + 3600,) * 2)


class PlaybackAuth:
    """A live show with files at the origin. It remembers in `tokens` every token that a viewer has used."""

    def __init__(self, school):
        self.school, self.world = school, school.world
        self.show = add_live_show(school, (("Эфир", "0", None),))
        self.id = self.show["show_id"]
        self.tokens = []
        write_stream_files(school, self.show)

    def add_ticket_holder(self):
        person = add_person(self.school)
        person.tickets = buy(self.school, person, self.show)
        return person

    def viewer(self, token, *client):
        self.tokens.append(token)
        return Viewer(self.school.media.edge_url, self.show, token, *client)

    def start_watching(self, person, *client):
        viewer = self.viewer(token_of(person, self.show), *client)
        assert viewer.status() == 200
        return viewer

    def request_token(self, person, **fields):
        return request_token(person, self.show, **fields)

    def update_session(self, person, assignments):
        self.world.sql(
            f"update stage.viewing_sessions set {assignments} where user_id = %s and ended is null", person.id
        )

    def stage_status(self, viewer, purpose="picture"):
        """The status of stage itself, past the cache of the edge."""
        headers = {
            "X-Media-Token": self.school.media.token,
            "X-Token": viewer.token,
            "X-Show": self.id,
            "X-Purpose": purpose,
            "X-Address": viewer.address,
            "User-Agent": viewer.program,
        }
        connection = http.client.HTTPConnection("127.0.0.1", self.school.media.gate_port, timeout=60)
        with contextlib.closing(connection):
            connection.request("GET", "/may-watch", headers=headers)
            return connection.getresponse().status


@pytest.fixture
def playback(school):
    """A new show. No token that the test has used may be in a log."""
    playback = PlaybackAuth(school)
    yield playback
    logs = "".join(log.read_text(errors="replace") for log in school.world.log_dir.glob("*.log"))
    assert not [token for token in playback.tokens if token in logs]


@pytest.fixture
def anna(playback):
    return playback.add_ticket_holder()


@pytest.fixture
def on_air(playback, anna):
    go_live(playback.school, playback.show)


def test_strangers_get_nothing_and_only_staff_see_the_rehearsal(playback, anna):
    assert playback.request_token(add_person(playback.school))["verdict"] == "no_ticket"
    for token in ("x" * 44, new_token(playback.school, playback.show)):
        assert [
            playback.viewer(token).status(file) for file in ("index.m3u8", "1.ts", "batch/1", "recording/index.m3u8")
        ] == [403] * 4
    api, path = personal_api_client(playback.world, anna), f"streams/{playback.id}/token"
    assert api("POST", path, {"take_over": "yes"})[1]["field"] == "take_over"
    assert playback.stage_status(playback.viewer(api("POST", path, {})[1]["token"]), "chat") == 204
    go_live(playback.school, playback.show, "rehearsal")
    early = playback.viewer(token_of(anna, playback.show))
    assert (early.status(), early.status("1.ts"), early.status("recording/index.m3u8")) == (404, 404, 403)
    staff = playback.start_watching(seller(playback.school))
    go_live(playback.school, playback.show)
    assert playback.stage_status(staff) == 204 and staff.status("1.ts") == 200
    assert playback.world.sql(
        "select stage.viewer_count(%s), (select count(*) from stage.viewed_minutes where show_id = %s)",
        playback.id,
        playback.id,
    ) == [(0, 0)]


def test_viewers_get_no_segment_from_before_go_live(playback, anna, on_air):
    began = 1_812_345_678_901
    playback.world.sql(
        "update stage.streams set started_at = to_timestamp(%s / 1000.0) where show_id = %s", began, playback.id
    )
    offsets = [0, *(sign * 10**power for power in range(12) for sign in (-1, 1))]
    write_stream_files(playback.school, playback.show, [f"{began + offset}.ts" for offset in offsets])
    staff, viewer = playback.start_watching(seller(playback.school)), playback.start_watching(anna)
    for offset in offsets:  # the staff's request puts the segment into the edge's cache
        file = f"{began + offset}.ts"
        assert (staff.status(file), viewer.status(file)) == (200, 404 if offset < 0 else 200), offset


def test_copied_token_is_refused(playback, anna, on_air):
    own = playback.start_watching(anna, "203.0.113.1")
    assert (
        playback.viewer(own.token, "203.0.113.2").status()
        == playback.viewer(own.token, "203.0.113.1", "VLC/3.0 \xff").status()
        == 403
    )
    own = playback.viewer(playback.request_token(anna, token=own.token)["token"], "203.0.113.1")
    assert (own.status(), playback.viewer(own.token, "2001:db8::1").status()) == (200, 403)
    assert (
        playback.stage_status(own) == 204
        and playback.stage_status(playback.viewer(own.token, "203.0.113.2"), "chat") == 403
    )
    playback.update_session(
        anna, "refused_at = refused_at + interval '1 hour'"
    )  # however slow the machine is, the rejection is recent
    viewings = playback.world.sql(
        "select viewing_id from stage.viewing_sessions where user_id = %s and ended is null", anna.id
    )
    renewed = playback.request_token(anna, token=own.token)["token"]
    assert (
        playback.world.sql(
            "select viewing_id from stage.viewing_sessions where user_id = %s and ended is null", anna.id
        )
        == viewings
    )
    addresses = ("2001:db8::1", "203.0.113.1", "2001:db8::2", "2001:db8:1::1", "203.0.113.2")
    assert [playback.viewer(renewed, address).status() for address in addresses] == [200, 200, 200, 403, 403]
    assert playback.stage_status(own) == 403
    playback.update_session(anna, "seen_at = now() - interval '61 seconds'")
    assert playback.stage_status(playback.viewer(renewed, "203.0.113.1")) == 403


def test_only_the_video_counts_as_watched_time(playback, anna, on_air):
    viewer = playback.start_watching(anna)
    for gap, minimum, maximum in ((7, 7, 10), (3600, 10, 10)):
        playback.world.sql("delete from stage.viewed_minutes where user_id = %s", anna.id)
        playback.update_session(anna, f"counted_at = now() - interval '{gap} seconds'")
        assert playback.stage_status(viewer, "chat") == 204 and not playback.world.sql(
            "select 1 from stage.viewed_minutes where user_id = %s", anna.id
        )
        assert playback.stage_status(viewer) == 204
        ((seconds,),) = playback.world.sql("select sum(seconds) from stage.viewed_minutes where user_id = %s", anna.id)
        assert minimum <= round(seconds, 3) <= maximum, seconds
    playback.update_session(anna, "counted_at = now() + interval '1 hour'")
    assert playback.world.sql("select stage.viewer_count(%s)", playback.id) == [(1,)]


def test_second_device_takes_over(playback, anna, on_air):
    phone, laptop = playback.start_watching(anna, "203.0.113.1", PHONE), playback.world.visitor(anna.email)
    playback.update_session(anna, "seen_at = now() + interval '1 hour'")
    assert playback.request_token(laptop) == {
        "verdict": "other_device",
        "sentence": "Вы уже смотрите на телефоне. Продолжить здесь?",
        "button": "Смотреть здесь",
    }
    page = f"/live/{playback.id}"
    assert "Вы уже смотрите на телефоне" in laptop.get(page) and "403" in expect_rejection(
        laptop.get, f"{page}/picture.m3u8"
    )
    assert f"{page}/picture.m3u8" in laptop.send(page, f"{page}/take-over")
    assert (
        playback.stage_status(phone) == 403
        and playback.request_token(anna, token=phone.token)["verdict"] == "taken_over"
    )
    token = re.search(
        rf"^{playback.school.media.edge_url}/media/(.+)/{playback.id}/index.m3u8$",
        laptop.get(f"{page}/picture.m3u8"),
        re.M,
    )[1]
    assert playback.viewer(token).status() == 200
    laptop.send("/profile", "/logout")
    eventually(120, "the video ends with the session", lambda: playback.stage_status(playback.viewer(token)) == 403)
    assert playback.request_token(anna, token=phone.token, take_over="1")["verdict"] == "allowed"
    playback.world.sql("update stage.token_counts set issued_token_count = 60 where user_id = %s", anna.id)
    assert playback.request_token(anna)["verdict"] == "rate_limited"
    playback.world.sql(
        "update stage.token_counts set since = now() - interval '10 minutes' where user_id = %s", anna.id
    )
    assert playback.request_token(anna, take_over="1")["verdict"] == "allowed"


def test_each_ticket_serves_one_device(playback, anna, on_air):
    """Boris transfers his ticket to Anna, who returns it."""
    boris = playback.add_ticket_holder()
    go_live(playback.school, playback.show, "interrupted")  # a minute of the live video would use his ticket up
    his = playback.start_watching(boris)
    offer = create_transfer_link(boris, boris.tickets[0])
    anna.send(offer, offer)
    first, second = playback.start_watching(anna), playback.start_watching(playback.world.visitor(anna.email))
    assert (playback.stage_status(first), playback.stage_status(second)) == (204, 204)
    return_ticket(anna, boris.tickets[0])
    eventually(120, "the edge refuses one device", lambda: {first.status(), second.status()} == {200, 403}, 0.2)
    assert (
        playback.stage_status(his) == 403
        and playback.request_token(boris, token=his.token)["verdict"] == "access_revoked"
    )


def test_recording_expires_and_minutes_outlast_the_account(playback, anna, on_air):
    viewer = playback.start_watching(anna)
    playback.update_session(anna, "counted_at = now() - interval '7 seconds'")
    assert playback.stage_status(viewer) == 204
    playback.world.sql("update stage.streams set state = 'ended' where show_id = %s", playback.id)
    for days, recording, verdict in ((6, 204, "allowed"), (7, 403, "ended")):
        playback.world.sql(
            "update stage.streams set ended_at = now() - %s * interval '24 hours' where show_id = %s", days, playback.id
        )
        assert (playback.stage_status(viewer), playback.stage_status(viewer, "recording")) == (401, recording)
        response = playback.request_token(anna, token=viewer.token)
        assert response["verdict"] == verdict
        viewer = playback.viewer(response.get("token", viewer.token))
    assert playback.stage_status(playback.viewer(token_of(seller(playback.school), playback.show)), "recording") == 204
    assert "watched_stream" in str(
        playback.world.sql("select data from accounts.v_personal_data where user_id = %s", anna.id)
    )
    total = (
        "select round(sum(seconds)), count(*) filter (where user_id = %s) from stage.viewed_minutes where show_id = %s"
    )
    ((seconds, _),) = playback.world.sql(total, anna.id, playback.id)
    playback.world.gateway("DELETE", f"/v1/users/{anna.id}", {"reason": "asked for it"}, expect=(200, 204))
    eventually(
        120,
        "the minutes stay without the person",
        lambda: playback.world.sql(total, anna.id, playback.id) == [(seconds, 0)],
    )
