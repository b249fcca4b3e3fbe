#include "coursegate/site/markdown.hpp"

#include "markdown_document.hpp"

#include "coursegate/site/html_entity.hpp"
#include "coursegate/site/plain_text.hpp"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <memory>

namespace coursegate::site {
namespace {

bool is_inside_link(cmark_node* node)
{
    while (node != nullptr && cmark_node_get_type(node) != CMARK_NODE_LINK)
        node = cmark_node_parent(node);
    return node != nullptr;
}

// Telegram and mail programs make a link of a bare URL, so a page does too.
void link_bare_urls(cmark_node* text)
{
    const std::string_view literal = cmark_node_get_literal(text);
    if (literal.find("://") == literal.npos || is_inside_link(text))
        return;
    auto* const html = cmark_node_new(CMARK_NODE_CUSTOM_INLINE);
    cmark_node_set_on_enter(html, plain_text_to_html(literal).c_str());
    cmark_node_replace(text, html);
    cmark_node_free(text);
}

} // namespace

std::string markdown_to_html(std::string_view text, int heading_level)
{
    const markdown_document document(text);
    for (auto* node : document.nodes()) {
        const auto type = cmark_node_get_type(node);
        if (type == CMARK_NODE_HEADING)
            cmark_node_set_heading_level(node, heading_level);
        else if (type == CMARK_NODE_TEXT)
            link_bare_urls(node);
        else if (type == CMARK_NODE_LINK) {
            const std::string_view url = cmark_node_get_url(node);
            if (!cmark_node_first_child(node) || (!is_web_url(url) && !url.starts_with("mailto:")))
                replace_by_children(node);
        }
    }
    // People who press Enter mean a new line.
    const std::unique_ptr<char, decltype(&std::free)> html(
        cmark_render_html(document.root(), CMARK_OPT_HARDBREAKS), std::free);
    return html.get();
}

std::string decode_html_entity(std::string_view name)
{
    if (!std::ranges::all_of(name, [](unsigned char c) { return std::isalnum(c) != 0 || c == '#'; }))
        return {};
    const auto entity = "&" + std::string(name) + ";";
    const std::unique_ptr<cmark_node, decltype(&cmark_node_free)> root(
        cmark_parse_document(entity.data(), entity.size(), CMARK_OPT_DEFAULT), cmark_node_free);
    const char* const text =
        cmark_node_get_literal(cmark_node_first_child(cmark_node_first_child(root.get())));
    return text == nullptr || text == entity ? "" : text;
}

} // namespace coursegate::site
