"""A worker of the legacy system, through web-gateway. The requests and responses are the examples of that system's
own documentation."""
import json
import re
import urllib.error
import urllib.request

from support.world import Failed

PENDING = """{"success": true, "tasks_sent": [{"task_id": "0b6f…", "post_data": {"url": "https://t.me/school/12", "platform": "telegram"},
  "user_data": {"telegram_id": "7000000001", "username": "vera"}, "package_data": {"name": "Homework reviews", "features": {}}}]}"""
STATUS = """{"status": "completed", "external_task_id": "their_task_77", "response_data": {"reviewed": 1, "note": "well done"}}"""
STATISTICS = "total_users, active_users, total_orders, paid_orders, total_revenue, total_posts, active_posts, completed_posts, packages_count, recent_orders"


def expect(description, actual, expected):
    if actual != expected:
        raise Failed(f"the legacy worker, {description}: {actual!r} instead of {expected!r}")


class LegacyWorker:
    def __init__(self, world, key):
        self.world, self.key = world, key

    def ask(self, method, path, body=None):
        """Returns the status and the text of the response."""
        headers = {"Content-Type": "application/json", **({"Authorization": f"Bearer {self.key}"} if self.key else {})}
        request = urllib.request.Request(self.world.gateway_url + path, body and body.encode(), headers, method=method)
        try:
            response = urllib.request.urlopen(request, timeout=30)
        except urllib.error.HTTPError as rejection:
            response = rejection
        with response:
            return response.status, response.read().decode()

    def read(self, path):
        status, text = self.ask("GET", path)
        expect(path, status, 200)
        return json.loads(text)

    def expect_refusal(self, status, method, path, body=None):
        got, text = self.ask(method, path, body)
        parsed = json.loads(text)
        expect(
            f"{method} {path}",
            (got, list(parsed), parsed.get("success"), bool(parsed.get("error"))),
            (status, ["success", "error"], False, True),
        )


def check_statistics(world, worker):
    numbers = worker.read("/api/stats/admin")
    expect("the names of the statistics", set(numbers), set(STATISTICS.split(", ")))
    ((orders, paid),) = world.sql("select count(*), count(*) filter (where state = 'paid') from billing.orders")
    ((kopecks,),) = world.sql(
        "select sum(total) from billing.orders where state = 'paid' and currency = 'RUB' and granted_free_by is null"
    )
    expect(
        "orders and revenue",
        [numbers[name] for name in ("total_orders", "paid_orders", "total_revenue")],
        [orders, paid, float(kopecks) / 100],
    )
    expect(
        "the last order",
        (len(numbers["recent_orders"]), numbers["recent_orders"][0]["title"]),
        (min(orders, 10), "Homework reviews"),
    )


def check_refusals(world, worker, task):
    put = f"/api/tasks/{task}/status"
    for key in ("cgk_wrong", None):
        LegacyWorker(world, key).expect_refusal(401, "GET", "/api/tasks/pending")
    LegacyWorker(world, "cgk_wrong").expect_refusal(401, "PUT", put, STATUS)
    LegacyWorker(world, "cgk_wrong").expect_refusal(413, "PUT", put, STATUS + " " * 5000)  # before the body is read
    worker.expect_refusal(400, "PUT", put, '{"status": ')
    worker.expect_refusal(409, "PUT", put, '{"status": "failed"}')
    worker.expect_refusal(413, "PUT", put, " " * 140_000)
    worker.expect_refusal(404, "GET", "/api/tasks/nothing")
    worker.expect_refusal(405, "DELETE", put)
    status, text = worker.ask("POST", "/v1/tasks/lease", '{"unknown": 1}')
    expect("an unknown field below /v1", (status, json.loads(text)["error"]), (400, "unknown_field"))


def run_legacy_worker(world, author, product):
    """`product` contains the package "Homework reviews"; the author's first orders were paid in roubles. Stops fulfilment."""
    user = world.gateway("POST", "/v1/users", {"email": "vera@example.org", "locale": "en"})["id"]
    world.sql(
        "update accounts.users set telegram_id = 7000000001, telegram_username = 'vera', telegram_verified_at = now() where id = %s",
        user,
    )
    world.gateway("POST", "/v1/orders", {"email": "vera@example.org", "product_id": product})
    vera = world.visitor("vera@example.org")
    vera.send("/homework", "/homework/", address="https://t.me/school/12")
    page = author.send("/profile/api-keys", "/profile/api-keys", name="older", **{"scope-tasks": "on"})
    worker, probe = LegacyWorker(world, re.search(r"cgk_[A-Za-z0-9_-]{20,}", page)[0]), LegacyWorker(world, None)

    ((task,),) = world.sql("select task_id::text from fulfilment.tasks where user_id = %s", user)
    expect(
        "the list",
        json.dumps(worker.read("/api/tasks/pending?limit=10")),
        json.dumps(json.loads(PENDING.replace("0b6f…", task))),
    )
    for body in ('{"status": "processing", "progress": 0.5, "dry_run": false}', STATUS):
        status, text = worker.ask("PUT", f"/api/tasks/{task}/status", body)
        expect(body, (status, list(json.loads(text).items())[0]), (200, ("success", True)))
    expect(
        "what the buyer reads",
        re.findall(r">\s*(reviewed: 1|note: well done)<", vera.get(f"/homework?task={task}")),
        ["reviewed: 1", "note: well done"],
    )
    expect("the worker's id on the staff's page", "their_task_77" in author.get(f"/admin/homework/tasks/{task}"), True)
    check_statistics(world, worker)
    check_refusals(world, worker, task)
    for caller in (worker, probe):
        expect(
            "the probes",
            (caller.read("/api/bot/status"), caller.read("/health")),
            ({"status": "running"}, {"status": "healthy"}),
        )

    world.stop("fulfilment")
    for path in ("/api/bot/status", "/health", "/api/tasks/pending"):
        worker.expect_refusal(503, "GET", path)
    responses = (worker.ask("GET", "/api/stats/admin") for _ in range(3000))
    expect(
        "the refusal at the key's limit",
        list(json.loads(next((text for status, text in responses if status == 429), "{}"))),
        ["success", "error"],
    )
