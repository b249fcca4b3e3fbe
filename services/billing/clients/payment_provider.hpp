// The interface of a payment provider: YooKassa, Stripe, Crypto Pay, Telegram Stars, bank transfer. Each provider has
// one file, and no other code knows its protocol.
//
// Calls are idempotent by their request key. If a call's outcome is unknown (http::is_definitely_unsent says no),
// we read the object back or retry with the same key and body, never with a new key.
#pragma once

#include "domain/money.hpp"
#include "domain/provider_kind.hpp"
#include "domain/state_machines.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/http/message.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

// What a provider reports about an account.
struct account_mode
{
    bool is_test = false;         // no real money moves, and anybody could pay with a published test card
    bool issues_receipts = false; // the provider passes fiscal receipts to an online cash register

    bool operator==(const account_mode&) const = default;
};

// The fiscal receipt of a completed payment or refund.
enum class receipt_status
{
    fine, // registered, or this provider does not handle receipts
    pending,
    canceled,      // the cash register has rejected it
    not_requested, // the account has no cash register
};
BOOST_DESCRIBE_ENUM(receipt_status, fine, pending, canceled, not_requested)

// A seller's account at a provider.
struct provider_account
{
    base::uuid account_id{};
    base::uuid seller_id{};
    provider_kind provider{};
    nlohmann::json settings; // not secret; strings: {"shop_id": "…", "tax_system": "2", "vat_code": "1"}
    base::secret secret;
    std::string webhook_token;     // part of the URL to which the provider posts its webhooks
    base::secret webhook_secret{}; // signs webhooks, if the provider has a separate secret for that
    account_mode mode{};
    base::time_point checked_at{}; // when these keys were saved
};

struct payment_request
{
    base::uuid payment_id{};
    base::uuid provider_idempotency_key{};
    base::time_point first_asked_at{}; // the time of the first call with this key
    bool is_retry = false;             // an earlier call with this key has an unknown outcome
    std::string provider_object_id;    // the provider's id; empty until the provider has responded
    money amount;
    std::string title; // the product title
    int quantity = 1;  // the number of items that `amount` pays for
    std::int64_t order_number = 0;
    base::uuid order_id{};
    base::uuid user_id{};
    std::string email;
    std::optional<std::int64_t> telegram_id{}; // the buyer's, if the buyer has linked Telegram
    std::string return_url;                    // where the buyer comes back to
    base::time_point expires_at{};
    // The order has released its seats, so fetch_payment() should close the payment if it is still open.
    bool should_close = false;
    // The receipt marks the money as a prepayment. In a refund request, this is false once the final receipt is issued.
    bool is_prepayment = false;
    bool saves_method = false;           // the buyer has agreed to automatic renewal
    std::string saved_method{};          // the token to charge without the buyer; empty: the buyer pays
    base::time_point chargeable_since{}; // no earlier call can have made this charge before then

    // "<order>/<payment>", which the provider stores with the payment. We compare it before we credit
    // anything.
    std::string reference() const { return base::to_string(order_id) + "/" + base::to_string(payment_id); }
};

// The payment id in a reference; nothing if the reference is not in our format.
inline std::optional<base::uuid> payment_id_from_reference(std::string_view reference)
{
    const auto id = base::parse_uuid(reference.substr(std::min(reference.size(), reference.find('/') + 1)));
    return id.has_value() ? std::optional(*id) : std::nullopt;
}

// The provider's response about a payment.
struct payment_response
{
    // False: the call's outcome is unknown, and of the fields below only `last_error` counts.
    bool is_known = true;
    std::optional<payment_trigger> transition{}; // nothing: no change
    std::string provider_object_id{};
    std::string pay_url{};              // where the buyer pays, or
    std::string payment_instructions{}; // what the buyer reads instead: bank account details
    std::optional<money> amount{};      // the provider's figure; compared with ours before we credit anything
    std::string reference{};            // also compared with ours
    std::optional<money> fee{};
    std::string detail{};     // the provider's reason for a failure; contains no secret
    std::string last_error{}; // set if the provider rejects the account's keys; shown to the seller
    std::optional<base::time_point> next_poll_at{}; // max(): don't poll, we will be notified
    bool is_test = false;                           // the provider marks this payment as a test
    bool is_mode_outdated = false; // the rejection suggests that the stored account_mode is wrong
    receipt_status receipt = receipt_status::fine;
    std::string saved_method{};       // of a succeeded payment: the token for charging the payer again
    std::string saved_method_label{}; // "Visa •••• 4242"
    bool is_renewal_rejected = false; // the provider does not let this account save payment methods
    // Set with `is_known` false: the provider refused to charge the saved method for a reason on the seller's side.
    bool is_charge_rejected = false;
};

struct refund_request
{
    base::uuid refund_id{};
    base::uuid provider_idempotency_key{};
    base::time_point first_asked_at{};
    bool is_retry = false;
    std::string provider_object_id;
    money amount;
    int quantity = 1; // the number of items that `amount` refunds
    std::string reason;
    payment_request payment;
    bool is_after_final_receipt = false; // the payment was a prepayment, and has been settled
    bool has_new_email = false;          // the payment's receipt went to another address
};

// The `detail` of a refund that the provider cannot make, so the seller must.
inline constexpr std::string_view manual_refund_detail = "manual";

struct refund_response
{
    bool is_known = true;
    std::optional<refund_trigger> transition{};
    std::string provider_object_id{};
    std::string detail{};
    std::string last_error{};
    std::optional<base::time_point> next_poll_at{};
    receipt_status receipt = receipt_status::fine;
};

struct receipt_response
{
    bool is_known = true;   // false: the provider has not finished, or the call's outcome is unknown
    bool is_issued = false; // false, if known: the seller has to issue the receipt
    std::string provider_object_id{};
    std::string detail{};
    std::string last_error{};
    std::optional<base::time_point> next_poll_at{};
};

// One payment of the provider's own list.
struct provider_payment
{
    std::string provider_object_id;
    std::string reference; // empty: we did not create this payment
    payment_state state = payment_state::open;
    std::optional<money> amount{};
    base::time_point at{};
    std::string unpaid_id{}; // the provider's earlier id, if it changes on payment (Stripe's session id)
};
struct provider_refund
{
    std::string provider_object_id;
    std::string payment_object_id;
    std::optional<money> amount{};
    base::time_point at{};
    std::optional<base::uuid> refund_id{}; // ours, if we asked for the refund and the provider keeps our id
};
struct provider_dispute
{
    std::string provider_object_id;
    std::string payment_object_id;
    std::optional<money> amount{};
    dispute_state state = dispute_state::opened;
    std::string reason{}; // the provider's code: "fraudulent"
};
struct transaction_page
{
    std::vector<provider_payment> payments;
    std::vector<provider_refund> refunds; // completed refunds only
    std::vector<provider_dispute> disputes;
    std::string next;         // cursor of the next page; empty: this is the last page
    bool is_supported = true; // false: the provider has no list
};

struct webhook_request
{
    const http::headers& headers;
    std::string_view body;      // as received, byte for byte
    std::string_view sender_ip; // the sender's IP address; empty: unknown
};

// The object that a provider's webhook names. A webhook is only a hint: we read the object from the provider before we
// believe anything.
struct webhook_event
{
    std::string provider_object_id{}; // the provider's payment id; empty: the webhook is irrelevant to us
    std::string reference{};          // of the payment, where the webhook has it
    std::string refund_id{}; // the provider's id of the refund or dispute, if the webhook is about either
};

class provider
{
public:
    virtual ~provider() = default;

    virtual provider_kind kind() const = 0;
    virtual bool supports_currency(currency currency) const = 0;
    // How long an order stays open for the buyer's money.
    virtual std::chrono::minutes payment_window() const = 0;

    // Tests the settings and the secret. Throws `request_error` naming the wrong setting ("shop_id", "secret"), or
    // base::dependency_down if the provider is unreachable.
    virtual async::task<account_mode> verify_account(const provider_account& account) = 0;

    // Creates the payment. A retry with the same key returns the existing payment.
    virtual async::task<payment_response> create_payment(
        const provider_account& account, const payment_request& request) = 0;
    virtual async::task<payment_response> fetch_payment(
        const provider_account& account, const payment_request& request) = 0;
    virtual async::task<refund_response> refund(
        const provider_account& account, const refund_request& request) = 0;

    // Looks for an earlier charge of the request's `saved_method` with this reference. If there is none, the response
    // is known and has no transition.
    virtual async::task<payment_response> find_charge(const provider_account&, const payment_request&)
    {
        const payment_response none;
        co_return none;
    }
    // Whether the account knows a saved method, given by its token and by the provider's ID of the payment that saved
    // it. Throws base::dependency_down.
    virtual async::task<bool> knows_saved_method(const provider_account&, std::string, std::string)
    {
        co_return true;
    }
    // Charges the request's `saved_method`. The detail "permission_revoked" means that it can never be charged again,
    // and "unknown_method" that this account does not know it.
    virtual async::task<payment_response> charge_saved_method(const provider_account&, const payment_request&)
    {
        payment_response unsupported;
        unsupported.transition = payment_trigger::refused;
        co_return unsupported;
    }
    // Makes the token useless at the provider. False: call again later. Idempotent.
    virtual async::task<bool> release_saved_method(const provider_account&, std::string /*token*/)
    {
        co_return true; // the provider has no such call, so we only forget the token
    }

    // The completed refunds and the disputes of one paid payment, started by anyone. In the request, only payment_id
    // and provider_object_id are set. Throws base::dependency_down.
    virtual async::task<transaction_page> list_reversals(const provider_account&, const payment_request&)
    {
        transaction_page none; // a provider without refunds of its own
        co_return none;
    }

    // Issues the receipt that settles the request's `amount` of a prepayment, unless the payment has such a receipt.
    virtual async::task<receipt_response> issue_final_receipt(const provider_account&, const payment_request&)
    {
        receipt_response manual_receipt; // a provider that makes no receipts
        co_return manual_receipt;
    }

    // The status of the receipt of the payment or refund with this id at the provider; `pending` if the call fails.
    virtual async::task<receipt_status> fetch_receipt_status(
        const provider_account&, std::string /*provider_object_id*/, bool /*is_refund*/)
    {
        co_return receipt_status::fine; // a provider that makes no receipts
    }

    // Nothing if the webhook is not authentic: it is truncated, or its signature is wrong.
    virtual std::optional<webhook_event> parse_webhook(
        const provider_account& account, const webhook_request& request) const = 0;

    // One page of the provider's own list from `since` on, for the hourly reconciliation. `from` is the previous
    // page's `next`. Throws base::dependency_down.
    virtual async::task<transaction_page> list_transactions(
        const provider_account& account, base::time_point since, const std::string& from) = 0;
};

using providers = std::vector<std::unique_ptr<provider>>;

} // namespace coursegate::billing
