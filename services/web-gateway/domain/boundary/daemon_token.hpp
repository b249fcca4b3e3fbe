// A daemon of ours that calls the API on behalf of its users: an entry of DAEMON_TOKENS.
#pragma once

#include "coursegate/base/secret.hpp"

#include <string>

namespace coursegate::web_gateway {

struct daemon_token
{
    std::string daemon; // its name in the audit log: "telegram-bot"
    base::secret token;
};

} // namespace coursegate::web_gateway
