#include "domain/telegram/bot_action_ledger.hpp"

#include <algorithm>
#include <deque>
#include <map>

namespace coursegate::sandbox::telegram {

namespace {

// The number of messages within the last `window`, including this one.
int count_in_window(std::deque<base::time_point>& times, base::time_point at, base::duration window)
{
    while (!times.empty() && times.front() + window <= at)
        times.pop_front();
    times.push_back(at);
    return static_cast<int>(times.size());
}

} // namespace

std::string_view to_string(bot_action action)
{
    static constexpr std::string_view names[]{"sent", "edited", "deleted", "answered", "refused"};
    return names[static_cast<std::size_t>(action)];
}

peak_rates compute_peak_rates(
    const std::vector<ledger_entry>& entries, base::duration second, base::duration minute)
{
    peak_rates out;
    std::map<std::int64_t, std::deque<base::time_point>> bots;
    std::map<std::pair<std::int64_t, std::int64_t>, std::deque<base::time_point>> chats, groups;
    for (const auto& entry : entries) {
        if (entry.action != bot_action::sent && entry.action != bot_action::edited)
            continue;
        out.of_bot = std::max(out.of_bot, count_in_window(bots[entry.bot], entry.at, second));
        out.to_chat =
            std::max(out.to_chat, count_in_window(chats[{entry.bot, entry.chat}], entry.at, second));
        if (entry.chat < 0)
            out.to_group =
                std::max(out.to_group, count_in_window(groups[{entry.bot, entry.chat}], entry.at, minute));
    }
    return out;
}

} // namespace coursegate::sandbox::telegram
