"""API keys, and a client for the personal API."""
import re
import secrets

from support.world import call


def personal_api_client(world, person):
    """Creates a key for the signed-in person. Returns a function that sends requests below /v1/me/ with it."""
    page = person.send("/profile/api-keys", "/profile/api-keys", name="tickets", **{"scope-me": "on"})
    key = re.search(r"cgk_[A-Za-z0-9_-]{20,}", page)[0]
    return lambda method, path, body=None: call(world.gateway_url, method, f"/v1/me/{path}", body, key, timeout=120)


def create_api_keys(world, user_id, scopes, count=1):
    """Creates the user's API keys as the profile page would."""
    texts = ["cgk_" + secrets.token_hex(32) for _ in range(count)]
    world.sql(
        "insert into accounts.api_keys (key_id, user_id, name, hint, key_hash, scopes) select "
        "gen_random_uuid(), %s::uuid, 'test', 'cgk_', sha256(t::bytea), %s from unnest(%s) t",
        user_id,
        scopes,
        texts,
    )
    return texts
