"""Goods, stocks and products of all daemons share one namespace of IDs."""
import concurrent.futures
import uuid

import pytest

from support.channels import connect_channel
from support.goods import DESIGN, PACKAGE, SEASON, create, product_body, show_body, ticket_type
from support.world import COURSE

pytestmark = pytest.mark.usefixtures("all_goods")

# The collections in which a caller chooses the ID. Nothing here is on sale, because such items are easily overlooked.
BODIES = {
    "certificate-templates": DESIGN,
    "packages": PACKAGE,
    "products": {**product_body(), "state": "draft"},
    "season-passes": SEASON,
    "shows": show_body(ticket_type("Seat", "500"), state="draft"),
}


def is_accepted(world, collection, item_id):
    return "field" not in world.gateway(
        "PUT", f"/v1/{collection}/{item_id}", BODIES[collection], expect=(200, 201, 409)
    )


def test_no_route_takes_an_id_of_another_kind(school):
    world = school.world
    ids = {collection: create(world, collection, body) for collection, body in BODIES.items()}
    ids["ticket type"] = world.gateway("GET", f"/v1/shows/{ids['shows']}")["ticket_types"][0]["ticket_type_id"]
    ids["exam"] = world.gateway("POST", "/v1/exams", {"course_id": COURSE, "title": "Final"})["exam_id"]
    _, ids["channel"] = connect_channel(school, username="public_ids")
    for collection in BODIES:
        assert [kind for kind, item_id in ids.items() if is_accepted(world, collection, item_id)] == [collection]


def test_only_one_of_concurrent_requests_gets_an_id(school):
    item_id = uuid.uuid4()
    with concurrent.futures.ThreadPoolExecutor(len(BODIES)) as pool:
        assert sum(pool.map(lambda collection: is_accepted(school.world, collection, item_id), BODIES)) == 1
