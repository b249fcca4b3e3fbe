#include "storage/tickets/tickets.hpp"

#include "storage/tickets/ticket_rows.hpp"

#include "coursegate/site/request_error.hpp"

namespace coursegate::box_office {
namespace {

constexpr db::statement select_one_ticket{
    "tickets.select_one_ticket", "select * from tickets.ticket_facts where ticket_id = $1"};

constexpr db::statement select_tickets_of_person{"tickets.select_tickets_of_person",
    "select * from tickets.ticket_facts where holder_id = $1 or buyer_id = $1 order by starts_at, show_id, number"};

// `for update` also waits for a transaction that is adding a scan of the ticket.
constexpr db::statement lock_held_ticket{"tickets.lock_held_ticket",
    "select from tickets.tickets where ticket_id = $1 and holder_id = $2 for update"};

constexpr db::statement update_merged_tickets{"tickets.update_merged_tickets", R"(
    update tickets.tickets set buyer_id = case when buyer_id = $1 then $2 else buyer_id end,
      holder_id = case when holder_id = $1 then $2 else holder_id end,
      transfer_token_hash = case when holder_id is distinct from $1 then transfer_token_hash end
    where buyer_id = $1 or holder_id = $1)"};

constexpr db::statement clear_deleted_holder{"tickets.clear_deleted_holder",
    "update tickets.tickets set holder_id = null, holder_name = '', transfer_token_hash = null where holder_id = $1"};

constexpr db::statement clear_deleted_buyer{
    "tickets.clear_deleted_buyer", "update tickets.tickets set buyer_id = null where buyer_id = $1"};

} // namespace

std::optional<ticket> find_ticket(db::transaction& tx, const base::uuid& ticket_id)
{
    return db::read_first<ticket>(tx.exec(select_one_ticket, ticket_id));
}

std::vector<ticket> list_user_tickets(db::transaction& tx, const base::uuid& user_id)
{
    return db::read_all<ticket>(tx.exec(select_tickets_of_person, user_id));
}

ticket load_own_ticket(db::transaction& tx, const base::uuid& ticket_id, const base::uuid& holder_id)
{
    auto found = find_ticket(tx, ticket_id);
    if (!found || found->holder_id != holder_id)
        throw site::not_found("Ticket not found.", "id");
    return std::move(*found);
}

ticket lock_own_ticket(db::transaction& tx, const base::uuid& ticket_id, const base::uuid& holder_id)
{
    tx.exec(lock_held_ticket, ticket_id, holder_id);
    // A new statement sees the scan that the lock has waited for.
    return load_own_ticket(tx, ticket_id, holder_id);
}

void reassign_user_tickets(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(update_merged_tickets, from, to);
}

void anonymize_user_tickets(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(clear_deleted_holder, user_id);
    tx.exec(clear_deleted_buyer, user_id);
}

} // namespace coursegate::box_office
