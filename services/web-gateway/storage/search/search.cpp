#include "storage/search/search.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/input/url_ids.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(found_contact, (), (user_id, name, email, rank))
BOOST_DESCRIBE_STRUCT(found_row, (),
    (kind, title, path, note, user_id, detail, since, time_zone, is_at_venue, currency, amount, rank))
BOOST_DESCRIBE_STRUCT(staff_subpage, (), (path, page_name))
BOOST_DESCRIBE_STRUCT(found_text, (), (index, rank))
BOOST_DESCRIBE_STRUCT(search_terms, (), (wanted, exact, spelling, prefix, is_one_word))

namespace {

constexpr db::statement select_search_terms{"accounts.select_search_terms", R"(
    select accounts.search_terms_of($1, $2) as wanted, accounts.search_terms_of($1, 'exact') as exact,
      accounts.search_terms_of($1, 'spelling') as spelling, accounts.search_terms_of($1, 'prefix') as prefix,
      accounts.search_patterns($1, 2, 'exact') is null as is_one_word)",
    db::keep_plan()};

// The statements below get what was typed as terms, so that one plan serves all searches. Their first parameters
// are the same: $1 to $5 are the columns above, and $6 allows typos.

// Two letters match thousands of people. So the branches go from the best matches to the worst, and the limit ends
// them early, instead of sorting all. `offset 0` (decision 109) keeps that order, and keeps the test of the scope a
// lookup.
constexpr db::statement select_contacts{"accounts.select_contacts", R"(
    with identified as materialized (select id from accounts.users
      where id = any ($10::uuid[]) or id = any ((select accounts.find_by_stepik_id($11, $7, $8, $9))::uuid[])
        or id = any ((select accounts.find_by_phone($13, $7, $8, $9))::uuid[]))
    select * from (
      select u.id as user_id, trim(u.first_name || ' ' || u.last_name) as name, u.email,
        case when is_identified then 0 when $6 then 4 else accounts.search_rank(u.search_key, $2, $3, $4) end as rank
      from (select id, true as is_identified from identified
        union all select id, false from accounts.users where not $6 and accounts.matches_terms(search_key, $3, $5)
        union all select id, false from accounts.users
          where not $6 and accounts.matches_terms(search_key, $4, $5) and not accounts.matches_terms(search_key, $3, $5)
        union all select id, false from accounts.users where accounts.matches_terms(search_key, $1, $5)
          and ($6 or not accounts.matches_terms(search_key, $4, $5)) offset 0) m
      cross join lateral (select * from accounts.students_in_scope($7, $8, $9) s where id = m.id
        and ($7 or is_identified or key_without_username is null or accounts.matches_terms(key_without_username, $1, $5)
          or $13 <> '' and accounts.sees_contact_details(s, $8, $9)) offset 0) u
      where (is_identified or m.id not in (table identified))
        and u.id <> all (array(select t.user_id from accounts.v_test_accounts t))
      limit $12) found
    order by rank, name = '', name collate "und-x-icu", email)",
    db::keep_plan({5, 7, 12})};

// Each branch has one condition, which reaches the indexes behind the view. A null array of courses means all.
// cardinality() skips a branch that has nothing to look for.
constexpr db::statement select_rows{"accounts.select_rows", R"(
    select r.* from jsonb_to_recordset($7) k (kind text, viewable bigint[], editable bigint[])
    cross join lateral (
      with visible as not materialized (select * from accounts.v_search_results where kind = k.kind
        and case when for_authors then k.editable is null or courses <@ k.editable
          else k.viewable is null or courses <@ k.viewable end)
      select * from (
        select distinct on (path, title) kind, title, path, coalesce(note, '') as note, user_id,
          coalesce(detail, '') as detail, since, time_zone, is_at_venue is true as is_at_venue,
          coalesce(currency, '') as currency, coalesce(amount, 0) as amount, rank
        from (select *, 0 as rank from visible where cardinality($8::text[]) > 0 and match_code = any ($8)
          union all select *, 0 from visible where cardinality($9::uuid[]) > 0 and match_id = any ($9)
          union all select *, ($11::int[])[array_position($10::uuid[], match_user)] from visible
            where cardinality($10) > 0 and match_user = any ($10)
          union all select *, case when $6 then 4 else accounts.search_rank(match_key, $2, $3, $4) end
            from (select * from visible where accounts.matches_terms(match_key, $1, $5) limit $12) by_key) matches
        order by path, title, rank) once
      order by rank, since desc nulls last, title limit $12) r
    order by rank, since desc nulls last, title)",
    db::keep_plan({5, 9, 12})};

constexpr db::statement select_texts{"accounts.select_texts", R"(
    select ordinal::int - 1 as index, case when $6 then 4 else accounts.search_rank(key, $2, $3, $4) end as rank
    from unnest($7::text[]) with ordinality t (words, ordinal), accounts.search_key(words) key
    where accounts.matches_terms(key, $1, $5) order by rank, ordinal)",
    db::keep_plan()};

constexpr db::statement select_subpages{
    "accounts.select_subpages", "select path, page_name from accounts.v_staff_pages"};

template <class... More>
pqxx::result exec_search(
    db::transaction& tx, const db::statement& statement, const search_request& request, const More&... more)
{
    const auto& terms = request.terms;
    return tx.exec(statement, terms.wanted, terms.exact, terms.spelling, terms.prefix, terms.is_one_word,
        request.allows_typos, more...);
}

} // namespace

search_request make_search_request(db::transaction& tx, input::search_query query, bool allows_typos)
{
    auto terms =
        db::read<search_terms>(tx.exec(select_search_terms, query.words, allows_typos ? "typo" : "part")[0]);
    return {std::move(query), allows_typos, std::move(terms)};
}

std::vector<found_contact> search_contacts(db::transaction& tx, const student_scope& scope,
    const search_request& request, const std::string& identifier)
{
    return db::read_all<found_contact>(
        exec_search(tx, select_contacts, request, scope.everybody, scope.courses, scope.creator,
            request.query.ids, input::parse_stepik_id(identifier, input::stepik_entity::user).value,
            max_search_results + 1, identifier));
}

std::vector<found_row> search_rows(db::transaction& tx,
    const std::map<std::string, site::staff_rights>& kinds, const search_request& request,
    const std::vector<found_contact>& people)
{
    if (kinds.empty())
        return {};
    auto kinds_json = nlohmann::json::array();
    for (const auto& [kind, may] : kinds) {
        nlohmann::json item{{"kind", kind}};
        if (const auto courses = may.viewable_courses())
            item["viewable"] = *courses;
        if (const auto courses = may.editable_courses())
            item["editable"] = *courses;
        kinds_json.push_back(std::move(item));
    }
    std::vector<base::uuid> ids;
    std::vector<std::int64_t> ranks;
    for (const auto& person : people) {
        ids.push_back(person.user_id);
        ranks.push_back(person.rank);
    }
    return db::read_all<found_row>(exec_search(tx, select_rows, request, kinds_json.dump(),
        request.query.codes, request.query.ids, ids, ranks, max_search_results + 1));
}

std::vector<staff_subpage> list_staff_subpages(db::transaction& tx)
{
    return db::read_all<staff_subpage>(tx.exec(select_subpages));
}

std::vector<found_text> search_texts(
    db::transaction& tx, const std::vector<std::string>& texts, const search_request& request)
{
    return db::read_all<found_text>(exec_search(tx, select_texts, request, texts));
}

} // namespace coursegate::web_gateway
