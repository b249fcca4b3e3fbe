// A question of an exam, with its correct answers.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

// Column: rewards.questions.kind. API: OwnQuestion.kind, ExamQuestionInput.kind, ExamQuestion.kind, ExamDraft.kind.
enum class question_kind
{
    one,     // the student picks one option; any correct one counts
    several, // the student ticks all correct options
    text,    // the student types one of the accepted texts
    number,  // the student types a number
};
BOOST_DESCRIBE_ENUM(question_kind, one, several, text, number)

constexpr std::string_view api_name(question_kind kind)
{
    switch (kind) {
    case question_kind::one:
        return "single_choice";
    case question_kind::several:
        return "multiple_choice";
    case question_kind::text:
    case question_kind::number:
        break;
    }
    return base::name_of(kind);
}

// All but `shuffled` keep the author's order.
// Column: rewards.questions.option_order. API: ExamOptionOrder.
enum class option_order
{
    shuffled,
    fixed,    // without labels
    latin,    // A, B, C
    cyrillic, // А, Б, В
    digits,   // 1, 2, 3
};
BOOST_DESCRIBE_ENUM(option_order, shuffled, fixed, latin, cyrillic, digits)

// "B" for the index 1 in `latin`. Empty if the order has no labels, or not so many.
std::string option_label(option_order order, std::size_t index);

// An option to pick, or an accepted answer of a `text` or `number` question. An accepted answer is always correct.
struct option
{
    std::string text{};
    bool is_correct = false;
    std::string tolerance{}; // `number` only: how far an answer may be off, in both directions; empty: 0

    bool operator==(const option&) const = default;
};

struct question
{
    base::uuid question_id{};
    question_kind kind = question_kind::one;
    std::string text{}; // plain text with line breaks and indentation, never HTML
    std::vector<option> options{};
    std::optional<std::int64_t> step_id{};       // the Stepik step that the question was taken from
    option_order order = option_order::shuffled; // `one` and `several` only
    bool is_case_sensitive = false;              // `text` only
    std::optional<std::int64_t> lesson_id{};     // the lesson to review after a failed attempt

    bool is_multiple_choice() const { return kind == question_kind::one || kind == question_kind::several; }
    // Several options are correct, and one of them is enough.
    bool has_alternatives() const
    {
        return kind == question_kind::one && std::ranges::count(options, true, &option::is_correct) > 1;
    }
};

// An option as it is shown: "B) dict", or "dict" if the options have no labels.
std::string labelled_option(const question& question, std::size_t index);

} // namespace coursegate::rewards
