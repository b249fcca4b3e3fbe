// Saves, publishes, cancels and deletes shows. Each function checks the visitor's permissions, and writes the audit
// row, the events and the notifications in the caller's transaction: a crash before COMMIT leaves nothing, and after
// COMMIT the outbox delivers. All throw request_error.
#pragma once

#include "domain/shows/show_input.hpp"
#include "storage/shows/show_queries.hpp"

#include "coursegate/site/actor.hpp"

namespace coursegate::box_office {

// Creates or changes the show. An input that equals what is stored changes nothing, whatever its version; any other
// input with an old version is rejected as `outdated`. A validation error in a ticket type names the field
// "ticket_types[<index>].<member>".
show save_show(db::transaction& tx, const site::visitor& viewer, const site::actor& by, show_input desired);

// A second call changes nothing.
show publish_show(
    db::transaction& tx, const site::visitor& viewer, const site::actor& by, const base::uuid& show_id);
show cancel_show(
    db::transaction& tx, const site::visitor& viewer, const site::actor& by, const base::uuid& show_id);

// Whether the visitor has the refunds permission in the show's course.
bool may_refund(const site::visitor& viewer, const show& show);
// Has billing refund all tickets of the show that cancel_show() has returned.
void refund_show(db::transaction& tx, const site::visitor& viewer, const site::actor& by, const show& show);

void delete_draft(
    db::transaction& tx, const site::visitor& viewer, const site::actor& by, const base::uuid& show_id);

// Throws `request_error` if a former author has sold the show's tickets, unless `viewer` is an admin. Moving or cancelling
// a show needs this check as a refund does, because it lets the holders return their tickets.
void require_own_sales(db::transaction& tx, const site::visitor& viewer, const show& show);

} // namespace coursegate::box_office
