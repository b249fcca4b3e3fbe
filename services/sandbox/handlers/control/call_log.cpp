// Control API: the log of calls and their effects.
#include "domain/boomstream/moscow_time.hpp"
#include "handlers/control/request_helpers.hpp"
#include "handlers/control/routes.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

http::response show_counters(world& w, const http::request&)
{
    auto calls = json::array();
    for (const auto& [key, tally] : w.calls.counts())
        calls.push_back(json{{"target", base::name_of(key.target)}, {"path", key.path},
            {"status", key.status}, {"fault", key.fault}, {"calls", tally.calls}, {"failed", tally.failed}});
    json total, load;
    for (const auto& [t, word] : base::enumerators<target>) {
        const std::string name(word);
        const auto& l = w.calls.load_of(t);
        total[name] = w.calls.total_calls(t);
        load[name] = json{{"in_flight", l.in_flight}, {"most_in_flight", l.peak_in_flight},
            {"most_per_second", l.peak_per_second}};
    }
    return control_response(json{{"total", total}, {"load", load}, {"calls", calls}});
}

http::response clear_counters(world& w, const http::request& r)
{
    w.calls.clear();
    return show_counters(w, r);
}

http::response list_recent_calls(world& w, const http::request& r)
{
    const auto limit = static_cast<std::size_t>(query_number(r, "limit").value_or(50));
    auto out = json::array();
    for (const auto& c : w.calls.recent()) {
        if (out.size() >= limit)
            break;
        out.push_back(json{{"at", base::to_iso8601(c.at)}, {"target", base::name_of(c.target)},
            {"method", c.method}, {"path", c.path}, {"detail", c.detail}, {"status", c.status},
            {"failed", c.failed}, {"fault", c.fault}, {"ms", static_cast<double>(c.micros) / 1000}});
    }
    return control_response(json{{"calls", out}});
}

http::response show_buyer_ledger(world& w, const http::request& r)
{
    const auto only = r.query.get("subscription");
    auto buyers = json::array();
    for (const auto& p : w.projects())
        for (const auto& s : p->subscriptions()) {
            if (only && s.code != *only)
                continue;
            for (const auto& b : s.buyers)
                buyers.push_back(json{{"project", p->name()}, {"subscription", s.code}, {"hash", b.hash},
                    {"email", b.email}, {"name", b.name}, {"media", b.media}, {"live", b.live},
                    {"end", format_moscow_time(b.expires_at)}, {"end_utc", time_or_null(b.expires_at)},
                    {"recovery", b.recovery}, {"devices", b.devices.size()}, {"created", b.created},
                    {"refreshed", b.refreshed}, {"updated", b.updated}, {"deleted", b.deleted},
                    {"mails", b.emails_sent}, {"bought_at", base::to_iso8601(b.bought_at)},
                    {"updated_at", base::to_iso8601(b.updated_at)}});
        }
    auto passed = json::array();
    for (const auto& c : w.classrooms())
        for (const auto& p : c->grades.passes()) {
            auto line = json_of(p);
            line["course"] = c->course.id;
            passed.push_back(std::move(line));
        }
    return control_response(json{{"buyers", buyers}, {"passes", passed}});
}

} // namespace

std::vector<http::route> call_log_routes(world& w)
{
    static const std::vector<control_route> all{
        {"GET", "counters", show_counters},
        {"DELETE", "counters", clear_counters},
        {"GET", "calls", list_recent_calls},
        {"GET", "ledger", show_buyer_ledger},
    };
    return control_routes(w, all);
}

} // namespace coursegate::sandbox
