#include "storage/search/search.hpp"

#include "coursegate/db/rows.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(found_contact, (), (user_id, name, email, rank))
BOOST_DESCRIBE_STRUCT(found_row, (),
    (kind, title, path, note, user_id, detail, since, time_zone, is_at_venue, currency, amount, rank))
BOOST_DESCRIBE_STRUCT(staff_subpage, (), (path, page_name))
BOOST_DESCRIBE_STRUCT(found_text, (), (index, rank))

namespace {

// The statements that match are planned per call, so that the planner knows the patterns.

// Two letters match thousands of people. So the branches go from the best matches to the worst, and the limit ends
// them early, instead of sorting all. OFFSET keeps that order, and keeps the test of the scope a lookup.
constexpr db::statement select_contacts{"accounts.search_contacts", R"(
    with identified as materialized (select id from accounts.users
      where id = any ($6::uuid[]) or stepik_user_id = $7 or (not $1 and waiting_stepik_id = $7))
    select * from (
      select u.id as user_id, trim(u.first_name || ' ' || u.last_name) as name, u.email,
        case when is_identified then 0 when $5 = 'typo' then 4 else accounts.search_rank(u.search_key, $4) end as rank
      from (select id, true as is_identified from identified
        union all select id, false from accounts.users
          where $5 <> 'typo' and accounts.search_matches(search_key, $4, 'spelling')
        union all select id, false from accounts.users
          where $5 <> 'typo' and accounts.search_matches(search_key, $4, 'prefix')
            and not accounts.search_matches(search_key, $4, 'spelling')
        union all select id, false from accounts.users where accounts.search_matches(search_key, $4, $5)
          and ($5 = 'typo' or not accounts.search_matches(search_key, $4, 'prefix')) offset 0) m
      cross join lateral (select * from accounts.students_in_scope($1, $2, $3) where id = m.id offset 0) u
      where is_identified or m.id not in (table identified)
      limit $8) found
    order by rank, name = '', name collate "und-x-icu", email)",
    false};

// Each branch has one condition, which reaches the indexes behind the view. A null array of courses means all.
// Planning takes longer than running, and cardinality() lets the planner drop a branch that has nothing to look for.
constexpr db::statement select_rows{"accounts.search_rows", R"(
    select r.* from jsonb_to_recordset($1) k (kind text, viewable bigint[], editable bigint[])
    cross join lateral (
      with visible as not materialized (select * from accounts.v_search_results where kind = k.kind
        and case when for_authors then k.editable is null or courses <@ k.editable
          else k.viewable is null or courses <@ k.viewable end)
      select * from (
        select distinct on (path, title) kind, title, path, coalesce(note, '') as note, user_id,
          coalesce(detail, '') as detail, since, time_zone, is_at_venue is true as is_at_venue,
          coalesce(currency, '') as currency, coalesce(amount, 0) as amount, rank
        from (select *, 0 as rank from visible where cardinality($4::text[]) > 0 and match_code = any ($4)
          union all select *, 0 from visible where cardinality($5::uuid[]) > 0 and match_id = any ($5)
          union all select *, ($7::int[])[array_position($6::uuid[], match_user)] from visible
            where cardinality($6) > 0 and match_user = any ($6)
          union all select *, case when $3 = 'typo' then 4 else accounts.search_rank(match_key, $2) end
            from (select * from visible where accounts.search_matches(match_key, $2, $3) limit $8) by_key) matches
        order by path, title, rank) once
      order by rank, since desc nulls last, title limit $8) r
    order by rank, since desc nulls last, title)",
    false};

constexpr db::statement select_subpages{
    "accounts.staff_subpages", "select path, page_name from accounts.v_staff_pages"};

constexpr db::statement select_texts{"accounts.search_texts", R"(
    select nth::int - 1 as index, accounts.search_rank(key, $2) as rank
    from unnest($1::text[]) with ordinality t (words, nth), accounts.search_key(words) key
    where accounts.search_matches(key, $2, $3) order by rank, nth)",
    false};

std::string tolerance_of(const search_request& request)
{
    return request.allows_typos ? "typo" : "part";
}

} // namespace

std::vector<found_contact> search_contacts(db::transaction& tx, const student_scope& scope,
    const search_request& request, std::optional<std::int64_t> stepik_user_id)
{
    return db::read_all<found_contact>(
        tx.exec(select_contacts, scope.everybody, scope.courses, scope.creator, request.query.words,
            tolerance_of(request), request.query.ids, stepik_user_id, max_search_results + 1));
}

std::vector<found_row> search_rows(db::transaction& tx,
    const std::map<std::string, site::staff_rights>& kinds, const search_request& request,
    const std::vector<found_contact>& people)
{
    if (kinds.empty())
        return {};
    auto wanted = nlohmann::json::array();
    for (const auto& [kind, may] : kinds) {
        nlohmann::json one{{"kind", kind}};
        if (const auto courses = may.viewable_courses())
            one["viewable"] = *courses;
        if (const auto courses = may.editable_courses())
            one["editable"] = *courses;
        wanted.push_back(std::move(one));
    }
    std::vector<base::uuid> ids;
    std::vector<std::int64_t> ranks;
    for (const auto& person : people) {
        ids.push_back(person.user_id);
        ranks.push_back(person.rank);
    }
    return db::read_all<found_row>(tx.exec(select_rows, wanted.dump(), request.query.words,
        tolerance_of(request), request.query.codes, request.query.ids, ids, ranks, max_search_results + 1));
}

std::vector<staff_subpage> list_staff_subpages(db::transaction& tx)
{
    return db::read_all<staff_subpage>(tx.exec(select_subpages));
}

std::vector<found_text> search_texts(
    db::transaction& tx, const std::vector<std::string>& texts, const search_request& request)
{
    return db::read_all<found_text>(tx.exec(select_texts, texts, request.query.words, tolerance_of(request)));
}

} // namespace coursegate::web_gateway
