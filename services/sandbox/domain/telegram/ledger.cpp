#include "domain/telegram/ledger.hpp"

#include <algorithm>
#include <deque>
#include <map>

namespace coursegate::sandbox::telegram {

namespace {

// The number of messages within the last `window`, including this one.
int count(std::deque<base::time_point>& times, base::time_point at, base::duration window)
{
    while (!times.empty() && times.front() + window <= at)
        times.pop_front();
    times.push_back(at);
    return static_cast<int>(times.size());
}

} // namespace

std::string_view to_string(deed d)
{
    static constexpr std::string_view words[]{"sent", "edited", "deleted", "answered", "refused"};
    return words[static_cast<std::size_t>(d)];
}

busiest most_within(const std::vector<ledger_entry>& entries, base::duration second, base::duration minute)
{
    busiest out;
    std::map<std::int64_t, std::deque<base::time_point>> bots;
    std::map<std::pair<std::int64_t, std::int64_t>, std::deque<base::time_point>> chats, groups;
    for (const auto& e : entries) {
        if (e.deed != deed::sent && e.deed != deed::edited)
            continue;
        out.of_bot = std::max(out.of_bot, count(bots[e.bot], e.at, second));
        out.to_chat = std::max(out.to_chat, count(chats[{e.bot, e.chat}], e.at, second));
        if (e.chat < 0)
            out.to_group = std::max(out.to_group, count(groups[{e.bot, e.chat}], e.at, minute));
    }
    return out;
}

} // namespace coursegate::sandbox::telegram
