#include "domain/pages.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

// Telegram refuses more than 100 buttons below a message, and more than about 10 kB of them as JSON (it names
// no limit: others saw 9.1 kB taken and 10.6 kB refused). A menu has ten buttons beside its list.
constexpr std::size_t most_buttons = 90;
constexpr std::size_t most_bytes = 8000;
constexpr std::size_t bytes_around = 35; // of JSON around a button's text and data

} // namespace

page page_of(std::size_t things, std::int64_t wanted, std::size_t size)
{
    page out;
    out.all = things == 0 ? 1 : static_cast<std::int64_t>((things - 1) / size) + 1;
    out.here = std::clamp<std::int64_t>(wanted, 1, out.all);
    out.from = static_cast<std::size_t>(out.here - 1) * size;
    out.to = std::min(things, out.from + size);
    return out;
}

page page_of(const std::vector<button_rows>& things, std::int64_t wanted)
{
    std::vector<std::size_t> begins{0};
    std::size_t buttons = 0;
    std::size_t bytes = 0;
    for (std::size_t i = 0; i < things.size(); ++i) {
        std::size_t own_buttons = 0;
        std::size_t own_bytes = 0;
        for (const auto& row : things[i])
            for (const auto& b : row) {
                ++own_buttons;
                own_bytes += b.text.size() + b.value.size() + bytes_around;
            }
        if (i > begins.back() && (buttons + own_buttons > most_buttons || bytes + own_bytes > most_bytes)) {
            begins.push_back(i);
            buttons = bytes = 0;
        }
        buttons += own_buttons;
        bytes += own_bytes;
    }
    page out;
    out.all = static_cast<std::int64_t>(begins.size());
    out.here = std::clamp<std::int64_t>(wanted, 1, out.all);
    out.from = begins[static_cast<std::size_t>(out.here) - 1];
    out.to = out.here == out.all ? things.size() : begins[static_cast<std::size_t>(out.here)];
    return out;
}

std::vector<button> page_buttons(const page& p, const std::function<std::string(std::int64_t)>& data)
{
    std::vector<button> out;
    if (p.all == 1)
        return out;
    // The first page, the last page, and five around the current page.
    const auto from = std::clamp<std::int64_t>(p.here - 2, 2, std::max<std::int64_t>(2, p.all - 5));
    for (std::int64_t n = 1; n <= p.all; ++n) {
        if (n != 1 && n != p.all && (n < from || n > from + 4))
            continue;
        const auto number = std::to_string(n);
        out.push_back({n == p.here ? "· " + number + " ·" : number, button::kind::press, data(n)});
    }
    return out;
}

} // namespace coursegate::telegram_bot
