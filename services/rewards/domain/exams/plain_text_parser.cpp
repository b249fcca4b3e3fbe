#include "domain/exams/plain_text_parser.hpp"

#include "domain/exams/correct_option_detection.hpp"
#include "domain/exams/option_references.hpp"
#include "domain/exams/pasted_line.hpp"
#include "domain/exams/string_utils.hpp"
#include "domain/exams/unsupported_content.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/input/unicode_properties.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <optional>

namespace coursegate::rewards {
namespace {

using base::trimmed;

// "a) one  b) two  c) three" is three options. The b) of "a) max(a, b)" is not.
void add_lettered_options(std::vector<pasted_line>& options, pasted_line line)
{
    const std::string all = line.text;
    std::size_t begin = 0;
    int depth = 0;
    for (std::size_t offset = 0; offset < all.size() && line.sign == ')'; ++offset) {
        depth = std::max(0, depth + (all[offset] == '(') - (all[offset] == ')'));
        if (all[offset] != ' ' || depth > 0)
            continue;
        const auto rest = std::string_view(all).substr(offset + 1);
        const auto letter = first_character(rest);
        if (!rest.substr(letter.size()).starts_with(") "))
            continue;
        const auto label = input::fold_for_comparison(letter);
        if (option_letter_index(label) != option_letter_index(line.label).value_or(0) + 1)
            continue;
        line.text = trimmed(std::string_view(all).substr(begin, offset - begin), " ;,");
        options.push_back(line);
        options.back().trailing_mark.clear();
        line.label = label;
        line.is_marked = line.has_star = false;
        begin = offset + letter.size() + 2;
    }
    line.text = trimmed(std::string_view(all).substr(begin));
    options.push_back(std::move(line));
}

struct raw_question
{
    int line = 0;
    std::string source{};
    std::string number{};
    char sign = 0; // after the number
    std::string text{};
    std::vector<pasted_line> options{};
    std::optional<std::string> answer{};
    std::string prose{}; // the lines of the text and the options, without code
    bool has_remark = false;
    bool has_stray_text = false; // among the options, and it may or may not belong to one
    bool has_unmarked_explanation = false;
};

bool begins_with_capital(std::string_view text)
{
    const auto first = input::to_code_points(first_character(trimmed(text, " \t>*_(")));
    return !first.empty() && input::lower_case(first[0]) != first[0];
}

// Whether `line` reads like a comment on the option above it. A line is wrapped only when it is long.
bool looks_like_explanation(const pasted_line& above, const pasted_line& line)
{
    constexpr std::size_t min_wrapped_length = 40;
    const auto text = trimmed(line.source, " \t\r*_");
    if (line.is_code || text.empty() || above.text.empty() || above.text.ends_with(':') ||
        above.text.ends_with(',') || contains_any(above.text, {"\n"}) || text.starts_with('`') ||
        text.ends_with(';'))
        return false;
    const bool has_many_words = std::ranges::count(text, ' ') >= 3;
    return line.kind == line_kind::bulleted || text.starts_with("> ") ||
           contains_any(text, {"✅", "❌", "Correct", "Верно", "Правильно"}) ||
           (begins_with_capital(text) && (has_many_words || text.ends_with('.') || text.ends_with('!'))) ||
           (has_many_words && input::to_code_points(above.text).size() < min_wrapped_length);
}

bool points_to_code(std::string_view text)
{
    return contains_any(" " + input::fold_for_comparison(text),
        {" this", " these", " following", " below", " code", " snippet", " program", " output", " print",
            " result", " этот", " этого", " следующ", " ниже", " код", " фрагмент", " програм", " выве",
            " результат", " цей", " цього", " наступн", " нижче", " виве"});
}

// Whether `line` is a further option of `question`, after the explanation of an earlier one that ends with `before`.
bool resumes_options(const raw_question& question, const pasted_line& before, const pasted_line& line)
{
    if (question.answer || question.options.empty() || line.kind != question.options.back().kind)
        return false;
    if (line.kind == line_kind::lettered)
        return option_letter_index(line.label) == question.options.size();
    if (line.kind == line_kind::numbered)
        return line.sign == question.options.back().sign && line.sign != question.sign &&
               line.label == std::to_string(question.options.size() + 1);
    return question.options.back().is_checkbox ? line.is_checkbox : before.indentation() > line.indentation();
}

// Text between bullets looks like the beginning of another question, which takes the remaining options.
bool is_continuation_of(const raw_question& question, const raw_question& next)
{
    const auto has_bullets = [](const raw_question& candidate) {
        return !candidate.options.empty() && candidate.options[0].kind == line_kind::bulleted;
    };
    if (!has_bullets(question) || !has_bullets(next) || question.answer || !next.number.empty() ||
        next.source.starts_with('#') || contains_any(next.text, {"?"}) ||
        question.options[0].is_checkbox != next.options[0].is_checkbox)
        return false;
    if (question.options[0].is_checkbox)
        return !question.number.empty() || next.options.size() < 2 ||
               std::ranges::none_of(question.options, &pasted_line::is_marked) ||
               std::ranges::none_of(next.options, &pasted_line::is_marked);
    return !question.has_remark && (next.options.size() < 2 || question.options.size() < 2);
}

// "C.tuple" after two options, or a letter beyond those that label options.
bool looks_like_next_option(const raw_question& question, std::string_view line)
{
    const auto text = input::fold_for_comparison(line);
    return std::ranges::any_of(std::array{option_order::latin, option_order::cyrillic}, [&](auto order) {
        return text.starts_with(input::fold_for_comparison(option_label(order, question.options.size())) +
                                question.options[0].sign);
    });
}

// In "A. plus (+)" the sign is text if the answer names another option.
void restore_false_marks(question& question, const std::vector<pasted_line>& lines)
{
    bool are_marks = true;
    for (std::size_t n = 0; n < lines.size(); ++n)
        are_marks = are_marks && (lines[n].trailing_mark.empty() || question.options[n].is_correct);
    for (std::size_t n = 0; n < lines.size() && !are_marks; ++n)
        question.options[n].text += lines[n].trailing_mark;
}

// Options that were taken for the question's text: "Why? a) one b) two", and lines "A one", "B two".
void extract_inline_options(raw_question& question)
{
    for (const std::string letter : {"a", "A", "а", "А"}) {
        std::vector<pasted_line> found;
        const auto offset =
            std::min(question.text.find(" " + letter + ") "), question.text.find("\n" + letter + " "));
        if (offset == question.text.npos)
            continue;
        const auto rest = trimmed(std::string_view(question.text).substr(offset));
        if (question.text[offset] == ' ')
            add_lettered_options(found, classify_line(rest));
        else
            for (const auto line : split(rest, "\n")) {
                const auto label = first_character(line);
                found.push_back(
                    classify_line(std::string(label) + ")" + std::string(line.substr(label.size()))));
                if (option_letter_index(found.back().label) != found.size() - 1 ||
                    input::fold_for_comparison(label) == label || !line.substr(label.size()).starts_with(' '))
                    return;
            }
        if (found.size() > 1) {
            question.options = std::move(found);
            question.text.erase(offset);
            return;
        }
    }
}

// In "a) one; b) two." the full stop would give the last option away.
void drop_list_punctuation(std::vector<pasted_line>& options)
{
    if (options.size() > 1 && options.back().text.ends_with('.') &&
        std::all_of(options.begin(), options.end() - 1, [](const auto& o) { return o.text.ends_with(';'); }))
        for (auto& o : options)
            o.text.pop_back();
}

question_draft build_question_draft(raw_question raw)
{
    if (raw.options.empty())
        extract_inline_options(raw);
    drop_list_punctuation(raw.options);
    question_draft out;
    out.line = raw.line;
    out.source = std::move(raw.source);
    auto& question = out.parsed;
    question.text = std::move(raw.text);
    std::vector<std::string> labels;
    const bool are_bullets = std::ranges::all_of(raw.options, &pasted_line::has_star);
    for (auto& option : raw.options) {
        const bool is_correct = (!option.is_checkbox && strip_correct_mark(option.text)) ||
                                option.is_marked || (option.has_star && !are_bullets);
        question.options.push_back({option.text, is_correct});
        if (!option.label.empty())
            labels.push_back(option.label);
    }
    if (question.options.empty() && raw.answer)
        set_short_answer(out, *raw.answer);
    else if (question.options.empty())
        out.error = error_message(
            texts::msg("This text is not followed by options such as “a) …” or by an “Answer: …” line."));
    else if (raw.answer) {
        const auto matched_options = match_answer_to_options(*raw.answer, question.options, labels);
        const bool is_own_label = std::ranges::count(labels, input::fold_for_comparison(*raw.answer)) > 0;
        for (auto& o : question.options)
            o.is_correct = false;
        mark_correct_options(out,
            is_own_label || matched_options.by_text.empty() ? matched_options.by_position
                                                            : matched_options.by_text,
            *raw.answer);
        restore_false_marks(question, raw.options);
    }
    else if (std::ranges::none_of(question.options, &option::is_correct) && !raw.options[0].is_checkbox)
        mark_starred_options(question.options);
    if (question.is_multiple_choice() && std::ranges::count(question.options, true, &option::is_correct) > 1)
        question.kind = question_kind::several;
    out.reject(find_unsupported_content(raw.prose));
    if (raw.has_unmarked_explanation)
        out.reject(error_message(texts::msg(
            "Text under an option may give the answer away. Begin it with “Explanation:” to leave it out, or move it to the option’s line.")));
    if (raw.has_stray_text)
        out.reject(error_message(texts::msg(
            "It is unclear which option some text or code belongs to. Indent it under its option, or move it above the options.")));
    keep_option_references(out, labels);
    return out;
}

// "1-б, 2-а", "1. b 2. a, c": the answers by their questions' numbers. Empty unless the text is such a key.
std::map<std::string, std::string> parse_answer_key(std::string_view text)
{
    std::map<std::string, std::string> out;
    std::string* answer = nullptr;
    const auto all = input::fold_for_comparison(text);
    for (std::string_view rest = all; !(rest = trimmed(rest, " ,;.:)-")).empty();) {
        const auto letter = first_character(rest);
        if (const auto number = consume_digits(rest); !number.empty())
            answer = &out[std::string(number)];
        else if (answer == nullptr || !option_letter_index(letter) || !consume_prefix(rest, letter))
            return {};
        else
            answer->append(answer->empty() ? "" : ", ").append(letter);
    }
    const bool is_whole = std::ranges::none_of(out, [](const auto& entry) { return entry.second.empty(); });
    return is_whole && out.size() > 1 ? out : std::map<std::string, std::string>();
}

class line_reader
{
public:
    explicit line_reader(std::string_view text) : lines_(classify_lines(text))
    {
        const auto key = apply_answer_key(text);
        for (; at_ < lines_.size(); ++at_) {
            const auto& line = lines_[at_];
            consume_line(line);
            if (questions.empty())
                continue;
            auto& question = questions.back();
            question.source.append(line.source).append("\n");
            question.has_remark = is_in_remark_;
            if (!line.is_code && line.kind != line_kind::empty && !is_in_remark_)
                question.prose.append(line.source).append("\n");
        }
        for (auto& question : questions)
            if (const auto found = key.find(question.number); found != key.end() && !question.answer) {
                question.answer = found->second;
                question.source = std::string(trimmed(question.source)) + "\nAnswer: " + found->second;
            }
    }

    std::vector<raw_question> questions;

private:
    std::map<std::string, std::string> apply_answer_key(std::string_view text)
    {
        const auto last = std::find_if(
            lines_.rbegin(), lines_.rend(), [](const auto& l) { return l.kind == line_kind::answer; });
        if (last == lines_.rend())
            return {};
        const auto end = static_cast<std::size_t>(last->source.data() + last->source.size() - text.data());
        auto key = parse_answer_key(last->text + " " + input::clean_text(text.substr(end)));
        if (!key.empty())
            lines_.erase(last.base() - 1, lines_.end());
        return key;
    }

    const pasted_line* peek_next_non_empty_line() const
    {
        for (auto n = at_ + 1; n < lines_.size(); ++n)
            if (lines_[n].kind != line_kind::empty)
                return &lines_[n];
        return nullptr;
    }

    bool is_numbered_option(const raw_question& question, const pasted_line& line) const
    {
        const auto* next = peek_next_non_empty_line();
        if (line.sign == 'Q' || line.label != std::to_string(question.options.size() + 1))
            return false;
        if (question.options.empty())
            return next != nullptr && next->label == "2" && next->sign == line.sign;
        // Question 3 may follow the options 1 and 2.
        const bool may_be_question =
            line.sign == question.sign && (lines_[at_ - 1].kind == line_kind::empty ||
                                              line.text.ends_with('?') || line.text.ends_with(':'));
        return question.options[0].kind == line_kind::numbered && question.options[0].sign == line.sign &&
               !may_be_question;
    }

    void begin_question(const pasted_line& line)
    {
        auto& question = questions.emplace_back();
        question.line = static_cast<int>(at_) + 1;
        is_in_remark_ = false;
        if (line.kind != line_kind::numbered) {
            question.text = strip_markdown(input::clean_text(line.source));
            return;
        }
        question.number = line.label;
        question.sign = line.sign;
        question.text = line.text;
    }

    void consume_line(const pasted_line& line)
    {
        if (is_in_remark_ && resumes_options(questions.back(), lines_[at_ - 1], line))
            is_in_remark_ = false;
        const bool is_over = questions.empty() || questions.back().answer || is_in_remark_;
        const bool follows_gap = at_ == 0 || lines_[at_ - 1].kind == line_kind::empty;
        if (line.kind == line_kind::empty) {
            if (!is_over && questions.back().options.empty())
                questions.back().text += '\n';
        }
        else if (line.kind == line_kind::remark && !questions.empty())
            is_in_remark_ = true;
        else if (is_in_remark_ && !follows_gap && line.kind == line_kind::plain)
            return;
        else if (line.kind == line_kind::answer && !questions.empty() && !questions.back().answer) {
            if (!line.text.empty()) // "Answers:" may stand above the options, or above the answer
                questions.back().answer = line.text;
        }
        else if (!is_over && !follows_gap && lines_[at_ - 1].kind == line_kind::answer &&
                 (line.kind == line_kind::plain || !questions.back().options.empty()))
            questions.back().answer = input::clean_text(line.source);
        else if (is_over || !try_append_to_question(questions.back(), line, follows_gap))
            begin_question(line);
    }

    // The next line that is neither empty, text nor code.
    const pasted_line* peek_past_text()
    {
        after_text_index_ = std::max(after_text_index_, at_ + 1);
        while (after_text_index_ < lines_.size() && (lines_[after_text_index_].kind == line_kind::empty ||
                                                        lines_[after_text_index_].kind == line_kind::plain))
            ++after_text_index_;
        return after_text_index_ < lines_.size() ? &lines_[after_text_index_] : nullptr;
    }

    // Whether the options of `question`, or its answer, go on after the text at the current line.
    bool does_question_resume(const raw_question& question, const pasted_line& line)
    {
        const auto* next = peek_past_text();
        const auto& last = question.options.back();
        if (next == nullptr)
            return false;
        if (next->kind == line_kind::answer)
            return line.is_code && std::ranges::none_of(question.options, &pasted_line::is_marked);
        if (next->kind != last.kind)
            return false;
        if (next->kind == line_kind::bulleted)
            return line.is_code && std::all_of(&line, next, [](const auto& code_line) {
                return code_line.is_code || code_line.kind == line_kind::empty;
            });
        if (next->kind == line_kind::numbered)
            return next->sign == last.sign && next->sign != question.sign &&
                   next->label == std::to_string(question.options.size() + 1);
        return option_letter_index(next->label) == question.options.size();
    }

    // Whether `question` is whole without the text at the current line, which then is reported on its own.
    bool is_complete(const raw_question& question)
    {
        const auto* next = peek_past_text();
        return (next == nullptr || next->kind == line_kind::numbered || next->kind == line_kind::remark) &&
               question.options.back().kind != line_kind::numbered &&
               !points_to_code(question.options.back().text) &&
               std::ranges::any_of(
                   question.options, [](const auto& o) { return o.is_marked || o.has_star; }) &&
               std::ranges::none_of(
                   question.options, [](const auto& o) { return contains_any(o.text, {"\n"}); });
    }

    // Adds code, an image or a further paragraph to the last option of `question`.
    bool try_continue_option(raw_question& question, const pasted_line& line, bool follows_gap)
    {
        auto& last = question.options.back();
        const bool is_indented = line.indentation() > last.indentation() + 1 &&
                                 (line.is_code || !trimmed(line.source).ends_with('?'));
        if (line.kind != line_kind::plain && !(is_indented && last.is_checkbox && !line.is_checkbox))
            return false;
        if (!line.is_code && trimmed(line.source).starts_with('[') && contains_any(line.source, {"](http"}))
            return false; // a link to the explanation
        const bool is_wrapped =
            !follows_gap && last.is_checkbox && !line.source.starts_with('#') &&
            (peek_past_text() == nullptr || peek_past_text()->kind != line_kind::bulleted);
        const bool is_announced =
            last.text.empty() || last.text.ends_with(':') || contains_any(question.options[0].text, {"\n"});
        const bool is_continuation = (line.is_code && (lines_[at_ - 1].is_code || is_announced)) ||
                                     is_indented || is_wrapped || does_question_resume(question, line);
        if (!is_continuation && !line.is_code && !trimmed(line.source).starts_with("!["))
            return false;
        if (!is_continuation && line.is_code && is_complete(question) && !points_to_code(question.text))
            return false; // an example that explains the answer
        if (is_continuation && (follows_gap || last.kind != line_kind::lettered) &&
            looks_like_explanation(last, line))
        {
            // Beside a short option, a long sentence is not its second half.
            if (begins_with_capital(line.source) && trimmed(line.source).size() > 3 * last.text.size() &&
                is_complete(question))
                return false;
            question.has_unmarked_explanation = true;
        }
        question.has_stray_text = question.has_stray_text || !is_continuation;
        last.text.append("\n").append(line.is_code ? std::string_view(line.text) : line.source);
        return true;
    }

    // Adds the line to `question`, unless the line begins another question.
    bool try_append_to_question(raw_question& question, const pasted_line& line, bool follows_gap)
    {
        const bool is_first_letter =
            line.kind == line_kind::lettered && option_letter_index(line.label) == 0U;
        const bool has_letters = !question.options.empty() && question.options[0].kind == line_kind::lettered;
        const auto* next = peek_next_non_empty_line();
        if (has_letters && line.kind == line_kind::plain && !line.is_code &&
            looks_like_next_option(question, line.source))
            question.has_stray_text = true;
        if (!question.options.empty() && try_continue_option(question, line, follows_gap))
            return true;
        const bool is_first_checkbox = line.is_checkbox && !question.options.empty() &&
                                       !question.options[0].is_checkbox && (follows_gap || !line.is_marked);
        if ((is_first_letter && !has_letters) || is_first_checkbox) {
            for (const auto& o : question.options) // these were a list in the question's text
                question.text.append("\n").append(o.source);
            question.options.clear();
            add_lettered_options(question.options, line);
        }
        else if (line.kind == line_kind::lettered && has_letters && !is_first_letter)
            add_lettered_options(question.options, line);
        else if (line.kind == line_kind::numbered && !is_numbered_option(question, line))
            return false;
        else if (line.kind == line_kind::numbered || (line.kind == line_kind::bulleted && !has_letters))
            question.options.push_back(line);
        else if (question.options.empty())
            question.text.append("\n").append(line.source);
        else if (has_letters && !is_first_letter && !follows_gap &&
                 (next == nullptr ||
                     (next->kind != line_kind::bulleted && option_letter_index(next->label) != 0U)))
            question.options.back().text.append("\n").append(line.source);
        else
            return false;
        return true;
    }

    std::vector<pasted_line> lines_;
    std::size_t at_ = 0;
    std::size_t after_text_index_ = 0;
    bool is_in_remark_ = false;
};

} // namespace

std::vector<question_draft> parse_question_lines(std::string_view text)
{
    line_reader read(text);
    std::vector<raw_question> merged;
    for (auto& question : read.questions)
        if (!merged.empty() && is_continuation_of(merged.back(), question)) {
            merged.back().source += question.source;
            merged.back().has_stray_text = true;
        }
        else
            merged.push_back(std::move(question));
    std::vector<question_draft> out;
    for (auto& raw : merged)
        out.push_back(build_question_draft(std::move(raw)));
    return out;
}

} // namespace coursegate::rewards
