// An account is new or has a new e-mail address: activates the invitations of that address. An account is
// deleted: removes its invitations.
#pragma once

#include "storage/guests.hpp"

#include "coursegate/events/account_linked.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::guest_list {

// A crash before COMMIT: the event is redelivered. A crash after COMMIT: the redelivered event changes
// nothing.
struct on_account_linked
{
    db::pool& db;

    async::task<events::verdict> operator()(const events::account_linked& e, events::message_context&) const
    {
        auto body = [&](db::transaction& tx) {
            if (e.joined_to)
                follow_account(tx, e.user_id, *e.joined_to);
            recognise(tx, e.user_id);
            forget_who_left(tx, e.user_id);
        };
        co_await db.transact(body);
        co_return events::verdict::ack();
    }
};

} // namespace coursegate::guest_list
