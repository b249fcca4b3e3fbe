// The takes and pieces that travel from the instance that a browser reaches to the instance that runs ffmpeg.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::stage {

// The topic of db::pool::on_commit for a take that waits for ffmpeg.
inline constexpr const char* take_waits = "take_waits";

struct film_piece
{
    base::uuid filming_id{};
    std::int64_t take = 0;
    std::int64_t number = 0;
    std::string container; // "matroska" or "mp4"
    bool is_h264 = false;
    std::string_view bytes; // empty: the take ends here
};

// Returns the answer of the SQL function `accept_piece`.
std::string accept_piece(db::transaction& tx, const base::uuid& show_id, const film_piece& piece);

struct claimed_take
{
    base::uuid take_id{};
    base::uuid show_id{};
    std::string container;
    bool is_h264 = false;
};

// A take is claimed once, because a second ffmpeg could not begin in its middle. The takes of `fed_shows`
// wait: the ffmpeg of the take before may still connect to the origin, and would pass for the new take's.
std::optional<claimed_take> claim_take(db::transaction& tx, const std::vector<base::uuid>& fed_shows);

struct fetched_pieces
{
    std::string bytes;
    bool is_last = false; // the page has stopped, has been silent for 10 s, or has begun another take
};

// Removes the waiting pieces and returns their bytes in order. One statement.
fetched_pieces fetch_pieces(db::transaction& tx, const base::uuid& take_id);

// The page learns at its next piece that it has to begin a new take.
void lose_take(db::transaction& tx, const base::uuid& take_id);
void purge_takes(db::transaction& tx);

} // namespace coursegate::stage
