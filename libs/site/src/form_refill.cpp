#include "coursegate/site/form_refill.hpp"

#include "html_tags.hpp"

#include "coursegate/site/form.hpp"
#include "coursegate/site/multipart.hpp"
#include "coursegate/site/mustache.hpp"
#include "coursegate/site/request_error.hpp"

#include <algorithm>

namespace coursegate::site {
namespace {

using tag_list = std::vector<html_tag>;
using escaped_fields = std::map<std::string, std::string>;

// The indices of an element's two tags.
struct tag_range
{
    std::size_t begin = 0;
    std::size_t end = 0;

    bool contains(std::size_t index) const { return begin < index && index < end; }
};

std::string escaped_for_refill(std::string_view text)
{
    std::string out;
    append_html(out, text);
    return out;
}

std::vector<tag_range> elements_named(const tag_list& tags, std::string_view name)
{
    std::vector<tag_range> out;
    for (std::size_t i = 0; i < tags.size(); ++i)
        if (tags[i].name == name)
            out.push_back({i, end_of_element(tags, i)});
    return out;
}

// "text", "checkbox", "hidden", "select", "textarea", "button", …; empty for a tag that sends nothing.
std::string type_of_control(const html_tag& tag)
{
    const bool is_control =
        tag.name == "input" || tag.name == "select" || tag.name == "textarea" || tag.name == "button";
    if (!is_control || !tag.get("name") || tag.get("disabled"))
        return {};
    return tag.name == "input" ? tag.get("type").value_or("text") : tag.name;
}

// How well the form matches the submitted fields; nullopt if a hidden field differs, because then it is another form.
// The CSRF token and idempotency keys are ignored, because they may differ each time the page is rendered.
std::optional<int> form_match_score(const tag_list& tags, tag_range form, const escaped_fields& submitted)
{
    int out = 0;
    for (auto i = form.begin; i < form.end; ++i) {
        const auto type = type_of_control(tags[i]);
        const auto name = tags[i].get("name").value_or("");
        if (type.empty() || name == "csrf" || name == "nonce" || name == "idempotency_key")
            continue;
        const auto found = submitted.find(name);
        const bool is_equal = found != submitted.end() && found->second == tags[i].get("value").value_or("");
        if (type == "hidden" && !is_equal)
            return std::nullopt;
        if (type == "hidden" || type == "button")
            out += is_equal ? 2 : 0;
        else if (found != submitted.end())
            ++out;
    }
    return out;
}

std::optional<tag_range> find_sent_form(
    const tag_list& tags, const std::string& path, const escaped_fields& submitted)
{
    std::optional<tag_range> out;
    int best_score = 0;
    for (const auto form : elements_named(tags, "form")) {
        const auto action = tags[form.begin].get("action").value_or(path);
        if (tags[form.begin].get("method") != "post" || action.substr(0, action.find_first_of("?#")) != path)
            continue;
        if (const auto score = form_match_score(tags, form, submitted); score > best_score) {
            best_score = *score;
            out = form;
        }
    }
    return out;
}

void fill_control(tag_list& tags, std::size_t index, const escaped_fields& submitted, bool has_file)
{
    auto& tag = tags[index];
    const auto type = type_of_control(tag);
    if (type.empty() || type == "hidden" || type == "button" || type == "submit" || type == "file" ||
        type == "password" || tag.get("autocomplete") == "one-time-code")
        return;
    const auto found = submitted.find(*tag.get("name"));
    if (type == "checkbox" || type == "radio")
        tag.set_boolean_attribute(
            "checked", found != submitted.end() && found->second == tag.get("value").value_or("on"));
    else if (found == submitted.end())
        return;
    else if (type == "select") {
        for (auto i = index, end = end_of_element(tags, index); i < end; ++i)
            if (tags[i].name == "option")
                tags[i].set_boolean_attribute(
                    "selected", tags[i].get("value").value_or(tags[i].text) == found->second);
    }
    else if (type != "textarea")
        tag.set_attribute("value", found->second);
    else if (!has_file || !found->second.empty()) // else the handler may show the file's text here
        tag.text = found->second;
}

// The visible control named `field`. A request error may name a group by the front of its names: "lesson" for
// "lesson-7".
std::optional<std::size_t> find_control(const tag_list& tags, tag_range form, const std::string& field)
{
    std::optional<std::size_t> of_group;
    for (auto i = form.begin; i < form.end && !field.empty(); ++i) {
        const auto type = type_of_control(tags[i]);
        if (type.empty() || type == "hidden" || type == "button")
            continue;
        if (tags[i].get("name") == field)
            return i;
        if (!of_group && tags[i].get("name")->starts_with(field + "-"))
            of_group = i;
    }
    return of_group;
}

// Moves the page's error before the control, or to the top of the form.
void move_error_to_control(tag_list& tags, tag_range form, std::optional<std::size_t> control)
{
    const auto is_error = [](const html_tag& t) {
        return t.get("class") == "error" && t.get("role") == "alert"; // open set
    };
    const auto index = static_cast<std::size_t>(std::ranges::find_if(tags, is_error) - tags.begin());
    if (index == tags.size() || (!control && form.contains(index)))
        return;
    const auto id = tags[index].get("id").value_or("form-error");
    tags[index].set_attribute("id", id);
    if (!control) { // the browser scrolls to what has the focus
        tags[index].set_attribute("tabindex", "-1");
        tags[index].set_boolean_attribute("autofocus", true);
    }
    std::string error;
    for (auto i = index, end = end_of_element(tags, index); i <= end; ++i) {
        error += std::exchange(tags[i].source, "");
        if (i < end)
            error += std::exchange(tags[i].text, "");
    }
    auto before = control.value_or(form.begin + 1);
    for (const auto* wrapper : {"label", "p"})
        for (const auto element : elements_named(tags, wrapper))
            if (element.contains(before))
                before = element.begin;
    tags[before - 1].text += error;
    if (!control)
        return;
    auto& tag = tags[*control];
    const auto described = tag.get("aria-describedby").value_or(id);
    tag.set_attribute(
        "aria-describedby", described.find(id) == described.npos ? described + " " + id : described);
    tag.set_attribute("aria-invalid", "true");
    for (auto& other : tags)
        other.set_boolean_attribute("autofocus", &other == &tag);
}

void expand_only_form(tag_list& tags, tag_range form, std::optional<std::size_t> control)
{
    const auto forms = elements_named(tags, "form");
    for (const auto fold : elements_named(tags, "details")) {
        const auto is_inside = [&](tag_range f) {
            return fold.contains(f.begin) && tags[f.begin].get("method") == "post";
        };
        if (fold.contains(form.begin) || (control && fold.contains(*control)))
            tags[fold.begin].set_boolean_attribute("open", true);
        else if (std::ranges::any_of(forms, is_inside))
            tags[fold.begin].set_boolean_attribute("open", false);
    }
}

} // namespace

submitted_fields read_submitted_fields(const http::request& request)
{
    submitted_fields out;
    out.path = request.path;
    const auto type = request.headers.get("Content-Type").value_or("");
    try {
        if (is_form_type(type))
            out.texts = form::parse(request.body, form::signed_in_limits).all();
        else if (is_multipart_type(type)) {
            const auto parts = multipart::parse(type, request.body);
            for (const auto& name : parts.names())
                if (parts.file_name(name).empty())
                    out.texts.emplace(name, parts.text(name));
                else
                    out.has_file = true;
        }
    }
    catch (const request_error&) {
        out.texts.clear();
    }
    return out;
}

std::string refill_form(std::string_view html, const submitted_fields& submitted, std::string_view field)
{
    escaped_fields escaped;
    for (const auto& [name, text] : submitted.texts)
        escaped.emplace(escaped_for_refill(name), escaped_for_refill(text));
    auto tags = split_tags(html);
    const auto form = find_sent_form(tags, escaped_for_refill(submitted.path), escaped);
    if (!form)
        return std::string(html);
    bool marks_itself = false;
    for (auto i = form->begin; i < form->end; ++i) {
        fill_control(tags, i, escaped, submitted.has_file);
        marks_itself = marks_itself || tags[i].get("aria-invalid");
    }
    const auto control = find_control(tags, *form, escaped_for_refill(field));
    expand_only_form(tags, *form, control);
    if (!marks_itself)
        move_error_to_control(tags, *form, control);
    for (auto& tag : tags)
        tag.set_boolean_attribute("data-from", false);
    return join_tags(tags);
}

} // namespace coursegate::site
