#include "handlers/payment_worker.hpp"

#include "domain/input_checks.hpp"
#include "domain/renewal_decision.hpp"
#include "storage/affected_subscriptions.hpp"
#include "storage/receipts/missing_receipts.hpp"
#include "storage/receipts/prepayment_final_receipts.hpp"
#include "storage/renewals.hpp"
#include "storage/saved_methods.hpp"

#include "coursegate/db/transact_each.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <array>

namespace coursegate::billing {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t max_concurrent_calls = 32; // to providers, per process
constexpr auto busy_poll = 100ms;                // while max_concurrent_calls are running
constexpr auto checkout_wait_timeout = 6s;

} // namespace

payment_worker::payment_worker(
    async::executor ex, db::pool& db, const base::keyring& keys, providers all, std::string site_url)
    : executor_(ex), db_(db), keys_(keys), all_(std::move(all)), site_url_(std::move(site_url)), calls_(ex),
      loops_(ex)
{
    auto& payments = loops_.add("payments", [this] { return process_due_payments(); });
    auto& refunds = loops_.add("refunds", [this] { return process_due_refunds(); });
    auto& lists = loops_.add("providers' lists", [this] { return reconcile_payments(); });
    for (const auto* loop : {&payments, &refunds, &lists})
        db_.on_commit(std::string(payments_topic), loop->waker());
    auto& receipts = loops_.add("receipts", [this] { return process_due_receipts(); });
    auto& reversals = loops_.add("reversals", [this] { return process_due_reversals(); });
    db_.on_commit(std::string(reversals_topic), reversals.waker());
    auto& renewals = loops_.add("subscriptions", [this] { return process_due_subscriptions(); });
    db_.on_commit(std::string(subscriptions_topic), renewals.waker());
    all_loops_ = {&payments, &refunds, &lists, &receipts, &reversals, &renewals};

    db_.wake_when(payment_is_due, payments.waker());
    db_.wake_when(refund_is_due, refunds.waker());
    db_.wake_when(final_receipt_is_due, receipts.waker());
    db_.wake_when(receipt_check_is_due, receipts.waker());
    db_.wake_when(subscription_is_due, renewals.waker());
    db_.wake_when(method_release_is_due, renewals.waker());
}

payment_worker::~payment_worker() = default;

async::task<void> payment_worker::stop()
{
    co_await loops_.stop();
    co_await calls_.close(/*cancel=*/false);
}

void payment_worker::wake() const
{
    for (const auto* loop : all_loops_)
        loop->wake();
}

provider* payment_worker::provider_of(provider_kind kind) const
{
    const auto found =
        std::find_if(all_.begin(), all_.end(), [&](const auto& p) { return p->kind() == kind; });
    return found == all_.end() ? nullptr : found->get();
}

const provider* payment_worker::find_provider(provider_kind kind) const
{
    return provider_of(kind);
}

// ---- Payments ----

payment_worker::payment_ptr payment_worker::with_return_url(due_payment due) const
{
    due.request.return_url = site_url_ + "/purchases/" + base::to_string(due.request.order_id);
    return std::make_shared<const due_payment>(std::move(due));
}

async::task<std::chrono::microseconds> payment_worker::process_due_payments()
{
    while (calls_.running() < max_concurrent_calls) {
        const auto capacity = static_cast<int>(max_concurrent_calls - calls_.running());
        auto due = co_await db_.transact(
            [&](db::transaction& tx) { return claim_due_payments(tx, keys_, capacity); });
        for (auto& due_item : due) {
            const auto job = with_return_url(std::move(due_item));
            calls_.spawn("billing.payment", [this, job] { return poll_payment(job); });
        }
        if (due.empty())
            co_return db::fallback_interval;
    }
    co_return busy_poll;
}

// A crash before or during the call, or before its response is stored: a worker takes the payment again within a
// minute, and retries with the same key or reads the payment's state.
async::task<void> payment_worker::poll_payment(payment_ptr due)
{
    auto* client = provider_of(due->account.provider);
    if (!client) {
        log::error(
            "payment uses an unknown provider", {{"provider", base::name_of(due->account.provider)},
                                                    {"payment", base::to_string(due->request.payment_id)}});
        co_return;
    }
    payment_response response;
    if (!due->request.provider_object_id.empty())
        response = co_await client->fetch_payment(due->account, due->request);
    else if (!due->request.saved_method.empty())
        response = co_await charge_once(*client, due);
    else
        response = co_await client->create_payment(due->account, due->request);
    if (!response.is_known)
        log::warning("payment status is unknown, will retry",
            {{"provider", base::name_of(due->account.provider)},
                {"payment", base::to_string(due->request.payment_id)}, {"detail", response.detail}});
    co_await db_.transact([&](db::transaction& tx) { record_provider_response(tx, *due, response); });
}

async::task<void> payment_worker::poll_payment_and_signal(
    payment_ptr due, std::shared_ptr<async::signal> finished)
{
    co_await poll_payment(due);
    finished->set();
}

async::task<bool> payment_worker::poll_payment_now(const base::uuid& payment_id)
{
    auto claimed =
        co_await db_.transact([&](db::transaction& tx) { return claim_payment(tx, keys_, payment_id); });
    if (!claimed) {
        // A worker is already asking, after the provider's webhook: its response comes in a moment.
        co_await async::sleep_for(400ms);
        co_return false;
    }
    const auto job = with_return_url(std::move(*claimed));
    const auto finished = std::make_shared<async::signal>(executor_);
    if (calls_.spawn(
            "billing.payment", [this, job, finished] { return poll_payment_and_signal(job, finished); }))
        co_await finished->wait_for(checkout_wait_timeout);
    co_return true;
}

// ---- Subscriptions ----

// Renewals get half of the calls at most, so that buyers need not wait behind them.
async::task<std::chrono::microseconds> payment_worker::process_due_subscriptions()
{
    if (calls_.running() >= max_concurrent_calls / 2)
        co_return busy_poll;
    const auto capacity = static_cast<int>(max_concurrent_calls / 2 - calls_.running());
    std::vector<due_release> releases;
    const auto due = co_await db_.transact([&](db::transaction& tx) {
        releases = claim_due_releases(tx, keys_, capacity);
        return claim_due_subscriptions(tx, capacity);
    });
    for (auto& r : releases) {
        const auto release = std::make_shared<const due_release>(std::move(r));
        calls_.spawn("billing.release_method", [this, release] { return release_method(release); });
    }
    co_await db::transact_each(db_, due, "could not advance a subscription", advance_subscription);
    co_return due.empty() && releases.empty() ? std::chrono::microseconds(db::fallback_interval) : 0us;
}

// An idempotency key lasts a day and a restored backup forgets our calls, so each attempt begins with a search at the
// provider. A cancellation that commits between the last check and the charge cannot stop it; that charge is refunded.
async::task<payment_response> payment_worker::charge_once(provider& client, payment_ptr due)
{
    auto out = co_await client.find_charge(due->account, due->request);
    if (!out.is_known || out.transition)
        co_return out;
    const bool is_still_due =
        co_await db_.snapshot([&](db::transaction& tx) { return may_charge(tx, due->request.payment_id); });
    if (!is_still_due) {
        out.transition = payment_trigger::refused; // reconciliation finds a call that was still under way
        out.detail = "order_closed";
        co_return out;
    }
    out = co_await client.charge_saved_method(due->account, due->request);
    if (out.is_charge_rejected && base::now() > due->request.first_asked_at + max_rejection_time) {
        out.is_known = true;
        out.transition = payment_trigger::refused;
    }
    co_return out;
}

// After a crash at any point the token is due again, and revoking it twice is harmless.
async::task<void> payment_worker::release_method(std::shared_ptr<const due_release> due)
{
    auto* client = provider_of(due->account.provider);
    if (!client)
        co_return;
    const bool is_released = co_await client->release_saved_method(due->account, due->token);
    auto body = [&](db::transaction& tx) { delete_saved_method(tx, due->payment_id); };
    if (is_released)
        co_await db_.transact(body);
}

// ---- Refunds ----

async::task<std::chrono::microseconds> payment_worker::process_due_refunds()
{
    while (calls_.running() < max_concurrent_calls) {
        const auto capacity = static_cast<int>(max_concurrent_calls - calls_.running());
        auto due = co_await db_.transact(
            [&](db::transaction& tx) { return claim_due_refunds(tx, keys_, capacity); });
        for (auto& r : due) {
            const auto job = std::make_shared<const due_refund>(std::move(r));
            calls_.spawn("billing.refund", [this, job] { return send_refund(job); });
        }
        if (due.empty())
            co_return db::fallback_interval;
    }
    co_return busy_poll;
}

// A crash at any point is handled as for payments, see poll_payment().
async::task<void> payment_worker::send_refund(refund_ptr due)
{
    auto* client = provider_of(due->account.provider);
    if (!client) {
        log::error(
            "refund uses an unknown provider", {{"provider", base::name_of(due->account.provider)},
                                                   {"refund", base::to_string(due->request.refund_id)}});
        co_return;
    }
    const auto response = co_await client->refund(due->account, due->request);
    if (!response.is_known)
        log::warning("refund status is unknown, will retry",
            {{"provider", base::name_of(due->account.provider)},
                {"refund", base::to_string(due->request.refund_id)}, {"detail", response.detail}});
    co_await db_.transact([&](db::transaction& tx) { record_provider_response(tx, *due, response); });
}

// ---- Refunds and disputes that began at the provider ----

async::task<std::chrono::microseconds> payment_worker::process_due_reversals()
{
    if (calls_.running() >= max_concurrent_calls)
        co_return busy_poll;
    const auto capacity = static_cast<int>(max_concurrent_calls - calls_.running());
    std::optional<base::time_point> next;
    auto due = co_await db_.transact([&](db::transaction& tx) {
        auto claimed = claim_due_reversals(tx, keys_, capacity);
        next = next_reversals_poll_time(tx);
        return claimed;
    });
    for (auto& r : due) {
        const auto job = std::make_shared<const due_reversals>(std::move(r));
        calls_.spawn("billing.reversals", [this, job] { return fetch_reversals(job); });
    }
    // Reversals are rare, and a webhook wakes the loop. It polls only for the work of an instance that has died.
    const std::chrono::microseconds timeout = 30s;
    co_return next ? std::clamp<std::chrono::microseconds>(*next - base::now(), busy_poll, timeout) : timeout;
}

// The call only reads, so after a crash at any point it is simply repeated when the lease ends.
async::task<void> payment_worker::fetch_reversals(std::shared_ptr<const due_reversals> due)
{
    std::optional<transaction_page> listed;
    try {
        if (auto* client = provider_of(due->account.provider))
            listed = co_await client->list_reversals(due->account, due->payment);
    }
    catch (const base::dependency_down& error) {
        log::warning("could not fetch refunds and disputes from the provider, will retry",
            {{"provider", base::name_of(due->account.provider)},
                {"payment", base::to_string(due->payment.payment_id)}, {"detail", error.what()}});
    }
    co_await db_.transact([&](db::transaction& tx) { record_reversals(tx, *due, listed); });
}

// ---- Receipts ----

// All receipts of a sold-out event are due together. They get half of the calls, so that buyers need not wait.
async::task<std::chrono::microseconds> payment_worker::process_due_receipts()
{
    if (calls_.running() >= max_concurrent_calls / 2)
        co_return busy_poll;
    const auto capacity = static_cast<int>(max_concurrent_calls / 2 - calls_.running());
    std::vector<receipt_check> checks;
    auto due = co_await db_.transact([&](db::transaction& tx) {
        auto claimed = claim_due_receipts(tx, keys_, capacity);
        checks = claim_receipt_checks(tx, keys_, capacity - static_cast<int>(claimed.size()));
        return claimed;
    });
    for (auto& r : due) {
        const auto job = std::make_shared<const due_receipt>(std::move(r));
        calls_.spawn("billing.receipt", [this, job] { return send_final_receipt(job); });
    }
    for (auto& c : checks) {
        const auto job = std::make_shared<const receipt_check>(std::move(c));
        calls_.spawn("billing.receipt_check", [this, job] { return poll_receipt_status(job); });
    }
    co_return due.empty() && checks.empty() ? std::chrono::microseconds(db::fallback_interval) : busy_poll;
}

// A crash at any point: the receipt is taken again when its lease ends, and looked up before it is sent again.
async::task<void> payment_worker::send_final_receipt(std::shared_ptr<const due_receipt> due)
{
    receipt_response response;
    if (auto* client = provider_of(due->account.provider))
        response = co_await client->issue_final_receipt(due->account, due->payment);
    co_await db_.transact([&](db::transaction& tx) { record_provider_response(tx, *due, response); });
}

async::task<void> payment_worker::poll_receipt_status(std::shared_ptr<const receipt_check> due)
{
    auto status = receipt_status::pending;
    if (auto* client = provider_of(due->account.provider))
        status = co_await client->fetch_receipt_status(
            due->account, due->receipt.provider_object_id, due->receipt.is_for_refund());
    co_await db_.transact(
        [&](db::transaction& tx) { save_receipt_status(tx, due->receipt.receipt_id, status); });
}

// ---- Accounts and reconciliation ----

async::task<void> payment_worker::verify_and_save_account(site::actor by, account_input input)
{
    auto* provider = provider_of(input.provider);
    if (!provider)
        throw site::not_found("Unknown payment provider.", "provider");
    verified_account verified;
    verified.is_enabled = input.is_enabled;
    verified.offers_renewal = input.offers_renewal && provider_can_renew(input.provider);
    verified.payment_window = provider->payment_window();
    for (const auto candidate_currency : {currency::rub, currency::uah, currency::usd, currency::eur,
             currency::usdt, currency::ton, currency::stars})
    {
        const bool is_selected =
            input.currencies.empty() || std::find(input.currencies.begin(), input.currencies.end(),
                                            candidate_currency) != input.currencies.end();
        if (is_selected && provider->supports_currency(candidate_currency))
            verified.currencies.push_back(candidate_currency);
    }
    if (verified.currencies.empty())
        throw validation_error(
            "currencies", texts::msg("This payment method does not support any of these currencies."));
    verified.account =
        co_await db_.transact([&](db::transaction& tx) { return build_candidate_account(tx, keys_, input); });
    verified.account.mode = co_await provider->verify_account(verified.account);
    if (!input.secret.empty())
        co_await check_subscriber_cards(*provider, verified.account, input.subscriptions_affected);
    co_await db_.transact([&](db::transaction& tx) { save_provider_account(tx, keys_, by, verified); });
}

// Rejects new keys that cannot charge the subscribers' saved cards, unless the seller has confirmed that. Tests the
// oldest and the newest card, which are in different accounts if the seller has changed accounts before.
async::task<void> payment_worker::check_subscriber_cards(
    provider& client, const provider_account& account, std::int64_t confirmed_count)
{
    const auto cards = co_await db_.read_once(
        [&](db::transaction& tx) { return list_subscriber_cards(tx, account.account_id); });
    if (std::ssize(cards) <= confirmed_count)
        co_return;
    const std::array samples{cards.front(), cards.back()};
    for (const auto& card : samples) {
        const bool is_known =
            co_await client.knows_saved_method(account, card.token, card.provider_object_id);
        if (!is_known || account.mode.is_test)
            throw validation_error("subscriptions_affected",
                texts::msg(
                    "Nothing was saved. This key cannot charge your subscribers’ saved cards: it may be a test key, or belong to another account."));
    }
}

// A seller may connect a cash register at any time. After a failure or a crash the stored mode stays until the next
// reconciliation.
async::task<void> payment_worker::refresh_account_mode(provider& client, const provider_account& account)
{
    const auto report = [&](const std::exception& error) {
        log::info("could not read the mode of a payment account",
            {{"provider", base::name_of(account.provider)}, {"detail", error.what()}});
    };
    try {
        const auto mode = co_await client.verify_account(account);
        co_await db_.transact([&](db::transaction& tx) { save_account_mode(tx, account, mode); });
    }
    catch (const site::request_error& e) {
        report(e);
    }
    catch (const base::dependency_down& error) {
        report(error);
    }
}

// Each page is compared in its own transaction. A crash between pages: the list is read from its beginning an hour
// later, and no discrepancy is recorded twice.
async::task<std::chrono::microseconds> payment_worker::reconcile_payments()
{
    const auto due =
        co_await db_.transact([&](db::transaction& tx) { return claim_due_reconciliation(tx, keys_); });
    if (!due)
        co_return 30s;
    auto* client = provider_of(due->account.provider);
    if (!client)
        co_return 0s;
    co_await refresh_account_mode(*client, due->account);
    std::optional<std::vector<std::string>> paid_ids(std::in_place);
    transaction_page page;
    try {
        do {
            const auto from = page.next;
            page = co_await client->list_transactions(due->account, due->since, from);
            for (const auto& p : page.payments)
                paid_ids->push_back(p.provider_object_id);
            co_await db_.transact([&](db::transaction& tx) { reconcile_transaction_page(tx, *due, page); });
        } while (!page.next.empty());
    }
    catch (const base::dependency_down& error) {
        log::warning("could not reconcile payments with the provider, will retry in an hour",
            {{"provider", base::name_of(due->account.provider)}, {"detail", error.what()}});
        co_return 0s;
    }
    if (!page.is_supported)
        paid_ids.reset();
    co_await db_.transact([&](db::transaction& tx) { finish_reconciliation(tx, *due, paid_ids); });
    co_return 0s;
}

} // namespace coursegate::billing
