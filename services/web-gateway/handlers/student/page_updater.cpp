#include "handlers/student/page_updater.hpp"

#include "storage/event_log/feed.hpp"
#include "storage/student/live_update_queries.hpp"

#include "coursegate/log/log.hpp"

#include <utility>

namespace coursegate::web_gateway {
namespace {

// Polling intervals: no event announces that the last page has closed, or that a session has expired.
constexpr std::chrono::milliseconds idle_check_interval{1000};
constexpr std::chrono::minutes session_check_interval{1};
constexpr std::chrono::seconds presence_interval{5};

} // namespace

page_updater::page_updater(
    async::executor ex, db::pool& db, feed_reader& feed, live_pages& pages, std::string gateway)
    : db_(db), feed_(feed), pages_(pages), gateway_(std::move(gateway)), gate_(ex)
{}

async::task<void> page_updater::start()
{
    gate_.spawn("page_news.follow", [this]() -> async::task<void> { co_await run(); });
    co_return;
}

async::task<void> page_updater::stop()
{
    co_await gate_.close();
}

async::task<void> page_updater::run()
{
    while (!gate_.is_closing()) {
        if (pages_.count() == 0) {
            co_await pages_.first_subscriber_signal().wait_for(std::chrono::minutes(1));
            continue;
        }
        bool is_database_down = false;
        try {
            co_await dispatch_while_pages_open();
        }
        catch (const base::dependency_down& e) {
            log::warning("live page updates suspended: the database is unavailable", {{"detail", e.what()}});
            is_database_down = true;
        }
        if (is_database_down)
            co_await async::sleep_for(idle_check_interval);
    }
}

async::task<void> page_updater::dispatch_while_pages_open()
{
    const auto from = co_await db_.transact([](db::transaction& tx) { return feed_end_cursor(tx); });
    const auto executor = co_await async::this_executor();
    const auto follower = std::make_shared<feed_reader::follower>(executor, feed_filter{});
    const feed_reader::scoped_follower attachment(feed_, follower, from.after);
    pages_.resync_all(); // pages may have missed events before this position

    auto next_check = std::chrono::steady_clock::now();
    while (pages_.count() > 0 && !follower->is_overflowed) {
        for (const auto& item : std::exchange(follower->items, {}))
            pages_.notify(item->user_id, item->stepik_user_id, item->course_id, item->type);
        const auto now = std::chrono::steady_clock::now();
        if (now >= next_check) {
            pages_.wake_next_batch();
            next_check = now + live_pages::tick_interval;
        }
        co_await close_expired_streams(now);
        co_await publish_online_students(now);
        co_await follower->arrived.wait_for(
            pages_.has_queued_pages() ? live_pages::tick_interval : idle_check_interval);
    }
}

async::task<void> page_updater::close_expired_streams(time_point now)
{
    if (now < sessions_due_)
        co_return;
    sessions_due_ = now + session_check_interval;
    const auto all = pages_.open_session_ids();
    const auto ended =
        co_await db_.read_once([&all](db::transaction& tx) { return ended_sessions(tx, all); });
    pages_.close_sessions(ended);
}

async::task<void> page_updater::publish_online_students(time_point now)
{
    if (now < presence_due_)
        co_return;
    presence_due_ = now + presence_interval;
    const auto online_ids = pages_.online_stepik_user_ids();
    if (online_ids.empty())
        co_return;
    co_await db_.transact([&](db::transaction& tx) { record_online_students(tx, gateway_, online_ids); });
}

} // namespace coursegate::web_gateway
