#include "coursegate/site/pages.hpp"

#include "template.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/error.hpp"
#include "coursegate/site/school_branding.hpp"
#include "coursegate/site/student_tabs.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/slices/page_roles.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <stdexcept>

namespace coursegate::site {
namespace {

constexpr std::string_view page_ending = ".html";
constexpr std::string_view part_ending = ".part.html";

std::string_view type_of_asset(std::string_view name)
{
    if (name.ends_with(".css"))
        return "text/css; charset=utf-8";
    if (name.ends_with(".js"))
        return "text/javascript; charset=utf-8";
    if (name.ends_with(".svg"))
        return "image/svg+xml";
    if (name.ends_with(".woff2"))
        return "font/woff2";
    if (name.ends_with(".wasm"))
        return "application/wasm";
    if (name.ends_with(".yaml"))
        return "application/yaml";
    return {};
}

// Each language's name in that language, which needs no translation.
constexpr std::array<std::pair<std::string_view, std::string_view>, 3> language_names{
    {{"ru", "Русский"}, {"uk", "Українська"}, {"en", "English"}}};

std::optional<std::string> find_cookie(const http::request& request, std::string_view name)
{
    const auto header = request.headers.get("Cookie");
    if (!header)
        return std::nullopt;
    for (std::string_view rest = *header; !rest.empty();) {
        const auto end = std::min(rest.find(';'), rest.size());
        auto one = rest.substr(0, end);
        rest.remove_prefix(std::min(end + 1, rest.size()));
        one.remove_prefix(std::min(one.find_first_not_of(' '), one.size()));
        if (one.size() > name.size() && one.starts_with(name) && one[name.size()] == '=')
            return std::string(one.substr(name.size() + 1));
    }
    return std::nullopt;
}

struct error_page_texts
{
    std::string_view title;
    std::string_view sentence;
};

error_page_texts texts_for_status(int status)
{
    switch (status) {
    case 400:
    case 422:
        return {say("Check your input"),
            say("The form or URL has a missing or invalid value. Go back, correct it and try again.")};
    case 403:
        return {say("Request not allowed"),
            say("Go back, reload the page and try again. If the problem continues, contact the course "
                "author.")};
    case 404:
        return {say("Page not found"),
            say("The URL may be incorrect, or the page may have been removed. If you followed a link in "
                "your course, let the author know.")};
    case 405:
        return {
            say("This link cannot be used this way"), say("Go to the home page and try again from there.")};
    case 413:
        return {say("File or text too large"),
            say("Go back and compress the file, or send a link to it instead.")};
    case 429:
        return {say("Too many requests"), say("Wait a moment and try again.")};
    case 503:
        return {say("Page temporarily unavailable"),
            say("We are working on it. Please try again in a few seconds.")};
    default:
        return {say("Something went wrong on our end"),
            say("The error has been logged. Please try again later.")};
    }
}

// The name of a button that leads to `path`.
std::string_view button_label_for(std::string_view path)
{
    constexpr auto names = std::to_array<std::pair<std::string_view, std::string_view>>({
        {"/dashboard", say("Go to my courses")},
        {"/login", say("Sign in")},
        {"/lessons", say("Back to lesson")},
        {"/profile", say("Go to profile")},
    });
    for (const auto& [front, name] : names)
        if (path.starts_with(front))
            return name;
    const auto role_of_target = slices::role_of_page(path);
    if (role_of_target == slices::page_role::shop || role_of_target == slices::page_role::purchases)
        return say("Back to purchase");
    return path == "/" ? say("Go to home page") : say("Go back");
}

void add_school_branding(nlohmann::json& out)
{
    auto branding = current_school();
    out["school"] = name_of_school();
    out["school_logo"] = std::move(branding.logo);
    out["school_colours"] = std::move(branding.colours);
    out["school_terms"] = branding.terms.size() == 1 ? branding.terms.front() : std::string();
    out["school_sellers"] =
        branding.terms.size() > 1 ? slices::find_page_by_role(slices::page_role::shop).path : std::string();
}

nlohmann::json main_tabs_json(
    const std::vector<student_tab>& tabs, const catalogue& translations, const reader& who)
{
    nlohmann::json out;
    for (const auto& tab : tabs) {
        auto& one = out.emplace_back();
        one["path"] = tab.path;
        one["icon"] = tab.icon;
        one["label"] = translations.text(who.language, tab.title);
        one["current"] = who.path == tab.path                          ? "page"
                         : tab.sections.contains(section_of(who.path)) ? "true"
                                                                       : "";
    }
    return out;
}

// The data that every page may show about its reader and the school.
nlohmann::json reader_data(const reader& who)
{
    nlohmann::json out;
    add_school_branding(out);
    out["csrf"] = who.csrf;
    out["signed_in"] = who.name.has_value();
    out["name"] = who.name.value_or("");
    out["is_staff"] = who.is_staff;
    return out;
}

} // namespace

std::string language_of(const http::request& request)
{
    const auto chosen = find_cookie(request, "lang");
    if (chosen && std::find(languages.begin(), languages.end(), *chosen) != languages.end())
        return *chosen;
    return preferred_language(request.headers.get("Accept-Language").value_or("")).value_or("");
}

reader reader_of(const http::request& request)
{
    reader out;
    if (auto language = language_of(request); !language.empty())
        out.language = std::move(language);
    out.has_session = find_cookie(request, "__Host-session").has_value();
    return out;
}

std::string home_path(const reader& who)
{
    return who.name || who.has_session ? "/dashboard" : "/";
}

// Every page and part in every language, and the data that all pages of a language share.
struct pages::templates
{
    std::map<std::string, std::unique_ptr<page_template>, std::less<>> all; // "ru/home.html"
    std::map<std::string, nlohmann::json, std::less<>> shared;              // "ru"
    std::vector<student_tab> tabs = student_tabs();

    static std::string_view supported_language(std::string_view language)
    {
        return std::find(languages.begin(), languages.end(), language) != languages.end() ? language : "ru";
    }
    const nlohmann::json& shared_data_for(std::string_view language) const
    {
        return shared.find(supported_language(language))->second;
    }
    const page_template& find_template(std::string_view language, std::string_view file) const
    {
        const auto found = all.find(std::string(supported_language(language)) + "/" + std::string(file));
        if (found == all.end())
            throw std::logic_error("unknown page template " + std::string(file));
        return *found->second;
    }
};

pages::pages(const files& all) : templates_(std::make_unique<templates>())
{
    for (const auto& [name, content] : all)
        if (name.ends_with(page_ending))
            for (const auto language : languages)
                templates_->all.emplace(std::string(language) + "/" + name,
                    std::make_unique<page_template>(name, all, texts_, language));
        else if (!type_of_asset(name).empty()) {
            const auto hashed = base::to_hex(base::sha256(content)).substr(0, 16) + "." + name;
            asset_paths_.emplace(name, "/assets/" + hashed);
            asset_content_.emplace(hashed, content);
        }
    for (const auto language : languages)
        templates_->shared.emplace(language, common_data(language));
}

pages::~pages() = default;

nlohmann::json pages::common_data(std::string_view language) const
{
    nlohmann::json out;
    out["lang"] = language;
    out["here"] = "/";
    for (const auto& name : slices::enabled_modules())
        out["with_module"][name] = true;
    for (const auto& [name, path] : asset_paths_) {
        auto key = name;
        std::replace(key.begin(), key.end(), '.', '_');
        out["asset"][key] = path;
    }
    for (const auto& [code, name] : language_names) {
        nlohmann::json one;
        one["code"] = code;
        one["name"] = name;
        one["chosen"] = code == language;
        out["languages"].push_back(std::move(one));
    }
    out["catalog_path"] = slices::find_page_by_role(slices::page_role::shop).path;
    return out;
}

http::response pages::render(
    std::string_view page, const nlohmann::json& data, const reader& who, int status) const
{
    return render_page(page, &data, who, status);
}

http::response pages::render_from(
    std::string_view page, const mustache::fields& data, const reader& who) const
{
    return render_page(page, &data, who, 200);
}

page_part pages::render_content(std::string_view page, const nlohmann::json& data, const reader& who) const
{
    auto out = render_content_from(page, &data, who);
    out.is_wide = data.contains("wide") && data["wide"].get<bool>();
    return out;
}

http::response pages::wrap_in_layout(
    const page_part& inside, const nlohmann::json& data, const reader& who, int status) const
{
    return fill_layout(inside, &data, who, status);
}

http::response pages::render_page(
    std::string_view page, mustache::value data, const reader& who, int status) const
{
    return fill_layout(render_content_from(page, data, who), data, who, status);
}

page_part pages::render_content_from(std::string_view page, mustache::value data, const reader& who) const
{
    const auto& inside =
        templates_->find_template(who.language, std::string(page) + std::string(page_ending));
    const auto frame = reader_data(who);
    const mustache::scopes scopes{&templates_->shared_data_for(who.language), data, &frame};
    page_part out;
    out.title = inside.title(scopes);
    out.body = inside.render(scopes);
    return out;
}

http::response pages::fill_layout(
    const page_part& inside, mustache::value data, const reader& who, int status) const
{
    auto frame = reader_data(who);
    frame["title"] = inside.title;
    frame["content"] = inside.body;
    frame["part_summary"] = inside.summary;
    frame["part_picture"] = inside.image;
    frame["is_unlisted"] = inside.is_unlisted;
    if (inside.is_wide)
        frame["wide"] = true;
    for (const auto& path : inside.scripts)
        frame["part_scripts"].push_back({{"script_path", path}});
    if (who.name)
        frame["main_tabs"] = main_tabs_json(templates_->tabs, texts_, who);
    const mustache::scopes scopes{&templates_->shared_data_for(who.language), data, &frame};
    auto out =
        http::response::html(status, templates_->find_template(who.language, "layout.html").render(scopes));
    out.headers.set("Content-Language", who.language);
    if (who.name)
        out.headers.set("Cache-Control", "no-store");
    else {
        out.headers.set("Cache-Control", "no-cache");
        out.headers.set("Vary", "Accept-Language, Cookie");
    }
    return out;
}

std::string pages::render_partial(std::string_view part, const nlohmann::json& data, const reader& who) const
{
    return fill_part(part, &data, who);
}

std::string pages::render_partial_from(
    std::string_view part, const mustache::fields& data, const reader& who) const
{
    return fill_part(part, &data, who);
}

std::string pages::fill_part(std::string_view part, mustache::value data, const reader& who) const
{
    nlohmann::json frame;
    frame["csrf"] = who.csrf;
    add_school_branding(frame);
    return templates_->find_template(who.language, std::string(part) + std::string(part_ending))
        .render({&templates_->shared_data_for(who.language), data, &frame});
}

http::response pages::error_page(int status, const reader& who) const
{
    // The server refuses some requests before it knows who asks. Such a page must not look like a sign-out.
    const nlohmann::json around{{"has_session", who.has_session}};
    return wrap_in_layout(error_content(status, who), around, who, status);
}

page_part pages::error_content(int status, const reader& who) const
{
    const auto page_texts = texts_for_status(status);
    auto out = message_page(
        text(who.language, page_texts.title), text(who.language, page_texts.sentence), home_path(who), who);
    out.body.insert(out.body.find('>'), std::string(error_page_marker) + std::to_string(status) + "\"");
    return out;
}

page_part pages::message_page(const std::string& heading, const std::string& sentence,
    const std::string& next_path, const reader& who) const
{
    page_part out;
    out.title = heading;
    const auto add = [&](std::string_view before, std::string_view label) {
        out.body += before;
        append_html(out.body, label);
    };
    add("<section class=\"narrow entrance\">\n<h1>", heading);
    add("</h1>\n<p>", sentence);
    add("</p>\n<p><a class=\"button\" href=\"", next_path);
    add("\">", text(who.language, button_label_for(next_path)));
    out.body += "</a></p>\n</section>\n";
    return out;
}

const std::string& pages::asset_path(std::string_view name) const
{
    const auto found = asset_paths_.find(name);
    if (found == asset_paths_.end())
        throw std::logic_error("unknown asset " + std::string(name));
    return found->second;
}

std::optional<http::response> pages::find_asset(const std::string& hashed_name) const
{
    const auto found = asset_content_.find(hashed_name);
    if (found == asset_content_.end())
        return std::nullopt;
    auto out =
        http::response::text(200, std::string(found->second), std::string(type_of_asset(found->first)));
    out.headers.set("Cache-Control", "public, max-age=31536000, immutable");
    if (hashed_name.ends_with("service_worker.js")) // its scope is some pages, not /assets/
        out.headers.set("Service-Worker-Allowed", "/");
    return out;
}

} // namespace coursegate::site
