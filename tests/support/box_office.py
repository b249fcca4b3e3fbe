"""A seller, shows and buyers in a running school (school.py), for the tests of capacity, tickets and check-in."""
import base64
import datetime
import json
import re
import urllib.request
import uuid

from support.phone import Phone
from support.world import COURSE, eventually
from shop import SHOP, set_up_shop  # support.world adds it to sys.path

SELLER = "seller@example.org"


def seller(school):
    """The signed-in author whose shop sells the sample course. The first call opens the shop."""
    if not hasattr(school, "seller"):
        world = school.world
        school.add_author(SELLER, first_name="Вера", last_name="Иванова")
        school.seller = world.visitor(SELLER)
        set_up_shop(
            school.seller,
            lambda method, path, body: world.control(method, f"/{path}", body),
            COURSE,
            "Весь курс",
            {"RUB": "5000"},
        )
    return school.seller


def set_up_provider(school, provider, **settings):
    """Saves the seller's settings for a payment method. That page needs a sign-in of the last ten minutes."""
    path = f"/admin/sales/payment-methods/{provider}"
    school.world.visitor(SELLER).send(path, path, **settings)


def add_person(school, first_name="Анна", last_name="Петрова", locale="ru"):
    """A new account without a course, as a signed-in Visitor that also has `id` and `email`."""
    email = f"guest-{uuid.uuid4().hex[:8]}@example.org"
    account = school.world.gateway(
        "POST", "/v1/users", {"email": email, "first_name": first_name, "last_name": last_name, "locale": locale}
    )
    person = school.world.visitor(email)
    person.id, person.email = account["id"], email
    return person


def in_hours(hours):
    return (datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(hours=hours)).strftime(
        "%Y-%m-%dT%H:%M:00Z"
    )


def add_show(school, ticket_types=(("Партер", "500", None),), hours=72, **changes):
    """Publishes a show that begins in `hours` and lasts two, and waits until billing sells it. `ticket_types` are (title,
    roubles, capacity); `changes` go into PUT /v1/shows/{id}: capacity=3, is_online=True. Returns the response:
    show_id, path, ticket_types[n]["ticket_type_id"].
    """
    seller(school)
    show = school.world.gateway(
        "PUT",
        f"/v1/shows/{uuid.uuid4()}",
        {
            "course_id": COURSE,
            "title": "Вечер вопросов",
            "starts_at": in_hours(hours),
            "ends_at": in_hours(hours + 2),
            "time_zone": "Europe/Moscow",
            "venue": "Москва, Тверская, 7",
            "state": "announced",
            "ticket_types": [
                {"title": title, "currency": "RUB", "amount": price, "capacity": capacity}
                for title, price, capacity in ticket_types
            ],
            **changes,
        },
    )
    if show["state"] == "announced":
        ids = [kind["ticket_type_id"] for kind in show["ticket_types"]]
        products = "select count(*) from billing.products where product_id = any(%s::uuid[])"
        eventually(120, "billing sells the show", lambda: school.world.sql(products, ids)[0][0] == len(ids))
    return show


def terms_fields(world, product):
    """The order form's hidden fields with the current terms, for a test that posts it without opening its page."""
    select = "select billing.terms_version(%s), unlock_mode from billing.product_unlock_mode(%s)"
    return dict(zip(("terms_version", "unlock_mode"), world.sql(select, product, product)[0]))


def order(person, show, kind=0, quantity=1, tracking_tag=None):
    """Orders the ticket type with the index `kind`. Returns the order's id; a free order is paid at once."""
    product = show["ticket_types"][kind]["ticket_type_id"]
    page = person.send(
        f"{show['path']}?ticket_type={product}&quantity={quantity}&from={tracking_tag or ''}",
        f"/shop/{product}/order",
        quantity=str(quantity),
    )
    return re.search(r"/purchases/([0-9a-f-]{36})", page)[1]


def payment_of(school, order_id):
    """The ID of the order's one payment at the provider, once the provider has made it."""
    ((payment,),) = eventually(
        120,
        "the provider has the payment",
        lambda: school.world.sql(
            "select provider_object_id from billing.payments where order_id = %s and provider_object_id is not null",
            order_id,
        ),
    )
    return payment


def add_promo_code(school, code, amount_off, unit="percent", product=""):
    """Returns the code's id."""
    code_id, page = str(uuid.uuid4()), seller(school).get("/admin/sales/codes")
    fields = {name: re.search(f'name="{name}" value="([^"]+)"', page)[1] for name in ("csrf", "seller")}
    fields |= {"code": code, "amount_off": amount_off, "in": unit, "product": product}
    fields |= {"max_redemptions": "", "max_per_person": "1", "until": ""}
    seller(school).get(f"/admin/sales/codes/{code_id}", fields)
    return code_id


def pay(school, order_id):
    """The bank pays the order at the sandbox's provider. Returns when billing knows."""
    world = school.world

    def is_paid():
        for (payment,) in world.sql(
            "select provider_object_id from billing.payments where order_id = %s and provider_object_id is not null",
            order_id,
        ):
            if any(
                p["payment"] == payment and p["status"] in ("pending", "open")
                for p in world.control("GET", "/payments")["payments"]
            ):
                world.control("POST", f"/payments/{payment}/pay", {})
        return world.sql("select state from billing.orders where order_id = %s", order_id)[0][0] == "paid"

    eventually(120, "the order is paid", is_paid)


def buy(school, person, show, kind=0, quantity=1, tracking_tag=None):
    """Orders, pays and waits for the tickets. Returns the tickets' ids."""
    order_id = order(person, show, kind, quantity, tracking_tag)
    pay(school, order_id)

    def tickets():
        return [
            ticket
            for ticket, in school.world.sql(
                "select ticket_id::text from tickets.tickets where order_id = %s order by ordinal", order_id
            )
        ]

    eventually(120, "the tickets are there", lambda: len(tickets()) == quantity)
    return tickets()


def update_show(school, show, **changes):
    """Saves `show`, a response of the API, with these changes. Returns the new response."""
    kept = {
        name: show[name]
        for name in (
            "course_id",
            "title",
            "starts_at",
            "ends_at",
            "time_zone",
            "is_online",
            "venue",
            "capacity",
            "state",
        )
    }
    ticket_types = [
        {name: kind[name] for name in ("ticket_type_id", "title", "currency", "amount", "capacity")}
        for kind in show["ticket_types"]
    ]
    return school.world.gateway(
        "PUT", f"/v1/shows/{show['show_id']}", {**kept, "ticket_types": ticket_types, **changes}
    )


def receipts_of(school, order_id):
    """What the sandbox's YooKassa has registered for the order's payment, the oldest first: (type, mode, settlement, roubles)."""
    ((payment,),) = school.world.sql("select provider_object_id from billing.payments where order_id = %s", order_id)
    key = base64.b64encode(f"{SHOP['shop_id']}:{SHOP['secret']}".encode()).decode()
    request = urllib.request.Request(
        f"{school.world.sandbox_url}/yookassa/v3/receipts?payment_id={payment}",
        headers={"Authorization": f"Basic {key}"},
    )
    with urllib.request.urlopen(request, timeout=60) as response:
        return [
            (
                r["type"],
                r["items"][0]["payment_mode"],
                r["settlements"][0]["type"],
                r["settlements"][0]["amount"]["value"],
            )
            for r in reversed(json.load(response)["items"])
        ]


def add_telegram(school, person):
    """The person has linked Telegram and started the bot. Returns the Phone."""
    world = school.world
    phone = Phone(world, world.control("POST", "/telegram/users", {"first_name": "Guest"})["user"])
    world.sql(
        "update accounts.users set telegram_id = %s, telegram_verified_at = now() where id = %s returning 1",
        phone.id,
        person.id,
    )
    phone.send("/start")
    phone.wait_for_message(limit=120)
    return phone


def move_start_to_next_hour(school, show):
    """As if days had passed: the show begins in 58 minutes, so its last reminder is due. Returns the start."""
    world = school.world
    world.sql(
        "update tickets.tickets set held_since = now() - interval '2 days' where show_id = %s returning 1",
        show["show_id"],
    )
    return world.sql(
        "update tickets.shows set starts_at = now() + interval '58 minutes' where show_id = %s;"
        "update tickets.shows set scheduled_at = now() - interval '2 days' where show_id = %s returning starts_at",
        show["show_id"],
        show["show_id"],
    )[0][0]
