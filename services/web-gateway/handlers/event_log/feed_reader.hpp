// Follows the event log for all readers in this process: one query serves all, each row is parsed once, and
// each follower gets it through its own bounded buffer.
#pragma once

#include "domain/event_log/feed_position.hpp"

#include "coursegate/async/background_loop.hpp"
#include "coursegate/async/component.hpp"
#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct feed_row;

// One event of the log, ready to be sent.
struct feed_item
{
    feed_position position;
    base::uuid event_id{};
    std::string type;
    std::optional<std::int64_t> course_id{};
    std::optional<std::int64_t> stepik_user_id{};
    std::optional<base::uuid> user_id{};
    std::string data; // JSON on one line: the event's data, event_id, time, type
};
using feed_item_ptr = std::shared_ptr<const feed_item>;

feed_item_ptr parse_feed_item(const feed_row& row);

// What one stream wants to see.
struct feed_filter
{
    // The courses that the reader may see. Nullopt: all courses, and also events without a course.
    std::optional<std::vector<std::int64_t>> visible_courses{};
    std::optional<std::int64_t> course_id{};
    std::set<std::string> types{}; // empty: all

    bool matches(const feed_item& item) const;
};

// Runs on the daemon's executor, and so do its followers.
class feed_reader final : public async::component
{
public:
    feed_reader(async::executor ex, db::pool& db);
    ~feed_reader() override;

    void wake() { loop_.wake(); } // something may have been appended (NOTIFY)

    // One reader of the live log. It buffers at most `max_buffered` items. On overflow it is cut off; the
    // missed events are in the table, and the client resumes by Last-Event-ID.
    class follower
    {
    public:
        follower(async::executor ex, feed_filter wanted) : filter(std::move(wanted)), arrived(std::move(ex))
        {}

        feed_filter filter;
        std::deque<feed_item_ptr> items;
        async::signal arrived; // set with each item, and on overflow
        bool is_overflowed = false;
    };
    static constexpr std::size_t max_buffered = 1000;

    // Starts to fill the follower with everything after the returned position. `caught_up_to` is how far the
    // follower has read the table by itself; if it is the only follower, the reader continues from there.
    feed_position attach(const std::shared_ptr<follower>& subscriber, const feed_position& caught_up_to);
    void detach(const std::shared_ptr<follower>& subscriber);
    std::size_t follower_count() const { return followers_.size(); }
    // Everything up to here was handed to the followers.
    const feed_position& position() const { return position_; }

    std::string_view name() const override { return "feed"; }
    async::task<void> start() override { return loop_.start(); }
    async::task<void> stop() override { return loop_.stop(); }
    // Not ok when the log could not be read for 30 s while somebody follows.
    async::health check() const override { return loop_.check(); }

    // Keeps a follower attached for its own lifetime.
    class scoped_follower
    {
    public:
        scoped_follower(
            feed_reader& log, std::shared_ptr<follower> subscriber, const feed_position& caught_up_to)
            : reader_at(log.attach(subscriber, caught_up_to)), log_(log), follower_(std::move(subscriber))
        {}
        ~scoped_follower() { log_.detach(follower_); }
        scoped_follower(const scoped_follower&) = delete;

        const feed_position reader_at; // everything after it reaches the follower

    private:
        feed_reader& log_;
        std::shared_ptr<follower> follower_;
    };

private:
    async::task<std::chrono::microseconds> poll_log();
    void dispatch(const feed_item_ptr& item);

    db::pool& db_;
    std::set<std::shared_ptr<follower>> followers_;
    feed_position position_;
    async::loop loop_;
};

} // namespace coursegate::web_gateway
