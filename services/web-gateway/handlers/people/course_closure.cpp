#include "handlers/people/course_closure.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/people/student_page.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/people/contact_activity.hpp"
#include "storage/people/course_closures.hpp"
#include "storage/people/student_expiry.hpp"
#include "storage/people/student_search_and_timeline.hpp"

#include "coursegate/courses/access_explanation.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

struct closure_page_data
{
    std::string student;
    courses::student_course facts;
    std::vector<std::string> paid_orders;
    std::vector<activity_section> activity;                   // that the reader may see
    nlohmann::json sharing_courses = nlohmann::json::array(); // likewise
};

// The form as it was sent, if it was refused.
struct closure_input
{
    std::string error{};
    std::string reason{};
    std::string message_to_student{};
};

void add_paid_orders(
    nlohmann::json& data, const site::page_translator& tr, const closure_page_data& page_data)
{
    auto orders = nlohmann::json::array();
    for (const auto& section : page_data.activity)
        for (const auto& row : section.rows) {
            const auto id = row.path.substr(row.path.rfind('/') + 1);
            if (!row.paid || std::ranges::count(page_data.paid_orders, id) == 0)
                continue;
            const base::money refundable{*row.paid, base::parse_currency(row.currency.value()).value()};
            orders.push_back({{"order_path", row.path}, {"number", row.number.value_or(0)},
                {"order_title", row.title}, {"sum", base::format_money(refundable, tr.language())}});
        }
    const auto hidden = static_cast<int>(page_data.paid_orders.size()) - static_cast<int>(orders.size());
    if (hidden > 0)
        data["hidden_orders"] = tr.plural(
            msg("{n} paid order is visible only to staff who manage sales. Ask them about a refund."),
            msg("{n} paid orders are visible only to staff who manage sales. Ask them about a refund."),
            hidden);
    data["has_paid_orders"] = !page_data.paid_orders.empty();
    data["orders"] = std::move(orders);
}

async::task<http::response> render_closure_page(
    gateway& app, http::request& request, const visitor& viewer, const closure_input& refused)
{
    const auto id = path_uuid(request, "id");
    const auto course_id = path_id(request, "course_id");
    const auto page_data = co_await app.db.snapshot([&](db::transaction& tx) {
        closure_page_data out;
        out.facts = require_student_course(tx, staff_member_of(viewer), id, course_id);
        out.student = full_name(require_student(tx, scope_of(staff_member_of(viewer)), id).user);
        for (const auto other : list_courses_sharing_videos(tx, id, course_id))
            if (rights_of(viewer).can_view(other))
                out.sharing_courses.push_back(
                    {{"other_id", other}, {"other_title", require_course(tx, other, "course_id").name()}});
        out.paid_orders = list_paid_orders(tx, id, course_id);
        if (!out.paid_orders.empty())
            out.activity = load_contact_activity(tx, viewer, id);
        return out;
    });
    const site::page_translator tr(app.pages, viewer);
    const auto& closure = page_data.facts.closure;
    nlohmann::json data;
    data["heading"] =
        tr.text(closure ? msg("“{course}” is closed for {student}") : msg("Close “{course}” for {student}?"),
            {{"course", page_data.facts.course.name()}, {"student", page_data.student}});
    data["student"] = page_data.student;
    data["student_path"] = student_page_path(id);
    data["course_id"] = course_id;
    data["is_closed"] = closure.has_value();
    data["sentence"] =
        courses::explain_closure(tr, page_data.facts.course, closure.value_or(courses::course_closure()))
            .sentence;
    data["unlocked_lessons"] =
        tr.number(std::ranges::count_if(page_data.facts.lessons, [](const auto& lesson) {
            return std::ranges::count(
                       lesson.grants, courses::grant_state::confirmed, &courses::trail_grant::state) > 0;
        }));
    data["has_sharing_courses"] = !page_data.sharing_courses.empty();
    data["sharing_courses"] = page_data.sharing_courses;
    data["may_change"] = rights_of(viewer).can_edit(course_id);
    data["error"] = refused.error;
    data["reason"] = refused.reason;
    data["message_to_student"] = refused.message_to_student;
    add_paid_orders(data, tr, page_data);
    co_return render_admin_page(
        app, viewer, students_path, "course_closure", std::move(data), refused.error.empty() ? 200 : 422);
}

nlohmann::json load_closure_json(
    db::transaction& tx, const staff_member& staff, const base::uuid& id, std::int64_t course_id)
{
    const auto closure = require_student_course(tx, staff, id, course_id).closure;
    nlohmann::json out{{"course_id", course_id}, {"is_closed", closure.has_value()}, {"closed_at", nullptr},
        {"message_to_student", nullptr}};
    if (closure) {
        out["closed_at"] = base::to_iso8601(closure->closed_at);
        out["message_to_student"] = site::json_of(closure->message_to_student);
    }
    out["paid_orders"] = list_paid_orders(tx, id, course_id);
    return out;
}

} // namespace

async::task<http::response> course_closure_page(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader(request).reject_unread_fields();
    const closure_input empty;
    co_return co_await render_closure_page(app, request, viewer, empty);
}

// One transaction. Sending the form a second time changes nothing.
async::task<http::response> course_closure_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    const auto course_id = path_id(request, "course_id");
    closure_input sent;
    bool reopens = false;
    auto work = [&]() -> async::task<void> {
        auto submitted = submitted_form(request, form::signed_in_limits);
        sent.reason = submitted.text_or("reason", "");
        sent.message_to_student = submitted.text_or("message_to_student", "");
        reopens = site::validate_one_of(submitted.text("intent"), "intent", {"close", "reopen"}) == "reopen";
        auto by = actor_with_reason(viewer, request, submitted);
        by.message_to_student = note_for_student(submitted);
        submitted.reject_unread_fields();
        co_await app.db.transact([&](db::transaction& tx) {
            (reopens ? reopen_course : close_course)(tx, staff_member_of(viewer), by, id, course_id);
        });
    };
    sent.error = co_await catch_form_error_text(app.pages, viewer, work());
    if (!sent.error.empty())
        co_return co_await render_closure_page(app, request, viewer, sent);
    // After closing, the page still offers the refunds.
    co_return http::response::redirect(
        student_page_path(id) + (reopens ? "?done=1" : "/courses/" + std::to_string(course_id) + "/closure"));
}

async::task<http::response> course_closure_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    const auto course_id = path_id(call.request, "course_id");
    query_reader(call.request).reject_unread_fields();
    const auto found = co_await app.db.snapshot(
        [&](db::transaction& tx) { return load_closure_json(tx, call.staff, id, course_id); });
    co_return http::response::json(200, found);
}

async::task<http::response> update_course_closure_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    const auto course_id = path_id(call.request, "course_id");
    const bool closes = call.request.method == "PUT";
    body_reader body(call.request);
    if (closes)
        call.by.message_to_student = body.note_for_student();
    call.by.reason = body.reason();
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        if (!closes) {
            // Read first: a closure may be the student's only tie to the course.
            auto out = load_closure_json(tx, call.staff, id, course_id);
            reopen_course(tx, call.staff, call.by, id, course_id);
            out["is_closed"] = false;
            out["closed_at"] = out["message_to_student"] = nullptr;
            return json_response(200, out);
        }
        close_course(tx, call.staff, call.by, id, course_id);
        return json_response(200, load_closure_json(tx, call.staff, id, course_id));
    });
}

} // namespace coursegate::web_gateway
