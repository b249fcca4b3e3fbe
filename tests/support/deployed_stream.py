"""deployed_stream.py SITE TOKEN EDGE[,EDGE…] RTMP COMMAND…   one short lesson on an installed system, from the encoder to its recording

A part of the tests of Compose and of the package, after `coursegate-ctl demo`. TOKEN is ADMIN_API_TOKEN. SITE, EDGE and RTMP are the
addresses from here, and COMMAND runs ffmpeg. Needs nothing but Python."""
import datetime
import json
import re
import select
import ssl
import subprocess
import sys
import time
import urllib.error
import urllib.parse
import urllib.request
import uuid

from visitor import Visitor

SITE, TOKEN, EDGES, RTMP, *FFMPEG = sys.argv[1:]
EDGES = EDGES.split(",")
TS_SYNC_BYTE = b"G"  # begins every MPEG-TS packet
SECONDS = 900  # at most: the end of the stream cuts the encoder off
ssl._create_default_https_context = ssl._create_unverified_context  # the proxies' certificates are self-signed


def http_request(url, method="GET", body=None, headers=None):
    try:
        with urllib.request.urlopen(
            urllib.request.Request(url, body, headers or {}, method=method), timeout=30
        ) as response:
            return response.status, response.read()
    except urllib.error.HTTPError as rejection:
        return rejection.code, rejection.read()


def api(method, path, body=None):
    status, response = http_request(
        SITE + path,
        method,
        None if body is None else json.dumps(body).encode(),
        {"Authorization": f"Bearer {TOKEN}", "Content-Type": "application/json"},
    )
    assert status < 300, f"{method} {path}: {status} {response}"
    return json.loads(response)


def eventually(expectation, probe):
    deadline = time.monotonic() + 120
    while not (found := probe()):
        assert time.monotonic() < deadline, f"never came true: {expectation}"
        select.select([], [], [], 0.3)
    return found


def in_minutes(minutes):
    return (datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(minutes=minutes)).strftime(
        "%Y-%m-%dT%H:%M:00Z"
    )


def path_with_token():
    base = eventually(
        "Ann is admitted",
        lambda: json.loads(ann.get(f"/live/{show}/token", {"csrf": csrf, "take_over": "1"})).get("base"),
    )
    return urllib.parse.urlsplit(base).path


def check_playback(edge, path):
    """Loads three new segments, and a batch of the chat. A forged token gets nothing."""
    loaded = set()

    def has_three():
        status, playlist = http_request(f"{edge}{path}index.m3u8")
        assert status == 200, f"{edge}: the playlist is a {status}"
        newest = re.findall(r"\d+\.ts", playlist.decode())[-1]
        status, segment = http_request(f"{edge}{path}{newest}")
        assert status == 200 and segment[:1] == TS_SYNC_BYTE, f"{edge}: a segment is a {status}"
        loaded.add(newest)
        return len(loaded) >= 3

    # Several edges may stand behind the address, and each remembers "no picture yet" for up to two seconds. A segment is one second.
    # The playlist also lists the preview's segments, which viewers do not get.
    def has_image():
        segments = re.findall(rb"\d+\.ts", http_request(f"{edge}{path}index.m3u8")[1])
        return len(segments) >= 3 and http_request(f"{edge}{path}{segments[-3].decode()}")[0] == 200

    eventually(f"{edge} has the image", has_image)
    eventually(f"{edge} has new segments", has_three)
    assert json.loads(http_request(f"{edge}{path}batch/0")[1])["state"] == "live"
    assert http_request(edge + re.sub("/media/[^/]+", "/media/" + "x" * 44, path) + "index.m3u8")[0] == 403


show = api(
    "PUT",
    f"/v1/shows/{uuid.uuid4()}",
    {
        "course_id": 247644,
        "title": "A short lesson",
        "starts_at": in_minutes(5),
        "ends_at": in_minutes(65),
        "time_zone": "UTC",
        "state": "announced",
        "is_online": True,
        "is_live": True,
        "audience": "course",
        "ticket_types": [],
    },
)["show_id"]
ann = Visitor(SITE, api("POST", "/v1/sign-in-links", {"user": "ann@example.org"})["path"])
csrf = re.search('name="csrf" value="([^"]+)"', ann.get("/profile"))[1]
with subprocess.Popen(
    [
        *FFMPEG,
        "-nostdin",
        "-loglevel",
        "error",
        "-re",
        "-f",
        "lavfi",
        "-i",
        "testsrc2=size=320x180:rate=15",
        "-f",
        "lavfi",
        "-i",
        "sine",
        "-t",
        str(SECONDS),
        "-c:v",
        "libx264",
        "-preset",
        "ultrafast",
        "-g",
        "15",
        "-c:a",
        "aac",
        "-f",
        "flv",
        f"{RTMP}/{api('GET', f'/v1/streams/{show}/key')['key']}",
    ]
):
    try:
        eventually("the preview has begun", lambda: api("GET", f"/v1/streams/{show}")["state"] == "rehearsal")
        api("POST", f"/v1/streams/{show}/start", {})
        for edge_url in EDGES:  # each edge may see Ann at another address, so each gets a token of its own
            check_playback(edge_url, path_with_token())
    finally:
        api("POST", f"/v1/streams/{show}/end", {})

eventually("the recording is ready", lambda: api("GET", f"/v1/streams/{show}/recording")["state"] == "ready")
recording = f"{EDGES[-1]}{path_with_token()}recording/"
status, file = http_request(
    recording + re.search(r"[0-9a-f-]{36}\.mp4", http_request(recording + "index.m3u8")[1].decode())[0]
)
assert status == 200 and file[4:8] == b"ftyp", f"the recording is a {status}"
print(f"a lesson was streamed, watched at {', '.join(EDGES)}, and recorded ({len(file) // 1000} kB)")
