// sync_requested: a person waits for one student's progress. Reads it ahead of every sweep, and always responds with
// sync_completed. If the read fails or the request exceeds its rate limit (domain/request_shares.hpp), the response is
// "failed", and a scheduled poll reads the student later.
//
// Crash before the request is stored, or before its response: the redelivered message finds the request open and
// continues. Crash after the response: the message finds the request answered. The row is saved as a sweep would save
// it, in the response's transaction.
#pragma once

#include "coursegate/events/subscriptions.hpp"
#include "coursegate/events/sync_requested.hpp"
#include "domain/request_shares.hpp"
#include "handlers/connection_monitor.hpp"
#include "handlers/student_reader.hpp"
#include "storage/sync_request_store.hpp"

namespace coursegate::stepik_sync {

class on_sync_requested
{
public:
    on_sync_requested(
        student_reader& reader, request_store& requests, request_shares& shares, connection_monitor& monitor);

    async::task<events::verdict> operator()(
        const events::sync_requested& request, events::message_context& context) const;

private:
    student_reader* reader_;
    request_store* requests_;
    request_shares* shares_;
    connection_monitor* monitor_;
};

} // namespace coursegate::stepik_sync
