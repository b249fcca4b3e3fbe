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
        out += t.gift ? -t.gift->stars() : t.what.is_refund ? -t.what.of->stars : t.what.of->stars;
    return out;
}

std::shared_ptr<const invoice> messenger::store_invoice(bot& b, telegram::invoice i)
{
    if (!has_valid_length(i.title, max_title_length) ||
        !has_valid_length(i.description, max_description_length))
        throw bad_request("STARS_INVOICE_INVALID");
    if (i.payload.empty() || i.payload.size() > max_payload_bytes)
        throw bad_request("INVOICE_PAYLOAD_INVALID");
    if (i.stars < 1 || (i.is_subscription && i.stars > max_subscription_price))
        throw bad_request("CURRENCY_TOTAL_AMOUNT_INVALID");
    i.bot = b.id;
    i.slug = base::to_hex(base::random_bytes(12));
    auto kept = std::make_shared<const telegram::invoice>(std::move(i));
    invoices_.emplace(kept->slug, kept);
    return kept;
}

const checkout& messenger::start_checkout(
    const account& person, const std::shared_ptr<const telegram::invoice>& what)
{
    const auto id = new_id();
    auto& c = checkouts_[id];
    c.id = id;
    c.person = person.id;
    c.invoice = what;
    c.at = now();
    update u;
    u.what = pre_checkout_query{id, person.id, what};
    u.expires_at = now() + checkout_update_ttl;
    enqueue_update(bots_.at(what->bot), std::move(u));
    return c;
}

// A late answer is rejected, and nothing is paid.
void messenger::answer_checkout(bot& b, const std::string& id, bool is_agreed, std::string error)
{
    const auto at = checkouts_.find(id);
    if (at == checkouts_.end() || at->second.invoice->bot != b.id ||
        at->second.state != checkout_state::pending || now() >= at->second.at + checkout_timeout)
        throw bad_request("query is too old and response timeout expired or query ID is invalid");
    if (!is_agreed && error.empty())
        throw bad_request("error message must be non-empty");
    auto& c = at->second;
    c.answered_at = now();
    c.error = is_agreed ? "" : std::move(error);
    c.state = is_agreed ? checkout_state::paid : checkout_state::refused;
    if (!is_agreed)
        return;
    const telegram::receipt paid{c.invoice, new_charge_id(), false, false, now() + subscription_period};
    if (c.invoice->is_subscription)
        b.subscriptions.push_back({c.invoice, c.person, paid.charge, paid.expires_at});
    write_receipt(b, c.person, paid);
}

// Only the first charge names a subscription (core.telegram.org/method/payments.botCancelStarsSubscription).
void messenger::cancel_subscription(bot& b, std::int64_t person, const std::string& first_charge)
{
    const auto s = std::ranges::find(b.subscriptions, first_charge, &star_subscription::first_charge);
    if (s == b.subscriptions.end())
        throw bad_request("CHARGE_ID_INVALID");
    if (s->person != person)
        throw bad_request("USER_ID_INVALID");
    s->state = subscription_state::bot_canceled;
}

void messenger::cancel_own_subscriptions(const account& person)
{
    for (auto& [id, b] : bots_)
        for (auto& s : b.subscriptions)
            if (s.person == person.id && s.state == subscription_state::active) {
                s.state = subscription_state::canceled;
                enqueue_update(b, subscription_update{s.person, s.invoice->payload, s.state});
            }
}

void messenger::renew_subscriptions(const std::vector<std::int64_t>& without_stars)
{
    for (auto& [id, b] : bots_)
        for (auto& s : b.subscriptions) {
            if (s.state != subscription_state::active || s.expires_at > now())
                continue;
            if (std::ranges::count(without_stars, s.person) > 0) {
                s.state = subscription_state::failed;
                enqueue_update(b, subscription_update{s.person, s.invoice->payload, s.state});
                continue;
            }
            s.expires_at = now() + subscription_period;
            write_receipt(b, s.person, {s.invoice, new_charge_id(), false, true, s.expires_at});
        }
}

void messenger::refund_stars(bot& b, std::int64_t person, const std::string& charge)
{
    if (charge.empty())
        throw bad_request("CHARGE_ID_EMPTY");
    const auto has_charge = [&](const star_transaction& t) { return t.what.charge == charge; };
    const auto paid = std::ranges::find_if(b.stars, has_charge);
    if (paid == b.stars.end())
        throw bad_request("CHARGE_ID_INVALID");
    if (paid->person != person)
        throw bad_request("USER_ID_INVALID");
    if (std::ranges::count_if(b.stars, has_charge) > 1)
        throw bad_request("CHARGE_ALREADY_REFUNDED");
    auto back = paid->what;
    back.is_refund = true;
    write_receipt(b, person, std::move(back));
}

// Records the receipt in the bot's transactions and in the chat, from where the bot gets it as an update.
void messenger::write_receipt(bot& b, std::int64_t person, telegram::receipt r)
{
    b.stars.push_back({r, person, now()});
    message m;
    m.from = r.is_refund ? b.id : person;
    m.receipt = std::move(r);
    add_message(ensure_private_chat(accounts_.at(person), b), nullptr, std::move(m));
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
