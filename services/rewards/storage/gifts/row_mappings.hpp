// Column mappings for gifts, rules and catalog changes. API responses use the same members.
#pragma once

#include "domain/gifts/rule.hpp"
#include "domain/gifts/rule_cost_backtest.hpp"

#include <boost/describe/class.hpp>

namespace coursegate::rewards::gifts {

BOOST_DESCRIBE_STRUCT(gift, (), (gift_id, emoji, stars, remaining, total))
BOOST_DESCRIBE_STRUCT(rule, (),
    (rule_id, bot, occasion, course_id, gift_id, min_price_stars, max_price_stars, min_supply, max_supply,
        channel, text, max_stars_per_day, max_gifts_per_person, max_total_stars, requires_approval, since,
        version, stop_reason, author_id))
BOOST_DESCRIBE_STRUCT(
    catalog_change, (), (change_id, seen_at, is_listed, is_new, gift_id, emoji, stars, remaining, total))

} // namespace coursegate::rewards::gifts
