#include "domain/exams/pasted_line.hpp"

#include "domain/exams/correct_option_detection.hpp"
#include "domain/exams/string_utils.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/text_cleanup.hpp"

#include <algorithm>
#include <array>

namespace coursegate::rewards {
namespace {

using base::trimmed;

// Words before a colon, as input::fold_for_comparison() writes them.
constexpr auto answer_keywords = std::to_array<std::string_view>(
    {"answer", "answers", "correct", "correct answer", "correct answers", "right answer", "key", "answer key",
        "ответ", "ответы", "правильный ответ", "правильные ответы", "верный ответ", "верные ответы", "ключ",
        "відповідь", "відповіді", "правильна відповідь", "правильні відповіді"});
constexpr auto remark_keywords = std::to_array<std::string_view>(
    {"explanation", "feedback", "пояснение", "объяснение", "комментарий", "пояснення", "коментар"});
constexpr auto question_keywords = std::to_array<std::string_view>({"Question", "QUESTION", "Вопрос",
    "ВОПРОС", "Задание", "Питання", "ПИТАННЯ", "Запитання", "Завдання", "Q"});

bool parse_keyword_line(std::string_view text, pasted_line& out)
{
    for (const std::string_view sign : {":", " - ", " — ", " – ", "\n"}) {
        const auto offset = std::min(text.find(sign), text.size());
        const auto word = offset < 60 ? input::fold_for_comparison(text.substr(0, offset)) : "";
        if (std::ranges::count(answer_keywords, word) + std::ranges::count(remark_keywords, word) == 0)
            continue;
        out.kind = std::ranges::count(answer_keywords, word) > 0 ? line_kind::answer : line_kind::remark;
        out.text = trimmed(text.substr(std::min(offset + sign.size(), text.size())));
        return true;
    }
    return false;
}

bool parse_labelled_line(std::string_view text, pasted_line& out)
{
    const bool is_named =
        std::ranges::any_of(question_keywords, [&](auto w) { return consume_prefix(text, w); });
    text = trimmed(text);
    const bool has_number_sign = consume_prefix(text, "№");
    text = trimmed(text);
    const bool is_in_brackets = consume_prefix(text, "(");
    auto label = consume_digits(text);
    const bool is_number = !label.empty() && label.size() < 5;
    if (label.empty() && !is_named && !has_number_sign)
        consume_prefix(text, label = first_character(text));
    const char sign = text.empty() ? '\0' : text[0];
    const bool has_sign = sign == ')' || (!is_in_brackets && (sign == '.' || (sign == ':' && is_named)));
    text.remove_prefix(has_sign ? 1 : 0);
    const bool lacks_space = !text.empty() && text[0] != ' '; // "3.14" and "a.size()" are no labels
    if (is_named || has_number_sign ? !is_number && sign != ':' : !has_sign)
        return false;
    if (sign == '.' && lacks_space && static_cast<unsigned char>(text[0]) < 0x80 &&
        !(is_number && text[0] >= 'A' && text[0] <= 'Z'))
        return false;
    const auto key = input::fold_for_comparison(label);
    if (!is_number && !is_named && !option_letter_index(key))
        return false;
    out.kind = is_number || is_named ? line_kind::numbered : line_kind::lettered;
    out.label = key;
    out.sign = is_named || has_number_sign ? 'Q' : sign;
    out.text = trimmed(text);
    return true;
}

bool parse_checkbox_line(std::string_view text, pasted_line& out)
{
    if (!consume_prefix(text, "- ") && !consume_prefix(text, "* ") && !consume_prefix(text, "+ "))
        return false;
    out.is_marked = consume_prefix(text, "[x]") || consume_prefix(text, "[X]") || consume_prefix(text, "[х]");
    if (!out.is_marked && !consume_prefix(text, "[ ]"))
        return false;
    out.kind = line_kind::bulleted;
    out.is_checkbox = true;
    consume_prefix(text, " &shy;"); // GitHub draws no checkbox without some text
    out.text = trimmed(text);
    return true;
}

// The run of ` or ~ with which `text` opens a code block, or nothing.
std::string opening_fence(std::string_view text)
{
    if (!text.starts_with("```") && !text.starts_with("~~~"))
        return {};
    const auto fence = text.substr(0, text.find_first_not_of(text[0]));
    return std::string(text.find(text[0], fence.size()) == text.npos ? fence : "");
}

} // namespace

std::string strip_markdown(std::string line)
{
    if (line.starts_with("##") || line.starts_with("? "))
        line = std::string(trimmed(std::string_view(line).substr(std::min(line.find(' '), line.size()))));
    if (const auto end = line.find("**", 3); line.starts_with("**") && end != line.npos)
        line.erase(end, 2).erase(0, 2);
    return line;
}

pasted_line classify_line(std::string_view source)
{
    pasted_line out{source};
    auto line = input::clean_text(source);
    if (parse_checkbox_line(line, out))
        return out;
    const auto original_line = line;
    const bool is_bold = line.starts_with("**") && line.ends_with("**");
    const bool is_marked = strip_correct_mark(line);
    if (original_line.starts_with(line))
        out.trailing_mark = original_line.substr(line.size());
    line = strip_markdown(line);
    std::string_view text = line;
    if (text.find_first_not_of("-_=") == text.npos) // nothing, or a rule between questions
        out.kind = line_kind::empty;
    else if (!parse_keyword_line(text, out) && !parse_labelled_line(text, out))
        for (const std::string_view bullet : {"+", "*", "-", "•", "–", "—", "[ ]"}) {
            if (text.starts_with("++") || text.starts_with("--") || !consume_prefix(text, bullet))
                continue;
            text = trimmed(text);
            out.is_marked = bullet == "+";
            out.has_star = bullet == "*";
            if (!parse_labelled_line(text, out)) {
                out.kind = line_kind::bulleted;
                out.sign = bullet[0];
                consume_prefix(text, "[ ]");
                out.text = text;
            }
            break;
        }
    if (is_marked && out.kind == line_kind::plain) {
        out.kind = line_kind::bulleted;
        out.text = text;
    }
    out.is_marked = out.is_marked || is_marked || (is_bold && out.kind == line_kind::lettered);
    return out;
}

std::vector<pasted_line> classify_lines(std::string_view text)
{
    std::vector<pasted_line> out;
    std::string fence; // of the open code block
    std::size_t margin = 0;
    for (const auto source : split(text, "\n")) {
        auto& line = out.emplace_back(pasted_line{source});
        if (fence.empty()) {
            line = classify_line(source);
            const bool is_plain = line.kind == line_kind::plain;
            fence = opening_fence(is_plain ? trimmed(source) : trimmed(line.text));
            if (fence.empty())
                continue;
            margin = source.find(fence);
            line.text.clear();
            line.kind = is_plain ? line_kind::empty : line.kind;
        }
        else if (trimmed(source).starts_with(fence)) {
            fence.clear();
            line.kind = line_kind::empty;
        }
        else {
            line.is_code = true;
            line.text = source.substr(std::min(margin, line.indentation()));
        }
    }
    return out;
}

} // namespace coursegate::rewards
