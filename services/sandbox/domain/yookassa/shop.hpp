// An in-memory model of YooKassa: shops, their payments and refunds, and the idempotency keys of their calls. Knows no
// HTTP and no JSON. Lives on one executor; not thread safe.
//
// A shop's rejected operation throws `api_error` with YooKassa's message and changes nothing.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "domain/simulation_settings.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace coursegate::sandbox::yookassa {

struct shop
{
    std::string id;
    std::string secret_key;
    std::string webhook_url; // set in YooKassa's dashboard; empty: no webhooks
    bool sends_receipts = true;
    bool allows_recurring = true; // a live shop has to ask its manager
};

BOOST_DEFINE_ENUM_CLASS(state, pending, waiting_for_capture, succeeded, canceled)

struct receipt_item
{
    std::string description;
    std::int64_t thousandths = 0; // the quantity
    std::int64_t price = 0;       // kopecks
    int vat_code = 1;
    std::string payment_mode, payment_subject;

    std::int64_t sum() const { return (price * thousandths + 500) / 1000; }
};
using receipt_items = std::vector<receipt_item>; // empty: no receipt

// Registered at once. YooKassa makes one for each payment and refund that has items, and the shop can add more.
struct receipt
{
    std::string id, shop, payment;
    std::string refund; // empty: its type is "payment"
    receipt_items items;
    std::vector<std::pair<std::string, std::int64_t>> settlements; // "cashless", "prepayment"; kopecks
};

struct payment_params
{
    std::int64_t amount = 0;  // kopecks
    bool is_captured = false; // at once, when the buyer pays
    std::string confirmation = "redirect";
    std::string return_url;
    std::string pay_url; // URL prefix of the payment page; the payment's id is appended
    std::string description;
    std::map<std::string, std::string> metadata;
    std::string customer; // email or phone of the receipt
    receipt_items items;
    bool saves_method = false;
    std::string saved_method; // charged at once, without the buyer: the id of the payment that saved it
};

struct payment
{
    std::string id, shop;
    payment_params params;
    yookassa::state state = yookassa::state::pending;
    std::int64_t amount = 0; // less than requested after a partial capture
    std::int64_t refunded = 0;
    base::time_point created_at{};
    base::time_point expires_at{}; // while it is pending or waits for capture
    std::optional<base::time_point> paid_at, captured_at;
    std::string canceled_by, cancel_reason;
    std::string decline_reason; // for charges of the method that this payment saved; empty: they succeed
};

struct refund
{
    std::string id, shop, payment;
    yookassa::state state = yookassa::state::succeeded;
    std::int64_t amount = 0;
    std::string description;
    receipt_items items;
    std::string made_by; // "api", "cabinet"
    base::time_point created_at{};
    std::string cancel_reason;
};

// The stored response to a call with an idempotency key.
struct cached_response
{
    std::string request;
    int status = 0;
    std::string response;
    base::time_point at{};
};

class yookassa_shop
{
public:
    static constexpr auto first_shop = "100500";
    static constexpr auto first_key = "live_sandbox-shop-key";

    yookassa_shop(const base::clock& clock, const settings& options) : clock_(clock), settings_(options) {}
    void reset(); // leaves only the first shop, without payments

    std::map<std::string, shop, std::less<>> shops;
    const std::deque<payment>& payments() const { return payments_; } // the oldest first
    const std::deque<refund>& refunds() const { return refunds_; }
    const std::deque<receipt>& receipts() const { return receipts_; }
    payment* find_payment(std::string_view id);
    refund* find_refund(std::string_view id);

    payment& create_payment(const shop& merchant, payment_params params);
    void capture_payment(payment& payment, std::int64_t amount, receipt_items items);
    void cancel_payment(payment& payment); // the shop cancels a payment that waits for capture
    refund& create_refund(
        payment& payment, std::int64_t amount, std::string description, receipt_items items, std::string by);
    const receipt& add_receipt(receipt receipt); // gives the receipt its id

    // Changes caused by the buyer or by time. False: the payment has already ended, and nothing changes.
    bool pay(payment& payment);
    bool decline_payment(payment& payment, std::string by, std::string reason);
    // Completes a pending refund. `refused_for` is the cancellation reason; empty if the refund succeeded.
    void settle_refund(refund& refund, std::string refused_for);
    void expire_overdue_payments(); // cancels payments that were not paid or captured in time

    // Responses by idempotency key. A key expires after 24 hours.
    cached_response* find_cached_response(const std::string& shop, const std::string& key);
    void cache_response(const std::string& shop, const std::string& key, cached_response response);

    // Called with "payment.succeeded" and so on, and the object's id.
    std::function<void(std::string_view event, std::string_view object)> on_event;

private:
    void mark_succeeded(payment& payment);
    void emit_event(std::string_view event, std::string_view object) const;

    const base::clock& clock_;
    const settings& settings_;
    std::deque<payment> payments_;
    std::deque<refund> refunds_;
    std::deque<receipt> receipts_;
    std::map<std::string, std::size_t, std::less<>> payment_indexes_, refund_indexes_;
    std::map<std::pair<std::string, std::string>, cached_response> calls_;
    std::size_t first_open_ = 0; // all payments before this index have ended
};

} // namespace coursegate::sandbox::yookassa
