// trace: follows one passed lesson across all daemons, from Stepik to the student's phone.
#include "commands/api_command.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/courses/states.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <optional>

namespace coursegate::ctl {
namespace {

struct trace_step
{
    base::time_point at{};
    std::string daemon;
    std::string description;
};

std::optional<base::time_point> timestamp_field(const nlohmann::json& object, const char* name)
{
    const auto found = object.find(name);
    if (found == object.end() || !found->is_string())
        return std::nullopt;
    const auto parsed = base::parse_iso8601(found->get_ref<const std::string&>());
    return parsed.has_value() ? std::optional(*parsed) : std::nullopt;
}

std::string format_time_of_day(base::time_point time)
{
    const auto ms =
        std::chrono::duration_cast<std::chrono::milliseconds>(time.time_since_epoch()).count() % 1000;
    return fmt::format("{:%H:%M:%S}.{:03}", fmt::gmtime(std::chrono::system_clock::to_time_t(time)), ms);
}

// Whether the entry matches --course and --lesson, as far as they are given.
bool matches_filter(const arguments& args, const nlohmann::json& record)
{
    return (!args.has("--course") || record["course_id"] == args.number("--course", 0, 1)) &&
           (!args.has("--lesson") || record["lesson_id"] == args.number("--lesson", 0, 1));
}

bool awaits_boomstream(courses::grant_state state)
{
    switch (state) {
    case courses::grant_state::pending:
    case courses::grant_state::requested:
    case courses::grant_state::failed:
        return true;
    case courses::grant_state::confirmed:
    case courses::grant_state::revoked:
        break;
    }
    return false;
}

std::vector<trace_step> build_trace_steps(const nlohmann::json& grant, const nlohmann::json& events)
{
    std::vector<trace_step> out;
    const auto add = [&](const char* clock, const char* daemon, std::string description) {
        if (const auto at = timestamp_field(grant, clock))
            out.push_back({*at, daemon, std::move(description)});
    };
    add("earliest_passed_at", "stepik-sync", "synced progress: not passed yet");
    add("seen_at", "stepik-sync", "synced progress: lesson passed");
    add("queued_at", "boomstream-grant",
        "decided to unlock the video: " + grant.value("cause", std::string()));
    add("requested_at", "boomstream-grant", "sent request to Boomstream");
    add("confirmed_at", "boomstream-grant", "Boomstream confirmed: video unlocked");
    const auto text = [&](const char* name) {
        const auto found = grant.find(name);
        return found != grant.end() && found->is_string() ? found->get<std::string>() : std::string();
    };
    add("revoked_at", "boomstream-grant",
        "access revoked by " + text("revoked_by") + ": " + text("revoke_reason"));
    if (!grant.empty() &&
        awaits_boomstream(*base::find_enum_or_fallback<courses::grant_state>(text("state"))))
        out.push_back({base::now(), "boomstream-grant",
            text("provider_reason").empty() ? "waiting for Boomstream"
                                            : text("state") + ": " + text("provider_reason")});
    for (const auto& event : events) {
        const auto action = event.value("action", std::string()),
                   reason = event.value("reason", std::string());
        const bool is_notification = action == "notification_sent";
        if (const auto at = timestamp_field(event, "at"))
            out.push_back({*at, is_notification ? "telegram-bot" : "web-gateway",
                is_notification  ? "notified the student"
                : reason.empty() ? "received " + action
                                 : "received " + action + ": " + reason});
    }
    std::stable_sort(
        out.begin(), out.end(), [](const trace_step& a, const trace_step& b) { return a.at < b.at; });
    return out;
}

} // namespace

int run_trace(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {"--course", "--lesson"}, {"--json"}};
    if (args.positional().size() != 1)
        throw usage_error("expected an email address, a user ID or part of a name");
    const auto gateway = env.url("GATEWAY_URL", "URL of the gateway API");
    const auto token = env.secret("GATEWAY_TOKEN", "token for the gateway API");
    env.throw_if_errors();
    json_api api{gateway, token};
    const auto user = resolve_user(api, args.positional()[0], match_mode::partial);
    auto events = api.get("/v1/users/" + user + "/timeline?limit=200")["timeline"];
    const auto last = std::find_if(events.begin(), events.end(),
        [&](const nlohmann::json& e) { return e["action"] == "lesson_passed" && matches_filter(args, e); });
    const auto pass = last == events.end() ? nlohmann::json() : *last;
    auto path = "/v1/grants?limit=1&user=" + user;
    for (const std::string name : {"course", "lesson"})
        if (!pass.is_null())
            path += fmt::format("&{}={}", name, pass[name + "_id"].dump());
        else if (args.has("--" + name))
            path += fmt::format("&{}={}", name, args.number("--" + name, 0, 1));
    const auto found = api.get(path)["grants"];
    const auto grant = found.empty() ? nlohmann::json::object() : found.front();
    const auto& subject = pass.is_null() ? grant : pass;
    if (subject.empty()) {
        fmt::print(stderr, "no matching passed lesson or grant; run `coursegate-ctl why` for details\n");
        return 1;
    }
    const auto is_same_lesson = [&](const nlohmann::json& record) {
        return record["course_id"] == subject["course_id"] && record["lesson_id"] == subject["lesson_id"];
    };
    // One notification may cover several lessons, and names none.
    const auto confirmed = timestamp_field(grant, "confirmed_at");
    events.erase(std::remove_if(events.begin(), events.end(),
                     [&](const nlohmann::json& event) {
                         const bool is_notification = event["action"] == "notification_sent" && confirmed &&
                                                      timestamp_field(event, "at") >= confirmed &&
                                                      event["course_id"] == subject["course_id"];
                         return !is_same_lesson(event) && !is_notification;
                     }),
        events.end());
    if (args.has("--json")) {
        fmt::print("{}\n",
            nlohmann::json{{"grant", grant.empty() ? nlohmann::json() : grant}, {"events", events}}.dump(2));
        return 0;
    }
    auto steps = build_trace_steps(grant, events);
    if (grant.empty())
        steps.push_back(
            {base::now(), "boomstream-grant", "no grant yet; run `coursegate-ctl why` for details"});
    const auto from = steps.front().at;
    fmt::print("{}, lesson {} of course {}, {:%Y-%m-%d} UTC\n", args.positional()[0],
        subject["lesson_id"].dump(), subject["course_id"].dump(),
        fmt::gmtime(std::chrono::system_clock::to_time_t(from)));
    for (const auto& s : steps)
        fmt::print("{}  {:>+9} ms  {:<16}  {}\n", format_time_of_day(s.at),
            std::chrono::duration_cast<std::chrono::milliseconds>(s.at - from).count(), s.daemon,
            s.description);
    return 0;
}

} // namespace coursegate::ctl
