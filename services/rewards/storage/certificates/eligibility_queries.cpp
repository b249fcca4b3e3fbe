#include "storage/certificates/eligibility_queries.hpp"

#include "coursegate/courses/completion.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/school_branding.hpp"

namespace coursegate::rewards {

BOOST_DESCRIBE_STRUCT(issuance_state, (),
    (certificate_id, state, missing, order_id, is_refunded, is_key_compromised, is_past_graduate))

namespace {

constexpr db::statement select_template_lessons{"rewards.select_template_lessons", R"(
    select c.course_id, coalesce(h.title, '') as title, s.lesson_id, s.gradable_steps, s.is_removed
    from unnest($1::bigint[]) with ordinality as c (course_id, ordinal)
    left join catalog.v_course_titles h using (course_id) left join learning.v_structure s using (course_id)
    order by c.ordinal, s.module_position, s.lesson_position)"};

// $1: the template, $2: its courses, $3: its exam. $4 and $5: course and id of each lesson that counts. $6: the people;
// null: everybody who has a certificate's row or has passed the last of these lessons, since nobody else can have
// finished. The certificate's own order counts for any owner, because billing and this daemon apply an account merge
// at different moments. A Stepik account can be unlinked and linked to a friend's account, so a student whose passes
// have earned another account's valid certificate is excluded.
constexpr db::statement select_issuance_states{"rewards.select_issuance_states", R"(
    with people as (
      select user_id, stepik_user_id from accounts.v_students where user_id = any($6::uuid[])
      union
      select s.user_id, e.stepik_user_id from learning.v_enrollments e left join accounts.v_students s using (stepik_user_id)
      where $6 is null and e.course_id = any($2::bigint[]) and e.stepik_user_id in (
        select stepik_user_id from learning.v_lesson_state where passed
          and course_id = ($4::bigint[])[cardinality($4::bigint[])] and lesson_id = ($5::bigint[])[cardinality($5::bigint[])])
      union
      select user_id, s.stepik_user_id from rewards.certificates c join accounts.v_students s using (user_id)
      where $6 is null and c.template_id = $1::uuid)
    select p.user_id, coalesce(p.stepik_user_id in (select * from rewards.excluded_users($2)), false)
        or exists (select from rewards.certificates o where o.stepik_user_id in (p.stepik_user_id, c.stepik_user_id)
          and (o.template_id = $1) is true -- so that no plan reads all of the template's rows for each person
          and o.state = 'issued' and o.user_id is distinct from p.user_id) as is_left_out,
      exists (select from rewards.staff_revocations where template_id = $1) -- lets most templates skip the costly next line
        and $1 in (select r.template_id from rewards.inherited_revocations r where r.user_id = p.user_id) as was_revoked,
      coalesce(p.user_id in (select user_id from accounts.v_course_closures where course_id = any ($2)), false) as is_closed,
      done.passed, done.last_passed_at, done.is_backfill,
      coalesce(c.name, (select n.first_name || ' ' || n.last_name from accounts.v_names n where n.user_id = p.user_id), '') as name,
      x.title as exam_title, x.percent, x.pass_percent, x.submitted_at,
      coalesce((select g.order_id from accounts.v_bought_goods g where g.order_id = c.order_id and g.item_id = $1 limit 1),
        (select g.order_id from accounts.v_bought_goods g where g.user_id = p.user_id and g.item_id = $1 limit 1)) as paid_order_id,
      c.certificate_id, c.state, coalesce(c.missing, '{}') as missing, c.order_id, c.is_past_graduate,
      coalesce(c.courses @> $2, false) as has_earned, c.revoked_at is not null and c.revoked_by is null as is_refunded,
      exists (select from rewards.certificate_versions i join rewards.keys k on k.number = i.key_number
        where i.certificate_id = c.certificate_id and i.version = c.version and k.compromised_at is not null) as is_key_compromised
    from people p
    left join rewards.certificates c on c.template_id = $1 and c.user_id = p.user_id
    cross join lateral (
      select array_agg(one.passed order by d.ordinal) as passed, max(one.last_passed_at) as last_passed_at,
        coalesce(bool_and(one.is_backfill), false) as is_backfill
      from unnest($2) with ordinality as d (course_id, ordinal) cross join lateral (
        select count(*) as passed, max(l.latest_passed_at) as last_passed_at, bool_and(l.backfill) as is_backfill
        from learning.v_lesson_state l
        where l.course_id = d.course_id and l.stepik_user_id = p.stepik_user_id and l.passed
          and ((l.course_id, l.lesson_id) in (select * from unnest($4::bigint[], $5::bigint[]))) is true) one) done
    left join lateral (
      select e.title, s.correct_count * 100 / greatest(1, jsonb_array_length(s.questions)) as percent, s.pass_percent, s.submitted_at
      from rewards.exam_attempts s join rewards.exams e using (exam_id)
      where s.exam_id = $3::uuid and s.user_id = p.user_id and s.is_passed and not s.is_preview
      order by percent desc, s.submitted_at limit 1) x on true)"};

// The names of the students who may still earn the template's certificate.
constexpr db::statement select_student_names{"rewards.select_student_names", R"(
    select distinct n.first_name || ' ' || n.last_name as name
    from accounts.v_user_enrollments e join accounts.v_names n using (user_id)
    where e.course_id = any($2::bigint[]) and (e.stepik_user_id in (select * from rewards.excluded_users($2))) is not true
      and e.user_id not in (select user_id from accounts.v_course_closures where course_id = any ($2))
      and not exists (select from rewards.certificates c where c.template_id = $1::uuid and c.user_id = e.user_id))"};

constexpr db::statement select_exam_on_document{
    "rewards.select_exam_on_document", "select title, pass_percent from rewards.exams where exam_id = $1"};

constexpr db::statement select_issuer_school_name{"rewards.select_issuer_school_name", R"(
    select name from (select 0 as rank, name from catalog.v_school
      union all select array_position($1::bigint[], course_id), name from catalog.v_seller_names where course_id = any ($1)) n
    where name <> '' order by rank limit 1)"};

// A template's courses, with `passed` still 0, and the lessons that count toward finishing them.
struct required_lessons
{
    std::vector<course_progress> courses;
    std::vector<std::int64_t> course_ids; // one for each lesson
    std::vector<std::int64_t> lesson_ids;
};

required_lessons load_required_lessons(db::transaction& tx, const certificate_template& definition)
{
    required_lessons out;
    for (const auto& row : tx.exec(select_template_lessons, definition.courses)) {
        const auto course_id = db::get<std::int64_t>(row, "course_id");
        if (out.courses.empty() || out.courses.back().course_id != course_id)
            out.courses.push_back({course_id, db::get<std::string>(row, "title")});
        const auto lesson_id = db::get_optional<std::int64_t>(row, "lesson_id");
        if (!lesson_id || !courses::counts_for_finishing(
                              db::get<int>(row, "gradable_steps"), db::get<bool>(row, "is_removed")))
            continue;
        ++out.courses.back().passable;
        out.course_ids.push_back(course_id);
        out.lesson_ids.push_back(*lesson_id);
    }
    return out;
}

issuance_state issuance_state_from_row(const pqxx::row& row, const required_lessons& lessons)
{
    auto out = db::read<issuance_state>(row);

    auto& facts = out.facts;
    facts.user_id = db::get_optional<base::uuid>(row, "user_id");
    facts.was_revoked = db::get<bool>(row, "was_revoked");
    facts.is_closed = db::get<bool>(row, "is_closed");
    facts.is_excluded = facts.was_revoked || facts.is_closed || db::get<bool>(row, "is_left_out");
    facts.courses = lessons.courses;
    const auto passed = db::get<std::vector<std::int64_t>>(row, "passed");
    for (std::size_t i = 0; i < facts.courses.size(); ++i)
        facts.courses[i].passed = static_cast<int>(passed.at(i));
    facts.has_earned = db::get<bool>(row, "has_earned");
    facts.has_certificate = out.certificate_id && out.state != certificate_state::earned;
    facts.last_passed_at = db::get_optional<base::time_point>(row, "last_passed_at");
    facts.is_backfill = db::get<bool>(row, "is_backfill");
    facts.exam_passed_at = db::get_optional<base::time_point>(row, "submitted_at");
    if (facts.exam_passed_at)
        facts.exam = passed_exam{db::get<std::string>(row, "exam_title"), db::get<int>(row, "percent"),
            db::get<int>(row, "pass_percent")};
    facts.order_id = db::get_optional<base::uuid>(row, "paid_order_id");
    facts.name = input::clean_text(db::get<std::string>(row, "name"));
    return out;
}

} // namespace

std::vector<issuance_state> load_issuance_states(db::transaction& tx, const certificate_template& definition,
    const std::optional<std::vector<base::uuid>>& user_ids)
{
    std::vector<issuance_state> out;
    if (definition.courses.empty())
        return out;
    const auto lessons = load_required_lessons(tx, definition);
    for (const auto& row : tx.exec(select_issuance_states, definition.template_id, definition.courses,
             definition.exam_id, lessons.course_ids, lessons.lesson_ids, user_ids))
        out.push_back(issuance_state_from_row(row, lessons));
    return out;
}

candidate load_candidate(
    db::transaction& tx, const certificate_template& definition, const base::uuid& user_id)
{
    auto found = load_issuance_states(tx, definition, std::vector{user_id});
    return found.empty() ? candidate{} : std::move(found.front().facts);
}

std::vector<candidate> list_candidates(db::transaction& tx, const certificate_template& definition)
{
    std::vector<candidate> out;
    for (auto& c : load_issuance_states(tx, definition, std::nullopt))
        out.push_back(std::move(c.facts));
    return out;
}

issuance_forecast forecast_issuance(db::transaction& tx, const certificate_template& definition)
{
    auto out = compute_issuance_forecast(definition, list_candidates(tx, definition));
    for (const auto& row : tx.exec(select_student_names, definition.template_id, definition.courses))
        update_longest_name(out, input::clean_text(db::get<std::string>(row, "name")));
    for (const auto& c : load_required_lessons(tx, definition).courses)
        if (c.passable == 0)
            out.unfinishable_courses.push_back(c.course_id);
    return out;
}

certificate_document build_certificate_document(
    db::transaction& tx, const certificate_template& definition, const std::string& name)
{
    certificate_document out;
    out.language = definition.language;
    out.school = issuer_school_name(tx, definition.courses);
    out.name = name;
    out.text = definition.text;
    out.title = definition.title;
    for (const auto& c : load_required_lessons(tx, definition).courses)
        out.courses.push_back({c.course_id, c.title, c.passable});
    for (const auto& exam : tx.exec(select_exam_on_document, definition.exam_id)) {
        const int mark = db::get<int>(exam, "pass_percent");
        out.exam = passed_exam{db::get<std::string>(exam, "title"), mark, mark};
    }
    out.date = base::now();
    out.signer = definition.signer;
    out.signer_role = definition.signer_role;
    out.signature = definition.signature;
    return out;
}

std::string issuer_school_name(db::transaction& tx, const std::vector<std::int64_t>& courses)
{
    return db::get_first<std::string>(tx.exec(select_issuer_school_name, courses), "name")
        .value_or(site::name_of_school());
}

} // namespace coursegate::rewards
