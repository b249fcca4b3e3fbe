"""Hostile input at the RTMP port and slow readers at an edge. integration/test_live_ingest.py adds RTMPS, floods and
crashes."""
import collections
import contextlib

import pytest

from support import media_attacks as attacks
from support.box_office import add_person, buy
from support.media import Encoder
from support.stage import add_live_show, go_live, ingest_url, token_of
from support.studio import Studio
from support.world import eventually


def test_hostile_rtmp_does_not_disturb_a_stream(school):
    show = add_live_show(school)
    studio, workers = Studio(school, show), school.media.workers("origin")
    with Encoder(ingest_url(school, show)) as encoder:
        studio.wait_for_state("rehearsal")
        for name, sent in attacks.hostile_rtmp(studio.id).items():
            assert attacks.wait_for_close(attacks.open_and_send(school.media.rtmp_port, sent), 30) == "cut", name
        assert school.media.workers("origin") == workers
        assert not encoder.is_refused() and studio.history() == ["rehearsal"]


@pytest.fixture(scope="module")
def show(school):
    show = add_live_show(school, (("Эфир", "0", None),))
    school.world.sql("update tickets.ticket_types set recording_days = 7 where show_id = %s", show["show_id"])
    show["viewers"] = [add_person(school) for _ in range(2)]
    for person in show["viewers"]:
        buy(school, person, show)
    go_live(school, show)
    attacks.open_recording(school, show)
    return show


@pytest.mark.parametrize(
    "file, stored, limit, new_token_statuses",
    [
        ("3.ts", "hls/{}/3.ts", 16, [429, 200, 429]),
        ("index.m3u8", "hls/{}/index.m3u8", 16, [429, 200, 429]),
        ("recording/{}.mp4", "recordings/{0}/{0}.mp4", 8, [200, 429, 200]),
    ],
)
def test_slow_reader_uses_up_only_its_own_allowance(school, show, file, stored, limit, new_token_statuses):
    """`new_token_statuses` is what the reader gets with a new token for a segment, a recording and the chat."""
    (reader, other), show_id = show["viewers"], show["show_id"]
    port = int(school.media.edge_url.rsplit(":", 1)[1])
    attacks.write_large_file(school.media.folder / stored.format(show_id))

    def statuses_of(token):
        with contextlib.ExitStack() as opened:
            return [hold(opened, path) for path in attacks.viewer_paths(school, show, token)]

    def hold(opened, path):
        return attacks.read_status(opened.enter_context(attacks.request_without_reading(port, path)))

    with contextlib.ExitStack() as held:
        path = f"/media/{token_of(reader, show)}/{show_id}/{file.format(show_id)}"
        assert collections.Counter(hold(held, path) for _ in range(40)) == {200: limit, 429: 40 - limit}
        token = token_of(reader, show)
        assert statuses_of(token) == new_token_statuses
        assert statuses_of(token_of(other, show)) == [200, 200, 200]
    eventually(60, "closed connections are no longer counted", lambda: statuses_of(token) == [200, 200, 200])
