#include "storage/tickets/transfers.hpp"

#include "domain/link_secret.hpp"
#include "domain/tickets/ticket_errors.hpp"
#include "domain/tickets/ticket_notifications.hpp"
#include "domain/tickets/transfer_rules.hpp"
#include "storage/tickets/deliveries.hpp"
#include "storage/tickets/ticket_rows.hpp"

#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/validation.hpp"

namespace coursegate::box_office {
namespace {

constexpr db::statement update_transfer_link{"tickets.update_transfer_link",
    "update tickets.tickets set transfer_token_hash = $2, offered_at = now() where ticket_id = $1"};

// A null `offered_at` marks a claim link. Unlike a transfer link, it is not shown as a pending transfer.
constexpr db::statement update_claim_link{"tickets.update_claim_link", R"(
    update tickets.tickets set transfer_token_hash = $2, offered_at = null where ticket_id = $1 and holder_id = buyer_id)"};

constexpr db::statement lock_offered_ticket{
    "tickets.lock_offered_ticket", "select from tickets.tickets where transfer_token_hash = $1 for update"};

constexpr db::statement select_offered_ticket{"tickets.select_offered_ticket", R"(
    select f.* from tickets.tickets t join tickets.ticket_facts f using (ticket_id)
    where t.transfer_token_hash = $1 and (f.has_pending_transfer or t.offered_at is null and f.can_transfer))"};

constexpr db::statement update_holder{"tickets.update_holder", R"(
    update tickets.tickets set holder_id = $2, holder_name = '', issue = issue + 1, transfer_token_hash = null,
      request = case when request = 'declined' then request else '' end
    where ticket_id = $1)"};

constexpr db::statement update_holder_name{
    "tickets.update_holder_name", "update tickets.tickets set holder_name = $2 where ticket_id = $1"};

} // namespace

std::string create_transfer_link(db::transaction& tx, const ticket& ticket)
{
    require_transferable(ticket, base::now());
    require_transfers_left(ticket);
    auto secret = generate_link_secret();
    tx.exec(update_transfer_link, ticket.ticket_id, db::bytea_param(link_lookup_key(secret)));
    return secret;
}

void store_claim_link(db::transaction& tx, const base::uuid& ticket_id, std::string_view secret)
{
    tx.exec(update_claim_link, ticket_id, db::bytea_param(link_lookup_key(secret)));
}

void cancel_transfer(db::transaction& tx, const ticket& ticket)
{
    tx.exec(update_transfer_link, ticket.ticket_id, nullptr);
}

std::optional<ticket> find_pending_transfer(db::transaction& tx, std::string_view secret)
{
    return db::read_first<ticket>(tx.exec(select_offered_ticket, db::bytea_param(link_lookup_key(secret))));
}

std::optional<ticket> accept_transfer(
    db::transaction& tx, const site::actor& by, std::string_view secret, const base::uuid& user_id)
{
    tx.exec(lock_offered_ticket, db::bytea_param(link_lookup_key(secret)));
    const auto ticket = find_pending_transfer(tx, secret);
    if (!ticket)
        return std::nullopt;
    if (ticket->holder_id == user_id)
        throw transfer_to_self_error();
    tx.exec(update_holder, ticket->ticket_id, user_id);
    auto accepted = find_ticket(tx, ticket->ticket_id);
    const auto completed = transfer_completed_notification(*ticket);
    outbox::add(tx, "box-office", completed);
    queue_delivery(tx, completed.deduplication_key, delivery_occasion::transferred, {*ticket});
    audit_ticket(tx, by, "ticket.transfer", *ticket);
    return accepted;
}

void set_attendee_name(db::transaction& tx, const ticket& ticket, std::string_view name)
{
    require_transferable(ticket, base::now());
    tx.exec(update_holder_name, ticket.ticket_id, site::validate_line(name, "name", 100));
}

} // namespace coursegate::box_office
