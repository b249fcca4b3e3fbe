#include "storage/catalog/video_previews.hpp"

#include "storage/audit_log.hpp"

#include "coursegate/db/rows.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(video_preview, (), (requested_at, error))

namespace {

constexpr db::statement upsert_video_previews{"catalog.upsert_video_previews", R"(
    insert into catalog.video_previews as p (course_id, boom_media, subscription_code, ends_at)
    select course_id, boom_media, coalesce(effective_subscription, ''),
      now() + interval '30 minutes' + coalesce(seconds, 0) * interval '1 second'
    from catalog.v_lesson_media left join access.v_media using (course_id, boom_media)
    where course_id = $1 and lesson_id = $2 order by boom_media
    on conflict (course_id, boom_media) do update set preview_id = excluded.preview_id, requested_at = now(),
      subscription_code = excluded.subscription_code, ends_at = excluded.ends_at
    where p.requested_at < now() - interval '1 minute' or p.subscription_code <> excluded.subscription_code)"};

constexpr db::statement select_video_previews{"catalog.select_video_previews", R"(
    select preview_id, boom_media, requested_at, coalesce(error, '') as error, is_live is true as is_live, hash_ciphertext
    from catalog.video_previews left join access.v_preview_buyers using (preview_id) where course_id = $1 and ends_at > now())"};

constexpr db::statement delete_ended_previews{"catalog.delete_ended_previews", R"(
    delete from catalog.video_previews
    where preview_id in (select preview_id from catalog.video_previews where ends_at < now() limit $1))"};

} // namespace

void request_video_previews(
    db::transaction& tx, const site::actor& by, std::int64_t course_id, std::int64_t lesson_id)
{
    if (tx.exec(upsert_video_previews, course_id, lesson_id).affected_rows() > 0)
        write_audit(tx, by, "course.preview",
            "course/" + std::to_string(course_id) + "/lesson/" + std::to_string(lesson_id), nullptr, nullptr);
}

std::map<std::string, video_preview> load_video_previews(
    db::transaction& tx, const base::keyring& keys, std::int64_t course_id)
{
    std::map<std::string, video_preview> out;
    for (const auto& row : tx.exec(select_video_previews, course_id)) {
        auto& preview = out[db::get<std::string>(row, "boom_media")] = db::read<video_preview>(row);
        if (!db::get<bool>(row, "is_live"))
            continue;
        const auto id = db::get<std::string>(row, "preview_id");
        preview.code = keys.decrypt({"access.preview_buyers", "hash_ciphertext", id},
                               db::get_bytes(row, "hash_ciphertext"))
                           .value();
    }
    return out;
}

int purge_video_previews(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_ended_previews, limit).affected_rows());
}

} // namespace coursegate::web_gateway
