#include "storage/audits/external_buyers.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/texts/catalogue.hpp"
#include "domain/facts/grant.hpp"
#include "domain/grant_enums.hpp"
#include "storage/courses/secret_encryption.hpp"
#include "storage/planning/access_codes.hpp"
#include "storage/students/dirty_students.hpp"

#include <set>

namespace coursegate::boomstream_grant {

using db::get;
using db::get_optional;

namespace {

constexpr db::statement select_external_buyers{"access.select_external_buyers",
    "select external_buyer_id, hash_hmac from external_buyers where subscription_code = $1"};

// $1 course, $2 subscription. One element for each buyer: $3 new ID, $4 the code's HMAC, $5 the encrypted
// code, $6 email address, $7 expiry, $8 activations left or -1
constexpr db::statement upsert_external_buyers{"access.upsert_external_buyers", R"(
    insert into external_buyers as f (external_buyer_id, course_id, subscription_code, hash_hmac,
      hash_ciphertext, email, ends_at, activations_left)
    select t.id, $1, $2, t.hmac, t.ciphertext, t.email, t.ends_at, nullif(t.n, -1)
    from unnest($3::uuid[], $4::bytea[], $5::bytea[], $6::text[], $7::timestamptz[], $8::bigint[])
      as t (id, hmac, ciphertext, email, ends_at, n)
    order by t.hmac
    on conflict (subscription_code, hash_hmac) do update
    set email = excluded.email,
        ends_at = excluded.ends_at,
        activations_left = excluded.activations_left
    where (f.email, f.ends_at, f.activations_left)
      is distinct from (excluded.email, excluded.ends_at, excluded.activations_left))"};

constexpr db::statement delete_external{
    "access.delete_external", "delete from external_buyers where external_buyer_id = any($1::uuid[])"};

constexpr db::statement mark_ignored{"access.mark_ignored",
    "update external_buyers set is_ignored = true where course_id = $1 and not is_ignored"};

// Creates the student's row if it is missing, as a worker would.
constexpr db::statement insert_student{"access.insert_student", R"(
    insert into students (user_id, stepik_user_id, linked_at)
    select user_id, stepik_user_id, created_at
    from accounts.v_users
    where user_id = $1
    on conflict do nothing)"};

constexpr db::statement lock_student{"access.lock_student", R"(
    select s.user_id
    from students s
    join accounts.v_users u using (user_id)
    where s.user_id = $1
    for update of s)"};

constexpr db::statement lock_external_buyer{"access.lock_external_buyer", R"(
    select f.subscription_code, f.hash_ciphertext, f.ends_at, f.activations_left,
      exists (
        select from buyers b
        where b.user_id = $3 and b.subscription_code = f.subscription_code and b.state = 'live'
      ) as has_live_buyer,
      exists (
        select from buyers b
        where b.user_id = $3
          and b.subscription_code = f.subscription_code
          and b.state in ('pending', 'requested')
          and (
            b.course_id = $2
            or (b.course_id, b.subscription_code) in (
              select course_id, subscription_code
              from seen_subscriptions
            )
          )
      ) as has_incoming_buyer,
      array(
        select m.boom_media
        from catalog.v_lesson_media m
        join catalog.v_courses c using (course_id)
        join catalog.v_subscriptions s using (course_id)
        where course_id = $2
          and s.kind = 'single'
          and s.subscription_code = f.subscription_code
          and s.subscription_code = coalesce(m.subscription_code, c.default_subscription)
      ) as single_videos
    from external_buyers f
    where f.external_buyer_id = $1 and f.course_id = $2
    for update)"};

// The external buyer may be the student's own buyer, which we lost track of for a while.
constexpr db::statement is_students_own{"access.is_students_own", R"(
    select exists (
      select from buyers
      where user_id = $1 and subscription_code = $2 and hash_hmac = $3 and state <> 'gone'
    ) as is_own)"};

// The lessons that the subscription unlocks, and for each whether the student has it already.
constexpr db::statement select_lessons{"access.select_lessons", R"(
    select m.lesson_id, min(m.boom_media) as boom_media,
      coalesce(
        (
          select d.open
          from lesson_decisions d
          where d.user_id = $3 and d.course_id = m.course_id and d.lesson_id = m.lesson_id
        ),
        false) as is_open
    from catalog.v_lesson_media m
    join catalog.v_courses c using (course_id)
    where m.course_id = $1 and coalesce(m.subscription_code, c.default_subscription) = $2
    group by m.course_id, m.lesson_id
    order by m.lesson_id)"};

// No student has code version 0, so the next plan sees that the student needs a code of their own.
// $1 buyer, $2 student, $3 course, $4 subscription, $5 video, $6 state, $7 the encrypted code, $8 its HMAC,
// $9 the course's expiry, $10 the expiry at Boomstream, $11 activations left, $12 scope
constexpr db::statement insert_imported_buyer{"access.insert_imported_buyer", R"(
    insert into buyers (buyer_id, user_id, course_id, subscription_code, boom_media, state, priority,
      boom_code_version, hash_ciphertext, hash_hmac, ends_at, end_date, due_at, activations_left,
      max_activations, scope)
    values ($1, $2, $3, $4, $5, $6, 'backfill', 0, $7, $8, $9, $10,
      case when $6 = 'closing' then now() end,
      $11, $11, $12))"};

// $1 student, $2 course, $3 lessons, $4 the author's request
constexpr db::statement insert_kept_unlocks{"access.insert_kept_unlocks", R"(
    insert into unlocks (user_id, course_id, lesson_id, basis, request_id, unlocked_at, is_sent)
    select $1::uuid, $2::bigint, unnest($3::bigint[]), 'granted_manually', $4::uuid, now(), true)"};

base::encryption_context encryption_context(const std::string& external_buyer_id)
{
    return {"access.external_buyers", "hash_ciphertext", external_buyer_id};
}

} // namespace

void save_external_buyers(db::transaction& tx, const base::keyring& keys, std::int64_t course_id,
    const std::string& subscription, const std::vector<finding>& findings)
{
    std::set<std::string> listed_hmacs;
    std::vector<base::uuid> ids;
    std::vector<std::string> hmacs, ciphertexts, emails;
    std::vector<std::optional<base::time_point>> ends;
    std::vector<std::int64_t> activations_left;
    for (const auto& finding : findings) {
        if (finding.external == nullptr)
            continue;
        auto hmac = keys.hmac("foreign_buyer", finding.external->hash.expose());
        listed_hmacs.insert(hmac);
        ids.push_back(base::new_uuid());
        const auto row = base::to_string(ids.back());
        ciphertexts.push_back(keys.encrypt(encryption_context(row), finding.external->hash));
        hmacs.push_back(std::move(hmac));
        emails.push_back(finding.email);
        ends.push_back(finding.external->ends_at);
        activations_left.push_back(finding.external->activations_left.value_or(-1));
    }
    std::vector<base::uuid> unlisted_ids;
    for (const auto& row : tx.exec(select_external_buyers, subscription))
        if (!listed_hmacs.contains(db::get_bytes(row, "hash_hmac")))
            unlisted_ids.push_back(get<base::uuid>(row, "external_buyer_id"));
    if (!unlisted_ids.empty())
        tx.exec(delete_external, unlisted_ids);
    if (!ids.empty())
        tx.exec(upsert_external_buyers, course_id, subscription, ids, db::bytea_array_param(hmacs),
            db::bytea_array_param(ciphertexts), emails, db::timestamp_array(ends), activations_left);
}

int ignore_external_buyers(db::transaction& tx, std::int64_t course_id)
{
    return static_cast<int>(tx.exec(mark_ignored, course_id).affected_rows());
}

std::string import_external_buyer(
    db::transaction& tx, const base::keyring& keys, const course_row& course, const buyer_import& request)
{
    tx.exec(insert_student, request.user_id);
    const auto student = tx.exec(lock_student, request.user_id);
    if (student.empty())
        return std::string(texts::msg("The student was not found."));
    const auto found =
        tx.exec(lock_external_buyer, request.external_buyer_id, course.course_id, request.user_id);
    if (found.empty())
        return std::string(
            texts::msg("This buyer is no longer listed in Boomstream or has already been imported."));
    const auto subscription = get<std::string>(found[0], "subscription_code");
    const auto row = base::to_string(request.external_buyer_id);
    const auto hash = keys.decrypt(encryption_context(row), db::get_bytes(found[0], "hash_ciphertext"));
    if (!hash.has_value())
        return std::string(
            texts::msg("The access code of this buyer cannot be decrypted (it was encrypted with a different "
                       "SECRET_KEY). Compare with Boomstream again."));

    std::string media;
    bool is_open = false;
    std::vector<std::int64_t> lessons;
    for (const auto& lesson : tx.exec(select_lessons, course.course_id, subscription, request.user_id)) {
        media = get<std::string>(lesson, "boom_media");
        is_open = is_open || get<bool>(lesson, "is_open");
        lessons.push_back(get<std::int64_t>(lesson, "lesson_id"));
    }
    if (lessons.empty())
        return std::string(texts::msg("No lesson in this course uses this subscription."));
    // Boomstream's list does not name a buyer's video. Where it may be one of several, no grant uses the buyer, and
    // the next plan deletes it.
    const auto videos = get<std::vector<std::string>>(found[0], "single_videos");
    const std::string scope = videos.size() == 1 ? videos.front() : whole_group;
    if (request.keep && !videos.empty() && lessons.size() > 1)
        return std::string(texts::msg(
            "Boomstream does not report which video this buyer can watch. Unlock that lesson manually, then "
            "apply the access rules."));

    const auto hmac = hmac_of_code(keys, *hash);
    const bool is_own = get<bool>(
        tx.exec(is_students_own, request.user_id, subscription, db::bytea_param(hmac))[0], "is_own");
    if (!is_own && get<bool>(found[0], "has_incoming_buyer"))
        return std::string(texts::msg(
            "Access to this subscription is still being granted to the student. Import this buyer when that "
            "finishes."));
    if (!is_own) {
        const auto buyer_id = base::new_uuid();
        const bool has_live_buyer =
            get<bool>(found[0], "has_live_buyer"); // then the external buyer is a duplicate
        const auto until = get_optional<base::time_point>(found[0], "ends_at").value_or(no_expiry_date());
        tx.exec(insert_imported_buyer, buyer_id, request.user_id, course.course_id, subscription, media,
            has_live_buyer ? buyer_state::closing : buyer_state::live,
            db::bytea_param(encrypt_access_code(keys, buyer_id, *hash)), db::bytea_param(hmac),
            course.ends_at, until, get_optional<int>(found[0], "activations_left"), scope);
    }
    tx.exec(delete_external, std::vector<base::uuid>{request.external_buyer_id});

    if (request.keep && !is_open)
        tx.exec(insert_kept_unlocks, request.user_id, course.course_id, lessons, request.request_id);
    mark_user_dirty(tx, request.user_id, student_rank::single_change);
    return {};
}

} // namespace coursegate::boomstream_grant
