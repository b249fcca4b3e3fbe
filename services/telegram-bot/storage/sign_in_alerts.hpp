// Changes of sign-in methods that the bot must announce, from accounts.v_security_alerts.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::telegram_bot {

struct sign_in_alert
{
    struct change
    {
        std::string text; // a translation key
        std::vector<std::pair<std::string, std::string>> values{};
    };

    std::string key; // of its message
    std::int64_t telegram_id = 0;
    std::string language;
    std::vector<change> changes{};
};
// The notifications that have no message in the send queue of any of `bots` yet.
std::vector<sign_in_alert> list_pending_sign_in_alerts(
    db::transaction& tx, const std::vector<std::string>& bots);

// A Telegram account that the person linked on the site within the last hour.
struct recent_link
{
    std::int64_t telegram_id = 0;
    std::string first_name; // from their account on the site
    base::time_point linked_at{};
};
std::optional<recent_link> find_recent_account_link(db::transaction& tx, const base::uuid& user_id);

extern const db::due_condition sign_in_alert_exists;

} // namespace coursegate::telegram_bot
