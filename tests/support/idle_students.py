"""Connects many students of a free course by SQL, with tokens that work. Signing each one in would take minutes."""
import base64
import json
import os
import re

from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from support.probe import send
from support.world import SECRETS


def derive_key(purpose, length):
    return HKDF(SHA256(), length, None, purpose).derive(base64.b64decode(SECRETS["SECRET_KEY"]))


HEAD = b"\x01" + derive_key(b"coursegate key id", 4)
CIPHER = AESGCM(derive_key(b"coursegate sealed box v1", 32))


def encrypt(text, *context):
    """As base::keyring does. `context` is the table, the column and the row."""
    nonce = os.urandom(12)
    associated = HEAD + b"".join(len(part).to_bytes(4, "big") + part.encode() for part in context)
    return HEAD + nonce + CIPHER.encrypt(nonce, text.encode(), associated)


def issue_encrypted_tokens(world, student):
    def post(path, form):
        client = "client_id=sandbox-client&client_secret=sandbox-secret&redirect_uri=http://site"
        return send(f"{world.sandbox_url}/oauth2/{path}/", "POST", f"{client}&{form}")

    code = re.search(r"code=[^&]+", post("authorize", f"response_type=code&allow={student}")[0].headers["Location"])[0]
    tokens = json.loads(post("token", f"grant_type=authorization_code&{code}")[1])
    return [
        encrypt(tokens[name], "accounts.stepik_connections", f"{name}_ciphertext", str(student))
        for name in ("access_token", "refresh_token")
    ]


def connect_idle_students(world, students, model):
    """Copies the rows of `model`, a student who has signed in and has solved nothing. Stop stepik-sync first."""
    tokens = [issue_encrypted_tokens(world, student) for student in students]
    world.sql(
        "insert into accounts.users (id, email, stepik_user_id, stepik_verified_at)"
        " select gen_random_uuid(), 'student.' || id || '@example.org', id, now() from unnest(%s::bigint[]) id",
        students,
    )
    world.sql(
        "with connected as (insert into accounts.stepik_connections"
        "   select id, gen_random_uuid(), now(), access, refresh, now() + interval '10 hours'"
        "   from unnest(%s::bigint[], %s::bytea[], %s::bytea[]) t (id, access, refresh) returning *)"
        " insert into learning.student_tokens select stepik_user_id, connection_id, connected_at from connected",
        students,
        [access for access, _ in tokens],
        [refresh for _, refresh in tokens],
    )
    for table in "enrollments", "token_readings", "lesson_progress":
        world.sql(
            f"insert into learning.{table} select copied.* from learning.{table} t, unnest(%s::bigint[]) id,"
            " jsonb_populate_record(t, jsonb_build_object('stepik_user_id', id)) copied where t.stepik_user_id = %s",
            students,
            model,
        )
