"""The staff's search finds orders, payments, products, events, tickets and their pages, for those who may open them."""
import types
import urllib.parse
import uuid

import pytest

from support import box_office
from support.search import other_readers, search


@pytest.fixture(scope="module")
def sale(school):
    """Ефросинья has bought two tickets, one of them for a companion."""
    show = box_office.add_show(school, ticket_types=(("Бельэтаж", "500", None),), title="Квартирник о рекурсии")
    buyer = box_office.add_person(school, "Ефросинья", "Щеглова")
    box_office.buy(school, buyer, show, quantity=2)
    ((order, number),) = school.world.sql(
        "select order_id::text, number from billing.orders where user_id = %s", buyer.id
    )
    ((ticket,),) = school.world.sql(
        "update tickets.tickets set holder_name = 'Ярополк Жуковский' where order_id = %s and ordinal = 2 returning number",
        order,
    )
    return types.SimpleNamespace(
        buyer=buyer,
        number=number,
        product=show["ticket_types"][0]["ticket_type_id"],
        payment=box_office.payment_of(school, order),
        ticket=ticket,
        order_path=f"/admin/sales/orders/{order}",
        event_path=f"/admin/events/{show['show_id']}",
        ticket_path=f"/admin/events/{show['show_id']}/people?q={ticket}",
    )


def test_a_name_finds_the_person_with_their_orders_and_tickets(school, sale):
    for words in ("Shcheglova", "щеглова ефр", "Щиглова", sale.buyer.email):
        found = search(school.seller, words)
        assert list(found) == ["contact", "order", "ticket"], words
        assert found["contact"] == [f"/admin/students/{sale.buyer.id}"] and found["order"] == [sale.order_path]
        assert len(found["ticket"]) == 2


def test_each_identifier_finds_its_page(school, sale):
    for words, kind, path in (
        (f"Заказ № {sale.number}", "order", sale.order_path),
        (school.world.gateway_url + sale.order_path, "order", sale.order_path),
        ("бельэтаж", "order", sale.order_path),
        (sale.payment, "payment", sale.order_path),
        (f"#{sale.ticket}", "ticket", sale.ticket_path),
        ("Zhukovsky", "ticket", sale.ticket_path),
        ("рекурс", "event", sale.event_path),
        ("промокод", "page", "/admin/sales/codes"),
        ("payment methods", "page", "/admin/sales/payment-methods"),
    ):
        assert path in search(school.seller, words).get(kind, []), words
    assert "Ярополк" in school.seller.get(sale.ticket_path)
    assert search(school.seller, "весь курс")["product"]


def test_a_reader_finds_only_what_they_may_open(school, sale):
    queries = ("Щеглова", "Щиглова", sale.buyer.email, sale.payment, "Жуковский", "Квартирник", "promo codes")
    expected = {
        "students": {"contact", "ticket"},
        "sales": {"order", "payment", "event", "page"},
        "support": {"contact", "ticket", "event"},
        "rival": {"page"},  # of their own shop
    }
    for name, reader in other_readers(school.world):
        results = [search(reader, words) for words in queries]
        assert {kind for found in results for kind in found} == expected.get(name, set()), name
        for path in {path for found in results for paths in found.values() for path in paths}:
            reader.get(path)  # raises if it is refused
        assert ("order" in results[0]) == (name == "sales"), name
        assert "page" not in search(reader, "payment methods") or name == "rival", name


def test_the_api_and_the_list_of_a_product_find_the_order(school, sale):
    for words in (sale.buyer.email.upper(), "Kvartirnik", f"#{sale.number}", sale.payment):
        orders = school.world.gateway("GET", "/v1/orders?" + urllib.parse.urlencode({"q": words}))["orders"]
        assert [order["number"] for order in orders] == [sale.number], words
    for product, is_listed in ((sale.product, True), (uuid.uuid4(), False)):
        assert (sale.order_path in school.seller.get(f"/admin/sales/orders?product={product}")) == is_listed
