// The settings that this daemon reads from the environment, besides those common to all daemons.
#pragma once

#include "domain/course.hpp"
#include "domain/middleware/daemon_token.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"

#include "coursegate/mail/mail.hpp"
#include "coursegate/runtime/environment.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct config
{
    base::secret admin_token;
    std::vector<daemon_token> daemons; // slice.json declares what each token may call
    std::string canary_student;        // the email of the account that monitor acts for; empty: none
    std::map<std::string, std::string> daemon_urls; // by daemon name: where its routes are forwarded
    int port = 0;
    std::vector<std::string> trusted_proxies; // addresses
    std::optional<course_settings> environment_course{};
    std::string play_url;                 // without a slash at its end
    std::string probe_play_url;           // where this daemon reaches the player
    std::string media_url;                // of the live stream edge servers; empty: the site's own URL
    provider_settings providers;          // identity providers for sign-in
    std::optional<mail::settings> mail{}; // password sign-in needs it
    std::string stepik_url;               // for checking a course's keys when they are entered
    std::string boomstream_url;           // the same
    std::size_t max_connections = 0;
    int api_requests_per_minute = 0; // of each API key; 0: no limit
};

// Errors are collected in `env`; the caller calls env.throw_if_errors().
config read_config(runtime::environment& env);

} // namespace coursegate::web_gateway
