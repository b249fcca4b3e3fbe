// link: signs a person in without a code: for a first visit, or after the loss of every other sign-in method.
#include "commands/api_command.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace coursegate::ctl {

int run_sign_in_link(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {}, {"--dry-run", "--json"}};
    if (args.positional().size() != 1)
        throw usage_error("expected an email address or user ID");
    const auto url = env.url("GATEWAY_URL", "URL of the gateway API");
    const auto token = env.secret("GATEWAY_TOKEN", "token for the gateway API");
    env.throw_if_errors();
    json_api gateway{url, token};
    const auto link = gateway.post(
        "/v1/sign-in-links", {{"user", resolve_user(gateway, args.positional()[0], match_mode::exact)},
                                 {"reason", "coursegate-ctl link"}, {"dry_run", args.has("--dry-run")}});
    if (args.has("--json"))
        fmt::print("{}\n", link.dump(2));
    else if (args.has("--dry-run"))
        print_changes(link);
    else
        fmt::print("{}\n",
            link["url"].is_null() ? url + link["path"].get<std::string>() : link["url"].get<std::string>());
    return 0;
}

} // namespace coursegate::ctl
