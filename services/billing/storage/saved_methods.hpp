// billing.saved_methods: the providers' tokens for charging a buyer again.
//
// A token is due to be revoked from the moment it is stored, unless a subscription keeps it in the same transaction. So
// a payment that is refunded as a duplicate leaves nothing behind that could charge the buyer.
#pragma once

#include "clients/payment_provider.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"

#include <string>
#include <vector>

namespace coursegate::billing {

// Does nothing if `token` is empty.
void add_saved_method(db::transaction& tx, const base::uuid& payment_id, const std::string& token,
    const std::string& label = {});
// The label of the method that pays the subscription. Empty if the provider names none, or if it has been revoked.
std::string load_saved_method_label(db::transaction& tx, const base::uuid& subscription_id);
void keep_saved_method(db::transaction& tx, const base::uuid& payment_id);
void schedule_method_release(db::transaction& tx, const base::uuid& payment_id);

struct due_release
{
    provider_account account;
    base::uuid payment_id{};
    std::string token;
};
// Leases the tokens that are due. Each is retried with exponential backoff, up to an hour, until it is deleted.
std::vector<due_release> claim_due_releases(db::transaction& tx, const base::keyring& keys, int limit);
void delete_saved_method(db::transaction& tx, const base::uuid& payment_id);

extern const db::due_condition method_release_is_due;

} // namespace coursegate::billing
