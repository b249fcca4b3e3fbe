// Control API: the log of calls and their effects.
#include "domain/boomstream/moscow_time.hpp"
#include "handlers/control/request_helpers.hpp"
#include "handlers/control/routes.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

http::response show_counters(world& state, const http::request&)
{
    auto calls = json::array();
    for (const auto& [key, tally] : state.calls.counts())
        calls.push_back(json{{"target", base::name_of(key.target)}, {"path", key.path},
            {"status", key.status}, {"fault", key.fault}, {"calls", tally.calls}, {"failed", tally.failed}});
    json total, load;
    for (const auto& [service, word] : base::enumerators<target>) {
        const std::string name(word);
        const auto& traffic = state.calls.load_of(service);
        total[name] = state.calls.total_calls(service);
        load[name] = json{{"in_flight", traffic.in_flight}, {"peak_in_flight", traffic.peak_in_flight},
            {"peak_per_second", traffic.peak_per_second}};
    }
    return control_response(json{{"total", total}, {"load", load}, {"calls", calls}});
}

http::response clear_counters(world& state, const http::request& request)
{
    state.calls.clear();
    return show_counters(state, request);
}

http::response list_recent_calls(world& state, const http::request& request)
{
    const auto limit = static_cast<std::size_t>(query_number(request, "limit").value_or(50));
    auto out = json::array();
    for (const auto& call : state.calls.recent()) {
        if (out.size() >= limit)
            break;
        out.push_back(json{{"at", base::to_iso8601(call.at)}, {"target", base::name_of(call.target)},
            {"method", call.method}, {"path", call.path}, {"detail", call.detail}, {"status", call.status},
            {"failed", call.failed}, {"fault", call.fault}, {"ms", static_cast<double>(call.micros) / 1000}});
    }
    return control_response(json{{"calls", out}});
}

http::response show_buyer_ledger(world& state, const http::request& request)
{
    const auto subscription_filter = request.query.get("subscription");
    auto buyers = json::array();
    for (const auto& project : state.projects())
        for (const auto& subscription : project->subscriptions()) {
            if (subscription_filter && subscription.code != *subscription_filter)
                continue;
            for (const auto& buyer : subscription.buyers)
                buyers.push_back(json{{"project", project->name()}, {"subscription", subscription.code},
                    {"hash", buyer.hash}, {"email", buyer.email}, {"name", buyer.name},
                    {"media", buyer.media}, {"live", buyer.live},
                    {"end", format_moscow_time(buyer.expires_at)},
                    {"end_utc", time_or_null(buyer.expires_at)}, {"recovery", buyer.recovery},
                    {"devices", buyer.devices.size()}, {"created", buyer.created},
                    {"refreshed", buyer.refreshed}, {"updated", buyer.updated}, {"deleted", buyer.deleted},
                    {"mails", buyer.emails_sent}, {"bought_at", base::to_iso8601(buyer.bought_at)},
                    {"updated_at", base::to_iso8601(buyer.updated_at)}});
        }
    auto passed = json::array();
    for (const auto& classroom : state.classrooms())
        for (const auto& p : classroom->grades.passes()) {
            auto line = json_of(p);
            line["course"] = classroom->course.id;
            passed.push_back(std::move(line));
        }
    return control_response(json{{"buyers", buyers}, {"passes", passed}});
}

} // namespace

std::vector<http::route> call_log_routes(world& state)
{
    static const std::vector<control_route> all{
        {"GET", "counters", show_counters},
        {"DELETE", "counters", clear_counters},
        {"GET", "calls", list_recent_calls},
        {"GET", "ledger", show_buyer_ledger},
    };
    return control_routes(state, all);
}

} // namespace coursegate::sandbox
