#include "template.hpp"

#include "coursegate/base/error.hpp"

#include <optional>
#include <stdexcept>

namespace coursegate::site {
namespace {

constexpr std::string_view text_begin = "{{#t}}";
constexpr std::string_view text_end = "{{/t}}";
constexpr std::string_view part_begin = "{{> ";
constexpr std::string_view title_begin = "{{! title: ";
// Begins a partial that needs no line break after it.
constexpr std::string_view inline_mark = "{{! inline }}";
constexpr std::string_view tag_end = "}}";

[[noreturn]] void throw_template_error(const std::string& name, const std::string& problem)
{
    throw base::bad_configuration("template " + name + " is invalid: " + problem);
}

// Removes indentation and empty lines, which only help the templates' authors.
std::string without_indentation(std::string_view source)
{
    std::string out;
    out.reserve(source.size());
    for (std::size_t pos = 0; pos < source.size();) {
        const auto end = std::min(source.find('\n', pos), source.size());
        auto line = source.substr(pos, end - pos);
        pos = end + 1;
        line.remove_prefix(std::min(line.find_first_not_of(" \t\r"), line.size()));
        if (!line.empty())
            (out += line) += '\n';
    }
    return out;
}

// Calls replace(inside) for each begin…end and puts its result there.
template <class Replace>
std::string replace_each_tag(const std::string& name, const std::string& source, std::string_view begin,
    std::string_view end, Replace replace)
{
    std::string out;
    std::size_t pos = 0;
    for (;;) {
        const auto from = source.find(begin, pos);
        if (from == source.npos)
            return out + source.substr(pos);
        const auto to = source.find(end, from + begin.size());
        if (to == source.npos)
            throw_template_error(name, "\"" + std::string(begin) + "\" without \"" + std::string(end) + "\"");
        out += source.substr(pos, from - pos);
        out += replace(source.substr(from + begin.size(), to - from - begin.size()));
        pos = to + end.size();
    }
}

std::string expand_partials(const std::string& name, const files& all, std::string_view source, int depth = 0)
{
    if (depth > 8)
        throw_template_error(name, "its partials include each other");
    return replace_each_tag(
        name, without_indentation(source), part_begin, tag_end, [&](const std::string& part) {
            const auto found = all.find(part + ".part.html");
            if (found == all.end())
                throw base::bad_configuration(
                    "partial " + part + ".part.html of template " + name + " is missing");
            auto out = expand_partials(name, all, found->second, depth + 1);
            if (out.starts_with(inline_mark))
                out.pop_back();
            return out;
        });
}

// Converts a catalogue text to template source: its {placeholders} become variables.
std::string to_template_source(const std::string& text)
{
    std::string out;
    for (const char c : text)
        if (c == '{')
            out += "{{";
        else if (c == '}')
            out += "}}";
        else
            out += c;
    return out;
}

std::string one_line(std::string text)
{
    for (std::size_t pos = text.find('\n'); pos != text.npos; pos = text.find('\n', pos))
        text[pos] = ' ';
    return text;
}

} // namespace

struct page_template::parsed
{
    std::optional<mustache> title;
    std::optional<mustache> body;
};

page_template::page_template(const std::string& name, const files& all, const texts::catalogue& translations,
    std::string_view language)
    : parsed_(std::make_unique<parsed>())
{
    auto source = expand_partials(name, all, all.at(name));
    const auto translated = [&](const std::string& msgid) {
        return translations.translated_pattern(language, one_line(msgid));
    };
    const auto as_html = [&](const std::string& msgid) {
        std::string out;
        append_html(out, translated(msgid));
        return to_template_source(out);
    };
    const auto parse = [&](const std::string& text, mustache::escaping mode) {
        try {
            return mustache(text, mode);
        }
        catch (const std::invalid_argument& e) {
            throw_template_error(name, e.what());
        }
    };
    if (source.starts_with(title_begin)) {
        const auto end = source.find(" " + std::string(tag_end));
        if (end == source.npos)
            throw_template_error(name, "unterminated title");
        const auto title = translated(source.substr(title_begin.size(), end - title_begin.size()));
        // The title goes into the layout as data, and is escaped there.
        parsed_->title.emplace(parse(to_template_source(title), mustache::escaping::none));
        source.erase(0, end + 1 + tag_end.size());
    }
    parsed_->body.emplace(
        parse(replace_each_tag(name, source, text_begin, text_end, as_html), mustache::escaping::html));
}

page_template::~page_template() = default;

std::string page_template::render(const mustache::scopes& args) const
{
    return parsed_->body->render(args);
}

std::string page_template::title(const mustache::scopes& args) const
{
    return parsed_->title ? parsed_->title->render(args) : std::string();
}

} // namespace coursegate::site
