// why: why a lesson is open or locked for a student, on one screen. --json prints the gateway's whole response.
#include "commands/api_command.hpp"

#include "coursegate/base/encoding.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::ctl {
namespace {

constexpr std::size_t max_timeline_entries = 10;

// Empty if there is no text at `pointer`.
std::string text_at(const nlohmann::json& from, const char* pointer)
{
    const nlohmann::json::json_pointer location(pointer);
    return from.contains(location) && from[location].is_string() ? from[location].get<std::string>()
                                                                 : std::string();
}

// Pairs of a time in ISO 8601 and what happened then, the earliest first.
std::vector<std::pair<std::string, std::string>> build_timeline(const nlohmann::json& trail)
{
    std::vector<std::pair<std::string, std::string>> out;
    const auto add = [&](const nlohmann::json& from, const char* pointer, std::string description) {
        if (auto time = text_at(from, pointer); !time.empty())
            out.emplace_back(std::move(time), std::move(description));
    };
    add(trail, "/progress/date_joined", "enrolled in the course on Stepik");
    add(trail, "/progress/left_at", "left the course on Stepik");
    add(trail, "/entitlement/since", "received an entitlement: " + text_at(trail, "/entitlement/cause"));
    add(trail, "/progress/latest_passed_at", "passed the lesson by this time");
    add(trail, "/stepik/last_read_at", "last Stepik sync");
    add(trail, "/decision/decided_at", "decided: " + text_at(trail, "/decision/detail"));
    for (const auto& grant : trail["grants"]) {
        const auto subscription_suffix = " (" + text_at(grant, "/subscription_code") + ")";
        add(grant, "/requested_at", "request sent to Boomstream" + subscription_suffix);
        add(grant, "/confirmed_at", "video unlocked" + subscription_suffix);
        add(grant, "/revoked_at", "video locked" + subscription_suffix);
        add(grant, "/next_attempt_at", "next retry" + subscription_suffix);
    }
    std::ranges::stable_sort(out, {}, [](const auto& moment) { return moment.first; });
    return out;
}

void print_access_explanation(const nlohmann::json& explanation)
{
    fmt::print("{}\n  {}\n  {}\n", explanation.value("open", false) ? "OPEN" : "LOCKED",
        text_at(explanation, "/student/sentence"), text_at(explanation, "/student/action"));
    for (const auto* problems : {"course_problems", "provider_problems"})
        for (const auto& problem : explanation["ops"][problems])
            fmt::print("  ! {}\n", problem.get<std::string>());
    const auto& trail = explanation["trail"];
    for (const auto& grant : trail["grants"])
        if (const auto reason = text_at(grant, "/provider_reason"); !reason.empty())
            fmt::print("  ! Boomstream: {}\n", reason);
    fmt::print("\n{} of {} steps solved\n", trail["progress"].value("steps_passed", 0),
        trail["progress"].value("steps_total", 0));
    const auto moments = build_timeline(trail);
    for (auto i = moments.size() - std::min(moments.size(), max_timeline_entries); i < moments.size(); ++i) {
        const auto& [time, description] = moments[i];
        fmt::print("{} {} UTC  {}\n", time.substr(0, 10), time.substr(11, 8), description);
    }
    fmt::print("\nUse --json for details: rule, steps, videos, events\n");
}

} // namespace

int run_explain_access(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {"--course", "--lang"}, {"--json"}};
    if (args.positional().size() != 2)
        throw usage_error("expected a user (email, ID or part of a name) and a lesson ID");
    const auto gateway = env.url("GATEWAY_URL", "URL of the gateway API");
    const auto token = env.secret("GATEWAY_TOKEN", "token for the gateway API");
    env.throw_if_errors();
    json_api api{gateway, token};
    auto path = fmt::format("/v1/access-explanation?user={}&lesson={}&lang={}",
        resolve_user(api, args.positional()[0], match_mode::partial),
        base::percent_encode(args.positional()[1]), base::percent_encode(args.value("--lang", "en")));
    if (args.has("--course"))
        path += fmt::format("&course={}", args.number("--course", 0));
    const auto explanation = api.get(path);
    if (args.has("--json"))
        fmt::print("{}\n", explanation.dump(2));
    else
        print_access_explanation(explanation);
    return 0;
}

} // namespace coursegate::ctl
