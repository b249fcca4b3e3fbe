#include "storage/videos/preview_buyers.hpp"

#include "coursegate/db/rows.hpp"
#include "storage/courses/secret_encryption.hpp"
#include "storage/planning/access_codes.hpp"

namespace coursegate::boomstream_grant {

BOOST_DESCRIBE_STRUCT(preview_buyer, (),
    (preview_id, claim_count, course_id, boom_media, subscription_code, ends_at, is_wanted))

namespace {

constexpr db::statement select_new_previews{"access.select_new_previews", R"(
    select preview_id, course_id
    from catalog.v_video_previews
    where preview_id not in (select preview_id from preview_buyers)
    order by preview_id)"};

constexpr db::statement insert_preview_buyer{"access.insert_preview_buyer", R"(
    insert into preview_buyers (preview_id, course_id, boom_media, subscription_code, ends_at,
      hash_ciphertext)
    select preview_id, course_id, boom_media, subscription_code, ends_at, $2
    from catalog.v_video_previews
    where preview_id = $1
    on conflict do nothing)"};

// Gives up on deletions that have failed for 30 days, as they do if the course has moved to another project. The code
// has long expired by then.
constexpr db::statement abandon_preview_buyers{
    "access.abandon_preview_buyers", "delete from preview_buyers where ends_at < now() - interval '30 days'"};

// A buyer is wanted while its preview is still in the catalog's view. Additions go before deletions.
constexpr db::statement claim_preview_buyer{"access.claim_preview_buyer", R"(
    with next as (
      select preview_id, p.preview_id is not null as is_wanted
      from preview_buyers b
      left join catalog.v_video_previews p using (preview_id)
      where next_attempt_at <= now()
        and (not is_live or p.preview_id is null)
        and b.course_id = any($1::bigint[])
      order by 2 desc, next_attempt_at
      limit 1
      for update of b skip locked
    )
    update preview_buyers b
    set claim_count = claim_count + 1,
        next_attempt_at = now() + $2::bigint * interval '1 millisecond'
    from next
    where b.preview_id = next.preview_id
    returning b.*, next.is_wanted)"};

constexpr db::statement extend_preview_claim{"access.extend_preview_claim", R"(
    update preview_buyers
    set next_attempt_at = now() + $3::bigint * interval '1 millisecond'
    where preview_id = $1 and claim_count = $2 and not exists (select from accounts.v_boomstream_pause))"};

constexpr db::statement mark_preview_live{"access.mark_preview_live", R"(
    update preview_buyers
    set is_live = true,
        error = '',
        next_attempt_at = now()
    where preview_id = $1 and claim_count = $2)"};

constexpr db::statement delete_preview_buyer{
    "access.delete_preview_buyer", "delete from preview_buyers where preview_id = $1 and claim_count = $2"};

constexpr db::statement mark_preview_rejected{"access.mark_preview_rejected", R"(
    update preview_buyers
    set error = $3,
        next_attempt_at = now() + $4::bigint * interval '1 millisecond'
    where preview_id = $1 and claim_count = $2)"};

void store_preview_codes(db::transaction& tx, const base::keyring& keys)
{
    for (const auto& preview : tx.exec(select_new_previews)) {
        const auto id = db::get<base::uuid>(preview, "preview_id");
        const auto row = base::to_string(id);
        const auto ciphertext =
            keys.encrypt({"access.preview_buyers", "hash_ciphertext", row}, unused_code(tx, keys));
        tx.exec(insert_preview_buyer, id, db::bytea_param(ciphertext));
    }
}

} // namespace

const db::due_condition preview_buyer_is_due{std::chrono::seconds(2), R"(
    exists (
      select from preview_buyers b
      full join catalog.v_video_previews p using (preview_id)
      where b.preview_id is null
        or (
          next_attempt_at <= now()
          and (not is_live or p.preview_id is null)
          and b.course_id not in (
            select course_id
            from provider_health
            where not ok
          )
          and not exists (select from accounts.v_boomstream_pause)
        )
    ))"};

std::optional<preview_buyer> claim_next_preview_buyer(
    db::transaction& tx, const base::keyring& keys, std::chrono::milliseconds claim_duration)
{
    const auto courses = read_courses(tx);
    store_preview_codes(tx, keys);
    tx.exec(abandon_preview_buyers);
    const auto writable = decrypt_writable_keys(keys, courses);
    for (;;) {
        const auto rows = tx.exec(claim_preview_buyer, writable.ids, std::int64_t{claim_duration.count()});
        if (rows.empty())
            return std::nullopt;
        auto buyer = db::read<preview_buyer>(rows[0]);
        const auto row = base::to_string(buyer.preview_id);
        auto hash = keys.decrypt(
            {"access.preview_buyers", "hash_ciphertext", row}, db::get_bytes(rows[0], "hash_ciphertext"));
        if (!hash.has_value())
            continue; // it is due again when the claim expires
        buyer.hash = std::move(*hash);
        buyer.api_key = writable.api_keys.at(buyer.course_id);
        return buyer;
    }
}

bool renew_preview_claim(
    db::transaction& tx, const preview_buyer& buyer, std::chrono::milliseconds claim_duration)
{
    return tx.exec(extend_preview_claim, buyer.preview_id, buyer.claim_count,
                 std::int64_t{claim_duration.count()})
               .affected_rows() == 1;
}

void record_preview_call_done(db::transaction& tx, const preview_buyer& buyer)
{
    if (buyer.is_wanted)
        tx.exec(mark_preview_live, buyer.preview_id, buyer.claim_count);
    else
        tx.exec(delete_preview_buyer, buyer.preview_id, buyer.claim_count);
}

void record_preview_call_rejected(db::transaction& tx, const preview_buyer& buyer, const std::string& error,
    std::chrono::milliseconds retry_in)
{
    tx.exec(
        mark_preview_rejected, buyer.preview_id, buyer.claim_count, error, std::int64_t{retry_in.count()});
}

} // namespace coursegate::boomstream_grant
