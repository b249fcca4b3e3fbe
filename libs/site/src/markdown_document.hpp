// A text in our Markdown dialect as cmark's tree, from which pages and messages are rendered.
#pragma once

#include <cmark.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::site {

class markdown_document
{
public:
    // The tree has no HTML and no images. Its links are not checked.
    explicit markdown_document(std::string_view text);

    cmark_node* root() const { return root_.get(); }
    // Parents come before their children.
    std::vector<cmark_node*> nodes() const;
    // The marker of a list item as it was typed: "-", "3.", "3)".
    std::string_view marker_of(cmark_node* item) const;
    bool follows_empty_line(cmark_node* block) const;

private:
    std::string_view line_at(int number) const;
    void keep_typed_numbers(cmark_node* list) const;

    std::vector<std::string> lines_;
    std::unique_ptr<cmark_node, decltype(&cmark_node_free)> root_{nullptr, cmark_node_free};
};

// Frees `node`.
void replace_by_children(cmark_node* node);

} // namespace coursegate::site
