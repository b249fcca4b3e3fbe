#include "coursegate/site/markdown_message.hpp"

#include "markdown_document.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/unicode_properties.hpp"

#include <algorithm>
#include <sstream>
#include <utility>

namespace coursegate::site {
namespace {

// The placeholder with which `text` begins, with its braces; empty if there is none. "{{1, 2}}" is none.
std::string_view leading_placeholder(std::string_view text)
{
    constexpr std::size_t max_placeholder_bytes = 60;
    const auto end = text.substr(0, max_placeholder_bytes).find("}}");
    if (end == text.npos)
        return {};
    const auto name = input::to_code_points(base::trimmed(text.substr(2, end - 2)));
    const auto is_name_char = [](char32_t c) { return input::is_letter(c) || c == U'_'; };
    return !name.empty() && std::ranges::all_of(name, is_name_char) ? text.substr(0, end + 2)
                                                                    : std::string_view();
}

// Collects the lines while cmark's iterator walks the tree. Recursion would let a deeply nested text fill the stack.
class line_collector
{
public:
    explicit line_collector(const markdown_document& document) : document_(document) {}

    std::vector<text_line> collect() &&
    {
        const std::unique_ptr<cmark_iter, decltype(&cmark_iter_free)> iterator(
            cmark_iter_new(document_.root()), cmark_iter_free);
        while (cmark_iter_next(iterator.get()) != CMARK_EVENT_DONE) {
            auto* const node = cmark_iter_get_node(iterator.get());
            const bool enters = cmark_iter_get_event_type(iterator.get()) == CMARK_EVENT_ENTER;
            if (enters)
                add_content(node);
            change_style(node, enters ? 1 : -1);
        }
        return std::move(lines_);
    }

private:
    void change_style(cmark_node* node, int step)
    {
        const auto type = cmark_node_get_type(node);
        if (type == CMARK_NODE_STRONG || type == CMARK_NODE_HEADING)
            bold_ += step;
        else if (type == CMARK_NODE_EMPH)
            italic_ += step;
        else if (type == CMARK_NODE_BLOCK_QUOTE)
            quotes_ += step;
        else if (type == CMARK_NODE_LINK)
            url_ = step > 0 ? cmark_node_get_url(node) : "";
        else if (type == CMARK_NODE_ITEM) {
            items_ += step;
            follows_marker_ = step > 0;
        }
    }

    void add_content(cmark_node* node)
    {
        const auto type = cmark_node_get_type(node);
        if (type == CMARK_NODE_PARAGRAPH || type == CMARK_NODE_HEADING)
            begin_block(node);
        else if (type == CMARK_NODE_SOFTBREAK || type == CMARK_NODE_LINEBREAK)
            lines_.emplace_back();
        else if (type == CMARK_NODE_TEXT)
            for (auto& span : split_placeholders(styled(cmark_node_get_literal(node))))
                lines_.back().push_back(std::move(span));
        else if (type == CMARK_NODE_CODE)
            lines_.back().emplace_back(styled(cmark_node_get_literal(node))).is_code = true;
        else if (type == CMARK_NODE_CODE_BLOCK)
            add_code_block(node);
        else if (type == CMARK_NODE_ITEM || type == CMARK_NODE_THEMATIC_BREAK) {
            begin_block(node);
            lines_.back().push_back(styled(type == CMARK_NODE_ITEM ? item_marker(node) : "———"));
        }
    }

    void begin_block(cmark_node* block)
    {
        if (std::exchange(follows_marker_, false))
            return;
        if (!lines_.empty() && document_.follows_empty_line(block))
            lines_.emplace_back();
        lines_.emplace_back();
    }

    // "+" and "-" stay, because they may list pros and cons.
    std::string item_marker(cmark_node* item) const
    {
        const auto marker = document_.marker_of(item);
        const auto depth = static_cast<std::size_t>(lines_.back().empty() ? std::min(items_, 8) : 0);
        return std::string(2 * depth, ' ') + std::string(marker == "*" ? "•" : marker) + ' ';
    }

    void add_code_block(cmark_node* block)
    {
        constexpr std::size_t max_language_length = 20;
        const auto info = base::to_lower(cmark_node_get_fence_info(block)).substr(0, max_language_length);
        auto span = styled("");
        span.is_code = span.is_code_block = true;
        span.language = info.substr(0, info.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789+#-"));
        begin_block(block);
        for (std::istringstream code(cmark_node_get_literal(block)); std::getline(code, span.text);) {
            if (!lines_.back().empty())
                lines_.emplace_back();
            lines_.back().push_back(span);
        }
    }

    text_span styled(std::string text) const
    {
        return {.text = std::move(text),
            .url = url_,
            .is_bold = bold_ > 0,
            .is_italic = italic_ > 0,
            .is_quoted = quotes_ > 0};
    }

    const markdown_document& document_;
    std::vector<text_line> lines_;
    int bold_ = 0, italic_ = 0, quotes_ = 0, items_ = 0; // how many of these nodes are open
    std::string url_;
    bool follows_marker_ = false; // an item's first block continues the line of its marker
};

} // namespace

text_line split_placeholders(const text_span& source)
{
    const std::string_view text = source.text;
    auto span = source;
    text_line out;
    const auto add = [&](std::string_view piece, std::string_view name) {
        span.text = piece;
        span.placeholder = name;
        if (!piece.empty())
            out.push_back(span);
    };
    std::size_t consumed = 0;
    for (auto pos = text.find("{{"); pos != text.npos; pos = text.find("{{", pos + 1))
        if (const auto found = leading_placeholder(text.substr(pos)); !found.empty()) {
            add(text.substr(consumed, pos - consumed), "");
            add(found, base::trimmed(found, "{} \t"));
            consumed = pos + found.size();
        }
    add(text.substr(consumed), "");
    return out;
}

std::vector<text_line> parse_message(std::string_view markdown)
{
    const markdown_document document(markdown);
    return line_collector(document).collect();
}

} // namespace coursegate::site
