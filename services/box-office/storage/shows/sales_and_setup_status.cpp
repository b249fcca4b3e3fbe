#include "storage/shows/sales_and_setup_status.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::box_office {
namespace {

constexpr db::statement select_shows_of_courses{"tickets.select_shows_of_courses", R"(
    select * from tickets.shows where $1::bigint[] is null or course_id = any ($1) and not tickets.is_of_former_author(show_id)
    order by case when ends_at > now() and state <> 'cancelled' then starts_at end, starts_at desc, show_id
    limit $2 offset $3)"};

// billing does not know a draft, so a draft only learns whether its course has a seller.
constexpr db::statement select_show_status{"tickets.select_show_status", R"(
    select t.*, case when s.state = 'cancelled' or s.ends_at <= now() then '{}' else array_remove(array[
            case when s.state = 'draft' then 'announcement' end,
            (select coalesce(p.missing, case when c.seller_id is null then 'seller' end)
             from tickets.ticket_types k left join billing.v_listed_products p on p.item_id = k.ticket_type_id
             left join billing.v_seller_courses c on c.course_id = k.course_id
             where k.show_id = s.show_id and k.is_enabled and k.amount > 0
                 and (p.missing is null or p.missing in ('seller', 'terms', 'payment_method')) limit 1),
            case when s.is_online and not s.is_live and s.join_url = ''
                and not exists (select from telegram.v_show_channels g where g.show_id = s.show_id) then 'link' end,
            case when s.is_live and s.state = 'announced' and not exists (
                select from tickets.v_streams v where v.show_id = s.show_id and v.has_had_picture) then 'stream' end,
            case when not s.is_online and s.state = 'announced'
                and not exists (select from tickets.entrances d where d.show_id = s.show_id and d.ended_at is null
                    and d.secret_hash is not null) then 'entrance' end,
            case when s.poster_id is null then 'poster' end], null) end as missing,
        not exists (select from tickets.ticket_types k where k.show_id = s.show_id and k.amount > 0) as is_free,
        s.is_online and exists (select from tickets.v_streams v where v.show_id = s.show_id and v.ended_at is not null) as has_stream_ended
    from tickets.shows s cross join tickets.show_totals(s.show_id) t where s.show_id = $1)"};

constexpr db::statement select_refund_progress{"tickets.select_refund_progress", R"(
    select count(*) filter (where o.state <> 'paid' and o.refund_state = 'returned') as returned,
        count(*) filter (where o.state <> 'paid' and o.refund_state = 'in_progress') as in_progress,
        count(*) filter (where o.state = 'paid' and o.refund_state is distinct from 'stuck') as not_started,
        coalesce(array_agg(o.order_id::text order by o.number) filter (where o.refund_state = 'stuck'), '{}') as stuck_orders
    from tickets.ticket_types k join billing.v_goods_sales o on o.item_id = k.ticket_type_id
    where k.show_id = $1 and o.total > 0 and not o.is_complimentary)"};

constexpr db::statement select_usual_currency{"tickets.select_usual_currency",
    "select currency from billing.v_usual_currencies where course_id = $1 and language = $2"};

} // namespace

std::vector<show> list_course_shows(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses, int limit, int skipped)
{
    return db::read_all<show>(tx.exec(select_shows_of_courses, courses, limit, skipped));
}

show_status load_show_status(db::transaction& tx, const show& show)
{
    const auto rows = tx.exec(select_show_status, show.show_id);
    const auto row = rows.at(0);
    show_status out{db::get<std::int64_t>(row, "sold"), db::get<std::int64_t>(row, "held"),
        db::get<std::int64_t>(row, "waiting")};
    const auto currencies = db::get<std::vector<std::string>>(row, "currencies");
    const auto incomes = db::get<std::vector<std::int64_t>>(row, "incomes");
    for (std::size_t i = 0; i < incomes.size(); ++i)
        out.income.push_back({incomes[i], base::parse_currency(currencies.at(i)).value()});
    out.missing = db::get<std::vector<std::string>>(row, "missing");
    out.is_free = db::get<bool>(row, "is_free");
    out.has_stream_ended = db::get<bool>(row, "has_stream_ended");
    return out;
}

refund_progress load_refund_progress(db::transaction& tx, const base::uuid& show_id)
{
    return db::read<refund_progress>(tx.exec(select_refund_progress, show_id)[0]);
}

std::string find_usual_currency(db::transaction& tx, std::int64_t course_id, const std::string& language)
{
    const auto rows = tx.exec(select_usual_currency, course_id, language);
    return rows.empty() ? std::string() : db::get<std::string>(rows[0], "currency");
}

} // namespace coursegate::box_office
