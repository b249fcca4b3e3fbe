// The posts that wait for approval, as publisher publishes them.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/rows.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct pending_post
{
    base::uuid post_id{};
    std::string title;
    base::time_point send_at{};
};
BOOST_DESCRIBE_STRUCT(pending_post, (), (post_id, title, send_at))

// The first 1,000 by their time. `courses`: nullopt for all.
inline std::vector<pending_post> list_pending_posts(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses)
{
    static constexpr db::statement select_pending_posts{"telegram.select_pending_posts", R"(
        select post_id, title, send_at from posts.v_waiting_posts where $1::bigint[] is null or course_id = any($1)
        order by send_at, post_id limit 1000)"};
    return db::read_all<pending_post>(tx.exec(select_pending_posts, courses));
}

} // namespace coursegate::telegram_bot
