#include "handlers/student/posters_and_covers.hpp"

#include "domain/student/playback_access.hpp"
#include "handlers/middleware/poster_signature.hpp"
#include "handlers/middleware/student_services.hpp"
#include "storage/student/posters.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::string_view posters_prefix = "/posters/";
constexpr std::size_t uuid_size = 36;

http::response image_not_found()
{
    auto out = http::response::text(404, "");
    out.headers.set("Cache-Control", "no-store"); // the lesson may open in a minute
    return out;
}

http::response jpeg_response(std::string jpeg, const char* cache_scope)
{
    auto out = http::response::text(200, std::move(jpeg), "image/jpeg");
    out.headers.set("Cache-Control", std::string(cache_scope) + ", max-age=31536000, immutable");
    return out;
}

bool is_poster_unlocked(const student_snapshot& snapshot, const std::string& poster)
{
    bool out = false;
    for (const auto& c : snapshot.courses)
        for_each_lesson(snapshot, c, [&](const visible_lesson& lesson) {
            for (const auto& m : lesson.trail.media)
                out = out || (m.poster == poster && watchable_part(lesson.trail, m.part) != nullptr);
        });
    return out;
}

async::task<http::response> serve_poster(
    gateway& app, const http::request& request, base::uuid user_id, staff_rights rights)
{
    const auto id = base::parse_uuid(request.path_parameters.at("poster_id"));
    if (!id)
        co_return image_not_found();
    auto found = co_await app.db.read_once([&](db::transaction& tx) { return find_poster(tx, *id); });
    if (!found)
        co_return image_not_found();
    if (!rights.can_view(found->course_id)) {
        const auto view = co_await app.students.course_reads.load(user_id);
        if (!is_poster_unlocked(view, std::string(posters_prefix) + base::to_string(*id)))
            co_return image_not_found();
    }
    co_return jpeg_response(std::move(found->jpeg), "private");
}

} // namespace

async::task<http::response> poster_route(gateway& app, http::request& request)
{
    const auto viewer = co_await find_viewer(app, request);
    if (!viewer)
        co_return image_not_found();
    co_return co_await serve_poster(app, request, viewer->user_id, rights_of(*viewer, right::member));
}

async::task<http::response> app_poster_route(gateway& app, http::request& request)
{
    const auto user_id = user_of_poster_url(app, request);
    if (!user_id)
        co_return image_not_found();
    co_return co_await serve_poster(app, request, *user_id, {});
}

std::string sign_poster_urls(const gateway& app, const base::uuid& user_id, std::string html)
{
    const auto url_start = "\"" + std::string(posters_prefix);
    const auto user = base::to_string(user_id);
    for (auto position = html.find(url_start); position != std::string::npos;
        position = html.find(url_start, position + 1))
    {
        const auto id = html.substr(position + url_start.size(), uuid_size);
        html.insert(
            position + url_start.size() + id.size(), "/" + user + "/" + poster_signature(app, id, user));
        html.insert(position + 1, "/app");
    }
    return html;
}

async::task<http::response> cover_route(gateway& app, http::request& request)
{
    const auto id = base::parse_uuid(request.path_parameters.at("cover_id"));
    if (!id)
        co_return image_not_found();
    auto found = co_await app.db.snapshot([&](db::transaction& tx) { return find_cover(tx, *id); });
    co_return found ? jpeg_response(std::move(found->jpeg), "public") : image_not_found();
}

} // namespace coursegate::web_gateway
