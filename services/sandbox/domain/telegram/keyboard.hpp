// Inline buttons below a message, and reply keyboards that replace the person's keyboard.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace coursegate::sandbox::telegram {

struct inline_button
{
    std::string text;
    // "callback_data", "url", "login_url", "web_app", "copy_text", "pay": the Bot API's names
    std::string action;
    std::string value;
    std::string style; // "danger", "success", "primary" or none
    bool operator==(const inline_button&) const = default;
};
using inline_keyboard = std::vector<std::vector<inline_button>>;

struct key
{
    std::string text;
    bool requests_contact = false;
};

struct reply_keyboard
{
    std::vector<std::vector<key>> rows;
    bool resize = false, one_time = false, persistent = false;
    std::string placeholder;
};

// reply_markup: at most one of the three.
struct markup
{
    inline_keyboard buttons;
    std::optional<reply_keyboard> keyboard;
    bool removes_keyboard = false;
};

// Throws api_error. Only an invoice may have a pay button, and that must be its first button.
void validate_markup(
    const markup& reply_markup, bool in_private_chat, bool allow_local, bool is_invoice = false);

} // namespace coursegate::sandbox::telegram
