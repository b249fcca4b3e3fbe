#include "handlers/student/watch_progress.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/heartbeat_batcher.hpp"
#include "handlers/middleware/student_services.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/form.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr std::int64_t max_video_seconds = 24 * 3600;

player_heartbeat parse_heartbeat(const http::request& request)
{
    auto submitted = form::parse(request.body);
    const auto seconds = [&](const char* field) {
        return static_cast<int>(validate_number(submitted.text(field), field, 0, max_video_seconds));
    };
    player_heartbeat out;
    out.played = seconds("played");
    out.position = seconds("position");
    out.length = seconds("length");
    submitted.reject_unread_fields();
    return out;
}

http::response with_no_store(http::response out)
{
    out.headers.set("Cache-Control", "no-store");
    return out;
}

} // namespace

async::task<http::response> watch_progress_route(gateway& app, http::request& request)
{
    if (request.path.starts_with("/app/") && !app.urls.has_mini_app)
        co_return with_no_store(http::response::text(404, ""));
    const auto report = std::make_shared<heartbeat_report>();
    try {
        report->id_hash = base::sha256(request.path_parameters.at("secret_id"));
        report->beat = parse_heartbeat(request);
        co_await app.students.heartbeats.record(report);
    }
    catch (const request_error&) { // none of our pages sends such a form
        co_return with_no_store(http::response::text(422, ""));
    }
    catch (const base::dependency_down&) {
        request.log.warning("the database is not available");
        co_return with_no_store(http::response::text(503, ""));
    }
    co_return with_no_store(report->is_known
                                ? http::response::json(200, nlohmann::json{{"go_on_at", report->resume_at}})
                                : http::response::text(404, ""));
}

} // namespace coursegate::web_gateway
