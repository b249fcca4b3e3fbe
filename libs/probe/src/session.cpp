#include "session.hpp"

#include "allowlist.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

namespace coursegate::probe {

session::session(async::executor ex, settings options)
    : configuration(std::move(options)), web(std::move(ex), with_call_recording(configuration.web))
{
    for (const auto& value : {configuration.client_id, configuration.client_secret.expose(),
             configuration.api_key.expose(), configuration.subscription, configuration.student_email,
             configuration.sign_in_client_id, configuration.sign_in_client_secret.expose()})
        redactor_.mark_private(value);
    for (const auto& video : configuration.videos)
        redactor_.mark_private(video);
}

http::client_settings session::with_call_recording(http::client_settings options)
{
    options.circuit_after = std::numeric_limits<int>::max(); // an open circuit would prevent the clean-up
    options.on_finished = [this](const http::finished_call& call) {
        calls_.push_back(redactor_.describe_redacted(call));
        calls_.back()["call"] = calls_.size();
    };
    return options;
}

void session::record_verdict(std::string_view id, verdict outcome, std::string detail, source from)
{
    observations_.push_back({id, outcome, std::move(detail), from});
}

void session::skip_assumptions(std::initializer_list<std::string_view> ids, const std::string& detail)
{
    for (const auto id : ids)
        record_verdict(id, verdict::not_tested, detail);
}

bool session::record_expectation(std::string_view id, bool condition, std::string detail, source from)
{
    record_verdict(id, condition ? verdict::holds : verdict::fails, condition ? "" : std::move(detail), from);
    return condition;
}

std::string session::describe_last_call() const
{
    const auto& call = calls_.back();
    const int status = call["status"];
    auto outcome = status == 0 ? "no response" : fmt::format("HTTP {}", status);
    for (const auto& member : call["response"].items())
        if (is_message_field(member.key()) && member.value().is_string())
            outcome += ", " + member.value().dump();
    if (outcome == "HTTP 200")
        outcome += ", but with unexpected content";
    return fmt::format(
        "Call {}, {} {}: {}.", calls_.size(), call.value("method", ""), call.value("path", ""), outcome);
}

int session::last_list_length(const std::string& field) const
{
    const nlohmann::json::json_pointer length("/response/" + field + "/<length>");
    return calls_.back().value(length, 0);
}

bool session::last_list_lacks(const std::string& list, const std::string& field) const
{
    const nlohmann::json::json_pointer first("/response/" + list + "/<first>/0");
    return calls_.back().contains(first) && !calls_.back().at(first).contains(field);
}

bool session::was_rate_limited() const
{
    return std::any_of(calls_.begin(), calls_.end(), [](const auto& call) { return call["status"] == 429; });
}

bool session::is_unavailable() const
{
    const int status = calls_.back()["status"];
    return status == 0 || status == 408 || status == 429 || status >= 500;
}

void session::stop_if_unavailable(std::string_view id)
{
    if (!is_unavailable())
        return;
    record_verdict(id, verdict::interrupted, describe_last_call());
    throw interruption("An earlier call got no usable response.");
}

void session::record_failed_call(std::string_view id)
{
    stop_if_unavailable(id);
    record_verdict(id, verdict::fails, describe_last_call());
}

bool session::has_blocker(char service) const
{
    return std::ranges::any_of(assumptions(), [&](const auto& a) {
        return a.is_required && a.id.front() == service && conclusion(a.id).found == verdict::fails;
    });
}

void session::record_key_check(std::string_view id, bool is_accepted)
{
    if (is_accepted)
        record_verdict(id, verdict::holds);
    else
        record_failed_call(id);
}

void session::record_interruption(char service, const interruption& interrupted)
{
    for (const auto& a : assumptions())
        if (a.id.front() == service && std::ranges::count(observations_, a.id, &observation::id) == 0)
            record_verdict(a.id, verdict::interrupted, interrupted.what());
}

void session::stop_if_cancelled() const
{
    if (configuration.is_cancelled())
        throw interruption("The run was cancelled.");
}

std::string session::ask_user(const std::string& question) const
{
    stop_if_cancelled();
    const auto reply = configuration.ask(question);
    stop_if_cancelled();
    return std::string(base::trimmed(reply));
}

bool session::confirm(const std::string& question) const
{
    for (;;) {
        const auto reply = base::to_lower(ask_user(question + " (yes/no)"));
        if (reply == "y" || reply == "yes" || reply == "n" || reply == "no")
            return reply.front() == 'y';
    }
}

session::observation session::conclusion(std::string_view id) const
{
    const bool has_person = std::ranges::any_of(
        observations_, [&](const auto& o) { return o.id == id && o.from == source::person; });
    observation out{id};
    for (const auto& observed : observations_) {
        if (observed.id != id || (has_person && observed.from == source::player_config))
            continue;
        if (observed.found > out.found || (observed.found == out.found && out.detail.empty()))
            out = observed;
    }
    if (out.found == verdict::not_tested && out.detail.empty())
        out.detail = "Depends on another check that failed.";
    return out;
}

result session::finish() const
{
    result out;
    nlohmann::json report;
    report["about"] = {{"program", "Coursegate"}, {"version", COURSEGATE_VERSION}};
    for (const auto& assumed : assumptions()) {
        const auto observed = conclusion(assumed.id);
        out.summary.verdicts.emplace(assumed.id, observed.found);
        out.details.emplace(assumed.id, observed.detail);
        report["assumptions"].push_back({{"id", assumed.id}, {"claim", assumed.claim},
            {"verdict", to_string(observed.found)}, {"detail", observed.detail}});
    }
    report["calls"] = calls_;
    out.report = report.dump(1) + "\n";
    return out;
}

} // namespace coursegate::probe
