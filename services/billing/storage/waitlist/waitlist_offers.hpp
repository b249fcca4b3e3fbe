// Waitlist offers: a free seat becomes an order of the first person whose entry fits.
//
// Nothing wakes this work: it compares entries with free seats each second, so how a seat became free does not matter.
// Any number of instances may run it. A crash before COMMIT leaves nothing, and the next round finds the same entry;
// after COMMIT the outbox has the notification.
//
// An offer is an ordinary order with a longer reservation, so whatever ends an order releases the seat. A free offer
// must be confirmed too. Seats that fit no entry stay on sale, or they might stay empty. Gifts and late payments bypass
// the waitlist. One missed offer moves the person to the end, and a second removes them. The end of the sale cancels
// open offers, but a pause keeps the waitlist.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::billing {

// Does one step: handles lapsed offers, makes one offer, or ends part of a waitlist whose sale is over. Returns false
// if there was nothing to do.
bool process_waitlists(db::transaction& tx);

extern const db::due_condition waitlist_has_entries;

} // namespace coursegate::billing
