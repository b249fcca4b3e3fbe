// Subscriptions and videos at Boomstream.
#include "handlers/control/request_helpers.hpp"
#include "handlers/control/routes.hpp"

#include <algorithm>
#include <cctype>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

BOOST_DEFINE_ENUM_CLASS(video_state, ready, processing, deleted)

namespace {

http::response show_subscriptions(world& w, const http::request& r)
{
    const auto& c = require_classroom(w, r);
    const auto& p = project_of(w, c);
    auto all = json::array();
    for (const auto& s : p.subscriptions()) {
        const auto live = std::ranges::count(s.buyers, true, &buyer::live);
        all.push_back(json{{"subscription", s.code}, {"name", s.name},
            {"kind", s.kind == subscription_kind::group ? "group" : "single"}, {"media", s.media},
            {"buyers", live}});
    }
    auto lessons = json::array();
    for (const auto& s : c.course.sections())
        for (const auto& l : s.lessons)
            lessons.push_back(json{{"lesson", l.id}, {"title", l.title}, {"media", w.media_code(p, l.id)},
                {"subscription", w.lesson_subscription_code(p, l.id)}});
    return control_response(
        json{{"group", w.group_subscription_code(p)}, {"lessons", lessons}, {"subscriptions", all}});
}

http::response add_subscription(world& w, const http::request& r)
{
    fields f(r.body);
    auto& p = project_of(w, require_classroom(w, f));
    subscription s;
    s.code = f.required_text("code");
    const bool fits = s.code.size() == 8 &&
                      std::ranges::all_of(s.code, [](unsigned char ch) { return std::isalnum(ch) != 0; });
    if (!fits)
        throw bad_field("code", "must be 8 characters [A-Za-z0-9]");
    s.name = f.text("name").value_or(s.code);
    const auto kind = f.one_of("kind", {"group", "single"}).value_or("group");
    s.kind = kind == "group" ? subscription_kind::group : subscription_kind::single;
    s.media = f.texts("media");
    if (const auto activation = f.integer("activation", 0, 1'000'000))
        s.activation = static_cast<int>(*activation);
    if (const auto period = f.integer("period", 1, 100'000))
        s.period_days = static_cast<int>(*period);
    f.reject_unknown();
    for (const auto& media : s.media)
        if (p.find_media(media) == nullptr)
            throw not_found_error("media", "no such video: " + media);
    s.created_at = w.now();
    const json out{{"subscription", s.code}, {"kind", kind}, {"media", s.media}};
    p.add_subscription(std::move(s));
    return control_response(out, 201);
}

http::response set_video(world& w, const http::request& r)
{
    fields f(r.body);
    auto& p = project_of(w, require_classroom(w, f));
    const auto state = f.required_choice<video_state>("state");
    f.reject_unknown();
    const auto& code = r.path_parameters.at("code");
    const auto* const known = p.find_media(code);
    auto video = known != nullptr ? *known : media_item{.code = code, .title = code, .created_at = w.now()};
    video.is_processed = state == video_state::ready;
    if (state == video_state::deleted)
        p.remove_media(code);
    else
        p.add_media(std::move(video));
    return control_response(json{{"media", code}, {"state", base::name_of(state)}});
}

http::response rotate_key(world& w, const http::request& r)
{
    fields f(r.body);
    auto& p = project_of(w, require_classroom(w, f));
    const auto key = f.required_text("boomstream_api_key");
    f.reject_unknown();
    if (w.find_project(key) != nullptr)
        throw bad_field("boomstream_api_key", "is the key of a project already");
    w.rotate_project_key(p, key);
    return control_response(json{{"boomstream_api_key", key}});
}

} // namespace

std::vector<http::route> subscription_routes(world& w)
{
    static const std::vector<control_route> all{
        {"GET", "subscriptions", show_subscriptions},
        {"POST", "subscriptions", add_subscription},
        {"POST", "project/rotate-key", rotate_key},
        {"PUT", "videos/{code}", set_video},
    };
    return control_routes(w, all);
}

} // namespace coursegate::sandbox
