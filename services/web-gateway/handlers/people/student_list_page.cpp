#include "handlers/people/student_list_page.hpp"

#include "domain/initials.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/last_seen_format.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/people/contact_filters.hpp"
#include "handlers/people/student_page.hpp"
#include "storage/accounts/unverified_stepik_ids.hpp"
#include "storage/accounts/users.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/people/former_students.hpp"
#include "storage/people/student_list.hpp"
#include "storage/people/student_order.hpp"
#include "storage/people/student_search_and_timeline.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace coursegate::web_gateway {
namespace {

constexpr int students_per_page = 50;

nlohmann::json student_row_json(const page_translator& tr, const student_list_item& student,
    const std::map<std::int64_t, std::string>& titles)
{
    nlohmann::json out;
    const auto number = student.stepik_user_id ? std::to_string(*student.stepik_user_id) : std::string();
    const auto name = student.user_id ? name_or_email(student.name, student.email)
                                      : tr.text(msg("Stepik student {number}"), {{"number", number}});
    out["person"] = name;
    out["address"] = site::display_email(student.email);
    out["initials"] = initials_of(student.user_id ? name : number);
    out["has_not_accepted"] = !student.is_contact;
    if (student.user_id)
        out["path"] = student.is_contact ? student_page_path(*student.user_id) : std::string();
    else
        out["path"] = courses::stepik_site() + "/users/" + number; // has the name, which the gradebook lacks
    for (const auto course_id : student.closed_courses)
        out["closures"].push_back({{"course", titles.at(course_id)}});
    if (!student.progress)
        return out;
    const auto& pace = *student.progress;
    const auto title = titles.find(pace.course_id);
    out["of_course"] = titles.size() > 1 && title != titles.end() ? title->second : std::string();
    out["seen"] = format_last_seen(tr, pace.last_viewed);
    if (pace.lessons > 0) {
        out["pace"]["passed"] = pace.passed;
        out["pace"]["lessons"] = pace.lessons;
        out["pace"]["count"] = tr.text(pace.counts_videos ? msg("{passed} of {total} with videos")
                                                          : msg("{passed} of {total} with tasks"),
            {{"passed", tr.number(pace.passed)}, {"total", tr.number(pace.lessons)}});
    }
    if (!pace.stuck_at.empty())
        out["stuck"] = tr.text(msg("Stuck on “{lesson}”: {passed} of {total} solved"),
            {{"lesson", pace.stuck_at}, {"passed", std::to_string(pace.steps_passed)},
                {"total", std::to_string(pace.steps_total)}});
    return out;
}

new_user parse_new_student(form& submitted)
{
    new_user out;
    out.email = validate_email(submitted.text("email"), "email");
    out.first_name = validate_line(submitted.text("first_name"), "first_name", 100);
    out.last_name = validate_line(submitted.text("last_name"), "last_name", 100);
    if (const auto id = submitted.text("stepik_user_id"); !id.empty())
        out.stepik_user_id = validate_stepik_id(id, "stepik_user_id");
    if (const auto code = submitted.text("boom_code"); !code.empty())
        out.first_code = base::secret(validate_boom_code(code, "boom_code"));
    out.locale = validate_locale(submitted.text("locale"), "locale");
    return out;
}

struct student_list_params
{
    contact_filter filter{};
    std::optional<base::uuid> before{};   // the cursor: newest accounts come first
    std::optional<std::int64_t> after{};  // the cursor of people without an account: a Stepik ID
    std::string error{};                  // what was wrong with a form; empty: nothing
    std::optional<contact_order> order{}; // nullopt: newest accounts first
    int skipped = 0;                      // the cursor of a sorted list
};

// "name" or "-name". Throws `request_error`.
contact_order parse_contact_order(const std::string& text)
{
    const bool is_descending = text.starts_with('-');
    return {site::validate_choice<contact_column>(text.substr(is_descending ? 1 : 0), "sort"), is_descending};
}

std::string sorted_contacts_path(const contact_filter& filter, contact_order order)
{
    return std::string(students_path) + contact_filter_query(filter) +
           (order.is_descending ? "&sort=-" : "&sort=") + std::string(base::name_of(order.column));
}

std::string next_contacts_path(const student_list_params& params, const student_list_item& last)
{
    if (params.order)
        return sorted_contacts_path(params.filter, *params.order) +
               "&cursor=" + std::to_string(params.skipped + students_per_page);
    return std::string(students_path) + contact_filter_query(params.filter) +
           (last.user_id ? "&cursor=" + cursor_after(*last.user_id)
                         : "&after=" + std::to_string(*last.stepik_user_id));
}

// A heading sorts by its column, and a second click reverses the order.
nlohmann::json contact_headings_json(const page_translator& tr, const student_list_params& params)
{
    auto out = nlohmann::json::array();
    const auto add = [&](std::string_view title, contact_order next) {
        nlohmann::json heading{{"label", tr.text(title)}};
        if (params.order && params.order->column == next.column) {
            heading["direction"] = params.order->is_descending ? "descending" : "ascending";
            next.is_descending = !params.order->is_descending;
        }
        if (!params.filter.is_without_account)
            heading["sort_path"] = sorted_contacts_path(params.filter, next);
        out.push_back(std::move(heading));
    };
    add(msg("Name"), {contact_column::name});
    add(msg("Email"), {contact_column::email});
    add(msg("Lessons passed"), {.column = contact_column::progress, .is_descending = true});
    add(msg("Last seen on Stepik"), {.column = contact_column::seen, .is_descending = true});
    return out;
}

// A text that an author can send to students: where the videos are, and how to sign in.
std::string stepik_invitation_text(const gateway& app, const page_translator& tr)
{
    return tr.text(
        msg("The videos in this course unlock automatically as you pass its lessons. Sign in with your "
            "Stepik account: {address}"),
        {{"address", app.urls.site + "/login"}});
}

struct student_list_data
{
    std::map<std::int64_t, std::string> titles; // of the courses that the reader sees
    std::map<std::int64_t, int> former_students;
    segment_counts counts;
    site::audience audience;
    std::vector<site::audience::part> choices;
    std::vector<student_list_item> people;
    std::optional<int> count{}; // of the audience; nullopt for a search, and for people without an account
    int without_account = 0;    // beside `count`
    nlohmann::json actions;
};

// Loads one page of the audience and its size into `out`.
void load_audience_page(db::transaction& tx, const student_scope& scope,
    const std::vector<std::int64_t>& courses, const student_list_params& params, student_list_data& out)
{
    student_list_filter page{{}, params.filter.search, params.before, students_per_page + 1};
    const auto& filter = params.filter.audience;
    if (!filter.terms.empty() || filter.course_id) {
        auto listed = without_test_accounts(tx, site::load_audience_ids(tx, out.audience));
        out.count = static_cast<int>(listed.size());
        if (params.before)
            listed.erase(std::ranges::lower_bound(listed, *params.before), listed.end());
        if (!params.order && page.search.empty() && std::ssize(listed) > page.limit)
            listed.erase(listed.begin(), listed.end() - page.limit);
        page.among = std::move(listed);
    }
    else if (page.search.empty())
        out.count = site::count_audience(tx, out.audience);
    if (!page.search.empty())
        out.count.reset();
    if (filter.terms.size() == 1 && out.audience.parts.front().term.kind == "stopped_at") // open set
        out.without_account = count_stopped_without_account(
            tx, out.audience.courses(), std::stoll(filter.terms.front().subject));
    out.people = params.order ? list_sorted_students(tx, scope, courses, page, *params.order, params.skipped)
                              : list_students(tx, scope, courses, page);
}

student_list_data load_student_list(
    db::transaction& tx, const visitor& viewer, const student_list_params& params)
{
    student_list_data out;
    std::vector<std::int64_t> courses;
    for (const auto& c : list_visible_courses(tx, rights_of(viewer))) {
        out.titles.emplace(c.id, c.name());
        courses.push_back(c.id);
    }
    out.former_students = count_former_students(tx, rights_of(viewer).viewable_courses());
    out.counts = count_student_segments(tx, courses);
    out.audience = site::require_audience(tx, viewer, params.filter.audience, site::audience_use::list);
    if (params.filter.is_without_account) {
        out.people =
            list_students_without_account(tx, out.audience.courses(), params.after, students_per_page + 1);
        return out;
    }
    out.choices = site::list_audience_choices(tx, viewer);
    // A student of two cohorts is shown with their progress in the one that the filter names.
    const auto& terms = params.filter.audience.terms;
    if (params.filter.audience.course_id || (!terms.empty() && !terms.front().subject.empty()))
        std::erase_if(
            courses, [&](std::int64_t id) { return std::ranges::count(out.audience.courses(), id) == 0; });
    load_audience_page(tx, scope_of(staff_member_of(viewer)), courses, params, out);
    if (out.count)
        out.actions = site::audience_actions(tx, viewer, params.filter.audience, out.count);
    return out;
}

async::task<http::response> render_student_list(
    gateway& app, const visitor& viewer, const student_list_params& params)
{
    const auto& filter = params.filter;
    auto body = [&](db::transaction& tx) { return load_student_list(tx, viewer, params); };
    const bool is_heavy = params.order || !filter.search.empty() || !filter.audience.terms.empty();
    const std::string heavy_user = is_heavy ? base::to_string(viewer.user_id) : "";
    const auto heavy_slot = co_await app.user_limits.acquire_heavy_slot(heavy_user);
    auto found = co_await app.db.snapshot(body);
    const page_translator tr(app.pages, viewer);
    const bool is_without_account = filter.is_without_account;
    auto data = contact_filters_json(tr, filter, found.audience, found.counts, std::move(found.choices));
    data["error"] = params.error;
    data["audience_actions"] = found.actions;
    if (const auto course_id = filter.audience.course_id; course_id && found.titles.size() > 1)
        data["in_course"] = found.titles[*course_id];
    if (found.count > 0)
        data["total"] = tr.plural(msg("{n} person"), msg("{n} people"), *found.count);
    if (found.without_account > 0)
        data["without_account"] = tr.number(found.without_account);
    if (found.people.size() > static_cast<std::size_t>(students_per_page)) {
        found.people.pop_back();
        data["more"]["path"] = next_contacts_path(params, found.people.back());
    }
    data["headings"] = contact_headings_json(tr, params);
    data["people"] = nlohmann::json::array();
    for (const auto& p : found.people)
        data["people"].push_back(student_row_json(tr, p, found.titles));
    data["none"] = found.people.empty();
    if (is_without_account && !found.people.empty() && rights_of(viewer, right::exports).is_staff())
        data["no_account_export_query"] = contact_filter_query(filter);
    data["former_students"] = nlohmann::json::array();
    for (const auto& [id, people] : found.former_students)
        data["former_students"].push_back({{"course_title", found.titles[id]},
            {"path", unenrolled_page_path(id)}, {"sentence", unenrolled_summary(tr, people)}});
    if (is_without_account && !found.people.empty() && app.urls.has_stepik_sign_in && !app.urls.site.empty())
        data["invitation"]["invitation_text"] = stepik_invitation_text(app, tr);
    data["may_create"] = staff_member_of(viewer).may_create_people();
    data["is_creating"] = !params.error.empty();
    data["nonce"] = base::to_string(base::new_uuid());
    co_return render_admin_page(
        app, viewer, students_path, "students", std::move(data), params.error.empty() ? 200 : 422);
}

} // namespace

async::task<http::response> students_page(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader query(request);
    student_list_params params;
    params.filter = parse_contact_filter(query);
    const bool has_new_filter = add_submitted_filter(query, params.filter.audience);
    if (const auto sort = query.text("sort"); sort && !params.filter.is_without_account) {
        params.order = parse_contact_order(*sort);
        params.skipped = query.offset();
    }
    else
        params.before = query.cursor();
    params.after = query.id("after");
    query.reject_unread_fields();
    if (has_new_filter)
        co_return http::response::redirect(std::string(students_path) + contact_filter_query(params.filter));
    co_return co_await render_student_list(app, viewer, params);
}

// The account, its audit row and its event are one transaction. If a crash follows COMMIT, sending the form
// again finds the account that was created.
async::task<http::response> create_student_form(gateway& app, http::request& request, const visitor& viewer)
{
    if (!staff_member_of(viewer).may_create_people())
        co_return app.pages.error_page(403, reader_of(viewer));
    stored_response response;
    auto work = [&]() -> async::task<void> {
        auto submitted = submitted_form(request);
        const auto idempotency = form_idempotency_key(viewer, request, submitted);
        const auto params = parse_new_student(submitted);
        submitted.reject_unread_fields();
        const auto by = viewer.as_actor(request);
        response = co_await app.db.transact([&](db::transaction& tx) {
            return run_idempotent(tx, app.keys, idempotency, [&] {
                auto created = create_user(tx, app.keys, by, params);
                if (params.stepik_user_id && app.urls.has_stepik_sign_in)
                    created.generated_code.reset(); // the student signs in with Stepik, and needs no code
                return access_code_response(created);
            });
        });
    };
    student_list_params list_params;
    list_params.error = co_await catch_form_error_text(app.pages, viewer, work());
    if (list_params.error.empty())
        co_return render_access_code_page(app, viewer, response);
    co_return co_await render_student_list(app, viewer, list_params);
}

async::task<void> refresh_student_segments(gateway& app)
{
    // In case an enrollment's event got lost, or an author has got one more course.
    co_await app.db.transact([](db::transaction& tx) { activate_pending_stepik_ids(tx); });
    const auto courses = co_await app.db.transact([](db::transaction& tx) { return list_course_ids(tx); });
    for (const auto id : courses) {
        co_await app.db.transact([id](db::transaction& tx) { update_student_segments(tx, id); });
    }
}

} // namespace coursegate::web_gateway
