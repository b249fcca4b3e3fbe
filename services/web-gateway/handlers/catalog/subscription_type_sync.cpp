#include "handlers/catalog/subscription_type_sync.hpp"

#include "handlers/catalog/credential_checks.hpp"
#include "handlers/catalog/media_view.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/media.hpp"
#include "storage/catalog/subscriptions.hpp"

namespace coursegate::web_gateway {

async::task<void> sync_subscription_types(gateway& app)
{
    const auto view = co_await app.db.transact([&](db::transaction& tx) {
        const auto course_id = claim_due_type_check(tx);
        return course_id ? read_media_view(tx, app, *course_id) : media_view();
    });
    if (!view.api_key)
        co_return;
    const auto listed = co_await app.checks.boomstream.list_subscriptions(*view.api_key);
    actor by;
    by.principal = service_name;
    co_await app.db.transact([&](db::transaction& tx) {
        for (const auto& subscription : listed.subscriptions)
            if (const auto type = base::find_enum<subscription_type>(subscription.type);
                type && view.media.kinds.contains(subscription.code) &&
                view.media.kinds.at(subscription.code) != type)
                put_subscription(tx, by, view.course, subscription.code, *type);
    });
}

} // namespace coursegate::web_gateway
