#include "coursegate/courses/student_snapshot.hpp"

#include "coursegate/courses/access_explanation.hpp"
#include "coursegate/courses/entitlements.hpp"
#include "coursegate/courses/next_action.hpp"
#include "coursegate/courses/sync_requests.hpp"
#include "coursegate/courses/task_state.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::courses {
namespace {

using texts::msg;

display_state display_state_of(stage current_stage)
{
    switch (current_stage) {
    case stage::open:
        return display_state::open;
    case stage::pending:
    case stage::requested:
    case stage::retrying:
    case stage::being_decided:
        return display_state::unlocking;
    default:
        return display_state::locked;
    }
}

student_snapshot make_snapshot(const base::uuid& user_id, student_facts facts)
{
    student_snapshot out;
    out.now = base::now();
    out.student.user_id = user_id;
    out.student.stepik_user_id = facts.stepik_user_id;
    out.student.has_code = facts.has_code;
    out.student.courses_to_connect = std::move(facts.courses_to_connect);
    out.student.unchecked_courses = std::move(facts.unchecked_courses);
    out.courses = std::move(facts.courses);
    out.home_items = std::move(facts.home_items);
    return out;
}

// The facts common to all lessons of a course; the caller fills in the rest for each lesson.
access_trail make_base_trail(const student_snapshot& snapshot, const student_course& studied)
{
    access_trail out;
    out.now = snapshot.now;
    out.student = snapshot.student;
    out.course = studied.course;
    out.enrollment = studied.enrollment;
    out.may_open_own = studied.may_open_own;
    out.reading = studied.reading;
    out.provider = studied.provider;
    out.closure = studied.closure;
    out.expired = find_expired_access(studied, snapshot.now);
    return out;
}

void apply_verdict(access_trail& trail, const student_course& studied, const verdict& decision)
{
    trail.verdict = decision;
    trail.course.access_until = decision.ends_at;
    trail.entitlement.reset();
    if (decision.entitlement)
        trail.entitlement = studied.entitlements[*decision.entitlement];
}

std::optional<trail_decision> manual_decision_of(const student_course& studied, std::int64_t lesson_id)
{
    const auto held = studied.held.find(lesson_id);
    if (held == studied.held.end() || !held->second.decision)
        return std::nullopt;
    const auto& request = *held->second.decision;
    const bool is_grant = request.kind == manual_request_kind::grant;
    return trail_decision{.open = is_grant,
        .reason = std::string(to_string(is_grant ? reason::granted_manually : reason::locked_manually)),
        .message_to_student = request.message_to_student};
}

// Whether the student can do nothing now to unlock the lesson. It uses the verdict, not the stage, because a lesson
// without a video holds the next one back too.
bool is_blocked(const access_trail& trail)
{
    const auto verdict_reason = trail.verdict.reason;
    return verdict_reason == reason::module_not_open || verdict_reason == reason::cannot_be_passed ||
           (verdict_reason == reason::previous_not_open && trail.is_previous_blocked) ||
           (verdict_reason == reason::not_passed && next_task_of(trail).state != task_state::unsolved);
}

// Runs all statements in one database snapshot. Otherwise a finished check could be shown with results from before it.
async::task<student_snapshot> load_from_one_snapshot(
    db::pool& db, const base::uuid& user_id, bool with_home_items)
{
    co_return co_await db.snapshot(
        [&](db::transaction& tx) { return read_student_snapshot(tx, user_id, with_home_items); });
}

} // namespace

student_snapshot read_student_snapshot(db::transaction& tx, const base::uuid& user_id, bool with_home_items)
{
    auto out =
        make_snapshot(user_id, *load_student_facts(tx, user_id, /*without_snapshot=*/false, with_home_items));
    for (const auto& studied : out.courses)
        if (studied.last_check && !studied.last_check->state.finished_at)
            out.estimates.emplace(studied.course.id,
                estimate_sync(load_recent_syncs(tx, studied.course.id, studied.last_check->request_id)));
    return out;
}

async::task<student_snapshot> load_student_snapshot(
    db::pool& db, const base::uuid& user_id, bool with_home_items)
{
    auto loaded = co_await db.read_once([&](db::transaction& tx) {
        return load_student_facts(tx, user_id, /*without_snapshot=*/true, with_home_items);
    });
    if (loaded)
        co_return make_snapshot(user_id, std::move(*loaded));
    co_return co_await load_from_one_snapshot(db, user_id, with_home_items);
}

struct snapshot_loader::pending_load
{
    base::uuid user_id{};
    std::optional<student_facts> loaded_facts{};
};

snapshot_loader::snapshot_loader(
    async::executor ex, db::pool& db, std::size_t batch_size, std::size_t concurrency, bool with_home_items)
    : db_(db), with_home_items_(with_home_items),
      batcher_(std::move(ex), batch_size,
          [this](std::vector<std::shared_ptr<pending_load>> all) -> async::task<void> {
              std::vector<base::uuid> ids;
              for (const auto& load : all)
                  ids.push_back(load->user_id);
              auto loaded = co_await db_.read_once(
                  [&](db::transaction& tx) { return load_facts_for_students(tx, ids, with_home_items_); });
              for (const auto& load : all)
                  if (std::ranges::count(ids, load->user_id) > 1) // from two tabs or chats
                      load->loaded_facts = loaded[load->user_id];
                  else
                      load->loaded_facts = std::move(loaded[load->user_id]);
          },
          {.concurrency = concurrency})
{}

snapshot_loader::~snapshot_loader() = default;

async::task<student_snapshot> snapshot_loader::load(const base::uuid& user_id)
{
    const auto own_load = std::make_shared<pending_load>();
    own_load->user_id = user_id;
    co_await batcher_.add(own_load);
    if (own_load->loaded_facts)
        co_return make_snapshot(user_id, std::move(*own_load->loaded_facts));
    co_return co_await load_from_one_snapshot(db_, user_id, with_home_items_);
}

std::string_view style_of(display_state state)
{
    switch (state) {
    case display_state::open:
        return "open";
    case display_state::unlocking:
        return "warning";
    case display_state::locked:
        break;
    }
    return "locked";
}

std::string_view state_label_of(display_state state)
{
    switch (state) {
    case display_state::open:
        return msg("unlocked");
    case display_state::unlocking:
        return msg("unlocking");
    case display_state::locked:
        break;
    }
    return msg("locked");
}

std::string_view icon_of(stage current_stage)
{
    if (current_stage == stage::no_video || current_stage == stage::video_unavailable)
        return "no-video";
    const auto state = display_state_of(current_stage);
    return state == display_state::open ? "play" : state == display_state::unlocking ? "sync" : "lock";
}

std::string_view state_label_of(stage current_stage)
{
    if (current_stage == stage::no_video)
        return msg("no video yet");
    if (current_stage == stage::video_unavailable)
        return msg("video unavailable");
    return state_label_of(display_state_of(current_stage));
}

student_status student_status_of(const trail_student& student, const student_course& studied)
{
    student_status out;
    out.has_account = student.user_id.has_value();
    out.stepik_user_id = student.stepik_user_id;
    out.has_code = student.has_code;
    if (studied.enrollment) {
        out.has_left = studied.enrollment->left_at.has_value();
        out.teaches = studied.enrollment->is_teacher;
        if (!out.teaches)
            out.joined_at = studied.enrollment->joined_at;
    }
    out.lessons.resize(studied.lessons.size());
    for (std::size_t i = 0; i < studied.lessons.size(); ++i) {
        const auto& lesson = studied.lessons[i];
        auto& status = out.lessons[i];
        status.passed = lesson.progress && lesson.progress->passed;
        status.in_review = lesson.progress && lesson.progress->in_review;
        status.confirmed = std::ranges::any_of(lesson.grants, [](const trail_grant& grant) {
            return grant.state == grant_state::confirmed && !grant.is_revoked;
        });
        apply_history(studied.held, studied.syllabus->lessons[i].lesson.id, status);
    }
    out.entitlements = studied.entitlements;
    out.own_end = studied.own_end;
    out.is_closed = studied.closure.has_value();
    return out;
}

std::optional<base::time_point> access_expired_at(const student_course& studied, base::time_point now)
{
    const auto holds = [now](const entitlement& e) { return e.is_active_at(now); };
    auto end = studied.own_end ? studied.own_end : studied.course.access_until;
    if (std::ranges::any_of(studied.entitlements, holds)) // a purchase lasts up to the later of the two dates
        end = studied.course.access_until ? std::max(studied.course.access_until, studied.own_end)
                                          : std::nullopt;
    return end && *end <= now ? end : std::nullopt;
}

std::string access_expiry_text(const texts::localizer& tr, const student_course& studied)
{
    if (studied.closure)
        return tr.text(msg("Closed by the author"));
    auto course_for_student = studied.course;
    const auto end_of = [&](std::int64_t lesson_id) {
        return end_of_access(studied.course, studied.own_end, studied.entitlements, lesson_id, tr.now());
    };
    course_for_student.access_until = end_of(/*lesson_id=*/0);
    const auto out = access_expiry_text(tr, course_for_student);
    const auto lasts_longer = [&](const entitlement& e) {
        return end_of(e.lesson_id) != course_for_student.access_until;
    };
    return !out.empty() && std::ranges::any_of(studied.entitlements, lasts_longer)
               ? tr.text(msg("{end}, except purchased or gifted videos"), {{"end", out}})
               : out;
}

void evaluate_lesson_access(db::transaction& tx, access_trail& trail)
{
    const auto& student = trail.student;
    const auto& course = trail.course;
    trail.course.reserved = load_reservation(tx, course.id);
    student_course studied;
    if (student.user_id) {
        auto facts = load_student_facts(tx, *student.user_id, /*without_snapshot=*/false);
        trail.student.courses_to_connect = facts->courses_to_connect;
        trail.student.unchecked_courses = facts->unchecked_courses;
        for (auto& known : facts->courses)
            if (known.course.id == course.id)
                studied = std::move(known);
    }
    if (!studied.syllabus) { // as far as we know, the student is not in this course
        studied.course = course;
        studied.enrollment = trail.enrollment;
        studied.syllabus = read_syllabus(tx, course, /*version=*/"");
        studied.lessons.resize(studied.syllabus->lessons.size());
        if (student.user_id)
            read_held_lessons(tx, *student.user_id, studied);
    }
    const auto verdicts =
        evaluate_access(course, studied.syllabus->terms, student_status_of(student, studied), base::now());
    trail.closure = studied.closure;
    trail.expired = find_expired_access(studied, base::now());
    apply_verdict(trail, studied, verdicts.at(studied.syllabus->index_by_lesson.at(trail.lesson.id)));
    if (trail.verdict.reason != reason::previous_not_open)
        return;
    student_snapshot view;
    view.student = student;
    view.now = base::now();
    for_each_lesson(view, studied, [&](const visible_lesson& lesson) {
        if (lesson.trail.lesson.id == trail.lesson.id)
            trail.is_previous_blocked = lesson.trail.is_previous_blocked;
    });
}

void for_each_lesson(const student_snapshot& snapshot, const student_course& studied,
    const std::function<void(const visible_lesson&)>& show, std::int64_t named)
{
    auto trail = make_base_trail(snapshot, studied);
    const auto verdicts = evaluate_access(
        studied.course, studied.syllabus->terms, student_status_of(snapshot.student, studied), snapshot.now);
    for (std::size_t i = 0; i < studied.lessons.size(); ++i) {
        const auto& lesson = studied.syllabus->lessons[i];
        trail.lesson = lesson.lesson;
        trail.rule = lesson.rule;
        apply_verdict(trail, studied, verdicts[i]);
        trail.media = lesson.media;
        trail.progress = studied.lessons[i].progress;
        trail.decision = manual_decision_of(studied, lesson.lesson.id);
        trail.grants = studied.lessons[i].grants;
        trail.watching = studied.lessons[i].watching;
        const auto current_stage = stage_of(trail);
        // The student only has to wait: the lesson unlocks with the previous lesson, which is unlocked or unlocking.
        const bool follows = current_stage == stage::waits_for_previous && trail.verdict.basis;
        const auto state = follows ? display_state::unlocking : display_state_of(current_stage);
        if (lesson.lesson.is_removed && state == display_state::locked &&
            current_stage != stage::video_unavailable && lesson.lesson.id != named)
            continue; // the lesson has left the course and is not unlocked for this student
        show({trail, current_stage, state, follows});
        if (lesson.lesson.is_removed)
            continue;
        trail.previous = lesson.lesson;
        trail.is_previous_blocked = is_blocked(trail);
    }
}

} // namespace coursegate::courses
