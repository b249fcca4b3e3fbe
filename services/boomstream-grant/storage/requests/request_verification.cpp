#include "storage/requests/request_verification.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::boomstream_grant {

namespace {

// $1 request, $2 kind, $3 course, $4 lesson or null, $5 student or null, $6 it must have been undone
constexpr db::statement select_recorded{"accounts.select_recorded", R"(
    select exists (
      select from accounts.v_requests r
      where r.request_id = $1
        and r.kind = $2
        and r.course_id = $3
        and r.lesson_id is not distinct from $4::bigint
        and (
          r.user_id is not distinct from $5::uuid
          or r.user_id = (select merged_into from accounts.v_merged_accounts where user_id = $5)
        )
        and (not $6::boolean or r.undone_at is not null)
    ) as is_recorded)"};

} // namespace

bool is_request_recorded(db::transaction& tx, const recorded_request& request)
{
    return db::get<bool>(tx.exec(select_recorded, request.request_id, request.kind, request.course_id,
                             request.lesson_id, request.user_id, request.is_undone)[0],
        "is_recorded");
}

} // namespace coursegate::boomstream_grant
