// The content of messages to students: default templates, validation and placeholders.
#pragma once

#include "domain/broadcast_audience_and_pacing.hpp"

#include "coursegate/site/markdown_message.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <array>
#include <string>
#include <string_view>

namespace coursegate::telegram_bot {

struct message_content
{
    std::string subject; // one line; may be empty
    std::string text;    // Markdown; both may have the placeholders {{name}}, {{lesson}} and {{course}}

    bool operator==(const message_content&) const = default;
};

// The audiences that have a default message, and can get it automatically.
inline constexpr std::array automation_triggers{
    audience::kind::stuck, audience::kind::away, audience::kind::finishing};
bool is_automation_trigger(audience::kind segment);

// For an audience that is no trigger: no subject, and only the greeting.
message_content default_message(
    const texts::catalogue& catalogue, audience::kind segment, std::string_view language);
// Translates the subject and the text into `language`, each only if it is an unchanged default.
message_content translate_default_text(
    const texts::catalogue& catalogue, message_content content, std::string_view language);

struct placeholder_values
{
    std::string name, lesson, course;
};
// These fill in the placeholders. Without a name, the comma or blank before it goes too: "Hello, {{name}}!" → "Hello!".
site::rendered_message render_broadcast_text(std::string_view text, const placeholder_values& values);
std::string render_broadcast_subject(const std::string& subject, const placeholder_values& values);

bool has_lesson_placeholder(const message_content& content);

// In characters. Telegram's apps cut a text of more than 4096 into several messages, mostly between paragraphs, so a
// text of about that length may be only the first part of a longer one.
inline constexpr std::size_t max_broadcast_length = 3000;
inline constexpr std::size_t max_subject_length = 100;

// Returns the content trimmed, with "\n" as line break. Throws site::request_error naming "subject" or "text" if
// either is too long, or the text is empty or has an unknown placeholder.
message_content validate_content(const message_content& submitted);

} // namespace coursegate::telegram_bot
