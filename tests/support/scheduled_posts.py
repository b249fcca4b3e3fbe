"""Approved posts and their outcomes in a running school (publisher.py), for the tests of sending."""
import uuid

from support.channels import posts_in
from support.world import COURSE, eventually

TEXT = "{{title}}\n{{price}}\n{{link}}"


def put_product(school, product=None, roubles="500", **changes):
    """Puts a product on sale, or changes it. Returns its subject: ("product", id)."""
    product_id = product[1] if product else str(uuid.uuid4())
    school.world.gateway(
        "PUT",
        f"/v1/products/{product_id}",
        {
            "title": "Малая группа",
            "state": "on_sale",
            "term": "forever",
            "contents": [{"course_id": COURSE}],
            "prices": [{"currency": "RUB", "amount": roubles}],
            **changes,
        },
    )
    return "product", product_id


def schedule_posts(
    school, subject, channel_ids, text=TEXT, in_seconds=0, late_policy="send", skips_reapproval=False, count=1
):
    """Stores `count` approved posts in Russian, whose time is in `in_seconds`; the editor allows no time in the past. Returns the first id."""
    return school.world.sql(
        """
        with inserted as (
            insert into posts.posts (post_id, course_id, subject_kind, subject_id, subject_title, locale, time_zone, texts, send_at, late_policy,
                skips_reapproval, state, approved_facts, approved_at)
            select gen_random_uuid(), course, kind, id, facts ->> 'title', 'ru', 'UTC', array[%s], at, %s, %s, 'approved', facts, least(at, now())
            from (select %s::bigint, %s, %s, now() + %s * interval '1 second') s (course, kind, id, at),
                posts.facts_of(kind, id, course) facts, generate_series(1, %s)
            returning post_id)
        insert into posts.placements (post_id, channel_id) select post_id, unnest(%s::uuid[]) from inserted returning post_id::text""",
        text,
        late_policy,
        skips_reapproval,
        COURSE,
        *subject,
        in_seconds,
        count,
        list(channel_ids),
    )[0][0]


def wait_for_outcome(school, post_id, **wanted):
    """The outcome in the post's one channel, once it has the `wanted` members."""

    def look():
        (found,) = school.world.gateway("GET", f"/v1/posts/{post_id}/placements")["placements"]
        return found if wanted.items() <= found.items() else None

    return eventually(240, f"post {post_id} has {wanted}", look, every=0.1)


def link_of(message):
    return message["reply_markup"]["inline_keyboard"][0][0]["url"]


def count_missed_and_duplicated(school, chats):
    """(missed, doubled): the placements of these chats without a message, and the messages too many."""
    shown = [link_of(message).rsplit("/", 1)[1] for chat in chats for message in posts_in(school, chat)]
    wanted = {
        code
        for code, in school.world.sql(
            "select code from posts.placements join telegram.channels using (channel_id) where chat_id = any (%s)",
            list(chats),
        )
    }
    return len(wanted - set(shown)), len(shown) - len(set(shown))
