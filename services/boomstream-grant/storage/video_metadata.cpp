#include "storage/video_metadata.hpp"

#include "coursegate/db/transaction.hpp"
#include "storage/course_settings.hpp"
#include "storage/secret_encryption.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {
namespace {

constexpr int video_batch_size = 20;

constexpr db::statement add_attached{"access.add_attached_media", R"(
    insert into media (course_id, boom_media) select course_id, boom_media from catalog.v_lesson_media v
    where not exists (select from media m where m.course_id = v.course_id and m.boom_media = v.boom_media)
    on conflict do nothing)"};

constexpr db::statement delete_detached{"access.delete_detached", R"(
    delete from media m where not exists (select from catalog.v_lesson_media v
      where v.course_id = m.course_id and v.boom_media = m.boom_media))"};

constexpr db::statement select_courses_with_due_media{"access.courses_with_due_media",
    "select course_id from media where next_fetch_at <= now() and course_id = any($1::bigint[]) order by next_fetch_at limit 1"};

constexpr db::statement claim_due{"access.claim_due", R"(
    update media set next_fetch_at = now() + interval '10 minutes'
    where (course_id, boom_media) in (select course_id, boom_media from media
      where course_id = $1 and next_fetch_at <= now() order by next_fetch_at, boom_media limit $2 for update skip locked)
    returning boom_media, poster_url)"};

// A video whose poster changed stays claimed until the new poster is stored.
constexpr db::statement record_known{"access.record_known", R"(
    update media m set seconds = nullif(t.seconds, 0), next_fetch_at = case when t.poster_url <> m.poster_url then m.next_fetch_at
        else now() + case when t.seconds = 0 then interval '1 hour' else interval '7 days' end end
    from unnest($2::text[], $3::bigint[], $4::text[]) as t (boom_media, seconds, poster_url)
    where m.course_id = $1 and m.boom_media = t.boom_media)"};

constexpr db::statement postpone_unknown{"access.postpone_unknown",
    "update media set next_fetch_at = now() + interval '1 hour' where course_id = $1 and boom_media = any($2::text[])"};

constexpr db::statement update_poster{"access.update_poster", R"(
    update media set poster_url = $3, poster = $4, poster_id = case when $4::bytea is not null then gen_random_uuid() end,
      next_fetch_at = now() + interval '7 days' where course_id = $1 and boom_media = $2)"};

constexpr db::statement bump_media_version{"access.raise_media_version",
    "insert into media_versions as v (course_id) values ($1) on conflict (course_id) do update set version = v.version + 1"};

} // namespace

const db::due_condition video_metadata_is_due{std::chrono::seconds(4), R"(
    (select min(next_fetch_at) from media) <= now() or exists (select from media m
      full join catalog.v_lesson_media v using (course_id, boom_media) where m.course_id is null or v.course_id is null))"};

std::optional<videos_due> claim_due_videos(db::transaction& tx, const base::keyring& keys)
{
    tx.exec(add_attached);
    tx.exec(delete_detached);
    const auto courses = read_courses(tx);
    std::vector<std::int64_t> readable;
    for (const auto& c : courses)
        if (c.key_works && !c.api_key_box.empty())
            readable.push_back(c.course_id);
    const auto due = tx.exec(select_courses_with_due_media, readable);
    if (due.empty())
        return std::nullopt;
    videos_due out;
    out.course_id = db::get<std::int64_t>(due[0], "course_id");
    for (const auto& r : tx.exec(claim_due, out.course_id, video_batch_size)) {
        out.media.push_back(db::get<std::string>(r, "boom_media"));
        out.poster_urls.push_back(db::get<std::string>(r, "poster_url"));
    }
    const auto course = std::find_if(
        courses.begin(), courses.end(), [&](const course_row& c) { return c.course_id == out.course_id; });
    std::string problem;
    out.api_key = decrypt_api_key(keys, *course, problem);
    if (out.api_key.empty() || out.media.empty())
        return std::nullopt;
    return out;
}

void save_video_metadata(db::transaction& tx, const videos_due& asked, const std::vector<video_info>& known)
{
    std::vector<std::string> media;
    std::vector<std::int64_t> seconds; // 0: not known
    std::vector<std::string> poster_urls;
    auto unknown = asked.media;
    for (const auto& v : known) {
        media.push_back(v.media);
        seconds.push_back(v.seconds.value_or(0));
        poster_urls.push_back(v.poster_url);
        std::erase(unknown, v.media);
    }
    tx.exec(record_known, asked.course_id, media, seconds, poster_urls);
    tx.exec(postpone_unknown, asked.course_id, unknown);
    tx.exec(bump_media_version, asked.course_id);
}

void save_posters(db::transaction& tx, std::int64_t course_id, const std::vector<stored_poster>& posters)
{
    for (const auto& p : posters) {
        const auto image = p.image.empty() ? db::param(nullptr) : db::bytea_param(p.image);
        tx.exec(update_poster, course_id, p.media, p.url, image);
    }
    tx.exec(bump_media_version, course_id);
}

} // namespace coursegate::boomstream_grant
