// Identifies the correct options in imported questions: by a mark, a letter, a number or the option's text.
#pragma once

#include "domain/exams/question_validation.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

// The index of a letter that labels an option: 0 for a and а, 1 for b and б. Nullopt for anything else.
std::optional<std::size_t> option_letter_index(std::string_view letter);

// Removes a mark that can't be part of an option's text (✓, [x], "(correct)"), and returns whether there was one.
bool strip_correct_mark(std::string& text);

// Marks the options that begin or end with * or +, unless all or none do. Call it only if nothing else names the
// correct answer: an option may well be `char*`.
void mark_starred_options(std::vector<option>& options);

// The indexes of the options that an answer can mean. Both are empty if it means none.
struct answer_matches
{
    std::vector<std::size_t> by_position{}; // "Б", "2", "a, c", "b) Paris"
    std::vector<std::size_t> by_text{};     // "Paris", "Paris; Rome"
};
// `labels` are the options' own letters or numbers, in lower case; empty where they have none.
answer_matches match_answer_to_options(
    std::string_view answer, const std::vector<option>& options, const std::vector<std::string>& labels);

// Marks the options `right`. If there are none, the draft gets an error that quotes `answer`.
void mark_correct_options(
    question_draft& draft, const std::vector<std::size_t>& right, std::string_view answer);

// The draft has no options, and accepts `answer`. Alternatives are separated by " | ".
void set_short_answer(question_draft& draft, std::string_view answer);

} // namespace coursegate::rewards
