#include "handlers/people/student_account_permissions.hpp"

#include "domain/errors.hpp"
#include "storage/accounts/profile.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/lesson_access_batches.hpp"
#include "storage/people/student_search_and_timeline.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/courses/syllabus.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::web_gateway {
namespace {

// A manual grant outweighs neither a closure nor the end of access, so it is refused in both cases instead of being
// reported as done.
void require_access(db::transaction& tx, const base::uuid& user_id, const course& course,
    const std::vector<user_lesson>& lessons)
{
    courses::student_course student;
    student.course = course;
    auto facts = courses::load_student_facts(tx, user_id, /*without_snapshot=*/false);
    if (const auto found =
            std::ranges::find(facts->courses, course.id, [](const auto& entry) { return entry.course.id; });
        found != facts->courses.end())
        student = std::move(*found);
    if (student.closure)
        throw site::validation_error(
            "course", texts::msg("The course is closed for this student. Reopen it first."));
    const auto now = base::now();
    for (const auto& target : lessons)
        if (const auto end =
                end_of_access(student.course, student.own_end, student.entitlements, target.lesson_id, now);
            end && *end <= now)
            throw site::validation_error("course",
                texts::msg(
                    "The student’s access has ended. Set a later date under “Access expiry for this student” first."));
}

void reject_api_key_for_staff(const staff_member& staff, const student_record& found)
{
    if (!staff.may_grant_sign_in(found.is_staff))
        throw request_error(error_kind::forbidden, slug::forbidden,
            "This user has a staff role. Their sign-in methods can only be changed on the website, not with "
            "an API key.",
            "id");
}

} // namespace

void authorize_code_reset(db::transaction& tx, const staff_member& staff, const base::uuid& id)
{
    authorize_account_edit(tx, staff, id);
    reject_api_key_for_staff(staff, require_student(tx, scope_of(staff), id));
}

void authorize_account_edit(
    db::transaction& tx, const staff_member& staff, const base::uuid& id, const user_changes& changes)
{
    // A concurrent ownership verification is either visible here or runs after the change.
    lock_user_row(tx, id);
    const auto found = require_student(tx, scope_of(staff), id);
    if (!staff.may_change_account(found.is_staff, found.created_by))
        throw request_error(
            error_kind::forbidden, slug::forbidden, "You can only edit accounts that you created.", "id");
    if (changes.changes_sign_in_methods(found.user))
        reject_api_key_for_staff(staff, found);
    // Only its owner can prove a Telegram account; authors send an invitation for that.
    if (changes.telegram_id && *changes.telegram_id && *changes.telegram_id != found.user.telegram_id &&
        !staff.rights.changes_all)
        throw request_error(error_kind::forbidden, slug::forbidden,
            "Only its owner can link a Telegram account. Invite the student to the bot.", "id");
    if (changes.changes_sign_in_methods(found.user) &&
        !staff.may_edit_sign_in_methods(found.is_staff, found.created_by, found.has_signed_in))
        throw request_error(error_kind::forbidden, slug::forbidden,
            "This user has already signed in. Only they can change their email address and linked accounts.",
            "id");
}

void authorize_sign_in_change(db::transaction& tx, const staff_member& staff, const base::uuid& id)
{
    const auto found = require_student(tx, scope_of(staff), id);
    if (!staff.may_edit_sign_in_methods(found.is_staff, found.created_by, found.has_signed_in))
        throw request_error(error_kind::forbidden, slug::forbidden,
            "Only this user can link external accounts: they have already signed in, or you did not create "
            "the account.",
            "id");
}

bool may_restore_access(db::transaction& tx, const staff_member& staff, const base::uuid& id)
{
    const auto found = require_student(tx, scope_of(staff), id);
    const bool is_own = found.is_own && !found.is_unconfirmed_match;
    return staff.may_restore_access(found.is_staff, is_own, has_multiple_authors(tx, scope_of(staff), id));
}

void authorize_restore_access(db::transaction& tx, const staff_member& staff, const base::uuid& id)
{
    if (!may_restore_access(tx, staff, id))
        throw request_error(error_kind::forbidden, slug::forbidden,
            "This user has a staff role, has courses from other authors, or is not your student. Only an "
            "admin can do this, on the website.",
            "id");
}

requested_lessons request_lesson_access(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const lesson_access_input& params)
{
    const auto course = require_course(tx, params.course_id, "course");
    std::vector<user_lesson> lessons;
    for (const auto& l : load_course_lessons(tx, course.id))
        if (params.all ? !l.is_removed : params.lessons.contains(l.id))
            lessons.push_back({user_id, l.id});
    if (lessons.empty() || (!params.all && lessons.size() != params.lessons.size()))
        throw request_error(error_kind::not_found, slug::lesson_not_found,
            "This lesson was not found in the course.", "lessons");
    if (params.unlocks)
        require_access(tx, user_id, course, lessons);
    const auto batch = create_access_batch(tx, by, params.unlocks, course.id, lessons);
    requested_lessons out;
    out.batch_id = batch.batch_id;
    for (std::size_t i = 0; i < lessons.size(); ++i)
        out.requests.emplace(lessons[i].lesson_id, batch.requests[i]);
    return out;
}

} // namespace coursegate::web_gateway
