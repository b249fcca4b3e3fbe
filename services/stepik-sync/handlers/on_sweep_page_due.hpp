// sweep_page_due: one page of a course's gradebook.
//
// Claims the page (transaction 1), reads it from Stepik, and saves rows, passes, events and the done mark (transaction
// 2).
// - Crash before the claim commits: the message is redelivered.
// - Crash between claim and save: the redelivered message has the same id and may claim again. Stepik is
//   asked a second time, which changes nothing there.
// - Crash after the save: the page is done, and the redelivery finds nothing to do.
//
// If a page fails, its message is acked and the leader reschedules the page after a backoff, so a night's outage of
// Stepik makes no dead letters. If the budget gives no permit, the page is postponed. It waits in the database, so
// that the queue's other messages get through.
//
// A gradebook with no students, or with fewer than half of the course's own count, is not trusted. If it has only one
// page and the course lacks the Stepik plan that includes the gradebook, it counts as a 403. Otherwise it is reported
// to the author, unless the course is very small (coursegate/stepik/gradebook_visibility.hpp, which the probe uses
// too).
#pragma once

#include "clients/stepik_client.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/events/subscriptions.hpp"
#include "coursegate/events/sweep_page_due.hpp"
#include "handlers/connection_monitor.hpp"
#include "storage/structure_store.hpp"
#include "storage/sweep_store.hpp"

namespace coursegate::stepik_sync {

class on_sweep_page_due
{
public:
    on_sweep_page_due(stepik_client& stepik, sweep_store& sweeps, structure_store& structure,
        connection_monitor& monitor, const base::keyring& keys);

    async::task<events::verdict> operator()(
        const events::sweep_page_due& event, events::message_context& context) const;

private:
    // Fetches the page and saves its rows. Returns true if they are saved.
    async::task<bool> read_page(
        const page_claim& claim, const application& app, events::message_context& context) const;
    // Postpones the page, schedules a retry, or ends the sweep.
    async::task<void> handle_page_error(const page_claim& claim, const application& app, base::error error,
        events::message_context& context) const;
    // Once per sweep: the course object shows the rights we have, how many students there are, and whether the course
    // was edited.
    async::task<std::optional<course_response>> fetch_course_info(
        const course_row& stored_course, const application& app) const;
    // Fetches the course object to learn why the gradebook lists so few students. Returns true if it has ended the
    // sweep.
    async::task<bool> end_sweep_if_withheld(
        const page_claim& claim, const application& app, int students) const;
    async::task<void> record_denial(
        const page_claim& claim, const course_response& course, base::error refusal) const;
    // After a 403, the course object says why, which decides the course's source of progress.
    async::task<void> handle_forbidden(
        const page_claim& claim, const application& app, base::error refusal) const;

    stepik_client* stepik_;
    sweep_store* sweeps_;
    structure_store* structure_;
    connection_monitor* monitor_;
    const base::keyring* keys_;
};

} // namespace coursegate::stepik_sync
