#include "handlers/operations/today_agenda.hpp"

#include "domain/errors.hpp"
#include "domain/user.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/operations/problem_alert.hpp"
#include "handlers/operations/problem_messages.hpp"
#include "handlers/operations/problem_students.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/operations/agenda_items.hpp"
#include "storage/operations/blocked_videos.hpp"
#include "storage/people/former_students.hpp"
#include "storage/people/student_list.hpp"

#include "coursegate/base/money.hpp"
#include "coursegate/site/audience.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/time_zones.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace coursegate::web_gateway {
namespace {

constexpr int max_stuck_listed = 3;
constexpr int max_problems_listed = 3;
constexpr int max_problems_read = 50; // the critical ones among them are listed first

// "Today 14 students were active, 9 passed a lesson, 1 is stuck"
std::string headline_of(const page_translator& tr, const daily_activity& today, int stuck)
{
    std::string summary;
    if (today.passed > 0 && today.passed >= today.studied)
        summary = tr.plural(msg("{n} student passed at least one lesson"),
            msg("{n} students passed at least one lesson"), today.passed);
    else if (today.studied == 0)
        summary = tr.text(msg("no students have been active yet"));
    else {
        summary = tr.plural(msg("{n} student was active"), msg("{n} students were active"), today.studied);
        if (today.passed > 0)
            summary += ", " + tr.plural(msg("{n} passed a lesson"), msg("{n} passed lessons"), today.passed);
    }
    if (stuck > 0)
        summary += ", " + tr.plural(msg("{n} is stuck"), msg("{n} are stuck"), stuck);
    return tr.text(msg("Today {what}"), {{"what", summary}});
}

// When the earliest of a line's `count` rows began to wait, or when it is scheduled.
std::string describe_earliest(const page_translator& tr, const agenda_item& first, std::int64_t count)
{
    // The database's clock may be slightly ahead.
    const bool is_upcoming = first.since > tr.now() + std::chrono::seconds(5);
    if (!is_upcoming && first.title.empty())
        return count > 1 ? tr.text(msg("Oldest: {when}"), {{"when", tr.time_ago(first.since)}})
                         : tr.time_ago(first.since);
    const auto summary = (first.title.empty() ? "" : first.title + " · ") +
                         tr.format_event_time(first.since, {first.time_zone, first.is_at_venue});
    return is_upcoming && count > 1 ? tr.text(msg("Up next: {what}"), {{"what", summary}}) : summary;
}

// Collects the lines for one reader, in the order of the calls.
struct agenda_writer
{
    const visitor& viewer;
    const page_translator& tr;
    std::vector<agenda_line>& lines;

    void add_problems(db::transaction& tx) const
    {
        auto all = list_staff_problems(tx, rights_of(viewer, right::students), max_problems_read);
        std::ranges::stable_partition(all, &staff_problem::is_critical);
        const site::contact_links contacts(tx, viewer, all, &staff_problem::user_id);
        for (int shown = 0; const auto& problem : all) {
            if (++shown > max_problems_listed) {
                lines.push_back({"problem", tr.text(msg("There are more problems")), "",
                    {{tr.text(msg("Show all")), std::string(health_path)}}});
                break;
            }
            auto facts = problem.course_title;
            if (problem.since)
                facts += (facts.empty() ? "" : " · ") +
                         tr.text(msg("Since {when}."), {{"when", tr.format_time(*problem.since)}});
            lines.push_back({"problem", problem_summary(tr, problem), facts,
                {{tr.text(problem.kind->link), problem.help_page_path()}}});
            if (const auto path = problem_message_path(problem, viewer); !path.empty())
                lines.back().actions.push_back({tr.text(msg("Message these students")), path});
            lines.back().cause = translate(tr, problem.explanation());
            lines.back().advice = tr.text(problem.kind->advice);
            lines.back().alert = problem_alert(tr, problem, viewer, contacts);
        }
    }

    // `all` has the oldest rows first.
    void add_module_agenda_line(const slices::today_line& line, const std::vector<agenda_item>& all) const
    {
        const auto may = rights_of(viewer, line.needs);
        const agenda_item* oldest = nullptr;
        std::int64_t count = 0;
        std::map<base::currency, std::int64_t> sums;
        for (const auto& row : all) {
            if (row.kind != line.kind || !row.is_visible_to(may, line.open_to == slices::audience::authors))
                continue;
            oldest = oldest != nullptr ? oldest : &row;
            count += row.count;
            if (const auto currency = base::parse_currency(row.currency))
                sums[*currency] += row.amount;
        }
        if (oldest == nullptr)
            return;
        std::string total;
        for (const auto& [currency, parts] : sums)
            total += (total.empty() ? "" : " + ") + base::format_money({parts, currency}, tr.language());
        const auto facts = line.is_news ? std::string() : describe_earliest(tr, *oldest, count);
        lines.push_back({line.kind, tr.plural(line.says.front(), line.says.back(), count, {{"total", total}}),
            facts, {{tr.text(line.link), oldest->path}}, line.is_news});
        lines.back().count = count;
        lines.back().total = total;
        if (line.is_critical)
            lines.back().alert = {line.kind, /*is_critical=*/true, lines.back().sentence, {facts},
                {tr.text(line.link), oldest->path}};
    }

    void add_module_agenda_lines(db::transaction& tx, base::time_point midnight) const
    {
        std::vector<std::string> kinds, news;
        for (const auto& s : slices::enabled_slices())
            for (const auto& line : s.today_lines) {
                kinds.push_back(line.kind);
                if (line.is_news)
                    news.push_back(line.kind);
            }
        const auto rows = find_agenda_items(tx, rights_of(viewer, right::member), kinds, news, midnight);
        for (const auto& s : slices::enabled_slices())
            for (const auto& line : s.today_lines)
                add_module_agenda_line(line, rows);
    }

    // `show`: a filter of the list of students.
    void add_student_group(const std::string& show, std::string sentence) const
    {
        agenda_line out{show, std::move(sentence), "", {}};
        if (rights_of(viewer, right::students).can_edit_any())
            out.actions.push_back(
                {tr.text(msg("Message these students")), "/admin/new-message?audience=" + show});
        out.actions.push_back({tr.text(msg("View list")), "/admin/students?audience=" + show});
        lines.push_back(std::move(out));
    }

    void add_stuck_students(const stuck_students& stuck) const
    {
        if (stuck.people > 1)
            add_student_group(
                "stuck", tr.plural(msg("{n} student is stuck"), msg("{n} students are stuck"), stuck.people));
        for (const auto& student : stuck.last_seen) {
            agenda_line line{"stuck_student",
                tr.text(msg("{student} has been stuck on “{lesson}” for a week: {passed} of {total} solved"),
                    {{"student", name_or_email(student.name, student.email)},
                        {"lesson", student.lesson_title}, {"passed", std::to_string(student.steps_passed)},
                        {"total", std::to_string(student.steps_total)}}),
                tr.text(msg("Last seen on Stepik {when}"), {{"when", tr.time_ago(student.last_viewed)}}), {}};
            line.contact = {name_or_email(student.name, student.email), student_page_path(student.user_id)};
            line.actions.push_back({tr.text(msg("Help student")),
                student_page_path(student.user_id) + "?course=" + std::to_string(student.course_id) +
                    "&lesson=" + std::to_string(student.lesson_id) + "#module-" +
                    std::to_string(student.module_id)});
            if (rights_of(viewer, right::students).can_edit(student.course_id))
                line.actions.push_back({tr.text(msg("Send a message")),
                    "/admin/new-message?student=" + base::to_string(student.user_id)});
            lines.push_back(std::move(line));
        }
    }

    void add_blocked_students(const std::vector<blocked_student_count>& all) const
    {
        for (const auto& blocked : all)
            lines.push_back({std::string(stuck_on_tasks),
                tr.plural(msg("{n} student cannot finish a lesson without help"),
                    msg("{n} students cannot finish a lesson without help"), blocked.people),
                blocked.title,
                {{tr.text(msg("View list")), students_path_of(blocked.course_id, stuck_on_tasks)}}});
    }

    void add_inactive_students(int people) const
    {
        if (people >= max_segment_count)
            add_student_group("away", tr.text(msg("{n} or more students have been inactive for two weeks"),
                                          {{"n", tr.number(people)}}));
        else if (people > 0)
            add_student_group("away", tr.plural(msg("{n} student has been inactive for two weeks"),
                                          msg("{n} students have been inactive for two weeks"), people));
    }

    void add_students_without_account(int people) const
    {
        if (people > 0)
            lines.push_back({"no_account",
                tr.plural(
                    msg("{n} student has no account yet"), msg("{n} students have no account yet"), people),
                tr.text(msg("Students get no videos or messages until they sign in.")),
                {{tr.text(msg("Invite students")), "/admin/students?show=no-account"}}});
    }

    // `people`: by course.
    void add_former_students(
        const std::vector<course>& courses, const std::map<std::int64_t, int>& people) const
    {
        for (const auto& course : courses)
            if (const auto found = people.find(course.id); found != people.end() && !course.archived_at)
                lines.push_back({"former", unenrolled_summary(tr, found->second), course.title,
                    {{tr.text(msg("View list")), unenrolled_page_path(course.id)}}});
    }

    void add_expiring_access(db::transaction& tx, const std::vector<std::int64_t>& courses) const
    {
        const site::audience_term within_week{"expiring", "7"};
        site::audience expiring;
        expiring.parts.push_back({.term = within_week, .courses = courses});
        if (const int people = site::count_audience(tx, expiring); people > 0)
            lines.push_back({"ends",
                tr.plural(msg("Access expires for {n} student within a week"),
                    msg("Access expires for {n} students within a week"), people),
                "",
                {{tr.text(msg("View list")), "/admin/students?" + site::to_query_string({{within_week}})}}});
    }
};

} // namespace

agenda read_agenda(db::transaction& tx, const visitor& viewer, const page_translator& tr,
    const std::vector<course>& courses, const std::vector<base::time_point>& days)
{
    agenda out;
    const agenda_writer writer{viewer, tr, out.lines};
    const auto may = rights_of(viewer, right::students);
    for (const auto& c : courses)
        if (may.can_view(c.id))
            out.courses.push_back(c.id);
    out.today = load_daily_activity(tx, out.courses, days);
    const auto stuck = find_stuck_students(tx, out.courses, max_stuck_listed);
    out.headline = out.courses.empty() ? tr.text(msg("Today")) : headline_of(tr, out.today, stuck.people);

    writer.add_problems(tx);
    writer.add_module_agenda_lines(tx, days.at(days.size() - 2));
    writer.add_blocked_students(count_blocked_students(tx, out.courses));
    writer.add_stuck_students(stuck);
    const auto segments = count_student_segments(tx, out.courses);
    writer.add_inactive_students(segments.away);
    writer.add_students_without_account(segments.without_account);
    writer.add_former_students(courses, count_former_students(tx, out.courses));
    writer.add_expiring_access(tx, out.courses);
    std::stable_partition(out.lines.begin(), out.lines.end(), [](const agenda_line& l) { return l.is_news; });
    return out;
}

nlohmann::json agenda_line_json(const agenda_line& line)
{
    nlohmann::json out{{"kind", line.kind}, {"sentence", line.sentence}, {"facts", line.facts},
        {"cause", line.cause}, {"advice", line.advice}, {"is_news", line.is_news}};
    for (const auto& a : line.actions)
        out["actions"].push_back({{"label", a.label}, {"page", a.page}});
    return out;
}

async::task<http::response> today_route(gateway& app, api_call& call)
{
    query_reader query(call.request);
    reader page_reader;
    const auto requested_language = query.language();
    page_reader.time_zone = query.text("time_zone").value_or(page_reader.time_zone);
    query.reject_unread_fields();
    if (!is_time_zone(page_reader.time_zone))
        throw invalid("time_zone", "Invalid time zone. Use a name such as Europe/Kyiv.");
    page_reader.language = response_language(
        call.request, requested_language, call.viewer.language.empty() ? "en" : call.viewer.language);
    const page_translator tr(app.pages, page_reader);
    const auto days = recent_day_starts(tr.now(), 1, page_reader);
    const auto found = co_await app.db.snapshot(
        [&](db::transaction& tx) { return read_agenda(tx, call.viewer, tr, list_courses(tx), days); });
    nlohmann::json out{{"headline", found.headline}, {"lines", nlohmann::json::array()}};
    for (const auto& line : found.lines)
        out["lines"].push_back(agenda_line_json(line));
    co_return http::response::json(200, out);
}

} // namespace coursegate::web_gateway
