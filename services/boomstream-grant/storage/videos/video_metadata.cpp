#include "storage/videos/video_metadata.hpp"
#include "storage/students/dirty_students.hpp"

#include "coursegate/boomstream/boomstream_client.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "storage/courses/course_settings.hpp"
#include "storage/courses/secret_encryption.hpp"
#include "storage/courses/seen_subscriptions.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {
BOOST_DESCRIBE_STRUCT(due_video, (), (boom_media, subscription_code, poster_url, is_rejected))

namespace {

constexpr int video_batch_size = boomstream::max_videos_per_lookup;

constexpr db::statement add_attached{"access.add_attached", R"(
    insert into media (course_id, boom_media, subscription_code)
    select course_id, boom_media, effective_subscription
    from catalog.v_lesson_media v
    where not exists (
      select from media m
      where m.course_id = v.course_id
        and m.boom_media = v.boom_media
        and m.subscription_code is not distinct from v.effective_subscription
    )
    order by 1, 2
    on conflict (course_id, boom_media) do update
    set subscription_code = excluded.subscription_code,
        next_fetch_at = now(),
        is_rejected = false)"};

constexpr db::statement delete_detached{"access.delete_detached", R"(
    delete from media m
    where not exists (
      select from catalog.v_lesson_media v
      where v.course_id = m.course_id and v.boom_media = m.boom_media
    ))"};

constexpr db::statement select_courses_with_due_media{"access.select_courses_with_due_media", R"(
    select course_id
    from media
    where next_fetch_at <= now() and course_id = any($1::bigint[])
    order by next_fetch_at
    limit 1)"};

constexpr db::statement claim_due_media{"access.claim_due_media", R"(
    update media
    set next_fetch_at = now() + interval '2 minutes'
    where (course_id, boom_media) in (
      select course_id, boom_media
      from media
      where course_id = $1 and next_fetch_at <= now()
      order by next_fetch_at, boom_media
      limit $2
      for update skip locked
    )
    returning boom_media, coalesce(subscription_code, '') as subscription_code, poster_url, is_rejected)"};

// Until a changed poster is stored, the video is due again in ten minutes.
// $1 course, $2 video, $3 the subscription that was checked or '', $4 length in seconds, $5 status or null to
// keep it, $6 poster URL, $7 title
constexpr db::statement record_video_check{"access.record_video_check", R"(
    update media m
    set seconds = coalesce($4::int, m.seconds),
        status = coalesce($5, m.status),
        title = coalesce(nullif(left($7, 200), ''), m.title),
        status_since = case when $5 <> m.status then now() else m.status_since end,
        checked_at = case when $5 is null then m.checked_at else now() end,
        was_ready = m.was_ready or ($5 = 'ready') is true,
        is_rejected = m.is_rejected and ($5 = 'ready') is not true,
        next_count_at = now(),
        next_fetch_at = case
          when $5 is distinct from 'ready' then m.next_fetch_at
          else now() + case when $6 <> m.poster_url then interval '10 minutes' else interval '12 hours' end
        end
    from media old
    where m.course_id = $1
      and m.boom_media = $2
      and coalesce(m.subscription_code, '') = $3
      and (old.course_id, old.boom_media) = (m.course_id, m.boom_media)
    returning (m.status, m.seconds) is distinct from (old.status, old.seconds) as has_changed,
      m.status = 'ready' and old.status <> 'ready' as has_become_ready,
      m.was_ready
        and not old.was_ready
        and exists (
          select from catalog.v_lesson_media v
          where v.course_id = $1 and v.boom_media = $2 and v.previous_videos <> '{}'
        ) as completes_replacement)"};

constexpr db::statement resume_calls_of_video{"access.resume_calls_of_video", R"(
    update buyers
    set due_at = now()
    where buyer_id in (
      select buyer_id
      from buyers
      where course_id = $1
        and failures + unsent_count > 0
        and scope in ('*', $2)
        and due_at > now()
        and state <> 'closing'
      for update skip locked
    ))"};

// These three skip locked rows: their callers hold other locks, and a later failure or timer asks again.
constexpr db::statement expedite_video_checks{"access.expedite_video_checks", R"(
    update media
    set next_fetch_at = least(next_fetch_at, greatest(now(), checked_at + interval '10 seconds'))
    where course_id = $1
      and boom_media in (
        select boom_media
        from media
        where course_id = $1
          and boom_media in (
            select boom_media
            from catalog.v_lesson_media
            where course_id = $1 and lesson_id = coalesce($2::bigint, lesson_id)
          )
        for update skip locked
      ))"};

constexpr db::statement mark_video_rejected{"access.mark_video_rejected", R"(
    update media
    set is_rejected = true,
        next_fetch_at = least(next_fetch_at, greatest(now(), checked_at + interval '10 seconds'))
    where course_id = $1
      and boom_media in (
        select boom_media
        from media
        where course_id = $1 and boom_media = $2 and not is_rejected
        for update skip locked
      ))"};

// The conditions repeat those of the partial indexes, so that only unfinished grants are read from the table, and
// once for all videos. Counts fall due on the full minute, so that an idle school counts in one burst.
constexpr db::statement update_video_counts{"access.update_video_counts", R"(
    with due as (
      select course_id, boom_media, lesson_id
      from (
        select course_id, boom_media
        from media
        where next_count_at <= now()
        order by next_count_at, course_id
        limit $1
        for update skip locked
      ) m
      left join catalog.v_lesson_media using (course_id, boom_media)
    ),
    unfinished as materialized (
      select course_id, lesson_id, count(distinct user_id) as n
      from grants g
      where course_id = any (array(select course_id from due))
        and state in ('pending', 'requested', 'failed')
        and entitled_by is distinct from 'canary'
        and not exists ( -- A student who is moving to another subscription has two grants.
          select from grants former
          where (former.user_id, former.course_id, former.lesson_id, former.state) = (g.user_id, g.course_id, g.lesson_id, 'confirmed')
        )
      group by 1, 2
    )
    update media m
    set next_count_at = date_trunc('minute', now()) + interval '1 minute',
        earned_count = coalesce(u.n, 0) + (
          select count(distinct user_id)
          from grants g
          where g.course_id = m.course_id
            and g.lesson_id = due.lesson_id
            and g.state = 'confirmed'
            and g.entitled_by is distinct from 'canary'
            -- A closed course keeps its grants confirmed, so that they can come back.
            and not exists (
              select from accounts.v_course_closures k
              where (k.user_id, k.course_id) = (g.user_id, g.course_id)
            )
        )
    from due
    left join unfinished u using (course_id, lesson_id)
    where (m.course_id, m.boom_media) = (due.course_id, due.boom_media))"};

constexpr db::statement update_poster{"access.update_poster", R"(
    update media
    set poster_url = $3,
        poster = $4,
        poster_id = case when $4::bytea is not null then gen_random_uuid() end,
        next_fetch_at = case
          when status = 'ready' and next_fetch_at > now() + interval '2 minutes'
            then checked_at + interval '12 hours'
          else next_fetch_at
        end
    where course_id = $1 and boom_media = $2)"};

constexpr db::statement bump_media_version{"access.bump_media_version", R"(
    insert into media_versions as v (course_id)
    values ($1)
    on conflict (course_id) do update
    set version = v.version + 1)"};

} // namespace

const db::due_condition video_metadata_is_due{std::chrono::seconds(2), R"(
    (select min(next_fetch_at) from media) <= now()
    or exists (
      select from media m
      full join catalog.v_lesson_media v using (course_id, boom_media)
      where m.course_id is null
        or v.course_id is null
        or m.subscription_code is distinct from v.effective_subscription
    ))"};

std::optional<videos_due> claim_due_videos(db::transaction& tx, const base::keyring& keys)
{
    tx.exec(add_attached);
    tx.exec(delete_detached);
    const auto courses = read_courses(tx);
    std::vector<std::int64_t> readable;
    for (const auto& c : courses)
        if (c.key_works && !c.api_key_ciphertext.empty())
            readable.push_back(c.course_id);
    const auto due = tx.exec(select_courses_with_due_media, readable);
    if (due.empty())
        return std::nullopt;
    videos_due out;
    out.course_id = db::get<std::int64_t>(due[0], "course_id");
    for (const auto& row : tx.exec(claim_due_media, out.course_id, video_batch_size))
        out.videos.push_back(db::read<due_video>(row));
    const auto course = std::find_if(
        courses.begin(), courses.end(), [&](const course_row& c) { return c.course_id == out.course_id; });
    std::string problem;
    out.api_key = decrypt_api_key(keys, *course, problem);
    out.key_digest = key_digest_of(*course);
    if (out.api_key.empty() || out.videos.empty())
        return std::nullopt;
    return out;
}

void save_video_metadata(
    db::transaction& tx, const videos_due& checked, const std::vector<video_info>& video_details)
{
    bool has_changed = false, completes_replacement = false;
    for (const auto& video : checked.videos) {
        const auto found = std::ranges::find(video_details, video.boom_media, &video_info::media);
        const auto details = found == video_details.end()
                                 ? video_info{.media = video.boom_media, .poster_url = video.poster_url}
                                 : *found;
        for (const auto& row : tx.exec(record_video_check, checked.course_id, video.boom_media,
                 video.subscription_code, details.seconds, video.status, details.poster_url, details.title))
        {
            has_changed |= db::get<bool>(row, "has_changed");
            completes_replacement |= db::get<bool>(row, "completes_replacement");
            if (db::get<bool>(row, "has_become_ready"))
                tx.exec(resume_calls_of_video, checked.course_id, video.boom_media);
        }
    }
    for (const auto& [subscription, is_known] : checked.is_subscription_known)
        if (is_known)
            record_seen_subscription(tx, checked.course_id, checked.key_digest, subscription);
        else
            record_unknown_subscription(tx, checked.course_id, checked.key_digest, subscription);
    if (has_changed)
        tx.exec(bump_media_version, checked.course_id);
    if (completes_replacement)
        mark_course_dirty(tx, checked.course_id);
}

void request_video_checks(db::transaction& tx, std::int64_t course_id, std::optional<std::int64_t> lesson_id)
{
    tx.exec(expedite_video_checks, course_id, lesson_id);
}

void record_rejected_video(db::transaction& tx, std::int64_t course_id, const std::string& boom_media)
{
    tx.exec(mark_video_rejected, course_id, boom_media);
}

const db::due_condition video_count_is_due{
    std::chrono::seconds(2), "exists (select from media where next_count_at <= now())"};

void count_video_students(db::transaction& tx)
{
    tx.exec(update_video_counts, video_batch_size);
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
