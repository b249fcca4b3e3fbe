#include "handlers/people/students_csv.hpp"

#include "handlers/middleware/staff_auth.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/people/contact_filters.hpp"
#include "storage/audit_log.hpp"
#include "storage/people/student_progress.hpp"

#include "coursegate/site/csv_response.hpp"
#include "coursegate/site/display_name.hpp"
#include "coursegate/site/export_permission.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace coursegate::web_gateway {
namespace {

constexpr int students_per_chunk = 500;

// One download in progress.
struct students_download
{
    contact_filter filter;
    staff_member staff;
    reader page_reader;
    student_scope scope{};                        // whose names the list shows
    std::map<std::int64_t, std::string> titles{}; // of the courses whose progress is in the table
    std::vector<base::uuid> remaining{};          // the audience is chosen once; the newest accounts are last
    std::optional<std::int64_t> after{};          // the cursor of people without an account
};

std::vector<std::string> students_csv_header(const page_translator& tr)
{
    std::vector<std::string> out;
    for (const auto title : {msg("Name"), msg("Email"), msg("Stepik ID"), msg("Course"),
             msg("Lessons passed"), msg("Lessons with tasks"), msg("Passed, %"), msg("Next lesson"),
             msg("Lessons unlocked"), msg("Joined"), msg("Last seen on Stepik"), msg("Left the course"),
             msg("Individual access end date"), msg("Course closed for the student")})
        out.push_back(tr.text(title));
    return out;
}

// Numbers are whole and days are ISO dates: every spreadsheet reads them so, in any country.
std::vector<std::string> student_csv_row(
    const students_download& download, const student_list_item& student, const course_progress& progress)
{
    std::vector<std::string> out{student.name, display_email(student.email)};
    if (!progress.course_id || !student.is_contact) {
        out.resize(14); // the columns of students_csv_header()
        return out;
    }
    const auto day = [&](const std::optional<base::time_point>& time) {
        return time ? format_iso_date(*time, download.page_reader) : std::string();
    };
    out.insert(
        out.end(), {progress.stepik_user_id ? std::to_string(*progress.stepik_user_id) : std::string(),
                       download.titles.at(*progress.course_id), std::to_string(progress.passed),
                       std::to_string(progress.lessons),
                       std::to_string(progress.lessons == 0 ? 0 : 100 * progress.passed / progress.lessons),
                       progress.next_lesson, std::to_string(progress.open_lessons), day(progress.joined_at),
                       day(progress.last_viewed), day(progress.left_at),
                       progress.own_end ? day(texts::within_last_day(*progress.own_end)) : std::string(),
                       day(progress.closed_at)});
    return out;
}

async::task<csv_chunk> next_students_chunk(gateway& app, std::shared_ptr<students_download> download)
{
    std::vector<std::int64_t> courses;
    for (const auto& [id, title] : download->titles)
        courses.push_back(id);
    auto& remaining = download->remaining;
    const auto first = remaining.end() - std::min<std::ptrdiff_t>(students_per_chunk, std::ssize(remaining));
    const student_list_filter chunk{
        std::vector<base::uuid>(first, remaining.end()), download->filter.search, {}, students_per_chunk};
    remaining.erase(first, remaining.end());
    const bool is_without_account = download->filter.is_without_account;
    std::vector<student_list_item> people;
    auto body = [&](db::transaction& tx) {
        people = is_without_account
                     ? list_students_without_account(tx, courses, download->after, students_per_chunk)
                     : list_students(tx, download->scope, courses, chunk);
        return load_students_progress(tx, people, courses);
    };
    const auto searcher = download->filter.search.empty() ? std::string() : download->staff.name;
    const auto heavy_slot = co_await app.user_limits.acquire_heavy_slot(searcher);
    const auto rows = co_await app.db.snapshot(body);
    const csv_writer csv(download->page_reader.language);
    csv_chunk out;
    for (const auto& row : rows)
        out.rows +=
            csv.format_row(student_csv_row(*download, people.at(static_cast<std::size_t>(row.person)), row));
    out.is_last = is_without_account ? std::ssize(people) < students_per_chunk : remaining.empty();
    if (!people.empty())
        download->after = people.back().stepik_user_id;
    co_return out;
}

// The audit rows are committed before the first byte: one for each course, so that its author sees who has taken its
// students. An error afterwards aborts the download.
async::task<http::response> stream_students_csv(
    gateway& app, const visitor& viewer, const actor& by, std::shared_ptr<students_download> download)
{
    site::audience people;
    auto choose = [&](db::transaction& tx) {
        if (const auto listed =
                site::find_audience(tx, viewer, download->filter.audience, site::audience_use::list))
            site::require_can_export(
                viewer, right::students, {listed->courses().begin(), listed->courses().end()});
        people = site::require_audience(tx, viewer, download->filter.audience, site::audience_use::download);
        if (!download->filter.is_without_account)
            download->remaining = without_test_accounts(tx, site::load_audience_ids(tx, people));
    };
    {
        const auto heavy_slot = co_await app.user_limits.acquire_heavy_slot(download->staff.name);
        co_await app.db.snapshot(choose);
    }
    // The audience's own permission, such as `sales`, shows the names in its courses.
    auto rights = rights_of(viewer, right::students);
    rights.own_courses.insert(people.courses().begin(), people.courses().end());
    download->scope = {
        rights.sees_all, {rights.own_courses.begin(), rights.own_courses.end()}, download->staff.name};
    co_await app.db.transact([&](db::transaction& tx) {
        nlohmann::json table{{"table", "progress"}};
        if (!download->filter.audience.terms.empty())
            table["audience"] = site::to_string(download->filter.audience.terms);
        for (const auto& c : list_visible_courses(tx, rights_of(viewer, right::students)))
            if (std::ranges::binary_search(people.courses(), c.id))
                download->titles[c.id] = c.name();
        for (const auto id : people.courses())
            audit_download(tx, by, "course.download", "course/" + std::to_string(id), table);
        if (people.courses().empty())
            audit_download(tx, by, "course.download", "students", table);
    });
    const auto head = csv_writer(download->page_reader.language)
                          .format_row(students_csv_header(page_translator(app.pages, download->page_reader)));
    co_return csv_stream(
        "students.csv", head, [&app, download] { return next_students_chunk(app, download); });
}

} // namespace

async::task<http::response> download_students_csv(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader query(request);
    const auto download = std::make_shared<students_download>(
        students_download{parse_contact_filter(query), staff_member_of(viewer), reader_of(viewer)});
    query.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await stream_students_csv(app, viewer, by, download);
}

async::task<http::response> students_csv_route(gateway& app, api_call& call)
{
    query_reader query(call.request);
    const auto download = std::make_shared<students_download>(
        students_download{parse_contact_filter(query), call.staff, reader_of(call.viewer)});
    download->page_reader.language = response_language(call.request, query.language(), "en");
    query.reject_unread_fields();
    co_return co_await stream_students_csv(app, call.viewer, call.by, download);
}

} // namespace coursegate::web_gateway
