// Validates exam questions from any source: a form, the API, pasted text or Stepik.
#pragma once

#include "domain/exams/question.hpp"

#include "coursegate/input/error_message.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

inline constexpr std::size_t max_questions = 500;        // of one exam
inline constexpr std::size_t max_options = 20;           // of one question
inline constexpr std::size_t max_options_read = 50;      // readers stop here: the question is rejected anyway
inline constexpr std::size_t max_question_length = 4000; // characters
inline constexpr std::size_t max_option_length = 500;
inline constexpr std::size_t max_accepted_answer_length = 200;

// A text as it is stored: no invisible characters, single empty lines, and the indentation of code.
std::string normalize_text(std::string_view text);

struct question_error
{
    std::string field{};            // "text" or "options"
    input::error_message message{}; // empty: the question is valid
};

// Normalizes the texts of `question`, and returns its first validation error.
question_error validate_question(question& question);

// Asks an author or a student which number "1,500" is. Empty unless `text` has two readings.
input::error_message ambiguous_number_error(std::string_view text);

// Splits "3.14 ± 0.01" at its sign, which may also be +- or +/-. Checks nothing.
option parse_number_with_tolerance(std::string_view text);

// Makes `question` a question without options that accepts `answers`. It is a `number` question if all of them are
// numbers ("3.14", "3,14 ± 0,01"), and a `text` question otherwise ("1 2 3", "007", "+380").
void set_accepted_answers(question& question, const std::vector<std::string>& answers);

// A question that was read from somewhere and is not stored yet.
struct question_draft
{
    question parsed{};
    input::error_message error{}; // why it can't be imported; empty: it can
    bool is_duplicate = false;    // the exam has it already, or an earlier draft is the same
    int line = 0;                 // where it begins in the pasted text, from 1
    std::string source{};         // its part of the pasted text

    // Keeps the first reason, since later ones often follow from it. An empty reason changes nothing.
    void reject(const input::error_message& reason)
    {
        if (error.empty())
            error = reason;
    }
    bool is_new() const { return error.empty() && !is_duplicate; }
};

// Sets `is_duplicate`, or `error` where the known question has other correct answers or the exam is full. Two
// questions are the same if they come from one step, or have the same text and options in any order.
void mark_duplicates(std::vector<question_draft>& drafts, const std::vector<question>& present);

// A translatable message without placeholders, and with the placeholder {max}.
input::error_message error_message(std::string_view text);
input::error_message error_message(std::string_view text, std::size_t limit);

} // namespace coursegate::rewards
