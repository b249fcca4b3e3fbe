// billing.missing_receipts: fiscal receipts that a provider has not registered. A cash register may reject a
// receipt long after the money has moved, and no notification says so, so a pending receipt is polled.
//
// The row is committed together with its payment or refund. A check only reads, and the next one is scheduled
// before it starts, so a crash at any point merely delays the result.
#pragma once

#include "clients/payment_provider.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"

#include <string>
#include <vector>

namespace coursegate::billing {

struct fiscal_receipt
{
    base::uuid receipt_id{}; // the id of the payment or of the refund
    base::uuid payment_id{};
    std::string provider_object_id; // the provider's id of the payment or of the refund
    money amount;
    receipt_status status = receipt_status::pending;

    bool is_for_refund() const { return receipt_id != payment_id; }
};

// Call when a payment or refund completes. Stores nothing if its receipt is fine.
void track_missing_receipt(db::transaction& tx, const fiscal_receipt& receipt);

struct receipt_check
{
    provider_account account;
    fiscal_receipt receipt;
};
// Returns pending receipts that are due. The interval grows with a receipt's age, from 5 seconds to an hour.
std::vector<receipt_check> claim_receipt_checks(
    db::transaction& tx, const base::keyring& keys, int max_count);
// Stores the result of a check. A receipt that is still pending after three days counts as canceled.
void save_receipt_status(db::transaction& tx, const base::uuid& receipt_id, receipt_status status);

// The receipts of an order that the seller has to issue: those that are canceled or were not requested.
std::vector<fiscal_receipt> missing_receipts_of(db::transaction& tx, const base::uuid& order_id);

extern const db::due_condition receipt_check_is_due;

} // namespace coursegate::billing
