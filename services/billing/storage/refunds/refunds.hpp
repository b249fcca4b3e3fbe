// billing.refunds: refunds to buyers. The row is committed before the provider is called. After a crash between the
// commit and the call, or between the response and storing it, the call is retried with the same key.
//
// A fully refunded order is closed, however many refunds that took. Telegram refunds Stars only in full, so partial
// refunds wait, and are sent together once they add up to the payment.
#pragma once

#include "clients/payment_provider.hpp"
#include "storage/orders/orders.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

// refunds.decided_by of a refund that was made in the provider's dashboard.
inline constexpr std::string_view decided_by_provider = "provider";
// refunds.detail of a refund that only reverses a bank transfer, or a part of one, that staff recorded by mistake.
inline constexpr std::string_view never_arrived = "never_arrived";

struct refund
{
    base::uuid refund_id{};
    base::uuid payment_id{};
    provider_kind provider{};
    money amount;
    refund_state state = refund_state::decided;
    bool is_automatic = false; // an automatic refund; `reason` is then a translatable text
    bool is_external = false;  // in the provider's dashboard; `reason` is empty
    std::string reason;
    // The provider's reason for refusing; manual_refund_detail; or staff's proof of the transfer.
    std::string detail;
    base::time_point decided_at{};
    std::optional<base::time_point> returned_at{};
};

struct refund_decision
{
    base::uuid order_id{};
    money amount; // refunding all that is left revokes access; 0, with `revokes_access`: only revoke access
    bool revokes_access = false; // revoke access even after a partial refund
    std::string reason;
};
// Creates one refund for each payment that the amount draws on, the newest payment first. Returns all of the order's
// refunds. Throws `request_error` naming "amount" if that exceeds what was paid and is not yet being refunded, or
// is a part of a payment in Stars.
std::vector<refund> issue_refund(db::transaction& tx, const site::actor& by, const refund_decision& decision);

// Refunds the share of `quantity`, among the items that the locked, paid order still has, in the money that is neither
// refunded, disputed nor withheld. Of that share `percent` is refunded, and the rest is withheld. Returns what is
// refunded, which may be 0. refund_items() in storage/refunds/returned_item_refunds.cpp calls it.
money refund_prorated_share(db::transaction& tx, const site::actor& by, const order& order, int quantity,
    int percent, const std::string& reason);

// Refunds surplus money automatically. settle_order() in storage/checkout/order_settlement.cpp calls it.
void refund_surplus(
    db::transaction& tx, const base::uuid& order_id, const money& surplus, const std::string& reason);

// What issue_refund() accepts at most: the money that is neither refunded nor disputed.
money refundable_amount(db::transaction& tx, const order& order);

std::vector<refund> list_order_refunds(db::transaction& tx, const base::uuid& order_id); // the newest first

struct stuck_refund
{
    billing::refund refund;
    base::uuid order_id{};
    std::int64_t order_number = 0;
    std::string email;
};
// Refunds that wait for the seller's staff to call mark_refunded_manually() or retry_refund(). The oldest first.
std::vector<stuck_refund> list_stuck_refunds(db::transaction& tx, const base::uuid& seller_id);

// Staff have sent the money by other means, or ask for a retry at the provider. Both throw `request_error`: not_found,
// or conflict if the refund is not stuck. "proof" may not be empty.
void mark_refunded_manually(
    db::transaction& tx, const site::actor& by, const base::uuid& refund_id, const std::string& proof);
void retry_refund(db::transaction& tx, const site::actor& by, const base::uuid& refund_id);
// The money of this stuck refund never arrived, so nothing is sent. The ledger keeps the mistake and its reversal.
// Throws `request_error` like mark_refunded_manually(), and also unless the payment is a bank transfer.
void mark_never_arrived(db::transaction& tx, const site::actor& by, const base::uuid& refund_id);

// ---- For the payment worker ----

struct due_refund
{
    provider_account account;
    refund_request request;
    int poll_count = 0;
};
std::vector<due_refund> claim_due_refunds(db::transaction& tx, const base::keyring& keys, int limit);
extern const db::due_condition refund_is_due;
void record_provider_response(db::transaction& tx, const due_refund& due, const refund_response& response);

} // namespace coursegate::billing
