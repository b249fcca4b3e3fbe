// The reasons why a gift is not sent, and their messages for pages, notifications and the API.
#pragma once

#include "coursegate/texts/phrase.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::rewards::gifts {

struct reason
{
    std::string code; // one of reason_codes(); Telegram's rejections are those of events::gift_reason
    // The values that were compared. In Stars, but in gifts for `over_person_limit`.
    std::optional<std::int64_t> needed{}, allowed{};

    bool operator==(const reason&) const = default;
};

std::vector<std::string_view> reason_codes();

// An unknown code is reported as `refused_by_telegram`.
texts::phrase describe_skip_reason(const reason& reason);

} // namespace coursegate::rewards::gifts
