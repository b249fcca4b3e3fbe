// What the workers of an older system know: they ask for a list, and write a status. They know of no lease; one is kept for them, by
// their key. Whoever asks for the list has what stands in it for as long as a lease is; the others get other tasks.
//
// Temporary until 2027-12-31: by then those workers use /v1. The routes below /api in slice.json go with it.
#include "domain/text_lines.hpp"
#include "handlers/api/shapes.hpp"
#include "handlers/context.hpp"

#include "coursegate/site/input.hpp"
#include "coursegate/site/refused.hpp"

namespace coursegate::fulfilment {
namespace {

using older_outcome = async::task<http::response>;

std::string older_status(const task& t)
{
    switch (t.state) {
    case task_state::waiting:
        return "created";
    case task_state::leased:
        return t.begun ? "processing" : "sent";
    case task_state::done:
        return "completed";
    case task_state::failed:
        return "failed";
    case task_state::cancelled:
        break;
    }
    return "cancelled";
}

nlohmann::json older_json(const task& t)
{
    return {{"id", base::to_string(t.task_id)}, {"status", older_status(t)}, {"package", t.title},
        {"category", t.category}, {"link", t.address}, {"comment", t.words}, {"fields", t.fields},
        {"created_at", base::to_iso8601(t.created_at)}};
}

older_outcome pending_route(const context& d, http::request& request, const visitor& who)
{
    site::query_reader query(request);
    const auto limit = query.limit(10, 50);
    query.finish();
    wanted_work what;
    what.courses = courses_to_work_in(who);
    task_filter had;
    had.state = task_state::leased;
    had.worker_id = worker_of(who).worker_id;
    auto body = [&](db::transaction& tx) { return tasks(tx, site::rights_of(who), had, limit); };
    const auto leased = co_await d.db.read_once(body);
    auto rows = nlohmann::json::array();
    for (auto t = leased.rbegin(); t != leased.rend(); ++t)
        if (!t->begun) // the task was in the last response, which may have been lost
            rows.push_back(older_json(*t));
    if (const auto more = limit - static_cast<int>(rows.size()); more > 0) {
        const lease_wish wish{worker_of(who), more, false};
        const auto given = co_await d.work.lease(what, wish, std::chrono::seconds(0));
        for (const auto& t : given)
            rows.push_back(older_json(t));
    }
    co_return http::response::json(200, {{"tasks", rows}});
}

older_outcome status_route(const context& d, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    site::body_reader body(request);
    const auto status = body.text("status");
    auto said = body.optional_text("result");
    if (const auto reason = body.optional_text("reason"))
        said = reason;
    body.finish();
    auto r = report_by(who, request, id);
    if (status == "processing")
        r.word = lease_word::extended;
    else if (status == "completed")
        r.word = lease_word::done;
    else if (status == "failed")
        r.word = lease_word::failed;
    else if (status != "sent" && status != "cancelled")
        throw site::invalid("status", "The status is one of sent, processing, completed, failed, cancelled.");
    r.said = written_text(said.value_or(""), "result", longest_result);

    const auto may = site::rights_of(who);
    auto look = [&](db::transaction& tx) { return task_seen_by(tx, may, id); };
    const auto before = co_await d.db.read_once(look);
    if (status == "cancelled") {
        auto cancel = [&](db::transaction& tx) {
            cancel_task(tx, r.by, may, id, r.said.empty() ? "cancelled by a worker" : r.said);
        };
        if (before.state != task_state::cancelled)
            co_await d.db.transact(cancel);
    }
    else if (status != "sent") {
        r.token = before.worker_id == r.worker_id ? before.token : 0;
        const auto answer = co_await d.work.report(r);
        must_be_accepted(answer);
    }
    const auto now = co_await d.db.read_once(look);
    co_return http::response::json(200, older_json(now));
}

older_outcome stats_route(const context& d, http::request& request, const visitor& who)
{
    site::query_reader(request).finish();
    auto body = [&](db::transaction& tx) { return counts(tx, site::rights_of(who), base::time_point()); };
    const auto c = co_await d.db.read_once(body);
    co_return http::response::json(200,
        {{"total", c.all()}, {"created", c.waiting}, {"sent", c.leased - c.begun}, {"processing", c.begun},
            {"completed", c.done}, {"failed", c.failed}, {"cancelled", c.cancelled}});
}

} // namespace

std::vector<site::inner_route> older_api(const context& d)
{
    const auto by = site::with_context(d);
    return {
        {"GET", "/api/tasks/pending", by(pending_route)},
        {"PUT", "/api/tasks/{id}/status", by(status_route)},
        {"GET", "/api/stats/admin", by(stats_route)},
    };
}

} // namespace coursegate::fulfilment
