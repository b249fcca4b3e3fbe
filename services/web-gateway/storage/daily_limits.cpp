#include "storage/daily_limits.hpp"

#include "storage/audit_log.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr std::int64_t max_links_per_day = 100;
constexpr std::int64_t max_links_per_account = 10;

// 500 bytes stand for the row and its indexes. The id of the day's first row lets the index on `actor` skip older days.
constexpr db::statement select_audited_bytes{"accounts.select_audited_bytes", R"(
    select coalesce(sum(500 + coalesce(pg_column_size(before), 0) + coalesce(pg_column_size(after), 0)
      + coalesce(octet_length(reason), 0)), 0)::bigint as bytes
    from accounts.audit_log where at > now() - interval '1 day'
      and actor = any (array(select 'user/' || other_id from accounts.v_same_person
        where user_id = substring($1::text from '^user/([0-9a-f-]{36})$')::uuid) || $1::text)
      and id >= (select id from accounts.audit_log where at > now() - interval '1 day' order by at, id limit 1))"};

constexpr db::statement count_staff_links{"accounts.count_staff_links", R"(
    select count(*) as in_all, count(*) filter (where target = $2) as for_one,
      exists (select from accounts.blocked_senders where user_id = $3 and sender = $1) as is_refused
    from accounts.audit_log
    where actor = $1 and action = 'sign_in_link.create' and target <> actor and at > now() - interval '1 day')"};

} // namespace

std::int64_t daily_audit_usage(db::transaction& tx, const std::string& principal)
{
    return db::get<std::int64_t>(tx.exec(select_audited_bytes, principal)[0], "bytes");
}

void require_sign_in_link_quota(db::transaction& tx, const site::actor& by, const base::uuid& user_id)
{
    if (!by.principal.starts_with("user/"))
        return;
    const auto counts = tx.exec(count_staff_links, by.principal, audit_user_name(user_id), user_id);
    if (db::get<bool>(counts[0], "is_refused") ||
        db::get<std::int64_t>(counts[0], "in_all") >= max_links_per_day ||
        db::get<std::int64_t>(counts[0], "for_one") >= max_links_per_account)
        throw site::limit_reached("user",
            {std::string(texts::msg(
                 "You cannot create more sign-in links for this person right now. The daily limit is {max} "
                 "in total and {for_one} per person. Use the last link, or contact an admin.")),
                {{"max", std::to_string(max_links_per_day)},
                    {"for_one", std::to_string(max_links_per_account)}}});
}

} // namespace coursegate::web_gateway
