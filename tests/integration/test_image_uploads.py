"""Every route that takes an image accepts a phone's photo of 50 megapixels, stores it upright, and names the reason
for a refusal. libs/images tests the formats themselves."""
import base64
import json
import uuid

import pytest

from support.box_office import SELLER, in_hours, seller
from support.images import many_scans_jpeg, photo_jpeg, size_of
from support.publisher import add_post
from support.rejected_requests import expect_rejection
from support.school import School
from support.world import COURSE, ROOT, World

pytestmark = [pytest.mark.long("posts"), pytest.mark.timeout(10 * 60)]

PHOTO = photo_jpeg(8192, 6144, orientation=6).ljust(25_000_000, b"\0")
REFUSED = {
    "more than 50 megapixels": photo_jpeg(9000, 6000),
    "not progressive": photo_jpeg(8192, 6144, is_progressive=True),
    "larger than 25 MB": PHOTO + b"\0",
    "too many progressive scans": many_scans_jpeg(),
    "damaged or incomplete": PHOTO[:1000],
    "HEIC files are not supported": b"\0\0\0\x18ftypheic\0\0\0\0mif1heic",
}
LOGO = "select logo from catalog.school"
POSTER = "select jpeg from tickets.posters"
BACKGROUND = "select jpeg from posts.pictures"
SIGNATURE = "select png from rewards.signature_pictures"
LANDING = "select jpeg from billing.product_pictures where kind = "
ROUTES = [  # the path, the field, where the image is stored, and the photo's size there
    ("/admin/school", "logo", LOGO, (192, 256)),
    ("/v1/school", "logo", LOGO, (192, 256)),
    ("/admin/events/{show}/edit", "poster", POSTER, (960, 1280)),
    ("/v1/shows/{show}", "poster", POSTER, (960, 1280)),
    ("/admin/posts/{post}/picture", "picture", BACKGROUND, (1200, 1600)),
    ("/v1/posts/{post}/picture", "picture", BACKGROUND, (1200, 1600)),
    ("/admin/rewards/templates/{design}/signature", "picture", SIGNATURE, (122, 162)),
    ("/v1/certificate-templates/{design}/signature", "picture", SIGNATURE, (122, 162)),
    ("/admin/sales/products/{product}/page", "cover", LANDING + "'cover'", (540, 720)),
    ("/admin/sales/products/{product}/page", "face", LANDING + "'face'", (192, 256)),
]
SHOW = {
    "course_id": COURSE,
    "title": "Evening",
    "starts_at": in_hours(72),
    "ends_at": in_hours(74),
    "time_zone": "Europe/Moscow",
    "venue": "Main Street 1",
    "ticket_types": [{"title": "Entry", "currency": "RUB", "amount": "0"}],
}


@pytest.fixture(scope="module")
def school():
    with World("image_uploads") as world:
        school = School(world, daemons=("publisher", "box-office", "billing", "rewards", "telegram-bot"))
        seller(school)
        ((user,),) = world.sql("update accounts.users set locale = 'en' where email = %s returning id::text", SELLER)
        world.gateway("PUT", f"/v1/users/{user}/roles", {"role": "admin", "reason": "sets the logo"})
        school.admin = world.visitor(SELLER)
        world.pass_second_factor(user)
        school.ids = {
            "product": world.sql("select product_id from billing.products")[0][0],
            "post": add_post(school, approve=False)["post_id"],
            "show": world.gateway("PUT", f"/v1/shows/{uuid.uuid4()}", SHOW)["show_id"],
            "design": uuid.uuid4(),
        }
        world.gateway("PUT", f"/v1/certificate-templates/{school.ids['design']}", {"courses": [COURSE]})
        yield school
        world.assert_no_crashes()


def upload(school, path, field, file, is_refused=False):
    """Returns the response as text."""
    if path.startswith("/v1/"):
        body = {**(SHOW if field == "poster" else {}), field: base64.b64encode(file).decode()}
        response = school.world.gateway("PUT", path, body, expect=(400,) if is_refused else (200, 204))
        assert not is_refused or response["field"] == field
        return json.dumps(response)
    page = path.removesuffix("/picture").removesuffix("/signature")
    if is_refused:
        return expect_rejection(school.admin.send, page, path, **{field: file})
    return school.admin.send(page, path, **{field: file})


@pytest.mark.parametrize("path, field, stored, size", ROUTES, ids=[f"{route[0]}:{route[1]}" for route in ROUTES])
def test_photo_is_stored_upright_and_refusals_name_their_reason(school, path, field, stored, size):
    def stored_sizes():
        return [size_of(bytes(file)) for file, in school.world.sql(stored)]

    path = path.format(**school.ids)
    upload(school, path, field, photo_jpeg(40, 30))
    for reason, file in REFUSED.items():
        assert reason in upload(school, path, field, file, is_refused=True)
    assert stored_sizes() == [(40, 30)]
    upload(school, path, field, PHOTO)
    assert stored_sizes() == [size]


def test_every_image_field_is_listed():
    fields = sum(page.read_text().count('accept="image/') for page in ROOT.glob("services/*/pages/templates/*.html"))
    assert fields == sum(path.startswith("/admin/") for path, *_ in ROUTES)
