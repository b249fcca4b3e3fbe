"""Scripted viewers, who ask a real edge as a player does. Thousands of them fit into one asyncio loop."""
import asyncio
import base64
import collections
import hashlib
import secrets
import time
import urllib.parse

BROWSER = "Mozilla/5.0 (X11; Linux x86_64) Chrome/140.0"
PHONE = "Mozilla/5.0 (iPhone; CPU iPhone OS 18_0 like Mac OS X) Mobile/15E148"


def new_token(school, show):
    """A token with the checksum that an edge wants. No viewing has it yet."""
    random = secrets.token_urlsafe(16)
    checksum = hashlib.md5(f"{random}{show['show_id']} {school.media.token}".encode()).digest()
    return random + base64.urlsafe_b64encode(checksum).decode()[:22]


class Viewer:
    """One keep-alive connection to `edge_url`. A token belongs to the first `address` and `program` that use it, and
    an edge takes 20 requests a second for one token, after a burst of 200."""

    def __init__(self, edge_url, show, token, address="198.51.100.1", program=BROWSER, user_id=None):
        self.edge = urllib.parse.urlsplit(edge_url)
        self.show_id, self.token, self.address, self.program, self.user_id = (
            show["show_id"],
            token,
            address,
            program,
            user_id,
        )
        self.statuses = collections.Counter()
        self.bytes = 0
        self.longest_wait = 0  # seconds, of one request
        self._streams = None

    async def get(self, file):
        """(status, body) of index.m3u8, N.ts, batch/N or recording/FILE. The status is 0 if the connection breaks."""
        started_at = time.monotonic()
        try:
            async with asyncio.timeout(120):
                status, body = await self._exchange(file)
        except (OSError, asyncio.IncompleteReadError):
            self.close()
            status, body = 0, b""
        self.statuses[status] += 1
        self.bytes += len(body)
        self.longest_wait = max(self.longest_wait, time.monotonic() - started_at)
        return status, body

    async def _exchange(self, file):
        self._streams = self._streams or await asyncio.open_connection(self.edge.hostname, self.edge.port)
        reader, writer = self._streams
        writer.write(
            f"GET /media/{self.token}/{self.show_id}/{file} HTTP/1.1\r\nHost: edge\r\nX-Forwarded-For: {self.address}\r\n"
            f"User-Agent: {self.program}\r\n\r\n".encode("latin-1")
        )
        first, *lines = (await reader.readuntil(b"\r\n\r\n")).decode().lower().strip().split("\r\n")
        headers = dict(line.split(": ", 1) for line in lines)
        body = await reader.readexactly(int(headers.get("content-length", 0)))
        while "transfer-encoding" in headers:
            size = int(await reader.readuntil(b"\r\n"), 16)
            body += (await reader.readexactly(size + 2))[:-2]
            if size == 0:
                break
        if headers.get("connection") == "close":
            self.close()
        return int(first.split()[1]), body

    def close(self):
        if self._streams:
            self._streams[1].close()
        self._streams = None

    def status(self, file="index.m3u8"):
        """One request from code that is not asynchronous."""

        async def get_status():
            status, _ = await self.get(file)
            self.close()
            return status

        return asyncio.run(get_status())

    async def watch(self, seconds, until_refused=False):
        """Loads the playlist each second, and each new segment. Returns the seconds watched."""
        started_at, loaded = time.monotonic(), set()
        while time.monotonic() < started_at + seconds:
            status, playlist = await self.get("index.m3u8")
            segments = [line for line in playlist.decode().split() if line.endswith(".ts")] if status == 200 else []
            for segment in segments[-2:]:
                if segment not in loaded:
                    loaded.add(segment)
                    await self.get(segment)
            if until_refused and self.statuses[403]:
                break
            await asyncio.sleep(min(1 - (time.monotonic() - started_at) % 1, started_at + seconds - time.monotonic()))
        self.close()
        return time.monotonic() - started_at


def create_viewers(school, show, count, edge_urls=None):
    """`count` Viewers, each with an address, a ticket and a viewing of its own, but without an account. They are
    spread across the edges. Someone must have bought one ticket for `show` already, best a free one, because the
    orders are copies of that one. Start the viewers within a minute: an unused token expires."""
    edges, tokens = edge_urls or [school.media.edge_url], [new_token(school, show) for _ in range(count)]
    holders = school.world.sql(
        """
        insert into stage.streams (show_id) values (%s) on conflict do nothing;
        with model as (
            select t.show_id, to_jsonb(t) as ticket, to_jsonb(o) as bought from tickets.tickets t join billing.orders o using (order_id)
            where t.show_id = %s and t.state = 'valid' and o.quantity = 1 order by o.total limit 1),
        people as (select gen_random_uuid() as id, token from unnest(%s::text[]) token),
        orders as (
            insert into billing.orders overriding system value select copy.* from model, people,
                jsonb_populate_record(null::billing.orders, bought || jsonb_build_object('order_id', id, 'user_id', id,
                    'ordinal', nextval(pg_get_serial_sequence('billing.orders', 'ordinal')))) copy),
        tickets as (
            insert into tickets.tickets (ticket_id, show_id, ticket_type_id, order_id, ordinal, buyer_id, holder_id)
            select id, (ticket->>'show_id')::uuid, (ticket->>'ticket_type_id')::uuid, id, 1, id, id from model, people),
        viewings as (insert into stage.viewing_sessions (token_hash, show_id, user_id) select sha256(token::bytea), show_id, id from model, people)
        select token, id::text from people, model""",
        show["show_id"],
        show["show_id"],
        tokens,
    )
    assert len(holders) == count, "nobody has a ticket for this show yet"
    return [
        Viewer(edges[n % len(edges)], show, token, f"10.{n >> 16}.{n >> 8 & 255}.{n & 255}", user_id=user_id)
        for n, (token, user_id) in enumerate(holders)
    ]


def run_concurrently(*coroutines):
    """Runs them at once, and returns their results."""

    async def gather():
        return await asyncio.gather(*coroutines)

    return asyncio.run(gather())
