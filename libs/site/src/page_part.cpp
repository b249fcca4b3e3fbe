#include "coursegate/site/page_part.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::site {

http::response to_response(const page_part& part, int status)
{
    nlohmann::json all;
    all["title"] = part.title;
    all["body"] = part.body;
    if (part.is_wide)
        all["wide"] = true;
    if (!part.scripts.empty())
        all["scripts"] = part.scripts;
    if (!part.summary.empty())
        all["summary"] = part.summary;
    if (!part.image.empty())
        all["picture"] = part.image;
    if (part.is_unlisted)
        all["unlisted"] = true;
    auto out = http::response::json(status, all);
    out.headers.set("Content-Type", std::string(part_type));
    return out;
}

std::optional<page_part> parse_page_part(std::string_view json)
{
    try {
        const auto all = nlohmann::json::parse(json);
        page_part out;
        out.title = all.at("title").get<std::string>();
        out.body = all.at("body").get<std::string>();
        out.is_wide = all.value("wide", false);
        out.scripts = all.value("scripts", std::vector<std::string>());
        out.summary = all.value("summary", "");
        out.image = all.value("picture", "");
        out.is_unlisted = all.value("unlisted", false);
        return out;
    }
    catch (const nlohmann::json::exception&) {
        return std::nullopt;
    }
}

} // namespace coursegate::site
