// A daemon of ours that calls the API for the people it talks with: DAEMON_TOKENS.
#pragma once

#include "coursegate/base/secret.hpp"

#include <string>

namespace coursegate::web_gateway {

struct daemon_token
{
    std::string daemon; // "telegram-bot": so the audit log names it
    base::secret token;
};

} // namespace coursegate::web_gateway
