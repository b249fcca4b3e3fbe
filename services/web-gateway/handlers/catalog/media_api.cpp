#include "handlers/catalog/media_api.hpp"

#include "domain/catalog/media_table.hpp"
#include "domain/catalog/subscription_type.hpp"
#include "domain/errors.hpp"
#include "handlers/catalog/unlisted_videos.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/media.hpp"

#include "coursegate/site/etag.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_parts_per_request = 50;

// If `lesson_id` is empty, the row names its lesson.
media_part parse_media_part(body_reader& row, std::optional<std::int64_t> lesson_id)
{
    media_part out;
    out.lesson_id =
        lesson_id ? *lesson_id : validate_id(row.integer("lesson_id"), row.field_path("lesson_id"));
    out.part = static_cast<int>(validate_range(row.integer("part"), row.field_path("part"), 1, 99));
    out.boom_media = validate_media_code(row.text("boom_media"), row.field_path("boom_media"));
    if (const auto code = row.optional_text("subscription_code"))
        out.subscription_code = validate_subscription_code(*code, row.field_path("subscription_code"));
    out.title = validate_line(row.optional_text("title").value_or(""), row.field_path("title"), 200);
    row.reject_unread_fields();
    return out;
}

request_error error_at_row(const request_error& reason, const std::string& list, std::size_t index)
{
    return request_error(reason.kind(), reason.slug(), reason.message(),
        list + "[" + std::to_string(index) + "]." + reason.field());
}

nlohmann::json rows_report(const std::vector<media_part>& rows, const media_plan& plan)
{
    auto out = nlohmann::json::array();
    for (std::size_t i = 0; i < rows.size(); ++i) {
        nlohmann::json entry;
        entry["row"] = i;
        entry["lesson_id"] = rows[i].lesson_id;
        entry["part"] = rows[i].part;
        entry["outcome"] = to_string(plan.rows[i].outcome);
        if (const auto& reason = plan.rows[i].reason) {
            entry["error"] = reason->slug();
            entry["field"] = reason->field();
            entry["message"] = reason->message();
        }
        out.push_back(std::move(entry));
    }
    return out;
}

nlohmann::json outcome_counts_json(const media_plan& plan)
{
    nlohmann::json out;
    for (const auto outcome :
        {media_outcome::added, media_outcome::changed, media_outcome::unchanged, media_outcome::refused})
        out[std::string(to_string(outcome))] = std::count_if(
            plan.rows.begin(), plan.rows.end(), [&](const auto& r) { return r.outcome == outcome; });
    std::set<std::pair<std::int64_t, int>> written_parts;
    for (const auto& m : plan.to_write)
        written_parts.emplace(m.lesson_id, m.part);
    out["removed"] = std::count_if(plan.to_remove.begin(), plan.to_remove.end(),
        [&](const media_part& video) { return !written_parts.contains({video.lesson_id, video.part}); });
    out["changed_lessons"] = plan.changed_lessons;
    return out;
}

nlohmann::json media_map_json(const media_catalog& media)
{
    nlohmann::json out;
    out["rows"] = nlohmann::json::array();
    for (const auto& m : media.existing)
        out["rows"].push_back(json_of(m));
    return out;
}

struct media_rows_input
{
    std::vector<media_part> rows{};
    bool dry_run = false;
    std::optional<std::string> reason{};
};

media_rows_input parse_media_rows(const http::request& request)
{
    body_reader body(request);
    media_rows_input out;
    for (auto& row : body.objects("rows", max_media_rows))
        out.rows.push_back(parse_media_part(row, {}));
    out.dry_run = body.optional_flag("dry_run").value_or(false);
    out.reason = body.optional_reason();
    body.reject_unread_fields();
    return out;
}

// Adds new videos to their subscriptions, and returns the videos that Boomstream does not know. It adds only to
// subscriptions that we have created, because the API cannot warn its caller that all buyers of a group would get the
// video.
async::task<std::set<std::string>> prepare_videos(gateway& app, std::int64_t course_id,
    const std::vector<media_part>& rows, const std::function<bool(const media_catalog&)>& will_be_saved)
{
    const auto view = co_await app.db.snapshot([&](db::transaction& tx) {
        require_course(tx, course_id, "course_id");
        return read_media_view(tx, app, course_id);
    });
    auto unlisted = co_await find_unlisted_videos(app, view, rows);
    std::erase_if(unlisted.addable,
        [&](const auto& video) { return !view.media.created_subscriptions.contains(video.second); });
    if (!unlisted.addable.empty() && unlisted.missing.empty() && will_be_saved(view.media))
        co_await add_to_subscriptions(app, view, unlisted);
    co_return unlisted.missing;
}

async::task<http::response> put_media_rows(gateway& app, api_call& call, bool whole_course)
{
    const auto course_id = path_id(call.request, "course_id");
    auto read = [&] { return parse_media_rows(call.request); };
    const auto sent = co_await app.user_limits.parse_body(call.request, read);
    const auto& rows = sent.rows;
    const auto dry_run = sent.dry_run;
    call.by.reason = sent.reason;
    const std::function will_be_saved = [&](const media_catalog& media) {
        require_etag_match(call.request, media_map_json(media));
        return !dry_run && !plan_media_changes(media, rows, {}, whole_course).first_refused();
    };
    const auto missing = co_await prepare_videos(app, course_id, rows, will_be_saved);

    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        const auto course = require_course(tx, course_id, "course_id");
        lock_course(tx, course_id);
        require_etag_match(call.request, media_map_json(load_media_catalog(tx, course)));
        const auto plan =
            put_media(tx, call.by, course, rows, /*whole_lesson=*/{}, dry_run, whole_course, missing);
        nlohmann::json out = outcome_counts_json(plan);
        out["dry_run"] = dry_run;
        out["rows"] = rows_report(rows, plan);
        const auto refused_index = plan.first_refused();
        if (!refused_index || dry_run)
            return json_response(200, out);
        // One bad row rejects the whole change. The report lists all bad rows, so one correction is enough.
        const auto first = error_at_row(*plan.rows[*refused_index].reason, "rows", *refused_index);
        out["error"] = first.slug();
        out["field"] = first.field();
        out["message"] = first.message();
        return json_response(first.kind() == error_kind::not_found ? 404 : 409, out);
    });
}

} // namespace

async::task<http::response> media_route(gateway& app, api_call& call)
{
    const auto course_id = path_id(call.request, "course_id");
    query_reader(call.request).reject_unread_fields();
    const auto media = co_await app.db.snapshot([&](db::transaction& tx) {
        return load_media_catalog(tx, require_course(tx, course_id, "course_id"));
    });
    co_return http::response::json(200, media_map_json(media));
}

async::task<http::response> put_lesson_media_route(gateway& app, api_call& call)
{
    const auto course_id = path_id(call.request, "course_id");
    const auto lesson_id = path_id(call.request, "lesson_id");
    body_reader body(call.request);
    std::vector<media_part> parts;
    for (auto& row : body.objects("parts", max_parts_per_request))
        parts.push_back(parse_media_part(row, lesson_id));
    const bool removes_previous = body.optional_flag("remove_previous").value_or(false);
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();
    const std::function will_be_saved = [&](const media_catalog& media) {
        return !plan_media_changes(media, parts, lesson_id).first_refused();
    };
    const auto missing = co_await prepare_videos(app, course_id, parts, will_be_saved);

    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        const auto course = require_course(tx, course_id, "course_id");
        const auto plan = put_media(
            tx, call.by, course, parts, lesson_id, /*dry_run=*/false, /*whole_course=*/false, missing);
        if (const auto refused_index = plan.first_refused()) {
            const auto& reason = *plan.rows[*refused_index].reason;
            throw reason.field() == "lesson_id" ? reason : error_at_row(reason, "parts", *refused_index);
        }
        if (removes_previous)
            remove_previous_videos(tx, call.by, course_id, lesson_id);
        const auto media = load_media_catalog(tx, course);
        nlohmann::json out;
        out["course_id"] = course_id;
        out["lesson_id"] = lesson_id;
        out["changed"] = !plan.changed_lessons.empty();
        out["parts"] = nlohmann::json::array();
        std::vector<std::string> used;
        for (const auto& video : media.existing) {
            if (video.lesson_id != lesson_id)
                continue;
            out["parts"].push_back(json_of(video));
            if (const auto& code =
                    video.subscription_code ? video.subscription_code : media.default_subscription)
                used.push_back(*code);
        }
        out["subscriptions"] = nlohmann::json::array();
        for (const auto& u : subscription_uses(media))
            if (std::find(used.begin(), used.end(), u.code) != used.end())
                out["subscriptions"].push_back(json_of(u));
        return json_response(200, out);
    });
}

async::task<http::response> put_many_media_route(gateway& app, api_call& call)
{
    return put_media_rows(app, call, /*whole_course=*/false);
}

async::task<http::response> replace_media_route(gateway& app, api_call& call)
{
    return put_media_rows(app, call, /*whole_course=*/true);
}

async::task<http::response> put_subscription_route(gateway& app, api_call& call)
{
    const auto course_id = path_id(call.request, "course_id");
    const auto code = validate_subscription_code(call.request.path_parameters.at("code"), "code");
    body_reader body(call.request);
    const auto kind = body.choice<subscription_type>("kind");
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();

    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        const auto course = require_course(tx, course_id, "course_id");
        const bool is_new = put_subscription(tx, call.by, course, code, kind);
        const auto uses = subscription_uses(load_media_catalog(tx, course));
        const auto use =
            std::find_if(uses.begin(), uses.end(), [&](const auto& u) { return u.code == code; });
        return json_response(is_new ? 201 : 200, json_of(*use));
    });
}

} // namespace coursegate::web_gateway
