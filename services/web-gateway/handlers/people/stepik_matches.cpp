#include "handlers/people/stepik_matches.hpp"

#include "storage/people/stepik_matches.hpp"

#include "coursegate/metrics/metrics.hpp"

namespace coursegate::web_gateway {

async::task<events::verdict> on_stepik_account_found::operator()(
    const events::stepik_account_found& e, events::message_context& context) const
{
    auto body = [&e](db::transaction& tx) { return take_find(tx, e); };
    const auto outcome = co_await db_->transact(body);
    if (outcome == "unwritten") {
        metrics::get_counter("coursegate_unwritten_finds_total",
            "Finds that came as events and that stepik-sync has not written down, or no more")
            .increment();
        context.log.warning("stepik-sync has not written down whom it found, so nobody is linked",
            {{"user_id", base::to_string(e.user_id)}, {"course_id", e.course_id}});
    }
    else if (!outcome.empty())
        context.log.info("an account's e-mail was found on Stepik",
            {{"user_id", base::to_string(e.user_id)}, {"course_id", e.course_id}, {"outcome", outcome}});
    co_return events::verdict::ack();
}

} // namespace coursegate::web_gateway
