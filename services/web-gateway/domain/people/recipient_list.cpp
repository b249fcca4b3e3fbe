#include "domain/people/recipient_list.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/text_cleanup.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace coursegate::web_gateway {
namespace {

bool has_at_sign(std::string_view text)
{
    return text.find('@') != text.npos;
}

std::vector<std::string> split(std::string_view text, std::string_view marks)
{
    std::vector<std::string> out;
    for (std::size_t start = 0; start <= text.size();) {
        const auto end = std::min(text.find_first_of(marks, start), text.size());
        if (const auto part = base::trimmed(text.substr(start, end - start)); !part.empty())
            out.emplace_back(part);
        start = end + 1;
    }
    return out;
}

// Splits a line at separators, but "Ilina, Anna <anna@example.org>" is one person. Empty if the line does not
// end with an address.
std::vector<std::string> split_recipients(const std::string& line)
{
    std::vector<std::string> out;
    std::string surname;
    for (const auto& part : split(line, ",;")) {
        if (!has_at_sign(part)) {
            surname += part + ", ";
            continue;
        }
        const auto words = split(part, " ");
        if (surname.empty() && std::all_of(words.begin(), words.end(), has_at_sign) &&
            part.find('<') == part.npos)
            out.insert(out.end(), words.begin(), words.end());
        else
            out.push_back(std::exchange(surname, {}) + part);
    }
    return surname.empty() ? out : std::vector<std::string>();
}

std::vector<std::string> split_recipient(const std::string& person)
{
    const auto open = person.rfind('<');
    const auto name = std::string(base::trimmed(std::string_view(person).substr(0, open), " \"'"));
    if (open == person.npos || name.empty() || has_at_sign(name))
        return {person};
    const auto address = person.substr(open);
    if (const auto comma = name.find(", "); comma != name.npos)
        return {address, name.substr(comma + 2), name.substr(0, comma)};
    const auto blank = std::min(name.rfind(' '), name.size());
    return {address, name.substr(0, blank), name.substr(std::min(blank + 1, name.size()))};
}

// Whether an address may follow: "1.", "Анна", "Anna:", "Anna -", but neither "anna" nor "anna." nor "anna-".
bool can_precede_address(std::string_view text)
{
    if (text.empty() || text == "-" || text.ends_with(" -"))
        return true;
    const auto last = static_cast<unsigned char>(text.back());
    return last >= 0x80 || last == ':' || last == ')' ||
           (last == '.' && text.find_first_not_of("0123456789.") == text.npos);
}

// Whether the text after an address is a remark or a phone number, and so no part of the address.
bool can_follow_address(std::string_view text)
{
    return text.empty() || static_cast<unsigned char>(text[0]) >= 0x80 || text[0] == '-' || text[0] == '(' ||
           text[0] == '+' || (text.size() >= 10 && text.find_first_not_of("0123456789 ()-") == text.npos);
}

// The row as it was before it was split into cells.
std::string join_cells(const input::table_row& row, char separator)
{
    std::string out;
    for (const auto& cell : row.cells)
        out += (out.empty() ? std::string() : std::string{separator, ' '}) + cell;
    return out;
}

} // namespace

named_address parse_named_address(const std::string& cell)
{
    const auto text = input::normalize_ascii(cell);
    const auto at_sign = text.find('@');
    if (at_sign == text.npos || text.find('@', at_sign + 1) != text.npos)
        return {cell};
    const auto blank = text.rfind(' ', at_sign);
    const auto begin = blank == text.npos ? 0 : blank + 1;
    const auto end = std::min(text.find(' ', at_sign), text.size());
    const auto before = base::trimmed(std::string_view(text).substr(0, begin));
    const auto behind = base::trimmed(std::string_view(text).substr(end));
    if (!(text[begin] == '<' || can_precede_address(before)) || !can_follow_address(behind))
        return {cell};
    const auto name = before.substr(std::min(before.find_first_not_of("0123456789.) "), before.size()));
    return {text.substr(begin, end - begin), std::string(base::trimmed(name, " -:()\"'"))};
}

void expand_recipient_list(input::table& table, std::size_t limit)
{
    bool has_only_addresses = true;
    bool has_names = false;
    std::size_t addresses = 0;
    for (const auto& row : table.rows) {
        const auto line = join_cells(row, table.separator);
        if (!has_at_sign(line))
            return;
        has_only_addresses =
            has_only_addresses && std::all_of(row.cells.begin(), row.cells.end(), has_at_sign);
        has_names = has_names || line.find('<') != line.npos;
        addresses += static_cast<std::size_t>(std::count(line.begin(), line.end(), '@'));
    }
    if (addresses <= table.rows.size() || !(has_only_addresses || has_names))
        return;
    std::vector<input::table_row> out;
    for (const auto& row : table.rows) {
        const auto people = split_recipients(join_cells(row, table.separator));
        if (people.empty() || out.size() + people.size() > limit)
            return;
        for (const auto& person : people)
            out.push_back({static_cast<int>(out.size()) + 1, split_recipient(person)});
    }
    table.rows = std::move(out);
}

} // namespace coursegate::web_gateway
