#include "handlers/catalog/course_archive.hpp"

#include "domain/catalog/rule_validation.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/course_settings_page.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/lifecycle/archiving.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::web_gateway {

async::task<http::response> archive_course_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    auto submitted = submitted_form(request);
    const auto action = site::validate_one_of(submitted.text("action"), "action", {"archive", "restore"});
    const bool is_archived = action == "archive";
    const auto confirmed =
        validate_number(submitted.text_or("subscriptions_ending", "0"), "subscriptions_ending", 0, INT32_MAX);
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const bool is_done = co_await app.db.transact([&](db::transaction& tx) {
        if (is_archived && count_ending_subscriptions(tx, id) > confirmed)
            return false;
        set_archived(tx, by, id, is_archived);
        return true;
    });
    if (!is_done) {
        std::string wrong(app.pages.text(viewer.language,
            texts::msg("Archiving ends paid subscriptions. Check their number, and confirm it.")));
        co_return co_await render_course_settings(app, viewer, id, std::move(wrong));
    }
    co_return http::response::redirect(course_settings_path(id) + (is_archived ? "" : "?done=restored"));
}

async::task<http::response> resume_course_form(gateway& app, http::request& request, const visitor& viewer)
{
    course_settings desired;
    desired.id = path_id(request, "course_id");
    desired.state = course_state::connected;
    require_can_edit(viewer, desired.id);
    auto f = submitted_form(request);
    site::validate_one_of(f.text("action"), "action", {"resume"});
    f.reject_unread_fields();
    const auto source = credentials_source(desired, app.environment_course);
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) {
        require_course(tx, desired.id, "course_id");
        put_course(tx, app.keys, by, desired, source);
    });
    co_return http::response::redirect(path_of_course(desired.id) + "?done=resumed");
}

async::task<http::response> archive_course_route(gateway& app, api_call& call)
{
    const auto id = path_id(call.request, "course_id");
    body_reader body(call.request);
    call.by.reason = body.optional_reason();
    const bool is_archived = call.request.method == "PUT";
    const int confirmed =
        is_archived ? body.optional_integer("subscriptions_ending", 0, INT32_MAX).value_or(0) : 0;
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        if (const auto ending = count_ending_subscriptions(tx, id); is_archived && ending > confirmed)
            throw invalid("subscriptions_ending",
                "Archiving ends paid subscriptions. Nothing was changed. Send \"subscriptions_ending\": " +
                    std::to_string(ending) + " to confirm.");
        return json_response(200, json_of(set_archived(tx, call.by, id, is_archived)));
    });
}

} // namespace coursegate::web_gateway
