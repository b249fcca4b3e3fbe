#include "storage/analytics/ratings.hpp"

#include "storage/streams/streams.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/site/plain_text.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::stage {
namespace {

constexpr db::statement select_has_watched{
    "ratings.select_has_watched", "select from stage.v_watchers where show_id = $1 and user_id = $2"};

constexpr db::statement select_own_rating{"ratings.select_own_rating",
    "select stars::int, comment from stage.ratings where show_id = $1 and user_id = $2"};

constexpr db::statement upsert_rating{"ratings.upsert_rating", R"(
    insert into stage.ratings (show_id, user_id, stars, comment) values ($1, $2, $3, $4)
    on conflict (show_id, user_id) do update set stars = $3, comment = $4, rated_at = now())"};

// Moves the rows of account $1 to account $2. For the same show the later rating wins, and replay times add up.
constexpr db::statement move_ratings_and_replays{"ratings.move_ratings_and_replays", R"(
    with rated as (delete from stage.ratings where user_id = $1 returning *),
    played as (delete from stage.replays where user_id = $1 returning *),
    moved as (
        insert into stage.ratings as r (show_id, user_id, stars, comment, rated_at)
        select show_id, $2, stars, comment, rated_at from rated
        on conflict (show_id, user_id) do update set stars = excluded.stars, comment = excluded.comment, rated_at = excluded.rated_at
        where excluded.rated_at > r.rated_at)
    insert into stage.replays as r (show_id, user_id, since, counted_at, seconds, tickets)
    select show_id, $2, since, counted_at, seconds, tickets from played
    on conflict (show_id, user_id) do update set since = least(r.since, excluded.since), seconds = r.seconds + excluded.seconds,
        tickets = r.tickets + excluded.tickets)"};

constexpr db::statement delete_ratings_and_replays{"ratings.delete_ratings_and_replays",
    "with r as (delete from stage.ratings where user_id = $1) delete from stage.replays where user_id = $1"};

constexpr db::statement delete_old_ratings{
    "ratings.delete_old_ratings", "delete from stage.ratings where rated_at < now() - interval '400 days'"};
constexpr db::statement delete_old_replays{
    "ratings.delete_old_replays", "delete from stage.replays where counted_at < now() - interval '400 days'"};

} // namespace

bool may_rate(db::transaction& tx, const stream& stream, const base::uuid& user_id)
{
    return stream.is_over() && !tx.exec(select_has_watched, stream.show_id, user_id).empty();
}

std::optional<rating> find_rating(db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id)
{
    return db::read_first<rating>(tx.exec(select_own_rating, show_id, user_id));
}

rating save_rating(
    db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id, rating submitted)
{
    if (tx.exec(select_has_watched, show_id, user_id).empty())
        throw site::not_found("Stream not found, or you have not watched it.");
    if (!require_stream(tx, show_id).is_over()) {
        const std::string text(texts::msg("You can rate the stream after it ends."));
        site::request_error error(site::error_kind::conflict, "stream_not_over", text);
        error.set_user_message({text, {}});
        throw error;
    }
    submitted.comment = base::trimmed(submitted.comment).empty()
                            ? ""
                            : site::validate_plain_text(submitted.comment, "comment", 500);
    tx.exec(upsert_rating, show_id, user_id, submitted.stars, submitted.comment);
    return submitted;
}

void purge_analytics(db::transaction& tx)
{
    tx.exec(delete_old_ratings);
    tx.exec(delete_old_replays);
}

void merge_user_analytics(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(move_ratings_and_replays, from, to);
}

void delete_user_analytics(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_ratings_and_replays, user_id);
}

} // namespace coursegate::stage
