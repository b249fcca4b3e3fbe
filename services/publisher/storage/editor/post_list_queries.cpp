#include "storage/editor/post_list_queries.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::publisher {
namespace {

constexpr db::statement select_post_entries{"posts.select_post_entries", R"(
    select s.* from (
      select post_id from posts where ($1::bigint[] is null or course_id = any ($1))
        and send_at >= coalesce($2::timestamptz, '-infinity') and send_at < coalesce($3::timestamptz, 'infinity')
        and ($4::text is null or state = $4)
      order by send_at, post_id limit $5 offset $6) p
    join post_statuses s using (post_id) order by s.send_at, s.post_id)"};
constexpr db::statement count_post_entries{"posts.count_post_entries", R"(
    select count(*) from posts where ($1::bigint[] is null or course_id = any ($1)) and send_at >= $2 and send_at < $3)"};
constexpr db::statement select_post_entry{
    "posts.select_post_entry", "select * from post_statuses where post_id = $1"};
constexpr db::statement select_duplicate_posts{"posts.select_duplicate_posts", R"(
    select s.* from posts p join post_statuses s using (post_id)
    where p.post_id <> $1 and p.course_id = $2 and p.subject_kind = $3 and p.subject_id = $4
      and p.subject_kind <> 'none' and s.status not in ('cancelled', 'unsent')
      and p.send_at > $5::timestamptz - interval '23 hours' and p.send_at < $5::timestamptz + interval '23 hours'
      and exists (select from placements where post_id = p.post_id and channel_id = any ($6::uuid[]))
    order by p.send_at limit 3)"};
constexpr db::statement select_channel_choices{"posts.select_channel_choices", R"(
    select * from (
      select channel_id, title, course_id, can_post and ($1::bigint[] is null or course_id = any ($1)) as is_usable,
        channel_id in (select channel_id from placements where post_id = $2) as is_placed
      from telegram.v_channels) c
    where is_usable or is_placed order by title, channel_id)"};
constexpr db::statement select_placements_in_post{
    "posts.select_placements_in_post", "select * from placements where post_id = $1 order by channel_id"};

} // namespace

std::vector<post_entry> list_posts(db::transaction& tx, const course_list& courses, const post_filter& filter)
{
    return db::read_all<post_entry>(tx.exec(
        select_post_entries, courses, filter.from, filter.until, filter.state, filter.limit, filter.offset));
}

std::int64_t count_posts(
    db::transaction& tx, const course_list& courses, base::time_point from, base::time_point until)
{
    return db::get<std::int64_t>(tx.exec(count_post_entries, courses, from, until)[0], "count");
}

post_entry load_post_entry(db::transaction& tx, const base::uuid& post_id)
{
    return db::read_first<post_entry>(tx.exec(select_post_entry, post_id)).value();
}

std::vector<post_entry> find_nearby_posts_on_subject(
    db::transaction& tx, const post& post, const std::vector<base::uuid>& channel_ids)
{
    return db::read_all<post_entry>(tx.exec(select_duplicate_posts, post.post_id, post.course_id,
        post.subject_kind, post.subject_id, post.send_at, channel_ids));
}

std::vector<channel_choice> list_channel_choices(
    db::transaction& tx, const course_list& courses, const base::uuid& post_id)
{
    return db::read_all<channel_choice>(tx.exec(select_channel_choices, courses, post_id));
}

std::vector<post_placement> list_placements(db::transaction& tx, const base::uuid& post_id)
{
    return db::read_all<post_placement>(tx.exec(select_placements_in_post, post_id));
}

} // namespace coursegate::publisher
