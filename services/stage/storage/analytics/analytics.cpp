#include "storage/analytics/analytics.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/display_name.hpp"

#include <algorithm>

namespace coursegate::stage {
namespace {

constexpr db::statement select_audience_totals{"numbers.select_audience_totals", R"(
    select count(*) as eligible_viewer_count, count(since) as total_viewer_count, count(*) filter (where live_seconds > 0) as live_viewer_count,
        count(*) filter (where has_replayed) as recording_viewer_count, coalesce(sum(live_seconds), 0)::bigint as live_seconds,
        coalesce(sum(recording_seconds), 0)::bigint as recording_seconds, count(*) filter (where has_seen_offer) as offer_viewer_count,
        count(*) filter (where has_bought) as buyer_count, stage.viewer_count($1)::bigint as viewers_now
    from stage.viewer_stats($1))"};

// A show lasts 14 days at most, so a stream that nobody ends is cut there.
constexpr db::statement select_stream_minutes{"numbers.select_stream_minutes", R"(
    with v as materialized (select minute, count(*) as viewers from stage.viewed_minutes where show_id = $1 group by minute)
    select minute, to_char(minute at time zone $2, 'HH24:MI') as clock, coalesce(v.viewers, 0) as viewers,
        coalesce((select title from stage.offer_spans o where o.show_id = $1 and minute between first_minute and last_minute
            order by offer_id desc limit 1), '') as offer
    from generate_series(date_trunc('minute', $3::timestamptz),
        least(coalesce($4, now()), $3::timestamptz + interval '14 days'), interval '1 minute') minute
    left join v using (minute) order by minute)"};

constexpr db::statement select_previous_stream{"numbers.select_previous_stream", R"(
    select show_id, title, started_at, ended_at from stage.streams join tickets.v_shows using (show_id)
    where course_id = $1 and started_at < $2 and not is_of_former_author
    order by started_at desc limit 1)"};

constexpr db::statement select_offer_analytics{"numbers.select_offer_analytics", R"(
    with v as materialized (select offer_id, count(*) as viewers
        from (select distinct offer_id, user_id from stage.offer_sightings where show_id = $1) s group by offer_id)
    select offer_id, title, shown_at, hidden_at, to_char(shown_at at time zone $2, 'HH24:MI') as clock,
        coalesce(v.viewers, 0) as viewers
    from stage.offers left join v using (offer_id) where show_id = $1 order by offer_id)"};

constexpr db::statement select_unrefunded_orders{"numbers.select_unrefunded_orders", R"(
    select date_trunc('minute', paid_at) as minute, offer_id, is_tip, currency, sum(amount)::bigint as amount, count(*) as orders
    from stage.unrefunded_orders($1) group by 1, 2, 3, 4 order by currency)"};

constexpr db::statement count_ratings_by_stars{"numbers.count_ratings_by_stars", R"(
    select count(r.user_id) as ratings from generate_series(1, 5) n left join stage.ratings r on r.show_id = $1 and r.stars = n
    group by n order by n)"};

constexpr db::statement select_last_comments{"numbers.select_last_comments",
    "select stars::int, comment from stage.ratings where show_id = $1 and comment <> '' order by rated_at desc limit 20"};

constexpr db::statement select_listed_viewers{"numbers.select_listed_viewers", R"(
    select case when p.since is not null then trim(concat_ws(' ', n.first_name, n.last_name))
        else accounts.visible_name(p.user_id, array(select course_id from tickets.v_shows where show_id = $1::uuid), '') end as name,
        coalesce(e.email, '') as email, p.since, p.live_seconds,
        p.recording_seconds, p.has_seen_offer, case when $3 then p.has_bought end as has_bought, r.stars::int,
        coalesce(r.comment, '') as comment
    from stage.viewer_stats($1) p join accounts.v_names n using (user_id) left join accounts.v_emails e using (user_id)
    left join stage.ratings r on r.show_id = $1 and r.user_id = p.user_id
    where p.is_listed and case $2::text when 'watched' then p.since is not null when 'absent' then p.since is null
        when 'offer' then p.has_seen_offer when 'bought' then $3 and p.has_bought when 'rated' then r.stars is not null
        else true end
    order by p.live_seconds + p.recording_seconds desc, p.user_id offset $4 limit $5)"};

void add_to_sums(std::vector<base::money>& sums, const std::vector<base::money>& amounts)
{
    for (const auto& amount : amounts)
        if (const auto sum = std::ranges::find(sums, amount.currency, &base::money::currency);
            sum != sums.end())
            sum->parts += amount.parts;
        else
            sums.push_back(amount);
}

void add_stream_orders(db::transaction& tx, const base::uuid& show_id, stream_analytics& out)
{
    for (const auto& row : tx.exec(select_unrefunded_orders, show_id)) {
        const bool is_tip = db::get<bool>(row, "is_tip");
        stream_revenue row_revenue{is_tip ? 0 : db::get<std::int64_t>(row, "orders")};
        if (const auto amount = db::get<std::int64_t>(row, "amount"); amount > 0)
            (is_tip ? row_revenue.tip : row_revenue.sales)
                .push_back({amount, base::parse_currency(db::get<std::string>(row, "currency")).value()});
        out.revenue_totals.add(row_revenue);
        const auto minute =
            std::ranges::find(out.minutes, db::get<base::time_point>(row, "minute"), &stream_minute::minute);
        if (minute != out.minutes.end())
            minute->revenue_totals.add(row_revenue);
        const auto offer_id = db::get_optional<std::int64_t>(row, "offer_id").value_or(0);
        if (const auto offer = std::ranges::find(out.offers, offer_id, &offer_analytics::offer_id);
            offer != out.offers.end())
            offer->revenue_totals.add(row_revenue);
    }
}

} // namespace

void stream_revenue::add(const stream_revenue& other)
{
    orders += other.orders;
    add_to_sums(sales, other.sales);
    add_to_sums(tip, other.tip);
}

previous_stream load_previous_stream(db::transaction& tx, const stream& stream)
{
    const auto found = tx.exec(select_previous_stream, stream.course_id, stream.started_at);
    if (found.empty())
        return {};
    const auto minutes = tx.exec(select_stream_minutes, db::get<base::uuid>(found[0], "show_id"),
        stream.time_zone, db::get<base::time_point>(found[0], "started_at"),
        db::get_optional<base::time_point>(found[0], "ended_at"));
    return {db::get<std::string>(found[0], "title"), db::column<std::int64_t>(minutes, "viewers")};
}

stream_analytics load_stream_analytics(db::transaction& tx, const stream& stream)
{
    stream_analytics out;
    out.audience = db::read<audience_totals>(tx.exec(select_audience_totals, stream.show_id)[0]);
    for (const auto& row :
        tx.exec(select_stream_minutes, stream.show_id, stream.time_zone, stream.started_at, stream.ended_at))
    {
        out.minutes.push_back({db::get<base::time_point>(row, "minute"), db::get<std::string>(row, "clock"),
            db::get<std::int64_t>(row, "viewers"), db::get<std::string>(row, "offer")});
        out.peak_viewer_count = std::max(out.peak_viewer_count, out.minutes.back().viewers);
    }
    for (const auto& row : tx.exec(select_offer_analytics, stream.show_id, stream.time_zone))
        out.offers.push_back({db::get<std::int64_t>(row, "offer_id"), db::get<std::string>(row, "title"),
            db::get<base::time_point>(row, "shown_at"), db::get_optional<base::time_point>(row, "hidden_at"),
            db::get<std::string>(row, "clock"), db::get<std::int64_t>(row, "viewers")});
    add_stream_orders(tx, stream.show_id, out);
    out.stars = db::column<std::int64_t>(tx.exec(count_ratings_by_stars, stream.show_id), "ratings");
    out.comments = db::read_all<rating>(tx.exec(select_last_comments, stream.show_id));
    return out;
}

std::vector<listed_viewer> list_viewers(
    db::transaction& tx, const base::uuid& show_id, const viewer_search& search)
{
    auto out = db::read_all<listed_viewer>(
        tx.exec(select_listed_viewers, show_id, search.only, search.with_sales, search.offset, search.limit));
    for (auto& viewer : out)
        viewer.email = site::display_email(viewer.email);
    return out;
}

} // namespace coursegate::stage
