#include "domain/event_log/feed_position.hpp"

#include <algorithm>
#include <charconv>
#include <limits>

namespace coursegate::web_gateway {

bool feed_cursor::existed_at_start(const feed_position& position) const
{
    return position.xid < started_at && !std::binary_search(running.begin(), running.end(), position.xid);
}

void feed_cursor::advance_to(const feed_position& position)
{
    after = std::max(after, position);
    if (after.xid >= started_at) {
        started_at = 0;
        running.clear();
    }
}

std::string to_string(const feed_cursor& cursor)
{
    auto out = std::to_string(cursor.after.xid) + "." + std::to_string(cursor.after.seq);
    if (cursor.started_at == 0)
        return out;
    out += "." + std::to_string(cursor.started_at);
    for (const auto xid : cursor.running)
        out += "." + std::to_string(xid);
    return out;
}

base::result<feed_cursor> parse_feed_cursor(std::string_view text)
{
    const auto malformed = [] {
        return base::fail(base::errc::malformed, "an event ID must have the format xid.seq");
    };
    std::vector<std::uint64_t> numbers;
    for (std::size_t start = 0; start <= text.size();) {
        const auto dot = std::min(text.find('.', start), text.size());
        std::uint64_t number = 0;
        const auto parsed = std::from_chars(text.data() + start, text.data() + dot, number);
        if (parsed.ec != std::errc() || parsed.ptr != text.data() + dot)
            return malformed();
        numbers.push_back(number);
        start = dot + 1;
    }
    if (numbers.size() < 2 || numbers[1] > std::numeric_limits<std::int64_t>::max())
        return malformed();
    feed_cursor out;
    out.after = {numbers[0], static_cast<std::int64_t>(numbers[1])};
    if (numbers.size() > 2) {
        out.started_at = numbers[2];
        out.running.assign(numbers.begin() + 3, numbers.end());
        if (!std::is_sorted(out.running.begin(), out.running.end()))
            return malformed();
    }
    return out;
}

} // namespace coursegate::web_gateway
