#include "storage/calls/rejected_calls.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::boomstream_grant {
namespace {

constexpr db::statement expedite_sample_calls{"access.expedite_sample_calls", R"(
    update buyers
    set due_at = now()
    where buyer_id in (
      select buyer_id
      from buyers
      where due_at > now()
        and buyer_id in (
          select distinct on (course_id) buyer_id
          from backed_off_calls
          order by course_id, requested_at
        )
      for update skip locked
    ))"};

constexpr db::statement expedite_rejected_calls{"access.expedite_rejected_calls", R"(
    update buyers
    set due_at = now()
    where buyer_id in (
      select buyer_id
      from buyers
      where due_at > now()
        and buyer_id in (
          select buyer_id
          from backed_off_calls
          where course_id = any ($1::bigint[])
        )
      for update skip locked
    ))"};

} // namespace

void retry_sample_calls(db::transaction& tx)
{
    tx.exec(expedite_sample_calls);
}

void resume_rejected_calls(db::transaction& tx, const std::vector<call_outcome>& results)
{
    std::vector<std::int64_t> recovered;
    for (const auto& result : results)
        if (!result.error && result.call.kind == call_kind::grant && result.call.call_number > 2)
            recovered.push_back(result.call.course_id);
    if (!recovered.empty())
        tx.exec(expedite_rejected_calls, recovered);
}

} // namespace coursegate::boomstream_grant
