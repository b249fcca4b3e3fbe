#include "storage/catalog/subscription_requests.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(subscription_request, (),
    (course_id, audience, name, lease_end, is_sent, subscription_code, added_videos))

namespace {

constexpr db::statement upsert_subscription_request{"catalog.upsert_subscription_request", R"(
    insert into catalog.subscription_requests (course_id, audience, name) values ($1, $2, $3)
    on conflict (course_id, audience) do update
    set due_at = now(), started_at = null, is_sent = false, subscription_code = null, added_videos = '{}'
    where (select has_failed from catalog.open_subscription_requests where (course_id, audience) = ($1, $2)))"};

constexpr db::statement update_subscription_request_claimed{"catalog.update_subscription_request_claimed", R"(
    update catalog.subscription_requests set due_at = now() + interval '40 seconds', started_at = coalesce(started_at, now())
    where (course_id, audience) = (select course_id, audience from catalog.subscription_requests
      where due_at <= now() and (course_id, audience) in (select course_id, audience from catalog.open_subscription_requests where may_run)
      order by due_at limit 1 for update skip locked)
    returning course_id, audience, name, due_at as lease_end, is_sent, subscription_code, added_videos)"};

constexpr db::statement update_subscription_request{"catalog.update_subscription_request", R"(
    update catalog.subscription_requests set is_sent = $4, subscription_code = $5, added_videos = $6::text[],
      due_at = case $7::text when 'at_lease_end' then due_at when 'at_once' then now()
        when 'later' then now() + least(now() - started_at + interval '1 second', interval '5 minutes') end
    where (course_id, audience, due_at) = ($1, $2, $3))"};

constexpr db::statement delete_subscription_request{"catalog.delete_subscription_request", R"(
    with deleted as (delete from catalog.subscription_requests where (course_id, audience) = ($1, $2))
    update catalog.subscriptions set is_created = true where (course_id, subscription_code) = ($1, $3))"};

} // namespace

const db::due_condition subscription_request_is_due{std::chrono::seconds(1),
    "exists (select from catalog.open_subscription_requests where may_run and due_at <= now())"};

void request_subscription(db::transaction& tx, std::int64_t course_id, subscription_audience audience)
{
    const auto random = base::to_string(base::new_uuid());
    tx.exec(upsert_subscription_request, course_id, audience,
        subscription_name(audience, course_id, random.substr(random.size() - 8)));
}

std::optional<subscription_request> claim_subscription_request(db::transaction& tx)
{
    return db::read_first<subscription_request>(tx.exec(update_subscription_request_claimed));
}

bool save_subscription_request(db::transaction& tx, const subscription_request& request, next_attempt next)
{
    return tx.exec(update_subscription_request, request.course_id, request.audience, request.lease_end,
                 request.is_sent, request.subscription_code, request.added_videos, next)
               .affected_rows() == 1;
}

void finish_subscription_request(db::transaction& tx, const subscription_request& request)
{
    tx.exec(delete_subscription_request, request.course_id, request.audience, request.subscription_code);
}

} // namespace coursegate::web_gateway
