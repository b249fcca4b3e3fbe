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

void stripe_checkout::emit_event(
    std::string_view event, const session& session, const reversal* reversal) const
{
    if (on_event)
        on_event(event, session, reversal);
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

void stripe_checkout::ensure_payment_intent(session& session)
{
    if (session.intent.empty())
        session.intent = new_id("pi_");
    by_id_[session.intent] = &session;
}

bool stripe_checkout::pay_session(session& session)
{
    if (session.status != session_status::open)
        return false;
    ensure_payment_intent(session);
    session.status = session_status::complete;
    session.decline_code.clear();
    session.paid_at = clock_.now();
    if (session.saves_card) {
        session.customer = new_id("cus_");
        session.card = new_id("pm_");
        cards_[session.card] = {session.account, session.customer, ""};
    }
    emit_event("checkout.session.completed", session);
    return true;
}

saved_card& stripe_checkout::require_card(const std::string& account_id, const std::string& id)
{
    const auto at = cards_.find(id);
    if (at == cards_.end() || at->second.account != account_id)
        throw api_error(404, "resource_missing", "No such PaymentMethod: '" + id + "'", "payment_method");
    return at->second;
}

void stripe_checkout::detach_card(const std::string& account_id, const std::string& id)
{
    auto& card = require_card(account_id, id);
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

bool stripe_checkout::decline_card(session& session, std::string code)
{
    if (session.status != session_status::open)
        return false;
    ensure_payment_intent(session);
    session.decline_code = std::move(code);
    return true;
}

bool stripe_checkout::expire_session(session& session)
{
    if (session.status != session_status::open)
        return false;
    session.status = session_status::expired;
    emit_event("checkout.session.expired", session);
    return true;
}

void stripe_checkout::expire_overdue_sessions()
{
    const auto now = clock_.now();
    for (auto& s : sessions_)
        if (s.expires_at <= now)
            expire_session(s);
}

reversal stripe_checkout::reversal_of(const session& session, const char* prefix, std::int64_t amount) const
{
    reversal out;
    out.id = new_id(prefix);
    out.account = session.account;
    out.session = session.id;
    out.amount = amount;
    out.created_at = clock_.now();
    return out;
}

reversal& stripe_checkout::create_refund(
    session& session, std::optional<std::int64_t> amount, metadata extra, std::string by)
{
    if (!session.paid_at)
        throw api_error(400, "", "This PaymentIntent does not have a successful charge to refund.");
    if (session.refunded == session.amount)
        throw api_error(400, "charge_already_refunded", "The charge has already been refunded.");
    if (std::ranges::any_of(disputes_,
            [&](const reversal& d) { return d.session == session.id && d.status != reversal_status::won; }))
        throw api_error(400, "charge_disputed", "The charge has been charged back; cannot issue a refund.");
    const auto cents = amount.value_or(session.amount - session.refunded);
    if (cents < 1 || cents > session.amount - session.refunded)
        throw api_error(
            400, "", "The refund amount is greater than the unrefunded amount on the charge.", "amount");
    auto& out = refunds_.emplace_back(reversal_of(session, "re_", cents));
    out.metadata = std::move(extra);
    out.made_by = std::move(by);
    out.status = settings_.stripe_refunds == stripe_refund_result::succeeded ? reversal_status::succeeded
                                                                             : reversal_status::pending;
    session.refunded += cents;
    emit_event("refund.created", session, &out);
    if (settings_.stripe_refunds == stripe_refund_result::failed)
        settle_refund(out, "insufficient_funds");
    return out;
}

void stripe_checkout::settle_refund(reversal& refund, std::string failed_for)
{
    if (refund.status != reversal_status::pending)
        return;
    auto& session = *find_session(refund.session);
    refund.status = failed_for.empty() ? reversal_status::succeeded : reversal_status::failed;
    refund.reason = std::move(failed_for);
    if (refund.status == reversal_status::failed)
        session.refunded -= refund.amount;
    emit_event(
        refund.status == reversal_status::failed ? "refund.failed" : "refund.updated", session, &refund);
}

reversal& stripe_checkout::open_or_close_dispute(session& session, reversal_status status)
{
    const auto known = std::ranges::find(disputes_, session.id, &reversal::session);
    if (status == reversal_status::needs_response && session.paid_at && known == disputes_.end()) {
        auto& out = disputes_.emplace_back(reversal_of(session, "du_", session.amount));
        out.status = status;
        out.reason = "fraudulent";
        emit_event("charge.dispute.created", session, &out);
        return out;
    }
    if ((status != reversal_status::won && status != reversal_status::lost) || known == disputes_.end() ||
        known->status != reversal_status::needs_response)
        throw api_error(
            400, "", "A successful payment can have one dispute, which is opened once and closed once.");
    known->status = status;
    emit_event("charge.dispute.closed", session, &*known);
    return *known;
}

const cached_response* stripe_checkout::find_cached_response(
    const std::string& account_id, const std::string& key) const
{
    const auto at = calls_.find({account_id, key});
    return at != calls_.end() && at->second.at + std::chrono::hours(24) > clock_.now() ? &at->second
                                                                                       : nullptr;
}

void stripe_checkout::cache_response(
    const std::string& account_id, const std::string& key, cached_response response)
{
    response.at = clock_.now();
    calls_[{account_id, key}] = std::move(response);
}

} // namespace coursegate::sandbox::stripe
