// Subscriptions and videos at Boomstream.
#include "handlers/control/request_helpers.hpp"
#include "handlers/control/routes.hpp"

#include <algorithm>
#include <cctype>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

BOOST_DEFINE_ENUM_CLASS(video_state, ready, processing, deleted)

namespace {

http::response show_subscriptions(world& state, const http::request& request)
{
    const auto& classroom = require_classroom(state, request);
    const auto& project = project_of(state, classroom);
    auto all = json::array();
    for (const auto& subscription : project.subscriptions()) {
        const auto live = std::ranges::count(subscription.buyers, true, &buyer::live);
        all.push_back(json{{"subscription", subscription.code}, {"name", subscription.name},
            {"kind", subscription.kind == subscription_kind::group ? "group" : "single"},
            {"media", subscription.media}, {"buyers", live}});
    }
    auto lessons = json::array();
    for (const auto& s : classroom.course.sections())
        for (const auto& lesson : s.lessons)
            lessons.push_back(json{{"lesson", lesson.id}, {"title", lesson.title},
                {"media", state.media_code(project, lesson.id)},
                {"subscription", state.lesson_subscription_code(project, lesson.id)}});
    return control_response(json{
        {"group", state.group_subscription_code(project)}, {"lessons", lessons}, {"subscriptions", all}});
}

http::response add_subscription(world& state, const http::request& request)
{
    fields body(request.body);
    auto& project = project_of(state, require_classroom(state, body));
    subscription subscription;
    subscription.code = body.required_text("code");
    const bool is_valid_code =
        subscription.code.size() == 8 &&
        std::ranges::all_of(subscription.code, [](unsigned char ch) { return std::isalnum(ch) != 0; });
    if (!is_valid_code)
        throw bad_field("code", "must be 8 characters [A-Za-z0-9]");
    subscription.name = body.text("name").value_or(subscription.code);
    subscription.kind = body.choice<subscription_kind>("kind").value_or(subscription_kind::group);
    subscription.media = body.texts("media");
    if (const auto activation = body.integer("activation", 0, 1'000'000))
        subscription.activation = static_cast<int>(*activation);
    if (const auto period = body.integer("period", 1, 100'000))
        subscription.period_days = static_cast<int>(*period);
    body.reject_unknown();
    for (const auto& media : subscription.media)
        if (project.find_media(media) == nullptr)
            throw not_found_error("media", "no such video: " + media);
    subscription.created_at = state.now();
    const json out{{"subscription", subscription.code}, {"kind", base::name_of(subscription.kind)},
        {"media", subscription.media}};
    project.add_subscription(std::move(subscription));
    return control_response(out, 201);
}

http::response set_video(world& state, const http::request& request)
{
    fields body(request.body);
    auto& project = project_of(state, require_classroom(state, body));
    const auto new_state = body.required_choice<video_state>("state");
    body.reject_unknown();
    const auto& code = request.path_parameters.at("code");
    const auto* const existing = project.find_media(code);
    auto video =
        existing != nullptr ? *existing : media_item{.code = code, .title = code, .created_at = state.now()};
    video.is_processed = new_state == video_state::ready;
    if (new_state == video_state::deleted)
        project.remove_media(code);
    else
        project.add_media(std::move(video));
    return control_response(json{{"media", code}, {"state", base::name_of(new_state)}});
}

http::response rotate_key(world& state, const http::request& request)
{
    fields body(request.body);
    auto& project = project_of(state, require_classroom(state, body));
    const auto key = body.required_text("boomstream_api_key");
    body.reject_unknown();
    if (state.find_project(key) != nullptr)
        throw bad_field("boomstream_api_key", "is the key of a project already");
    state.rotate_project_key(project, key);
    return control_response(json{{"boomstream_api_key", key}});
}

} // namespace

std::vector<http::route> subscription_routes(world& state)
{
    static const std::vector<control_route> all{
        {"GET", "subscriptions", show_subscriptions},
        {"POST", "subscriptions", add_subscription},
        {"POST", "project/rotate-key", rotate_key},
        {"PUT", "videos/{code}", set_video},
    };
    return control_routes(state, all);
}

} // namespace coursegate::sandbox
