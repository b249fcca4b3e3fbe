// structure_sync_due: read a course's structure.
//
// Claims the course, reads it (a dozen calls), and saves it in one transaction with the event. After a crash in
// between, the message is redelivered and may claim again. If the message is lost, the leader sends it again. A failed
// sync is rescheduled after a backoff and never becomes a dead letter.
#pragma once

#include "clients/stepik_client.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/events/structure_sync_due.hpp"
#include "coursegate/events/subscriptions.hpp"
#include "handlers/connection_monitor.hpp"
#include "storage/structure_store.hpp"

namespace coursegate::stepik_sync {

class on_structure_sync_due
{
public:
    on_structure_sync_due(stepik_client& stepik, structure_store& structure, connection_monitor& monitor,
        const base::keyring& keys);

    async::task<events::verdict> operator()(
        const events::structure_sync_due& event, events::message_context& context) const;

private:
    async::task<base::result<structure_change>> fetch_and_save_structure(
        const structure_claim& claim, events::message_context& context) const;
    async::task<std::optional<std::string>> load_cover(std::int64_t course_id, std::string url) const;

    stepik_client* stepik_;
    structure_store* structure_;
    connection_monitor* monitor_;
    const base::keyring* keys_;
};

} // namespace coursegate::stepik_sync
