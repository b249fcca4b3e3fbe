// Telegram Stars: bots create invoices and refunds, and users pay.
#include "domain/telegram/messenger.hpp"

#include "coursegate/base/encoding.hpp"
#include "domain/telegram/api_error.hpp"

#include <algorithm>

namespace coursegate::sandbox::telegram {
namespace {

constexpr std::chrono::seconds checkout_timeout{10};               // for the bot
constexpr std::chrono::seconds checkout_update_ttl{150};           // in the bot's queue
constexpr int max_title_length = 32, max_description_length = 255; // characters
constexpr std::size_t max_payload_bytes = 128;                     // bytes
constexpr std::int64_t max_subscription_price = 10'000;

std::string new_charge_id()
{
    return "SBX" + base::to_hex(base::random_bytes(16));
}

bool has_valid_length(const std::string& text, int max_value)
{
    return !text.empty() && measure_text(text)->code_points <= max_value;
}

} // namespace

std::int64_t bot::balance() const
{
    std::int64_t out = granted_stars;
    for (const auto& t : stars)
        out += t.gift                ? -t.gift->stars()
               : t.receipt.is_refund ? -t.receipt.invoice->stars
                                     : t.receipt.invoice->stars;
    return out;
}

std::shared_ptr<const invoice> messenger::store_invoice(bot& bot, telegram::invoice invoice)
{
    if (!has_valid_length(invoice.title, max_title_length) ||
        !has_valid_length(invoice.description, max_description_length))
        throw bad_request("STARS_INVOICE_INVALID");
    if (invoice.payload.empty() || invoice.payload.size() > max_payload_bytes)
        throw bad_request("INVOICE_PAYLOAD_INVALID");
    if (invoice.stars < 1 || (invoice.is_subscription && invoice.stars > max_subscription_price))
        throw bad_request("CURRENCY_TOTAL_AMOUNT_INVALID");
    invoice.bot = bot.id;
    invoice.slug = base::to_hex(base::random_bytes(12));
    auto stored = std::make_shared<const telegram::invoice>(std::move(invoice));
    invoices_.emplace(stored->slug, stored);
    return stored;
}

const checkout& messenger::start_checkout(
    const account& person, const std::shared_ptr<const telegram::invoice>& invoice)
{
    const auto id = new_id();
    auto& checkout = checkouts_[id];
    checkout.id = id;
    checkout.person = person.id;
    checkout.invoice = invoice;
    checkout.at = now();
    update update;
    update.payload = pre_checkout_query{id, person.id, invoice};
    update.expires_at = now() + checkout_update_ttl;
    enqueue_update(bots_.at(invoice->bot), std::move(update));
    return checkout;
}

// A late answer is rejected, and nothing is paid.
void messenger::answer_checkout(bot& bot, const std::string& id, bool is_approved, std::string error)
{
    const auto at = checkouts_.find(id);
    if (at == checkouts_.end() || at->second.invoice->bot != bot.id ||
        at->second.state != checkout_state::pending || now() >= at->second.at + checkout_timeout)
        throw bad_request("query is too old and response timeout expired or query ID is invalid");
    if (!is_approved && error.empty())
        throw bad_request("error message must be non-empty");
    auto& checkout = at->second;
    checkout.answered_at = now();
    checkout.error = is_approved ? "" : std::move(error);
    checkout.state = is_approved ? checkout_state::paid : checkout_state::refused;
    if (!is_approved)
        return;
    const telegram::receipt paid{checkout.invoice, new_charge_id(), /*is_refund=*/false, /*is_renewal=*/false,
        now() + subscription_period};
    if (checkout.invoice->is_subscription)
        bot.subscriptions.push_back({checkout.invoice, checkout.person, paid.charge, paid.expires_at});
    write_receipt(bot, checkout.person, paid);
}

// Only the first charge names a subscription (core.telegram.org/method/payments.botCancelStarsSubscription).
void messenger::cancel_subscription(bot& bot, std::int64_t person, const std::string& first_charge)
{
    const auto subscription =
        std::ranges::find(bot.subscriptions, first_charge, &star_subscription::first_charge);
    if (subscription == bot.subscriptions.end())
        throw bad_request("CHARGE_ID_INVALID");
    if (subscription->person != person)
        throw bad_request("USER_ID_INVALID");
    subscription->state = subscription_state::bot_canceled;
}

void messenger::cancel_own_subscriptions(const account& person)
{
    for (auto& [id, bot] : bots_)
        for (auto& subscription : bot.subscriptions)
            if (subscription.person == person.id && subscription.state == subscription_state::active) {
                subscription.state = subscription_state::canceled;
                enqueue_update(bot, subscription_update{subscription.person, subscription.invoice->payload,
                                        subscription.state});
            }
}

void messenger::renew_subscriptions(const std::vector<std::int64_t>& without_stars)
{
    for (auto& [id, bot] : bots_)
        for (auto& subscription : bot.subscriptions) {
            if (subscription.state != subscription_state::active || subscription.expires_at > now())
                continue;
            if (std::ranges::count(without_stars, subscription.person) > 0) {
                subscription.state = subscription_state::failed;
                enqueue_update(bot, subscription_update{subscription.person, subscription.invoice->payload,
                                        subscription.state});
                continue;
            }
            subscription.expires_at = now() + subscription_period;
            write_receipt(bot, subscription.person,
                {subscription.invoice, new_charge_id(), /*is_refund=*/false, /*is_renewal=*/true,
                    subscription.expires_at});
        }
}

void messenger::refund_stars(bot& bot, std::int64_t person, const std::string& charge)
{
    if (charge.empty())
        throw bad_request("CHARGE_ID_EMPTY");
    const auto has_charge = [&](const star_transaction& t) { return t.receipt.charge == charge; };
    const auto paid = std::ranges::find_if(bot.stars, has_charge);
    if (paid == bot.stars.end())
        throw bad_request("CHARGE_ID_INVALID");
    if (paid->person != person)
        throw bad_request("USER_ID_INVALID");
    if (std::ranges::count_if(bot.stars, has_charge) > 1)
        throw bad_request("CHARGE_ALREADY_REFUNDED");
    auto refund = paid->receipt;
    refund.is_refund = true;
    write_receipt(bot, person, std::move(refund));
}

// Records the receipt in the bot's transactions and in the chat, from where the bot gets it as an update.
void messenger::write_receipt(bot& bot, std::int64_t person, telegram::receipt receipt)
{
    bot.stars.push_back({receipt, person, now()});
    message message;
    message.from = receipt.is_refund ? bot.id : person;
    message.receipt = std::move(receipt);
    add_message(ensure_private_chat(accounts_.at(person), bot), nullptr, std::move(message));
}

std::shared_ptr<const invoice> messenger::find_invoice(const std::string& slug) const
{
    const auto at = invoices_.find(slug);
    return at == invoices_.end() ? nullptr : at->second;
}

const checkout* messenger::find_checkout(const std::string& id) const
{
    const auto at = checkouts_.find(id);
    return at == checkouts_.end() ? nullptr : &at->second;
}

} // namespace coursegate::sandbox::telegram
