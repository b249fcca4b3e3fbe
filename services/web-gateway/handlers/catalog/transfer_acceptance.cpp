#include "handlers/catalog/transfer_acceptance.hpp"

#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/credential_checks.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "handlers/middleware/permission_labels.hpp"
#include "handlers/sign_in/choose_sign_in_method.hpp"
#include "storage/accounts/teams.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/media.hpp"
#include "storage/lifecycle/transfers.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

struct transfer_acceptance
{
    base::uuid recipient{};
    course_settings entered;
    std::optional<std::map<std::string, subscription_view>> listed{}; // set once the keys are verified
};

// `fields`: a form or a JSON body.
transfer_acceptance parse_acceptance(auto fields, const http::request& request, const base::uuid& recipient)
{
    const auto key = [&](const char* name) { return validate_key(fields.text(name), name); };
    course_settings entered;
    entered.id = path_id(request, "course_id");
    entered.stepik_client_id = key("stepik_client_id");
    entered.stepik_client_secret = base::secret(key("stepik_client_secret"));
    entered.boomstream_api_key.emplace(base::secret(key("boomstream_api_key")));
    fields.reject_unread_fields();
    return {recipient, std::move(entered)};
}

course_transfer require_transfer(db::transaction& tx, const transfer_acceptance& acceptance)
{
    auto found = find_transfer(tx, acceptance.entered.id, acceptance.recipient);
    if (!found || !acceptance.listed)
        throw request_error(
            error_kind::not_found, slug::course_not_found, "This course is not offered to you.", "course_id");
    return std::move(*found);
}

// The videos that the recipient's key must see. Those that do not play with the current key either are left out.
media_catalog load_working_videos(db::transaction& tx, std::int64_t course_id)
{
    auto out = load_media_catalog(tx, require_course(tx, course_id, "course_id"));
    std::erase_if(out.existing, [&](const media_part& video) {
        return prevents_playback(video.status) || !subscription_of(out, video);
    });
    return out;
}

// Sets `acceptance.listed`. Does nothing without an offer, so that a repeated API call gets its stored response.
async::task<void> verify_recipient_keys(gateway& app, transfer_acceptance& acceptance)
{
    const auto media = co_await app.db.snapshot([&](db::transaction& tx) {
        return find_transfer(tx, acceptance.entered.id, acceptance.recipient)
                   ? std::optional(load_working_videos(tx, acceptance.entered.id))
                   : std::nullopt;
    });
    if (!media)
        co_return;
    course_credentials keys;
    keys.stepik.course_id = acceptance.entered.id;
    keys.stepik.client_id = *acceptance.entered.stepik_client_id;
    keys.stepik.client_secret = *acceptance.entered.stepik_client_secret;
    keys.boomstream_api_key = *acceptance.entered.boomstream_api_key;
    keys.subscription = media->default_subscription;
    const auto verification = co_await verify_credentials(app.checks, keys);
    for (const auto problem : verification.problems)
        if (probe::severity_of(problem) != problem_severity::warning)
            throw validation_error("course_id", problem_message(problem));
    if (!verification.is_managed)
        throw validation_error("stepik_client_id",
            msg("Stepik could not confirm that you own this course. Create the application as the owner or "
                "an administrator of the course on Stepik."));
    std::set<std::string> codes;
    for (const auto& m : media->existing)
        codes.insert(*subscription_of(*media, m));
    acceptance.listed = co_await fetch_subscriptions(app.checks, *keys.boomstream_api_key, std::move(codes));
}

// Compares under the course's lock, because a video may have been attached since Boomstream was asked.
void accept_transfer(
    db::transaction& tx, const gateway& app, const actor& by, const transfer_acceptance& acceptance)
{
    lock_course(tx, acceptance.entered.id);
    const auto offer = require_transfer(tx, acceptance);
    const auto& lists = acceptance.listed.value();
    const auto media = load_working_videos(tx, acceptance.entered.id);
    for (const auto& video : media.existing) {
        const auto list = lists.find(*subscription_of(media, video));
        if (list == lists.end() || list->second.error)
            throw validation_error("boomstream_api_key",
                problem_message(
                    list == lists.end() ? credential_problem::boomstream_unavailable : *list->second.error));
        if (std::ranges::count(list->second.videos.value(), video.boom_media, &boomstream_video::code) == 0)
            throw validation_error("boomstream_api_key",
                msg("This key does not see the video {video}. Enter a key of the Boomstream project that has the course videos."),
                {{"video", video.boom_media}});
    }
    complete_transfer(tx, app.keys, by, offer, acceptance.recipient, acceptance.entered);
}

// The members who keep their permissions. Sales permissions are left out, because they end with the former author's
// role.
nlohmann::json remaining_team_json(
    db::transaction& tx, const page_translator& tr, std::int64_t course_id, const base::uuid& recipient)
{
    auto out = nlohmann::json::array();
    for (auto& member : list_team_members(tx, course_id, std::nullopt)) {
        std::erase_if(member.permissions, is_seller_permission);
        if (member.has_joined && member.user_id != recipient)
            out.push_back(
                {{"member", member.name}, {"address", member.email == member.name ? "" : member.email},
                    {"permissions", permissions_summary(tr, member.permissions)}});
    }
    return out;
}

async::task<http::response> render_acceptance(
    gateway& app, const visitor& viewer, std::int64_t course_id, std::string error_text)
{
    const page_translator tr(app.pages, viewer);
    const auto data = co_await app.db.snapshot([&](db::transaction& tx) {
        nlohmann::json out{{"form_error", error_text}, {"account", *tr.page_reader.name}};
        if (const auto offer = find_transfer(tx, course_id, viewer.user_id)) {
            const auto obstacle = transfer_obstacle(tx, course_id, offer->author_id);
            out["offer"] = {{"course_id", course_id},
                {"course_title", require_course(tx, course_id, "course").name()},
                {"obstacle", obstacle.empty() ? "" : tr.text(obstacle)},
                {"applications", courses::stepik_site() + "/oauth2/applications/"}};
            out["team"] = remaining_team_json(tx, tr, course_id, viewer.user_id);
            out["has_team"] = !out["team"].empty();
        }
        return out;
    });
    co_return app.pages.render("accept_transfer", data, tr.page_reader,
        !data.contains("offer") ? 404
        : error_text.empty()    ? 200
                                : 422);
}

} // namespace

async::task<http::response> transfer_acceptance_page(
    gateway& app, http::request& request, const visitor& viewer)
{
    co_return co_await render_acceptance(app, viewer, path_id(request, "course_id"), "");
}

async::task<http::response> accept_transfer_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    auto redirect = co_await redirect_if_delegated_session(app, viewer, request.path);
    if (redirect)
        co_return std::move(*redirect);
    const auto by = viewer.as_actor(request);
    auto work = [&]() -> async::task<void> {
        auto accepted = parse_acceptance(submitted_form(request), request, viewer.user_id);
        co_await verify_recipient_keys(app, accepted);
        co_await app.db.transact([&](db::transaction& tx) { accept_transfer(tx, app, by, accepted); });
    };
    auto error_text = co_await catch_form_error_text(app.pages, viewer, work());
    if (error_text.empty())
        co_return http::response::redirect(path_of_course(id) + "?done=connected");
    co_return co_await render_acceptance(app, viewer, id, std::move(error_text));
}

async::task<http::response> accept_transfer_route(gateway& app, api_call& call)
{
    auto accepted =
        parse_acceptance(body_reader(call.request), call.request, call.user_id.value_or(base::uuid{}));
    co_await verify_recipient_keys(app, accepted);
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        accept_transfer(tx, app, call.by, accepted);
        return json_response(200, json_of(require_course(tx, accepted.entered.id, "course_id")));
    });
}

} // namespace coursegate::web_gateway
