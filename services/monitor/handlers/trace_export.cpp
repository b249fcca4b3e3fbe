#include "handlers/trace_export.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/log/log.hpp"
#include "storage/unlock_traces.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace coursegate::monitor {
namespace {

constexpr int max_traces = 100;
constexpr int internal_kind = 1; // SPAN_KIND_INTERNAL
constexpr int client_kind = 3;   // SPAN_KIND_CLIENT

nlohmann::json span_attribute(const char* key, const nlohmann::json& value)
{
    return {{"key", key}, {"value", value}};
}

// One trace. Its ids derive from the grant's id, so the same pass always gets the same ids.
class trace
{
public:
    explicit trace(const unlock_trace& pass) : pass_(pass)
    {
        for (const char c : base::to_string(pass.grant_id))
            if (c != '-')
                id_ += c;
    }

    nlohmann::json span_json(
        int number, const char* name, int kind, base::time_point from, base::time_point to) const
    {
        const auto nanoseconds = [](base::time_point t) {
            return std::to_string(std::chrono::nanoseconds(t.time_since_epoch()).count());
        };
        nlohmann::json out{{"traceId", id_}, {"spanId", span_id(number)}, {"name", name}, {"kind", kind},
            {"startTimeUnixNano", nanoseconds(from)}, {"endTimeUnixNano", nanoseconds(std::max(from, to))},
            {"attributes",
                {span_attribute("coursegate.course_id", {{"intValue", std::to_string(pass_.course_id)}}),
                    span_attribute(
                        "coursegate.lesson_id", {{"intValue", std::to_string(pass_.lesson_id)}})}}};
        if (number > 0)
            out["parentSpanId"] = span_id(0);
        return out;
    }

private:
    std::string span_id(int number) const { return id_.substr(17) + std::to_string(number + 1); }

    const unlock_trace& pass_;
    std::string id_;
};

nlohmann::json traces_json(const std::vector<unlock_trace>& all)
{
    std::map<std::string, nlohmann::json> spans; // by the service that runs the stage
    for (const auto& pass : all) {
        const trace pass_trace(pass);
        const auto requested_at = pass.requested_at.value_or(pass.confirmed_at);
        spans["coursegate"].push_back(pass_trace.span_json(0, "unlock video for passed lesson", internal_kind,
            pass.latest_passed_at, pass.notified_at.value_or(pass.confirmed_at)));
        spans["stepik-sync"].push_back(pass_trace.span_json(
            1, "detect passed lesson on Stepik", internal_kind, pass.latest_passed_at, pass.seen_at));
        spans["boomstream-grant"].push_back(
            pass_trace.span_json(2, "evaluate access rules", internal_kind, pass.seen_at, requested_at));
        if (pass.requested_at)
            spans["boomstream-grant"].push_back(pass_trace.span_json(
                3, "ask Boomstream", client_kind, *pass.requested_at, pass.confirmed_at));
        if (pass.notified_at)
            spans["telegram-bot"].push_back(pass_trace.span_json(
                4, "notify student", internal_kind, pass.confirmed_at, *pass.notified_at));
    }
    auto resources = nlohmann::json::array();
    for (auto& [service, list] : spans) {
        nlohmann::json resource;
        resource["resource"]["attributes"] =
            nlohmann::json::array({span_attribute("service.name", {{"stringValue", service}})});
        resource["scopeSpans"] =
            nlohmann::json::array({{{"scope", {{"name", "coursegate.monitor"}}}, {"spans", list}}});
        resources.push_back(std::move(resource));
    }
    return {{"resourceSpans", resources}};
}

} // namespace

std::optional<http::headers> parse_collector_headers(std::string_view list)
{
    http::headers out;
    while (!list.empty()) {
        const auto header = list.substr(0, list.find(','));
        list.remove_prefix(std::min(list.size(), header.size() + 1));
        const auto equals = header.find('=');
        const auto name = base::trimmed(header.substr(0, equals));
        if (equals == header.npos || name.empty() || name.find_first_of(" :\"'") != name.npos)
            return std::nullopt;
        const std::string value(base::trimmed(header.substr(equals + 1)));
        out.set(std::string(name), base::percent_decode(value).value_or(value));
    }
    return out;
}

async::task<bool> export_traces(db::pool& db, http::client& web, const collector& destination)
{
    const auto all =
        co_await db.read_once([](db::transaction& tx) { return list_unexported_traces(tx, max_traces); });
    if (all.empty())
        co_return false;
    http::client_request request;
    request.destination = http::destination::internal;
    request.method = "POST";
    request.url = destination.url + "/v1/traces";
    request.body = traces_json(all).dump();
    request.headers = parse_collector_headers(destination.headers.expose()).value();
    request.headers.set("Content-Type", "application/json");
    const auto response = co_await web.send(request);
    const int status = response.has_value() ? response->status : 0;
    if (status == 0 || status == 429 || status >= 500)
        co_return false; // the collector is down or busy: send them again later
    if (status >= 300)
        log::warning(
            "could not export traces to the collector", {{"status", status}, {"traces", all.size()}});
    co_await db.transact([&](db::transaction& tx) { mark_traces_exported(tx, all); });
    co_return all.size() == static_cast<std::size_t>(max_traces);
}

} // namespace coursegate::monitor
