// Loads tickets, provides their codes, and reconciles them with what billing has sold. transfers.hpp and returns.hpp
// have the holder's actions.
#pragma once

#include "domain/tickets/signing_key.hpp"
#include "domain/tickets/ticket.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::box_office {

std::optional<ticket> find_ticket(db::transaction& tx, const base::uuid& ticket_id);

// What the person holds or has bought, also returned tickets; by the show's start. The buyer of a ticket that
// somebody else holds must not see its code.
std::vector<ticket> list_user_tickets(db::transaction& tx, const base::uuid& user_id);

// Both throw request_error (not_found) for anybody but the holder. The lock keeps scans and other changes out.
ticket load_own_ticket(db::transaction& tx, const base::uuid& ticket_id, const base::uuid& holder_id);
ticket lock_own_ticket(db::transaction& tx, const base::uuid& ticket_id, const base::uuid& holder_id);

// For a merged and for a deleted account. Both cancel its transfer links, and its tickets stay valid.
void reassign_user_tickets(db::transaction& tx, const base::uuid& from, const base::uuid& to);
void anonymize_user_tickets(db::transaction& tx, const base::uuid& user_id);

// ---- Reconciliation ----

// Makes the tickets of this buyer equal to billing.v_bought_goods, and sends one notification per new order. Costs one
// statement if nothing differs; any number may run at once. A crash before COMMIT leaves nothing, and the sweep does
// the work.
void reconcile_tickets(db::transaction& tx, const base::keyring& keys, const base::uuid& buyer_id);

// Orders whose tickets differ from billing.v_bought_goods, and the same work for one of them.
std::vector<base::uuid> list_unreconciled_orders(db::transaction& tx);
void reconcile_order(db::transaction& tx, const base::keyring& keys, const base::uuid& order_id);

// ---- Codes (domain/tickets/ticket_code.hpp) ----

// The code of the current issue. It stays the same until the ticket is transferred or its key is stolen. Throws
// std::runtime_error if SECRET_KEY cannot decrypt the key.
std::string current_ticket_code(db::transaction& tx, const base::keyring& keys, const ticket& ticket);

// For notification_requested::qr_codes: the first ten of these tickets that are valid for check-in.
std::map<std::string, std::string> ticket_qr_codes(
    db::transaction& tx, const base::keyring& keys, const std::vector<ticket>& all);

struct ticket_code_match
{
    ticket found;
    bool is_current = false; // false: the ticket was transferred since, and the code is rejected
};
// nullopt: `code` is no code, or no key of list_public_keys() has signed it.
std::optional<ticket_code_match> find_ticket_by_code(db::transaction& tx, std::string_view code);

std::vector<public_key> list_public_keys(db::transaction& tx); // all that scanners accept, the oldest first

// Creates a key unless there is one that can sign. The sweep and the issuing of tickets call it.
void ensure_signing_key(db::transaction& tx, const base::keyring& keys);

// Creates the key that signs new tickets, and returns its number. `are_old_keys_compromised`: scanners reject all
// older keys, and every ticket gets a new code. Throws request_error after 255 keys.
int rotate_signing_key(
    db::transaction& tx, const base::keyring& keys, const site::actor& by, bool are_old_keys_compromised);

// ---- A cancelled show ----

struct currency_total
{
    std::string currency;
    std::int64_t amount = 0; // in minor currency units
};
struct return_totals
{
    std::int64_t tickets = 0; // valid ones, scanned or not
    std::int64_t orders = 0;
    std::vector<currency_total> money{}; // to refund; empty: all tickets were free
    bool is_ordered = false;             // return_all_tickets() was called before
};
return_totals count_returns(db::transaction& tx, const base::uuid& show_id);

// Has billing refund every valid ticket of a cancelled show in full, and every ticket that is paid later. The caller
// checks the permissions and that the show is cancelled. Writes the audit log, and returns the count from before. A
// crash before COMMIT leaves nothing; after COMMIT billing finds the rows in `v_returned_goods` by itself.
return_totals return_all_tickets(db::transaction& tx, const site::actor& by, const base::uuid& show_id);

} // namespace coursegate::box_office
