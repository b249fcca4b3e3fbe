// Notifies attendees and other daemons that a show has changed.
//
// These notifications have no daily limit, so a show allows 20 changes that notify people. A cancellation, and a
// change within a day of the start, are urgent.
#pragma once

#include "domain/shows/show.hpp"

#include "coursegate/db/pool.hpp"

#include <cstdint>

namespace coursegate::box_office {

// How many people a notification would reach now: holders, buyers, the waitlist, and the students of a show for a
// course.
std::int64_t count_people_to_notify(db::transaction& tx, const base::uuid& show_id);

// Publishes the events, and a notification for each person if `after` has a higher sequence.
void publish_show_change(db::transaction& tx, const show& before, const show& after);

} // namespace coursegate::box_office
