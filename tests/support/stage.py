"""A running school with live shows, for the tests of stage."""
import json
import re

from support import box_office
from support.media import Media
from support.school import School


def live_school(world, **settings):
    """A School that also has `media`. `settings` are those of single daemons: stage={"NAME": "value"}."""
    media = Media(world)
    settings["stage"] = {**media.for_stage, **settings.get("stage", {})}
    settings["web_gateway"] = {**media.for_gateway, **settings.get("web_gateway", {})}
    school = School(world, daemons=("stage", "box-office", "billing", "telegram-bot"), **settings)
    school.media = media
    return school


def add_live_show(school, ticket_types=(("Эфир", "500", None),), minutes=10, **changes):
    """Announces an online show that is streamed here and begins in `minutes`. The rest is as for box_office.add_show."""
    return box_office.add_show(
        school,
        ticket_types,
        hours=minutes / 60,
        **{"title": "Живой урок", "is_online": True, "is_live": True, "venue": "", **changes},
    )


def ingest_url(school, show):
    """What an Encoder sends to: the server and the key of the studio."""
    got = school.world.gateway("GET", f"/v1/streams/{show['show_id']}/key")
    return f"{got['server']}/{got['key']}"


def go_live(school, show, state="live"):
    """Sets the stream's state without an encoder. The state stays until an encoder connects or the author changes it."""
    school.world.sql("insert into stage.streams (show_id) values (%s) on conflict do nothing", show["show_id"])
    school.world.sql("update stage.streams set state = %s where show_id = %s", state, show["show_id"])


def request_token(person, show, **fields):
    """The response of the page's token route (services/stage/handlers/playback_auth/routes.hpp). `fields` are
    `token` and `take_over`."""
    if not hasattr(person, "csrf"):
        person.csrf = re.search(r'name="csrf" value="([^"]+)"', person.get("/profile"))[1]
    return json.loads(person.get(f"/live/{show['show_id']}/token", {"csrf": person.csrf, **fields}))


def token_of(person, show):
    """A token of a signed-in Visitor who may watch. The token belongs to the first address and User-Agent that use it."""
    response = request_token(person, show, take_over="1")
    assert response["verdict"] == "allowed", response
    return response["token"]
