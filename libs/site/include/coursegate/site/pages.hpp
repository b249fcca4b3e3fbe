// The site as a reader sees it: templates filled with data, in the reader's language. Templates are Mustache
// (pages/templates), which escapes whatever is put into them; their texts come from the catalogue.
//
// In a template, {{#t}}Hello, {name}{{/t}} is a translatable text with a placeholder that the data fills, and the
// first line {{! title: … }} is the page's title, a text too. {{> lesson}} includes lesson.part.html.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/site/files.hpp"
#include "coursegate/site/mustache.hpp"
#include "coursegate/site/page_part.hpp"
#include "coursegate/texts/localizer.hpp"

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::site {

using namespace texts; // pages use the catalogue's texts

// The reader of a page.
struct reader : user_locale
{
    std::optional<std::string> name; // set only for a signed-in reader
    std::string csrf;                // for the hidden field of every form
    bool has_session = false;        // an unidentified visitor whose session cookie has not been checked
    bool is_staff = false;           // the navigation shows a link to /admin
    std::string path{};              // as in `visitor`
};

// The language chosen on our pages (cookie `lang`), else the browser's. Empty if neither is one of ours.
std::string language_of(const http::request& request);
// An anonymous reader with the language from language_of(), else ru.
reader reader_of(const http::request& request);

// Where a page that went wrong sends this reader: "/dashboard" or "/".
std::string home_path(const reader& viewer);

// The attribute by which web-gateway recognizes error_content(), also when another daemon rendered it.
inline constexpr std::string_view error_page_marker = " data-problem=\"";

// Loaded once at start-up and immutable afterwards, so thread safe.
class pages
{
public:
    // Throws base::bad_configuration naming the file when one is missing or broken.
    explicit pages(const files& all = built_in_files());
    ~pages();
    pages(const pages&) = delete;
    pages& operator=(const pages&) = delete;

    // Renders templates/<page>.html inside layout.html. `data` may set `here`, the local path to return to
    // after a change of language (default "/"), and `wide` with `sections` (handlers/middleware/staff_auth.hpp).
    // Throws std::logic_error when there is no such page.
    http::response render(
        std::string_view page, const nlohmann::json& data, const reader& viewer, int status = 200) const;

    // render_content() renders a page without layout.html, for a daemon behind web-gateway. wrap_in_layout() puts
    // such a part into the layout, for web-gateway; its `data` is as for render().
    page_part render_content(std::string_view page, const nlohmann::json& data, const reader& viewer) const;
    http::response wrap_in_layout(
        const page_part& content, const nlohmann::json& data, const reader& viewer, int status = 200) const;

    // Renders templates/<part>.part.html alone, for a page that updates itself.
    std::string render_partial(std::string_view part, const nlohmann::json& data, const reader& viewer) const;

    // Like render() and render_partial(), but filled from C++ objects instead of JSON.
    http::response render_from(
        std::string_view page, const mustache::fields& data, const reader& viewer) const;
    std::string render_partial_from(
        std::string_view part, const mustache::fields& data, const reader& viewer) const;

    // An error page in the reader's language: 400, 403, 404, 405, 413, 422, 429, 503, and 500 for everything
    // else.
    http::response error_page(int status, const reader& viewer) const;
    page_part error_content(int status, const reader& viewer) const;

    // A page with a heading, a sentence and a button that leads to `next_path`, all in the reader's language. The
    // button names the page that it leads to.
    page_part message_page(const std::string& heading, const std::string& sentence,
        const std::string& next_path, const reader& viewer) const;

    // The catalogue of the pages' texts.
    const catalogue& translations() const { return texts_; }
    // A text from the catalogue. The second overload picks the plural form for `count` and fills in {n}.
    std::string text(std::string_view language, std::string_view msgid, const values& args = {}) const
    {
        return texts_.text(language, msgid, args);
    }
    std::string text(std::string_view language, std::string_view singular, std::string_view plural,
        std::int64_t count, const values& args = {}) const
    {
        return texts_.text(language, singular, plural, count, args);
    }

    // Times as a texts::localizer formats them.
    std::string format_time(base::time_point time, base::time_point now, const reader& viewer) const
    {
        return localizer(texts_, viewer, now).format_time(time);
    }
    std::string format_day(base::time_point time, const reader& viewer) const
    {
        return localizer(texts_, viewer).format_day(time);
    }
    std::string time_ago(base::time_point time, base::time_point now, const reader& viewer) const
    {
        return localizer(texts_, viewer, now).time_ago(time);
    }

    // "/assets/<hash>.site.css": the name changes with the content, so it may be cached forever.
    const std::string& asset_path(std::string_view name) const;
    std::optional<http::response> find_asset(const std::string& hashed_name) const;

private:
    struct templates;
    http::response render_page(
        std::string_view page, mustache::value data, const reader& viewer, int status) const;
    page_part render_content_from(std::string_view page, mustache::value data, const reader& viewer) const;
    http::response fill_layout(
        const page_part& content, mustache::value data, const reader& viewer, int status) const;
    std::string fill_part(std::string_view part, mustache::value data, const reader& viewer) const;
    nlohmann::json common_data(std::string_view language) const;

    catalogue texts_;
    std::unique_ptr<templates> templates_;
    std::map<std::string, std::string, std::less<>> asset_paths_; // site.css -> /assets/<hash>.site.css
    std::map<std::string, std::string_view, std::less<>> asset_content_; // <hash>.site.css -> the file
};

} // namespace coursegate::site
