#include "storage/analytics/post_stats.hpp"

#include "coursegate/db/rows.hpp"

#include <set>

namespace coursegate::publisher {

BOOST_DESCRIBE_STRUCT(post_stats, (), (post_id, series, course_id, title, send_at))
BOOST_DESCRIBE_STRUCT(link_stats, (), (code, text_variant_number, platform, channel_id, channel))
BOOST_DESCRIBE_STRUCT(conversion_stats, (), (clicks, orders, registrations, buyers))

namespace {

constexpr db::statement select_posts_with_results{"posts.select_posts_with_results", R"(
    select post_id from posts.posts p
    where ($1::bigint[] is null or course_id = any($1))
      and exists (select from posts.links l where l.post_id = p.post_id and l.is_published)
      and (send_at > now() - make_interval(days => $2)
        or exists (select from posts.text_exports c where c.post_id = p.post_id and c.created_at > now() - make_interval(days => $2)))
    order by send_at desc limit 2000)"};

// A row for each link and currency; a link without orders has one row, without a currency. A series is the posts with
// one subject and the same texts.
constexpr db::statement select_link_results{"posts.select_link_results", R"(
    with series as (select distinct course_id, subject_kind, subject_id, texts from posts.posts
      where post_id = any($1::uuid[]) and cardinality(texts) = 2),
    chosen as (select unnest($1::uuid[]) as post_id
      union select post_id from posts.posts join series using (course_id, subject_kind, subject_id, texts))
    select md5((p.course_id, p.subject_kind, p.subject_id, p.texts)::text) as series, p.post_id, p.course_id,
      p.subject_title as title, p.send_at, l.code, l.text_variant_number, l.platform, l.channel_id,
      coalesce(h.title, '') as channel,
      (select coalesce(sum(c.clicks), 0) from posts.clicks c where c.code = l.code) as clicks,
      coalesce(o.orders, 0) as orders, coalesce(o.registrations, 0) as registrations,
      coalesce(o.buyers, 0) as buyers, o.currency, o.amount
    from chosen join posts.posts p using (post_id) join posts.links l on l.post_id = p.post_id and l.is_published
    left join telegram.v_channels h on h.channel_id = l.channel_id
    left join lateral (select currency, sum(revenue)::bigint as amount, count(*) filter (where is_sale) as orders,
        count(*) filter (where is_free) as registrations, count(*) filter (where ordinal = 1) as buyers
      from (select s.*, row_number() over (partition by s.user_id) as ordinal from billing.v_course_sales_by_source s
        where s.course_id = p.course_id and s.tracking_tag = 'post-' || l.code) s
      group by currency) o on true
    order by p.send_at desc, p.post_id, l.text_variant_number, l.channel_id is null, channel, l.platform, l.code)",
    db::keep_custom_plan};

// No row if the post's seller has a course outside $2, the courses that the viewer may see (null: all).
constexpr db::statement select_promoted_show{"posts.select_promoted_show", R"(
    select subject_id::uuid as show_id from posts.posts p where post_id = $1 and subject_kind = 'show'
      and not exists (select from billing.v_seller_courses c join billing.v_seller_courses o using (seller_id)
        where c.course_id = p.course_id and o.course_id <> all ($2::bigint[])))"};

// The orders that came by the post's own links are counted already. Windows match the people, because the planner
// expects few orders for a link, and would join them in a nested loop.
constexpr db::statement select_later_purchases{"posts.select_later_purchases", R"(
    select currency, count(*) as orders, sum(revenue)::bigint as amount
    from (select order_id, bool_or(by_post) over (partition by user_id) as came_by_post,
        bool_or(by_post) over (partition by order_id) as is_counted
      from (select s.order_id, s.user_id, true as by_post from posts.posts p join posts.links l using (post_id)
          join billing.v_course_sales_by_source s on s.course_id = p.course_id and s.tracking_tag = 'post-' || l.code
          where p.post_id = $1
        union all select order_id, user_id, false from tickets.v_event_orders where show_id = $2) orders) marked
    join billing.v_paid_orders using (order_id) where came_by_post and not is_counted group by 1)",
    db::keep_custom_plan};

// The row with the hour 'epoch' holds the sum of the clicks that are older than 90 days.
constexpr db::statement select_clicks_by_hour{"posts.select_clicks_by_hour", R"(
    select hour, sum(clicks) as clicks from posts.clicks where post_id = $1 and hour > 'epoch' group by hour order by hour)"};

std::vector<post_stats> load_stats_by_ids(db::transaction& tx, const std::vector<base::uuid>& post_ids)
{
    std::vector<post_stats> out;
    std::map<std::string, std::map<int, conversion_stats>> by_series;
    for (const auto& row : tx.exec(select_link_results, post_ids)) {
        if (out.empty() || out.back().post_id != db::get<base::uuid>(row, "post_id"))
            out.push_back(db::read<post_stats>(row));
        auto& links = out.back().links;
        auto conversions = db::read<conversion_stats>(row);
        if (links.empty() || links.back().code != db::get<std::string>(row, "code"))
            links.push_back(db::read<link_stats>(row));
        else
            conversions.clicks = 0; // the link's first row has had them
        if (const auto amount = db::get_optional<std::int64_t>(row, "amount"); amount.value_or(0) != 0)
            conversions.money[db::get<std::string>(row, "currency")] = *amount;
        links.back().totals += conversions;
        out.back().totals += conversions;
        by_series[out.back().series][links.back().text_variant_number] += conversions;
    }
    const std::set requested_ids(post_ids.begin(), post_ids.end());
    std::erase_if(out, [&](const post_stats& stats) { return !requested_ids.contains(stats.post_id); });
    for (auto& r : out)
        r.by_variant = by_series[r.series];
    return out;
}

} // namespace

conversion_stats& conversion_stats::operator+=(const conversion_stats& other)
{
    clicks += other.clicks;
    orders += other.orders;
    registrations += other.registrations;
    buyers += other.buyers;
    for (const auto& [currency, amount] : other.money)
        money[currency] += amount;
    return *this;
}

std::optional<post_stats> find_post_stats(db::transaction& tx, const base::uuid& post_id)
{
    auto stats = load_stats_by_ids(tx, {post_id});
    return stats.empty() ? std::nullopt : std::optional(std::move(stats.front()));
}

std::vector<post_stats> list_post_stats(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses, int days)
{
    return load_stats_by_ids(
        tx, db::column<base::uuid>(tx.exec(select_posts_with_results, courses, days), "post_id"));
}

std::optional<conversion_stats> load_later_purchases(
    db::transaction& tx, const base::uuid& post_id, const std::optional<std::vector<std::int64_t>>& courses)
{
    const auto show = tx.exec(select_promoted_show, post_id, courses);
    if (show.empty())
        return std::nullopt;
    conversion_stats out;
    for (const auto& row : tx.exec(select_later_purchases, post_id, db::get<base::uuid>(show[0], "show_id")))
    {
        out.orders += db::get<std::int64_t>(row, "orders");
        out.money[db::get<std::string>(row, "currency")] = db::get<std::int64_t>(row, "amount");
    }
    return out;
}

std::vector<hourly_clicks> clicks_by_hour(db::transaction& tx, const base::uuid& post_id)
{
    return db::read_all<hourly_clicks>(tx.exec(select_clicks_by_hour, post_id));
}

} // namespace coursegate::publisher
