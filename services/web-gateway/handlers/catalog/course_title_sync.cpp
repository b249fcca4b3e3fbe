#include "handlers/catalog/course_title_sync.hpp"

#include "handlers/catalog/credential_checks.hpp"
#include "storage/catalog/course_titles.hpp"

namespace coursegate::web_gateway {

async::task<void> sync_course_title(gateway& app, next_title_lookups& next)
{
    const auto applications = co_await app.db.snapshot(
        [&](db::transaction& tx) { return untitled_course_applications(tx, app.keys); });
    const auto now = std::chrono::steady_clock::now();
    for (const auto& application : applications) {
        if (next[application.course_id] > now)
            continue;
        next[application.course_id] = now + std::chrono::minutes(10);
        const auto found = co_await app.checks.stepik.check_keys(application);
        auto store = [&](db::transaction& tx) { set_missing_title(tx, application.course_id, found.title); };
        if (!found.title.empty())
            co_await app.db.transact(store);
        co_return;
    }
}

} // namespace coursegate::web_gateway
