#include "handlers/control/request_helpers.hpp"

#include "domain/string_helpers.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

http::response control_response(const json& body, int status)
{
    auto out = http::response::text(
        status, body.dump(-1, ' ', false, json::error_handler_t::replace), "application/json; charset=utf-8");
    out.headers.set("Cache-Control", "no-store");
    return out;
}

json time_or_null(std::optional<base::time_point> t)
{
    return t ? json(base::to_iso8601(*t)) : json(nullptr);
}

std::optional<std::int64_t> query_number(const http::request& r, const std::string& name)
{
    const auto text = r.query.get(name);
    if (!text || text->empty())
        return std::nullopt;
    const auto value = to_integer(*text);
    if (!value || *value < 0)
        throw bad_field(name, "must be an integer");
    return value;
}

http::response with_error_handling(const std::function<http::response()>& call)
try {
    return call();
}
catch (const not_found_error& e) {
    return http::response::error(404, "not_found", e.what(), e.field());
}
catch (const conflict_error& e) {
    return http::response::error(409, "conflict", e.what(), e.field());
}
catch (const bad_field& e) {
    return http::response::error(400, "bad_request", e.what(), e.field());
}

std::vector<http::route> control_routes(world& w, const std::vector<control_route>& all)
{
    std::vector<http::route> out;
    for (const auto& one : all)
        out.push_back({one.method, std::string("/control/") + one.path,
            [&w, call = one.call](http::request& r) -> async::task<http::response> {
                co_return with_error_handling([&] { return call(w, r); });
            }});
    return out;
}

classroom& require_classroom(world& w, std::optional<std::int64_t> course)
{
    auto* const out = w.find_course(course.value_or(world::sample_course));
    if (out == nullptr)
        throw not_found_error("course", "no such course: " + std::to_string(*course));
    return *out;
}

classroom& require_classroom(world& w, fields& f)
{
    return require_classroom(w, f.integer("course", 1, any_id));
}

classroom& require_classroom(world& w, const http::request& r)
{
    return require_classroom(w, query_number(r, "course"));
}

project& project_of(const world& w, const classroom& c)
{
    return *w.find_project(c.project_key);
}

std::optional<base::time_point> read_timestamp(fields& f, const std::string& name)
{
    const auto text = f.text(name);
    if (!text)
        return std::nullopt;
    const auto parsed = base::parse_iso8601(*text);
    if (!parsed)
        throw bad_field(name, "must be a timestamp such as 2026-01-02T03:04:05Z");
    return *parsed;
}

void throw_field_error(const std::string& field, const base::error& e)
{
    const auto message = e.code.message() + (e.detail.empty() ? "" : ": " + e.detail);
    if (e.code == grade_errc::nothing_to_pass || e.code == grade_errc::cannot_submit ||
        e.code == world_errc::taken)
        throw conflict_error(field, message);
    throw not_found_error(field, message);
}

json json_of(const pass_record& p)
{
    return json{{"user", p.user}, {"lesson", p.lesson}, {"at", base::to_iso8601(p.passed_at)},
        {"visible_at", base::to_iso8601(p.visible_at)}, {"served_at", time_or_null(p.served_at)}};
}

} // namespace coursegate::sandbox
