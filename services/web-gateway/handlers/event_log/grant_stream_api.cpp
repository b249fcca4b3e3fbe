#include "handlers/event_log/grant_stream_api.hpp"

#include "domain/errors.hpp"
#include "handlers/event_log/feed_stream.hpp"
#include "storage/accounts/api_keys.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/event_log/feed.hpp"

#include "coursegate/http/sse.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

namespace coursegate::web_gateway {
namespace {

// The first event is sent at once; events that follow within this time are batched. With a thousand streams,
// one write per event would be most of the work.
constexpr std::chrono::milliseconds api_batch_window{250};

struct stream_params
{
    feed_filter filter;
    std::optional<feed_cursor> from{};
    std::optional<base::time_point> since{};
};

std::set<std::string> parse_event_types(const std::string& list)
{
    std::set<std::string> out;
    for (std::size_t start = 0; start <= list.size();) {
        const auto comma = std::min(list.find(',', start), list.size());
        const auto type = list.substr(start, comma - start);
        if (type.empty() || type.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != type.npos)
            throw invalid(
                "types", "Event types must be separated by commas, as in grant_issued,grant_failed.");
        out.insert(type);
        start = comma + 1;
    }
    return out;
}

stream_params parse_stream_params(const http::request& request)
{
    query_reader query(request);
    stream_params out;
    out.filter.course_id = query.id("course");
    if (const auto types = query.text("types"))
        out.filter.types = parse_event_types(*types);
    if (const auto since = query.text("since"))
        out.since = validate_time(*since, "since");
    query.reject_unread_fields();
    out.from = last_event_cursor(request);
    return out;
}

// Sends each event as it is in the log, with its own id. The stream ends if the caller's key is revoked or
// the caller loses a role.
class raw_event_formatter final : public feed_formatter
{
public:
    raw_event_formatter(gateway& app, std::optional<std::string> api_key_hash,
        std::optional<base::uuid> user_id, feed_filter allowed)
        : app_(app), api_key_hash_(std::move(api_key_hash)), user_id_(user_id), allowed_(std::move(allowed))
    {}

    async::task<std::optional<std::string>> format_events(const std::vector<item_with_cursor>& items) override
    {
        const bool may_see = co_await is_still_authorized();
        if (!may_see)
            co_return std::nullopt;
        std::string out;
        for (const auto& record : items) {
            http::sse_event event;
            event.id = to_string(record.cursor);
            event.event = record.item->type;
            event.data = record.item->data;
            out += http::format_sse(event);
        }
        co_return out;
    }

private:
    // Checks at most once a second: the log may bring hundreds of events in a second.
    async::task<bool> is_still_authorized()
    {
        const auto now = std::chrono::steady_clock::now();
        if (!user_id_ || now - checked_at_ < std::chrono::seconds(1))
            co_return true;
        const auto account =
            co_await app_.db.transact([&](db::transaction& tx) -> std::optional<authenticated_user> {
                if (!api_key_hash_)
                    return find_authenticated_user(tx, *user_id_);
                auto owner = find_api_key(tx, *api_key_hash_);
                return owner && owner->scopes.contains(api_scope::read)
                           ? std::optional(std::move(owner->user))
                           : std::nullopt;
            });
        checked_at_ = now;
        co_return account &&
            account->permissions(right::owner).viewable_courses() == allowed_.visible_courses;
    }

    gateway& app_;
    std::optional<std::string> api_key_hash_; // nothing: a daemon acts for a person
    std::optional<base::uuid> user_id_;       // nothing: it is the admin token
    feed_filter allowed_;
    std::chrono::steady_clock::time_point checked_at_ = std::chrono::steady_clock::now();
};

} // namespace

async::task<http::response> grant_stream_route(gateway& app, api_call& call)
{
    auto params = parse_stream_params(call.request);
    params.filter.visible_courses = call.staff.rights.viewable_courses();
    const auto from = co_await app.db.transact([&](db::transaction& tx) {
        if (params.filter.course_id) {
            require_can_view(call.staff.rights, *params.filter.course_id);
            require_course(tx, *params.filter.course_id, "course");
        }
        if (params.from)
            return *params.from;
        return params.since ? feed_cursor_since(tx, *params.since) : feed_end_cursor(tx);
    });

    auto out = sse_response();
    out.stream = [&app, filter = params.filter, from, key = call.api_key_hash, user_id = call.user_id,
                     log = call.request.log](http::stream_writer& writer) -> async::task<void> {
        raw_event_formatter formatter(app, key, user_id, filter);
        co_await follow_feed(app, writer, filter, from, formatter, api_batch_window, log);
    };
    co_return out;
}

} // namespace coursegate::web_gateway
