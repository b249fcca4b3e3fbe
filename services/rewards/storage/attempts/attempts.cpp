#include "storage/attempts/attempts.hpp"

#include "events/exam_finished.hpp"
#include "storage/attempts/attempt_deadline_timer.hpp"
#include "storage/certificates/issuance_queue.hpp"
#include "storage/exams/exam_queries.hpp"
#include "storage/exams/question_json.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace coursegate::rewards {

BOOST_DESCRIBE_STRUCT(lesson_result, (), (lesson_id, title, asked, missed))

namespace {

// $1: the exam, $2: the user, $3: the retake wait in minutes. An extra attempt that staff granted after the last
// attempt ends that wait.
constexpr db::statement select_taker{"rewards.select_taker", R"(
    with offered as (select template_id from rewards.certificate_templates where exam_id = $1 and is_enabled
        except select template_id from rewards.closed_templates where user_id = $2)
    select exists (select from offered) as is_offered,
        exists (select from offered join rewards.certificates c using (template_id)
            where c.user_id = $2 and c.state <> 'withdrawn') as has_finished,
        rewards.attempts_left($1, $2) as attempts_left,
        (select max(s.submitted_at + make_interval(mins => $3))
            from (select user_id, exam_id, submitted_at from rewards.exam_attempts where not is_preview
                union all select user_id, exam_id, submitted_at from rewards.retained_attempts) s
            where s.exam_id = $1 and s.user_id = any (array(select other_id from accounts.v_same_person where user_id = $2))
                and s.submitted_at + make_interval(mins => $3) > now()
                and not exists (select from rewards.extra_attempts g
                    where g.exam_id = $1 and g.user_id = $2 and g.given_at > s.submitted_at)) as retake_available_at)"};

constexpr db::statement select_taker_attempts{"rewards.select_taker_attempts", R"(
    select * from rewards.timed_attempts where exam_id = $1 and user_id = $2
    order by submitted_at is null desc, started_at desc)"};

constexpr db::statement select_taker_exams{"rewards.select_taker_exams", R"(
    select d.exam_id from rewards.certificate_templates d join rewards.certificates c using (template_id)
    where c.user_id = $1 and c.state <> 'withdrawn' and d.is_enabled and d.exam_id is not null
        and template_id not in (select template_id from rewards.closed_templates where user_id = $1)
    union select exam_id from rewards.exam_attempts where user_id = $1
    order by exam_id)"};

constexpr db::statement lock_taker_attempts{"rewards.lock_taker_attempts", R"(
    select pg_advisory_xact_lock(hashtextextended('rewards.exam_attempts/' || other_id, 0))
    from accounts.v_same_person where user_id = $1 order by other_id)"};

constexpr db::statement delete_preview_attempts{"rewards.delete_preview_attempts", R"(
    delete from rewards.exam_attempts where exam_id = $1 and user_id = $2 and is_preview)"};

// Uses a free attempt (no order; a preview, $7, is always free) before a bought one. Inserts nothing if a refund has
// just taken the last attempt.
constexpr db::statement insert_attempt{"rewards.insert_attempt", R"(
    with try as (
        select null::uuid as order_id where $7 or rewards.free_attempts_left($2, $3) > 0
        union all select order_id from rewards.unused_paid_attempts($2, $3)
        order by order_id nulls first limit 1)
    insert into rewards.exam_attempts
        (attempt_id, exam_id, user_id, questions, pass_percent, ends_at, is_preview, order_id, stepik_user_id)
    select $1, $2, $3, $4, $5, now() + make_interval(mins => $6), $7, order_id,
        (select stepik_user_id from accounts.v_students where user_id = $3) from try
    returning attempt_id)"};

constexpr db::statement select_own_attempt{"rewards.select_own_attempt", R"(
    select * from rewards.timed_attempts where attempt_id = $1 and user_id = $2)"};

constexpr db::statement select_attempt_questions{"rewards.select_attempt_questions", R"(
    select q.asked, a.given, coalesce(a.version, 0) as version
    from rewards.exam_attempts s
    cross join jsonb_array_elements(s.questions) with ordinality as q (asked, rank)
    left join rewards.answers a on a.attempt_id = s.attempt_id and a.ordinal = q.rank - 1
    where s.attempt_id = $1 order by q.rank)"};

// Uses each question's current lesson, so one that the author adds later also helps those who have already failed.
constexpr db::statement select_lesson_results{"rewards.select_lesson_results", R"(
    select coalesce(l.lesson_id, 0) as lesson_id, coalesce(l.lesson_title, '') as title, count(*) as asked,
        count(*) filter (where a.is_correct is not true) as missed
    from rewards.exam_attempts s
    cross join jsonb_array_elements(s.questions) with ordinality as drawn (question, rank)
    left join rewards.answers a on a.attempt_id = s.attempt_id and a.ordinal = drawn.rank - 1
    left join rewards.questions q on q.question_id = (drawn.question ->> 'question_id')::uuid
    left join catalog.v_lesson_successors n on n.course_id = $2 and n.lesson_id = q.lesson_id
    left join learning.v_structure l on l.course_id = $2 and l.lesson_id = coalesce(n.successor_id, q.lesson_id) and not l.is_removed
    where s.attempt_id = $1 group by 1, 2 order by min(l.module_position), min(l.lesson_position))"};

// This lock serializes saving answers and submitting an attempt, so every confirmed answer is graded.
constexpr db::statement lock_attempt_question{"rewards.lock_attempt_question", R"(
    select questions -> $3::integer as asked from rewards.exam_attempts where attempt_id = $1 and user_id = $2 for no key update)"};

// Writes the answer only over a lower version. Either way it returns the answer that is stored now.
constexpr db::statement upsert_answer{"rewards.upsert_answer", R"(
    with written as (
        insert into rewards.answers as a (attempt_id, ordinal, question_id, given, version) values ($1, $2, $3, $4, $5)
        on conflict (attempt_id, ordinal) do update set given = excluded.given, version = excluded.version, answered_at = now()
            where a.version < excluded.version
        returning given, version)
    select given, version from written
    union all
    select given, version from rewards.answers where attempt_id = $1 and ordinal = $2 and not exists (select from written))"};

constexpr db::statement lock_open_attempt{"rewards.lock_open_attempt", R"(
    select s.exam_id, s.user_id, s.pass_percent, s.is_preview, e.title, e.course_id
    from rewards.exam_attempts s join rewards.exams e using (exam_id)
    where s.attempt_id = $1 and s.submitted_at is null for no key update of s)"};

constexpr db::statement close_attempt{"rewards.close_attempt", R"(
    with graded as (update rewards.answers set is_correct = ($2::boolean[])[ordinal + 1] where attempt_id = $1)
    update rewards.exam_attempts set submitted_at = clock_timestamp(), correct_count = $3, is_passed = $4 where attempt_id = $1)"};

constexpr db::statement select_colliding_attempts{"rewards.select_colliding_attempts", R"(
    select f.attempt_id from rewards.exam_attempts f join rewards.exam_attempts t using (exam_id)
    where f.user_id = $1 and t.user_id = $2 and f.submitted_at is null and t.submitted_at is null)"};

constexpr db::statement move_attempts{"rewards.move_attempts", R"(
    update rewards.exam_attempts set user_id = $2 where user_id = $1)"};

constexpr db::statement delete_attempts{"rewards.delete_attempts", R"(
    delete from rewards.exam_attempts where user_id = $1)"};

nlohmann::json parse_json_column(const pqxx::row& row, const char* name)
{
    return nlohmann::json::parse(db::get<std::string>(row, name));
}

// The column answers.given: a list of indexes, or a string.
nlohmann::json answer_to_json(const question& question, const student_answer& answer)
{
    return question.is_multiple_choice() ? nlohmann::json(answer.selected_options)
                                         : nlohmann::json(answer.text);
}

student_answer answer_from_json(const nlohmann::json& stored)
{
    student_answer out;
    if (stored.is_string())
        stored.get_to(out.text);
    else
        stored.get_to(out.selected_options);
    return out;
}

answered_question with_stored_answer(question content, const pqxx::row& row)
{
    answered_question out{std::move(content), {}, db::get<std::int64_t>(row, "version")};
    if (!row["given"].is_null())
        out.answer = answer_from_json(parse_json_column(row, "given"));
    return out;
}

std::vector<exam_attempt> list_student_attempts(
    db::transaction& tx, const base::uuid& exam_id, const base::uuid& user_id)
{
    const auto read = [&] {
        return db::read_all<exam_attempt>(tx.exec(select_taker_attempts, exam_id, user_id));
    };
    auto out = read();
    if (out.empty() || out.front().submitted_at || out.front().is_open)
        return out;
    submit_attempt(tx, out.front().attempt_id);
    return read();
}

} // namespace

exam_taker load_exam_taker(db::transaction& tx, const site::visitor& viewer, const base::uuid& exam_id)
{
    auto found = find_exam(tx, exam_id);
    if (!found)
        throw site::not_found("Exam not found.", "id");
    exam_taker out;
    out.settings = std::move(*found);
    out.attempts = list_student_attempts(tx, exam_id, viewer.user_id);
    if (!out.attempts.empty() && !out.attempts.front().is_passed.value_or(true))
        out.lessons_to_review = choose_lessons_to_review(db::read_all<lesson_result>(
            tx.exec(select_lesson_results, out.attempts.front().attempt_id, out.settings.course_id)));
    const auto facts = tx.exec(select_taker, exam_id, viewer.user_id, out.settings.retake_wait_minutes);
    out.is_offered = db::get<bool>(facts[0], "is_offered");
    out.has_finished = db::get<bool>(facts[0], "has_finished");
    out.attempts_left = db::get<int>(facts[0], "attempts_left");
    out.retake_available_at = db::get_optional<base::time_point>(facts[0], "retake_available_at");
    out.is_staff =
        !out.has_finished && rights_of(viewer, site::right::course).can_edit(out.settings.course_id);
    if (!out.is_offered && !out.is_staff && out.attempts.empty())
        throw site::not_found("Exam not found.", "id");
    return out;
}

std::vector<base::uuid> list_student_exams(db::transaction& tx, const base::uuid& user_id)
{
    return db::column<base::uuid>(tx.exec(select_taker_exams, user_id), "exam_id");
}

exam_taker lock_exam_taker(db::transaction& tx, const site::visitor& viewer, const base::uuid& exam_id)
{
    tx.exec(lock_taker_attempts, viewer.user_id);
    return load_exam_taker(tx, viewer, exam_id);
}

base::uuid start_attempt(db::transaction& tx, const base::uuid& user_id, const exam_taker& student)
{
    const auto& exam = student.settings;
    auto drawn = nlohmann::json::array();
    const auto limit = static_cast<std::size_t>(exam.questions_per_attempt);
    for (const auto& q :
        pick_random_questions(list_questions(tx, exam.exam_id), limit, base::random_bytes(32)))
        drawn.push_back(question_to_json(q));
    record_gateway_reachability(tx);
    if (student.is_staff)
        tx.exec(delete_preview_attempts, exam.exam_id, user_id);
    const auto id = base::new_uuid();
    if (drawn.empty() || tx.exec(insert_attempt, id, exam.exam_id, user_id, drawn.dump(), exam.pass_percent,
                               exam.minutes, student.is_staff)
                             .empty())
        throw site::request_error(site::error_kind::conflict,
            base::name_of(drawn.empty() ? attempt_blocker::no_questions : attempt_blocker::no_attempts_left),
            "The exam has just changed. Reload and try again.");
    return id;
}

exam_attempt find_own_attempt(db::transaction& tx, const base::uuid& user_id, const base::uuid& attempt_id)
{
    const auto found = db::read_first<exam_attempt>(tx.exec(select_own_attempt, attempt_id, user_id));
    if (!found)
        throw site::not_found("Exam attempt not found.", "id");
    return *found;
}

std::vector<answered_question> list_attempt_questions(db::transaction& tx, const base::uuid& attempt_id)
{
    std::vector<answered_question> out;
    for (const auto& row : tx.exec(select_attempt_questions, attempt_id))
        out.push_back(with_stored_answer(question_from_json(parse_json_column(row, "asked")), row));
    return out;
}

saved_answer save_answer(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& attempt_id, const answer_input& write)
{
    site::validate_range(write.ordinal, "ordinal", 0, 1'000'000);
    site::validate_range(write.version, "version", 1, max_answer_version);
    const auto locked = tx.exec(lock_attempt_question, attempt_id, user_id, write.ordinal);
    saved_answer out{find_own_attempt(tx, user_id, attempt_id)};
    if (!out.attempt.is_open)
        return out;
    site::validate_range(write.ordinal, "ordinal", 0, out.attempt.question_count - 1);
    auto content = question_from_json(parse_json_column(locked.at(0), "asked"));
    const auto answer_json = answer_to_json(content, validate_answer(content, write.answer));
    const auto stored = tx.exec(
        upsert_answer, attempt_id, write.ordinal, content.question_id, answer_json.dump(), write.version);
    out.stored = with_stored_answer(std::move(content), stored.at(0));
    return out;
}

void submit_attempt(db::transaction& tx, const base::uuid& attempt_id)
{
    const auto open = tx.exec(lock_open_attempt, attempt_id);
    if (open.empty())
        return;
    exam_finished event;
    std::vector<bool> marks;
    for (const auto& q : list_attempt_questions(tx, attempt_id)) {
        marks.push_back(is_correct_answer(q.content, q.answer));
        event.correct_count += marks.back() ? 1 : 0;
        ++event.question_count;
    }
    event.is_passed =
        percent_correct(event.correct_count, event.question_count) >= db::get<int>(open[0], "pass_percent");
    tx.exec(close_attempt, attempt_id, marks, event.correct_count, event.is_passed);
    if (db::get<bool>(open[0], "is_preview"))
        return;
    event.attempt_id = attempt_id;
    event.exam_id = db::get<base::uuid>(open[0], "exam_id");
    event.title = db::get<std::string>(open[0], "title");
    event.user_id = db::get<base::uuid>(open[0], "user_id");
    event.course_id = db::get<std::int64_t>(open[0], "course_id");
    outbox::add(tx, "rewards", event);
    if (event.is_passed)
        enqueue_user_for_issuance(tx, event.user_id);
}

std::optional<unclear_answer> submit_own_attempt(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& attempt_id)
{
    if (const auto attempt = find_own_attempt(tx, user_id, attempt_id);
        attempt.is_open && attempt.remaining_ms > 0)
    {
        const auto questions = list_attempt_questions(tx, attempt_id);
        for (std::size_t ordinal = 0; ordinal < questions.size(); ++ordinal)
            if (auto clarification =
                    clarifying_question(questions[ordinal].content, questions[ordinal].answer);
                !clarification.empty())
                return unclear_answer{ordinal, questions[ordinal].answer.text, std::move(clarification)};
    }
    submit_attempt(tx, attempt_id);
    return std::nullopt;
}

void merge_attempts(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(lock_taker_attempts, to);
    for (const auto& id : db::column<base::uuid>(tx.exec(select_colliding_attempts, from, to), "attempt_id"))
        submit_attempt(tx, id);
    tx.exec(move_attempts, from, to);
}

void delete_user_attempts(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_attempts, user_id);
}

} // namespace coursegate::rewards
