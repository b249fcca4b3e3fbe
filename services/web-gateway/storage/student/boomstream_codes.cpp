#include "storage/student/boomstream_codes.hpp"

#include "domain/student/playback_access.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"

namespace coursegate::web_gateway {
namespace {

// The view uses Boomstream's words: a "hash" is an access code, a "buyer" holds one, and boom_media is a video's id.
//
// A part matches the buyer of its own video, or the buyer of the whole group, whose video is null. If both exist, the
// video's own buyer wins. An element of $4 is empty if the grant plays only through the group. That excludes the
// video's own buyer, which then belongs to another course whose access may have ended.
constexpr db::statement select_boomstream_codes{"access.select_boomstream_codes", R"(
    select distinct on (p.part) p.part, code.buyer_id, code.hash_ciphertext as encrypted_code
    from unnest($2::bigint[], $3::text[], $4::text[]) as p(part, subscription_code, video)
    join access.v_buyer_hashes code on code.user_id = $1 and code.subscription_code = p.subscription_code
      and (code.boom_media is null or code.boom_media = p.video)
    order by p.part, code.boom_media nulls last)"};

// A buyer's scope is the video that its code plays, or '*' for every video of a group.
constexpr db::statement select_has_waiting_buyer{"access.select_has_waiting_buyer",
    "select from access.v_waiting_buyers where user_id = $1 and scope in ('*', $2) limit 1"};

} // namespace

bool is_code_activation_pending(db::transaction& tx, const base::uuid& user_id, const std::string& video)
{
    return !tx.exec(select_has_waiting_buyer, user_id, video).empty();
}

std::map<int, base::secret> load_boomstream_codes(db::transaction& tx, const base::keyring& keys,
    const base::uuid& user_id, const courses::access_trail& trail)
{
    std::vector<std::int64_t> parts;
    std::vector<std::string> subscriptions, videos;
    for (const auto& video : trail.media) {
        if (watchable_part(trail, video.part) == nullptr)
            continue;
        parts.push_back(video.part);
        subscriptions.push_back(courses::subscription_of(trail, video).value_or(""));
        videos.push_back(
            courses::playing_grant(trail, video)->has_group_code ? "" : courses::playing_video(trail, video));
    }
    if (parts.empty())
        return {};
    std::map<int, base::secret> out;
    for (const auto& row : tx.exec(select_boomstream_codes, user_id, parts, subscriptions, videos)) {
        const auto buyer = db::get<base::uuid>(row, "buyer_id");
        const auto row_key = base::to_string(buyer);
        auto code =
            keys.decrypt({"access.buyers", "hash_ciphertext", row_key}, db::get_bytes(row, "encrypted_code"));
        if (code.has_value())
            out.emplace(db::get<int>(row, "part"), std::move(*code));
        else
            log::error("could not decrypt a Boomstream access code with SECRET_KEY", {{"buyer_id", buyer}});
    }
    return out;
}

} // namespace coursegate::web_gateway
