#include "handlers/event_log/feed_reader.hpp"

#include "storage/event_log/feed.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr int page_rows = 500;
// Polling backs up NOTIFY, which may be lost with its connection.
constexpr std::chrono::milliseconds feed_poll_interval{5000};
// The pause without followers; attach() wakes the loop.
constexpr std::chrono::milliseconds idle_poll_interval{60'000};
// The pause while rows wait for an older transaction. That transaction ends soon, and nothing announces its
// end.
constexpr std::chrono::milliseconds unsettled_poll{25};
constexpr std::chrono::seconds feed_stall_timeout{30};

metrics::gauge& followers_gauge()
{
    static auto& g = metrics::get_gauge("coursegate_event_streams", "Open event log streams");
    return g;
}

metrics::counter& dropped_streams_counter()
{
    static auto& c = metrics::get_counter(
        "coursegate_event_streams_dropped_total", "Streams closed because the client was too slow");
    return c;
}

} // namespace

feed_item_ptr parse_feed_item(const feed_row& row)
{
    auto item = std::make_shared<feed_item>();
    item->position = row.position;
    item->event_id = row.event_id;
    item->type = row.type;
    item->course_id = row.course_id;
    item->stepik_user_id = row.stepik_user_id;
    item->user_id = row.user_id;
    const auto event = nlohmann::json::parse(row.event, nullptr, false);
    auto data = nlohmann::json::object();
    if (event.is_object()) {
        if (const auto d = event.find("data"); d != event.end() && d->is_object())
            data = *d;
        data["event_id"] = event.value("id", "");
        data["time"] = event.value("time", "");
    }
    data["type"] = row.type;
    item->data = data.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
    return item;
}

bool feed_filter::matches(const feed_item& item) const
{
    if (visible_courses && (!item.course_id || std::find(visible_courses->begin(), visible_courses->end(),
                                                   *item.course_id) == visible_courses->end()))
        return false;
    if (course_id && item.course_id != course_id)
        return false;
    return types.empty() || types.contains(item.type);
}

feed_reader::feed_reader(async::executor ex, db::pool& db)
    : db_(db), loop_(ex, "event log", [this] { return poll_log(); })
{
    loop_.set_stall_timeout(feed_stall_timeout);
}

feed_reader::~feed_reader() = default;

feed_position feed_reader::attach(
    const std::shared_ptr<follower>& subscriber, const feed_position& caught_up_to)
{
    if (followers_.empty())
        position_ = caught_up_to; // without followers the reader stood still, so its position is stale
    followers_.insert(subscriber);
    followers_gauge().set(static_cast<double>(followers_.size()));
    wake();
    return position_;
}

void feed_reader::detach(const std::shared_ptr<follower>& subscriber)
{
    followers_.erase(subscriber);
    followers_gauge().set(static_cast<double>(followers_.size()));
}

void feed_reader::dispatch(const feed_item_ptr& item)
{
    for (const auto& subscriber : followers_) {
        if (subscriber->is_overflowed || !subscriber->filter.matches(*item))
            continue;
        if (subscriber->items.size() >= max_buffered) {
            subscriber->is_overflowed = true;
            subscriber->items.clear();
            dropped_streams_counter().increment();
        }
        else
            subscriber->items.push_back(item);
        subscriber->arrived.set();
    }
}

async::task<std::chrono::microseconds> feed_reader::poll_log()
{
    auto pause = feed_poll_interval;
    while (!followers_.empty() && !loop_.is_stopping()) {
        const auto from = position_;
        const auto page =
            co_await db_.transact([&](db::transaction& tx) { return read_feed(tx, from, page_rows); });
        // While the query ran, the last follower may have left and a new one may have moved the position.
        if (position_ != from)
            continue;
        for (const auto& row : page.rows) {
            dispatch(parse_feed_item(row));
            position_ = row.position;
        }
        if (page.more_unsettled)
            pause = unsettled_poll;
        if (page.rows.size() < static_cast<std::size_t>(page_rows))
            co_return pause;
    }
    co_return idle_poll_interval;
}

} // namespace coursegate::web_gateway
