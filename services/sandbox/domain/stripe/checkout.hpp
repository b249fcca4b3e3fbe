// An in-memory model of Stripe: accounts, their Checkout Sessions, refunds and disputes, and the idempotency keys of
// their calls. Knows no HTTP and no JSON. Lives on one executor; not thread safe.
//
// A rejected operation throws `api_error` with Stripe's code and changes nothing.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "domain/simulation_settings.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

namespace coursegate::sandbox::stripe {

class api_error : public std::runtime_error
{
public:
    api_error(
        int http_status, std::string error_code, const std::string& message, std::string parameter_name = {})
        : std::runtime_error(message), status(http_status), code(std::move(error_code)),
          param(std::move(parameter_name))
    {}

    int status;
    std::string code, param; // either may be empty
    std::string type = "invalid_request_error";
};

struct account
{
    std::string secret_key;
    std::string webhook_url; // of its one endpoint; empty: no webhooks
    std::string signing_secret;
};

inline bool is_live_key(std::string_view secret_key)
{
    return secret_key.find("_test_") == secret_key.npos;
}

using metadata = std::map<std::string, std::string>;

// A complete session is always paid here.
BOOST_DEFINE_ENUM_CLASS(session_status, open, complete, expired)

// A Checkout Session, with the PaymentIntent that its first attempt to pay creates.
struct session
{
    std::string id, account; // the account's secret key
    std::int64_t amount = 0; // cents
    std::string currency;    // "usd"
    std::string title, description, email, reference, success_url, cancel_url;
    std::string url; // of the hosted page
    stripe::metadata metadata;
    session_status status = session_status::open;
    base::time_point created_at{}, expires_at{};
    std::string intent;       // "pi_…"; empty: nobody has tried to pay
    std::string decline_code; // of the last attempt
    std::optional<base::time_point> paid_at;
    std::int64_t refunded = 0;
    bool saves_card = false;
    std::string customer, card;  // "cus_…" and "pm_…", once a card is saved or charged
    bool is_off_session = false; // a PaymentIntent alone, which charges a saved card; `id` is then its own
};

struct saved_card
{
    std::string account;
    std::string customer;     // empty: it was detached
    std::string decline_code; // empty: charges succeed
};

// The first three are of a refund, and the others of a dispute.
BOOST_DEFINE_ENUM_CLASS(reversal_status, pending, succeeded, failed, needs_response, won, lost)

// A refund or a dispute.
struct reversal
{
    std::string id, account, session;
    std::int64_t amount = 0;
    reversal_status status = reversal_status::pending;
    std::string reason;  // why a refund failed, or why the bank disputes
    std::string made_by; // of a refund: "api", "cabinet"
    stripe::metadata metadata;
    base::time_point created_at{};
};

// The stored response to a call with an idempotency key.
struct cached_response
{
    std::string request, response;
    base::time_point at{};
    int status = 200;
};

class stripe_checkout
{
public:
    static constexpr auto first_key = "sk_live_sandbox";
    static constexpr auto first_signing_secret = "whsec_sandbox";

    stripe_checkout(const base::clock& clock, const settings& options) : clock_(clock), settings_(options) {}
    void reset(); // leaves only the first account, without sessions

    std::map<std::string, account, std::less<>> accounts;             // by secret key
    const std::deque<session>& sessions() const { return sessions_; } // all three: the oldest first
    const std::deque<reversal>& refunds() const { return refunds_; }
    const std::deque<reversal>& disputes() const { return disputes_; }
    session* find_session(std::string_view id); // by its id, or by its PaymentIntent's
    reversal* find_refund(std::string_view id);

    // `params.url` is the prefix of the hosted page's URL; a default `params.expires_at` means 24 hours.
    session& create_session(session params);
    // Charges `params.card` at once. If the card declines, the result has a `decline_code` and is not paid.
    session& charge_saved_card(session params);
    saved_card& require_card(const std::string& account, const std::string& id);
    void detach_card(const std::string& account, const std::string& id);
    reversal& create_refund(
        session& session, std::optional<std::int64_t> amount, metadata extra, std::string by);

    // Changes caused by the buyer or by time. False: the session is not open, and nothing changes.
    bool pay_session(session& session);
    // The session stays open for another card, and no webhook is sent.
    bool decline_card(session& session, std::string code);
    bool expire_session(session& session);
    void expire_overdue_sessions();
    // Completes a pending refund. `failed_for` is the failure reason; empty if the refund succeeded.
    void settle_refund(reversal& refund, std::string failed_for);
    // Opens a dispute over the whole payment, or closes the open dispute as won or lost.
    reversal& open_or_close_dispute(session& session, reversal_status status);

    // Responses by idempotency key. A key expires after 24 hours.
    const cached_response* find_cached_response(const std::string& account, const std::string& key) const;
    void cache_response(const std::string& account, const std::string& key, cached_response response);

    // Called with "checkout.session.completed" and so on; with a reversal if the event is about that.
    std::function<void(std::string_view event, const session& session, const reversal* reversal)> on_event;

private:
    void emit_event(std::string_view event, const session& session, const reversal* reversal = nullptr) const;
    void ensure_payment_intent(session& session);
    reversal reversal_of(const session& session, const char* prefix, std::int64_t amount) const;

    const base::clock& clock_;
    const settings& settings_;
    std::deque<session> sessions_;
    std::deque<reversal> refunds_, disputes_;
    std::map<std::string, saved_card> cards_;
    std::map<std::string, session*, std::less<>> by_id_;
    std::map<std::pair<std::string, std::string>, cached_response> calls_;
};

} // namespace coursegate::sandbox::stripe
