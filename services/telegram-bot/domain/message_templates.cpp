#include "domain/message_templates.hpp"

#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

struct message_template
{
    audience::kind trigger;
    std::string_view subject, text;
};

constexpr auto message_templates = std::to_array<message_template>({
    {audience::kind::stuck, msg("Need a hand?"),
        msg("It looks like “{lesson}” is giving you trouble. That happens to many students. Give it "
            "another try, and if anything is still unclear, message me and I will help.")},
    {audience::kind::away, msg("Ready to continue?"),
        msg("You have not visited the course in a while. Your progress is saved, and your next lesson "
            "is “{lesson}”. If anything is holding you back, let me know.")},
    {audience::kind::finishing, msg("One lesson to go"),
        msg("You are almost there! Pass “{lesson}” to complete the course.")},
});

// The catalogue writes {name}, and authors write {{name}}.
std::string with_double_braces(std::string_view pattern)
{
    std::string out;
    for (const char c : pattern)
        out.append(c == '{' || c == '}' ? 2 : 1, c);
    return out;
}

bool is_broadcast_placeholder(std::string_view name)
{
    return name == "name" || name == "lesson" || name == "course";
}

bool resembles_placeholder(std::string_view word)
{
    const auto resembles = [&](std::string_view known_name) {
        return std::ranges::is_permutation(
            word, known_name, [](char a, char b) { return (a | 0x20) == (b | 0x20); });
    };
    return resembles("name") || resembles("lesson") || resembles("course");
}

// "{{nmae}}" and "{name}" are slips that every student would read; "{x}" is code in a course about programming.
void check_placeholders(const site::text_line& line, const std::string& field)
{
    for (const auto& span : line) {
        const bool is_misspelled =
            span.placeholder.empty()
                ? std::ranges::any_of(texts::placeholders_in(span.text), resembles_placeholder)
                : !is_broadcast_placeholder(span.placeholder);
        if ((is_misspelled && !span.is_code) || span.url == "{{link}}")
            throw site::invalid(field,
                input::error_message{std::string(msg(
                    "A placeholder is misspelled. Write name, lesson or course in double curly braces, and put code between backticks (`)."))});
    }
}

site::rendered_message fill_and_render(std::vector<site::text_line> lines, const placeholder_values& values)
{
    for (auto& line : lines)
        for (std::size_t i = 0; i < line.size(); ++i) {
            const auto& name = line[i].placeholder;
            if (is_broadcast_placeholder(name))
                line[i].text = name == "name"     ? values.name
                               : name == "lesson" ? values.lesson
                                                  : values.course;
            if (name == "name" && values.name.empty() && i > 0)
                line[i - 1].text.erase(line[i - 1].text.find_last_not_of(", ") + 1);
        }
    return site::render_message(lines);
}

} // namespace

bool is_automation_trigger(audience::kind segment)
{
    return std::ranges::find(automation_triggers, segment) != automation_triggers.end();
}

message_content default_message(
    const texts::catalogue& catalogue, audience::kind segment, std::string_view language)
{
    message_content out{"", catalogue.translated_pattern(language, msg("Hello, {name}!")) + "\n\n"};
    if (const auto* const found = std::ranges::find(message_templates, segment, &message_template::trigger);
        found != message_templates.end())
    {
        out.subject = catalogue.translated_pattern(language, found->subject);
        out.text += catalogue.translated_pattern(language, found->text);
    }
    out.text = with_double_braces(out.text);
    return out;
}

message_content translate_default_text(
    const texts::catalogue& catalogue, message_content content, std::string_view language)
{
    for (const auto trigger : automation_triggers)
        for (const auto written_in : texts::languages) {
            const auto defaults = default_message(catalogue, trigger, written_in);
            if (content.subject == defaults.subject)
                content.subject = default_message(catalogue, trigger, language).subject;
            if (content.text == defaults.text)
                content.text = default_message(catalogue, trigger, language).text;
        }
    return content;
}

site::rendered_message render_broadcast_text(std::string_view text, const placeholder_values& values)
{
    return fill_and_render(site::parse_message(text), values);
}

std::string render_broadcast_subject(const std::string& subject, const placeholder_values& values)
{
    return input::clean_text(fill_and_render({site::split_placeholders({.text = subject})}, values).plain);
}

bool has_lesson_placeholder(const message_content& content)
{
    auto lines = site::parse_message(content.text);
    lines.push_back(site::split_placeholders({.text = content.subject}));
    return std::ranges::any_of(lines, [](const auto& line) {
        return std::ranges::count(line, std::string_view("lesson"), &site::text_span::placeholder) > 0;
    });
}

message_content validate_content(const message_content& submitted)
{
    message_content out{site::validate_line(submitted.subject, "subject", max_subject_length),
        input::clean_lines(submitted.text)};
    if (out.text.empty())
        throw site::invalid("text", input::error_message{std::string(msg("The message is empty."))});
    if (site::utf8_length(out.text) > max_broadcast_length)
        throw site::invalid("text", input::error_message{std::string(
                                        msg("The message is too long. The limit is 3,000 characters."))});
    check_placeholders(site::split_placeholders({.text = out.subject}), "subject");
    for (const auto& line : site::parse_message(out.text))
        check_placeholders(line, "text");
    return out;
}

} // namespace coursegate::telegram_bot
