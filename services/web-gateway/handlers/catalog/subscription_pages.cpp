#include "handlers/catalog/subscription_pages.hpp"

#include "handlers/catalog/access_loss_confirmation.hpp"
#include "handlers/catalog/course_settings_page.hpp"
#include "handlers/catalog/credential_checks.hpp"
#include "handlers/catalog/media_view.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/catalog/media.hpp"
#include "storage/catalog/video_holders.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

struct change_request
{
    std::int64_t course_id = 0;
    std::string code;
    bool is_confirmed = false;
    subscription_view reported{}; // by Boomstream
};

request_error unsuitable_subscription_error(std::string_view text)
{
    return invalid("subscription_code", input::error_message{std::string(text), {}});
}

std::string path_of_subscription(std::int64_t course_id)
{
    return course_settings_path(course_id) + "#subscription";
}

// "Loops (HOP3CJoH)"
std::string video_label(const media_catalog& media, const media_part& video)
{
    const auto found = std::ranges::find(media.structure, video.lesson_id, &lesson::id);
    return found == media.structure.end() ? video.boom_media : found->name() + " (" + video.boom_media + ")";
}

subscription_change plan_change(
    const media_catalog& media, const std::string& code, const subscription_view& reported)
{
    std::optional<std::set<std::string>> listed;
    if (reported.videos) {
        listed.emplace();
        for (const auto& video : *reported.videos)
            listed->insert(video.code);
    }
    return plan_subscription_change(media, code, reported.kind, listed);
}

// Forgets the types of subscriptions that were deleted in Boomstream, so that their videos move to the new one even if
// the type was single.
void forget_missing_subscriptions(media_catalog& media, const std::vector<std::string>& missing)
{
    for (const auto& code : missing)
        media.kinds.erase(code);
}

// Sets `change.reported`. Throws `request_error` if Boomstream can't be asked or has no such subscription.
async::task<media_view> look_up_subscription(gateway& app, change_request& change)
{
    auto view = co_await app.db.snapshot(
        [&](db::transaction& tx) { return read_media_view(tx, app, change.course_id); });
    forget_missing_subscriptions(view.media, view.missing_subscriptions);
    if (!view.api_key)
        throw unsuitable_subscription_error(msg("The Boomstream API key is missing"));
    change.reported = co_await app.checks.boomstream.describe_subscription(*view.api_key, change.code);
    if (change.reported.error && change.reported.error != credential_problem::boomstream_unclear)
        throw unsuitable_subscription_error(problem_message(*change.reported.error));
    co_return view;
}

// Plans again under the course's lock, because a video may have been attached since Boomstream was asked.
void change_subscription(
    db::transaction& tx, const gateway& app, const actor& by, const change_request& requested_change)
{
    lock_course(tx, requested_change.course_id);
    auto course = require_course(tx, requested_change.course_id, "course_id");
    auto media = load_media_catalog(tx, course);
    forget_missing_subscriptions(media, list_missing_subscriptions(tx, course.id));
    const auto change = plan_change(media, requested_change.code, requested_change.reported);
    if (const auto obstacle = subscription_change_error(change, course, requested_change.is_confirmed);
        !obstacle.empty())
        throw unsuitable_subscription_error(obstacle);
    // A default that the environment gives would come back at the next start.
    const auto& from_env = app.environment_course;
    if (!from_env || from_env->id != course.id || !from_env->default_subscription) {
        course_settings changed;
        changed.id = course.id;
        changed.default_subscription = std::optional(requested_change.code);
        course = put_course(tx, app.keys, by, changed, course.source).course;
    }
    apply_subscription_change(tx, by, course, change);
}

nlohmann::json change_preview(
    const page_translator& tr, const media_view& view, const change_request& requested_change)
{
    const auto change = plan_change(view.media, requested_change.code, requested_change.reported);
    const auto obstacle = subscription_change_error(change, view.course, /*is_confirmed=*/false);
    nlohmann::json out;
    out["blocked_reason"] = obstacle.empty() ? std::string() : tr.text(obstacle);
    out["is_possible"] = subscription_change_error(change, view.course, /*is_confirmed=*/true).empty();
    out["missing"] = nlohmann::json::array();
    if (change.missing && change.kind != subscription_type::group)
        for (const auto& m : *change.missing)
            out["missing"].push_back(video_label(view.media, m));
    out["has_missing"] = !out["missing"].empty();
    return out;
}

async::task<int> count_holders_of(gateway& app, std::int64_t course_id, const std::vector<media_part>& videos)
{
    std::vector<std::int64_t> lessons;
    for (const auto& video : videos)
        lessons.push_back(video.lesson_id);
    co_return co_await app.db.snapshot(
        [&](db::transaction& tx) { return count_video_holders(tx, course_id, lessons); });
}

std::string students_at_risk_text(const page_translator& tr, int students)
{
    return tr.plural(
        msg("{n} student may lose videos if this does not match the subscription in Boomstream."),
        msg("{n} students may lose videos if this does not match the subscription in Boomstream."), students);
}

} // namespace

nlohmann::json subscription_card_json(db::transaction& tx, const page_translator& tr, const course& course)
{
    const auto media = load_media_catalog(tx, course);
    const auto status = subscription_status_of(tx, course.id);
    nlohmann::json data;
    data["sentence"] = subscription_summary(tr, status);
    data["lacks_key"] = !course.has_boomstream_key;
    data["is_exposed"] = status.exposed_video_count > 0;
    data["offers_change"] = status.exposed_video_count > 0 || status.lacks_subscription() || status.is_gone;
    data["lacks_subscription"] = status.lacks_subscription();
    data["default_subscription"] = course.default_subscription.value_or("");
    data["subscription_code"] = "";
    data["subscriptions_of_unknown_kind"] = nlohmann::json::array();
    for (const auto& code : status.subscriptions_of_unknown_kind)
        data["subscriptions_of_unknown_kind"].push_back({{"code", code}});
    for (const auto& use : subscription_uses(media))
        if (use.kind && !media.created_subscriptions.contains(use.code) &&
            (use.videos > 0 || use.is_default || use.code == course.free_lessons_subscription_code))
            data["known"]["types"].push_back(
                {{"code", use.code}, {"is_" + std::string(base::name_of(*use.kind)), true}});
    return data;
}

std::string subscription_summary(const page_translator& tr, const subscription_status& status)
{
    if (status.is_gone)
        return tr.text(msg("Subscription: not found in Boomstream"));
    if (!status.subscriptions_of_unknown_kind.empty())
        return tr.text(msg("Subscription: type unknown"));
    if (status.videos_without_subscription_count > 0)
        return tr.text(status.is_pending ? msg("Subscription: being created")
                                         : msg("Subscription: not set for some videos"));
    if (status.exposed_video_count > 0)
        return tr.plural(msg("Subscription: one code unlocks {n} video"),
            msg("Subscription: one code unlocks {n} videos"), status.exposed_video_count);
    return tr.text(msg("Subscription: each new code unlocks only one lesson"));
}

async::task<std::vector<std::string>> videos_missing_from(
    gateway& app, const page_translator& tr, const course_credentials& keys)
{
    auto media = co_await app.db.snapshot([&](db::transaction& tx) {
        return load_media_catalog(tx, require_course(tx, keys.stepik.course_id, "course"));
    });
    std::erase_if(
        media.existing, [](const media_part& video) { return video.subscription_code.has_value(); });
    std::vector<std::string> out;
    if (media.existing.empty() || !keys.boomstream_api_key || !keys.subscription ||
        keys.subscription == media.default_subscription)
        co_return out;
    const auto reported =
        co_await app.checks.boomstream.describe_subscription(*keys.boomstream_api_key, *keys.subscription);
    const auto missing =
        plan_change(media, *keys.subscription, reported).missing.value_or(std::vector<media_part>());
    for (const auto& m : missing)
        out.push_back(tr.text(msg("This video is missing from the new subscription: {video}"),
            {{"video", video_label(media, m)}}));
    const int students = co_await count_holders_of(app, keys.stepik.course_id, missing);
    if (students > 0)
        out.push_back(tr.plural(msg("{n} student may lose a video if you save anyway."),
            msg("{n} students may lose a video if you save anyway."), students));
    co_return out;
}

// Boomstream is only read. The change is one transaction: a crash before COMMIT changes nothing, and after it the
// outbox has the events. Sending the form again changes nothing more.
async::task<http::response> subscription_form(gateway& app, http::request& request, const visitor& viewer)
{
    change_request change;
    change.course_id = path_id(request, "course_id");
    require_can_edit(viewer, change.course_id);
    auto submitted = submitted_form(request);
    const auto entered = submitted.text("subscription_code");
    const bool saves = submitted.text_or("step", "") == "change";
    change.is_confirmed = submitted.text_or("confirmed", "") == "on";
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    auto data = co_await course_settings_json(app, viewer, change.course_id);
    auto& card = data["subscription"];
    auto save = [&](db::transaction& tx) { change_subscription(tx, app, by, change); };
    auto work = [&]() -> async::task<void> {
        change.code = validate_subscription_code(entered, "subscription_code");
        const auto v = co_await look_up_subscription(app, change);
        card["preview"] = change_preview(page_translator(app.pages, viewer), v, change);
        const int students = co_await count_holders_of(app, change.course_id, v.media.existing);
        if (students > 0)
            card["preview"]["at_risk"] = students_at_risk_text(page_translator(app.pages, viewer), students);
        if (saves)
            co_await app.db.transact(save);
    };
    const auto error_text = co_await catch_form_error_text(app.pages, viewer, work());
    if (saves && error_text.empty())
        co_return http::response::redirect(path_of_subscription(change.course_id));
    card["subscription_code"] = entered;
    card["offers_change"] = true;
    data["form_error"] = error_text;
    const bool is_preview = !saves && !change.code.empty(); // it succeeds whatever Boomstream says
    co_return render_admin_page(
        app, viewer, "/admin/courses", "course_settings", std::move(data), is_preview ? 200 : 422);
}

// One transaction: a crash before COMMIT changes nothing. Sending the form again changes nothing more.
async::task<http::response> subscription_type_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    auto submitted = submitted_form(request);
    const auto code = validate_subscription_code(submitted.text("code"), "code");
    const auto kind = submitted.choice<subscription_type>("kind");
    const int confirmed = read_confirmed_loss(submitted);
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    course edited;
    int at_risk = 0;
    co_await app.db.transact([&](db::transaction& tx) {
        edited = require_course(tx, id, "course");
        for (const auto& use : subscription_uses(load_media_catalog(tx, edited)))
            if (use.code == code && use.kind && use.kind != kind)
                at_risk = count_video_holders(tx, id, use.lessons);
        if (at_risk <= confirmed)
            put_subscription(tx, by, edited, code, kind);
    });
    if (at_risk <= confirmed)
        co_return http::response::redirect(path_of_subscription(id));
    const page_translator tr(app.pages, viewer);
    const access_loss_question question{at_risk, tr.text(msg("Edit subscription type")),
        students_at_risk_text(tr, at_risk), tr.text(msg("Save")), path_of_subscription(id)};
    co_return confirm_access_loss(app, request, viewer, edited, submitted, question);
}

async::task<http::response> subscription_route(gateway& app, api_call& call)
{
    const auto id = path_id(call.request, "course_id");
    query_reader(call.request).reject_unread_fields();
    const auto out = co_await app.db.snapshot([&](db::transaction& tx) {
        require_course(tx, id, "course_id");
        const auto status = subscription_status_of(tx, id);
        return nlohmann::json{{"subscriptions_of_unknown_kind", status.subscriptions_of_unknown_kind},
            {"videos_without_subscription_count", status.videos_without_subscription_count},
            {"exposed_video_count", status.exposed_video_count}, {"is_pending", status.is_pending}};
    });
    co_return http::response::json(200, out);
}

async::task<http::response> change_subscription_route(gateway& app, api_call& call)
{
    change_request requested_change;
    requested_change.course_id = path_id(call.request, "course_id");
    body_reader body(call.request);
    requested_change.code = validate_subscription_code(body.text("subscription_code"), "subscription_code");
    requested_change.is_confirmed = body.optional_flag("confirmed").value_or(false);
    const bool dry_run = body.optional_flag("dry_run").value_or(false);
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();
    const auto v = co_await look_up_subscription(app, requested_change);
    const auto change = plan_change(v.media, requested_change.code, requested_change.reported);
    nlohmann::json out;
    out["kind"] = json_of(change.kind);
    out["missing_videos"] = change.missing ? nlohmann::json::array() : nlohmann::json();
    for (const auto& m : change.missing.value_or(std::vector<media_part>()))
        out["missing_videos"].push_back(json_of(m));
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        if (!dry_run)
            change_subscription(tx, app, call.by, requested_change);
        return json_response(200, out);
    });
}

} // namespace coursegate::web_gateway
