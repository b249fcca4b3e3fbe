"""Units and tasks as a good Flask developer would write them: the units of today are counted, then a task is inserted, and a lock on the
buyer's row makes that correct; workers skip what others have locked. tests/bench/tasks runs it under gunicorn."""
import datetime
import itertools
import json
import os
import uuid
import zoneinfo

import psycopg2
import psycopg2.extras
from flask import Flask, jsonify

app = Flask(__name__)
psycopg2.extras.register_uuid()
connection, buyers = None, itertools.count(os.getpid())

BUYER = """
insert into fulfilment.quota_days as d (user_id, package_id) values (%s, %s)
on conflict (user_id, package_id) do update set day = d.day returning day"""

BOUGHT = """
select g.order_id, p.submissions_per_day, p.title, p.course_id from billing.v_bought_goods g join fulfilment.packages p on p.package_id = g.item_id
 where g.user_id = %s and g.item_id = %s and g.since <= now() and coalesce(g.until > now(), true)"""

USED = "select count(*) as used from fulfilment.tasks where order_id = %s and package_id = %s and day = %s and state <> 'cancelled'"

TASK = """
insert into fulfilment.tasks (task_id, package_id, order_id, user_id, day) values (%s, %s, %s, %s, %s) returning number"""

DAY = "update fulfilment.quota_days set day = %s, ends_at = now() + interval '1 day' where user_id = %s and package_id = %s"

LEASE = """
update fulfilment.tasks t set state = 'leased', token = nextval('fulfilment.lease_tokens'), worker_id = %s, leased_at = now(),
  leased_until = now() + make_interval(secs => p.lease_seconds), is_started = true
from fulfilment.packages p where p.package_id = t.package_id and t.task_id = (
  select task_id from fulfilment.tasks where state = 'waiting' and package_id = %s and available_at <= now()
  order by available_at limit 1 for update skip locked)
returning t.task_id, t.number, t.token, t.user_id, p.title, p.course_id"""

LOCK = "select state, token, leased_at from fulfilment.tasks where task_id = %s for update"

DONE = "update fulfilment.tasks set state = 'done', ended_at = now(), is_started = false where task_id = %s"

RESULT = """
insert into fulfilment.lease_results (token, task_id, worker_id, leased_at, ended_at, outcome, result) values (%s, %s, %s, %s, now(), 'done', %s)"""

EVENTS = "insert into fulfilment.outbox (message_id, type, routing_key, correlation_id, traceparent, body) values %s"


def publish_events(db, task, *kinds):
    psycopg2.extras.execute_values(
        db,
        EVENTS,
        [
            (
                uuid.uuid4(),
                kind,
                f"{kind}.v1",
                str(task["task_id"]),
                "",
                json.dumps({"type": kind, "data": {"task_id": str(task["task_id"]), "title": task["title"]}}),
            )
            for kind in kinds
        ],
    )


def database():
    global connection
    if connection is None:
        connection = psycopg2.connect(os.environ["DATABASE_URL"])
    return connection


@app.get("/unit")
def use_unit():
    package, task = uuid.UUID(os.environ["PACKAGE"]), uuid.uuid4()
    buyer = uuid.UUID(int=1 + next(buyers) * 7919 % int(os.environ["BUYERS"]))
    today = datetime.datetime.now(zoneinfo.ZoneInfo("Europe/Berlin")).date()
    with database() as transaction, transaction.cursor(cursor_factory=psycopg2.extras.RealDictCursor) as db:
        db.execute(BUYER, (buyer, package))
        day = db.fetchone()["day"]
        db.execute(BOUGHT, (buyer, package))
        bought = db.fetchone()
        db.execute(USED, (bought["order_id"], package, today))
        if db.fetchone()["used"] >= bought["submissions_per_day"]:
            return jsonify(error="refused"), 409
        db.execute(TASK, (task, package, bought["order_id"], buyer, today))
        number = db.fetchone()["number"]
        if day != today:
            db.execute(DAY, (today, buyer, package))
        publish_events(db, {"task_id": task, "title": bought["title"]}, "homework_submitted")
    return jsonify(task=number)


@app.get("/work")
def complete_task():
    worker = uuid.UUID(int=os.getpid())
    with database() as transaction, transaction.cursor(cursor_factory=psycopg2.extras.RealDictCursor) as db:
        db.execute(LEASE, (worker, uuid.UUID(os.environ["PACKAGE"])))
        task = db.fetchone()
    if not task:
        return jsonify(error="refused"), 409
    with database() as transaction, transaction.cursor(cursor_factory=psycopg2.extras.RealDictCursor) as db:
        db.execute(LOCK, (task["task_id"],))
        found = db.fetchone()
        if found["state"] != "leased" or found["token"] != task["token"]:
            return jsonify(error="lost"), 409
        db.execute(DONE, (task["task_id"],))
        db.execute(RESULT, (task["token"], task["task_id"], worker, found["leased_at"], "Done."))
        publish_events(db, task, "task_completed", "notification_requested")
    return jsonify(task=task["number"])
