// Formats a broadcast: the personalized message, and the counts and progress for its author.
#pragma once

#include "domain/message_templates.hpp"
#include "handlers/conversation/update_context.hpp"
#include "storage/broadcast_recipients.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace coursegate::telegram_bot {

// A message filled in for one recipient, in `recipient.locale`. The strings are plain text.
struct personalized_message
{
    std::string heading; // the course and the subject
    site::rendered_message body;
    std::string button;      // leads to the lesson; empty: there is none
    std::string lesson_path; // "/lessons/501?course=5"
    std::string reply_hint;  // a line that says where to reply; may be empty
};
personalized_message personalize_broadcast(
    const bot_context& ctx, const broadcast& broadcast, const recipient& recipient);

// The same message for Telegram, and as the subject and the text of an email.
message to_telegram_message(const bot_context& ctx, const broadcast& broadcast, const recipient& recipient);
message_content to_email(const bot_context& ctx, const broadcast& broadcast, const recipient& recipient);

// "22 students: 9 via Telegram, 12 by email, 1 unreachable"
std::string format_recipient_counts(
    const texts::localizer& localizer, const audience& target_audience, const recipient_counts& counts);
// These two tell the author that `people` students of these courses have no account, with a link to invite them. The
// JSON is the data of the partial `without_account`, and is null if `people` is 0.
nlohmann::json without_account_json(
    const texts::localizer& tr, int people, const std::vector<std::int64_t>& courses);
void append_without_account(message& out, const bot_context& ctx, const texts::localizer& tr, int people,
    const std::vector<std::int64_t>& courses);
// The outcomes of a broadcast so far, as counts and as text in the same format.
recipient_counts delivery_counts(const broadcast& broadcast);
std::string format_delivery_summary(const texts::localizer& localizer, const broadcast& broadcast);
// The broadcast's progress, with the buttons that apply.
message progress_message(const texts::localizer& localizer, const broadcast& broadcast);

} // namespace coursegate::telegram_bot
