#include "storage/analytics/tracking_links_and_clicks.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::publisher {

BOOST_DESCRIBE_STRUCT(post_targets, (), (titles, code))
BOOST_DESCRIBE_STRUCT(post_export, (), (platform, text_variant_number, code))

namespace {

constexpr db::statement select_post_of_link{
    "posts.select_post_of_link", "select post_id from posts.links where code = $1"};

constexpr db::statement call_count_click{"posts.call_count_click", "select posts.count_click($1, $2)"};

// Clicks older than 90 days are added to one row per link, whose hour is 'epoch'.
constexpr db::statement purge_old_clicks{"posts.purge_old_clicks", R"(
    with marks as (delete from posts.click_fingerprints where hour < now() - interval '25 hours'),
    old as (delete from posts.clicks where hour > 'epoch' and hour < now() - interval '90 days' returning *)
    insert into posts.clicks as c (code, hour, post_id, clicks)
    select code, 'epoch', post_id, sum(clicks) from old group by code, post_id
    on conflict (code, hour) do update set clicks = c.clicks + excluded.clicks)"};

constexpr db::statement select_post_targets{"posts.select_post_targets", R"(
    select coalesce(array_agg(h.title order by h.title), '{}') as titles,
      coalesce((array_agg(l.code order by h.title))[1], '') as code
    from posts.placements l join telegram.v_channels h using (channel_id) where l.post_id = $1)"};

constexpr db::statement select_post_exports{"posts.select_post_exports",
    "select platform, text_variant_number, code from posts.text_exports where post_id = $1 order by created_at desc"};

constexpr db::statement insert_post_export{"posts.insert_post_export",
    "insert into posts.text_exports (post_id, platform, text_variant_number) values ($1, $2, $3) on conflict do nothing"};

} // namespace

std::optional<base::uuid> find_post_by_link(db::transaction& tx, const std::string& code)
{
    const auto rows = tx.exec(select_post_of_link, code);
    return rows.empty() ? std::nullopt : std::optional(db::get<base::uuid>(rows[0], "post_id"));
}

void record_unique_click(db::transaction& tx, const std::string& code, std::int32_t fingerprint)
{
    tx.exec(call_count_click, code, fingerprint);
}

void purge_clicks(db::transaction& tx)
{
    tx.exec(purge_old_clicks);
}

post_targets load_post_targets(db::transaction& tx, const base::uuid& post_id)
{
    return db::read<post_targets>(tx.exec(select_post_targets, post_id)[0]);
}

std::vector<post_export> list_post_exports(db::transaction& tx, const base::uuid& post_id)
{
    return db::read_all<post_export>(tx.exec(select_post_exports, post_id));
}

bool add_post_export(
    db::transaction& tx, const base::uuid& post_id, link_platform platform, int text_variant_number)
{
    return tx.exec(insert_post_export, post_id, platform, text_variant_number).affected_rows() > 0;
}

} // namespace coursegate::publisher
