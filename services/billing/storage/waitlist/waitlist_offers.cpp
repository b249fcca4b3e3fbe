#include "storage/waitlist/waitlist_offers.hpp"

#include "domain/quantity_proration.hpp"
#include "storage/orders/order_sql_helpers.hpp"
#include "storage/waitlist/waitlist.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/display_name.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::billing {
namespace {

using texts::msg;

constexpr int max_missed_offers = 2; // else a person who never responds would hold a seat forever

constexpr db::statement select_has_entries{
    "billing.select_has_entries", "select from billing.waitlist_entries limit 1"};

// Here and below, statements over many people skip locked rows and lock nothing else, so they can't deadlock.
constexpr db::statement requeue_lapsed{"billing.requeue_lapsed", R"(
    update billing.waitlist_entries w set order_id = null, offered_until = null, since = clock_timestamp(), expired_offer_count = expired_offer_count + 1
    where order_id = any (array(
      select l.order_id from billing.waitlist_entries l join billing.orders o using (order_id)
        join billing.products p on p.product_id = l.product_id
      where o.state = 'expired' and p.state = 'on_sale' and coalesce(p.until > now(), true)
      limit 200 for update of l skip locked))
    returning w.*, (select title from billing.products where product_id = w.product_id),
      (select min(course_id) from billing.product_contents where product_id = w.product_id) as course_id)"};

constexpr db::statement delete_dropped_entry{"billing.delete_dropped_entry",
    "delete from billing.waitlist_entries where product_id = $1 and user_id = $2"};

constexpr db::statement select_first_due{"billing.select_first_due", R"(
    with due as (select * from billing.due_waitlist_entries(null)),
      hoarding as materialized (select product_id, billing.hoarding_networks(product_id) as networks from due group by 1)
    select product_id, user_id from due join hoarding using (product_id) join billing.waitlist_entries w using (product_id, user_id)
    order by (w.network = any (networks)) is true, w.since limit 1)"};

constexpr db::statement lock_due_entry{"billing.lock_due_entry", R"(
    select w.*, p.title, coalesce((select email from accounts.v_emails where user_id = $2), '') as email,
      (select min(course_id) from billing.product_contents where product_id = $1) as course_id,
      coalesce((select currency from billing.prices where product_id = $1
        order by currency <> w.currency, currency limit 1), w.currency) as priced_in,
      least(p.until, billing.offer_deadline(now(), billing.offer_duration($1, $2, w.quantity),
        billing.product_time_zone($1), p.event_starts_at)) as until
    from billing.waitlist_entries w join billing.products p using (product_id)
    where w.product_id = $1 and w.user_id = $2 and w.order_id is null
      and not exists (select from billing.orders o where o.user_id = $2 and o.product_id = $1 and o.state = 'open')
    for update of w)"};

constexpr db::statement update_entry_offer{"billing.update_entry_offer", R"(
    with timed as (update billing.orders set expires_at = $4 where order_id = $3)
    update billing.waitlist_entries set order_id = $3, offered_until = $4 where product_id = $1 and user_id = $2)"};

constexpr db::statement delete_ended_entries{"billing.delete_ended_entries", R"(
    delete from billing.waitlist_entries w where (product_id, user_id) in (
      select l.product_id, l.user_id from billing.waitlist_entries l join billing.products p using (product_id)
      where l.order_id is null and (p.state <> 'on_sale' or p.until <= now()) limit 200 for update of l skip locked)
    returning w.*, (select title from billing.products where product_id = w.product_id),
      (select min(course_id) from billing.product_contents where product_id = w.product_id) as course_id)"};

constexpr db::statement select_ended_offer{"billing.select_ended_offer", R"(
    select w.*, p.title, (select min(course_id) from billing.product_contents where product_id = w.product_id) as course_id
    from billing.waitlist_entries w join billing.products p using (product_id)
    where w.order_id is not null and (p.state <> 'on_sale' or p.until <= now()) limit 1)"};

constexpr db::statement select_offer_zone{
    "billing.select_offer_zone", "select billing.product_time_zone($1) as zone"};

// `row` has the columns of billing.waitlist_entries, `title` and `course_id`. `key_suffix` deduplicates the
// notification until the entry is requeued.
events::notification_requested waitlist_notification(
    const pqxx::row& row, const std::string& key_suffix, std::string_view heading, std::string_view text)
{
    const auto product = base::to_string(db::get<base::uuid>(row, "product_id"));
    events::notification_requested notification(events::sender::reply(), db::get<base::uuid>(row, "user_id"),
        "waiting/" + product + "/" + base::to_iso8601(db::get<base::time_point>(row, "since")) + "/" +
            key_suffix,
        heading, text,
        {{"title", title_with_quantity(db::get<std::string>(row, "title"), db::get<int>(row, "quantity"))}});
    notification.course_id = db::get_optional<std::int64_t>(row, "course_id");
    return notification;
}

// For a person who is no longer on the list, and may want to join again.
void remove_from_waitlist(db::transaction& tx, const pqxx::row& row, std::string_view reason)
{
    const auto product_id = db::get<base::uuid>(row, "product_id");
    tx.exec(delete_dropped_entry, product_id, db::get<base::uuid>(row, "user_id"));
    auto notification =
        waitlist_notification(row, "dropped", msg("You were removed from the waitlist"), reason);
    notification.set_link("/shop/" + base::to_string(product_id), msg("Check availability"));
    outbox::add(tx, service, notification);
}

bool requeue_lapsed_offers(db::transaction& tx)
{
    const auto lapsed = tx.exec(requeue_lapsed);
    for (const auto& row : lapsed) {
        if (db::get<int>(row, "expired_offer_count") >= max_missed_offers) {
            remove_from_waitlist(
                tx, row, msg("We offered you a seat for “{title}” twice, and both offers expired."));
            continue;
        }
        auto notification = waitlist_notification(row, "lapsed", msg("Your waitlist offer has expired"),
            msg("You were moved to the end of the waitlist for “{title}”. You will get one more offer when "
                "it is your turn."));
        notification.set_link(
            "/shop/" + base::to_string(db::get<base::uuid>(row, "product_id")) + "/waitlist",
            msg("View waitlist"));
        outbox::add(tx, service, notification);
    }
    return !lapsed.empty();
}

void notify_seat_offer(db::transaction& tx, const pqxx::row& row, const order& order, base::time_point until)
{
    auto notification = waitlist_notification(row, "offered", msg("A seat is available for you: “{title}”"),
        order.total.parts == 0
            ? msg("Your seat is reserved until {until}. Confirm it, or decline to pass it to the next person.")
            : msg("Your order is reserved until {until}. Pay for it, or decline to pass it to the next "
                  "person."));
    notification.times = {{"until", until}};
    notification.time_zone =
        db::get_optional<std::string>(tx.exec(select_offer_zone, order.product_id)[0], "zone");
    notification.until = until;
    notification.urgent = true;
    notification.set_link("/purchases/" + base::to_string(order.order_id), msg("View order"));
    outbox::add(tx, service, notification);
}

void notify_waitlist_closed(db::transaction& tx, const pqxx::row& row)
{
    outbox::add(tx, service,
        waitlist_notification(row, "ended", msg("The waitlist is closed"),
            msg("Sales for “{title}” have ended. We are sorry we could not offer you a seat.")));
}

// An entry that can't become an order is dropped, because its seats would be kept from everybody else.
bool offer_next_seat(db::transaction& tx)
{
    const auto due = tx.exec(select_first_due);
    if (due.empty())
        return false;
    order_input input;
    input.product_id = db::get<base::uuid>(due[0], "product_id");
    input.user_id = db::get<base::uuid>(due[0], "user_id");
    lock_buyer_and_orders(tx, input.user_id);
    const auto locked = tx.exec(lock_due_entry, input.product_id, input.user_id);
    if (locked.empty()) // another instance was quicker, or the person has left
        return true;
    const auto row = locked[0];
    input.order_id = base::new_uuid();
    input.email = site::display_email(db::get<std::string>(row, "email"));
    input.currency = parse_currency(db::get<std::string>(row, "priced_in")).value();
    input.quantity = db::get<int>(row, "quantity");
    input.tracking_tag = db::get<std::string>(row, "tracking_tag");
    input.network = db::get_optional<std::string>(row, "network");
    input.is_offer = true;
    const auto placed = place_order(tx, input);
    if (placed.refusal == order_error::sold_out) // late money or a gift has just taken the seats
        return false;
    if (placed.refusal == order_error::not_on_sale) {
        // A listing has ended, and its product has not followed yet.
        leave_waitlist(tx, input.product_id, input.user_id);
        notify_waitlist_closed(tx, row);
        return true;
    }
    if (placed.refusal) {
        remove_from_waitlist(tx, row, msg("“{title}” is no longer available to you, or you already own it."));
        return true;
    }
    const auto until = db::get<base::time_point>(row, "until");
    tx.exec(update_entry_offer, input.product_id, input.user_id, input.order_id, until);
    notify_seat_offer(tx, row, placed.order, until);
    return true;
}

// An open offer ends, too: else somebody could pay for an event that was cancelled hours ago.
bool close_ended_waitlists(db::transaction& tx)
{
    const auto offers = tx.exec(select_ended_offer);
    if (!offers.empty()) {
        const auto product_id = db::get<base::uuid>(offers[0], "product_id");
        const auto user_id = db::get<base::uuid>(offers[0], "user_id");
        lock_buyer_and_orders(tx, user_id);
        if (!list_waitlist_entries(tx, user_id, product_id).empty()) { // else the offer has just been paid
            leave_waitlist(tx, product_id, user_id);
            notify_waitlist_closed(tx, offers[0]);
        }
        return true;
    }
    const auto ended = tx.exec(delete_ended_entries);
    for (const auto& r : ended)
        notify_waitlist_closed(tx, r);
    return !ended.empty();
}

} // namespace

const db::due_condition waitlist_has_entries{
    std::chrono::seconds(1), "exists (select from billing.waitlist_entries)"};

bool process_waitlists(db::transaction& tx)
{
    return !tx.exec(select_has_entries).empty() &&
           (requeue_lapsed_offers(tx) || offer_next_seat(tx) || close_ended_waitlists(tx));
}

} // namespace coursegate::billing
