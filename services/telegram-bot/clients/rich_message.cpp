#include "clients/rich_message.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <vector>

namespace coursegate::telegram_bot {
namespace {

using json_element = simdjson::dom::element;

std::optional<json_element> member_of(const json_element& object, std::string_view name)
{
    json_element found;
    return object[name].get(found) == simdjson::SUCCESS ? std::optional(found) : std::nullopt;
}

std::vector<json_element> items_of(const std::optional<json_element>& list)
{
    std::vector<json_element> out;
    if (simdjson::dom::array items; list && list->get(items) == simdjson::SUCCESS)
        for (const auto item : items)
            out.push_back(item);
    return out;
}

// Of a RichText, or of an object that holds one: a paragraph, a table's cell, a caption or a button.
std::string inline_text(const std::optional<json_element>& element)
{
    if (!element)
        return {};
    if (std::string_view text; element->get(text) == simdjson::SUCCESS)
        return std::string(text);
    std::string out;
    for (const auto& part : items_of(element))
        out += inline_text(part);
    for (const auto* name : {"text", "alternative_text", "expression", "button"})
        out += inline_text(member_of(*element, name));
    if (const auto url = inline_text(member_of(*element, "url")); !url.empty() && url != out)
        out += " (" + url + ")";
    return out;
}

void add_line(plain_content& out, const std::string& line)
{
    if (!line.empty())
        out.text += (out.text.empty() ? "" : "\n") + line;
}

std::string row_text(const std::optional<json_element>& row)
{
    std::string out;
    for (std::string_view separator; const auto& cell : items_of(row)) {
        out.append(separator).append(inline_text(cell));
        separator = " | ";
    }
    return out;
}

std::string checkbox(bool is_checked)
{
    return is_checked ? "☑ " : "☐ ";
}

void add_block(plain_content& out, const json_element& block)
{
    constexpr std::array attachments{
        "animation", "audio", "document", "location", "photo", "video", "voice_note"};
    out.has_attachment |= std::ranges::any_of(
        attachments, [&](const char* name) { return member_of(block, name).has_value(); });
    add_line(out, inline_text(member_of(block, "summary")));
    add_line(out, inline_text(block));
    for (const auto& inner : items_of(member_of(block, "blocks")))
        add_block(out, inner);
    for (const auto& item : items_of(member_of(block, "items"))) {
        plain_content content;
        add_block(content, item);
        add_line(out, (member_of(item, "has_checkbox") ? checkbox(member_of(item, "is_checked").has_value())
                                                       : inline_text(member_of(item, "label")) + " ") +
                          content.text);
        out.has_attachment |= content.has_attachment;
    }
    for (const auto& row : items_of(member_of(block, "cells")))
        add_line(out, row_text(row));
    add_line(out, row_text(member_of(block, "buttons")));
    if (const auto caption = member_of(block, "caption"))
        add_block(out, *caption);
    add_line(out, inline_text(member_of(block, "credit")));
}

} // namespace

plain_content read_formatted_content(const simdjson::dom::element& message)
{
    plain_content out;
    if (const auto rich_message = member_of(message, "rich_message"))
        add_block(out, *rich_message);
    if (const auto checklist = member_of(message, "checklist")) {
        add_line(out, inline_text(member_of(*checklist, "title")));
        for (const auto& task : items_of(member_of(*checklist, "tasks"))) {
            const bool is_done = member_of(task, "completed_by_user") || member_of(task, "completed_by_chat");
            add_line(out, checkbox(is_done) + inline_text(task));
        }
    }
    std::erase(out.text, '\0'); // PostgreSQL can't hold it
    return out;
}

} // namespace coursegate::telegram_bot
