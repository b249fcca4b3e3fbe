#include "handlers/conversation/support_messages.hpp"

#include "domain/callback_data.hpp"
#include "handlers/conversation/formatting.hpp"

#include "coursegate/input/safe_link.hpp"
#include "coursegate/site/markdown_message.hpp"

namespace coursegate::telegram_bot {

using texts::msg;

button contact_support_button(const texts::localizer& localizer, std::int64_t course_id)
{
    return callback_button("✉️ " + localizer.text(msg("Contact support")),
        course_id == 0 ? "ask" : make_callback_data("ask", {course_id}));
}

static std::string without_misleading_links(std::string_view text)
{
    std::string out;
    while (!text.empty()) {
        const auto word = text.substr(0, std::max<std::size_t>(text.find_first_of(" \n"), 1));
        text.remove_prefix(word.size());
        const auto link = word.substr(std::min(word.find("http"), word.size()));
        const bool is_misleading = word.find("://") != word.npos && !input::is_safe_link(link);
        out += is_misleading ? prevent_autolinks(word) : std::string(word);
    }
    return out;
}

std::string support_reply_html(std::string_view text)
{
    return escape_keeping_links(without_misleading_links(text));
}

std::string faq_answer_html(std::string_view markdown)
{
    auto lines = site::parse_message(markdown);
    for (auto& line : lines)
        for (auto& span : line)
            if (!span.is_code)
                span.text = without_misleading_links(span.text);
    return site::render_message(lines).html;
}

message support_error_message(const texts::localizer& localizer, const gateway_response& rejection)
{
    if (rejection.error_code() == "limit_reached")
        return {translate_html(localizer,
            msg("Not sent: you have reached the message limit. Please start a new question tomorrow."))};
    if (rejection.error_code() == "invalid_value")
        return {translate_html(
            localizer, msg("Not sent: messages are limited to 2000 characters. Please shorten yours."))};
    return {translate_html(
        localizer, msg("This question no longer exists, or you do not have permission to reply."))};
}

} // namespace coursegate::telegram_bot
