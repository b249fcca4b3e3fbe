#include "handlers/people/student_page.hpp"

#include "domain/errors.hpp"
#include "domain/people/role_assignment.hpp"
#include "handlers/catalog/credential_checks.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/people/contact_sections.hpp"
#include "handlers/people/lesson_access_confirmation.hpp"
#include "handlers/people/lesson_grid.hpp"
#include "handlers/people/student_account_permissions.hpp"
#include "handlers/people/student_expiry.hpp"
#include "handlers/people/timeline_labels.hpp"
#include "handlers/people/undo_lesson_access.hpp"
#include "handlers/sign_in/telegram_account_linking.hpp"
#include "storage/access_grants.hpp"
#include "storage/accounts/roles.hpp"
#include "storage/accounts/users.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/lesson_access_batches.hpp"
#include "storage/people/contact_activity.hpp"
#include "storage/people/student_search_and_timeline.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/phone_country_guess.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <utility>

namespace coursegate::web_gateway {
namespace {

constexpr int timeline_length = 100;

bool may_change_account(const visitor& viewer, const student_record& student)
{
    return staff_member_of(viewer).may_change_account(student.is_staff, student.created_by);
}

bool may_edit_sign_in_methods(const visitor& viewer, const student_record& student)
{
    return staff_member_of(viewer).may_edit_sign_in_methods(
        student.is_staff, student.created_by, student.has_signed_in);
}

student_record require_visible_student(db::transaction& tx, const visitor& viewer, const base::uuid& id)
{
    return require_student(tx, scope_of(staff_member_of(viewer)), id);
}

// Gives the same result as a route that requires this permission.
bool may_restore_access_with(db::transaction& tx, visitor viewer, right required_right, const base::uuid& id)
{
    viewer.route_needs = required_right;
    try {
        return may_restore_access(tx, staff_member_of(viewer), id);
    }
    catch (const request_error&) { // the student is in none of the courses where the visitor holds it
        return false;
    }
}

std::optional<std::int64_t> parse_optional_id(const std::string& text, const char* field)
{
    return text.empty() ? std::nullopt : std::optional(validate_stepik_id(text, field));
}

// A field that was not sent stays unchanged. An empty ID unlinks. A phone without a country code is read in the
// country of `viewer`.
user_changes parse_user_changes(form& submitted, const visitor& viewer)
{
    user_changes out;
    const bool may_lack_email = submitted.text_or("no_email", "") == "on"; // the account had none before
    if (const auto email = submitted.text_if_sent("email"); email && !(may_lack_email && email->empty()))
        out.email = validate_email(*email, "email");
    if (const auto name = submitted.text_if_sent("first_name"))
        out.first_name = validate_line(*name, "first_name", 100);
    if (const auto name = submitted.text_if_sent("last_name"))
        out.last_name = validate_line(*name, "last_name", 100);
    if (const auto id = submitted.text_if_sent("stepik_user_id"))
        out.stepik_user_id.emplace(parse_optional_id(*id, "stepik_user_id"));
    if (const auto id = submitted.text_if_sent("telegram_id"))
        out.telegram_id.emplace(parse_optional_id(*id, "telegram_id"));
    if (const auto phone = submitted.text_if_sent("phone"))
        out.phone.emplace(phone->empty() ? std::nullopt
                                         : std::optional(validate_phone(*phone, "phone",
                                               guess_countries(viewer.time_zone, viewer.language))));
    return out;
}

// The lesson that the page explains; nullopt: the first lesson that is not unlocked.
struct lesson_selection
{
    std::optional<std::int64_t> course_id{};
    std::optional<std::int64_t> lesson_id{};
};

struct student_page_data
{
    student_record student;
    std::vector<activity_section> activity;
    // The reader lacks the permission `students` for this person: nothing below is loaded.
    bool is_summary = false;
    std::vector<contact_note> notes;
    std::vector<site::course_title> note_courses;
    student_snapshot view;
    std::vector<role_assignment> roles;
    std::vector<course> all_courses; // that the reader sees; only for a person with a role
    std::vector<timeline_item> timeline;
    manual_decisions_by_lesson decisions;
    std::optional<selected_lesson> selected{};
    std::vector<undoable_batch> undoable;
    bool can_restore_access = false;
    bool may_merge = false;
    std::vector<course>
        searchable_courses; // courses whose keys may be used to search Stepik for this student
};

// A member without the permission `students` sees the contacts who are on that member's own lists, such as Orders, and
// only their name and email.
student_record require_listed_contact(db::transaction& tx, const visitor& viewer, const base::uuid& id,
    const std::vector<activity_section>& activity)
{
    student_scope scope;
    for (const auto& section : activity) {
        scope.creator = viewer.name();
        std::ranges::copy(
            rights_of(viewer, section.kind.needs).own_courses, std::back_inserter(scope.courses));
    }
    const auto found = require_student(tx, scope, id).user;
    student_record out;
    out.user.email = found.email;
    out.user.first_name = found.first_name;
    out.user.last_name = found.last_name;
    return out;
}

student_page_data load_student_page_data(
    db::transaction& tx, const visitor& viewer, const base::uuid& id, const lesson_selection& selection)
{
    student_page_data out;
    out.activity = load_contact_activity(tx, viewer, id);
    const auto student = rights_of(viewer).is_staff()
                             ? find_student_in_scope(tx, scope_of(staff_member_of(viewer)), id)
                             : std::nullopt;
    out.is_summary = !student;
    out.student = student ? *student : require_listed_contact(tx, viewer, id, out.activity);
    if (out.is_summary)
        return out;
    out.notes = list_contact_notes(tx, rights_of(viewer), id);
    out.note_courses = courses_for_note(tx, rights_of(viewer), id);
    out.view = load_scoped_student_view(tx, rights_of(viewer), id);
    out.selected = load_selected_lesson(out.view, selection.course_id, selection.lesson_id);
    if (out.selected && out.view.student.stepik_user_id)
        out.selected->progress = progress_of(
            tx, out.selected->course_id, *out.view.student.stepik_user_id, out.selected->lesson_id);
    if (out.student.is_own)
        out.roles = roles_of(tx, id);
    if (!out.roles.empty())
        out.all_courses = list_visible_courses(tx, rights_of(viewer));
    out.can_restore_access = may_restore_access_with(tx, viewer, right::sign_in_links, id);
    out.may_merge = may_restore_access_with(tx, viewer, right::owner, id);
    out.timeline = load_student_timeline(
        tx, scope_of(staff_member_of(viewer)), out.student, {}, timeline_length, /*with_messages=*/false);
    out.decisions = load_manual_decisions(tx, id);
    out.undoable = undoable_batches_for_user(tx, id);
    std::erase_if(
        out.undoable, [&](const undoable_batch& b) { return !rights_of(viewer).can_edit(b.course_id); });
    if (!out.student.user.stepik_user_id && may_edit_sign_in_methods(viewer, out.student)) {
        out.searchable_courses = list_courses(tx);
        std::erase_if(out.searchable_courses, [&](const course& course) {
            return !rights_of(viewer, right::owner).can_edit(course.id) ||
                   is_placeholder_email(out.student.user.email);
        });
    }
    return out;
}

// Ways to write to the student. A Telegram ID without a user name is of no use for that.
nlohmann::json student_contact_links_json(const page_translator& tr, const student_record& student)
{
    auto out = nlohmann::json::array();
    const auto add = [&](std::string shown, std::string href) {
        out.push_back({{"shown", std::move(shown)}, {"href", std::move(href)}});
    };
    if (const auto email = display_email(student.user.email); !email.empty()) {
        const auto at_sign = email.rfind('@');
        add(email == full_name(student.user) ? tr.text(msg("Write an email")) : email,
            "mailto:" + base::percent_encode(email.substr(0, at_sign)) + email.substr(at_sign));
    }
    if (!student.telegram_username.empty())
        add("@" + student.telegram_username, "https://t.me/" + student.telegram_username);
    if (student.user.phone)
        add("+" + *student.user.phone, "tel:+" + *student.user.phone);
    return out;
}

// The URL from which the page refreshes itself. It names the selected lesson, so that the selection survives unlocks.
std::string live_refresh_path(const base::uuid& id, const std::optional<selected_lesson>& explained)
{
    return student_page_path(id) + (explained ? "?course=" + std::to_string(explained->course_id) +
                                                    "&lesson=" + std::to_string(explained->lesson_id)
                                              : std::string());
}

// A course that is not among `all_courses` is shown by its ID.
std::string role_label(
    const page_translator& tr, const role_assignment& assignment, const std::vector<course>& all_courses)
{
    if (!assignment.course_id)
        return tr.text(assignment.role == role::admin ? msg("Site administrator")
                       : assignment.role == role::ops ? msg("Operator")
                                                      : msg("Support"));
    const auto course_it = std::ranges::find(all_courses, *assignment.course_id, &course::id);
    return tr.text(msg("Author of “{course_title}”"),
        {{"course_title",
            course_it == all_courses.end() ? std::to_string(*assignment.course_id) : course_it->name()}});
}

// Messages shown above the student page, if any.
struct student_feedback
{
    std::string error{}; // what was wrong with a form
    std::string done{};
    std::vector<stepik::user_response> found{};
    lesson_selection lesson{};
    student_expiry_input expiry{};
};

async::task<http::response> render_student_page(
    gateway& app, const visitor& viewer, const base::uuid& id, const student_feedback& feedback)
{
    const auto page_data = co_await app.db.snapshot(
        [&](db::transaction& tx) { return load_student_page_data(tx, viewer, id, feedback.lesson); });
    const auto& account = page_data.student.user;
    const page_translator tr(app.pages, viewer);
    auto data = contact_activity_json(tr, page_data.activity);
    data["student"] = full_name(account);
    data["contacts"] = student_contact_links_json(tr, page_data.student);
    if (page_data.is_summary)
        co_return render_admin_page(app, viewer, students_path, "contact_summary", std::move(data));
    data.update(contact_notes_json(tr, rights_of(viewer), page_data.notes, page_data.note_courses));
    const bool has_courses = !page_data.view.courses.empty();
    data["has_courses"] = has_courses;
    data["has_timeline"] = has_courses || !page_data.timeline.empty();
    data["is_blank"] = !has_courses && page_data.activity.empty();
    data["shows_stepik"] = page_data.student.is_own && (has_courses || account.entered_stepik_id());
    data["error"] = feedback.error;
    data["done"] = feedback.done;
    data["id"] = base::to_string(id);
    data["email"] = display_email(account.email);
    data["first_name"] = account.first_name;
    data["last_name"] = account.last_name;
    data["stepik_user_id"] =
        account.entered_stepik_id() ? std::to_string(*account.entered_stepik_id()) : std::string();
    data["is_stepik_id_pending"] = account.pending_stepik_user_id.has_value();
    const auto telegram_id = account.telegram_id ? std::to_string(*account.telegram_id) : std::string();
    data["telegram_id"] = telegram_id;
    data["telegram"] =
        page_data.student.telegram_username.empty() ? telegram_id : page_data.student.telegram_username;
    data["phone"] = account.phone ? "+" + *account.phone : std::string();
    data["may_invite"] = has_bot(app) && !page_data.student.has_linked_telegram &&
                         may_edit_sign_in_methods(viewer, page_data.student);
    data["locale"] = account.locale;
    data["since"] = tr.format_day(account.created_at);
    data["follows"] = live_refresh_path(id, page_data.selected);
    std::string roles;
    data["held_roles"] = nlohmann::json::array();
    for (const auto& assignment : page_data.roles) {
        const auto course = assignment.course_id ? std::to_string(*assignment.course_id) : std::string();
        const auto shown = role_label(tr, assignment, page_data.all_courses);
        roles += (roles.empty() ? "" : ", ") + shown;
        data["held_roles"].push_back(
            {{"role", assignment.role}, {"role_course", course}, {"held_role", shown}});
    }
    data["roles"] = roles;
    data["may_send_message"] = rights_of(viewer, right::students).can_edit_any();
    data["may_give_roles"] = rights_of(viewer).changes_all;
    data["may_restore_access"] = page_data.can_restore_access;
    data["may_merge"] = page_data.may_merge;
    data["removes_sign_in_methods"] =
        page_data.roles.empty() && page_data.student.created_by.starts_with("user/");
    data["may_change"] = may_change_account(viewer, page_data.student);
    data["may_change_sign_in_methods"] = may_edit_sign_in_methods(viewer, page_data.student);
    for (const auto& course : page_data.searchable_courses)
        data["stepik_search"]["courses"].push_back(
            {{"course_id", course.id}, {"course_title", course.name()}});
    for (const auto& person : feedback.found)
        data["found"]["people"].push_back({{"stepik_id", person.id}, {"stepik_name", person.full_name}});
    data["nonce"] = base::to_string(base::new_uuid());
    data["courses"] = nlohmann::json::array();
    for (const auto& enrolled_course : page_data.view.courses) {
        auto item =
            lesson_grid_json(tr, page_data.view, enrolled_course, page_data.decisions, page_data.selected);
        item["may_change"] = rights_of(viewer).can_edit(enrolled_course.course.id);
        item["expiry"] = student_expiry_json(tr, enrolled_course, feedback.expiry);
        data["courses"].push_back(std::move(item));
    }
    data["undoable"] = undoable_batches_json(tr, page_data.undoable);
    data["from"] = student_page_path(id);
    data["timeline"] = nlohmann::json::array();
    for (const auto& entry : page_data.timeline)
        if (is_news_to_staff(entry))
            data["timeline"].push_back(timeline_item_json(tr, entry));
    co_return render_admin_page(
        app, viewer, students_path, "student", std::move(data), feedback.error.empty() ? 200 : 422);
}

// The response to a form of this page: the page again, with the error or a success message.
async::task<http::response> respond_to_student_form(gateway& app, const visitor& viewer, const base::uuid& id,
    const std::string& error, lesson_selection lesson = {})
{
    if (error.empty())
        co_return http::response::redirect(student_page_path(id) + "?done=1");
    student_feedback feedback;
    feedback.error = error;
    feedback.lesson = lesson;
    co_return co_await render_student_page(app, viewer, id, feedback);
}

} // namespace

std::string full_name(const user& account)
{
    const auto name = account.first_name +
                      (account.first_name.empty() || account.last_name.empty() ? "" : " ") +
                      account.last_name;
    return name_or_email(name, account.email);
}

stored_response access_code_response(const created_user& created)
{
    nlohmann::json kept;
    kept["id"] = base::to_string(created.user.id);
    kept["code"] = created.generated_code ? created.generated_code->expose() : std::string();
    return stored_response{200, kept.dump()};
}

http::response render_access_code_page(gateway& app, const visitor& viewer, const stored_response& stored)
{
    auto data = nlohmann::json::parse(stored.body);
    data["path"] = student_page_path(base::parse_uuid(data.at("id").get<std::string>()).value());
    if (data.at("code") == "")
        return http::response::redirect(data.at("path").get<std::string>());
    return render_admin_page(app, viewer, students_path, "student_access_code", std::move(data));
}

async::task<http::response> student_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    student_feedback feedback;
    query_reader query(request);
    feedback.lesson.course_id = query.id("course");
    feedback.lesson.lesson_id = query.id("lesson");
    if (const auto done = query.text("done"))
        feedback.done = app.pages.text(viewer.language,
            *done == "undone" ? msg("The change was undone.")
                              : msg("Done. The result will appear in the timeline in a few seconds."));
    query.reject_unread_fields();
    auto page_viewer = viewer;
    page_viewer.route_needs = right::students; // the route admits any member, for the summary
    co_return co_await render_student_page(app, page_viewer, id, feedback);
}

// One transaction. The note's ID comes with the form, so a form that is sent again adds no second note.
async::task<http::response> add_note_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    auto submitted = submitted_form(request, form::signed_in_limits);
    const contact_note note{
        validate_uuid(submitted.text("nonce"), "nonce"), submitted.id("course"), submitted.text("text")};
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto error = co_await catch_form_error_text(app.pages, viewer,
        app.db.transact(
            [&](db::transaction& tx) { add_contact_note(tx, by, staff_member_of(viewer), id, note); }));
    if (!error.empty())
        co_return co_await respond_to_student_form(app, viewer, id, error);
    co_return http::response::redirect(student_page_path(id));
}

async::task<http::response> delete_note_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    const auto note_id = path_uuid(request, "note_id");
    submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await app.db.transact(
        [&](db::transaction& tx) { delete_contact_note(tx, by, staff_member_of(viewer), id, note_id); });
    co_return http::response::redirect(student_page_path(id));
}

// All requests of one action are one transaction, and the form's idempotency key makes a repeat harmless. For several
// lessons the page first asks for confirmation.
async::task<http::response> student_lessons_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    std::optional<http::response> confirmation_page;
    lesson_selection single_lesson; // the lesson, if there is only one
    auto work = [&]() -> async::task<void> {
        auto submitted = submitted_form(request, form::signed_in_limits);
        const auto idempotency = form_idempotency_key(viewer, request, submitted);
        lesson_access_input params;
        params.course_id = submitted.id("course");
        params.unlocks = submitted.text("intent") == "open";
        const bool resets = submitted.text("intent") == "reset";
        params.all = submitted.text_or("all", "") == "on";
        for (const auto& lesson_id : submitted.checked_boxes("lesson-"))
            params.lessons.insert(validate_number(lesson_id, "lesson", 1, INT64_MAX));
        if (params.lessons.size() == 1 && !params.all)
            single_lesson = {params.course_id, *params.lessons.begin()};
        auto by = actor_with_reason(viewer, request, submitted);
        by.message_to_student = note_for_student(submitted);
        const bool is_confirmed = submitted.text_or("confirmed", "") == "on";
        submitted.reject_unread_fields();
        require_can_edit(viewer, params.course_id);
        if (resets ? !single_lesson.lesson_id : params.lessons.empty() && !params.all)
            throw request_error(error_kind::invalid, slug::missing_field, "Select a lesson.", "lesson");
        if (!is_confirmed && (params.all || params.lessons.size() > 1)) {
            confirmation_page = co_await confirm_lesson_access_page(app, viewer, id, params, by);
            co_return;
        }
        co_await app.db.transact([&](db::transaction& tx) {
            require_visible_student(tx, viewer, id);
            return run_idempotent(tx, app.keys, idempotency, [&] {
                if (resets)
                    reset_to_rules(tx, by, require_course(tx, params.course_id, "course").id,
                        {{id, *single_lesson.lesson_id}});
                else
                    request_lesson_access(tx, by, id, params);
                return stored_response{200, "{}"};
            });
        });
    };
    const auto error = co_await catch_form_error_text(app.pages, viewer, work());
    if (confirmation_page)
        co_return std::move(*confirmation_page);
    if (error.empty() && single_lesson.lesson_id)
        co_return http::response::redirect(student_page_path(id) +
                                           "?done=1&course=" + std::to_string(*single_lesson.course_id) +
                                           "&lesson=" + std::to_string(*single_lesson.lesson_id));
    co_return co_await respond_to_student_form(app, viewer, id, error, single_lesson);
}

// The code, its audit row and its event are one transaction. If a crash follows COMMIT, sending the form
// again shows the same code.
async::task<http::response> reset_access_code_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    stored_response response;
    auto work = [&]() -> async::task<void> {
        auto submitted = submitted_form(request);
        const auto idempotency = form_idempotency_key(viewer, request, submitted);
        const auto by = actor_with_reason(viewer, request, submitted);
        submitted.reject_unread_fields();
        response = co_await app.db.transact([&](db::transaction& tx) {
            authorize_code_reset(tx, staff_member_of(viewer), id);
            return run_idempotent(tx, app.keys, idempotency,
                [&] { return access_code_response(rotate_access_code(tx, app.keys, by, id)); });
        });
    };
    const auto error = co_await catch_form_error_text(app.pages, viewer, work());
    if (!error.empty())
        co_return co_await respond_to_student_form(app, viewer, id, error);
    co_return render_access_code_page(app, viewer, response);
}

// Here and below: sending the form a second time changes nothing.
async::task<http::response> student_account_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    auto work = [&]() -> async::task<void> {
        auto submitted = submitted_form(request);
        const auto changes = parse_user_changes(submitted, viewer);
        const auto by = actor_with_reason(viewer, request, submitted);
        submitted.reject_unread_fields();
        co_await app.db.transact([&](db::transaction& tx) {
            authorize_account_edit(tx, staff_member_of(viewer), id, changes);
            apply_user_changes(tx, by, id, changes);
        });
    };
    const auto error = co_await catch_form_error_text(app.pages, viewer, work());
    co_return co_await respond_to_student_form(app, viewer, id, error);
}

async::task<http::response> student_expiry_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    student_feedback feedback;
    feedback.error = co_await catch_form_error_text(
        app.pages, viewer, submit_student_expiry(app, request, viewer, feedback.expiry));
    if (feedback.error.empty())
        co_return http::response::redirect(student_page_path(id) + "?done=1");
    co_return co_await render_student_page(app, viewer, id, feedback);
}

async::task<http::response> student_roles_form(gateway& app, http::request& request, const visitor& viewer)
{
    if (!rights_of(viewer).changes_all)
        co_return app.pages.error_page(403, reader_of(viewer));
    const auto id = path_uuid(request, "id");
    bool removes_only_admin = false;
    auto work = [&]() -> async::task<void> {
        auto submitted = submitted_form(request);
        const bool assigns = submitted.text("intent") == "give";
        const auto role = parse_role_assignment(
            submitted.text("role"), parse_optional_id(submitted.text("course_id"), "course_id"));
        const auto by = actor_with_reason(viewer, request, submitted);
        submitted.reject_unread_fields();
        removes_only_admin = co_await app.db.transact([&](db::transaction& tx) {
            require_visible_student(tx, viewer, id);
            if (!assigns && role.role == role::admin && is_only_admin(tx, id))
                return true;
            if (assigns)
                assign_role(tx, app.keys, by, id, role);
            else
                remove_role(tx, by, id, role);
            return false;
        });
    };
    auto error = co_await catch_form_error_text(app.pages, viewer, work());
    if (removes_only_admin)
        error = app.pages.text(
            viewer.language, msg("You cannot remove the only admin. Add another admin first."));
    co_return co_await respond_to_student_form(app, viewer, id, error);
}

// Only reads, here and at Stepik. student_account_form links a match, once staff has confirmed that it is the
// student.
async::task<http::response> find_on_stepik_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    auto submitted = submitted_form(request);
    const auto course_id = submitted.id("course");
    submitted.reject_unread_fields();
    require_can_edit(viewer, course_id);
    std::string email;
    stepik::application application;
    co_await app.db.snapshot([&](db::transaction& tx) {
        const auto student = require_visible_student(tx, viewer, id);
        if (!may_edit_sign_in_methods(viewer, student))
            throw request_error(error_kind::not_found, slug::user_not_found, "User not found.", "id");
        email = student.user.email;
        application.course_id = course_id;
        application.client_id = require_course(tx, course_id, "course").stepik_client_id;
        application.client_secret =
            load_course_keys(tx, app.keys, course_id).stepik_client_secret.value_or(base::secret());
    });
    auto search_result = co_await app.checks.stepik.find_students_by_email(application, email);
    student_feedback feedback;
    feedback.found = std::move(search_result.people);
    if (search_result.error)
        feedback.error = app.pages.text(viewer.language, problem_message(*search_result.error));
    else if (feedback.found.empty())
        feedback.error = app.pages.text(viewer.language,
            msg("No student with the email address {email} was found in this Stepik course."),
            {{"email", email}});
    co_return co_await render_student_page(app, viewer, id, feedback);
}

} // namespace coursegate::web_gateway
