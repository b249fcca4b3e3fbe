#include "handlers/stepik/pagination.hpp"

#include "domain/string_helpers.hpp"
#include "handlers/stepik/responses.hpp"

#include <algorithm>

namespace coursegate::sandbox {

std::optional<requested_page> parse_page_params(const http::request& request, const settings& options)
{
    requested_page out;
    out.size = std::max(1, options.page_size);
    if (const auto parameter = request.query.get("page_size"); parameter && options.honour_page_size)
        if (const auto n = to_integer(*parameter); n && *n > 0)
            out.size = static_cast<int>(std::min<std::int64_t>(*n, 100));
    if (const auto parameter = request.query.get("page")) {
        const auto number = to_integer(*parameter);
        if (!number || *number < 1 || *number > 100'000'000)
            return std::nullopt;
        out.page = static_cast<int>(*number);
    }
    return out;
}

std::string list_json_prefix(const std::string& name, int page, bool has_next, bool has_previous)
{
    std::string out = "{\"meta\":{\"page\":";
    append_integer(out, page);
    out += has_next ? ",\"has_next\":true" : ",\"has_next\":false";
    out += has_previous ? ",\"has_previous\":true" : ",\"has_previous\":false";
    out += "},\"" + name + "\":[";
    return out;
}

http::response paginated_response(const http::request& request, const settings& options,
    const std::string& name, const std::vector<std::int64_t>& all, const object_printer& print,
    const std::string& side_loaded)
{
    const auto requested = parse_page_params(request, options);
    if (!requested)
        return detail_response(404, "Invalid page.");
    const bool by_ids = !requested_ids(request).empty();
    const auto size =
        by_ids ? std::max<std::size_t>(all.size(), 1) : static_cast<std::size_t>(requested->size);
    const auto first = (static_cast<std::size_t>(requested->page) - 1) * size;
    const auto last = std::min(first + size, all.size());
    if (requested->page > 1 && first >= all.size() && options.strict_pages)
        return detail_response(404, "Invalid page.");
    auto body =
        list_json_prefix(name, requested->page, first < all.size() && last < all.size(), requested->page > 1);
    bool is_first = true;
    for (auto i = first; i < last; ++i) {
        const auto item = print(all[i]);
        if (!item)
            continue;
        if (!is_first)
            body += ',';
        is_first = false;
        body += item->dump();
    }
    body += "]" + side_loaded + "}";
    return json_response(200, std::move(body));
}

std::vector<std::string> requested_ids(const http::request& request)
{
    return request.query.get_all("ids[]");
}

std::optional<http::response> respond_by_ids(const http::request& request, const settings& options,
    const std::string& name, const object_printer& print, const std::string& side_loaded)
{
    if (const auto at = request.path_parameters.find("item"); at != request.path_parameters.end()) {
        const auto id = to_integer(at->second);
        const auto found = id ? print(*id) : std::nullopt;
        if (!found)
            return not_found();
        return paginated_response(request, options, name, {*id}, print, side_loaded);
    }
    const auto requested = requested_ids(request);
    if (requested.empty())
        return std::nullopt;
    if (requested.size() > static_cast<std::size_t>(options.max_ids)) {
        if (options.too_many_ids_status == 400)
            return detail_response(400, "Too many ids.");
        return http::response::text(options.too_many_ids_status,
            "<html>\r\n<head><title>414 Request-URI Too Large</title></head>\r\n<body>\r\n"
            "<center><h1>414 Request-URI Too Large</h1></center>\r\n<hr><center>nginx</center>\r\n"
            "</body>\r\n</html>\r\n",
            "text/html");
    }
    std::vector<std::int64_t> ids;
    for (const auto& text : requested)
        if (const auto id = to_integer(text); id && std::ranges::find(ids, *id) == ids.end() && print(*id))
            ids.push_back(*id);
    return paginated_response(request, options, name, ids, print, side_loaded);
}

std::optional<std::int64_t> query_integer(const http::request& request, const char* name)
{
    const auto text = request.query.get(name);
    return text ? to_integer(*text) : std::nullopt;
}

} // namespace coursegate::sandbox
