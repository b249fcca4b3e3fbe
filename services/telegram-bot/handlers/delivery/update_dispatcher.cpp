#include "handlers/delivery/update_dispatcher.hpp"

#include "clients/update_json.hpp"
#include "storage/chat_reachability.hpp"
#include "storage/update_inbox.hpp"

#include "coursegate/base/backoff.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <algorithm>
#include <stdexcept>
#include <tuple>

namespace coursegate::telegram_bot {

using texts::msg;

namespace {

constexpr std::size_t updates_per_transaction = 200;
constexpr int min_attempts_while_down = 3;
constexpr std::chrono::seconds max_backoff{30};

metrics::counter& outcome_counter(const char* outcome)
{
    return metrics::get_counter(
        "coursegate_telegram_updates_handled_total", "Updates processed, by outcome", {{"outcome", outcome}});
}

// The language of the person's account, or else the one chosen with /lang, or else that of their Telegram app.
std::string language_of(const telegram_user& user, const identity& sender_identity)
{
    if (!sender_identity.language.empty())
        return sender_identity.language;
    return texts::preferred_language(user.language_code).value_or(texts::user_locale().language);
}

new_message status_reply_for_update(const pending_update& pending, const char* key_suffix, std::string text)
{
    new_message out;
    out.bot = pending.bot;
    out.chat_id = pending.chat_id;
    out.key = "update/" + std::to_string(pending.id) + "/" + key_suffix;
    out.content.html = escape_html(text);
    return out;
}

} // namespace

// One update's entry in the batch of identify_senders(). It lives in run_handler(), which waits for that batch.
struct dispatcher::identity_lookup
{
    update_sender sender;
    identity result;
};

dispatcher::dispatcher(
    async::executor ex, bot_context& ctx, handler_lookup find, dispatcher_settings settings)
    : ctx_(ctx), find_handler_(find), settings_(std::move(settings)),
      identity_lookups_(ex, updates_per_transaction,
          [this](std::vector<identity_lookup*> lookups) { return identify_senders(lookups); }),
      results_(ex, updates_per_transaction,
          [this](std::vector<const update_result*> results) { return commit_batch(results); },
          {.isolate_failures = true}),
      inbox_(ex, "dispatch updates", [this] { return claim_and_dispatch_updates(); }),
      claims_(ex, "renew update claims", [this] { return renew_claims(); }), active_chats_(ex)
{
    for (const auto& b : ctx.bots)
        bots_.push_back(b.name);
    ctx.db.wake_when(update_is_pending, inbox_.waker());
}

dispatcher::~dispatcher() = default;

async::task<void> dispatcher::start()
{
    co_await inbox_.start();
    co_await claims_.start();
}

async::task<void> dispatcher::stop()
{
    stopping_ = true;
    co_await inbox_.stop();
    co_await claims_.stop();
    co_await active_chats_.close(/*cancel=*/false);
    try {
        co_await ctx_.db.transact(
            [this](db::transaction& tx) { release_update_claims(tx, settings_.instance); });
    }
    catch (const base::dependency_down& error) {
        log::info("could not release update claims; they will expire", {{"error", error.what()}});
    }
}

async::health dispatcher::check() const
{
    return inbox_.check();
}

// --- Claiming updates ----------------------------------------------------------------------------------

std::string dispatcher::claim_owner() const
{
    return stopping_ || chat_count_ >= settings_.max_concurrent_chats ? std::string() : settings_.instance;
}

void dispatcher::dispatch(std::vector<claimed_update> updates)
{
    // A stable sort: order is kept within a chat.
    std::ranges::stable_sort(
        updates, {}, [](const claimed_update& a) { return std::tie(a.row.bot, a.row.chat_id); });
    for (auto first = updates.begin(); first != updates.end();) {
        const auto last = std::find_if(first, updates.end(), [&](const claimed_update& a) {
            return a.row.bot != first->row.bot || a.row.chat_id != first->row.chat_id;
        });
        auto chat_updates = std::make_shared<std::vector<claimed_update>>(
            std::make_move_iterator(first), std::make_move_iterator(last));
        first = last;
        if (active_chats_.spawn("handle chat updates",
                [this, chat_updates] { return handle_chat_updates(std::move(*chat_updates)); }))
            ++chat_count_;
    }
}

async::task<std::chrono::microseconds> dispatcher::claim_and_dispatch_updates()
{
    if (bots_.empty() || chat_count_ > refill_threshold())
        co_return settings_.inbox_interval;
    const auto limit = static_cast<int>(settings_.max_concurrent_chats - chat_count_);
    auto rows = co_await ctx_.db.transact([&](db::transaction& tx) {
        return claim_pending_updates(tx, settings_.instance, bots_, cursor_, limit);
    });
    // After the last chat, the cursor wraps around to the first.
    const bool is_last_page = static_cast<int>(rows.size()) < limit;
    const bool has_more = !is_last_page || !cursor_.is_start();
    cursor_ = is_last_page ? chat_cursor{} : chat_cursor{rows.back().bot, rows.back().chat_id};
    std::vector<claimed_update> updates;
    for (auto& row : rows) {
        claimed_update claimed{std::move(row), {}};
        try {
            claimed.parsed = parse_update(claimed.row.body);
        }
        catch (const std::invalid_argument&) {
            claimed.parsed.id = claimed.row.id; // stays update_kind::other, so it is marked handled
        }
        claimed.row.body.clear();
        updates.push_back(std::move(claimed));
    }
    dispatch(std::move(updates));
    co_return has_more ? std::chrono::milliseconds(0) : settings_.inbox_interval;
}

// Renews the claims, because an update that waits for other services may take longer than its claim.
async::task<std::chrono::microseconds> dispatcher::renew_claims()
{
    std::vector<pending_update> updates;
    for (const auto* chat : in_flight_)
        for (const auto& claimed : *chat)
            updates.push_back(claimed.row);
    // If the renewal fails, the claims expire and another instance takes the updates; our results are then
    // discarded.
    const auto body = [&](db::transaction& tx) { renew_update_claims(tx, settings_.instance, updates); };
    if (!updates.empty())
        co_await ctx_.db.transact(body);
    co_return update_claim_duration / 4;
}

// --- One chat ------------------------------------------------------------------------------------------

async::task<void> dispatcher::handle_chat_updates(std::vector<claimed_update> updates)
{
    struct active_chat // releases the chat on every exit path
    {
        dispatcher& owner;
        std::list<const std::vector<claimed_update>*>::iterator position;
        ~active_chat()
        {
            owner.in_flight_.erase(position);
            if (--owner.chat_count_ == owner.refill_threshold())
                owner.wake();
        }
    };
    const active_chat guard{*this, in_flight_.insert(in_flight_.end(), &updates)};

    for (auto& claimed : updates) {
        if (stopping_)
            co_return; // stop() releases the rest
        const bool should_continue = co_await handle_update(claimed);
        if (!should_continue)
            co_return;
    }
}

// Returns false if the update was postponed. The chat's later updates then have to wait for it.
async::task<bool> dispatcher::handle_update(claimed_update& claimed)
{
    std::string reason;
    bool is_dependency_down = false;
    try {
        auto result = co_await run_handler(claimed);
        co_await commit_update_result(std::move(result));
        outcome_counter("handled").increment();
        co_return true;
    }
    catch (const base::dependency_down& error) {
        reason = error.what();
        is_dependency_down = true;
    }
    catch (const std::exception& error) {
        reason = error.what();
    }
    co_return co_await handle_failure(claimed, reason, is_dependency_down);
}

async::task<update_result> dispatcher::run_handler(claimed_update& claimed)
{
    const auto& parsed = claimed.parsed;
    const auto name = claimed.row.bot;
    const auto chat = claimed.row.chat_id;
    update_result out;
    out.bot = name;
    out.chat_id = chat;
    out.update_id = claimed.row.id;
    const auto* const app = find_bot(name);
    switch (parsed.kind) {
    case update_kind::blocked:
        out.writes.emplace_back([=](db::transaction& tx) { mark_chat_unreachable(tx, name, chat); });
        co_return co_await run_without_reply(*app, parsed, std::move(out));
    case update_kind::unblocked:
        out.writes.emplace_back([=](db::transaction& tx) { mark_chat_reachable(tx, name, chat); });
        co_return co_await run_without_reply(*app, parsed, std::move(out));
    case update_kind::chat_updated:
    case update_kind::join_requested:
    case update_kind::member_changed:
        co_return co_await run_without_reply(*app, parsed, std::move(out));
    case update_kind::chat_migrated:
        out.writes.emplace_back(
            [=, to = parsed.migrated_to_chat_id](db::transaction& tx) { migrate_chat(tx, name, chat, to); });
        co_return out;
    case update_kind::message:
    case update_kind::button_pressed:
        break;
    case update_kind::checkout:
    case update_kind::paid: // billing notifies the buyer of what was unlocked
    case update_kind::refunded:
    case update_kind::subscription_cancelled:
    case update_kind::other:
        co_return out;
    }

    const bool addresses_bot = parsed.kind == update_kind::button_pressed || parsed.text.starts_with('/');
    identity_lookup lookup{{.bot = name,
                               .user = parsed.from,
                               .chat_id = chat,
                               .is_group_chatter = parsed.is_group && !addresses_bot},
        {}};
    co_await identity_lookups_.add(&lookup);
    const auto tr = localizer_for(parsed, lookup.result); // before lookup.result is moved from
    update_context update{
        *app, parsed, std::move(lookup.result.account), std::move(lookup.result.prompt), tr, {}};
    // A button or a command ends the active prompt. The handler may start a new one.
    if (update.prompt && addresses_bot)
        out.writes.emplace_back([=](db::transaction& tx) { clear_prompt(tx, name, chat); });
    if (parsed.kind == update_kind::message && addresses_bot)
        update.prompt.reset();
    const auto handler = find_handler_(ctx_, update);
    if (handler == nullptr)
        co_return out;
    auto handler_response = co_await handler(ctx_, update);
    for (auto& reply : handler_response.replies) {
        new_message outgoing;
        outgoing.bot = name;
        outgoing.chat_id = chat;
        outgoing.key = reply.key.empty()
                           ? "update/" + std::to_string(parsed.id) + "/" + std::to_string(out.messages.size())
                           : reply.key;
        outgoing.content = std::move(reply.content);
        outgoing.edited_message_id = reply.edited_message_id;
        encrypt_message_secret(outgoing, ctx_.keys);
        out.messages.push_back(std::move(outgoing));
    }
    for (auto& write : handler_response.writes)
        out.writes.push_back(std::move(write));
    co_return out;
}

// For updates about chats and their members: runs the handler without identifying the sender, and keeps only its
// writes. A reply would go to the whole channel.
async::task<update_result> dispatcher::run_without_reply(
    const bot& app, const update& incoming, update_result out)
{
    update_context update{app, incoming, {}, {}, localizer_for(incoming, {}), {}};
    if (const auto handler = find_handler_(ctx_, update)) {
        auto handler_response = co_await handler(ctx_, update);
        for (auto& write : handler_response.writes)
            out.writes.push_back(std::move(write));
    }
    co_return out;
}

// Postpones the update with exponential backoff, or gives it up. Returns true if it was given up, so that the chat's
// later updates can proceed.
async::task<bool> dispatcher::handle_failure(
    const claimed_update& claimed, const std::string& reason, bool is_dependency_down)
{
    const auto attempt_count = claimed.row.attempt_count + 1;
    const auto age = base::now() - claimed.row.received_at;
    // An update may be old only because we were down, so its dependency must also fail a few times before we
    // give up.
    const bool is_abandoned =
        is_dependency_down ? age > settings_.dependency_timeout && attempt_count >= min_attempts_while_down
                           : attempt_count >= settings_.max_attempts;
    const bool expects_reply =
        claimed.parsed.kind == update_kind::message || claimed.parsed.kind == update_kind::button_pressed;
    const auto tr = localizer_for(claimed.parsed, {});
    log::write(is_abandoned ? log::level::error : log::level::warning,
        is_abandoned ? "update failed permanently" : "update failed; retrying",
        {{"bot", claimed.row.bot}, {"update_id", claimed.row.id}, {"attempt_count", attempt_count},
            {"error", reason}});
    try {
        if (is_abandoned) {
            update_result out;
            out.bot = claimed.row.bot;
            out.chat_id = claimed.row.chat_id;
            out.update_id = claimed.row.id;
            out.failure = reason.empty() ? "no reason given" : reason;
            if (expects_reply)
                out.messages.push_back(status_reply_for_update(claimed.row, "failure",
                    tr.text(msg(
                        "Something went wrong on our end, and we have been notified. Please try again later."))));
            co_await commit_update_result(std::move(out));
            outcome_counter("abandoned").increment();
            co_return true;
        }
        const auto backoff = settings_.initial_backoff * (1 << std::min(attempt_count - 1, 10));
        const auto pause = std::min<std::chrono::milliseconds>(backoff, max_backoff);
        const bool should_report_delay = is_dependency_down && expects_reply && attempt_count == 2;
        const auto delay_reply = status_reply_for_update(claimed.row, "late",
            tr.text(msg("This is taking longer than usual. I will reply as soon as I can.")));
        co_await ctx_.db.transact([&](db::transaction& tx) {
            postpone_update(tx, settings_.instance, claimed.row, pause);
            if (should_report_delay)
                telegram_bot::enqueue_messages(tx, {delay_reply});
        });
        outcome_counter("postponed").increment();
    }
    catch (const base::dependency_down&) {
        // The claim expires, and the update is retried then.
    }
    co_return false;
}

const bot* dispatcher::find_bot(const std::string& name) const
{
    return &*std::ranges::find(ctx_.bots, name, &bot::name);
}

texts::localizer dispatcher::localizer_for(const update& update, const identity& sender_identity) const
{
    texts::user_locale locale;
    locale.language = language_of(update.from, sender_identity);
    if (sender_identity.account)
        locale = sender_identity.account->locale;
    return {ctx_.texts, locale};
}

// --- Batches -------------------------------------------------------------------------------------------

async::task<void> dispatcher::identify_senders(std::vector<identity_lookup*> lookups)
{
    std::vector<update_sender> senders;
    for (const auto* r : lookups)
        senders.push_back(r->sender);
    auto identities =
        co_await ctx_.db.transact([&senders](db::transaction& tx) { return identify_users(tx, senders); });
    for (std::size_t i = 0; i < lookups.size(); ++i)
        lookups[i]->result = std::move(identities[i]);
}

async::task<void> dispatcher::commit_update_result(update_result result)
{
    co_await results_.add(&result);
}

// Retries until the database is back. That is safe even if an earlier commit went through unnoticed, because an update
// that is marked as handled is skipped.
async::task<void> dispatcher::commit_batch(std::vector<const update_result*> results)
{
    const auto body = [&](db::transaction& tx) {
        return commit_update_results(tx, settings_.instance, results);
    };
    base::backoff pause;
    while (true) {
        try {
            const bool has_more = co_await ctx_.db.transact(body);
            if (has_more)
                wake();
            co_return;
        }
        catch (const base::dependency_down&) {
            if (stopping_)
                throw;
        }
        co_await async::sleep_for(pause.next());
    }
}

} // namespace coursegate::telegram_bot
