#include "handlers/student/free_lesson.hpp"

#include "handlers/middleware/tracking_source.hpp"
#include "storage/catalog/free_lessons.hpp"
#include "storage/student/posters.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/site/markdown.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/slices/page_roles.hpp"

#include <nlohmann/json.hpp>

#include <charconv>

namespace coursegate::web_gateway {
namespace {

// Returns 0 if the path parameter is not a number. No row has that ID, so the request ends in a 404.
std::int64_t path_id_or_zero(const http::request& request, const char* name)
{
    const auto& text = request.path_parameters.at(name);
    std::int64_t out = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
    return error == std::errc() && end == text.data() + text.size() ? out : 0;
}

std::vector<free_video> requested_free_videos(db::transaction& tx, const http::request& request)
{
    return free_videos_of(tx, path_id_or_zero(request, "course_id"), path_id_or_zero(request, "lesson_id"));
}

// Where a visitor gets the rest of the course: in the shop, or on Stepik if this site has none.
std::string full_course_link(const free_video& video, const http::request& request)
{
    if (!video.offer.empty())
        return with_tracking_source(video.offer, request);
    const auto course_id = path_id_or_zero(request, "course_id");
    const auto shop = slices::find_page_by_role(slices::page_role::shop).path;
    return shop.empty() ? courses::stepik_course_link(course_id)
                        : with_tracking_source(shop + "?course=" + std::to_string(course_id), request);
}

} // namespace

async::task<http::response> free_lesson_page(gateway& app, http::request& request)
{
    const auto viewer = co_await find_viewer(app, request);
    const auto page_reader = viewer ? reader_of(*viewer) : reader_of(request);
    const auto videos =
        co_await app.db.read_once([&](db::transaction& tx) { return requested_free_videos(tx, request); });
    if (videos.empty())
        co_return app.pages.error_page(404, page_reader);
    const page_translator tr(app.pages, page_reader);
    nlohmann::json data;
    data["course_title"] = videos.front().course_title;
    data["lesson_title"] = videos.front().lesson_title;
    data["description_html"] = markdown_to_html(videos.front().description, 2);
    data["offer"] = full_course_link(videos.front(), request);
    data["here"] = with_tracking_source(request.path, request);
    data["several"] = videos.size() > 1;
    for (const auto& video : videos) {
        const auto unnamed = videos.size() > 1
                                 ? tr.text(msg("Part {number}"), {{"number", std::to_string(video.part)}})
                                 : video.lesson_title;
        const auto title = video.title.empty() ? unnamed : video.title;
        auto frame = app.urls.player_frame_json(app.urls.player_url(video.boom_media, video.hash), title);
        frame["autoplay"] = &video == &videos.front();
        data["parts"].push_back({{"part_title", title}, {"frame", frame}});
    }
    auto out = app.pages.render("free_lesson", data, page_reader);
    app.urls.allow_player(out);
    co_return out;
}

async::task<http::response> free_poster_route(gateway& app, http::request& request)
{
    auto found = co_await app.db.snapshot([&](db::transaction& tx) -> std::optional<stored_image> {
        const auto videos = requested_free_videos(tx, request);
        if (videos.empty() || !videos.front().poster_id)
            return std::nullopt;
        return find_poster(tx, *videos.front().poster_id);
    });
    auto out = found ? http::response::text(200, std::move(found->jpeg), "image/jpeg")
                     : http::response::text(404, "");
    out.headers.set("Cache-Control", found ? "public, max-age=3600" : "no-store");
    co_return out;
}

} // namespace coursegate::web_gateway
