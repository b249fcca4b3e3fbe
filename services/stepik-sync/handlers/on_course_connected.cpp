#include "handlers/on_course_connected.hpp"

namespace coursegate::stepik_sync {

async::task<events::verdict> on_course_connected::operator()(
    const events::course_connected& event, events::message_context& context) const
{
    const auto cause = context.envelope.as_cause();
    co_await structure_->schedule_full_sync(event.course_id, cause);
    co_return events::verdict::ack();
}

} // namespace coursegate::stepik_sync
