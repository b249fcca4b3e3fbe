#include "handlers/notifications/notification_sender.hpp"

#include "handlers/notifications/email_hooks.hpp"
#include "handlers/notifications/expiry_reminders.hpp"
#include "handlers/notifications/metrics.hpp"
#include "handlers/notifications/notification_requests.hpp"
#include "handlers/notifications/sign_in_link_alert.hpp"
#include "handlers/notifications/unlocked_lessons.hpp"
#include "storage/free_and_purchased_lessons.hpp"
#include "storage/notifications.hpp"

#include "coursegate/async/background_loop.hpp"
#include "coursegate/events/grant_issued.hpp"
#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/log/log.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

using std::chrono::microseconds;

constexpr std::chrono::seconds metrics_interval{15};
// Expiry dates are usually known days ahead, but an author may also set one that is close.
constexpr std::chrono::seconds expiry_poll_interval{60};
// A student whose notification fails because of a bug is postponed, so that the others go first.
constexpr std::chrono::minutes failure_retry_delay{1};

struct on_grant_issued
{
    bot_context& ctx;

    async::task<events::verdict> operator()(const events::grant_issued& event, events::message_context&) const
    {
        new_unlock unlock;
        unlock.user_id = event.user_id;
        unlock.course_id = event.course_id;
        unlock.lesson_id = event.lesson_id;
        unlock.is_backfill = event.priority == events::call_priority::backfill;
        unlock.confirmed_at = event.confirmed_at;
        unlock.may_be_cohort_wide = !event.seen_at && event.cause != events::grant_cause::manual;
        co_await ctx.db.transact([&](db::transaction& tx) {
            if (!is_unlocked_by_purchase(tx, event))
                record_unlock(tx, unlock);
        });
        co_return events::verdict::ack();
    }
};

struct on_lesson_passed
{
    bot_context& ctx;

    async::task<events::verdict> operator()(
        const events::lesson_passed& event, events::message_context&) const
    {
        if (event.backfill) // backfill causes no notification
            co_return events::verdict::ack();
        co_await ctx.db.transact([&](db::transaction& tx) {
            notify_if_course_completed(tx, event.course_id, event.stepik_user_id);
        });
        co_return events::verdict::ack();
    }
};

} // namespace

void subscribe_notifications(events::subscriptions& subs, bot_context& ctx)
{
    subs.on<events::grant_issued>(
        "telegram-bot.notifications", "telegram_bot.on_grant_issued", on_grant_issued{ctx});
    subs.on<events::lesson_passed>(
        "telegram-bot.notifications", "telegram_bot.on_lesson_passed", on_lesson_passed{ctx});
    subs.on<events::sign_in_link_issued>(
        "telegram-bot.notifications", "telegram_bot.on_sign_in_link_issued", on_sign_in_link_issued{ctx});
    subs.on<events::notification_requested>("telegram-bot.notifications",
        "telegram_bot.on_notification_requested", on_notification_requested{ctx});
}

struct notification_sender::impl
{
    impl(async::executor ex, bot_context& context, std::optional<mail::settings> mail_settings)
        : ctx(context), has_mail(mail_settings.has_value()),
          emails(ex, context.db, std::move(mail_settings), email_queue_hooks(context)), loops(ex)
    {
        const auto& notify_loop = loops.add("notify", [this] { return notify_due_students(); });
        ctx.db.on_commit(unlocks_topic, notify_loop.waker());
        ctx.db.wake_when(subscriber_is_scheduled, notify_loop.waker());
        const auto& outcome_loop = loops.add("outcomes", [this] { return collect_outcomes(); });
        ctx.db.wake_when(notification_awaits_outcome, outcome_loop.waker());
        loops.add("expiry reminders", [this] { return check_expiring_access(); });
        loops.add("pending notifications", [this] { return update_metrics(); });
    }

    async::task<microseconds> notify_due_students()
    {
        std::optional<microseconds> next_due_in;
        std::optional<base::uuid>
            claimed_user_id; // outlives the transaction, to postpone the student if it fails
        std::string error;
        auto notify_one = [this, &next_due_in, &claimed_user_id](db::transaction& tx) {
            claimed_user_id.reset(); // the transaction may be retried
            const auto recipient = claim_due_subscriber(tx);
            if (recipient) {
                claimed_user_id = recipient->user_id;
                notify_student(tx, ctx, *recipient, has_mail);
            }
            next_due_in = recipient ? microseconds(0) : time_until_next_subscriber(tx);
        };
        try {
            co_await ctx.db.transact(notify_one);
        }
        catch (const base::dependency_down&) {
            throw;
        }
        catch (const std::exception& failure) {
            if (!claimed_user_id)
                throw;
            error = failure.what();
        }
        if (error.empty())
            co_return std::min<microseconds>(
                next_due_in.value_or(db::fallback_interval), db::fallback_interval);
        log::error("could not notify student of unlocked lessons",
            {{"user_id", base::to_string(*claimed_user_id)}, {"error", error}});
        co_await ctx.db.transact([&claimed_user_id](db::transaction& tx) {
            schedule_subscriber(tx, *claimed_user_id, {.due_at = base::now() + failure_retry_delay});
        });
        co_return microseconds(0);
    }

    async::task<microseconds> check_expiring_access()
    {
        expiry_cursor = co_await ctx.db.transact(
            [this](db::transaction& tx) { return send_expiry_reminders(tx, ctx, has_mail, expiry_cursor); });
        co_return expiry_cursor ? microseconds(0) : microseconds(expiry_poll_interval);
    }

    async::task<microseconds> collect_outcomes()
    {
        const auto results =
            co_await ctx.db.transact([](db::transaction& tx) { return collect_delivery_results(tx); });
        record_metrics(results.delivered);
        co_return results.count > 0 ? microseconds(0) : microseconds(db::fallback_interval);
    }

    async::task<microseconds> update_metrics()
    {
        record_metrics(
            co_await ctx.db.read_once([](db::transaction& tx) { return count_notification_backlog(tx); }));
        co_return metrics_interval;
    }

    bot_context& ctx;
    bool has_mail;
    mail::queue emails;
    async::loops loops;
    std::optional<base::uuid> expiry_cursor; // the last account checked; nullopt: start over
};

notification_sender::notification_sender(
    async::executor ex, bot_context& ctx, std::optional<mail::settings> mail)
    : impl_(std::make_unique<impl>(std::move(ex), ctx, std::move(mail)))
{}

notification_sender::~notification_sender() = default;

async::task<void> notification_sender::start()
{
    co_await impl_->emails.start();
    co_await impl_->loops.start();
}

async::task<void> notification_sender::stop()
{
    co_await impl_->loops.stop();
    co_await impl_->emails.stop();
}

async::health notification_sender::check() const
{
    const auto out = impl_->loops.check();
    return out.ok ? impl_->emails.check() : out;
}

} // namespace coursegate::telegram_bot
