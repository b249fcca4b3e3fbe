#include "storage/requests/buyer_requests.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::boomstream_grant {

namespace {

// $1 request, $2 kind, $3 course, $4 student or null, $5 who requested it, $6 the lesson of a playback
// request
constexpr db::statement insert_buyer_request{"access.insert_buyer_request", R"(
    insert into buyer_requests (request_id, kind, course_id, user_id, actor, lesson_id)
    values ($1, $2, $3, $4, $5, $6)
    on conflict do nothing)"};

constexpr db::statement end_request{"access.end_request", R"(
    update buyer_requests
    set state = $2,
        detail = $3,
        at = now()
    where request_id = $1)"};

constexpr db::statement end_renewal_requests{"access.end_renewal_requests", R"(
    update buyer_requests r
    set state = 'done',
        detail = 'More devices were allowed.',
        at = now()
    where r.kind = 'renew'
      and r.state = 'pending'
      and not exists (
        select from buyers b
        where b.user_id = r.user_id and b.renew and b.state = 'live'
      ))"};

constexpr db::statement delete_old_requests{"access.delete_old_requests",
    "delete from buyer_requests where state <> 'pending' and at < now() - interval '30 days'"};

} // namespace

bool add_buyer_request(db::transaction& tx, const buyer_request& request)
{
    return tx.exec(insert_buyer_request, request.request_id, request.kind, request.course_id, request.user_id,
                 request.actor, request.lesson_id)
               .affected_rows() == 1;
}

void finish_buyer_request(
    db::transaction& tx, const base::uuid& request_id, bool is_done, const std::string& detail)
{
    tx.exec(end_request, request_id, is_done ? request_state::done : request_state::refused, detail);
}

void finish_device_renewals(db::transaction& tx)
{
    tx.exec(end_renewal_requests);
}

void purge_buyer_requests(db::transaction& tx)
{
    tx.exec(delete_old_requests);
}

} // namespace coursegate::boomstream_grant
