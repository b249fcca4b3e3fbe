#include "domain/exams/moodle_gift_parser.hpp"

#include "domain/exams/html_to_text.hpp"
#include "domain/exams/moodle_text.hpp"
#include "domain/exams/option_references.hpp"
#include "domain/exams/string_utils.hpp"
#include "domain/exams/typed_answer.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

namespace coursegate::rewards {
namespace {

using base::trimmed;
using texts::msg;

// The first of `characters` at or after `from` that has no backslash before it.
std::size_t find_unescaped(std::string_view text, std::string_view characters, std::size_t from = 0)
{
    for (auto offset = from; offset < text.size(); ++offset)
        if (text[offset] == '\\')
            ++offset;
        else if (characters.find(text[offset]) != characters.npos)
            return offset;
    return text.npos;
}

std::string unescape(std::string_view text)
{
    std::string out;
    for (std::size_t offset = 0; offset < text.size(); ++offset) {
        const bool is_escape = text[offset] == '\\' && offset + 1 < text.size() &&
                               std::string_view("~=#{}:\\n").find(text[offset + 1]) != text.npos;
        offset += is_escape ? 1 : 0;
        out += is_escape && text[offset] == 'n' ? '\n' : text[offset];
    }
    return out;
}

std::string_view strip_feedback(std::string_view answer)
{
    return trimmed(answer.substr(0, find_unescaped(answer, "#")));
}

struct gift_answer
{
    std::string_view text;
    double percent = 0;
    bool is_tilde = false;
};

// "=right#feedback ~wrong ~%50%half". Text before the first sign is correct, unless there are options.
std::vector<gift_answer> parse_gift_answers(std::string_view inside, bool is_numeric = false)
{
    std::vector<gift_answer> out;
    const bool has_options = find_unescaped(inside, "~") != inside.npos && !is_numeric;
    while (!inside.empty() && out.size() < max_options_read) {
        gift_answer answer;
        answer.is_tilde = consume_prefix(inside, "~");
        const bool is_correct = !answer.is_tilde && (consume_prefix(inside, "=") || !has_options);
        const auto end = std::min(find_unescaped(inside, "=~"), inside.size());
        answer.text = strip_feedback(inside.substr(0, end));
        inside.remove_prefix(end);
        answer.percent = is_correct ? 100 : 0;
        if (const auto close = answer.text.find('%', 1);
            answer.text.starts_with('%') && close != answer.text.npos)
            if (const auto percent = parse_decimal(answer.text.substr(1, close - 1))) {
                answer.percent = *percent;
                answer.text.remove_prefix(close + 1);
            }
        out.push_back(answer);
    }
    return out;
}

std::string format_rounded_decimal(double value, int precision)
{
    std::array<char, 32> digits{};
    return {digits.data(),
        std::to_chars(digits.begin(), digits.end(), value, std::chars_format::general, precision).ptr};
}

// In GIFT a point is always a decimal point, also in 1.500.
std::string gift_number(std::string_view text)
{
    const auto readings = number_readings(text);
    return readings.size() > 1 && contains_any(text, {"."}) ? readings[0] : std::string(text);
}

// "3.14", "3.14:0.01" or "1..5".
option parse_numeric_answer(std::string_view text)
{
    if (const auto ends = split(text, ".."); ends.size() == 2) {
        for (const auto end : ends)
            if (number_readings(gift_number(end)).size() > 1)
                return {std::string(end), true}; // validate_question() asks which number it is
        if (const auto low = parse_decimal(ends[0]), high = parse_decimal(ends[1]); low && high)
            return {format_rounded_decimal((*low + *high) / 2, 15), true,
                format_rounded_decimal((*high - *low) / 2, 12)};
    }
    const auto colon = text.find(':');
    return {gift_number(text.substr(0, colon)), true,
        colon == text.npos ? "" : gift_number(text.substr(colon + 1))};
}

bool ranges_overlap(const option& left, const option& right)
{
    const auto x = parse_decimal(left.text), y = parse_decimal(right.text);
    return x && y &&
           std::abs(*x - *y) <
               parse_decimal(left.tolerance).value_or(0) + parse_decimal(right.tolerance).value_or(0);
}

// "1:SHORTANSWER:=a" and ":MC:a~=b" belong to another format of Moodle.
bool is_cloze_gap(std::string_view inside)
{
    consume_digits(inside);
    const auto end = inside.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_", 1);
    return inside.starts_with(':') && end > 2 && end != inside.npos && inside[end] == ':';
}

// Where each option has its own line, the = in "~x = 5" is not meant to begin the correct option "5".
bool has_stray_equals_sign(std::string_view inside)
{
    int options = 0;
    bool has_stray = false;
    for (auto line : split(inside, "\n")) {
        line = trimmed(line);
        options += consume_prefix(line, "~=") || consume_prefix(line, "~") || consume_prefix(line, "=");
        if (find_unescaped(line, "~") != line.npos)
            return false;
        has_stray = has_stray || find_unescaped(line, "=") != line.npos;
    }
    return has_stray && options > 1 && find_unescaped(inside, "~") != inside.npos;
}

// Removes "::name::", and returns the name.
std::string_view consume_question_name(std::string_view& text)
{
    auto end = find_unescaped(text, ":", 2);
    while (end != text.npos && text.substr(end, 2) != "::")
        end = find_unescaped(text, ":", end + 1);
    if (!text.starts_with("::") || end == text.npos)
        return {};
    const auto name = text.substr(2, end - 2);
    text = trimmed(text.substr(end + 2));
    return name;
}

class gift_question_parser
{
public:
    gift_question_parser(question_draft& draft, const true_false_labels& labels)
        : draft_(draft), labels_(labels)
    {}

    void parse_gift_question(std::string_view text)
    {
        const auto name = consume_question_name(text);
        format_ = consume_text_format(text);
        marks_emphasis_ = mentions_emphasis(text);
        const auto open = find_unescaped(text, "{");
        const auto close = find_unescaped(text, "}", open);
        const auto before = text.substr(0, open);
        const auto after = close == text.npos ? "" : text.substr(close + 1);
        // Answers in the middle of a sentence leave a gap.
        draft_.parsed.text =
            to_plain_text(trimmed(after).empty() ? std::string(trimmed(before).empty() ? name : before)
                                                 : std::string(before) + "_____" + std::string(after));
        if (!draft_.error.empty()) // the braces may be those of a formula
            return;
        if (open == text.npos)
            draft_.error = error_message(msg("The answers in curly braces are missing."));
        else if (close == text.npos)
            draft_.error = error_message(msg("The closing brace is missing."));
        else if (find_unescaped(text, "{", open + 1) != text.npos)
            draft_.error = error_message(
                msg("There is more than one pair of braces. Separate questions with a blank line, and escape "
                    "braces in the text with a backslash."));
        else
            read_answers(trimmed(text.substr(open + 1, close - open - 1)), !trimmed(after).empty());
    }

private:
    std::string to_plain_text(std::string_view text)
    {
        text = trimmed(text);
        const auto format = consume_text_format(text, format_);
        return moodle_to_text(unescape(text), format, marks_emphasis_, draft_);
    }

    void reject(std::string_view reason) { draft_.reject(error_message(reason)); }

    void read_answers(std::string_view inside, bool is_gap)
    {
        inside = trimmed(inside.substr(0, inside.find("####"))); // feedback on the whole question
        const auto word = base::to_lower(strip_feedback(inside));
        const bool is_true = word == "t" || word == "true";
        const bool is_missing_word = is_gap && word == strip_feedback(inside); // "A dream came {true} today."
        if (inside.empty())
            reject(msg("Essay questions are not supported. Exams are graded automatically."));
        else if (is_cloze_gap(inside))
            reject(msg("Embedded answers (Cloze) are not supported. Rewrite the gap in the GIFT format."));
        else if ((is_true || word == "f" || word == "false") && !is_missing_word)
            draft_.parsed.options = {{labels_.true_label, is_true}, {labels_.false_label, !is_true}};
        else if (consume_prefix(inside, "#"))
            read_numbers(parse_gift_answers(trimmed(inside), /*is_numeric=*/true));
        else if (has_stray_equals_sign(inside))
            reject(msg(
                "An option or its feedback contains “=”, which starts another correct option. Put a backslash before it."));
        else if (find_unescaped(inside, "~") != inside.npos)
            read_options(parse_gift_answers(inside));
        else
            read_short_answers(parse_gift_answers(inside));
    }

    // Moodle takes the first answer that fits, so an earlier one can cut a hole into a correct range.
    void read_numbers(const std::vector<gift_answer>& answers)
    {
        draft_.parsed.kind = question_kind::number;
        std::vector<option> wrong;
        for (const auto& answer : answers) {
            const auto number = parse_numeric_answer(answer.text);
            if (answer.percent >= 100 &&
                std::ranges::any_of(wrong, [&](const auto& o) { return ranges_overlap(o, number); }))
                reject(msg("The correct range overlaps an earlier answer that earns fewer points."));
            (answer.percent >= 100 ? draft_.parsed.options : wrong).push_back(number);
        }
    }

    void read_options(const std::vector<gift_answer>& answers)
    {
        auto& question = draft_.parsed;
        const auto full_credit_count =
            std::ranges::count_if(answers, [](const auto& a) { return a.percent >= 100; });
        double total = 0;
        for (const auto& answer : answers) {
            total += std::max(answer.percent, 0.0);
            if (!answer.text.empty()) // "~=a" begins with an empty option
                question.options.push_back({to_plain_text(answer.text),
                    full_credit_count > 0 ? answer.percent >= 100 : answer.percent > 0});
        }
        if (full_credit_count == 0 ||
            (full_credit_count == 1 && std::ranges::all_of(answers, &gift_answer::is_tilde)))
            question.kind = question_kind::several;
        constexpr double rounding = 4; // six options of 16% add up to 96%
        if (full_credit_count == 0 && total > 0 && std::abs(total - 100) > rounding)
            reject(msg("The weights of the correct options must add up to 100%."));
        keep_option_references(draft_);
    }

    void read_short_answers(const std::vector<gift_answer>& answers)
    {
        draft_.parsed.kind = question_kind::text;
        if (answers.size() > 1 &&
            std::ranges::all_of(answers, [](const auto& a) { return contains_any(a.text, {"->"}); }))
            reject(msg("Matching questions are not supported."));
        for (const auto& a : answers)
            if (a.percent >= 100)
                draft_.parsed.options.push_back({read_short_answer(a.text), true});
    }

    std::string read_short_answer(std::string_view text)
    {
        consume_text_format(text);
        std::string out;
        for (const char c : unescape(text)) {
            if (c == '*' && out.ends_with('\\'))
                out.pop_back();
            else if (c == '*')
                reject(msg(
                    "In Moodle, * in an answer matches any text. List the accepted answers, or put a backslash before a literal asterisk."));
            out += c;
        }
        return out;
    }

    question_draft& draft_;
    const true_false_labels& labels_;
    std::string_view format_;
    bool marks_emphasis_ = false;
};

} // namespace

std::vector<question_draft> parse_moodle_gift(std::string_view text, const true_false_labels& labels)
{
    std::vector<question_draft> out;
    int number = 0;
    bool has_gap = true;
    bool is_in_braces = false;
    for (const auto line : split(text, "\n")) {
        ++number;
        const auto content = trimmed(line);
        has_gap = has_gap || content.empty();
        if (content.empty() || content.starts_with("//") || content.starts_with("$CATEGORY:"))
            continue;
        // People leave empty lines between answers, and none between short questions.
        const bool follows_question =
            !is_in_braces && !out.empty() && trimmed(out.back().source).ends_with('}') &&
            (content.starts_with("::") || find_unescaped(content, "{") != content.npos);
        if (follows_question ||
            (has_gap && !(is_in_braces && std::string_view("=~}#").find(content[0]) != content.npos)))
        {
            out.emplace_back().line = number;
            is_in_braces = false;
        }
        has_gap = false;
        out.back().source.append(line).append("\n");
        for (auto offset = find_unescaped(line, "{}"); offset != line.npos;
            offset = find_unescaped(line, "{}", offset + 1))
            is_in_braces = line[offset] == '{';
    }
    for (auto& d : out)
        gift_question_parser(d, labels).parse_gift_question(trimmed(d.source));
    return out;
}

} // namespace coursegate::rewards
