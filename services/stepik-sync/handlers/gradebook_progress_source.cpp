#include "handlers/gradebook_progress_source.hpp"

#include "handlers/connection_monitor.hpp"

namespace coursegate::stepik_sync {

async::task<base::result<progress_snapshot>> gradebook_source::read(
    const student_context& context, call_priority priority)
{
    const auto app = decrypt_credentials(keys_, context.course);
    if (!app.has_value())
        co_return app.error();
    const auto response = co_await stepik_.fetch_student_grades(*app, context.stepik_user_id, priority);
    if (!response.has_value())
        co_return response.error();

    progress_snapshot out;
    out.context = context;
    out.last_byte_at = response->last_byte_at;
    for (const auto& row : response->page.rows) {
        if (row.user != context.stepik_user_id)
            continue;
        out.results = parse_results(row.results);
        out.row = row;
        out.row->results = {}; // pointed into the response
    }
    out.is_unreadable = !out.row && response->page.malformed > 0;
    co_return out;
}

} // namespace coursegate::stepik_sync
