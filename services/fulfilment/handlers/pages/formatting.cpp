#include "handlers/pages/formatting.hpp"

#include "domain/multiline_text.hpp"

#include "coursegate/input/safe_link.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <sstream>

namespace coursegate::fulfilment {
namespace {

using texts::msg;
using namespace std::chrono_literals;

constexpr std::size_t max_summary_length = 80; // characters of a comment that a list shows

} // namespace

std::string format_wait_time(const site::page_translator& tr, base::duration wait)
{
    const auto minutes = std::max<std::int64_t>(1, std::chrono::ceil<std::chrono::minutes>(wait).count());
    if (minutes < 60)
        return tr.text(msg("{n} min"), {{"n", std::to_string(minutes)}});
    return tr.text(msg("{hours} h {minutes} min"),
        {{"hours", std::to_string(minutes / 60)}, {"minutes", std::to_string(minutes % 60)}});
}

std::string format_quota(const site::page_translator& tr, const quota& quota)
{
    constexpr auto max_day_length = 25h; // when clocks are put back
    if (quota.left > 0)
        return tr.plural(msg("Submissions left today: {n}"), msg("Submissions left today: {n}"), quota.left);
    if (!quota.next_submission_at)
        return tr.text(msg("You have used all submissions in this package. Buy it again to continue."));
    const auto wait = *quota.next_submission_at - tr.now();
    if (quota.is_out_of_attempts)
        return tr.text(msg("You have withdrawn too many submissions today. Try again in {time}"),
            {{"time", format_wait_time(tr, wait)}});
    if (wait > max_day_length)
        return tr.text(msg("Starts on {day}"), {{"day", tr.format_day(*quota.next_submission_at)}});
    return tr.text(msg("You have reached your daily limit. You can submit again in {time}"),
        {{"time", format_wait_time(tr, wait)}});
}

nlohmann::json text_lines_json(std::string_view text)
{
    auto out = nlohmann::json::array();
    std::istringstream lines{std::string(text)};
    for (std::string line; std::getline(lines, line);) // code keeps its indentation
        if (!line.empty())
            out.push_back({{"line", line}, {"link", input::is_safe_link(line) ? line : std::string()}});
    return out;
}

nlohmann::json submission_json(const site::page_translator& tr, const task& task)
{
    auto out = nlohmann::json::array();
    const auto add = [&out](std::string label, const std::string& text) {
        if (!text.empty())
            out.push_back({{"label", std::move(label)}, {"lines", text_lines_json(text)}});
    };
    add(tr.text(msg("Lesson")), task.lesson_title.value_or(""));
    add(tr.text(msg("Link")), task.address);
    add(tr.text(msg("File")), task.file);
    for (const auto& [name, text] : task.fields)
        add(name, text);
    add(tr.text(msg("Comment")), task.comment);
    add(tr.text(msg("Sent")), tr.format_time(task.created_at));
    return out;
}

std::string submission_summary(const task& task)
{
    if (task.reply_to && !task.comment.empty())
        return truncate_text(task.comment, max_summary_length);
    std::string_view address = task.address;
    for (const std::string_view front : {"https://", "http://", "www."})
        if (address.starts_with(front))
            address.remove_prefix(front.size());
    const auto& text = task.file.empty() ? task.comment : task.file;
    if (address.empty())
        return truncate_text(text, max_summary_length);
    // A host is never cut, because its end says where the link leads.
    return truncate_text(address, std::max(max_summary_length, std::min(address.find('/'), address.size())));
}

std::string custom_field_input_name(std::size_t index)
{
    return "field-" + std::to_string(index);
}

nlohmann::json form_inputs_json(
    const site::page_translator& tr, const package& package, const submission_fields& form_values)
{
    auto out = nlohmann::json::array();
    // `field` is the input's name in a `request_error` error.
    const auto add = [&](const std::string& input, std::string label, const std::string& field,
                         const std::string& value) -> nlohmann::json& {
        out.push_back({{"input", input}, {"label", std::move(label)}, {"value", value}, {"help", ""},
            {"wrong",
                form_values.form_error.field == field ? form_values.form_error.sentence : std::string()},
            {"is_needed", false}, {"is_link", false}, {"is_file", false}, {"is_comment", false}});
        return out.back();
    };
    const bool is_reply = form_values.content.reply_to.has_value();
    if (is_reply) {
        auto& reply =
            add("comment", tr.text(msg("Your reply or question")), "comment", form_values.content.comment);
        reply["is_comment"] = reply["is_needed"] = true;
    }
    if (!package.link_types.empty()) {
        auto& link = add("address", tr.text(msg("Link")), "address", form_values.content.address);
        link["is_link"] = true;
        link["is_needed"] = !package.accepts_file && !is_reply;
        link["help"] = link_examples(package.link_types);
    }
    if (package.accepts_file) {
        auto& file = add("file", tr.text(msg("File")), "file", "");
        file["is_file"] = true;
        file["is_needed"] = package.link_types.empty() && !is_reply;
        file["max_bytes"] = max_file_bytes;
        file["too_large"] = tr.text(file_too_large_text(package));
        file["help"] =
            package.link_types.empty()
                ? tr.text(msg("Up to 5 MB."))
                : tr.text(msg("Attach a file instead of the link or in addition to it. Up to 5 MB."));
    }
    for (std::size_t i = 0; i < package.fields.size(); ++i) {
        const auto& name = package.fields[i].name;
        const auto value = form_values.content.fields.find(name);
        add(custom_field_input_name(i), name, name,
            value == form_values.content.fields.end() ? "" : value->second)["is_needed"] =
            package.fields[i].is_required;
    }
    if (!is_reply)
        add("comment", tr.text(msg("Comment")), "comment", form_values.content.comment)["is_comment"] = true;
    for (auto& field : out) {
        std::string by;
        for (const auto* text : {"wrong", "help"})
            if (!field[text].get_ref<const std::string&>().empty())
                by += (by.empty() ? "" : " ") + field["input"].get<std::string>() + "-" + text;
        field["described_by"] = by;
    }
    return out;
}

} // namespace coursegate::fulfilment
