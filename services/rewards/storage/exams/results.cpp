#include "storage/exams/results.hpp"

#include "storage/exams/authoring.hpp"
#include "storage/exams/exam_queries.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace coursegate::rewards {
namespace {

using texts::msg;

// `rest` is the share of correct answers to the attempt's other questions. Of typed answers only the wrong ones that
// three people gave are read, so that nobody's own words are shown.
constexpr db::statement select_question_results{"rewards.select_question_results", R"(
    with first_answers as materialized (
      select distinct on (q.question_id, s.user_id) q.question_id, d.drawn -> 'options' as options, a.given,
        coalesce(a.is_correct, false)::int as is_correct,
        (s.correct_count - coalesce(a.is_correct, false)::int)::float8 / nullif(s.size - 1, 0) as rest
      from (select *, jsonb_array_length(questions) as size from rewards.exam_attempts
            where exam_id = $1 and submitted_at is not null and not is_preview order by started_at desc limit 1000) s
      cross join jsonb_array_elements(s.questions) with ordinality as d (drawn, n)
      join rewards.questions q on q.question_id = (d.drawn ->> 'question_id')::uuid and q.updated_at <= s.started_at
      left join rewards.answers a on a.attempt_id = s.attempt_id and a.ordinal = d.n - 1
      order by q.question_id, s.user_id, s.started_at),
    chosen as (
      select question_id, options -> selected_options::int ->> 'text' as text, count(*) as n
      from first_answers, jsonb_array_elements_text(case when jsonb_typeof(given) = 'array' then given end) as selected_options
      group by 1, 2
      union all
      select question_id, lower(trim(given #>> '{}') collate "und-x-icu"), count(*) from first_answers
      where jsonb_typeof(given) = 'string' and is_correct = 0 group by 1, 2 having count(*) > 2)
    select question_id, asked, correct_count, correlation, coalesce(chosen, '{}')::text as chosen
    from (select question_id, count(*) as asked, sum(is_correct) as correct_count, corr(is_correct, rest) as correlation
          from first_answers group by 1) counted
    left join (select question_id, jsonb_object_agg(text, n) as chosen from chosen where text <> '' group by 1) c
      using (question_id))"};

constexpr db::statement select_exam_totals{"rewards.select_exam_totals", R"(
    select count(distinct user_id) as participants, count(distinct user_id) filter (where is_passed) as passed
    from rewards.exam_attempts where exam_id = $1 and not is_preview and user_id not in (
      select user_id from accounts.v_course_closures join rewards.exams using (course_id) where exam_id = $1))"};

constexpr db::statement select_exam_takers{"rewards.select_exam_takers", R"(
    select page.*, rewards.attempts_left($1, user_id) as attempts_left from (
      select t.*, p.name, p.email from (
        select user_id, count(*) as attempts, max(100 * correct_count / jsonb_array_length(questions)) as best_percent,
          bool_or(is_passed is true) as is_passed, bool_or(submitted_at is null) as has_open_attempt,
          max(started_at) as last_started_at
        from rewards.exam_attempts where exam_id = $1 and not is_preview group by user_id) t
      join (select user_id, trim(n.first_name || ' ' || n.last_name) as name,
              case when e.email not like '%.invalid' then e.email end as email
            from accounts.v_names n join accounts.v_emails e using (user_id)) p using (user_id)
      where ($5::uuid is null or user_id = $5) and ($2 = ''
        or user_id in (select user_id from accounts.v_search_keys where accounts.search_matches(search_key, $2)))
      order by last_started_at desc, user_id offset $3 limit $4) page
    order by last_started_at desc, user_id)",
    db::plan_each_call}; // for search_matches()

constexpr db::statement upsert_granted_attempt{"rewards.upsert_granted_attempt", R"(
    insert into rewards.extra_attempts as g (exam_id, user_id, attempt_count)
    select $1, $2, 1 where exists (select from rewards.exam_attempts where exam_id = $1 and user_id = $2 and not is_preview)
    on conflict (exam_id, user_id) do update set attempt_count = g.attempt_count + 1, given_at = now()
    returning attempt_count)"};

constexpr db::statement select_attempts_after_grant{
    "rewards.select_attempts_after_grant", "select rewards.attempts_left($1, $2) as attempt_count"};

constexpr db::statement move_granted_attempts{"rewards.move_granted_attempts", R"(
    insert into rewards.extra_attempts as g (exam_id, user_id, attempt_count, given_at)
    select exam_id, $2, attempt_count, given_at from rewards.extra_attempts where user_id = $1
    on conflict (exam_id, user_id) do update
    set attempt_count = g.attempt_count + excluded.attempt_count, given_at = greatest(g.given_at, excluded.given_at))"};

constexpr db::statement delete_granted_attempt_rows{
    "rewards.delete_granted_attempt_rows", "delete from rewards.extra_attempts where user_id = $1"};

} // namespace

std::vector<assessed_question> list_assessed_questions(db::transaction& tx, const base::uuid& exam_id)
{
    std::map<base::uuid, question_statistics> results;
    for (const auto& row : tx.exec(select_question_results, exam_id))
        results[db::get<base::uuid>(row, "question_id")] = {db::get<int>(row, "asked"),
            db::get<int>(row, "correct_count"), db::get_optional<double>(row, "correlation"),
            nlohmann::json::parse(db::get<std::string>(row, "chosen")).get<std::map<std::string, int>>()};
    std::vector<assessed_question> out;
    for (const auto& q : list_questions(tx, exam_id))
        out.push_back(assess_question(q, results[q.question_id]));
    std::stable_sort(out.begin(), out.end(), has_lower_quality);
    return out;
}

exam_totals load_exam_totals(db::transaction& tx, const base::uuid& exam_id)
{
    return db::read<exam_totals>(tx.exec(select_exam_totals, exam_id)[0]);
}

std::vector<student_exam_result> list_exam_results(
    db::transaction& tx, const base::uuid& exam_id, const exam_taker_filter& filter, int skip, int limit)
{
    return db::read_all<student_exam_result>(
        tx.exec(select_exam_takers, exam_id, filter.search, skip, limit, filter.user_id));
}

int grant_extra_attempt(db::transaction& tx, const site::actor& by, const site::visitor& viewer,
    const exam& exam, const base::uuid& user_id)
{
    authorize_free_attempts(tx, viewer, exam);
    const auto granted_count =
        db::get_first<int>(tx.exec(upsert_granted_attempt, exam.exam_id, user_id), "attempt_count");
    if (!granted_count)
        throw site::not_found("This student has not taken the exam.", "user");
    if (*granted_count > max_granted_attempts)
        throw site::limit_reached("user",
            error_message(msg("A student can be granted up to {max} attempts."), max_granted_attempts));
    const auto id = base::to_string(exam.exam_id);
    events::notification_requested notification(events::sender::course(exam.course_id), user_id,
        "exam/" + id + "/try/" + std::to_string(*granted_count), msg("You have an extra exam attempt"),
        msg("The author has given you one more attempt at the exam “{exam}”."), {{"exam", exam.title}});
    notification.topic = "certificates";
    notification.set_link("/exams/" + id, msg("Go to exam"));
    notification.course_id = exam.course_id;
    outbox::add(tx, "rewards", notification, site::cause_of(by));
    audit_exam(tx, by, "exam.grant_attempt", exam, nullptr, {{"user_id", base::to_string(user_id)}});
    return db::get<int>(tx.exec(select_attempts_after_grant, exam.exam_id, user_id)[0], "attempt_count");
}

void merge_granted_attempts(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(move_granted_attempts, from, to);
    delete_granted_attempts(tx, from);
}

void delete_granted_attempts(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_granted_attempt_rows, user_id);
}

} // namespace coursegate::rewards
