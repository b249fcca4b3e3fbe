#include "handlers/broadcasts/broadcaster.hpp"

#include "handlers/broadcasts/broadcast_actions.hpp"
#include "handlers/broadcasts/message_formatting.hpp"
#include "handlers/notifications/quiet_hours.hpp"
#include "storage/outgoing_messages.hpp"

#include "coursegate/async/background_loop.hpp"
#include "coursegate/db/lease.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/mail/queue.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace coursegate::telegram_bot {
namespace {

using steady = std::chrono::steady_clock;
using namespace std::chrono_literals;

constexpr std::chrono::milliseconds broadcast_lease{5000};
constexpr std::chrono::milliseconds idle_interval{1000}; // while a broadcast is in progress
constexpr std::chrono::seconds poll_interval{5};         // finds broadcasts that are due, or began elsewhere
constexpr auto cleanup_interval = 1h;
constexpr std::chrono::seconds sleep_interval{5};

// The end of the recipient's quiet hours, if they are in effect now.
std::optional<base::time_point> recipient_quiet_until(const recipient& recipient)
{
    if (!recipient.quiet_from || !recipient.quiet_to)
        return std::nullopt;
    return quiet_until({std::chrono::minutes(*recipient.quiet_from),
                           std::chrono::minutes(*recipient.quiet_to), recipient.time_zone},
        base::now());
}

// Adds the messages to the send queue and to the mail queue. Returns how many may go out now.
int enqueue_batch(db::transaction& tx, const bot_context& ctx, const broadcast& broadcast,
    const std::vector<recipient>& recipients)
{
    int ready = 0;
    std::vector<new_message> messages;
    for (const auto& recipient : recipients) {
        const auto not_before = recipient_quiet_until(recipient);
        ready += not_before ? 0 : 1;
        if (recipient.email_id) {
            auto content = to_email(ctx, broadcast, recipient);
            mail::queued_email email;
            email.id = *recipient.email_id;
            email.kind = broadcast_kind;
            email.user_id = recipient.user_id;
            email.language = recipient.locale;
            email.subject = std::move(content.subject);
            email.text = std::move(content.text);
            email.not_before = not_before;
            mail::enqueue(tx, email);
            continue;
        }
        auto& outgoing = messages.emplace_back();
        outgoing.bot = recipient.bot;
        outgoing.chat_id = recipient.chat_id;
        outgoing.key = broadcast_message_key(broadcast.id, recipient.chat_id);
        outgoing.not_before = not_before;
        outgoing.priority = message_priority::broadcast;
        outgoing.content = to_telegram_message(ctx, broadcast, recipient);
        outgoing.resend_if_unconfirmed = false;
    }
    enqueue_messages(tx, messages);
    return ready;
}

} // namespace

struct broadcaster::impl
{
    impl(async::executor ex, bot_context& context)
        : ctx(context), loop(ex, "broadcasts", [this] { return run_once(); })
    {
        ctx.db.on_commit(broadcasts_topic, loop.waker());
    }

    // What one transaction did; sets the pace of the next.
    struct step
    {
        bool is_leader = true;
        bool is_finished = false;
        int settled = 0;
        int ready = 0;                      // can go out now, including those just added
        bool waits_for_quiet_hours = false; // all remaining messages wait for quiet hours to end
        // The state and the settled count that were reported to the author.
        std::optional<std::pair<broadcast_state, int>> reported{};
    };

    step process_batch(db::transaction& tx, const db::lease& held_lease, const base::uuid& id,
        const batch_sizer& sizer) const
    {
        step out;
        out.is_leader = db::is_still_leader(tx, held_lease);
        if (!out.is_leader)
            return out;
        if (stop_if_rights_are_lost(tx, id))
            log::info("broadcast stopped: its writer has lost a right", {{"broadcast_id", id}});
        // This takes seconds in a large school. The row is locked only afterwards, so that "Stop" does not wait.
        const auto found = find_broadcast(tx, id);
        if (found && found->state == broadcast_state::accepted)
            snapshot_recipients(tx, *found, available_transports(ctx, found->bot));
        auto broadcast = lock_active_broadcast(tx, id);
        if (!found || !broadcast) {
            out.is_finished = true;
            return out;
        }
        const auto before = std::pair(found->state, found->processed_count());
        const auto by = available_transports(ctx, broadcast->bot);
        if (broadcast->state == broadcast_state::stopping)
            cancel_queued_messages(tx, *broadcast);
        const auto queue = collect_broadcast_outcomes(tx, *broadcast);
        out.ready = queue.ready +
                    enqueue_batch(tx, ctx, *broadcast,
                        assign_recipient_transports(tx, *broadcast, queue.blocked, by, settled_as::gone));
        // Skipped recipients do not count toward the rate.
        out.settled = broadcast->sent_count + broadcast->bot_blocked_count + broadcast->failed_count;
        std::vector<std::int64_t> next;
        if (broadcast->state == broadcast_state::sending)
            for (auto capacity = sizer.next_batch_size(steady::now(), out.settled, out.ready);
                capacity > 0 && broadcast->queued_count < broadcast->recipient_count; --capacity)
                next.push_back(++broadcast->queued_count);
        out.ready += enqueue_batch(
            tx, ctx, *broadcast, assign_recipient_transports(tx, *broadcast, next, by, settled_as::declined));
        if (broadcast->state == broadcast_state::sending && queue.waiting > 0 && out.ready == 0)
            withdraw_unwanted_messages(tx, *broadcast, by);
        if (broadcast->state == broadcast_state::stopping && queue.waiting == 0)
            broadcast->state = broadcast_state::stopped;
        else if (broadcast->state == broadcast_state::sending &&
                 broadcast->processed_count() >= broadcast->recipient_count)
            broadcast->state = broadcast_state::done;
        out.is_finished = !broadcast->is_in_progress();
        save_broadcast(tx, *broadcast);
        const auto progress = std::pair(broadcast->state, broadcast->processed_count());
        const auto last_report = reported.find(id);
        if ((last_report == reported.end() || last_report->second != progress) &&
            report_progress(tx, *broadcast))
            out.reported = progress;
        out.waits_for_quiet_hours = before == progress && !out.is_finished && out.ready == 0 &&
                                    broadcast->queued_count >= broadcast->recipient_count;
        return out;
    }

    // Reports progress by editing the message in which the broadcast was confirmed: every few seconds, and
    // once at the end. False: the last report was too recent.
    bool report_progress(db::transaction& tx, const broadcast& broadcast) const
    {
        if (broadcast.message_id == 0)
            return true;
        const auto ordinal = claim_progress_report_number(tx, broadcast.id, !broadcast.is_in_progress());
        if (!ordinal)
            return false;
        const auto author = find_student_by_id(tx, broadcast.written_by);
        const texts::localizer tr(ctx.texts, author ? author->locale : texts::user_locale{});
        new_message outgoing;
        outgoing.bot = broadcast.bot;
        outgoing.chat_id = broadcast.chat_id;
        const auto progress = "broadcast/" + base::to_string(broadcast.id) + "/progress/";
        outgoing.key = progress + std::to_string(*ordinal);
        outgoing.content = progress_message(tr, broadcast);
        if (*ordinal == 1)
            outgoing.edited_message_id = broadcast.message_id;
        else // by key: if the original message was deleted, the first report became a new message
            outgoing.edited_message_key = progress + "1";
        enqueue_messages(tx, {outgoing});
        return true;
    }

    // Returns the delay until the next run.
    async::task<std::chrono::microseconds> run_once()
    {
        if (!has_recorded_mail_setup) {
            co_await ctx.db.transact([this](db::transaction& tx) { record_mail_setup(tx, ctx.has_mail); });
            has_recorded_mail_setup = true;
        }
        // This also accepts the scheduled broadcasts that are due. If we crash now, the next leader finds them accepted
        // and chooses their recipients.
        const auto ids =
            co_await ctx.db.autocommit([](db::transaction& tx) { return list_active_broadcasts(tx); });
        if (ids.empty()) {
            batch_sizers.clear();
            co_await clean_up();
            co_return poll_interval;
        }
        lease = co_await ctx.db.autocommit([this](db::transaction& tx) {
            return db::acquire_lease(tx, "broadcasts", holder, broadcast_lease);
        });
        if (!lease)
            co_return idle_interval;
        std::chrono::milliseconds next = idle_interval;
        std::erase_if(sleeping_until, [](const auto& entry) { return entry.second <= steady::now(); });
        for (const auto& id : ids) {
            if (sleeping_until.contains(id))
                continue;
            const auto result = co_await advance_broadcast(id);
            if (!result.is_leader)
                co_return idle_interval;
            auto& sizer = batch_sizers[id];
            sizer.record_progress(steady::now(), result.settled);
            if (result.reported)
                reported[id] = *result.reported;
            if (result.waits_for_quiet_hours)
                sleeping_until[id] = steady::now() + sleep_interval;
            else if (result.is_finished) {
                batch_sizers.erase(id);
                reported.erase(id);
            }
            else
                next = std::min(next, sizer.next_poll_delay(steady::now(), result.ready));
        }
        co_return next;
    }

    // A broadcast that fails must not hold up the others.
    async::task<step> advance_broadcast(const base::uuid& id)
    {
        const auto& sizer = batch_sizers[id];
        auto work = [&](db::transaction& tx) { return process_batch(tx, *lease, id, sizer); };
        try {
            co_return co_await ctx.db.transact(work);
        }
        catch (const base::dependency_down&) {
            throw;
        }
        catch (const std::exception& error) {
            log::error("could not process broadcast", {{"broadcast_id", id}, {"error", error.what()}});
        }
        co_return step{};
    }

    async::task<void> clean_up()
    {
        if (steady::now() < next_cleanup)
            co_return;
        const bool has_more =
            co_await ctx.db.transact([](db::transaction& tx) { return purge_old_recipients(tx); });
        if (!has_more)
            next_cleanup = steady::now() + cleanup_interval;
    }

    bot_context& ctx;
    async::loop loop;
    const std::string holder = base::to_string(base::new_uuid());
    std::optional<db::lease> lease{};
    std::map<base::uuid, batch_sizer> batch_sizers;
    std::map<base::uuid, steady::time_point> sleeping_until; // skipped until then
    // The state and the settled count last reported to each author.
    std::map<base::uuid, std::pair<broadcast_state, int>> reported;
    steady::time_point next_cleanup{};
    bool has_recorded_mail_setup = false;
};

broadcaster::broadcaster(async::executor ex, bot_context& ctx) : impl_(std::make_shared<impl>(ex, ctx)) {}

broadcaster::~broadcaster() = default;

async::task<void> broadcaster::start()
{
    return impl_->loop.start();
}

// Releases the lease, so that another instance takes over at once.
async::task<void> broadcaster::stop()
{
    co_await impl_->loop.stop();
    if (const auto l = std::exchange(impl_->lease, std::nullopt)) {
        auto release = [&l](db::transaction& tx) { db::release_lease(tx, *l); };
        try {
            co_await impl_->ctx.db.transact(release);
        }
        catch (const base::dependency_down&) {
            log::info("could not release broadcast lease; it will expire");
        }
    }
}

async::health broadcaster::check() const
{
    return impl_->loop.check();
}

} // namespace coursegate::telegram_bot
