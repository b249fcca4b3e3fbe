// What is said of a broadcast: the letter to one reader, and the count and the progress for its writer.
#pragma once

#include "domain/letter.hpp"
#include "handlers/conversation/turn.hpp"
#include "storage/broadcast_readers.hpp"

#include <string>

namespace coursegate::telegram_bot {

// A letter filled in for one reader, in `r.locale`. All are plain text.
struct personal_letter
{
    std::string heading; // the course and the subject
    std::string text;
    std::string button;      // leads to the lesson; empty: there is none
    std::string lesson_path; // "/lessons/501"
    std::string answer;      // a line that says where the writer can be answered; may be empty
};
personal_letter letter_for(const tools& with, const broadcast& b, const recipient& r);

// The same letter for Telegram, and as the subject and the text of an e-mail.
message as_message(const tools& with, const broadcast& b, const recipient& r);
letter_words as_mail(const tools& with, const broadcast& b, const recipient& r);

// "22 students: 9 by Telegram, 12 by e-mail, 1 can't be reached"
std::string reach_words(const texts::voice& v, const reach& n);
// The outcomes of a broadcast so far, as counts and in the same words.
reach reach_so_far(const broadcast& b);
std::string result_words(const texts::voice& v, const broadcast& b);
// The broadcast's progress, with the buttons that apply.
message progress_of(const texts::voice& v, const broadcast& b);

} // namespace coursegate::telegram_bot
