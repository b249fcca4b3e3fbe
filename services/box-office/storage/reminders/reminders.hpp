// tickets.reminders: reminds everybody who is admitted to a show a day and an hour before it.
//
// A reminder's row and its notification commit together. After a crash before COMMIT the next round finds the reminder
// due again; after COMMIT the outbox delivers the notification. Of several instances, the one that inserts the row
// sends it.
//
// A reminder that waited in telegram-bot could arrive after a cancellation. So box-office waits out quiet hours
// itself, and a reminder expires after an hour.
#pragma once

#include "coursegate/async/task.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::box_office {

// Queues all due reminders, a few hundred per transaction.
async::task<void> send_reminders(db::pool& db, const base::keyring& keys);

// Deletes the rows of start times that have passed.
void purge_reminders(db::transaction& tx);

void merge_reminders(db::transaction& tx, const base::uuid& from, const base::uuid& to);
void delete_user_reminders(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::box_office
