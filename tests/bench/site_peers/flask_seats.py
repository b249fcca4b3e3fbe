"""An order for a seat as a good Flask developer would write it: the session, a read without the lock, the stock's
row locked, order and payment in one transaction, then the call to the provider. tests/bench/seats runs it under
gunicorn. The tables' triggers count."""
import hashlib
import json
import os
import urllib.request
import uuid

import psycopg2
import psycopg2.extras
from flask import Flask, redirect, request

app = Flask(__name__)
psycopg2.extras.register_uuid()
connection = None
SOLD_OUT = app.jinja_env.from_string(
    "<!doctype html><title>{{ title }}</title><h1>{{ title }}</h1><p data-places><strong>Sold out</strong></p>"
)

BUYER = "select user_id from accounts.sessions where token_hash = %s and expires_at > now()"

PRODUCT = """
select p.seller_id, p.title, p.term, r.amount, a.account_id, s.stock_id, s.max_count, s.taken,
       (select jsonb_agg(jsonb_strip_nulls(jsonb_build_object('course_id', course_id, 'item_id', item_id)))
          from billing.product_contents c where c.product_id = p.product_id)::text as contents
  from billing.products p join billing.prices r using (product_id) join billing.provider_accounts a using (seller_id),
       billing.product_stocks(p.product_id) s
 where p.product_id = %s and p.state = 'on_sale' and r.currency = 'RUB' and a.provider = 'yookassa'"""

ORDER = """
insert into billing.orders (order_id, seller_id, product_id, user_id, email, title, term, contents, currency, full_price, total, holds_seats,
                            expires_at)
values (%(order)s, %(seller_id)s, %(product)s, %(buyer)s, %(email)s, %(title)s, %(term)s, %(contents)s, 'RUB', %(amount)s, %(amount)s, true,
        now() + interval '10 minutes');
insert into billing.payments (payment_id, order_id, account_id, currency, amount, state, provider_idempotency_key, requested_at)
values (%(payment)s, %(order)s, %(account_id)s, 'RUB', %(amount)s, 'requested', %(payment)s, now())"""


def create_provider_payment(sale):
    amount = {"value": f"{sale['amount'] / 100:.2f}", "currency": "RUB"}
    receipt = {
        "customer": {"email": sale["email"]},
        "items": [{"description": sale["title"], "quantity": 1, "amount": amount, "vat_code": 1}],
    }
    body = {
        "amount": amount,
        "capture": True,
        "confirmation": {"type": "redirect", "return_url": "https://site.test"},
        "receipt": receipt,
    }
    headers = {
        "Authorization": os.environ["YOOKASSA_AUTHORIZATION"],
        "Idempotence-Key": str(sale["payment"]),
        "Content-Type": "application/json",
    }
    with urllib.request.urlopen(
        urllib.request.Request(os.environ["YOOKASSA_URL"] + "/payments", json.dumps(body).encode(), headers)
    ) as response:
        return json.load(response)


@app.post("/shop/<product>/order")
def order(product):
    global connection
    if connection is None:
        connection = psycopg2.connect(os.environ["DATABASE_URL"])
    with connection, connection.cursor(cursor_factory=psycopg2.extras.RealDictCursor) as db:
        db.execute(BUYER, (hashlib.sha256(request.cookies["__Host-session"].encode()).digest(),))
        buyer = db.fetchone()["user_id"]
        db.execute(PRODUCT, (product,))
        sale = {
            **db.fetchone(),
            "product": product,
            "buyer": buyer,
            "email": request.form["email"],
            "order": uuid.uuid4(),
            "payment": uuid.uuid4(),
        }
        if sale["taken"] < sale["max_count"]:
            db.execute("select taken from billing.stocks where stock_id = %(stock_id)s for update", sale)
            sale.update(db.fetchone())
        if sale["taken"] >= sale["max_count"]:
            return SOLD_OUT.render(sale), 422
        db.execute(ORDER, sale)
    created = create_provider_payment(sale)
    with connection, connection.cursor() as db:
        db.execute(
            "update billing.payments set state = 'open', provider_object_id = %s, pay_url = %s where payment_id = %s",
            (created["id"], created["confirmation"]["confirmation_url"], sale["payment"]),
        )
    return redirect(f"/purchases/{sale['order']}?pay=1", 303)
