#include "markdown_document.hpp"

#include "markdown_dialect.hpp"

#include <algorithm>
#include <charconv>
#include <sstream>

namespace coursegate::site {

markdown_document::markdown_document(std::string_view text)
{
    const auto masked = mask_literals(text);
    std::istringstream source(masked);
    for (std::string line; std::getline(source, line);)
        lines_.push_back(line);
    root_.reset(cmark_parse_document(masked.data(), masked.size(), CMARK_OPT_DEFAULT));
    for (auto* node : nodes()) {
        const auto unmask = [node](auto get, auto set) {
            if (const char* value = get(node))
                set(node, unmask_literals(value).c_str());
        };
        unmask(cmark_node_get_literal, cmark_node_set_literal);
        unmask(cmark_node_get_url, cmark_node_set_url);
        unmask(cmark_node_get_title, cmark_node_set_title);
        unmask(cmark_node_get_fence_info, cmark_node_set_fence_info);
        if (cmark_node_get_type(node) == CMARK_NODE_IMAGE)
            replace_by_children(node);
        else if (cmark_node_get_list_type(node) == CMARK_ORDERED_LIST)
            keep_typed_numbers(node);
    }
}

std::vector<cmark_node*> markdown_document::nodes() const
{
    const std::unique_ptr<cmark_iter, decltype(&cmark_iter_free)> iterator(
        cmark_iter_new(root()), cmark_iter_free);
    std::vector<cmark_node*> out;
    while (cmark_iter_next(iterator.get()) != CMARK_EVENT_DONE)
        if (cmark_iter_get_event_type(iterator.get()) == CMARK_EVENT_ENTER)
            out.push_back(cmark_iter_get_node(iterator.get()));
    return out;
}

std::string_view markdown_document::line_at(int number) const
{
    const auto index = static_cast<std::size_t>(number - 1);
    return index < lines_.size() ? std::string_view(lines_[index]) : std::string_view();
}

std::string_view markdown_document::marker_of(cmark_node* item) const
{
    auto line = line_at(cmark_node_get_start_line(item));
    line.remove_prefix(
        std::min(static_cast<std::size_t>(cmark_node_get_start_column(item) - 1), line.size()));
    return line.substr(0, line.find_first_of(" \t"));
}

bool markdown_document::follows_empty_line(cmark_node* block) const
{
    return line_at(cmark_node_get_start_line(block) - 1).find_first_not_of(" \t>") == std::string_view::npos;
}

// CommonMark would show "3. 2. 1." as 3, 4, 5. A number that is out of sequence begins a new list.
void markdown_document::keep_typed_numbers(cmark_node* list) const
{
    auto* current = list;
    int expected = cmark_node_get_list_start(list);
    for (auto* item = cmark_node_first_child(list); item != nullptr;) {
        auto* const next = cmark_node_next(item);
        const auto marker = marker_of(item);
        int typed_number = expected;
        std::from_chars(marker.data(), marker.data() + marker.size(), typed_number);
        if (typed_number != expected) {
            auto* const rest = cmark_node_new(CMARK_NODE_LIST);
            cmark_node_set_list_type(rest, CMARK_ORDERED_LIST);
            cmark_node_set_list_start(rest, typed_number);
            cmark_node_set_list_tight(rest, cmark_node_get_list_tight(list));
            cmark_node_insert_after(current, rest);
            current = rest;
        }
        if (current != list)
            cmark_node_append_child(current, item);
        expected = typed_number + 1;
        item = next;
    }
}

void replace_by_children(cmark_node* node)
{
    while (auto* child = cmark_node_first_child(node))
        cmark_node_insert_before(node, child);
    cmark_node_free(node);
}

} // namespace coursegate::site
