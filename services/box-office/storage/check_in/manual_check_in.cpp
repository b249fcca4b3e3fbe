#include "storage/check_in/manual_check_in.hpp"

#include "domain/check_in/manual_check_in_rules.hpp"
#include "storage/tickets/ticket_rows.hpp"

namespace coursegate::box_office {
namespace {

constexpr db::statement select_open_check_in{"manual.select_open_check_in",
    "select from tickets.check_in_hours where show_id = $1 and now() between opens_at and closes_at"};

constexpr db::statement lock_listed_ticket{"manual.lock_listed_ticket",
    "select from tickets.tickets where ticket_id = $1 and show_id = $2 for no key update"};

// The attendee list is recorded as the show's only entrance without a `secret_hash`.
constexpr db::statement insert_list_entrance{"manual.insert_list_entrance", R"(
    insert into tickets.entrances (entrance_id, show_id, title, shows_attendee_names) values (gen_random_uuid(), $1, $2, false)
    on conflict do nothing)"};

constexpr db::statement select_entry_of_today{"manual.select_entry_of_today",
    "select from tickets.entries where show_id = $1 and ticket_id = $2 and is_today"};

constexpr db::statement insert_manual_scan{"manual.insert_manual_scan", R"(
    select v.is_new_entry from tickets.entrances d, tickets.record_scan(d.entrance_id, gen_random_uuid(), $2::bigint, null, null, now()) v
    where d.show_id = $1 and d.secret_hash is null)"};

constexpr db::statement undo_entries_of_today{"manual.undo_entries_of_today", R"(
    update tickets.scans set is_admitted = false, rejection_reason = 'undone'
    where scan_id in (select scan_id from tickets.entries where show_id = $1 and ticket_id = $2 and is_today))"};

ticket lock_ticket_for_check_in(db::transaction& tx, const show& show, const base::uuid& ticket_id)
{
    if (tx.exec(lock_listed_ticket, ticket_id, show.show_id).empty())
        throw site::not_found("Ticket not found.", "ticket_id");
    if (!is_check_in_open(tx, show))
        throw check_in_closed_error();
    return find_ticket(tx, ticket_id).value();
}

} // namespace

bool is_check_in_open(db::transaction& tx, const show& show)
{
    return !show.is_online && show.state == show_state::announced &&
           !tx.exec(select_open_check_in, show.show_id).empty();
}

void check_in_ticket(db::transaction& tx, const site::actor& by, const show& show,
    const base::uuid& ticket_id, const std::string& entrance_title)
{
    const auto ticket = lock_ticket_for_check_in(tx, show, ticket_id);
    require_admission_to_venue(ticket);
    if (!tx.exec(select_entry_of_today, show.show_id, ticket_id).empty())
        return;
    tx.exec(insert_list_entrance, show.show_id, entrance_title);
    if (!db::get_first<bool>(tx.exec(insert_manual_scan, show.show_id, ticket.number), "is_new_entry")
            .value_or(false))
        throw too_many_check_ins_error();
    audit_ticket(tx, by, "ticket.check_in", ticket);
}

void undo_check_in(db::transaction& tx, const site::actor& by, const show& show, const base::uuid& ticket_id)
{
    const auto locked = lock_ticket_for_check_in(tx, show, ticket_id);
    if (tx.exec(undo_entries_of_today, show.show_id, ticket_id).affected_rows() > 0)
        audit_ticket(tx, by, "ticket.undo_check_in", locked);
}

} // namespace coursegate::box_office
