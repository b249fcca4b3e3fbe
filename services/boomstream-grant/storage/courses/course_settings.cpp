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
    select subscription_code, coalesce(kind, '') as kind
    from catalog.v_subscriptions
    where course_id = $1)"};

void read_subscriptions(db::transaction& tx, course_settings& course)
{
    for (const auto& row : tx.exec(select_types, course.id)) {
        const auto code = get<std::string>(row, "subscription_code");
        const auto kind = get<std::string>(row, "kind");
        course.types[code] = kind == "single"  ? subscription_type::single
                             : kind == "group" ? subscription_type::group
                                               : subscription_type::unknown;
    }
}

std::shared_ptr<const course_settings> load_course_settings(db::transaction& tx, const course_row& course)
{
    auto out = std::make_shared<course_settings>();
    out->id = course.course_id;
    out->state = course.connected ? courses::course_state::connected : courses::course_state::paused;
    out->default_subscription = course.default_subscription;
    out->ends_at = course.ends_at;
    if (course.ends_at != no_expiry_date())
        out->access_until = course.ends_at;
    out->reserved = course.reserved;
    out->key_dead_since = course.key_dead_since;
    out->sightings = load_sightings(tx, course);
    out->unlock_on_review = course.unlock_on_review;
    const auto media = courses::load_course_media(tx, course.course_id);
    out->moves = courses::load_video_moves(tx, course.course_id);
    read_subscriptions(tx, *out); // after the videos, so that a subscription that they name has its row
    out->terms = unlock_conditions_of(courses::load_course_lessons(tx, course.course_id),
        courses::load_access_rules(tx, course.course_id), media);
    for (const auto& part : media)
        out->media[part.lesson_id].push_back(part);
    for (const auto& row : tx.exec(select_media_first_seen, course.course_id))
        out->media_first_seen.emplace(
            std::pair{get<std::int64_t>(row, "lesson_id"), get<std::string>(row, "subscription_code")},
            get<base::time_point>(row, "since"));

    std::set<std::pair<std::int64_t, std::string>> fresh;
    for (const auto& [lesson_id, parts] : out->media)
        for (const auto& part : parts)
            if (const auto& code =
                    part.subscription_code ? part.subscription_code : course.default_subscription)
                if (!out->media_first_seen.contains({lesson_id, *code}))
                    fresh.emplace(lesson_id, *code);
    if (!fresh.empty()) {
        std::vector<std::int64_t> lessons;
        std::vector<std::string> codes;
        for (const auto& [lesson_id, code] : fresh) {
            lessons.push_back(lesson_id);
            codes.push_back(code);
        }
        tx.exec(insert_media_first_seen, course.course_id, lessons, codes);
        for (const auto& row : tx.exec(select_media_first_seen, course.course_id))
            out->media_first_seen.emplace(
                std::pair{get<std::int64_t>(row, "lesson_id"), get<std::string>(row, "subscription_code")},
                get<base::time_point>(row, "since"));
    }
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
      c.unlock_on_review, reserved_since, reserved_path, reserved_not
    from catalog.v_courses c
    left join provider_health h using (course_id)
    left join course_versions v using (course_id)
    left join (
      select distinct on (course_id) course_id,
        least(greatest(since, 'epoch'), '9999-12-31') as reserved_since,
        coalesce(path, '') as reserved_path,
        array_remove(coalesce(free_lessons, '{}'), null) as reserved_not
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
        auto c = db::read<course_row>(row);
        c.ends_at = get_optional<base::time_point>(row, "access_until").value_or(no_expiry_date());
        if (!row["boomstream_api_key_ciphertext"].is_null())
            c.api_key_box = db::get_bytes(row, "boomstream_api_key_ciphertext");
        c.reserved = courses::read_reservation(row);
        out.push_back(std::move(c));
    }
    return out;
}

loaded_settings settings_cache::get(
    db::transaction& tx, const std::vector<course_row>& courses, const std::set<std::int64_t>& course_ids)
{
    loaded_settings out;
    const auto now = std::chrono::steady_clock::now();
    for (const auto& course : courses) {
        if (!course_ids.contains(course.course_id))
            continue;
        {
            const std::lock_guard lock(mutex_);
            const auto it = known_.find(course.course_id);
            // The course's row is read each time. A cache entry that differs from the row is stale, like an
            // entry of another version.
            if (it != known_.end() && it->second.version == course.version &&
                now - it->second.read_at < cache_ttl && it->second.api_key_box == course.api_key_box &&
                (it->second.what->state == courses::course_state::connected) == course.connected &&
                it->second.what->ends_at == course.ends_at && it->second.what->reserved == course.reserved &&
                it->second.what->unlock_on_review == course.unlock_on_review &&
                it->second.what->key_dead_since == course.key_dead_since &&
                it->second.what->default_subscription == course.default_subscription)
            {
                out.all.emplace(course.course_id, it->second.what);
                continue;
            }
        }
        auto what = load_course_settings(tx, course);
        out.all.emplace(course.course_id, what);
        out.fresh.push_back({std::move(what), course.version, now, course.api_key_box});
    }
    return out;
}

void settings_cache::store(std::vector<cached_settings> fresh)
{
    const std::lock_guard lock(mutex_);
    for (auto& one : fresh) {
        const auto id = one.what->id;
        known_[id] = std::move(one);
    }
}

} // namespace coursegate::boomstream_grant
