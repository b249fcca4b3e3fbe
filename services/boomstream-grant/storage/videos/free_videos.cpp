#include "storage/videos/free_videos.hpp"

#include "coursegate/db/rows.hpp"
#include "storage/courses/secret_encryption.hpp"
#include "storage/planning/access_codes.hpp"

namespace coursegate::boomstream_grant {

BOOST_DESCRIBE_STRUCT(visitor_buyer, (), (day, hash, ends_at, is_over))
BOOST_DESCRIBE_STRUCT(free_video, (),
    (free_video_id, claim_count, course_id, boom_media, subscription_code, is_wanted, failures))

namespace {

// One instance at a time, so that an older reading of the catalog never overwrites a newer one.
constexpr db::statement lock_free_videos{
    "access.lock_free_videos", "select pg_advisory_xact_lock(hashtext('access.free_videos'))"};

constexpr db::statement sync_with_catalog{"access.sync_with_catalog", R"(
    with wanted as (
      select course_id, m.boom_media, w.subscription_code, w.requested_at, lesson_id, m.part,
        row_number() over (
          partition by course_id order by s.module_position, s.lesson_position, lesson_id, m.part)::int
          as position
      from catalog.v_free_lesson_requests w
      join catalog.v_lesson_media m using (course_id, lesson_id)
      join learning.v_structure s using (course_id, lesson_id)
      join catalog.v_courses c using (course_id)
      where w.subscription_code is not null
        and c.state = 'connected'
        and coalesce(c.access_until > now(), true)
        and not s.is_removed
    ),
    unwanted as (
      update free_videos
      set is_wanted = false,
          due_at = now()
      where is_wanted
        and (course_id, boom_media, subscription_code) not in (
          select course_id, boom_media, subscription_code
          from wanted
        )
    )
    insert into free_videos (course_id, boom_media, subscription_code, requested_at, lesson_id, part,
      position)
    table wanted
    except
    select course_id, boom_media, subscription_code, requested_at, lesson_id, part, position
    from free_videos
    where is_wanted
    on conflict (course_id, boom_media, subscription_code) do update
    set is_wanted = true,
        requested_at = excluded.requested_at,
        lesson_id = excluded.lesson_id,
        part = excluded.part,
        position = excluded.position,
        problem = null,
        due_at = now())"};

constexpr db::statement claim_free_video{"access.claim_free_video", R"(
    update free_videos
    set claim_count = claim_count + 1,
        due_at = null,
        claimed_until = now() + $2::bigint * interval '1 millisecond'
    where free_video_id = (
      select free_video_id
      from free_videos
      where greatest(claimed_until, due_at) <= now() and course_id = any($1::bigint[])
      order by is_wanted, position
      limit 1
      for update skip locked
    )
    returning *)"};

constexpr db::statement select_video_due_soon{"access.select_video_due_soon", R"(
    select 1
    from free_videos
    where greatest(claimed_until, due_at) < now() + interval '15 seconds'
    limit 1)"};

constexpr db::statement add_visitor{"access.add_visitor", R"(
    insert into visitor_buyers (free_video_id, day, hash)
    values ($1, (now() at time zone 'UTC')::date, $2)
    on conflict do nothing)"};

// A buyer is over after its second day, or at once if the video is no longer free ($2 is false).
constexpr db::statement select_visitors{"access.select_visitors", R"(
    select day::text, hash,
      (day + 2)::timestamp at time zone 'UTC' as ends_at,
      not $2::boolean or day < (now() at time zone 'UTC')::date - 1 as is_over
    from visitor_buyers
    where free_video_id = $1
    order by visitor_buyers.day desc)"};

constexpr db::statement renew_claim{"access.renew_claim", R"(
    update free_videos
    set claimed_until = now() + $3::bigint * interval '1 millisecond'
    where free_video_id = $1 and claim_count = $2 and not exists (select from accounts.v_boomstream_pause))"};

constexpr db::statement update_visitor{
    "access.update_visitor", "update visitor_buyers set is_live = $3 where free_video_id = $1 and hash = $2"};

constexpr db::statement delete_visitor{
    "access.delete_visitor", "delete from visitor_buyers where free_video_id = $1 and hash = $2"};

// The catalog may have changed during the attempt, and then due_at is set already.
constexpr db::statement record_done{"access.record_done", R"(
    update free_videos
    set claimed_until = null,
        failures = 0,
        problem = null,
        detail = '',
        due_at = coalesce(due_at,
          (
            select (max(day) + 1)::timestamp at time zone 'UTC'
            from visitor_buyers
            where free_video_id = $1
          ))
    where free_video_id = $1 and claim_count = $2)"};

// $1 video, $2 the number of the claim, $3 the problem to report or null, $4 the error message, $5 milliseconds
// until a retry
constexpr db::statement record_failure{"access.record_failure", R"(
    update free_videos
    set claimed_until = null,
        failures = failures + 1,
        problem = $3,
        detail = $4,
        due_at = coalesce(due_at, now() + $5::bigint * interval '1 millisecond')
    where free_video_id = $1 and claim_count = $2)"};

} // namespace

void sync_free_videos(db::transaction& tx)
{
    tx.exec(lock_free_videos);
    tx.exec(sync_with_catalog);
}

std::optional<free_video> claim_next_free_video(
    db::transaction& tx, const base::keyring& keys, std::chrono::milliseconds claim_duration)
{
    const auto writable = decrypt_writable_keys(keys, read_courses(tx));
    const auto rows = tx.exec(claim_free_video, writable.ids, std::int64_t{claim_duration.count()});
    if (rows.empty())
        return std::nullopt;
    auto video = db::read<free_video>(rows[0]);
    video.api_key = writable.api_keys.at(video.course_id);
    if (video.is_wanted)
        tx.exec(add_visitor, video.free_video_id, unused_code(tx, keys).expose());
    video.visitors =
        db::read_all<visitor_buyer>(tx.exec(select_visitors, video.free_video_id, video.is_wanted));
    return video;
}

bool is_free_video_due_soon(db::transaction& tx)
{
    return !tx.exec(select_video_due_soon).empty();
}

bool renew_free_video_claim(
    db::transaction& tx, const free_video& video, std::chrono::milliseconds claim_duration)
{
    return tx.exec(renew_claim, video.free_video_id, video.claim_count, std::int64_t{claim_duration.count()})
               .affected_rows() == 1;
}

void set_visitor_live(db::transaction& tx, const free_video& video, const std::string& hash, bool is_live)
{
    tx.exec(update_visitor, video.free_video_id, hash, is_live);
}

void delete_visitor_buyer(db::transaction& tx, const free_video& video, const std::string& hash)
{
    tx.exec(delete_visitor, video.free_video_id, hash);
}

void record_free_video_done(db::transaction& tx, const free_video& video)
{
    tx.exec(record_done, video.free_video_id, video.claim_count);
}

void record_free_video_failed(db::transaction& tx, const free_video& video,
    std::optional<free_video_problem> problem, const std::string& detail, std::chrono::milliseconds retry_in)
{
    tx.exec(record_failure, video.free_video_id, video.claim_count, problem, detail,
        std::int64_t{retry_in.count()});
}

void wake_free_videos(db::transaction& tx)
{
    tx.wake_after_commit(free_videos_topic);
}

} // namespace coursegate::boomstream_grant
