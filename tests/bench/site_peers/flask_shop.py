"""A purchase as a good Flask developer would write it: a persistent connection, the promo code's row locked, one transaction for the
order and one for its payment, which succeeds immediately. tests/bench/purchases runs it under gunicorn."""
import json
import os
import uuid

import psycopg2
import psycopg2.extras
from flask import Flask, jsonify

app = Flask(__name__)
psycopg2.extras.register_uuid()
connection = None

PRODUCT = """
select p.seller_id, p.title, p.term, r.amount, a.account_id,
       (select jsonb_agg(jsonb_strip_nulls(jsonb_build_object('course_id', course_id, 'module_id', module_id, 'lesson_id', lesson_id)))
          from billing.product_contents c where c.product_id = p.product_id)::text as contents
  from billing.products p join billing.prices r using (product_id) join billing.provider_accounts a using (seller_id)
 where p.product_id = %s and p.state = 'on_sale' and r.currency = 'RUB'"""

CODE = """
select code_id, percent, max_redemptions, max_per_person, redemption_count from billing.promo_codes
 where seller_id = %s and code = %s and is_enabled and coalesce(until > now(), true) for update"""

USES = "select count(*) as uses from billing.orders where code_id = %s and user_id = %s and reserves_promo_code"

ORDER = """
insert into billing.orders (order_id, seller_id, product_id, user_id, email, title, term, contents, currency, full_price, total, code_id,
                            reserves_promo_code, expires_at)
values (%s, %s, %s, %s, %s, %s, %s, %s, 'RUB', %s, %s, %s, true, now() + interval '30 minutes') returning number"""

PAYMENT = """
insert into billing.payments (payment_id, order_id, account_id, currency, amount, state, provider_idempotency_key, requested_at)
values (%s, %s, %s, 'RUB', %s, 'requested', %s, now())"""

PAID = "update billing.payments set state = 'succeeded', provider_object_id = %s, succeeded_at = now() where payment_id = %s and state <> 'succeeded'"

LEDGER = """
insert into billing.ledger (transaction_key, account, seller_id, provider, currency, amount, order_id)
values (%(in)s, 'provider', %(seller)s, 'transfer', 'RUB', %(total)s, %(order)s), (%(in)s, 'buyer', %(seller)s, null, 'RUB', -%(total)s, %(order)s),
       (%(out)s, 'buyer', %(seller)s, null, 'RUB', %(total)s, %(order)s), (%(out)s, 'sales', %(seller)s, null, 'RUB', -%(total)s, %(order)s)"""

OPEN = """
with paid as (update billing.orders set state = 'paid', paid_at = now(), begins_at = now() where order_id = %s and state = 'open'
              returning order_id, user_id, contents)
insert into billing.entitlements (order_id, user_id, course_id, since)
select order_id, user_id, (c ->> 'course_id')::bigint, now() from paid, jsonb_array_elements(contents) c"""

EVENTS = "insert into billing.outbox (message_id, type, routing_key, correlation_id, traceparent, body) values %s"


@app.get("/buy")
def buy():
    global connection
    if connection is None:
        connection = psycopg2.connect(os.environ["DATABASE_URL"])
    buyer, order, payment = uuid.uuid4(), uuid.uuid4(), uuid.uuid4()
    with connection, connection.cursor(cursor_factory=psycopg2.extras.RealDictCursor) as db:
        db.execute(PRODUCT, (os.environ["PRODUCT"],))
        product = db.fetchone()
        db.execute(CODE, (product["seller_id"], os.environ["CODE"]))
        code = db.fetchone()
        db.execute(USES, (code["code_id"], buyer))
        if db.fetchone()["uses"] >= code["max_per_person"] or (
            code["max_redemptions"] and code["redemption_count"] >= code["max_redemptions"]
        ):
            return jsonify(error="refused"), 409
        total = product["amount"] * (100 - code["percent"]) // 100
        db.execute(
            ORDER,
            (
                order,
                product["seller_id"],
                os.environ["PRODUCT"],
                buyer,
                "buyer@example.org",
                product["title"],
                product["term"],
                product["contents"],
                product["amount"],
                total,
                code["code_id"],
            ),
        )
        number = db.fetchone()["number"]
        db.execute(
            "update billing.promo_codes set redemption_count = redemption_count + 1 where code_id = %s",
            (code["code_id"],),
        )
        db.execute(PAYMENT, (payment, order, product["account_id"], total, uuid.uuid4()))
    with connection, connection.cursor() as db:
        db.execute(PAID, (str(payment), payment))
        db.execute(
            LEDGER,
            {
                "in": f"payment/{payment}/received",
                "out": f"order/{order}/earned",
                "seller": product["seller_id"],
                "total": total,
                "order": order,
            },
        )
        db.execute(OPEN, (order,))
        psycopg2.extras.execute_values(
            db,
            EVENTS,
            [
                (
                    uuid.uuid4(),
                    kind,
                    f"{kind}.v1",
                    str(order),
                    "",
                    json.dumps({"type": kind, "data": {"order_id": str(order), "user_id": str(buyer)}}),
                )
                for kind in ("entitlement_changed", "notification_requested", "order_paid")
            ],
        )
    return jsonify(order=number)
