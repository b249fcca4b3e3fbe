#include "storage/operations/audit_search.hpp"

#include "storage/person_search.hpp"

#include "coursegate/db/rows.hpp"

#include <map>

namespace coursegate::web_gateway {

namespace {

// $1 is null for staff who see all rows. An author sees their own actions ($2) and the rows of their courses, except
// what other daemons logged before the course was transferred: that may concern the former author's whole shop. The
// ranges with ~>=~ and ~<~ are prefix matches that can use an index.
constexpr db::statement select_audit_rows{"accounts.select_audit_rows", R"(
    select id, at, actor, on_behalf_of, action, target, course_id, before::text as before, after::text as after,
      reason, request_id, case when $1::bigint[] is null or actor = $2 then address end as address,
      api_key_id, via_daemon, daemon, received_at
    from accounts.audit_log a
    where ($1::bigint[] is null or actor = $2 or course_id = any ($1) and not (coalesce(daemon <> 'web-gateway', false)
        and exists (select from catalog.courses c where c.course_id = a.course_id and c.transferred_at > a.at)))
      and ($3::text is null or actor = $3
        or (on_behalf_of is not null and accounts.search_matches(accounts.search_key(on_behalf_of), $3))
        or actor = any (array(
        select 'user/' || p.id from accounts.users p where accounts.search_matches(p.search_key, $3))))
      and ($4::text is null or action = $4 or (action ~>=~ ($4 || '.') and action ~<~ ($4 || '/')))
      and ($5::text is null or target = $5 or (target ~>=~ ($5 || '/') and target ~<~ ($5 || '0')))
      and ($6::bigint is null or course_id = $6)
      and ($11::text is null or $11 in (daemon, via_daemon))
      and ($7::timestamptz is null or at >= $7) and ($8::timestamptz is null or at < $8)
      and ($9::bigint is null or id < $9)
    order by id desc limit $10)",
    db::plan_each_call};

constexpr db::statement select_target_by_email{"accounts.select_target_by_email",
    "select 'user/' || id as target from accounts.users where lower(email) = lower($1)"
    " order by created_by is distinct from $2, has_duplicate_email, id limit 1"}; // prefers the account that $2 created

constexpr db::statement select_emails{
    "accounts.select_emails", "select id::text as id, email from accounts.users where id = any ($1::uuid[])"};

// The id in "user/<id>" and "user/<id>/…"; nothing if the text names no user.
std::optional<base::uuid> parse_user_target(const std::string& text)
{
    constexpr std::string_view before = "user/";
    if (!text.starts_with(before))
        return std::nullopt;
    const auto id = text.substr(before.size(), text.find('/', before.size()) - before.size());
    const auto parsed = base::parse_uuid(id);
    return parsed.has_value() ? std::optional(*parsed) : std::nullopt;
}

void fill_in_emails(db::transaction& tx, std::vector<audit_row>& rows)
{
    std::vector<base::uuid> ids;
    for (auto& row : rows) {
        row.actor_id = parse_user_target(row.actor);
        row.target_id = parse_user_target(row.target);
        for (const auto& id : {row.actor_id, row.target_id})
            if (id)
                ids.push_back(*id);
    }
    if (ids.empty())
        return;
    std::map<std::string, std::string> emails;
    for (const auto& r : tx.exec(select_emails, ids))
        emails.emplace(db::get<std::string>(r, "id"), db::get<std::string>(r, "email"));
    const auto email_in = [&](const std::optional<base::uuid>& id) {
        const auto found = id ? emails.find(base::to_string(*id)) : emails.end();
        return found == emails.end() ? std::string() : found->second;
    };
    for (auto& r : rows) {
        r.actor_email = email_in(r.actor_id);
        r.target_email = email_in(r.target_id);
    }
}

} // namespace

std::vector<audit_row> find_audit_rows(
    db::transaction& tx, const audit_filter& filter, const std::optional<std::int64_t>& before, int limit)
{
    set_search_timeout(tx);
    auto target = filter.target;
    if (target && target->contains('@')) {
        const auto rows = tx.exec(select_target_by_email, *target, filter.own);
        if (!rows.empty())
            target = db::get<std::string>(rows[0], "target");
    }
    auto out =
        db::read_all<audit_row>(tx.exec(select_audit_rows, filter.visible_courses, filter.own, filter.person,
            filter.action, target, filter.course_id, filter.from, filter.to, before, limit, filter.daemon));
    fill_in_emails(tx, out);
    return out;
}

} // namespace coursegate::web_gateway
