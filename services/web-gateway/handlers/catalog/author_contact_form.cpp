#include "handlers/catalog/author_contact_form.hpp"

#include "domain/catalog/author_contact.hpp"
#include "domain/errors.hpp"
#include "handlers/catalog/course_settings_page.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/catalog/courses.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

// One transaction: a crash before COMMIT changes nothing. Sending the form a second time changes nothing.
async::task<http::response> author_contact_form(gateway& app, http::request& request, const visitor& viewer)
{
    course_settings desired;
    desired.id = path_id(request, "course_id");
    require_can_edit(viewer, desired.id);
    auto f = submitted_form(request);
    const auto entered = f.text("contact");
    f.reject_unread_fields();
    bool is_wrong = false;
    try {
        desired.contact = validate_contact(entered, "contact");
    }
    catch (const request_error&) {
        viewer.refused_field = "contact";
        is_wrong = true;
    }
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) {
        const auto c = require_course(tx, desired.id, "course");
        if (!is_wrong)
            put_course(tx, app.keys, by, desired, c.source);
    });
    if (!is_wrong)
        co_return http::response::redirect(course_settings_path(desired.id) + "?done=settings");
    auto data = co_await course_settings_json(app, viewer, desired.id);
    data["contact"] = entered;
    data["form_error"] =
        page_translator(app.pages, viewer)
            .text(msg(
                "Enter an email address, a Telegram username such as @anna_ivanova, or a URL starting with "
                "https://."));
    co_return render_admin_page(app, viewer, "/admin/courses", "course_settings", std::move(data), 422);
}

} // namespace coursegate::web_gateway
