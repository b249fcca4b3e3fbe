#include "domain/stripe/checkout.hpp"

#include "coursegate/base/encoding.hpp"

#include <algorithm>

namespace coursegate::sandbox::stripe {

namespace {

std::string new_id(const char* prefix)
{
    return prefix + base::to_hex(base::random_bytes(12));
}

} // namespace

void stripe_checkout::reset()
{
    accounts = {{first_key, account{first_key, "", first_signing_secret}}};
    by_id_.clear();
    sessions_.clear();
    refunds_.clear();
    disputes_.clear();
    cards_.clear();
    calls_.clear();
}

void stripe_checkout::emit_event(std::string_view event, const session& s, const reversal* r) const
{
    if (on_event)
        on_event(event, s, r);
}

session* stripe_checkout::find_session(std::string_view id)
{
    const auto at = by_id_.find(id);
    return at == by_id_.end() ? nullptr : at->second;
}

reversal* stripe_checkout::find_refund(std::string_view id)
{
    const auto at = std::ranges::find(refunds_, id, &reversal::id);
    return at == refunds_.end() ? nullptr : &*at;
}

session& stripe_checkout::create_session(session params)
{
    using namespace std::chrono_literals;
    const std::int64_t min_value = params.currency == "uah" ? 25'00 : 50; // worth 50 cents
    if (params.amount < min_value)
        throw api_error(400, "amount_too_small",
            "The Checkout Session's total amount must convert to at least 50 cents.");
    if (params.amount > 999'999'99)
        throw api_error(400, "amount_too_large", "The Checkout Session's total amount is too large.");
    params.created_at = std::chrono::floor<std::chrono::seconds>(clock_.now());
    if (params.expires_at == base::time_point{})
        params.expires_at = params.created_at + 24h;
    if (params.expires_at < params.created_at + 30min || params.expires_at > params.created_at + 24h)
        throw api_error(
            400, "", "expires_at must be 30 minutes to 24 hours after the session's creation.", "expires_at");
    params.id = new_id(is_live_key(params.account) ? "cs_live_" : "cs_test_");
    params.url += params.id;
    auto& out = sessions_.emplace_back(std::move(params));
    by_id_[out.id] = &out;
    return out;
}

void stripe_checkout::ensure_payment_intent(session& s)
{
    if (s.intent.empty())
        s.intent = new_id("pi_");
    by_id_[s.intent] = &s;
}

bool stripe_checkout::pay_session(session& s)
{
    if (s.status != session_status::open)
        return false;
    ensure_payment_intent(s);
    s.status = session_status::complete;
    s.decline_code.clear();
    s.paid_at = clock_.now();
    if (s.saves_card) {
        s.customer = new_id("cus_");
        s.card = new_id("pm_");
        cards_[s.card] = {s.account, s.customer, ""};
    }
    emit_event("checkout.session.completed", s);
    return true;
}

saved_card& stripe_checkout::require_card(const std::string& of_account, const std::string& id)
{
    const auto at = cards_.find(id);
    if (at == cards_.end() || at->second.account != of_account)
        throw api_error(404, "resource_missing", "No such PaymentMethod: '" + id + "'", "payment_method");
    return at->second;
}

void stripe_checkout::detach_card(const std::string& of_account, const std::string& id)
{
    auto& card = require_card(of_account, id);
    if (card.customer.empty())
        throw api_error(400, "", "The payment method is not attached to a customer.");
    card.customer.clear();
}

session& stripe_checkout::charge_saved_card(session params)
{
    const auto& card = require_card(params.account, params.card);
    if (card.customer.empty() || card.customer != params.customer)
        throw api_error(
            400, "", "The payment method is not attached to this customer, and may not be used again.");
    params.is_off_session = true;
    params.status = session_status::complete;
    params.created_at = std::chrono::floor<std::chrono::seconds>(clock_.now());
    params.decline_code = card.decline_code;
    if (card.decline_code.empty())
        params.paid_at = clock_.now();
    auto& out = sessions_.emplace_back(std::move(params));
    ensure_payment_intent(out);
    out.id = out.intent;
    return out;
}

bool stripe_checkout::decline_card(session& s, std::string code)
{
    if (s.status != session_status::open)
        return false;
    ensure_payment_intent(s);
    s.decline_code = std::move(code);
    return true;
}

bool stripe_checkout::expire_session(session& s)
{
    if (s.status != session_status::open)
        return false;
    s.status = session_status::expired;
    emit_event("checkout.session.expired", s);
    return true;
}

void stripe_checkout::expire_session()
{
    const auto now = clock_.now();
    for (auto& s : sessions_)
        if (s.expires_at <= now)
            expire_session(s);
}

reversal stripe_checkout::reversal_of(const session& s, const char* prefix, std::int64_t amount) const
{
    reversal out;
    out.id = new_id(prefix);
    out.account = s.account;
    out.session = s.id;
    out.amount = amount;
    out.created_at = clock_.now();
    return out;
}

reversal& stripe_checkout::create_refund(
    session& s, std::optional<std::int64_t> amount, metadata extra, std::string by)
{
    if (!s.paid_at)
        throw api_error(400, "", "This PaymentIntent does not have a successful charge to refund.");
    if (s.refunded == s.amount)
        throw api_error(400, "charge_already_refunded", "The charge has already been refunded.");
    if (std::ranges::any_of(disputes_,
            [&](const reversal& d) { return d.session == s.id && d.status != reversal_status::won; }))
        throw api_error(400, "charge_disputed", "The charge has been charged back; cannot issue a refund.");
    const auto cents = amount.value_or(s.amount - s.refunded);
    if (cents < 1 || cents > s.amount - s.refunded)
        throw api_error(
            400, "", "The refund amount is greater than the unrefunded amount on the charge.", "amount");
    auto& out = refunds_.emplace_back(reversal_of(s, "re_", cents));
    out.metadata = std::move(extra);
    out.made_by = std::move(by);
    out.status =
        settings_.stripe_refunds == "succeeded" ? reversal_status::succeeded : reversal_status::pending;
    s.refunded += cents;
    emit_event("refund.created", s, &out);
    if (settings_.stripe_refunds == "failed")
        settle_refund(out, "insufficient_funds");
    return out;
}

void stripe_checkout::settle_refund(reversal& r, std::string failed_for)
{
    if (r.status != reversal_status::pending)
        return;
    auto& s = *find_session(r.session);
    r.status = failed_for.empty() ? reversal_status::succeeded : reversal_status::failed;
    r.reason = std::move(failed_for);
    if (r.status == reversal_status::failed)
        s.refunded -= r.amount;
    emit_event(r.status == reversal_status::failed ? "refund.failed" : "refund.updated", s, &r);
}

reversal& stripe_checkout::open_or_close_dispute(session& s, reversal_status status)
{
    const auto known = std::ranges::find(disputes_, s.id, &reversal::session);
    if (status == reversal_status::needs_response && s.paid_at && known == disputes_.end()) {
        auto& out = disputes_.emplace_back(reversal_of(s, "du_", s.amount));
        out.status = status;
        out.reason = "fraudulent";
        emit_event("charge.dispute.created", s, &out);
        return out;
    }
    if ((status != reversal_status::won && status != reversal_status::lost) || known == disputes_.end() ||
        known->status != reversal_status::needs_response)
        throw api_error(
            400, "", "A successful payment can have one dispute, which is opened once and closed once.");
    known->status = status;
    emit_event("charge.dispute.closed", s, &*known);
    return *known;
}

const cached_response* stripe_checkout::find_cached_response(
    const std::string& of_account, const std::string& key) const
{
    const auto at = calls_.find({of_account, key});
    return at != calls_.end() && at->second.at + std::chrono::hours(24) > clock_.now() ? &at->second
                                                                                       : nullptr;
}

void stripe_checkout::cache_response(const std::string& of_account, const std::string& key, cached_response c)
{
    c.at = clock_.now();
    calls_[{of_account, key}] = std::move(c);
}

} // namespace coursegate::sandbox::stripe
