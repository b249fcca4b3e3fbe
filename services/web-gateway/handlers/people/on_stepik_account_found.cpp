#include "handlers/people/on_stepik_account_found.hpp"

#include "storage/people/stepik_matches.hpp"

#include "coursegate/metrics/metrics.hpp"

namespace coursegate::web_gateway {

async::task<events::verdict> on_stepik_account_found::operator()(
    const events::stepik_account_found& event, events::message_context& context) const
{
    const auto outcome =
        co_await db_->transact([&event](db::transaction& tx) { return apply_stepik_match(tx, event); });
    if (outcome == stepik_match_outcome::unwritten) {
        metrics::get_counter("coursegate_unrecorded_email_matches_total",
            "Email match events with no corresponding record in stepik-sync")
            .increment();
        context.log.warning("account not linked: stepik-sync has no record of the match",
            {{"user_id", base::to_string(event.user_id)}, {"course_id", event.course_id}});
    }
    else if (outcome != stepik_match_outcome::obsolete)
        context.log.info("account matched to a Stepik user by email",
            {{"user_id", base::to_string(event.user_id)}, {"course_id", event.course_id},
                {"outcome", base::name_of(outcome)}});
    co_return events::verdict::ack();
}

} // namespace coursegate::web_gateway
