"""Attacks on the ports of live streams, in the form of attacks.py: each takes a target and returns its step, and a
step returns what happened. The target has `rtmp_port`, `edge_port` and the `media_paths` of one viewer."""
import contextlib
import itertools
import os
import socket
import ssl
import struct
import time
import uuid

HANDSHAKE = b"\3" + bytes(2 * 1536)


def amf_string(text):
    return struct.pack(">BH", 2, len(text)) + text.encode()


def rtmp_message(kind, body, chunk_stream=3):
    header = bytes([chunk_stream, 0, 0, 0]) + len(body).to_bytes(3, "big") + bytes([kind, 0, 0, 0, 0])
    return header + bytes([0xC0 | chunk_stream]).join(body[at : at + 128] for at in range(0, len(body), 128))


def rtmp_command(name, arguments):
    return rtmp_message(20, amf_string(name) + struct.pack(">Bd", 0, 1) + arguments)


CONNECT = HANDSHAKE + rtmp_command("connect", b"\3\0\3app" + amf_string("live") + b"\0\0\x09")
NESTED_COMMAND = rtmp_command("connect", b"\3\0\1a" * 60_000)


def publish(key):
    """All that an encoder sends before its video."""
    return (
        CONNECT
        + rtmp_command("createStream", b"\5")
        + rtmp_command("publish", b"\5" + amf_string(key) + amf_string("live"))
    )


def hostile_rtmp(show_id):
    """Conversations that must be cut off at once, by name."""
    return {
        "nested connect": HANDSHAKE + NESTED_COMMAND,
        "nested command after connect": CONNECT + NESTED_COMMAND,
        "nested command after a wrong key": publish(f"{show_id}?key={'0' * 32}") + NESTED_COMMAND,
        "unfinished large messages": HANDSHAKE
        + b"".join(rtmp_message(9, bytes(100_000), n)[:140] for n in range(3, 30)),
        "endless small messages": CONNECT + rtmp_message(9, b"") * 1000,
        "huge chunks": CONNECT + rtmp_message(1, b"\x7f\xff\xff\xff", 2) + NESTED_COMMAND,
        "playback": CONNECT + rtmp_command("play", b"\5" + amf_string(show_id)),
        "another protocol": b"GET / HTTP/1.1\r\n" * 200,
    }


def open_and_send(port, sent, is_tls=False, source="127.0.0.1"):
    """A connection with a small receive window. The server may have closed it already."""
    connection = socket.socket()
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
    connection.settimeout(60)
    connection.bind((source, 0))
    connection.connect(("127.0.0.1", port))
    with contextlib.suppress(OSError):
        if is_tls:
            connection = ssl._create_unverified_context().wrap_socket(connection)
        connection.sendall(sent)
    return connection


def wait_for_close(connection, seconds):
    """Returns "cut", or "held" after so many seconds of silence. Closes the connection."""
    with connection:
        try:
            connection.settimeout(seconds)
            while connection.recv(65536):
                pass
        except TimeoutError:
            return "held"
        except OSError:
            pass
    return "cut"


def request_without_reading(port, path, headers=""):
    return open_and_send(port, f"GET {path} HTTP/1.1\r\nHost: edge\r\n{headers}\r\n".encode())


def read_status(connection):
    return int(connection.recv(12)[9:] or 0)


def open_recording(school, show):
    """Ends a live stream an hour from now, so that its viewers get the video, the chat and the recording at once."""
    school.world.sql(
        """update stage.streams set state = 'ended', ended_at = now() + interval '1 hour' where show_id = %s;
        delete from stage.recordings where show_id = %s -- or stage would delete the files of viewer_paths()""",
        show["show_id"],
        show["show_id"],
    )


def viewer_paths(school, show, token):
    """The paths of a segment, a recording and the chat. Both files are made larger than the socket buffers."""
    show_id = show["show_id"]
    for file in (f"hls/{show_id}/2.ts", f"recordings/{show_id}/{show_id}.mp4"):
        write_large_file(school.media.folder / file)
    return [f"/media/{token}/{show_id}/{file}" for file in ("2.ts", f"recording/{show_id}.mp4", "batch/0")]


def write_large_file(path):
    path.parent.mkdir(parents=True, exist_ok=True)
    with open(path, "ab") as file:
        file.truncate(23_000_000 if path.suffix == ".mp4" else 2_000_000)
    os.utime(path, (time.time() + 3600,) * 2)  # the origin deletes old segments


def hostile_rtmp_messages(target):
    conversations = itertools.cycle(hostile_rtmp(str(uuid.uuid4())).values())
    return lambda: wait_for_close(open_and_send(target.rtmp_port, next(conversations)), 30)


def guessed_stream_keys(target):
    return lambda: wait_for_close(
        open_and_send(target.rtmp_port, publish(f"{uuid.uuid4()}?key={uuid.uuid4().hex}")), 30
    )


def unfinished_rtmp_messages(target):
    return lambda: wait_for_close(open_and_send(target.rtmp_port, CONNECT[:-1]), 2)


def unfinished_edge_requests(target):
    return lambda: wait_for_close(open_and_send(target.edge_port, b"GET /media/ HTTP/1.1\r\nHost: "), 2)


def slow_media_readers(target):
    paths, held = itertools.cycle(target.media_paths), []

    def step():
        connection = request_without_reading(target.edge_port, next(paths))
        status = read_status(connection)
        if status == 200 and len(held) < 20:
            held.append(connection)
        else:
            connection.close()
        return status

    return step


MEDIA_ATTACKS = (
    hostile_rtmp_messages,
    guessed_stream_keys,
    unfinished_rtmp_messages,
    unfinished_edge_requests,
    slow_media_readers,
)
