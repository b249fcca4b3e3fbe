"""Many signed-in buyers, each with its own IP address, who press "Buy" over HTTP. For the benchmark and the fault
injection test of selling the last seats."""
import asyncio
import hashlib
import re
import time
import types
import urllib.parse
import uuid

from support import box_office
from support.world import COURSE, Failed, free_port
from shop import set_up_shop  # support.world adds it to sys.path

BUYERS = """
with new_users as (insert into accounts.users (id, email, locale, created_by)
  select md5('user' || n)::uuid, 'buyer.' || n || '@example.org', 'en', 'sign-in/google' from generate_series(0, {count} - 1) n)
insert into accounts.sessions (session_id, token_hash, user_id, signed_in_by, expires_at)
select md5('session' || n)::uuid, sha256(encode(sha256(('token' || n)::bytea), 'hex')::bytea), md5('user' || n)::uuid, 'google',
  now() + interval '1 day' from generate_series(0, {count} - 1) n"""


class ConcurrentBuyers:
    """Starts a shop that sells courses and shows, and signs `count` buyers in."""

    def __init__(self, world, count, **settings):
        """`settings` go to every daemon."""
        self.world, self.terms = world, {}
        world.start("sandbox")
        world.gateway_url = world.gateway_url or f"http://127.0.0.1:{free_port()}"
        self.port = int(world.gateway_url.rsplit(":", 1)[1])
        daemons = ("web-gateway", "billing", "box-office")
        for daemon in daemons:
            world.start(daemon, ready=False, APP_URL=world.gateway_url, **settings)
        for daemon in daemons:
            world.wait_ready(daemon)
        world.gateway(
            "PUT",
            f"/v1/courses/{COURSE}",
            {"title": "Sample", "stepik_client_id": "client", "stepik_client_secret": "secret"},
        )
        author = world.gateway("POST", "/v1/users", {"email": box_office.SELLER, "locale": "en"})
        world.gateway("PUT", f"/v1/users/{author['id']}/roles", {"role": "author", "course_id": COURSE})
        self.seller = world.visitor(box_office.SELLER)
        set_up_shop(
            self.seller,
            lambda method, path, body: world.control(method, f"/{path}", body),
            COURSE,
            "The course",
            {"RUB": "5000"},
        )
        world.sql(BUYERS.format(count=count))
        self.csrf = self.each(range(count), self._read_csrf, at_once=8)

    def add_course(self, capacity, product=None, **changes):
        """A tariff of the course for 500 roubles, or a change of `product`. Returns the product's id."""
        product = product or str(uuid.uuid4())
        self.world.gateway(
            "PUT",
            f"/v1/products/{product}",
            {
                "title": "A tariff",
                "state": "on_sale",
                "prices": [{"currency": "RUB", "amount": "500"}],
                "contents": [{"course_id": COURSE}],
                **({} if capacity is None else {"capacity": capacity}),
                **changes,
            },
        )
        self.terms[product] = box_office.terms_fields(self.world, product)
        return product

    def add_show(self, capacity):
        """A show with one ticket type for 500 roubles. Returns the product's id."""
        product = box_office.add_show(self, capacity=capacity)["ticket_types"][0]["ticket_type_id"]
        self.terms[product] = box_office.terms_fields(self.world, product)
        return product

    async def _request(self, port, buyer, path, fields=None):
        body = urllib.parse.urlencode(fields or {})
        started_at = time.monotonic()
        reader, writer = await asyncio.open_connection(
            "127.0.0.1", port, local_addr=(f"127.1.{buyer // 250}.{buyer % 250 + 1}", 0)
        )
        try:
            writer.write(
                (
                    f"{'POST' if fields else 'GET'} {path} HTTP/1.1\r\nHost: 127.0.0.1:{port}\r\nConnection: close\r\n"
                    f"Cookie: __Host-session={hashlib.sha256(f'token{buyer}'.encode()).hexdigest()}\r\n"
                    f"Content-Type: application/x-www-form-urlencoded\r\nContent-Length: {len(body)}\r\n\r\n{body}"
                ).encode()
            )
            text = (await reader.read()).decode()
        finally:
            writer.close()
        return types.SimpleNamespace(status=int(text[9:12] or 0), text=text, seconds=time.monotonic() - started_at)

    async def _read_csrf(self, buyer):
        response = await self._request(self.port, buyer, "/purchases")
        if not (found := re.search(r'name="csrf" value="([^"]+)"', response.text)):
            raise Failed(f"buyer {buyer} is not signed in: {response.text[:300]}")
        return found[1]

    async def order(self, buyer, product, quantity=1, port=None):
        """The response's `status` (303: ordered, 0: the server has hung up), `text` and `seconds`."""
        return await self._request(
            port or self.port,
            buyer,
            f"/shop/{product}/order",
            {
                "csrf": self.csrf[buyer],
                "nonce": uuid.uuid4(),
                "payment_method": f"yookassa RUB {50000 * quantity}",
                "quantity": quantity,
                "email": f"buyer.{buyer}@example.org",
                **self.terms[product],
            },
        )

    @staticmethod
    def each(buyers, act, at_once):
        """Awaits act(buyer) for all buyers, `at_once` at a time. Returns the results in the buyers' order."""

        async def run_all():
            slots = asyncio.Semaphore(at_once)

            async def run_one(buyer):
                async with slots:
                    return await act(buyer)

            return await asyncio.gather(*map(run_one, buyers))

        return asyncio.run(run_all())

    def deadlocks(self):
        """The deadlocks that PostgreSQL detected in this database. It reports a session's counts when the session
        ends."""
        for instance in [
            name for name, (daemon, _) in self.world.started.items() if daemon in ("billing", "box-office")
        ]:
            self.world.stop(instance)
        return self.world.sql("select deadlocks from pg_stat_database where datname = current_database()")[0][0]
