// What the daemon reads from the environment beside what all do.
#pragma once

#include "domain/boundary/daemon_token.hpp"
#include "domain/course.hpp"
#include "handlers/sign_in/providers.hpp"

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
    std::vector<daemon_token> daemons;              // that speak for people
    std::map<std::string, std::string> daemon_urls; // by name: where requests for their routes go
    int port = 0;
    std::vector<std::string> trusted_proxies; // addresses
    std::optional<course_settings> environment_course{};
    std::string play_url;                 // without a slash at its end
    provider_settings providers;          // to sign in with somebody else's word
    std::optional<mail::settings> mail{}; // own passwords are there where it is
    std::string stepik_url;               // where courses are tried when their keys are given
    std::string boomstream_url;           // the same
    int api_requests_per_minute = 0;      // of each API key; 0: no limit
};

// Faults are collected in `env`; the caller calls env.finish().
config read_config(runtime::environment& env);

} // namespace coursegate::web_gateway
