// Telegram's signatures for Mini App launches and sign-in.
#pragma once

#include "coursegate/base/clock.hpp"
#include "domain/telegram/messenger.hpp"

#include <string>

namespace coursegate::sandbox {

// initData of a launch, as it appears in the URL: signed with the bot's token (`hash`) and for third parties
// with the sandbox's own Ed25519 key (`signature`). `start_param` may be empty.
std::string signed_init_data(const telegram::account& person, const telegram::bot& bot,
    const std::string& start_param, base::time_point now);

// The URL of a login_url button, with the person added to its query.
std::string signed_login_url(
    const std::string& url, const telegram::account& person, const telegram::bot& bot, base::time_point now);

// The same fields as JSON in Base64, as the page of consent appends them to "#tgAuthResult=".
std::string signed_auth_result(
    const telegram::account& person, const telegram::bot& bot, base::time_point now);

std::string signature_public_key(); // 32 bytes in hex, like the key that Telegram publishes

} // namespace coursegate::sandbox
