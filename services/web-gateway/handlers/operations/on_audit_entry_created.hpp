// Handles audit_entry_created: writes a change that a person made in another daemon into the audit log. The row names the
// daemon whose broker login published the event. An action that is not listed under `audits` in that daemon's
// slice.json is dead-lettered.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/events/audit_entry_created.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::web_gateway {

// One transaction. After a crash before COMMIT the message is redelivered. If the crash follows COMMIT, it is
// redelivered, too, and the inbox recognises it.
class on_audit_entry_created
{
public:
    explicit on_audit_entry_created(db::pool& db) : db_(&db) {}

    async::task<events::verdict> operator()(
        const events::audit_entry_created& event, events::message_context& context) const;

private:
    db::pool* db_;
};

} // namespace coursegate::web_gateway
