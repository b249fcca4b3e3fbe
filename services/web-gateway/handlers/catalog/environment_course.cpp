#include "handlers/catalog/environment_course.hpp"

#include "storage/catalog/courses.hpp"
#include "storage/catalog/key_owners.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/log/log.hpp"

namespace coursegate::web_gateway {

environment_course::environment_course(
    db::pool& db, const base::keyring& keys, std::optional<course_settings> from_env)
    : db_(db), keys_(keys), configured_(std::move(from_env))
{}

async::task<void> environment_course::start()
{
    co_await db_.transact([&](db::transaction& tx) { add_missing_key_hmacs(tx, keys_); });
    if (!configured_)
        co_return;
    actor by;
    by.principal = "environment";
    by.request_id = base::to_string(base::new_uuid());
    const auto done = co_await db_.transact([&](db::transaction& tx) {
        return put_course(tx, keys_, by, *configured_, course_source::environment);
    });
    if (done.changed)
        log::info("saved the course configured in the environment",
            {{"course_id", done.course.id}, {"created", done.created}});
}

async::task<void> environment_course::stop()
{
    co_return;
}

async::health environment_course::check() const
{
    return {};
}

} // namespace coursegate::web_gateway
