// Stream ratings, and the account hooks for ratings and replays.
#pragma once

#include "domain/streams/stream.hpp"

#include "coursegate/db/pool.hpp"

#include <boost/describe/class.hpp>

#include <optional>
#include <string>

namespace coursegate::stage {

struct rating
{
    int stars = 0; // 1 to 5
    std::string comment;
};
BOOST_DESCRIBE_STRUCT(rating, (), (stars, comment))

// The stream is over, and the user has watched the stream or its recording.
bool may_rate(db::transaction& tx, const stream& stream, const base::uuid& user_id);

std::optional<rating> find_rating(db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id);

// Replaces the user's rating, and returns it as it is stored. Throws `request_error`: not_found for someone who has
// not watched such a stream, conflict before the end, or a validation error for "comment".
rating save_rating(
    db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id, rating submitted);

// Ratings and replays stay 400 days, as the minutes of the live video do.
void purge_analytics(db::transaction& tx);

// For storage/account_merge_and_erase.hpp. Of two ratings the later one stays.
void merge_user_analytics(db::transaction& tx, const base::uuid& from, const base::uuid& to);
void delete_user_analytics(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::stage
