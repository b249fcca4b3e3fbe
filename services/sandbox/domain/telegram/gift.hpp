// Telegram's gifts, and a gift that a bot has bought, as plain values.
#pragma once

#include "domain/telegram/text_formatting.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::sandbox::telegram {

struct gift
{
    std::string id; // an int64
    std::string emoji;
    std::int64_t stars = 0;
    std::int64_t upgrade_stars = 0;        // 0: it can't be upgraded
    std::int64_t total = 0, remaining = 0; // total 0: unlimited
    std::int64_t per_user_limit = 0;       // for one buyer; 0: no limit
    std::string hidden_as{}; // "auction", "premium", "locked", "withdrawn": no bot sees or buys it
    // The price changes between the list and the next purchase.
    std::optional<std::int64_t> stars_at_purchase{};
    std::map<std::int64_t, std::int64_t> bought{}; // by bot

    // A hostile sticker: these replace the drawn .tgs and the path that getFile names for it.
    std::string animation{}, animation_path{};

    std::int64_t remaining_for(std::int64_t bot) const; // of `per_user_limit`
    bool is_listed_for(std::int64_t bot) const;
};

// The catalogue at the start.
std::vector<gift> default_gifts();

struct bought_gift
{
    telegram::gift gift;       // as it was sold
    std::int64_t receiver = 0; // a person or a channel
    bool pays_for_upgrade = false;
    telegram::text text{};
    std::string transaction{};

    std::int64_t stars() const { return gift.stars + (pays_for_upgrade ? gift.upgrade_stars : 0); }
};

} // namespace coursegate::sandbox::telegram
