#include "storage/wallet/user_tickets_and_calendar.hpp"

#include "domain/link_secret.hpp"
#include "storage/shows/show_queries.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::box_office {
namespace {

constexpr db::statement select_awaited_tickets{"tickets.select_awaited_tickets", R"(
    select distinct s.title from billing.v_bought_goods b
    join tickets.ticket_types k on k.ticket_type_id = b.item_id join tickets.shows s using (show_id)
    where b.user_id = $1 and not exists (select from tickets.tickets t where t.order_id = b.order_id and t.ticket_type_id = k.ticket_type_id))"};

constexpr db::statement select_name_of_school{
    "tickets.select_name_of_school", "select name from catalog.v_school"};

constexpr db::statement select_calendar_link{"tickets.select_calendar_link",
    "select from tickets.calendar_links where user_id = $1 and not tickets.is_link_revoked(user_id, created_at)"};

constexpr db::statement upsert_calendar_link{"tickets.upsert_calendar_link", R"(
    insert into tickets.calendar_links (user_id, token_hash) values ($1, $2)
    on conflict (user_id) do update set token_hash = excluded.token_hash, created_at = now())"};

constexpr db::statement delete_calendar_link{
    "tickets.delete_calendar_link", "delete from tickets.calendar_links where user_id = $1"};

constexpr db::statement select_author_issued_session{"tickets.select_author_issued_session", R"(
    select from accounts.v_delegated_sessions where session_id = $1 and ($2::bigint is null or $2 <> all (courses)))"};

constexpr db::statement select_calendar_owner{"tickets.select_calendar_owner", R"(
    select l.user_id, s.locale, s.time_zone from tickets.calendar_links l join accounts.v_students s using (user_id)
    where l.token_hash = $1 and not tickets.is_link_revoked(l.user_id, l.created_at))"};

// A cancelled show stays after its refund, so that a calendar shows the cancellation and not just a gap.
constexpr db::statement select_calendar_shows{"tickets.select_calendar_shows", R"(
    select s.* from tickets.shows s
    where s.state <> 'draft' and s.ends_at > now() - interval '1 year' and s.show_id in (
        select t.show_id from tickets.tickets t join tickets.shows c using (show_id)
        where t.holder_id = $1 and (t.state = 'valid' or (c.state = 'cancelled' and t.returned_at >= c.scheduled_at))
        union select c.show_id from accounts.v_course_students u join tickets.shows c using (course_id)
        where u.user_id = $1 and u.has_access and c.audience = 'course'
        union select c.show_id from billing.v_bought_goods b
        join tickets.ticket_types k on k.ticket_type_id = b.item_id and k.season is not null
        join tickets.shows c on b.since < c.ends_at and b.until > c.starts_at
        join tickets.shows_without_pass z on z.show_id = c.show_id
        where b.user_id = $1 and $1 in (select user_id from tickets.season_holders(c)))
    order by s.starts_at desc limit 500)"};

own_ticket_status ticket_status_for_user(const ticket& ticket, const base::uuid& user_id)
{
    if (ticket.holder_id != user_id)
        return own_ticket_status::transferred;
    if (ticket.state != ticket_state::valid)
        return own_ticket_status::returned;
    if (ticket.is_cancelled)
        return own_ticket_status::cancelled;
    return ticket.ends_at <= base::now() ? own_ticket_status::over : own_ticket_status::valid;
}

} // namespace

wallet load_wallet(db::transaction& tx, const base::keyring& keys, const base::uuid& user_id)
{
    wallet out;
    for (auto& ticket : list_user_tickets(tx, user_id)) {
        auto show_entry =
            std::ranges::find(out.shows, ticket.show_id, [](const own_show& s) { return s.details.show_id; });
        if (show_entry == out.shows.end())
            show_entry = out.shows.insert(
                show_entry, {find_show(tx, ticket.show_id).value(), load_channel_titles(tx, ticket.show_id)});
        const auto status = ticket_status_for_user(ticket, user_id);
        auto code =
            status == own_ticket_status::valid ? current_ticket_code(tx, keys, ticket) : std::string();
        show_entry->tickets.push_back({std::move(ticket), status, std::move(code)});
    }
    out.awaited = db::column<std::string>(tx.exec(select_awaited_tickets, user_id), "title");
    out.has_calendar_link = !tx.exec(select_calendar_link, user_id).empty();
    return out;
}

std::string school_name(db::transaction& tx)
{
    const auto rows = tx.exec(select_name_of_school);
    return rows.empty() ? std::string() : db::get_optional<std::string>(rows[0], "name").value_or("");
}

void set_calendar_link(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const std::string& token)
{
    const auto target = "user/" + base::to_string(user_id);
    if (!token.empty()) {
        tx.exec(upsert_calendar_link, user_id, db::bytea_param(link_lookup_key(token)));
        site::write_audit(tx, "box-office", by, "ticket.calendar_on", target, nullptr, nullptr);
    }
    else if (tx.exec(delete_calendar_link, user_id).affected_rows() > 0)
        site::write_audit(tx, "box-office", by, "ticket.calendar_off", target, nullptr, nullptr);
}

std::optional<personal_calendar> find_calendar_by_token(db::transaction& tx, const std::string& token)
{
    const auto owner = tx.exec(select_calendar_owner, db::bytea_param(link_lookup_key(token)));
    if (owner.empty())
        return std::nullopt;
    return personal_calendar{
        {db::get<std::string>(owner[0], "locale"), db::get<std::string>(owner[0], "time_zone")},
        db::read_all<show>(tx.exec(select_calendar_shows, db::get<base::uuid>(owner[0], "user_id")))};
}

bool is_author_issued_session(
    db::transaction& tx, const base::uuid& session_id, std::optional<std::int64_t> course_id)
{
    return !tx.exec(select_author_issued_session, session_id, course_id).empty();
}

void delete_wallet_data(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_calendar_link, user_id);
}

} // namespace coursegate::box_office
