// Changes of sign-in methods that the bot must announce, from accounts.v_way_in_notices.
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

struct way_in_notice
{
    struct change
    {
        std::string text; // of the catalogue
        std::vector<std::pair<std::string, std::string>> with{};
    };

    std::string key; // of its message
    std::int64_t telegram_id = 0;
    std::string language;
    std::vector<change> changes{};
};
// The notices that have no message in the ledger of any of `bots` yet.
std::vector<way_in_notice> untold_ways_in(db::transaction& tx, const std::vector<std::string>& bots);

// A Telegram account that the person linked on the site within the last hour.
struct new_link
{
    std::int64_t telegram_id = 0;
    std::string first_name; // the account's here
    base::time_point linked_at{};
};
std::optional<new_link> find_new_link(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::telegram_bot
