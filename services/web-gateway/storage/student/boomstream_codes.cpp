#include "storage/student/boomstream_codes.hpp"

#include "domain/student/playback_access.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"

namespace coursegate::web_gateway {
namespace {

// A buyer for the single video takes precedence over the group's buyer, whose boom_media is null. An element of $4 is
// empty if the grant plays only through the group. That excludes the single video's buyer, which then belongs to
// another course whose access may have ended.
constexpr db::statement select_boomstream_codes{"access.select_boomstream_codes", R"(
    select distinct on (p.part) p.part, h.buyer_id, h.hash_ciphertext
    from unnest($2::bigint[], $3::text[], $4::text[]) as p(part, subscription_code, boom_media)
    join access.v_buyer_hashes h on h.user_id = $1 and h.subscription_code = p.subscription_code
      and coalesce(h.boom_media = p.boom_media, true)
    order by p.part, h.boom_media nulls last)"};

constexpr db::statement select_has_waiting_buyer{"access.select_has_waiting_buyer",
    "select from access.v_waiting_buyers where user_id = $1 and scope in ('*', $2) limit 1"};

} // namespace

bool code_awaits_call(db::transaction& tx, const base::uuid& user_id, const std::string& video)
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
        auto code = keys.decrypt(
            {"access.buyers", "hash_ciphertext", row_key}, db::get_bytes(row, "hash_ciphertext"));
        if (code.has_value())
            out.emplace(db::get<int>(row, "part"), std::move(*code));
        else
            log::error("could not decrypt a Boomstream access code with SECRET_KEY", {{"buyer_id", buyer}});
    }
    return out;
}

} // namespace coursegate::web_gateway
