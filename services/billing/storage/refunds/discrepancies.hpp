// billing.discrepancies: mismatches between a provider's records and ours. The money is neither credited nor refunded
// until staff decide. We find discrepancies when we read a payment, and in the hourly reconciliation with the
// provider's list.
#pragma once

#include "clients/payment_provider.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

// Column: billing.discrepancies.kind.
enum class discrepancy_kind
{
    amount_mismatch,      // paid at the provider, with another amount or currency than ours
    order_mismatch,       // paid at the provider, for another order than ours
    unknown,              // paid at the provider for one of our orders, by a payment that we don't have
    not_paid,             // paid in our records, but not in the provider's
    refunded_at_provider, // refunded at the provider, with an amount that we can't book
};
BOOST_DESCRIBE_ENUM(
    discrepancy_kind, amount_mismatch, order_mismatch, unknown, not_paid, refunded_at_provider)

// Column: billing.discrepancies.remedy.
enum class resolution
{
    credit, // accept the provider's record; also applies to refunded_at_provider
    refund, // refund the whole amount to the buyer
    fine,   // acknowledge the discrepancy, and change nothing
};
BOOST_DESCRIBE_ENUM(resolution, credit, refund, fine)

struct discrepancy
{
    base::uuid discrepancy_id{};
    discrepancy_kind kind = discrepancy_kind::amount_mismatch;
    provider_kind provider{};
    std::string provider_object_id;       // the provider's id
    std::optional<base::uuid> order_id{}; // ours
    std::optional<std::int64_t> order_number{};
    std::optional<money> our_amount{};
    std::optional<money> provider_amount{};
    base::time_point found_at{};
    std::vector<resolution> resolutions; // the resolutions that apply
};
// The oldest first.
std::vector<discrepancy> list_discrepancies(db::transaction& tx, const base::uuid& seller_id);

// Throws `request_error`: not_found (also if it is resolved already), or conflict if the resolution does not apply.
void resolve_discrepancy(
    db::transaction& tx, const site::actor& by, const base::uuid& discrepancy_id, resolution action);

// record_discrepancy() records a discrepancy once, however often it is found.
struct new_discrepancy
{
    discrepancy_kind kind = discrepancy_kind::amount_mismatch;
    base::uuid account_id{};
    std::string provider_object_id;
    std::optional<base::uuid> payment_id{};
    std::optional<base::uuid> order_id{};
    std::optional<money> our_amount{};
    std::optional<money> provider_amount{};
};
void record_discrepancy(db::transaction& tx, const new_discrepancy& mismatch);

// ---- Reconciliation ----

// Compares all of a seller's accounts with the providers' lists now, and not only each hour.
void request_reconciliation(db::transaction& tx, const site::actor& by, const base::uuid& seller_id);

struct due_reconciliation
{
    provider_account account;
    base::time_point since{};
};
// Leases the reconciliation for an hour. After a crash it starts again when the lease ends.
std::optional<due_reconciliation> claim_due_reconciliation(db::transaction& tx, const base::keyring& keys);
// Compares one page. A payment that is paid only in the provider's list is read again, as after a webhook. Refunds and
// disputes that we don't have yet are counted (storage/refunds/provider_refunds_and_disputes.hpp).
void reconcile_transaction_page(
    db::transaction& tx, const due_reconciliation& due, const transaction_page& page);
// `paid`: the provider's ids of all paid payments in its list; nothing: the provider has no list.
void finish_reconciliation(
    db::transaction& tx, const due_reconciliation& due, const std::optional<std::vector<std::string>>& paid);

} // namespace coursegate::billing
