#include "domain/exams/html_to_text.hpp"

#include "domain/exams/question_validation.hpp"
#include "domain/exams/string_utils.hpp"
#include "domain/exams/unsupported_content.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/html_entity.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <map>
#include <set>
#include <utility>

namespace coursegate::rewards {
namespace {

constexpr std::string_view block_tags =
    " p div pre li ul ol dl dt dd tr table caption blockquote center h1 h2 h3 h4 h5 h6 hr ";
constexpr std::string_view media_tags = " img svg canvas iframe video audio object embed ";
constexpr std::string_view inline_tags =
    " a abbr b big cite code del em font i ins kbd mark math q s samp small span strike strong sub sup tbody td tex th thead tt u var ";

// The characters of the entity between & and ;. Empty if it is none.
std::string decode_entity(std::string_view name)
{
    return name == "nbsp" || name == "#160" ? " " : site::decode_html_entity(name);
}

// Up to the first space. Empty if the tag has no such attribute.
std::string_view attribute_value(std::string_view tag, const std::string& name)
{
    const auto offset = tag.find(" " + name + "=");
    const auto value = offset == tag.npos ? "" : base::trimmed(tag.substr(offset + name.size() + 2), "\"'");
    return value.substr(0, value.find_first_of("\"' >"));
}

// An open <ul> or <ol>. Options may name its items, so they keep their numbers and letters.
struct html_list
{
    char type = 0; // as the attribute of <ol>; 0: bullets
    unsigned next = 1;

    explicit html_list(std::string_view ordered_tag = {})
    {
        if (ordered_tag.empty())
            return;
        const auto named = attribute_value(ordered_tag, "type");
        type = !named.empty()                                    ? named[0]
               : contains_any(ordered_tag, {"-alpha", "-latin"}) ? 'a'
               : contains_any(ordered_tag, {"-roman"})           ? 'I'
                                                                 : '1';
        const auto start = attribute_value(ordered_tag, "start");
        std::from_chars(start.data(), start.data() + start.size(), next);
    }

    std::string next_marker()
    {
        constexpr std::array roman{"I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX", "X"};
        const unsigned index = next++ - 1;
        auto label = std::to_string(index + 1);
        if (base::to_lower(type) == 'a' && index < max_options)
            label = option_label(option_order::latin, index);
        else if (base::to_lower(type) == 'i' && index < roman.size())
            label = roman[index];
        return type == 0 ? "• " : (type >= 'a' ? base::to_lower(label) : label) + ". ";
    }
};

bool is_tag_in_list(std::string_view names, const std::string& name)
{
    return names.find(" " + name + " ") != names.npos;
}

std::string tag_name(std::string_view after_bracket)
{
    const auto start = after_bracket.substr(0, 16);
    return base::to_lower(start.substr(0, start.find_first_of(" \t\r\n/>")));
}

class html_reader
{
public:
    html_reader(std::string_view html, html_rules rules) : rest_(html), rules_(rules)
    {
        for (auto offset = html.find("</"); offset != html.npos; offset = html.find("</", offset + 2))
            closed_tags_.insert(tag_name(html.substr(offset + 2)));
        while (!rest_.empty())
            if (!consume_tag() && !consume_entity())
                consume_byte();
    }

    std::string text;
    std::string prose; // the text outside code
    input::error_message error;

private:
    void skip_past(std::string_view end)
    {
        rest_.remove_prefix(std::min(rest_.find(end), rest_.size()));
        consume_prefix(rest_, end);
    }

    bool consume_tag()
    {
        if (rest_.starts_with("<!--") && (!rules_.is_typed || !closed_tags_.empty())) {
            skip_past("-->");
            return true;
        }
        auto inside = rest_;
        if (!consume_prefix(inside, "<"))
            return false;
        const bool is_end = consume_prefix(inside, "/");
        if (inside.empty() || base::to_lower(inside[0]) < 'a' || base::to_lower(inside[0]) > 'z')
            return false;
        const auto name = tag_name(inside);
        if (rules_.is_typed && !is_typed_markup(name))
            return false;
        const auto start = rest_;
        for (char quote = 0; !rest_.empty() && (quote != 0 || rest_[0] != '>'); rest_.remove_prefix(1))
            if (rest_[0] == '"')
                quote = quote == 0 ? '"' : 0;
        consume_prefix(rest_, ">");
        const auto tag = start.substr(0, start.size() - rest_.size());
        if (name == "br" || (is_tag_in_list(block_tags, name) && !text.ends_with('\n')))
            text += '\n';
        if (name == "pre")
            is_preformatted_ = !is_end;
        if (name == "pre" || name == "code")
            is_code_ = !is_end;
        if (is_end)
            close_element(name);
        else
            open_element(name, tag);
        return true;
    }

    // A tag that is never closed is the subject of the question: "What does <b> do?"
    bool is_typed_markup(const std::string& name) const
    {
        if (name == "br" || name == "hr" || (name == "p" && (text.empty() || !text.ends_with(' '))) ||
            (name == "li" && !lists_.empty()))
            return true;
        if (is_tag_in_list(media_tags, name))
            return closed_tags_.contains(name) || rest_.substr(name.size() + 1).starts_with(' ');
        return closed_tags_.contains(name) &&
               (is_tag_in_list(block_tags, name) || is_tag_in_list(inline_tags, name));
    }

    // The plain-text mark that surrounds an element whose style carries meaning, such as "_" for underlined text.
    std::string style_mark(const std::string& name, std::string_view tag) const
    {
        if (name == "u" || (name == "span" && contains_any(tag, {"underline"})))
            return "_";
        if (is_tag_in_list(" s del strike ", name) || contains_any(tag, {"line-through"}))
            return "~~";
        const bool is_emphasis =
            is_tag_in_list(" b strong i em mark ", name) ||
            (is_tag_in_list(" span font ", name) && contains_any(tag, {"color", "bold", "italic"}));
        return name == "q" ? "\"" : is_emphasis && rules_.marks_emphasis ? "*" : "";
    }

    void open_element(const std::string& name, std::string_view tag)
    {
        const auto link = attribute_value(tag, "href");
        if (name == "math" || name == "tex" ||
            contains_any(tag, {"math-tex", "math/tex", "katex", "overline"}))
            error = formula_error();
        else if (is_tag_in_list(media_tags, name) || link.starts_with("@@") || link.starts_with("/media/"))
            error = media_error();
        else if (name == "sup" || name == "sub") {
            text += name == "sup" ? "^" : "_";
            index_at_ = text.size();
        }
        else if (name == "ol" || name == "ul")
            lists_.emplace_back(name == "ol" ? tag : "");
        else if (name == "li")
            text += lists_.empty() ? "• " : lists_.back().next_marker();
        else if (name == "tr")
            is_first_cell_ = true;
        else if (name == "td" || name == "th")
            text += std::exchange(is_first_cell_, false) ? "" : " | ";
        else if (name == "script" || name == "style")
            skip_past("</" + name + ">");
        else if (link.starts_with("http") && !rest_.starts_with(link))
            endings_[name].push_back(" (" + html_reader(link, {.is_typed = true}).text + ")");
        else
            text += endings_[name].emplace_back(style_mark(name, tag));
    }

    void close_element(const std::string& name)
    {
        if ((name == "sup" || name == "sub") && index_at_ != text.npos) {
            const auto offset = std::exchange(index_at_, text.npos);
            auto index = std::string_view(text).substr(offset);
            if (text.find_first_of("+-*/ ", offset + 1) != text.npos ||
                (!consume_digits(index).empty() && !index.empty()))
                text.insert(offset, "(").append(")"); // 2^(n-1), 2^(2n)
        }
        else if ((name == "ol" || name == "ul") && !lists_.empty())
            lists_.pop_back();
        else if (auto& open = endings_[name]; !open.empty()) {
            text += open.back();
            open.pop_back();
        }
    }

    bool consume_entity()
    {
        const auto end = rest_.substr(0, 34).find(';');
        const auto found =
            rest_[0] == '&' && end != rest_.npos ? decode_entity(rest_.substr(1, end - 1)) : "";
        if (!found.empty())
            rest_.remove_prefix(end + 1);
        text += found;
        return !found.empty();
    }

    void consume_byte()
    {
        if (consume_prefix(rest_, "\xC2\xA0")) { // editors indent code with no-break spaces
            text += ' ';
            return;
        }
        const char c = rest_[0];
        rest_.remove_prefix(1);
        if (!is_code_)
            prose += c;
        if (is_preformatted_ || rules_.is_typed ||
            std::string_view(" \t\r\n").find(c) == std::string_view::npos)
            text += c;
        else if (!text.ends_with(' ') && !text.ends_with('\n'))
            text += ' ';
    }

    std::string_view rest_;
    bool is_code_ = false;
    bool is_preformatted_ = false;
    bool is_first_cell_ = true;
    html_rules rules_;
    std::set<std::string> closed_tags_;
    std::vector<html_list> lists_;
    std::map<std::string, std::vector<std::string>> endings_; // by name, what follows each open element
    std::size_t index_at_ = std::string::npos; // where the open <sup> or <sub> begins in `text`
};

} // namespace

bool mentions_emphasis(std::string_view html)
{
    return contains_any(input::fold_for_comparison(html_reader(html, {}).text),
        {"bold", "italic", "highlight", "emphasi", "marked", "stress", "in red", "выделен", "жирн", "курсив",
            "ударен", "красным", "виділен", "наголос"});
}

std::string html_to_text(std::string_view html, input::error_message& error, html_rules rules)
{
    const html_reader read(html, rules);
    if (error.empty())
        error = read.error.empty() ? find_unsupported_content(read.prose) : read.error;
    return normalize_text(read.text);
}

} // namespace coursegate::rewards
