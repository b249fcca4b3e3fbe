#include "storage/courses/course_settings.hpp"

#include "coursegate/courses/entitlements.hpp"
#include "coursegate/courses/syllabus.hpp"
#include "coursegate/db/rows.hpp"
#include "domain/grant_enums.hpp"
#include "storage/courses/seen_subscriptions.hpp"

namespace coursegate::boomstream_grant {

BOOST_DESCRIBE_STRUCT(course_row, (),
    (course_id, connected, default_subscription, key_works, key_dead_since, writes_paused, opens_to_all,
        version, unlock_on_review))

using db::get;
using db::get_optional;

namespace {

constexpr std::chrono::seconds cache_ttl{60};

constexpr db::statement select_media_first_seen{"access.select_media_first_seen",
    "select lesson_id, subscription_code, since from media_first_seen where course_id = $1"};

constexpr db::statement insert_media_first_seen{"access.insert_media_first_seen", R"(
    insert into media_first_seen (course_id, lesson_id, subscription_code)
    select $1, lesson_id, code
    from unnest($2::bigint[], $3::text[]) as t (lesson_id, code)
    order by lesson_id, code
    on conflict do nothing)"};

constexpr db::statement select_types{"access.select_types", R"(
    select subscription_code, coalesce(kind, 'unknown') as kind
    from catalog.v_subscriptions
    where course_id = $1)"};

void read_subscriptions(db::transaction& tx, course_settings& course)
{
    for (const auto& row : tx.exec(select_types, course.id))
        course.types[get<std::string>(row, "subscription_code")] = get<subscription_type>(row, "kind");
}

void read_media_first_seen(db::transaction& tx, course_settings& course)
{
    for (const auto& row : tx.exec(select_media_first_seen, course.id))
        course.media_first_seen.emplace(
            std::pair{get<std::int64_t>(row, "lesson_id"), get<std::string>(row, "subscription_code")},
            get<base::time_point>(row, "since"));
}

// Returns whether some lesson has a video in a subscription for the first time.
bool record_new_media(db::transaction& tx, const course_settings& course)
{
    std::vector<std::int64_t> lesson_ids;
    std::vector<std::string> subscriptions;
    for (const auto& [lesson_id, parts] : course.media)
        for (const auto& part : parts)
            if (const auto& code = course.subscription_of(part);
                code && !course.media_first_seen.contains({lesson_id, *code}))
            {
                lesson_ids.push_back(lesson_id);
                subscriptions.push_back(*code);
            }
    if (!lesson_ids.empty())
        tx.exec(insert_media_first_seen, course.id, lesson_ids, subscriptions);
    return !lesson_ids.empty();
}

std::shared_ptr<const course_settings> load_course_settings(db::transaction& tx, const course_row& course)
{
    auto out = std::make_shared<course_settings>();
    out->id = course.course_id;
    out->state = course.connected ? courses::course_state::connected : courses::course_state::paused;
    out->default_subscription = course.default_subscription;
    if (course.ends_at != no_expiry_date())
        out->access_until = course.ends_at;
    out->reserved = course.reserved;
    out->key_dead_since = course.key_dead_since;
    out->sightings = load_sightings(tx, course);
    out->unlock_on_review = course.unlock_on_review;
    const auto media = courses::load_course_media(tx, course.course_id);
    out->moves = courses::load_video_moves(tx, course.course_id);
    read_subscriptions(tx, *out); // after the videos, so that a subscription that they name has its row
    out->conditions = unlock_conditions_of(courses::load_course_lessons(tx, course.course_id),
        courses::load_access_rules(tx, course.course_id), media);
    for (const auto& part : media)
        out->media[part.lesson_id].push_back(part);
    read_media_first_seen(tx, *out);
    if (record_new_media(tx, *out))
        read_media_first_seen(tx, *out);
    return out;
}

} // namespace

constexpr db::statement select_courses{"access.select_courses", R"(
    select c.course_id, c.state = 'connected' as connected, c.default_subscription, c.access_until,
      c.boomstream_api_key_ciphertext, coalesce(h.ok, true) as key_works,
      -- A key is checked every three minutes.
      case when not h.ok then greatest(h.last_ok_at, h.updated_at - interval '5 minutes') end as key_dead_since,
      coalesce(v.version, 0) + c.media_version as version,
      exists (select from accounts.v_boomstream_pause) as writes_paused,
      exists (
        select from catalog.v_access_rules r
        where r.course_id = c.course_id and r.rule = 'always'
      ) as opens_to_all,
      c.unlock_on_review, reserved_since, reserved_path, reserved_free_lessons
    from catalog.v_courses c
    left join provider_health h using (course_id)
    left join course_versions v using (course_id)
    left join (
      select distinct on (course_id) course_id,
        least(greatest(since, 'epoch'), '9999-12-31') as reserved_since,
        coalesce(path, '') as reserved_path,
        array_remove(coalesce(free_lessons, '{}'), null) as reserved_free_lessons
      from v_reserved_courses
      order by course_id, since
    ) reserved using (course_id))"};

std::vector<course_row> read_courses(db::transaction& tx)
{
    return parse_course_rows(tx.exec(select_courses));
}

std::vector<course_row> parse_course_rows(const pqxx::result& rows)
{
    std::vector<course_row> out;
    for (const auto& row : rows) {
        auto course = db::read<course_row>(row);
        course.ends_at = get_optional<base::time_point>(row, "access_until").value_or(no_expiry_date());
        if (!row["boomstream_api_key_ciphertext"].is_null())
            course.api_key_ciphertext = db::get_bytes(row, "boomstream_api_key_ciphertext");
        course.reserved = courses::read_reservation(row);
        out.push_back(std::move(course));
    }
    return out;
}

course_map settings_cache::get(
    db::transaction& tx, const std::vector<course_row>& courses, const std::set<std::int64_t>& course_ids)
{
    course_map found;
    for (const auto& course : courses) {
        if (!course_ids.contains(course.course_id))
            continue;
        auto& settings = found[course.course_id] = find(course);
        if (settings)
            continue;
        const auto read_at = std::chrono::steady_clock::now();
        settings = load_course_settings(tx, course);
        tx.after_commit([this, loaded = entry{course, settings, read_at}] {
            const std::lock_guard lock(mutex_);
            entries_[loaded.row.course_id] = loaded;
        });
    }
    return found;
}

std::shared_ptr<const course_settings> settings_cache::find(const course_row& course)
{
    const std::lock_guard lock(mutex_);
    const auto* cached = find_value(entries_, course.course_id);
    const bool is_valid =
        cached && cached->row == course && std::chrono::steady_clock::now() - cached->read_at < cache_ttl;
    return is_valid ? cached->settings : nullptr;
}

} // namespace coursegate::boomstream_grant
