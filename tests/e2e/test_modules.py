"""The core runs alone, and each module runs with only what it requires: no error, no dead link, no unread queue."""
import re
import uuid

import pytest
import yaml

from support import box_office, slices
from support.bot_crawler import BotCrawler
from support.phone import OFFSET
from support.site_crawler import MiniAppCrawler, SiteCrawler, matches, page_routes
from support.small_school import ROLES, SmallSchool, add_subscription
from support.world import COURSE, TOKEN, World, call
from visitor import Refused, Visitor

CORE_SCHEMAS = {"access", "accounts", "catalog", "learning", "telegram"}
UNKNOWN_ID = "01900000-0000-7000-8000-000000000000"
SELECTIONS = [
    pytest.param([], id="core", marks=[pytest.mark.main_path, pytest.mark.modules()]),
    *(pytest.param([name], id=name, marks=pytest.mark.long("modules")) for name in slices.MODULES),
]
# These routes are requested, too, but may reject or redirect. Every other route must show its page to somebody.
WITHOUT_SAMPLE = (
    r"^/(me|openapi.yaml|go/.*|p/.*|profile/sign-in-methods|admin/health|admin/rewards/templates|app/parts/live)$|/order$",  # redirects
    r"^/admin/courses/[^/]+/preview$",  # redirects to a lesson's preview
    r"^/(login|connect)/|/confirm$",  # steps of signing in
    r"/play/|^/block-sender|^/(t|ticket-calendar)/",  # need a token
    r"^/school/|/(signatures|pictures)/|^/events/.*/posters/|/(picture|file|download)$",  # uploaded files
    r"^/certificates/.+/",  # files of a certificate that its holder has shared
    r"/exams/.*/stepik(-questions)?$",  # needs an import in progress
    r"/waitlist$",  # need a product that is sold out
    r"/drafts$",  # needs a language model
    r"/redrives/",  # needs a dead letter
)


@pytest.fixture(scope="module", params=SELECTIONS)
def school(request):
    with World("_".join(["modules", *request.param]), modules=slices.with_required(request.param)) as world:
        school = SmallSchool(world)
        school.unlinked_paths = school.add_samples()
        if "billing" in world.modules:
            add_subscription(school)
        yield school
        world.assert_no_errors_logged()
        world.assert_no_dead_letters()
        world.assert_no_crashes()


def url_of(route, school):
    known = {
        r"\{course_id\}|(?<=courses/)\{id\}": COURSE,
        r"\{lesson_id\}|(?<=lessons/)\{id\}": school.lessons[1],
        r"(?<=students/)\{id\}|(?<=users/)\{id\}": school.student["id"],
        r"(?<=events/)\{id\}|(?<=shows/)\{id\}": school.ids.get("show", UNKNOWN_ID),
        r"\{product\}|(?<=products/)\{id\}": school.ids.get("product", UNKNOWN_ID),
        r"\{\w+\}": UNKNOWN_ID,
    }
    for parameter, value in known.items():
        route = re.sub(parameter, str(value), route)
    return route


def test_only_enabled_slices_have_schemas_and_queues(school):
    world = school.world
    found = world.sql("select nspname from pg_namespace where nspname !~ '^(pg_|public$|information_schema$)'")
    of_modules = {schema for name in world.modules for schema in slices.RAW_DECLARATIONS[name]["schemas"]}
    assert {name for name, in found} == CORE_SCHEMAS | of_modules
    world.assert_queues_are_consumed()


def test_passed_lesson_plays_its_video(school):
    path, student = f"/lessons/{school.lessons[0]}", school.sign_in("student")
    page = student.send(path, f"{path}/watch", part="1")
    assert 'data-state="plays"' in student.get("/play/" + re.search(r"play(?:/|&#x2F;)([0-9a-f]{64})", page)[1])


def test_no_page_fails_or_has_a_dead_link(school):
    site, routes = school.world.gateway_url, page_routes(school.world.modules)
    walks = {"visitor": SiteCrawler(Visitor(site)), **{role: SiteCrawler(school.sign_in(role)) for role in ROLES}}
    walks["Mini App"] = MiniAppCrawler(Visitor(site), school.student["telegram"], routes)
    if "billing" in school.world.modules:
        walks["seller"] = SiteCrawler(school.world.visitor(box_office.SELLER))
        walks["buyer's Mini App"] = MiniAppCrawler(Visitor(site), school.people["administrator"]["telegram"], routes)
    # Real ids come first, because a walk opens only one URL of each kind.
    urls = school.unlinked_paths + sorted((url_of(route, school) for route in routes), key=lambda u: UNKNOWN_ID in u)
    for walker, walk in walks.items():
        for url in urls:
            if url in school.unlinked_paths or url.startswith("/app") == isinstance(walk, MiniAppCrawler):
                walk.follow(url)

    problems = [f"{walker}: {problem}" for walker, walk in walks.items() for problem in walk.problems]
    opened = {url for walk in walks.values() for url in walk.opened}
    for route in routes:
        if not re.search("|".join(WITHOUT_SAMPLE), route) and not any(matches(route, url) for url in opened):
            problems.append(f"nobody has seen {route}; add a sample to small_school.py")
    assert not problems, "\n".join(problems)


def test_api_description_has_the_enabled_routes_only(school):
    world, router = school.world, SiteCrawler(Visitor(school.world.gateway_url))
    paths = yaml.load(Visitor(world.gateway_url).get("/openapi.yaml"), yaml.CSafeLoader)["paths"]
    for path, operations in paths.items():
        url = url_of(path, school)
        for method in operations.keys() & {"get", "post", "put", "patch", "delete"}:
            assert router.has_route(method.upper(), url), f"{method} {path}"
        if "get" in operations and not path.endswith("/stream"):
            assert call(world.gateway_url, "GET", url, token=TOKEN)[0] < 500, path
    for name, declared in slices.RAW_DECLARATIONS.items():
        for route in declared.get("routes", []):
            if route["path"].startswith("/v1/"):
                assert (route["path"] in paths) == (name in slices.CORE + world.modules), route["path"]


def test_nothing_depends_on_a_disabled_module(school):
    """Without these checks a certificate could never be bought, and tickets would be sold for no stream."""
    world, modules = school.world, school.world.modules
    if "rewards" in modules:
        design = {"courses": [COURSE], "signer": "Boris", "is_sold": True}
        assert "is_sold" in str(world.gateway("PUT", f"/v1/certificate-templates/{uuid.uuid4()}", design, expect=[400]))
    if "box-office" in modules and "stage" not in modules:
        assert 'name="where" value="stream"' not in school.seller.get("/admin/new-event")
        with pytest.raises(AssertionError, match="400.*is_live"):
            box_office.add_show(school, is_live=True)
        draft = box_office.add_show(school, state="draft")["show_id"]
        world.sql("update tickets.shows set is_live = true where show_id = %s", draft)  # as if saved with stage
        with pytest.raises(Refused, match="эфиры не включены"):
            school.seller.send(f"/admin/events/{draft}", f"/admin/events/{draft}/announce")
    if "billing" in modules:
        product = school.seller.get(f"/admin/sales/products/{school.ids['product']}")
        assert ("/admin/posts/new" in product) == ("publisher" in modules)
    if "webhook-sender" in modules:
        form = school.sign_in("author").get("/admin/webhooks")
        assert "type-lesson_passed" in form and "type-order_paid" not in form
    router, enabled = SiteCrawler(Visitor(world.gateway_url)), page_routes(modules)
    for url in (url_of(route, school) for route in page_routes()):
        assert router.has_route("GET", url) == any(matches(route, url) for route in enabled), url


@pytest.mark.parametrize("role", ["visitor", *ROLES])
def test_no_bot_screen_fails_or_has_a_dead_link(school, role):
    """The buttons of disabled modules are pressed, too, because old messages keep them."""
    world = school.world
    bot = BotCrawler(
        world, school.people[role]["telegram"] if role in ROLES else world.enrol(1, accounts=False)[0][0] + OFFSET
    )
    if ROLES.get(role):
        bot.open_every_screen({"product": UNKNOWN_ID, "post": UNKNOWN_ID, **school.ids})
    else:
        bot.send_every_command()
    router = SiteCrawler(Visitor(world.gateway_url))
    links = {link.removeprefix(world.gateway_url) for link in bot.links if link.startswith(world.gateway_url)}
    assert links or role == "visitor"
    assert not [link for link in links if not router.has_route("GET", link)]
