// watch: prints grants live.
#include "commands/command.hpp"

#include "clients/json_api_client.hpp"
#include "commands/grant_output.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace coursegate::ctl {

int run_watch(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {"--course", "--count", "--seconds"}, {}};
    const auto gateway = env.url("GATEWAY_URL", "URL of the gateway API");
    const auto token = env.secret("GATEWAY_TOKEN", "token for the gateway API");
    env.throw_if_errors();
    json_api api{gateway, token};
    json_api follower{gateway, token};
    auto remaining = args.number("--count", std::numeric_limits<std::int64_t>::max(), 1);
    const auto max_wait = std::chrono::seconds(args.number("--seconds", 365LL * 24 * 3600, 1));
    std::string path = "/v1/grants/stream?types=grant_issued,grant_failed,grant_revoked";
    if (args.has("--course"))
        path += fmt::format("&course={}", args.number("--course", 0));

    display_names names;
    follower.follow_stream(path, max_wait, [&](const std::string& type, const nlohmann::json& data) {
        const auto user = data.value("user_id", std::string{});
        if (!user.empty() && !names.students.contains(user)) {
            try {
                names.students[user] = api.get("/v1/users/" + user).value("email", user);
            }
            catch (const call_failed&) {
                names.students[user] = user; // show the id rather than lose the line
            }
        }
        if (type == "grant_issued")
            fmt::print("{}\n", format_grant_line(data, names, std::nullopt));
        else
            fmt::print("{:<22} lesson {} {}: {}\n", names.students[user],
                data.value("lesson_id", std::int64_t{0}), type == "grant_failed" ? "FAILED" : "revoked",
                data.value("reason", std::string{}));
        std::fflush(stdout);
        return --remaining > 0;
    });
    return 0;
}

} // namespace coursegate::ctl
