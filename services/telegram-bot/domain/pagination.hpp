// Pagination of long lists in a chat: a few items at a time, and buttons to the other pages.
#pragma once

#include "domain/message.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

inline constexpr std::size_t page_size = 8;
inline constexpr std::size_t lessons_per_page = 30; // of a module; with the longest titles about 6 kB

struct page
{
    std::int64_t current = 1; // from 1
    std::int64_t total = 1;
    std::size_t from = 0; // the page holds the items [from, to)
    std::size_t to = 0;
};

// The existing page nearest to `requested_page`: the list may have changed since the button was made.
page paginate(std::size_t item_count, std::int64_t requested_page, std::size_t size = page_size);

// The same for items that each have rows of buttons. A page holds as many as Telegram accepts.
using button_rows = std::vector<std::vector<button>>;
page paginate(const std::vector<button_rows>& items, std::int64_t requested_page);

// The page of its module that the lesson at `position` is on.
constexpr std::int64_t page_containing(std::size_t position)
{
    return static_cast<std::int64_t>(position / lessons_per_page) + 1;
}

// "1 · 2 · 3": at most seven in a row, the first and the last among them. Empty where there is one page only.
std::vector<button> page_buttons(const page& page, const std::function<std::string(std::int64_t)>& data);

} // namespace coursegate::telegram_bot
