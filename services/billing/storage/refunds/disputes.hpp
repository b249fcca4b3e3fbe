// billing.disputes: chargebacks, in which a buyer's bank demands the money back. Stripe reports its disputes and their
// outcomes. Other providers notify the seller by email, and the seller's staff record the dispute.
#pragma once

#include "clients/payment_provider.hpp"
#include "domain/money.hpp"
#include "domain/state_machines.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

struct dispute
{
    base::uuid dispute_id{};
    base::uuid payment_id{};
    money amount;
    dispute_state state = dispute_state::opened;
    std::string note;
    base::time_point opened_at{};
    std::optional<base::time_point> closed_at{};
    bool is_reported = false; // by the provider, which also reports the outcome
};

std::vector<dispute> list_order_disputes(db::transaction& tx, const base::uuid& order_id); // the newest first

// Throws `request_error`: naming "amount" if that exceeds what is left of the payment; not_found.
dispute open_dispute(db::transaction& tx, const site::actor& by, const base::uuid& payment_id,
    const money& amount, const std::string& note);

// If the dispute is lost, the money is gone and the buyer loses access. Throws `request_error`: not_found, or conflict
// if the dispute is already closed, or if the provider reports its outcome.
void close_dispute(
    db::transaction& tx, const site::actor& by, const base::uuid& dispute_id, dispute_outcome outcome);

// Records a dispute as the provider reports it, once, and closes it like close_dispute(). If staff have recorded
// the dispute already, their record is used. Ignores a dispute of a payment that we have not credited.
void record_provider_dispute(
    db::transaction& tx, const base::uuid& account_id, const provider_dispute& listed);

} // namespace coursegate::billing
