#include "storage/reminders/reminders.hpp"

#include "domain/reminders/reminder_notification.hpp"
#include "storage/shows/show_queries.hpp"
#include "storage/tickets/tickets.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <string>

namespace coursegate::box_office {

BOOST_DESCRIBE_STRUCT(reminder_recipient, (), (user_id, is_holder, has_opted_in, has_entrance))

namespace {

constexpr int reminder_batch_size = 200;

struct pending_reminder
{
    base::uuid show_id{};
    reminder_step step{};
};
BOOST_DESCRIBE_STRUCT(pending_reminder, (), (show_id, step))

constexpr db::statement select_pending_reminders{"tickets.select_pending_reminders", R"(
    select s.show_id, r.step from tickets.reminder_steps r
    join tickets.shows s on s.starts_at <= now() + r.opens and s.starts_at > now() + r.closes
    where s.state = 'announced' and s.scheduled_at <= s.starts_at - r.opens - r.known_for
    order by s.starts_at)"};

// A change of the show waits for this transaction, or is seen by it.
constexpr db::statement lock_show_for_share{
    "tickets.lock_show_for_share", "select * from tickets.shows where show_id = $1 for share"};

// Records and returns up to $3 people who are due the reminder $2 of show $1. It skips people who got their first
// ticket only just now, and those whose tickets are all checked in (`is not true` keeps people without a ticket).
// People in their quiet hours wait for a later call, except for a ticket holder's one-hour reminder. All instances
// insert in the same order, so they cannot deadlock.
constexpr db::statement insert_due_reminders{"tickets.insert_due_reminders", R"(
    with due as (
        select s.show_id, s.starts_at, r.step, a.user_id, a.is_holder
        from tickets.shows s
        join tickets.reminder_steps r on r.step = $2 and s.starts_at <= now() + r.opens and s.starts_at > now() + r.closes
        cross join (
            select user_id, bool_or(why = 'ticket') as is_holder
            from tickets.v_admitted where show_id = $1 group by user_id) a
        join accounts.v_notification_settings n using (user_id)
        where s.show_id = $1 and s.scheduled_at <= s.starts_at - r.opens - r.known_for
            and not exists (select from tickets.reminders m
                where (m.show_id, m.starts_at, m.step, m.user_id) = (s.show_id, s.starts_at, r.step, a.user_id))
            and (select min(t.held_since) > s.starts_at - r.opens - r.known_for or bool_and(t.scanned) from (
                select t.held_since, exists (select from tickets.scans c where c.ticket_id = t.ticket_id and c.is_admitted) as scanned
                from tickets.tickets t where t.holder_id = a.user_id and t.show_id = s.show_id and t.state = 'valid') t) is not true
            and (r.step = 'hour' and a.is_holder
                or tickets.is_quiet_time(now(), n.quiet_from, n.quiet_to, n.time_zone) is not true)
        order by a.is_holder desc, a.user_id limit $3),
    new as (
        insert into tickets.reminders (show_id, starts_at, step, user_id)
        select show_id, starts_at, step, user_id from due order by user_id on conflict do nothing returning user_id)
    select user_id, is_holder, tickets.has_asked_to_attend(show_id, user_id) as has_opted_in,
        exists (select from tickets.ticket_facts f
        where f.holder_id = due.user_id and f.show_id = $1 and f.state = 'valid' and f.has_entrance) as has_entrance
    from due join new using (user_id))"};

constexpr db::statement delete_past_reminders{
    "tickets.delete_past_reminders", "delete from tickets.reminders where starts_at < now()"};

constexpr db::statement copy_reminders{"tickets.copy_reminders", R"(
    insert into tickets.reminders (show_id, starts_at, step, user_id)
    select show_id, starts_at, step, $2 from tickets.reminders where user_id = $1 on conflict do nothing)"};

constexpr db::statement delete_reminders_of{
    "tickets.delete_reminders_of", "delete from tickets.reminders where user_id = $1"};

void send_reminder(db::transaction& tx, const base::keyring& keys, const show& show, reminder_step step,
    const reminder_recipient& recipient)
{
    auto notification = reminder_notification(show, step, recipient, base::now());
    if (notification.urgent) {
        auto user_tickets = list_user_tickets(tx, recipient.user_id);
        std::erase_if(user_tickets, [&](const ticket& ticket) {
            return ticket.show_id != show.show_id || ticket.holder_id != recipient.user_id;
        });
        notification.qr_codes = ticket_qr_codes(tx, keys, user_tickets);
    }
    outbox::add(tx, "box-office", notification);
}

// Returns true if it sent any reminder, in which case more may be due.
bool send_reminder_batch(db::transaction& tx, const base::keyring& keys, const pending_reminder& pending)
{
    const auto locked_show = db::read_first<show>(tx.exec(lock_show_for_share, pending.show_id));
    if (!locked_show)
        return false;
    const auto people = db::read_all<reminder_recipient>(
        tx.exec(insert_due_reminders, pending.show_id, pending.step, reminder_batch_size));
    for (const auto& recipient : people)
        send_reminder(tx, keys, *locked_show, pending.step, recipient);
    return !people.empty();
}

} // namespace

async::task<void> send_reminders(db::pool& db, const base::keyring& keys)
{
    const auto all = co_await db.read_once([](db::transaction& tx) {
        return db::read_all<pending_reminder>(tx.exec(select_pending_reminders));
    });
    for (const auto& pending : all) {
        auto send_batch = [&](db::transaction& tx) { return send_reminder_batch(tx, keys, pending); };
        for (bool has_more = true; has_more;)
            has_more = co_await db.transact(send_batch);
    }
}

void purge_reminders(db::transaction& tx)
{
    tx.exec(delete_past_reminders);
}

void merge_reminders(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(copy_reminders, from, to);
}

void delete_user_reminders(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_reminders_of, user_id);
}

} // namespace coursegate::box_office
