#include "handlers/catalog/transfer_offer.hpp"

#include "handlers/catalog/course_settings_page.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/lifecycle/transfers.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/slices/slices.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

std::optional<base::uuid> offering_author(const visitor& viewer)
{
    return rights_of(viewer, right::owner).changes_all ? std::nullopt : std::optional(viewer.user_id);
}

std::string acceptance_url(const gateway& app, std::int64_t course_id)
{
    return app.urls.site + "/course-transfers/" + std::to_string(course_id);
}

nlohmann::json transfer_json(db::transaction& tx, const gateway& app, std::int64_t course_id)
{
    require_course(tx, course_id, "course_id");
    nlohmann::json out{{"offer", nullptr}};
    if (const auto offer = find_transfer(tx, course_id))
        out["offer"] = {{"email", offer->email}, {"expires_at", base::to_iso8601(offer->expires_at)},
            {"link", acceptance_url(app, course_id)}};
    return out;
}

} // namespace

nlohmann::json transfer_card_json(
    db::transaction& tx, const gateway& app, const visitor& viewer, std::int64_t course_id)
{
    const page_translator tr(app.pages, viewer);
    const auto obstacle = transfer_obstacle(tx, course_id, offering_author(viewer));
    nlohmann::json out{{"obstacle", obstacle.empty() ? "" : tr.text(obstacle)}};
    for (const auto& name : slices_with_obstacle(tx, course_id, obstacle))
        for (const auto& entry : slices::find(name).navigation)
            if (entry.place == slices::menu_location::sales ||
                entry.place == slices::menu_location::channels ||
                entry.place == slices::menu_location::courses)
                out["remedies"].push_back({{"path", entry.path}, {"section", tr.text(entry.title)}});
    if (const auto offer = find_transfer(tx, course_id))
        out["offer"] = {{"recipient", offer->email}, {"day", tr.format_day(offer->expires_at)},
            {"link", acceptance_url(app, course_id)}};
    return out;
}

async::task<http::response> transfer_offer_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    auto submitted = submitted_form(request);
    const bool cancels = submitted.text_or("action", "") == "cancel";
    const auto email = submitted.text_or("email", "");
    submitted.reject_unread_fields();
    if (!cancels)
        require_fresh_sign_in(viewer);
    const auto by = viewer.as_actor(request);
    auto error_text =
        co_await catch_form_error_text(app.pages, viewer, app.db.transact([&](db::transaction& tx) {
            if (cancels)
                cancel_transfer(tx, by, id);
            else
                offer_transfer(tx, by, id, offering_author(viewer), validate_email(email, "email"));
        }));
    if (error_text.empty())
        co_return http::response::redirect(course_settings_path(id) + "#transfer");
    co_return co_await render_course_settings(app, viewer, id, std::move(error_text));
}

async::task<http::response> transfer_route(gateway& app, api_call& call)
{
    const auto id = path_id(call.request, "course_id");
    query_reader(call.request).reject_unread_fields();
    const auto out =
        co_await app.db.snapshot([&](db::transaction& tx) { return transfer_json(tx, app, id); });
    co_return http::response::json(200, out);
}

async::task<http::response> change_transfer_route(gateway& app, api_call& call)
{
    const auto id = path_id(call.request, "course_id");
    body_reader body(call.request);
    const auto email = call.request.method == "PUT" ? validate_email(body.text("email"), "email") : "";
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        if (email.empty())
            cancel_transfer(tx, call.by, id);
        else
            offer_transfer(tx, call.by, id, std::nullopt, email);
        return json_response(200, transfer_json(tx, app, id));
    });
}

} // namespace coursegate::web_gateway
