"""The staff's search, and the readers with whom its privacy is tried."""
import html
import re
import urllib.parse
import uuid

from support.other_author import OTHER_AUTHORS_COURSE
from support.world import COURSE

RIGHTS = "students homework course sales sign_in_links exports refunds large_codes free_access".split()


def search(visitor, words):
    """Returns the paths of the results, by their kind."""
    page = visitor.get("/admin/search?" + urllib.parse.urlencode({"q": words}))
    return {
        kind: [html.unescape(path) for path in re.findall(r'<a href="([^"]+)"><strong>', group)]
        for kind, group in re.findall(r'id="found-(\w+)"(.*?)</section>', page, re.DOTALL)
    }


def other_readers(world):
    """Yields a name and a signed-in Visitor: a member with each single right, "support", and a "rival" author."""

    def add_account():
        return world.gateway("POST", "/v1/users", {"email": f"staff-{uuid.uuid4().hex[:8]}@example.org"})

    member = add_account()
    world.sql(
        "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, '{}')",
        COURSE,
        member["id"],
    )
    visitor = world.visitor(member["email"])
    for right in RIGHTS:
        world.sql("update accounts.team_members set permissions = %s where user_id = %s", [right], member["id"])
        yield right, visitor
    world.sql("delete from accounts.team_members where user_id = %s", member["id"])

    for name, role, course in (("support", "support", None), ("rival", "author", OTHER_AUTHORS_COURSE)):
        account = add_account()
        world.sql(
            "insert into accounts.user_roles (user_id, role, course_id) values (%s, %s, %s)",
            account["id"],
            role,
            course,
        )
        visitor = world.visitor(account["email"])
        world.pass_second_factor(account["id"])
        yield name, visitor
        world.sql("delete from accounts.user_roles where user_id = %s", account["id"])
