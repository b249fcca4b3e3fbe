#include "storage/catalog/rule_impact.hpp"

#include "domain/catalog/rule_impact.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/entitlements.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"

#include <map>
#include <optional>
#include <unordered_map>

namespace coursegate::web_gateway {
namespace {

constexpr int people_batch_size = 2000;

constexpr db::statement select_people_for_preview{"gains.select_people_for_preview", R"(
    with page as (select id, email,
        case when stepik_id_scope_course_ids is null or $1 = any (stepik_id_scope_course_ids) then stepik_user_id end as stepik_user_id
      from accounts.users
      where deleted_at is null and ($2::uuid is null or id > $2) order by id limit $3)
    select p.*, e.stepik_user_id is not null and not e.is_teacher as enrolled, e.left_at is not null as has_left,
      coalesce(e.is_teacher, false) as teaches, coalesce(e.date_joined, e.first_seen_at, now()) as joined_at,
      (select array_agg(l.lesson_id) from learning.v_lesson_state l where l.course_id = $1
        and l.stepik_user_id = p.stepik_user_id and l.passed) as passed,
      (select array_agg(l.lesson_id) from learning.v_lesson_state l where l.course_id = $1
        and l.stepik_user_id = p.stepik_user_id and l.in_review_since is not null) as in_review,
      array(select g.lesson_id from access.v_grants g where g.course_id = $1 and g.user_id = p.id
          and g.state in ('requested', 'confirmed') and g.entitled_by is null
        union all select lesson_id from accounts.moved_lessons m join access.v_lesson_decision d using (user_id, course_id, lesson_id)
        where user_id = p.id and course_id = $1 and d.carry_over = 'earned') as held,
      (select array_agg(g.lesson_id) from access.v_grants g where g.course_id = $1 and g.user_id = p.id
        and g.state in ('requested', 'confirmed') and g.entitled_by is not null and not g.has_lapsed) as lent,
      (select array_agg(g.lesson_id) from access.v_grants g where g.course_id = $1 and g.user_id = p.id
        and g.state = 'revoked' and not g.has_lapsed) as revoked,
      (select json_agg(json_build_array(lesson_id, least(greatest(since, 'epoch'), '9999-12-31'),
          nullif(least(until, '9999-12-31'), '9999-12-31'), slice, source, cause, coalesce(follows_unlock_rules, false)))
        from access.v_entitlements
        where user_id = p.id and course_id = $1 and (until is null or until > now())) as entitlements,
      (select array_agg(d.lesson_id) from access.v_lesson_decision d where d.course_id = $1
        and d.user_id = p.id and d.reason = 'locked_manually') as closed,
      (select array_agg(r.lesson_id) from access.v_requests r where r.user_id = p.id and r.course_id = $1 and r.kind = 'grant'
        and not exists (select from access.v_requests x where (x.user_id, x.course_id, x.lesson_id) = (p.id, $1, r.lesson_id)
          and x.kind in ('revoke', 'reset') and x.requested_at > r.requested_at)) as granted_manually,
      (select access_until from accounts.student_expiries where user_id = p.id and course_id = $1) as own_end,
      exists (select from accounts.course_closures where user_id = p.id and course_id = $1) as is_closed
    from page p left join learning.v_enrollments e on e.course_id = $1 and e.stepik_user_id = p.stepik_user_id
    order by p.id)"};

// $3, $4, $5: each lesson whose rule changes, with the scope of the former rule.
constexpr db::statement select_video_sources{"gains.select_video_sources", R"(
    with changed as (select l.lesson_id, r.set_at as rule_since
      from unnest($3::bigint[], $4::text[], $5::bigint[]) l (lesson_id, scope, scope_id)
      left join catalog.access_rules r on (r.course_id, r.scope, r.scope_id) = ($1, l.scope, l.scope_id)),
    held as not materialized (select user_id, lesson_id, queued_at, held_since from access.v_grants
      where course_id = $1 and user_id = any ($2::uuid[]) and state in ('requested', 'confirmed') and not has_lapsed)
    select user_id, lesson_id, lesson_id as granted_in, true as predates_rule
    from changed join held using (lesson_id) where held_since < rule_since
    union all
    select g.user_id, c.lesson_id, g.lesson_id, coalesce(held_since < rule_since, false)
    from changed c join catalog.lesson_media m on m.course_id = $1 and m.lesson_id = c.lesson_id and m.former_lesson_ids <> '{}'
    join held g on g.lesson_id = any (m.former_lesson_ids) and g.queued_at < m.set_at
    where not exists (select from access.v_requests x where (x.user_id, x.course_id, x.lesson_id) = (g.user_id, $1, c.lesson_id)
      and x.kind = 'reset' and x.requested_at > g.queued_at))"};

struct former_rules
{
    std::vector<std::int64_t> lesson_ids, scope_ids;
    std::vector<std::string> scopes;
};

// A lesson that unlocks with the previous one shares that lesson's former rule.
former_rules former_rules_of(const std::vector<lesson>& structure, const std::vector<access_rule>& before,
    const std::vector<access_rule>& after)
{
    former_rules out;
    std::optional<courses::governing_rule> former;
    for (const auto& l : structure) {
        if (l.is_removed)
            continue;
        const auto is = rule_for(l, before);
        const auto would_be = rule_for(l, after);
        if (is.rule != would_be.rule || is.days != would_be.days)
            former = is;
        else if (is.rule != rule_kind::with_previous)
            former.reset();
        if (!former)
            continue;
        out.lesson_ids.push_back(l.id);
        out.scopes.push_back(former->scope);
        out.scope_ids.push_back(former->scope_id);
    }
    return out;
}

std::map<base::uuid, std::vector<video_source>> load_video_sources(db::transaction& tx,
    std::int64_t course_id, const std::vector<base::uuid>& people, const former_rules& former,
    const std::unordered_map<std::int64_t, std::size_t>& positions)
{
    std::map<base::uuid, std::vector<video_source>> out;
    for (const auto& r :
        tx.exec(select_video_sources, course_id, people, former.lesson_ids, former.scopes, former.scope_ids))
        if (const auto from = positions.find(db::get<std::int64_t>(r, "granted_in")); from != positions.end())
            out[db::get<base::uuid>(r, "user_id")].push_back(
                {positions.at(db::get<std::int64_t>(r, "lesson_id")), from->second,
                    db::get<bool>(r, "predates_rule")});
    return out;
}

student_status read_student_status(
    const pqxx::row& r, const std::unordered_map<std::int64_t, std::size_t>& positions)
{
    student_status out;
    out.has_stepik = !r["stepik_user_id"].is_null();
    out.has_left = db::get<bool>(r, "has_left");
    out.teaches = db::get<bool>(r, "teaches");
    if (db::get<bool>(r, "enrolled"))
        out.joined_at = db::get<base::time_point>(r, "joined_at");
    out.own_end = db::get_optional<base::time_point>(r, "own_end");
    out.is_closed = db::get<bool>(r, "is_closed");
    out.lessons.resize(positions.size());
    const auto each = [&](const char* column, const auto& note) {
        for (const auto id :
            db::get_optional<std::vector<std::int64_t>>(r, column).value_or(std::vector<std::int64_t>()))
            if (const auto position = positions.find(id); position != positions.end())
                note(out.lessons[position->second]);
    };
    each("passed", [](lesson_status& l) { l.passed = true; });
    each("in_review", [](lesson_status& l) { l.in_review = true; });
    each("held", [](lesson_status& l) { l.is_held_permanently = true; });
    each("lent", [](lesson_status& l) { l.is_held_by_entitlement = true; });
    // A lesson that is closed in one subscription and open in another was opened again manually.
    each("revoked", [](lesson_status& l) {
        if (!l.is_held_permanently && !l.is_held_by_entitlement)
            l.manual = courses::manual_override::locked;
    });
    each("granted_manually", [](lesson_status& l) { l.manual = courses::manual_override::granted; });
    each("closed", [](lesson_status& l) { l.manual = courses::manual_override::locked; });
    if (const auto all = db::get_optional<std::string>(r, "entitlements"))
        out.entitlements = courses::parse_entitlements(*all);
    return out;
}

} // namespace

rule_impact compute_rule_impact(db::transaction& tx, const course& c, const media_catalog& media,
    const std::vector<access_rule>& before, const std::vector<access_rule>& after, bool sees_everybody,
    std::size_t limit, const std::vector<lesson>* redated)
{
    const auto now = base::now();
    courses::course sold = c;
    sold.reserved = courses::load_reservation(tx, c.id);
    const auto old_terms = unlock_conditions_of(media.structure, before, media.existing);
    const auto new_terms = unlock_conditions_of(redated ? *redated : media.structure, after, media.existing);
    std::unordered_map<std::int64_t, std::size_t> positions;
    for (std::size_t i = 0; i < old_terms.size(); ++i)
        positions.emplace(old_terms[i].lesson_id, i);
    const auto former = former_rules_of(media.structure, before, after);
    rule_impact out;
    std::optional<base::uuid> last;
    for (;;) {
        const auto rows = tx.exec(select_people_for_preview, c.id, last, people_batch_size);
        auto sources = load_video_sources(tx, c.id, db::column<base::uuid>(rows, "id"), former, positions);
        for (const auto& r : rows) {
            const auto who = read_student_status(r, positions);
            const auto user_id = db::get<base::uuid>(r, "id");
            for (const auto lesson_id :
                lessons_unlocked_only_by(sold, old_terms, new_terms, who, sources[user_id], now))
                if (out.lockable.size() <= max_lockable)
                    out.lockable.push_back({user_id, lesson_id});
            auto gained = newly_unlocked_lessons(sold, old_terms, new_terms, who, now);
            const bool outside = is_outside_course(who);
            if (gained.empty() || (outside && !sees_everybody))
                continue;
            ++out.people_count;
            for (const auto id : gained)
                ++out.per_lesson[id];
            if (outside)
                ++out.unenrolled_count;
            if (out.people.size() == limit)
                continue;
            affected_person one;
            one.email = db::get<std::string>(r, "email");
            one.user_id = user_id;
            one.lessons = std::move(gained);
            out.people.push_back(std::move(one));
        }
        if (rows.size() < people_batch_size)
            return out;
        last = db::get<base::uuid>(rows[people_batch_size - 1], "id");
    }
}

} // namespace coursegate::web_gateway
