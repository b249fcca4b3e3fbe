// The pages that are open on this process, each with its event stream, and which of them to notify of a
// change. A change for one student is sent at once. A change for a whole course is spread over time, because
// every notified page fetches its content again.
#pragma once

#include "storage/student/live_update_queries.hpp"

#include "coursegate/async/signal.hpp"

#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

// Runs on one executor and outlives every request.
class live_pages
{
public:
    // When a person opens one page more, the oldest page's stream ends.
    static constexpr std::size_t max_pages_per_user = 10;
    // Within this time all pages refresh, or reconnect after a restart.
    static constexpr std::chrono::seconds max_refresh_spread{25};
    // The interval between two calls of wake_next_batch().
    static constexpr std::chrono::milliseconds tick_interval{100};

    class page;

    live_pages(async::executor ex, db::pool& db);

    // Registers a page, which is notified of changes from now on and unregisters when it is destroyed. `session_id` is
    // nil for a program. `age`: how many seconds ago the page's content was requested; the page is notified at once if
    // something has changed since. Throws base::dependency_down.
    async::task<std::shared_ptr<page>> subscribe(base::uuid user_id, base::uuid session_id, std::int64_t age);
    // Reloads the Stepik id and the courses of the page's user (after an account link or an enrollment), and
    // checks whether the page has missed a change.
    async::task<void> resync(std::shared_ptr<page> open_page);

    std::size_t count() const { return by_user_.size(); }
    async::signal& first_subscriber_signal() { return first_subscriber_; }

    // Notifies pages of an event about a student (identified by either id) or about a course.
    void notify(const std::optional<base::uuid>& user_id, const std::optional<std::int64_t>& stepik_user_id,
        const std::optional<std::int64_t>& course_id, std::string_view event_type);
    // Makes every page check for changes that it has missed so far. Also spread over batches.
    void resync_all();
    bool has_queued_pages() const { return !waiting_.empty(); }
    void wake_next_batch();

    std::vector<base::uuid> open_session_ids() const;
    void close_sessions(const std::vector<base::uuid>& sessions);
    std::vector<std::int64_t> online_stepik_user_ids() const; // users with an open page, no duplicates

    // The time within which a page should reconnect if its stream breaks. Grows with the number of pages.
    std::chrono::milliseconds reconnect_window() const;

private:
    void enqueue(page& open_page);

    async::executor executor_;
    db::pool& db_;
    async::signal first_subscriber_;
    std::multimap<base::uuid, page*> by_user_; // per user, the oldest page first
    std::multimap<std::int64_t, page*> by_stepik_user_;
    std::set<page*> unknown_;                 // ids not loaded yet: any event may concern these pages
    std::deque<std::weak_ptr<page>> waiting_; // pages that wait for their turn
};

class live_pages::page : public std::enable_shared_from_this<page>
{
public:
    page(live_pages& all, const base::uuid& user, const base::uuid& session);
    ~page();
    page(const page&) = delete;

    const base::uuid user_id;
    const base::uuid session_id;

    enum class close_reason
    {
        none,
        session,  // the session has ended
        replaced, // the person has opened too many newer pages
    };

    std::chrono::steady_clock::time_point shown_at{}; // when its content was requested

    // What the page's stream has to do. Each change of these fields sets `wakeup`.
    bool has_changes = false;
    bool needs_resync = false; // resync() must run again
    close_reason closed_by = close_reason::none;
    async::signal wakeup;
    std::function<void()> on_close{}; // for a stream that does not wait on `wakeup`

private:
    friend class live_pages;
    void index_ids(page_subscriber facts);
    void unindex_ids();
    void wake();
    void wake(close_reason reason);

    live_pages& registry_;
    std::optional<std::int64_t> stepik_user_id_;
    std::vector<std::int64_t> courses_;
    bool is_queued_ = false;
    bool may_be_stale_ = false;
};

} // namespace coursegate::web_gateway
