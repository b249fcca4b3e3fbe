// FAQ entries and support messages, as web-gateway publishes them.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct faq_entry
{
    base::uuid entry_id{};
    std::string question;
    std::string answer;
    std::int64_t course_id = 0; // 0: the entry is not about one course
};
// The entries for these courses, then the school's, each once.
std::vector<faq_entry> list_faq_entries(
    db::transaction& tx, const std::vector<std::int64_t>& courses, int limit);
std::optional<faq_entry> find_faq_entry(db::transaction& tx, const base::uuid& entry_id);

struct question_message
{
    base::uuid question_id{};
    bool is_answer = false;
    std::string writer; // may be empty
    std::string text;
    std::string first_text; // the question's first message
    std::string bot;        // the bot to which the asker last wrote; empty: the site
};
// The message that a notification's deduplication key, "question/<message id>", names. nullopt for any other key, and
// for a message that was erased.
std::optional<question_message> find_question_message(
    db::transaction& tx, const std::string& deduplication_key);

} // namespace coursegate::telegram_bot
