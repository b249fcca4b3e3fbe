#include "storage/buyer_requests.hpp"

#include "coursegate/db/transaction.hpp"
#include "storage/unconfirmed_calls.hpp"

namespace coursegate::boomstream_grant {

using db::get;

namespace {

constexpr db::statement insert_buyer_request{"access.insert_buyer_request",
    "insert into buyer_requests (request_id, kind, course_id, user_id, actor) values ($1, $2, $3, $4, $5)"
    " on conflict do nothing"};

constexpr db::statement end_request{"access.end_buyer_request",
    "update buyer_requests set state = $2, detail = $3, at = now() where request_id = $1"};

constexpr db::statement set_requested_lists{"access.set_requested_lists", R"(
    update buyer_requests r set subscriptions = coalesce((select array_agg(distinct b.subscription_code)
        from grants g join buyers b on b.user_id = g.user_id and b.subscription_code = g.subscription_code
          and b.scope = any (g.scopes)
        where g.user_id = r.user_id and g.course_id = r.course_id and g.lesson_id = $2 and b.state = 'live'), '{}')
    where r.request_id = $1 returning cardinality(subscriptions) as n)"};

constexpr db::statement expire_requests{"access.expire_requests",
    "update buyer_requests set state = 'refused', detail = 'Boomstream did not respond in time.', at = now()"
    " where kind = 'look' and state = 'pending' and at < now() - interval '1 minute'"};

constexpr db::statement select_wanted{"access.select_wanted", R"(
    select code, min(r.course_id) as course_id from buyer_requests r cross join unnest(r.subscriptions) as code
    where r.kind = 'look' and r.state = 'pending' group by code order by code)"};

constexpr db::statement remove_requested_list{"access.remove_requested_list", R"(
    update buyer_requests set subscriptions = array_remove(subscriptions, $1),
      state = case when cardinality(array_remove(subscriptions, $1)) = 0 then 'done' else state end,
      detail = case when cardinality(array_remove(subscriptions, $1)) = 0 then 'Looked up.' else detail end
    where kind = 'look' and state = 'pending' and $1 = any (subscriptions))"};

constexpr db::statement delay_next_list{"access.delay_next_list", R"(
    update subscription_lists set next_at = greatest(next_at, now() + $2::bigint * interval '1 millisecond')
    where subscription_code = $1)"};

constexpr db::statement end_renewed{"access.end_renewals", R"(
    update buyer_requests r set state = 'done', detail = 'More devices were allowed.', at = now()
    where r.kind = 'renew' and r.state = 'pending' and not exists
      (select from buyers b where b.user_id = r.user_id and b.renew and b.state = 'live'))"};

constexpr db::statement purge{"access.purge_buyer_requests",
    "delete from buyer_requests where state <> 'pending' and at < now() - interval '30 days'"};

} // namespace

bool add_buyer_request(db::transaction& tx, const buyer_request& r)
{
    return tx.exec(insert_buyer_request, r.request_id, r.kind, r.course_id, r.user_id, r.actor)
               .affected_rows() == 1;
}

void finish_buyer_request(
    db::transaction& tx, const base::uuid& request_id, bool is_done, const std::string& detail)
{
    tx.exec(end_request, request_id, is_done ? "done" : "refused", detail);
}

void request_device_check(db::transaction& tx, const base::uuid& request_id, std::int64_t lesson_id)
{
    if (get<int>(tx.exec(set_requested_lists, request_id, lesson_id)[0], "n") == 0)
        finish_buyer_request(tx, request_id, true, "The student has no Boomstream access to this lesson.");
    else
        tx.wake_after_commit(device_checks_topic);
}

std::vector<requested_list> claim_requested_lists(db::transaction& tx)
{
    tx.exec(expire_requests);
    std::vector<requested_list> out;
    for (const auto& row : tx.exec(select_wanted)) {
        requested_list l;
        l.course_id = get<std::int64_t>(row, "course_id");
        l.subscription = get<std::string>(row, "code");
        if (acquire_list_permit(tx, l.subscription))
            out.push_back(std::move(l));
    }
    return out;
}

void record_list_read(db::transaction& tx, const std::string& subscription, std::int64_t buyers)
{
    tx.exec(remove_requested_list, subscription);
    tx.exec(delay_next_list, subscription, buyers);
}

void finish_device_renewals(db::transaction& tx)
{
    tx.exec(end_renewed);
}

void purge_buyer_requests(db::transaction& tx)
{
    tx.exec(purge);
}

} // namespace coursegate::boomstream_grant
