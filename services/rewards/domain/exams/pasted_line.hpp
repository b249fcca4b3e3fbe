// Tells what each line of pasted questions looks like: an option, an answer, code or text.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

enum class line_kind
{
    empty,
    plain,
    numbered, // a question or an option
    lettered,
    bulleted,
    answer,
    remark,
};

struct pasted_line
{
    std::string_view source;
    line_kind kind = line_kind::plain;
    std::string label{}; // "2", "б"
    char sign = 0;       // after the label, or the bullet; 'Q' after "Question 2"
    bool is_marked = false;
    bool has_star = false; // a mark, unless all options have it
    std::string text{};
    std::string trailing_mark{}; // " (+)", which was removed from `text`
    bool is_checkbox = false;    // "- [ ] text" or "- [x] text"; no other mark counts
    bool is_code = false;        // between fences; `text` has its indentation within the block

    std::size_t indentation() const { return source.substr(0, source.find_first_not_of(' ')).size(); }
};

// Chats write "## 1. Why?" and "**Answer:** b", and some test programs "? Why".
std::string strip_markdown(std::string line);

// The results point into the argument. A fence of a code block counts as an empty line.
pasted_line classify_line(std::string_view source);
std::vector<pasted_line> classify_lines(std::string_view text);

} // namespace coursegate::rewards
