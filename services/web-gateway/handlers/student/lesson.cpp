#include "handlers/student/lesson.hpp"

#include "domain/errors.hpp"
#include "domain/student/playback_access.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/student/dashboard_html.hpp"
#include "handlers/student/lesson_link.hpp"
#include "handlers/student/lesson_lookup.hpp"
#include "handlers/student/lesson_panels.hpp"
#include "handlers/student/player.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/free_lessons.hpp"
#include "storage/catalog/lesson_descriptions.hpp"
#include "storage/people/student_search_and_timeline.hpp"
#include "storage/stepik_progress.hpp"
#include "storage/student/boomstream_codes.hpp"
#include "storage/student/play_links.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/courses/access_explanation.hpp"
#include "coursegate/courses/dashboard_view.hpp"
#include "coursegate/courses/next_action.hpp"
#include "coursegate/courses/syllabus.hpp"
#include "coursegate/input/access_code.hpp"
#include "coursegate/site/markdown.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace coursegate::web_gateway {
namespace {

// The student's Boomstream access codes, by part number.
using codes_by_part = std::map<int, base::secret>;

class lesson_page_builder
{
public:
    // `student` is set when a staff member views the lesson as that student. It is null when students view their own
    // lessons.
    lesson_page_builder(
        const gateway& app, const reader& page_reader, const viewed_student* student = nullptr)
        : app_(app), page_reader_(page_reader), student_(student)
    {}

    nlohmann::json course_choice_json(std::int64_t lesson_id, const std::vector<found_lesson>& all) const
    {
        nlohmann::json out;
        out["lesson_title"] = all.front().trail.lesson.name();
        out["courses"] = nlohmann::json::array();
        for (const auto& found : all) {
            out["courses"].push_back({{"course_title", found.trail.course.name()},
                {"path", path_of_lesson(lesson_id, found.trail.course.id)}, {"state", style_of(found.state)},
                {"state_label", text(state_label_of(found.state))}});
        }
        return out;
    }

    nlohmann::json api_json(const found_lesson& found) const
    {
        const auto& lesson = found.trail.lesson;
        auto out = access_details_json(found);
        out.erase("to_author");
        if (out["link"] == "")
            out["link"] = nullptr;
        out["course_id"] = found.trail.course.id;
        out["course_title"] = found.trail.course.name();
        out["module_title"] = lesson.module_title;
        out["lesson_id"] = lesson.id;
        out["title"] = lesson.name();
        out["path"] = path_of_lesson(lesson.id, found.trail.course.id);
        out["state"] = json_of(found.state);
        out["state_label"] = text(state_label_of(found.state));
        out["rule"] = json_of(found.trail.rule);
        out["unlock_not_before"] = json_of(found.trail.verdict.not_before);
        out["progress"] = progress_json(found.trail);
        out["last_read_at"] =
            json_of(found.trail.enrollment ? found.trail.enrollment->last_read_at : std::nullopt);
        out["parts"] = nlohmann::json::array();
        for (const auto& part : parts_json(found, std::nullopt))
            out["parts"].push_back({{"part", part.at("part")}, {"title", part.at("part_title")}});
        out["before"] = json_of(found.before ? std::optional(found.before->id) : std::nullopt);
        out["after"] = json_of(found.after ? std::optional(found.after->trail.lesson.id) : std::nullopt);
        return out;
    }

    nlohmann::json page_json(const found_lesson& found, const std::optional<play_link>& pending_link,
        const codes_by_part& codes = {}) const
    {
        const auto& lesson = found.trail.lesson;
        nlohmann::json out;
        out["lesson_id"] = lesson.id;
        out["course_id"] = found.trail.course.id;
        out["lesson_title"] = lesson.name();
        out["course_title"] = found.trail.course.name();
        out["on_stepik"] = stepik_step_url(lesson.id, {});
        out["state"] = style_of(found.state);
        out["icon"] = icon_of(found.current_stage);
        out["state_label"] = text(state_label_of(found.current_stage));
        out["from"] = path_of_lesson(lesson.id, found.trail.course.id);
        out["updating"] = found.state == display_state::unlocking ? "true" : "false";
        out["before"] =
            found.before ? adjacent_lesson_json(*found.before, found.trail.course.id) : nlohmann::json();
        out["after"] = found.after ? next_lesson_json(*found.after) : nlohmann::json();
        out["sentence"] = status_message(found).sentence; // for screen readers
        out["parts"] = parts_json(found, pending_link, codes);
        out["has_codes"] =
            std::ranges::any_of(out["parts"], [](const auto& part) { return part.contains("typed_code"); });
        out["is_unwatched"] = has_unwatched_part(found.trail);
        out["is_passed"] = found.trail.progress && found.trail.progress->passed;
        if (found.state == display_state::open) {
            out["video_caption"] = video_caption(found.trail);
            if (has_extra_message(found.trail))
                out["note"] = access_details_json(found);
        }
        else {
            out["lock_details"] = access_details_json(found);
            if (found.current_stage == stage::steps_missing)
                add_step_progress(found.trail, out["lock_details"]);
            if (out["lock_details"]["to_author"] == true && found.trail.course.contact.empty() &&
                found.current_stage != stage::no_code)
                out["lock_details"]["action"] = text(msg("Contact the author"));
        }
        if (student_ != nullptr)
            out["seen_as"] = {{"path", student_->path}, {"email", student_->email}};
        return out;
    }

private:
    // "12:40 · Videos open until 5 January 2027"
    std::string video_caption(const access_trail& trail) const
    {
        const auto seconds = courses::make_video_view(trail, /*is_open=*/true).seconds;
        auto out = seconds > 0 ? courses::format_video_time(seconds) : std::string();
        if (const auto expiry = access_expiry_text(make_localizer(), trail.course); !expiry.empty())
            out += (out.empty() ? "" : " · ") + expiry;
        return out;
    }

    // Where the student was last in a part, in seconds; 0: at its beginning or end.
    static int resume_position(const access_trail& trail, int part)
    {
        for (const auto& w : trail.watching)
            if (w.part == part)
                return w.position;
        return 0;
    }

    nlohmann::json adjacent_lesson_json(const lesson& lesson, std::int64_t course_id) const
    {
        nlohmann::json out;
        out["path"] = student_ != nullptr ? lesson_path(*student_, course_id, lesson.id)
                                          : path_of_lesson(lesson.id, course_id);
        out["adjacent_title"] = lesson.name();
        return out;
    }

    // For a lesson with unsolved tasks: labels the button "Solve on Stepik", and adds a progress bar.
    void add_step_progress(const access_trail& trail, nlohmann::json& details) const
    {
        details["action"] = text(msg("Solve on Stepik"));
        if (trail.lesson.gradable_steps > 0 && trail.student.stepik_user_id)
            details["facts"].erase(0); // the sentence already says this
        if (trail.progress && trail.progress->steps_passed > 0)
            details["solved"] = {
                {"passed", trail.progress->steps_passed}, {"total", trail.progress->steps_total}};
    }

    nlohmann::json next_lesson_json(const following_lesson& next) const
    {
        auto out = adjacent_lesson_json(next.trail.lesson, next.trail.course.id);
        out["state"] = style_of(next.state);
        out["icon"] = icon_of(next.current_stage);
        out["state_label"] = text(state_label_of(next.current_stage));
        const bool is_to_solve = next.current_stage == stage::steps_missing;
        out["task_progress"] = is_to_solve ? task_progress_text(make_localizer(), next.trail) : std::string();
        if (is_to_solve && next.trail.progress)
            out["solved"] = {
                {"passed", next.trail.progress->steps_passed}, {"total", next.trail.progress->steps_total}};
        const auto video = courses::make_video_view(next.trail, next.state == display_state::open);
        out["poster"] = video.poster;
        if (next.state == display_state::open && !next.trail.media.empty() && student_ == nullptr)
            out["to_play"] = {{"next_id", next.trail.lesson.id}, {"next_part", video.part}};
        if (is_to_solve)
            out["to_solve"] =
                explain_access(make_localizer(), next.trail, next.current_stage).link.value_or("");
        return out;
    }

    nlohmann::json parts_json(const found_lesson& found, const std::optional<play_link>& pending_link,
        const codes_by_part& codes = {}) const
    {
        auto out = nlohmann::json::array();
        const int part_to_resume = courses::make_video_view(found.trail, /*is_open=*/true).part;
        std::string last_code; // consecutive parts with the same code show it once
        for (const auto& video : found.trail.media) {
            if (watchable_part(found.trail, video.part) == nullptr ||
                courses::is_unavailable(found.trail, video))
                continue;
            nlohmann::json item;
            item["part"] = video.part;
            item["several"] = found.trail.media.size() > 1;
            item["part_title"] = title_of_part(make_localizer(), found.trail, video);
            item["poster"] = video.poster;
            if (const auto position = resume_position(found.trail, video.part); position > 0) {
                item["position"] = courses::format_video_time(position);
                item["elapsed"] = position;
                if (video.seconds > 0)
                    item["seconds"] = *video.seconds;
            }
            item["is_next"] = video.part == part_to_resume;
            item["has_link"] = pending_link && pending_link->part == video.part;
            item["frame"] =
                earned_frame_json(app_, item["part_title"], item["has_link"] ? &*pending_link : nullptr);
            if (const auto code = codes.find(video.part);
                code != codes.end() && code->second.expose() != last_code)
            {
                last_code = code->second.expose();
                item["typed_code"] = input::format_access_code(last_code);
            }
            out.push_back(std::move(item));
        }
        if (!out.empty() &&
            std::ranges::none_of(out, [](const auto& part) { return part["is_next"] == true; }))
            out.front()["is_next"] = true;
        return out;
    }

    texts::localizer make_localizer() const
    {
        return texts::localizer(app_.pages.translations(), page_reader_);
    }

    access_explanation status_message(const found_lesson& found) const
    {
        const auto tr = make_localizer();
        return explain_access(
            tr, found.trail, found.current_stage, [&](base::time_point day) { return tr.format_day(day); },
            app_.urls.link_stepik_url());
    }

    // The access explanation for the student, and the facts behind it.
    nlohmann::json access_details_json(const found_lesson& found) const
    {
        const auto explanation = status_message(found);
        nlohmann::json out;
        out["sentence"] = explanation.sentence;
        out["action"] = found.unlocks_with_previous ? std::string() : explanation.action;
        out["link"] = explanation.link.value_or("");
        // Hide the link from staff: that page links the Stepik account of anyone who opens it.
        if (explanation.link == courses::connect_stepik_path)
            out["link"] = student_ != nullptr ? ""
                                              : with_return_to_lesson(*explanation.link,
                                                    found.trail.course.id, found.trail.lesson.id);
        out["to_author"] = explanation.to_author;
        auto& facts = out["facts"] = nlohmann::json::array();
        const auto fact = [&](std::string_view label, std::string value) {
            nlohmann::json item;
            item["label"] = text(label);
            item["value"] = std::move(value);
            facts.push_back(std::move(item));
        };
        if (found.trail.lesson.gradable_steps > 0 && found.trail.student.stepik_user_id)
            fact(msg("Tasks solved on Stepik"),
                text(msg("{passed} of {total}"),
                    {{"passed",
                         std::to_string(found.trail.progress ? found.trail.progress->steps_passed : 0)},
                        {"total",
                            std::to_string(found.trail.progress ? found.trail.progress->steps_total
                                                                : found.trail.lesson.gradable_steps)}}));
        // Fresher progress would change nothing for a lesson that waits for a date or is closed.
        const bool ignores_progress =
            found.current_stage == stage::scheduled || found.current_stage == stage::waits_for_days ||
            found.current_stage == stage::revoked || found.current_stage == stage::course_closed ||
            found.current_stage == stage::access_ended;
        if (!ignores_progress && found.trail.enrollment && found.trail.enrollment->last_read_at)
            fact(msg("Progress synced from Stepik"),
                app_.pages.time_ago(*found.trail.enrollment->last_read_at, found.trail.now, page_reader_));
        std::optional<base::time_point> last_requested_at;
        for (const auto& grant : found.trail.grants)
            if (grant.requested_at && (!last_requested_at || *grant.requested_at > *last_requested_at))
                last_requested_at = grant.requested_at;
        // A lesson that was unlocked and then locked again still has the time of its old request, which would mislead.
        if (last_requested_at &&
            (found.state != display_state::locked || found.current_stage == stage::needs_author))
            fact(msg("Video access requested"),
                app_.pages.time_ago(*last_requested_at, found.trail.now, page_reader_));
        return out;
    }

    std::string text(std::string_view msgid, const values& args = {}) const
    {
        return app_.pages.text(page_reader_.language, msgid, args);
    }

    const gateway& app_;
    const reader& page_reader_;
    const viewed_student* student_;
};

// The requested lesson, and the unused play link to show with it.
struct requested_lesson
{
    student_snapshot view{};
    std::vector<found_lesson> in_courses;
    std::optional<play_link> unused_link{};
    codes_by_part codes{}; // of the parts that are open
    bool is_free = false;  // not open to the student, and plays for anybody
    lesson_homework homework{};
    std::string description{};
};

// A locked lesson hides its description, which may link to paid materials.
std::string visible_description(db::transaction& tx, const found_lesson& found)
{
    return found.state == display_state::open
               ? load_lesson_description(tx, found.trail.course.id, found.trail.lesson.id)
               : "";
}

// The notice on a locked lesson while the student's "Refresh progress" is pending or has failed; else empty.
std::string refresh_status_text(
    const texts::localizer& tr, const student_snapshot& view, const found_lesson& found)
{
    for (const auto& enrolled_course : view.courses) {
        if (enrolled_course.course.id != found.trail.course.id || !enrolled_course.last_check ||
            found.state != display_state::locked)
            continue;
        const auto& check = enrolled_course.last_check->state;
        if (!check.finished_at)
            return tr.text(msg("Checking your progress on Stepik…"));
        const bool was_read_since =
            enrolled_course.enrollment && enrolled_course.enrollment->last_read_at > check.finished_at;
        if (check.outcome == events::sync_outcome::failed &&
            (found.current_stage == stage::steps_missing || is_blocked_by_tasks(found.current_stage)) &&
            !was_read_since)
            return tr.text(msg("Stepik did not respond. Try again in a minute."));
    }
    return {};
}

// Whether a Boomstream call for the lesson may still be queued. A lesson's videos are requested one after another, so
// at the stage `requested` its later parts may be waiting.
bool may_be_queued(const found_lesson& found)
{
    return found.current_stage == stage::being_decided || found.current_stage == stage::pending ||
           (found.current_stage == stage::requested && found.trail.media.size() > 1);
}

// Chooses the lesson for "Up next". That is the following lesson, unless it is locked: then it is the later lesson in
// which the student can watch or solve something.
found_lesson with_up_next(const student_snapshot& view, found_lesson current)
{
    if (current.state != display_state::open || !current.after ||
        current.after->state != display_state::locked)
        return current;
    const auto& own = *std::ranges::find_if(
        view.courses, [&](const auto& c) { return c.course.id == current.trail.course.id; });
    const auto& positions = own.syllabus->index_by_lesson;
    const auto next = courses::choose_next_action(view, own, [&](const visible_lesson& lesson) {
        return positions.at(lesson.trail.lesson.id) > positions.at(current.trail.lesson.id);
    });
    if (next.lesson_id != current.after->trail.lesson.id)
        if (const auto found = find_lesson(view, own, next.lesson_id))
            current.after = {found->trail, found->current_stage, found->state};
    return current;
}

// The page's data, for a lesson that is in one course.
nlohmann::json lesson_page_json(const gateway& app, const reader& page_reader,
    const requested_lesson& requested, const std::optional<play_link>& pending_link,
    const viewed_student* student = nullptr)
{
    const auto found = with_up_next(requested.view, requested.in_courses.front());
    const texts::localizer tr(app.pages.translations(), page_reader);
    auto out = lesson_page_builder(app, page_reader, student).page_json(found, pending_link, requested.codes);
    out.update(lesson_list_json(tr, requested.view, found.trail, student));
    out["homework"] = homework_json(tr, requested.homework, found.trail.lesson.id);
    out["description_html"] = markdown_to_html(requested.description, 2);
    out["is_free"] = requested.is_free;
    out["refresh_status"] = refresh_status_text(tr, requested.view, found);
    return out;
}

async::task<requested_lesson> load_requested_lesson(
    gateway& app, http::request& request, const visitor& viewer)
{
    const auto lesson_id = lesson_id_of(request);
    const auto course_id = course_id_of(request);
    auto requested = co_await app.db.snapshot([&](db::transaction& tx) {
        requested_lesson out;
        out.view = read_student_snapshot(tx, viewer.user_id);
        out.in_courses = require_lesson_matches(out.view, lesson_id, course_id);
        if (out.in_courses.size() == 1) {
            const auto& found = out.in_courses.front();
            const auto shown_id = found.trail.lesson.id;
            out.unused_link = find_unused_play_link(tx, viewer.session_id, found.trail.course.id, shown_id);
            out.codes = load_boomstream_codes(tx, app.keys, viewer.user_id, found.trail);
            out.is_free = found.state != display_state::open &&
                          !free_videos_of(tx, found.trail.course.id, shown_id).empty();
            out.description = out.is_free ? load_lesson_description(tx, found.trail.course.id, shown_id)
                                          : visible_description(tx, found);
            out.homework = homework_of(tx, viewer.user_id, found.trail.course.id, shown_id);
        }
        return out;
    });
    const auto& here = requested.in_courses.front();
    if (may_be_queued(here)) {
        const auto by = viewer.as_actor(request);
        co_await app.db.transact([&](db::transaction& tx) {
            prioritize_lesson(tx, by, viewer.user_id, here.trail.course.id, here.trail.lesson.id);
        });
    }
    co_return requested;
}

// The page for staff who open the link of a student's lesson and do not have that lesson themselves. Nothing
// in any other case.
std::optional<nlohmann::json> staff_fallback_json(
    db::transaction& tx, const visitor& viewer, std::int64_t lesson_id, std::optional<std::int64_t> course_id)
{
    const auto is_requested_course = [&](std::int64_t id) { return !course_id || id == *course_id; };
    for (const auto& c : read_student_snapshot(tx, viewer.user_id).courses)
        if (is_requested_course(c.course.id) && c.syllabus->index_by_lesson.contains(lesson_id))
            return std::nullopt;
    const auto may = rights_of(viewer, right::member);
    for (const auto id : courses_with_lesson(tx, lesson_id)) {
        if (!is_requested_course(id) || !may.can_view(id))
            continue;
        nlohmann::json out;
        out["course_title"] = require_course(tx, id, "course").name();
        out["course_path"] = path_of_course(id);
        out["lesson_id"] = lesson_id;
        out["may_preview"] = rights_of(viewer, right::course).can_edit(id);
        out["is_author"] = viewer.authors_of.contains(id);
        out["sees_students"] = rights_of(viewer, right::students).can_view(id);
        for (const auto& l : load_course_lessons(tx, id))
            if (l.id == lesson_id)
                out["lesson_title"] = l.name();
        return out;
    }
    return std::nullopt;
}

async::task<http::response> own_lesson_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto page_reader = reader_of(viewer);
    const auto loaded = co_await load_requested_lesson(app, request, viewer);
    const lesson_page_builder builder(app, page_reader);
    if (loaded.in_courses.size() > 1)
        co_return app.pages.render("select_course",
            builder.course_choice_json(lesson_id_of(request), loaded.in_courses), page_reader);
    auto out = app.pages.render(
        "lesson", lesson_page_json(app, page_reader, loaded, loaded.unused_link), page_reader);
    app.urls.allow_player(out);
    co_return out;
}

// For a lesson that is in none of the student's courses: redirects to its /go link, whose page says how to join the
// course or waits for the enrollment to be read from Stepik.
async::task<http::response> unknown_lesson_page(
    gateway& app, const http::request& request, const visitor& viewer)
{
    const auto lesson_id = lesson_id_of(request);
    const auto requested_course_id = course_id_of(request);
    co_return http::response::redirect(co_await app.db.snapshot([&](db::transaction& tx) -> std::string {
        const auto view = read_student_snapshot(tx, viewer.user_id);
        auto candidates = courses_with_lesson(tx, lesson_id);
        std::ranges::stable_partition(
            candidates, [&](std::int64_t id) { return view.student.is_unchecked(id); });
        for (const auto course_id : candidates)
            if (requested_course_id.value_or(course_id) == course_id &&
                std::ranges::none_of(
                    view.courses, [&](const auto& own) { return own.course.id == course_id; }))
                return lesson_link_path(course_id, lesson_id);
        throw request_error(
            error_kind::not_found, slug::lesson_not_found, "You do not have access to this lesson.", "id");
    }));
}

} // namespace

async::task<http::response> lesson_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto page_reader = reader_of(viewer);
    if (rights_of(viewer, right::member).is_staff()) {
        const auto lesson_id = lesson_id_of(request);
        const auto course_id = course_id_of(request);
        const auto staff_page = co_await app.db.snapshot(
            [&](db::transaction& tx) { return staff_fallback_json(tx, viewer, lesson_id, course_id); });
        if (staff_page)
            co_return app.pages.render("lesson_for_staff", *staff_page, page_reader);
    }
    try {
        co_return co_await own_lesson_page(app, request, viewer);
    }
    catch (const request_error& error) {
        if (error.kind() != error_kind::not_found)
            throw;
    }
    co_return co_await unknown_lesson_page(app, request, viewer);
}

// The view is audited, as in view_as_student_page. It is a GET nevertheless, because the audit row is its only effect.
async::task<http::response> lesson_as_student_page(
    gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    const auto course_id = path_id(request, "course_id");
    const auto lesson_id = path_id(request, "lesson_id");
    const auto by = viewer.as_actor(request);
    const auto target = audit_user_name(id);
    student_record found;
    const auto lessons = co_await app.db.transact([&](db::transaction& tx) {
        found = require_student(tx, scope_of(staff_member_of(viewer)), id);
        requested_lesson out;
        out.view = load_scoped_student_view(tx, rights_of(viewer), id);
        out.in_courses = require_lesson_matches(out.view, lesson_id, course_id);
        out.description = visible_description(tx, out.in_courses.front());
        write_audit(tx, by, "user.impersonate",
            target + "/course/" + std::to_string(course_id) + "/lesson/" + std::to_string(lesson_id), nullptr,
            nullptr);
        return out;
    });
    auto page_reader = reader_of(viewer);
    page_reader.language = found.user.locale;
    const viewed_student student{student_page_path(id), name_or_email("", found.user.email)};
    co_return app.pages.render(
        "lesson", lesson_page_json(app, page_reader, lessons, std::nullopt, &student), page_reader);
}

async::task<nlohmann::json> lesson_data(
    gateway& app, http::request& request, const visitor& viewer, const reader& page_reader)
{
    const auto loaded = co_await load_requested_lesson(app, request, viewer);
    const lesson_page_builder builder(app, page_reader);
    co_return loaded.in_courses.size() > 1
        ? builder.course_choice_json(lesson_id_of(request), loaded.in_courses)
        : lesson_page_json(app, page_reader, loaded, std::nullopt);
}

async::task<http::response> own_lesson_route(gateway& app, http::request& request, const visitor& viewer)
{
    const auto lesson_id = path_id(request, "id");
    query_reader query(request);
    const auto course_id = query.id("course");
    query.reject_unread_fields();
    std::string description;
    const auto found = co_await app.db.snapshot([&](db::transaction& tx) {
        auto out = require_lesson_matches(read_student_snapshot(tx, viewer.user_id), lesson_id, course_id);
        auto& t = out.front().trail;
        if (out.size() == 1 && t.enrollment && t.student.stepik_user_id) // with every step that is missing
            t.progress = progress_of(tx, t.course.id, *t.student.stepik_user_id, t.lesson.id);
        description = visible_description(tx, out.front());
        return out;
    });
    if (found.size() > 1) {
        std::vector<std::int64_t> courses;
        for (const auto& p : found)
            courses.push_back(p.trail.course.id);
        throw ambiguous_course_error(courses);
    }
    const auto page_reader = reader_of(viewer);
    const lesson_page_builder builder(app, page_reader);
    auto out = builder.api_json(found.front());
    out["description"] = description;
    co_return http::response::json(200, out);
}

} // namespace coursegate::web_gateway
