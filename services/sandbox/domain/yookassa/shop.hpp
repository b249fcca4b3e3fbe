// YooKassa itself, as one holds it in memory: shops, their payments and refunds, and the keys of their calls. Knows no HTTP and no
// JSON. Lives on one executor; not thread safe.
//
// What a shop does throws `refusal` in YooKassa's words and then has changed nothing.
#pragma once

#include "coursegate/base/clock.hpp"
#include "domain/settings.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace coursegate::sandbox::yookassa {

struct shop
{
    std::string id;
    std::string secret_key;
    std::string notice_url; // set in the cabinet; empty: it hears of nothing
    bool sends_receipts = true;
};

enum class state
{
    pending,
    waiting_for_capture,
    succeeded,
    canceled,
};
std::string_view to_string(state s);

struct payment_wish
{
    std::int64_t amount = 0;  // kopecks
    bool is_captured = false; // at once, when the buyer pays
    std::string confirmation = "redirect";
    std::string return_url;
    std::string pay_url; // of the page where the buyer pays; the payment's id follows
    std::string description;
    std::map<std::string, std::string> metadata;
    std::string customer; // e-mail or phone of the receipt
    bool has_receipt = false;
};

struct payment
{
    std::string id, shop;
    payment_wish wish;
    yookassa::state state = yookassa::state::pending;
    std::int64_t amount = 0; // less than was wished where only a part was captured
    std::int64_t refunded = 0;
    base::time_point created_at{};
    base::time_point expires_at{}; // while it is pending or waits for capture
    std::optional<base::time_point> paid_at, captured_at;
    std::string canceled_by, cancel_reason;
};

struct refund
{
    std::string id, shop, payment;
    yookassa::state state = yookassa::state::succeeded;
    std::int64_t amount = 0;
    std::string description;
    bool has_receipt = false;
    std::string made_by; // "api", "cabinet"
    base::time_point created_at{};
    std::string cancel_reason;
};

// What was answered to a call with a key.
struct remembered_call
{
    std::string asked;
    int status = 0;
    std::string answer;
    base::time_point at{};
};

class yookassa_shop
{
public:
    static constexpr auto first_shop = "100500";
    static constexpr auto first_key = "test_sandbox-shop-key";

    yookassa_shop(const base::clock& clock, const settings& s) : clock_(clock), settings_(s) {}
    void reset(); // the first shop, and nothing paid

    std::map<std::string, shop, std::less<>> shops;
    const std::deque<payment>& payments() const { return payments_; } // the oldest first
    const std::deque<refund>& refunds() const { return refunds_; }
    payment* find_payment(std::string_view id);
    refund* find_refund(std::string_view id);

    payment& open(const shop& s, payment_wish wish);
    void capture(payment& p, std::int64_t amount);
    void cancel(payment& p); // by the shop, what waits for capture
    refund& give_back(
        payment& p, std::int64_t amount, std::string description, bool has_receipt, std::string by);

    // What the buyer and time do. False: nothing, the payment has its end already.
    bool pay(payment& p);
    bool refuse(payment& p, std::string by, std::string reason);
    void settle(refund& r, std::string refused_for); // a pending one; empty: the money went back
    void expire();                                   // whatever nobody paid or captured in time

    remembered_call* find_call(const std::string& shop, const std::string& key); // of the last 24 hours
    void remember(const std::string& shop, const std::string& key, remembered_call c);

    // Called with "payment.succeeded" and so on, and the object's id.
    std::function<void(std::string_view event, std::string_view object)> on_news;

private:
    void tell(std::string_view event, std::string_view object) const;

    const base::clock& clock_;
    const settings& settings_;
    std::deque<payment> payments_;
    std::deque<refund> refunds_;
    std::map<std::string, std::size_t, std::less<>> payment_places_, refund_places_;
    std::map<std::pair<std::string, std::string>, remembered_call> calls_;
    std::size_t first_open_ = 0; // before it all payments have their end
};

} // namespace coursegate::sandbox::yookassa
