#include "storage/courses/seen_subscriptions.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/transaction.hpp"
#include "storage/students/dirty_students.hpp"

namespace coursegate::boomstream_grant {
namespace {

constexpr db::statement select_sightings{"access.select_sightings", R"(
    select subscription_code, key_digest = $2 as is_by_current_key
    from seen_subscriptions
    where course_id = $1)"};

constexpr db::statement upsert_sighting{"access.upsert_sighting", R"(
    insert into seen_subscriptions as s (course_id, subscription_code, key_digest)
    select course_id, $2::text, $3::text
    from catalog.v_courses
    where course_id = $1 and encode(sha256(boomstream_api_key_ciphertext), 'hex') = $3
    except
    select course_id, subscription_code, key_digest
    from seen_subscriptions
    where course_id = $1
    on conflict (course_id, subscription_code) do update
    set key_digest = excluded.key_digest
    where s.key_digest <> excluded.key_digest)"};

constexpr db::statement delete_former_sighting{"access.delete_former_sighting", R"(
    delete from seen_subscriptions s
    using catalog.v_courses c
    where s.course_id = $1
      and s.subscription_code = $2
      and s.key_digest <> $3
      and c.course_id = s.course_id
      and encode(sha256(c.boomstream_api_key_ciphertext), 'hex') = $3)"};

} // namespace

std::string key_digest_of(const course_row& course)
{
    return base::to_hex(base::sha256(course.api_key_ciphertext));
}

std::map<std::string, sighting> load_sightings(db::transaction& tx, const course_row& course)
{
    std::map<std::string, sighting> out;
    for (const auto& row : tx.exec(select_sightings, course.course_id, key_digest_of(course)))
        out.emplace(db::get<std::string>(row, "subscription_code"),
            db::get<bool>(row, "is_by_current_key") ? sighting::current_key : sighting::former_key);
    return out;
}

void record_seen_subscription(db::transaction& tx, std::int64_t course_id, const std::string& key_digest,
    const std::string& subscription)
{
    if (tx.exec(upsert_sighting, course_id, subscription, key_digest).affected_rows() == 0)
        return;
    mark_withheld_grants_dirty(tx, course_id, subscription);
    mark_shared_students_dirty(
        tx, course_id); // it may now take over the buyers of a course whose key is dead
}

void record_unknown_subscription(db::transaction& tx, std::int64_t course_id, const std::string& key_digest,
    const std::string& subscription)
{
    if (tx.exec(delete_former_sighting, course_id, subscription, key_digest).affected_rows() > 0)
        mark_course_dirty(tx, course_id);
}

} // namespace coursegate::boomstream_grant
