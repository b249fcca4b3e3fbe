#include "clients/telegram_stars.hpp"

#include "clients/receipt_issuer_validation.hpp"
#include "domain/input_checks.hpp"
#include "storage/stars/star_charges.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <charconv>
#include <chrono>
#include <utility>

namespace coursegate::billing {
namespace {

using namespace std::chrono_literals;

constexpr int charges_per_page = 500;

payment_response succeeded_response(const star_charge& charge)
{
    payment_response out;
    out.transition = payment_trigger::succeeded;
    out.provider_object_id = charge.charge_id;
    out.amount = money{charge.stars, currency::stars};
    out.reference = charge.reference;
    out.saved_method = charge.charge_id; // stored only if the invoice was for a subscription
    return out;
}

payment_response rejected_response(std::string reason)
{
    payment_response out;
    out.transition = payment_trigger::refused;
    out.detail = std::move(reason);
    return out;
}

// Nothing: the bot has not responded yet.
std::optional<payment_response> find_payment_status(db::transaction& tx, const provider_account& account,
    const payment_request& request, bool is_invoice_requested)
{
    if (const auto charge = find_star_charge(tx, request))
        return succeeded_response(*charge);
    if (const auto invoice = find_star_invoice(tx, request.payment_id)) {
        if (invoice->link.empty())
            return rejected_response(invoice->refusal);
        payment_response out;
        const bool is_over = base::now() >= request.expires_at; // the bot rejects payments after that
        out.transition = is_over ? payment_trigger::cancelled : payment_trigger::accepted;
        out.pay_url = invoice->link;
        out.next_poll_at = request.expires_at;
        return out;
    }
    const auto bot = find_seller_bot(tx, account.seller_id);
    if (!bot)
        return rejected_response("the seller has no dedicated bot");
    if (!is_invoice_requested)
        request_star_invoice(tx, *bot, request);
    return std::nullopt;
}

} // namespace

async::task<account_mode> stars::verify_account(const provider_account& account)
{
    using texts::msg;
    validate_receipt_issuer(account);
    const auto bot =
        co_await db_.read_once([&](db::transaction& tx) { return find_seller_bot(tx, account.seller_id); });
    if (!bot)
        throw validation_error(
            "provider", msg("To accept Stars, you need your own bot that is not shared with other sellers."));
    co_return account_mode{}; // telegram-bot rejects a token for Telegram's test environment
}

// Polls for the bot's response: it comes within a moment, and a buyer may be waiting for the payment page.
async::task<payment_response> stars::create_payment(
    const provider_account& account, const payment_request& request)
{
    bool is_invoice_requested = false;
    for (auto pause = 20ms; pause < 3s; pause *= 2) {
        const auto response = co_await db_.transact([&](db::transaction& tx) {
            return find_payment_status(tx, account, request, is_invoice_requested);
        });
        if (response)
            co_return *response;
        is_invoice_requested = true;
        co_await async::sleep_for(pause);
    }
    const payment_response unchanged; // stars_request_completed triggers the next read
    co_return unchanged;
}

async::task<payment_response> stars::fetch_payment(
    const provider_account& account, const payment_request& request)
{
    return create_payment(account, request);
}

async::task<refund_response> stars::refund(const provider_account&, const refund_request& request)
{
    refund_response out;
    const auto charge = co_await db_.transact([&](db::transaction& tx) {
        // Telegram refunds a payment in full or not at all.
        auto result = is_owed_in_full(tx, request.payment.payment_id) ? find_star_charge(tx, request.payment)
                                                                      : std::nullopt;
        const bool is_answered =
            result && (result->returned_at || result->refused_request == request.provider_idempotency_key);
        if (result && !is_answered)
            request_star_refund(tx, result->charge_id, request.provider_idempotency_key);
        return result;
    });
    if (charge && charge->returned_at) {
        out.transition = refund_trigger::returned;
        out.provider_object_id = charge->charge_id;
    }
    else if (!charge || charge->refused_request == request.provider_idempotency_key) {
        out.transition = refund_trigger::refused;
        out.detail = charge ? charge->refusal : std::string(manual_refund_detail);
    }
    co_return out;
}

async::task<bool> stars::release_saved_method(const provider_account&, std::string token)
{
    co_return co_await db_.transact(
        [&](db::transaction& tx) { return request_star_cancellation(tx, token); });
}

async::task<transaction_page> stars::list_reversals(const provider_account&, const payment_request& request)
{
    const auto charge =
        co_await db_.read_once([&](db::transaction& tx) { return find_star_charge(tx, request); });
    transaction_page out;
    if (charge && charge->returned_at)
        out.refunds.push_back({charge->charge_id, charge->charge_id, money{charge->stars, currency::stars},
            *charge->returned_at});
    co_return out;
}

std::optional<webhook_event> stars::parse_webhook(const provider_account&, const webhook_request&) const
{
    return std::nullopt;
}

async::task<transaction_page> stars::list_transactions(
    const provider_account& account, base::time_point since, const std::string& from)
{
    int skip = 0;
    std::from_chars(from.data(), from.data() + from.size(), skip);
    const auto charges = co_await db_.read_once([&](db::transaction& tx) {
        return list_star_charges(tx, account.account_id, since, skip, charges_per_page);
    });
    transaction_page out;
    for (const auto& charge : charges) {
        const money amount{charge.stars, currency::stars};
        out.payments.push_back(
            {charge.charge_id, charge.reference, payment_state::succeeded, amount, charge.paid_at});
        if (charge.returned_at)
            out.refunds.push_back({charge.charge_id, charge.charge_id, amount, *charge.returned_at});
    }
    if (charges.size() == charges_per_page)
        out.next = std::to_string(skip + charges_per_page);
    co_return out;
}

} // namespace coursegate::billing
