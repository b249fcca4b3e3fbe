"""A team member with every permission but `free_access` gives no goods away. The expectations are written by hand."""
import uuid

import pytest

from support import channels as tg
from support.box_office import add_person, add_show, buy, in_hours
from support.goods import (
    DESIGN,
    PACKAGE,
    SEASON,
    add_product,
    create,
    member_api_client,
    product_body,
    show_body,
    ticket_type,
)
from support.private_channel import PrivateChannel
from support.world import COURSE

OTHER_PERMISSIONS = ["students", "homework", "course", "sales", "sign_in_links", "exports", "refunds", "large_codes"]


class Team:
    def __init__(self, school):
        self.member = member_api_client(school, OTHER_PERMISSIONS)
        self.trusted = member_api_client(school, [*OTHER_PERMISSIONS, "free_access"])

    def allows(self, method, path, body):
        status, response = self.member(method, path, body)
        assert status < 300, response

    def rejects(self, field, method, path, body=None):
        status, response = self.member(method, path, body)
        assert status == 400 and response["field"] == field and "permission" in str(response), response

    def needs_free_access(self, field, method, path, body=None):
        """The request is carried out in the end, which shows that nothing else is wrong with it."""
        self.rejects(field, method, path, body)
        status, response = self.trusted(method, path, body)
        assert status < 300, response


@pytest.fixture(scope="module")
def team(school, all_goods):
    return Team(school)


def test_products_and_promo_codes(school, team):
    product = add_product(school.world, "5000")
    path, code_path = f"/v1/products/{product}", f"/v1/promo-codes/{uuid.uuid4()}"
    code = {"code": "FRIEND", "product_id": product}
    team.needs_free_access("percent", "PUT", code_path, {**code, "percent": 100})
    assert "FRIEND" not in str(team.member("GET", "/v1/promo-codes", None))
    assert "FRIEND" in str(team.trusted("GET", "/v1/promo-codes", None))
    team.needs_free_access(
        "amount_off.amount", "PUT", code_path, {**code, "amount_off": {"currency": "RUB", "amount": "4999"}}
    )
    assert "FRIEND" not in str(team.member("GET", "/v1/promo-codes", None))
    team.allows("PUT", code_path, {**code, "amount_off": {"currency": "RUB", "amount": "3000"}})
    assert "FRIEND" in str(team.member("GET", "/v1/promo-codes", None))
    team.allows("PUT", path, product_body("4000"))
    team.needs_free_access("prices", "PUT", path, product_body("3000"))
    team.rejects("prices", "PUT", f"/v1/products/{uuid.uuid4()}", product_body("0"))
    team.rejects("amount", "PUT", f"/v1/season-passes/{uuid.uuid4()}", {**SEASON, "amount": "1", "is_enabled": True})


def test_partial_refund(school, team):
    buyer = add_person(school)
    buy(school, buyer, add_show(school))
    [(order, total)] = school.world.sql("select order_id, total / 100 from billing.orders where user_id = %s", buyer.id)
    path = f"/v1/orders/{order}/refund"
    team.allows("POST", path, {"amount": str(total - 100), "reason": "a test"})
    team.needs_free_access("amount", "POST", path, {"amount": "99", "reason": "a test"})
    team.allows("POST", path, {"amount": "1", "reason": "a full refund ends the access"})


def test_channel(school, team):
    world, club = school.world, PrivateChannel(school)
    path, show_id, show = f"/v1/channels/{club.id}", str(uuid.uuid4()), show_body(ticket_type("Guest", "0"), capacity=5)
    team.needs_free_access("is_included_with_course", "PATCH", path, {"is_included_with_course": True})
    team.allows("PATCH", path, {"is_included_with_course": False})
    team.allows("PUT", f"/v1/products/{club.product}", {**product_body(), "state": "withdrawn"})
    team.rejects("is_included_with_course", "PATCH", path, {"is_included_with_course": True})

    team.allows("PUT", f"/v1/shows/{show_id}", show)
    team.needs_free_access("show_ids", "PATCH", path, {"show_ids": [show_id]})
    team.rejects("capacity", "PUT", f"/v1/shows/{show_id}", {**show, "capacity": 6})
    team.rejects("ticket_types", "PUT", f"/v1/shows/{show_id}", {**show, "ticket_types": [ticket_type("Guest", "500")]})
    later = {**show, "starts_at": in_hours(9000), "ends_at": in_hours(9002)}
    team.needs_free_access("ends_at", "PUT", f"/v1/shows/{show_id}", later)

    friend = tg.new_telegram_user(school)
    world.sql(  # The claim keeps the bot from removing the friend meanwhile.
        "insert into telegram.channel_members (channel_id, telegram_id, status, is_managed, claimed_at, due_at)"
        " values (%s, %s, 'inside', true, now(), now() + interval '1 hour')",
        club.id,
        friend.id,
    )
    team.rejects("channel_id", "DELETE", path)
    team.needs_free_access(
        "is_managed", "POST", f"{path}/member-decisions", {"telegram_id": friend.id, "is_managed": False}
    )
    team.allows("DELETE", path, None)


def test_tickets(school, team):
    paid, free = ticket_type("Seat", "500"), ticket_type("Guest", "0", capacity=2, admits_to="entrance")
    show = show_body(paid, is_live=True, capacity=10)
    path = f"/v1/shows/{create(school.world, 'shows', show)}"
    team.needs_free_access("ticket_types[1].amount", "PUT", path, {**show, "ticket_types": [paid, free]})
    team.allows("PUT", path, {**show, "ticket_types": [paid, free], "capacity": 20})
    for more in ({"capacity": 3}, {"capacity": None}, {"admits_to": "both"}, {"recording_days": 30}):
        free = {**free, **more}
        team.needs_free_access("ticket_types", "PUT", path, {**show, "ticket_types": [paid, free]})
    team.needs_free_access("capacity", "PUT", path, {**show, "ticket_types": [paid, free], "capacity": 20})


def test_certificate(school, team):
    path = f"/v1/certificate-templates/{create(school.world, 'certificate-templates', {**DESIGN, 'is_sold': True})}"
    copy = f"/v1/certificate-templates/{uuid.uuid4()}"
    team.allows("PUT", copy, DESIGN)
    team.rejects("is_sold", "PUT", copy, {**DESIGN, "is_enabled": True})
    team.needs_free_access("is_sold", "PUT", path, {**DESIGN, "is_sold": False})


def test_exam_attempts(school, team):
    world = school.world
    exam = world.gateway("POST", "/v1/exams", {"course_id": COURSE, "title": "Final"})["exam_id"]
    create(world, "certificate-templates", {**DESIGN, "exam_id": exam})
    team.allows("PATCH", f"/v1/exams/{exam}", {"attempt_count": 5})
    product = f"/v1/products/{add_product(world, item_id=exam)}"
    team.allows("PUT", product, {**product_body(item_id=exam), "state": "withdrawn"})
    team.rejects("contents", "PUT", product, product_body())
    team.rejects("attempt_count", "POST", f"/v1/exams/{exam}/participants/{add_person(school).id}/extra-attempts", {})
    team.needs_free_access("attempt_count", "PATCH", f"/v1/exams/{exam}", {"attempt_count": 6})


def test_homework_package(school, team):
    package = create(school.world, "packages", PACKAGE)
    team.allows("PUT", f"/v1/packages/{package}", {**PACKAGE, "submissions_per_day": 3})
    team.needs_free_access("prices", "PUT", f"/v1/products/{uuid.uuid4()}", product_body("0", item_id=package))
    team.needs_free_access(
        "submissions_per_day", "PUT", f"/v1/packages/{package}", {**PACKAGE, "submissions_per_day": 4}
    )
