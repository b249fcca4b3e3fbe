#include "domain/telegram/keyboard.hpp"

#include "domain/telegram/api_error.hpp"
#include "domain/telegram/text_formatting.hpp"
#include "domain/telegram/url_validation.hpp"

namespace coursegate::sandbox::telegram {

namespace {

constexpr std::size_t max_callback_bytes = 64; // bytes
constexpr int max_copy_length = 256;           // characters
constexpr std::size_t max_buttons = 100;

void validate_markup(const inline_button& button, bool in_private_chat, bool allow_local)
{
    if (button.action == "callback_data" && button.value.size() > max_callback_bytes)
        throw bad_request("BUTTON_DATA_INVALID");
    if (button.action == "url")
        validate_link("inline keyboard button URL", button.value, allow_local);
    if (button.action == "login_url")
        validate_link("inline keyboard button login URL", button.value, allow_local);
    if (button.action == "web_app") {
        validate_web_app_url("inline keyboard button Web App URL", button.value, allow_local);
        if (!in_private_chat)
            throw bad_request("BUTTON_TYPE_INVALID");
    }
    if (button.action == "copy_text" &&
        (button.value.empty() || measure_text(button.value)->code_points > max_copy_length))
        throw bad_request("BUTTON_COPY_TEXT_INVALID");
}

} // namespace

void validate_markup(const markup& reply_markup, bool in_private_chat, bool allow_local, bool is_invoice)
{
    std::size_t buttons = 0;
    for (const auto& row : reply_markup.buttons)
        for (const auto& button : row) {
            const bool may_pay = is_invoice && buttons == 0;
            if ((button.action == "pay") != may_pay)
                throw bad_request("BUTTON_TYPE_INVALID");
            validate_markup(button, in_private_chat, allow_local);
            ++buttons;
        }
    if (reply_markup.keyboard)
        for (const auto& row : reply_markup.keyboard->rows)
            for (const auto& k : row) {
                if (k.requests_contact && !in_private_chat)
                    throw bad_request("phone number can be requested in private chats only");
                ++buttons;
            }
    if (buttons > max_buttons)
        throw bad_request("reply markup is too long");
}

} // namespace coursegate::sandbox::telegram
