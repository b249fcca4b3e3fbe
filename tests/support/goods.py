"""Valid request bodies for each kind of goods, and API clients of team members."""
import secrets
import uuid

from support.box_office import add_person, in_hours
from support.world import COURSE, call

DESIGN = {"courses": [COURSE], "language": "en", "signer": "Boris"}
PACKAGE = {"course_id": COURSE, "title": "Reviews", "submissions_per_day": 2}
SEASON = {
    "course_id": COURSE,
    "title": "Season",
    "term": "month",
    "currency": "RUB",
    "amount": "900",
    "is_enabled": False,
}


def product_body(roubles="500", **content):
    """`content` is a lesson_id or an item_id; without it, the product has the whole course."""
    return {
        "title": "Goods",
        "state": "on_sale",
        "contents": [{"course_id": COURSE, **content}],
        "prices": [{"currency": "RUB", "amount": roubles}],
    }


def ticket_type(title, roubles, **more):
    return {"title": title, "currency": "RUB", "amount": roubles, **more}


def show_body(*kinds, **changes):
    return {
        "course_id": COURSE,
        "title": "Evening",
        "starts_at": in_hours(72),
        "ends_at": in_hours(74),
        "time_zone": "UTC",
        "venue": "Hall",
        "state": "announced",
        "ticket_types": kinds,
        **changes,
    }


def create(world, collection, body):
    """Sends PUT /v1/COLLECTION/{a new ID} as an admin, and returns the ID."""
    new_id = str(uuid.uuid4())
    world.gateway("PUT", f"/v1/{collection}/{new_id}", body)
    return new_id


def add_product(world, roubles="500", **content):
    return create(world, "products", product_body(roubles, **content))


def member_api_client(school, permissions):
    """Adds a team member. Returns a function (method, path, body) -> (status, response) that uses the member's key."""
    world, member, key = school.world, add_person(school), "cgk_" + secrets.token_hex(32)
    world.sql(
        "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, %s)",
        COURSE,
        member.id,
        permissions,
    )
    world.sql(
        "insert into accounts.api_keys (key_id, user_id, name, hint, key_hash, scopes)"
        " values (gen_random_uuid(), %s, 'test', 'cgk_', sha256(%s::bytea), '{read,sales,rewards,tasks}')",
        member.id,
        key,
    )
    return lambda method, path, body: call(world.gateway_url, method, path, body, key, timeout=120)
