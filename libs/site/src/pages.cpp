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
        auto cookie = rest.substr(0, end);
        rest.remove_prefix(std::min(end + 1, rest.size()));
        cookie.remove_prefix(std::min(cookie.find_first_not_of(' '), cookie.size()));
        if (cookie.size() > name.size() && cookie.starts_with(name) && cookie[name.size()] == '=')
            return std::string(cookie.substr(name.size() + 1));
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
        return {msg("Check your input"),
            msg("The form or URL has a missing or invalid value. Go back, correct it and try again.")};
    case 403:
        return {msg("Request not allowed"),
            msg("Go back, reload the page and try again. If the problem continues, contact the course "
                "author.")};
    case 404:
        return {msg("Page not found"),
            msg("The URL may be incorrect, or the page may have been removed. If you followed a link in "
                "your course, let the author know.")};
    case 405:
        return {
            msg("This link cannot be used this way"), msg("Go to the home page and try again from there.")};
    case 413:
        return {msg("File or text too large"),
            msg("Go back and compress the file, or send a link to it instead.")};
    case 429:
        return {msg("Too many requests"), msg("Wait a moment and try again.")};
    case 503:
        return {msg("Page temporarily unavailable"),
            msg("We are working on it. Please try again in a few seconds.")};
    default:
        return {msg("Something went wrong on our end"),
            msg("The error has been logged. Please try again later.")};
    }
}

// The name of a button that leads to `path`.
std::string_view button_label_for(std::string_view path)
{
    constexpr auto names = std::to_array<std::pair<std::string_view, std::string_view>>({
        {"/dashboard", msg("Go to my courses")},
        {"/login", msg("Sign in")},
        {"/lessons", msg("Back to lesson")},
        {"/profile", msg("Go to profile")},
    });
    for (const auto& [front, name] : names)
        if (path.starts_with(front))
            return name;
    const auto role_of_target = slices::role_of_page(path);
    if (role_of_target == slices::page_role::shop || role_of_target == slices::page_role::purchases)
        return msg("Back to purchase");
    return path == "/" ? msg("Go to home page") : msg("Go back");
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
    const std::vector<student_tab>& tabs, const catalogue& translations, const reader& viewer)
{
    nlohmann::json out;
    for (const auto& tab : tabs) {
        auto& entry = out.emplace_back();
        entry["path"] = tab.path;
        entry["icon"] = tab.icon;
        entry["label"] = translations.text(viewer.language, tab.title);
        entry["current"] = viewer.path == tab.path                          ? "page"
                           : tab.sections.contains(section_of(viewer.path)) ? "true"
                                                                            : "";
    }
    return out;
}

// The data that every page may show about its reader and the school.
nlohmann::json reader_data(const reader& viewer)
{
    nlohmann::json out;
    add_school_branding(out);
    out["csrf"] = viewer.csrf;
    out["signed_in"] = viewer.name.has_value();
    out["name"] = viewer.name.value_or("");
    out["is_staff"] = viewer.is_staff;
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

std::string home_path(const reader& viewer)
{
    return viewer.name || viewer.has_session ? "/dashboard" : "/";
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
        nlohmann::json option;
        option["code"] = code;
        option["name"] = name;
        option["chosen"] = code == language;
        out["languages"].push_back(std::move(option));
    }
    out["catalog_path"] = slices::find_page_by_role(slices::page_role::shop).path;
    return out;
}

http::response pages::render(
    std::string_view page, const nlohmann::json& data, const reader& viewer, int status) const
{
    return render_page(page, &data, viewer, status);
}

http::response pages::render_from(
    std::string_view page, const mustache::fields& data, const reader& viewer) const
{
    return render_page(page, &data, viewer, 200);
}

page_part pages::render_content(std::string_view page, const nlohmann::json& data, const reader& viewer) const
{
    auto out = render_content_from(page, &data, viewer);
    out.is_wide = data.contains("wide") && data["wide"].get<bool>();
    return out;
}

http::response pages::wrap_in_layout(
    const page_part& content, const nlohmann::json& data, const reader& viewer, int status) const
{
    return fill_layout(content, &data, viewer, status);
}

http::response pages::render_page(
    std::string_view page, mustache::value data, const reader& viewer, int status) const
{
    return fill_layout(render_content_from(page, data, viewer), data, viewer, status);
}

page_part pages::render_content_from(std::string_view page, mustache::value data, const reader& viewer) const
{
    const auto& compiled =
        templates_->find_template(viewer.language, std::string(page) + std::string(page_ending));
    const auto frame = reader_data(viewer);
    const mustache::scopes scopes{&templates_->shared_data_for(viewer.language), data, &frame};
    page_part out;
    out.title = compiled.title(scopes);
    out.body = compiled.render(scopes);
    return out;
}

http::response pages::fill_layout(
    const page_part& content, mustache::value data, const reader& viewer, int status) const
{
    auto frame = reader_data(viewer);
    frame["title"] = content.title;
    frame["content"] = content.body;
    frame["part_summary"] = content.summary;
    frame["part_picture"] = content.image;
    frame["is_unlisted"] = content.is_unlisted;
    if (content.is_wide)
        frame["wide"] = true;
    for (const auto& path : content.scripts)
        frame["part_scripts"].push_back({{"script_path", path}});
    if (viewer.name)
        frame["main_tabs"] = main_tabs_json(templates_->tabs, texts_, viewer);
    const mustache::scopes scopes{&templates_->shared_data_for(viewer.language), data, &frame};
    auto out = http::response::html(
        status, templates_->find_template(viewer.language, "layout.html").render(scopes));
    out.headers.set("Content-Language", viewer.language);
    if (viewer.name)
        out.headers.set("Cache-Control", "no-store");
    else {
        out.headers.set("Cache-Control", "no-cache");
        out.headers.set("Vary", "Accept-Language, Cookie");
    }
    return out;
}

std::string pages::render_partial(
    std::string_view part, const nlohmann::json& data, const reader& viewer) const
{
    return fill_part(part, &data, viewer);
}

std::string pages::render_partial_from(
    std::string_view part, const mustache::fields& data, const reader& viewer) const
{
    return fill_part(part, &data, viewer);
}

std::string pages::fill_part(std::string_view part, mustache::value data, const reader& viewer) const
{
    nlohmann::json frame;
    frame["csrf"] = viewer.csrf;
    add_school_branding(frame);
    return templates_->find_template(viewer.language, std::string(part) + std::string(part_ending))
        .render({&templates_->shared_data_for(viewer.language), data, &frame});
}

http::response pages::error_page(int status, const reader& viewer) const
{
    // The server refuses some requests before it knows who asks. Such a page must not look like a sign-out.
    const nlohmann::json layout_data{{"has_session", viewer.has_session}};
    return wrap_in_layout(error_content(status, viewer), layout_data, viewer, status);
}

page_part pages::error_content(int status, const reader& viewer) const
{
    const auto page_texts = texts_for_status(status);
    auto out = message_page(text(viewer.language, page_texts.title),
        text(viewer.language, page_texts.sentence), home_path(viewer), viewer);
    out.body.insert(out.body.find('>'), std::string(error_page_marker) + std::to_string(status) + "\"");
    return out;
}

page_part pages::message_page(const std::string& heading, const std::string& sentence,
    const std::string& next_path, const reader& viewer) const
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
    add("\">", text(viewer.language, button_label_for(next_path)));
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
