// admin: makes a user an administrator of the site; on a fresh system, the first administrator.
#include "commands/command.hpp"

#include "clients/json_api_client.hpp"

#include "coursegate/base/encoding.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <cstdio>

namespace coursegate::ctl {
namespace {

// Makes a sign-in link, because a code alone does not open an account with a role.
std::string create_sign_in_link(json_api& gateway, const std::string& url, const std::string& id)
{
    const auto link = gateway.post("/v1/sign-in-links", {{"user", id}, {"reason", "coursegate-ctl admin"}});
    return link["url"].is_null() ? url + link["path"].get<std::string>() : link["url"].get<std::string>();
}

void assign_admin_role(json_api& gateway, const std::string& id, bool is_dry_run)
{
    gateway.put("/v1/users/" + id + "/roles",
        {{"role", "admin"}, {"reason", "coursegate-ctl admin"}, {"dry_run", is_dry_run}});
}

} // namespace

// Three calls, each safe to repeat. If the second call fails, the person is a user without the role; running
// the command again finds the user and gives the role.
int run_admin(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {"--email"}, {"--dry-run", "--json"}};
    const auto email = args.value("--email");
    if (email.empty() || !args.positional().empty())
        throw usage_error("missing option: --email NAME@EXAMPLE.ORG");
    const auto url = env.url("GATEWAY_URL", "URL of the gateway API");
    const auto token = env.secret("GATEWAY_TOKEN", "token for the gateway API");
    env.throw_if_errors();
    json_api gateway{url, token};

    const auto existing = gateway.get("/v1/users?email=" + base::percent_encode(email));
    const auto& users = existing["users"];
    const bool is_new = users.empty(), is_dry_run = args.has("--dry-run");
    nlohmann::json out{{"email", email}, {"is_new", is_new}, {"dry_run", is_dry_run}};
    if (is_dry_run && is_new) {
        gateway.post("/v1/users", {{"email", email}, {"dry_run", true}});
        // The account does not exist yet, so another one shows whether this token may assign roles.
        if (const auto others = gateway.get("/v1/users?limit=1")["users"]; !others.empty())
            assign_admin_role(gateway, others[0]["id"].get<std::string>(), /*is_dry_run=*/true);
    }
    else {
        const auto& user = is_new ? gateway.post("/v1/users", {{"email", email}}) : users[0];
        const auto id = user["id"].get<std::string>();
        assign_admin_role(gateway, id, is_dry_run);
        if (is_new)
            out["url"] = create_sign_in_link(gateway, url, id);
    }
    if (args.has("--json"))
        fmt::print("{}\n", out.dump(2));
    else if (is_dry_run)
        fmt::print("{} would {}become an administrator\n", email, is_new ? "get an account and " : "");
    else
        fmt::print("{} is an administrator\n", email);
    if (out.contains("url") && !args.has("--json"))
        fmt::print("Sign-in link (single use, expires in ten minutes):\n{}\n", out["url"].get<std::string>());
    return 0;
}

} // namespace coursegate::ctl
