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

json time_or_null(std::optional<base::time_point> time)
{
    return time ? json(base::to_iso8601(*time)) : json(nullptr);
}

std::optional<std::int64_t> query_number(const http::request& request, const std::string& name)
{
    const auto text = request.query.get(name);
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

std::vector<http::route> control_routes(world& state, const std::vector<control_route>& all)
{
    std::vector<http::route> out;
    for (const auto& item : all)
        out.push_back({item.method, std::string("/control/") + item.path,
            [&state, call = item.call](http::request& request) -> async::task<http::response> {
                co_return with_error_handling([&] { return call(state, request); });
            }});
    return out;
}

classroom& require_classroom(world& state, std::optional<std::int64_t> course)
{
    auto* const out = state.find_course(course.value_or(world::sample_course));
    if (out == nullptr)
        throw not_found_error("course", "no such course: " + std::to_string(*course));
    return *out;
}

classroom& require_classroom(world& state, fields& body)
{
    return require_classroom(state, body.integer("course", 1, any_id));
}

classroom& require_classroom(world& state, const http::request& request)
{
    return require_classroom(state, query_number(request, "course"));
}

project& project_of(const world& state, const classroom& classroom)
{
    return *state.find_project(classroom.project_key);
}

std::optional<base::time_point> read_timestamp(fields& body, const std::string& name)
{
    const auto text = body.text(name);
    if (!text)
        return std::nullopt;
    const auto parsed = base::parse_iso8601(*text);
    if (!parsed)
        throw bad_field(name, "must be a timestamp such as 2026-01-02T03:04:05Z");
    return *parsed;
}

void throw_field_error(const std::string& field, const base::error& error)
{
    const auto message = error.code.message() + (error.detail.empty() ? "" : ": " + error.detail);
    if (error.code == grade_errc::nothing_to_pass || error.code == grade_errc::cannot_submit ||
        error.code == world_errc::taken)
        throw conflict_error(field, message);
    throw not_found_error(field, message);
}

json json_of(const pass_record& pass)
{
    return json{{"user", pass.user}, {"lesson", pass.lesson}, {"at", base::to_iso8601(pass.passed_at)},
        {"visible_at", base::to_iso8601(pass.visible_at)}, {"served_at", time_or_null(pass.served_at)}};
}

} // namespace coursegate::sandbox
