#include "domain/pagination.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

// Telegram rejects more than 100 buttons below a message, and more than about 10 kB of them as JSON (it names no
// limit: others saw 9.1 kB taken and 10.6 kB rejected). A menu has fifteen buttons beside its list.
constexpr std::size_t max_buttons = 85;
constexpr std::size_t max_bytes = 8000;
constexpr std::size_t button_json_overhead = 35; // of JSON around a button's text and data

} // namespace

page paginate(std::size_t item_count, std::int64_t requested_page, std::size_t size)
{
    page out;
    out.total = item_count == 0 ? 1 : static_cast<std::int64_t>((item_count - 1) / size) + 1;
    out.current = std::clamp<std::int64_t>(requested_page, 1, out.total);
    out.from = static_cast<std::size_t>(out.current - 1) * size;
    out.to = std::min(item_count, out.from + size);
    return out;
}

page paginate(const std::vector<button_rows>& items, std::int64_t requested_page)
{
    std::vector<std::size_t> page_starts{0};
    std::size_t buttons = 0;
    std::size_t bytes = 0;
    for (std::size_t i = 0; i < items.size(); ++i) {
        std::size_t own_buttons = 0;
        std::size_t own_bytes = 0;
        for (const auto& row : items[i])
            for (const auto& b : row) {
                ++own_buttons;
                own_bytes += b.text.size() + b.value.size() + button_json_overhead;
            }
        if (i > page_starts.back() && (buttons + own_buttons > max_buttons || bytes + own_bytes > max_bytes))
        {
            page_starts.push_back(i);
            buttons = bytes = 0;
        }
        buttons += own_buttons;
        bytes += own_bytes;
    }
    page out;
    out.total = static_cast<std::int64_t>(page_starts.size());
    out.current = std::clamp<std::int64_t>(requested_page, 1, out.total);
    out.from = page_starts[static_cast<std::size_t>(out.current) - 1];
    out.to = out.current == out.total ? items.size() : page_starts[static_cast<std::size_t>(out.current)];
    return out;
}

std::vector<button> page_buttons(const page& page, const std::function<std::string(std::int64_t)>& data)
{
    std::vector<button> out;
    if (page.total == 1)
        return out;
    // The first page, the last page, and five around the current page.
    const auto from =
        std::clamp<std::int64_t>(page.current - 2, 2, std::max<std::int64_t>(2, page.total - 5));
    for (std::int64_t page_number = 1; page_number <= page.total; ++page_number) {
        if (page_number != 1 && page_number != page.total && (page_number < from || page_number > from + 4))
            continue;
        const auto number = std::to_string(page_number);
        out.push_back({page_number == page.current ? "· " + number + " ·" : number, button::kind::callback,
            data(page_number)});
    }
    return out;
}

} // namespace coursegate::telegram_bot
