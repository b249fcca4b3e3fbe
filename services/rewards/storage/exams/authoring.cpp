#include "storage/exams/authoring.hpp"

#include "storage/exams/exam_queries.hpp"
#include "storage/exams/question_json.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/free_access.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace coursegate::rewards {
namespace {

using texts::msg;

// FOR NO KEY UPDATE does not block students who start an attempt.
constexpr db::statement lock_exam_to_change{
    "rewards.lock_exam_to_change", "select from rewards.exams where exam_id = $1 for no key update"};
constexpr db::statement lock_exam_to_delete{
    "rewards.lock_exam_to_delete", "select from rewards.exams where exam_id = $1 for update"};

constexpr db::statement insert_exam{"rewards.insert_exam", R"(
    insert into rewards.exams (exam_id, course_id, title, questions_per_attempt, minutes, pass_percent, attempt_count, retake_wait_minutes)
    select $1, course_id, $3, $4, $5, $6, $7, $8 from catalog.v_course_titles where course_id = $2)"};

constexpr db::statement update_exam{"rewards.update_exam", R"(
    update rewards.exams set title = $2, questions_per_attempt = $3, minutes = $4, pass_percent = $5, attempt_count = $6, retake_wait_minutes = $7
    where exam_id = $1)"};

constexpr db::statement select_exam_use{"rewards.select_exam_use", R"(
    select exists (select from rewards.certificate_templates where exam_id = $1) as is_required,
      exists (select from rewards.exam_attempts where exam_id = $1 and submitted_at is null and not is_preview) as is_being_taken)"};

constexpr db::statement select_exam_products{
    "rewards.select_exam_products", "select from catalog.v_item_offers where item_id = $1"};

constexpr db::statement delete_one_exam{
    "rewards.delete_one_exam", "delete from rewards.exams where exam_id = $1"};

constexpr db::statement insert_questions{"rewards.insert_questions", R"(
    insert into rewards.questions
      (question_id, exam_id, kind, text, options, step_id, option_order, is_case_sensitive, lesson_id)
    select (q ->> 'question_id')::uuid, $1, q ->> 'kind', q ->> 'text', q -> 'options', (q ->> 'step_id')::bigint,
      q ->> 'option_order', (q ->> 'is_case_sensitive')::boolean, (q ->> 'lesson_id')::bigint
    from jsonb_array_elements($2::jsonb) with ordinality as given (q, n) order by n)"};

// `updated_at` resets the question's statistics, so it stays if only the lesson changes.
constexpr db::statement update_question{"rewards.update_question", R"(
    update rewards.questions set kind = $2, text = $3, options = $4::jsonb, option_order = $5, is_case_sensitive = $6,
      lesson_id = $7, updated_at = case
        when (kind, text, options, option_order, is_case_sensitive) = ($2, $3, $4::jsonb, $5, $6) then updated_at else now() end
    where question_id = $1
      and (kind, text, options, option_order, is_case_sensitive, lesson_id) is distinct from ($2, $3, $4::jsonb, $5, $6, $7::bigint))"};

constexpr db::statement delete_one_question{
    "rewards.delete_one_question", "delete from rewards.questions where question_id = $1"};

site::request_error exam_conflict_error(
    std::string_view slug, const input::error_message& message, std::string field)
{
    site::request_error out(site::error_kind::conflict, slug, message.in_english(), std::move(field));
    out.set_user_message(message);
    return out;
}

} // namespace

void audit_exam(db::transaction& tx, const site::actor& by, std::string_view action, const exam& exam,
    const nlohmann::json& before, const nlohmann::json& after)
{
    site::write_audit(tx, "rewards", by, action,
        "course/" + std::to_string(exam.course_id) + "/exam/" + base::to_string(exam.exam_id), before, after);
}

exam load_viewable_exam(db::transaction& tx, const site::staff_rights& rights, const base::uuid& exam_id)
{
    const auto found = find_exam(tx, exam_id);
    if (!found || !rights.can_view(found->course_id))
        throw site::not_found("Exam not found.", "id");
    return *found;
}

exam load_editable_exam(db::transaction& tx, const site::staff_rights& rights, const base::uuid& exam_id)
{
    auto out = load_viewable_exam(tx, rights, exam_id);
    site::require_can_edit(rights, out.course_id, "id");
    return out;
}

exam lock_editable_exam(db::transaction& tx, const site::staff_rights& rights, const base::uuid& exam_id)
{
    tx.exec(lock_exam_to_change, exam_id);
    return load_editable_exam(tx, rights, exam_id);
}

exam create_exam(db::transaction& tx, const site::actor& by, exam desired)
{
    if (std::ssize(list_exams(tx, std::vector{desired.course_id})) >= max_exams)
        throw site::limit_reached("course_id",
            error_message(
                msg("A course can have up to {max} exams. Delete one you no longer need."), max_exams));
    desired.exam_id = base::new_uuid();
    const auto inserted =
        tx.exec(insert_exam, desired.exam_id, desired.course_id, desired.title, desired.questions_per_attempt,
            desired.minutes, desired.pass_percent, desired.attempt_count, desired.retake_wait_minutes);
    if (inserted.affected_rows() == 0)
        throw site::request_error(site::error_kind::not_found, site::slug::course_not_found,
            "Course " + std::to_string(desired.course_id) + " is not connected.", "course_id");
    audit_exam(tx, by, "exam.create", desired, nullptr, site::json_of(desired));
    return desired;
}

void authorize_free_attempts(db::transaction& tx, const site::visitor& viewer, const exam& exam)
{
    if (!tx.exec(select_exam_products, exam.exam_id).empty())
        site::require_free_access(viewer, exam.course_id, "attempt_count");
}

void update_exam_settings(db::transaction& tx, const site::actor& by, const site::visitor& viewer,
    const exam& stored, const exam& desired)
{
    if (desired.attempt_count > stored.attempt_count)
        authorize_free_attempts(tx, viewer, stored);
    tx.exec(update_exam, stored.exam_id, desired.title, desired.questions_per_attempt, desired.minutes,
        desired.pass_percent, desired.attempt_count, desired.retake_wait_minutes);
    if (const auto before = site::json_of(stored), after = site::json_of(desired); before != after)
        audit_exam(tx, by, "exam.change", stored, before, after);
}

void delete_exam(db::transaction& tx, const site::actor& by, const exam& exam)
{
    tx.exec(lock_exam_to_delete, exam.exam_id);
    const auto use = tx.exec(select_exam_use, exam.exam_id);
    if (db::get<bool>(use[0], "is_required"))
        throw exam_conflict_error("exam_in_use",
            error_message(
                msg("A certificate requires this exam. Remove the exam from the certificate first.")),
            "id");
    if (db::get<bool>(use[0], "is_being_taken"))
        throw exam_conflict_error(
            "exam_in_use", error_message(msg("Someone is taking this exam right now.")), "id");
    tx.exec(delete_one_exam, exam.exam_id);
    audit_exam(tx, by, "exam.delete", exam, site::json_of(exam), nullptr);
}

question find_question(db::transaction& tx, const exam& exam, const base::uuid& question_id)
{
    for (auto& q : list_questions(tx, exam.exam_id))
        if (q.question_id == question_id)
            return std::move(q);
    throw site::not_found("Question not found.", "question");
}

int import_question_drafts(
    db::transaction& tx, const site::actor& by, const exam& exam, std::vector<question_draft>& drafts)
{
    mark_duplicates(drafts, list_questions(tx, exam.exam_id));
    auto added = nlohmann::json::array();
    for (auto& draft : drafts)
        if (draft.is_new()) {
            draft.parsed.question_id = base::new_uuid();
            added.push_back(question_to_json(draft.parsed));
        }
    if (!added.empty()) {
        tx.exec(insert_questions, exam.exam_id, added.dump());
        audit_exam(tx, by, "exam.add_questions", exam, nullptr, {{"questions", added.size()}});
    }
    return static_cast<int>(added.size());
}

question save_question(db::transaction& tx, const site::actor& by, const exam& exam, question submitted)
{
    if (auto error = validate_question(submitted); !error.message.empty())
        throw site::invalid(error.field, error.message);
    validate_exam_lesson(tx, exam, submitted.lesson_id);
    const bool is_new = submitted.question_id.is_nil();
    std::vector<question_draft> drafts{question_draft{submitted}};
    if (is_new && std::cmp_greater_equal(exam.question_count, max_questions))
        throw site::limit_reached(
            "text", error_message(msg("An exam can have up to {max} questions."), max_questions));
    if (is_new)
        import_question_drafts(tx, by, exam, drafts);
    else {
        auto others = list_questions(tx, exam.exam_id);
        std::erase_if(
            others, [&](const question& other) { return other.question_id == submitted.question_id; });
        mark_duplicates(drafts, others);
        drafts[0].parsed.step_id = find_question(tx, exam, submitted.question_id).step_id;
    }
    if (!drafts[0].is_new())
        throw exam_conflict_error(
            site::slug::duplicate, error_message(msg("This question is already in the exam.")), "text");
    if (!is_new && tx.exec(update_question, submitted.question_id, submitted.kind, submitted.text,
                         options_to_json(submitted.options).dump(), submitted.order,
                         submitted.is_case_sensitive, submitted.lesson_id)
                           .affected_rows() > 0)
        audit_exam(tx, by, "exam.change_question", exam, nlohmann::json::object(),
            {{"question_id", site::json_of(submitted.question_id)}});
    return drafts[0].parsed;
}

void delete_question(
    db::transaction& tx, const site::actor& by, const exam& exam, const base::uuid& question_id)
{
    find_question(tx, exam, question_id);
    if (exam.question_count == 1 && db::get<bool>(tx.exec(select_exam_use, exam.exam_id)[0], "is_required"))
        throw exam_conflict_error("exam_in_use",
            error_message(msg(
                "This is the last question of an exam that a certificate requires. Add another one first.")),
            "question");
    tx.exec(delete_one_question, question_id);
    audit_exam(tx, by, "exam.delete_question", exam, {{"question_id", site::json_of(question_id)}}, nullptr);
}

} // namespace coursegate::rewards
