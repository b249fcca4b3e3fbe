#include "storage/deliveries.hpp"

#include "domain/errors.hpp"
#include "storage/event_contact_details.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::webhook_sender {

BOOST_DESCRIBE_STRUCT(due_delivery, (),
    (delivery_id, event_id, type, course_id, ordering_key, body, attempt_count, first_attempt_at))
BOOST_DESCRIBE_STRUCT(webhook_delivery, (),
    (delivery_id, event_id, type, body, state, attempt_count, created_at, last_attempt_at, next_attempt_at,
        response_status, response_body, problem, duration_ms))

namespace {

constexpr db::statement select_cursor{
    "webhooks.select_cursor", "select xid::text as xid, seq from webhooks.event_log_cursor"};

constexpr db::statement lock_cursor{"webhooks.lock_cursor",
    "select 1 from webhooks.event_log_cursor where xid = $1::xid8 and seq = $2 for update skip locked"};

constexpr db::statement update_cursor{
    "webhooks.update_cursor", "update webhooks.event_log_cursor set xid = $1::xid8, seq = $2"};

constexpr db::statement select_subscribed_webhooks{"webhooks.select_subscribed_webhooks", R"(
    select w.webhook_id, w.types, w.course_id, w.user_id is null as is_admin_token, r.*
    from webhooks.webhooks w, webhooks.rights_of(w.user_id) r where w.state <> 'off')"};

// Locks in id order, so that two transactions that lock several webhooks can't deadlock.
constexpr db::statement lock_webhooks{"webhooks.lock_webhooks",
    "select 1 from webhooks.webhooks where webhook_id = any ($1) order by webhook_id for update"};

// Takes arrays of equal length, and inserts one row per index; course_id 0 stands for NULL.
constexpr db::statement insert_deliveries{"webhooks.insert_deliveries", R"(
    insert into webhooks.deliveries (webhook_id, event_id, type, course_id, ordering_key, body)
    select t.webhook_id, t.event_id, t.type, nullif(t.course_id, 0), t.ordering_key, t.body
    from unnest($1::uuid[], $2::uuid[], $3::text[], $4::bigint[], $5::text[], $6::text[])
    with ordinality as t (webhook_id, event_id, type, course_id, ordering_key, body, ordinal)
    join webhooks.webhooks w on w.webhook_id = t.webhook_id
    -- skips a webhook that was just deleted
    order by t.ordinal on conflict (webhook_id, event_id) do nothing)"};

// Among the waiting deliveries with the same `ordering_key`, makes the first due and the others not due. Skips a
// group with a leased delivery: recording its outcome runs this statement again. The last condition selects only the
// rows that have to change.
constexpr db::statement schedule_first_waiting{"webhooks.schedule_first_waiting", R"(
    update webhooks.deliveries d set due_at = case when d.delivery_id = q.first then now() end
    from (select w.webhook_id, w.ordering_key, min(w.delivery_id) as first
      from (select distinct * from unnest($1::uuid[], $2::text[]) as p (webhook_id, ordering_key)) p
      join webhooks.deliveries w on w.webhook_id = p.webhook_id and w.ordering_key = p.ordering_key
      where w.state = 'waiting' group by w.webhook_id, w.ordering_key
      having coalesce(max(w.claimed_until), '-infinity') <= now()) q
    where d.webhook_id = q.webhook_id and d.ordering_key = q.ordering_key and d.state = 'waiting'
      and (d.due_at is null) = (d.delivery_id = q.first))"};

// Picks at random among the webhooks with due deliveries, so that each gets its turn. An owner with 16 attempts in
// progress waits, because twenty slow webhooks would otherwise take all requests of a process.
constexpr db::statement lock_due_webhook{"webhooks.lock_due_webhook", R"(
    select w.webhook_id, w.user_id, w.url, w.includes_contact_details, w.failing_since is not null as is_failing, w.secret_ciphertext,
      case when w.old_secret_expires_at > now() then w.old_secret_ciphertext end as old_secret_ciphertext
    from webhooks.webhooks w where w.state = 'active'
      and exists (select 1 from webhooks.deliveries d where d.webhook_id = w.webhook_id
        and d.state = 'waiting' and d.due_at <= now())
      and (select count(*) from webhooks.deliveries d where d.webhook_id = w.webhook_id
        and d.claimed_until > now()) < case when w.failing_since is null then $1 else 1 end
      and (select count(*) from webhooks.webhooks own join webhooks.deliveries d using (webhook_id)
        where own.user_id = w.user_id and d.claimed_until > now()) < 16
    order by random() limit 1 for update of w skip locked)"};

constexpr db::statement select_owner{
    "webhooks.select_owner", "select $1::uuid is null as is_admin_token, * from webhooks.rights_of($1)"};

// The lease of 30 seconds is longer than an attempt and storing its outcome may take.
constexpr db::statement lease_deliveries{"webhooks.lease_deliveries", R"(
    update webhooks.deliveries set attempt_count = attempt_count + 1, last_attempt_at = now(),
      first_attempt_at = coalesce(first_attempt_at, now()),
      claimed_until = now() + interval '30 seconds', due_at = now() + interval '30 seconds'
    where delivery_id in (select delivery_id from webhooks.deliveries
      where webhook_id = $1 and state = 'waiting' and due_at <= now() order by due_at, delivery_id
      limit greatest(0, $2 - (select count(*) from webhooks.deliveries
          where webhook_id = $1 and claimed_until > now())))
    returning delivery_id, event_id, type, course_id, ordering_key, body, attempt_count, first_attempt_at)"};

constexpr db::statement lock_webhook{"webhooks.lock_webhook", R"(
    select state, user_id, course_id, failing_since, failing_since is not null as is_failing,
      coalesce(failing_since <= now() - make_interval(hours => $2), false) as is_retry_period_over
    from webhooks.webhooks where webhook_id = $1 for update)"};

constexpr db::statement update_attempt_outcome{"webhooks.update_attempt_outcome", R"(
    update webhooks.deliveries set state = $3, due_at = $4, claimed_until = null, response_status = $5,
      response_body = $6, problem = $7, duration_ms = $8
    where delivery_id = $1 and attempt_count = $2 and state = 'waiting' returning last_attempt_at)"};

constexpr db::statement update_failing{
    "webhooks.update_failing", "update webhooks.webhooks set failing_since = $2 where webhook_id = $1"};

constexpr db::statement disable_webhook{"webhooks.disable_webhook",
    "update webhooks.webhooks set state = 'off', disabled_reason = $2 where webhook_id = $1"};

constexpr db::statement select_longest_wait{"webhooks.select_longest_wait", R"(
    select coalesce(max(extract(epoch from now() - (select min(due_at) from webhooks.deliveries d
            where d.webhook_id = w.webhook_id and d.state = 'waiting'))), 0)::bigint as seconds
    from webhooks.webhooks w where w.state = 'active' and w.failing_since is null)"};

constexpr db::statement select_deliveries{"webhooks.select_deliveries", R"(
    select delivery_id, event_id, type, body, state, attempt_count, created_at, last_attempt_at,
      case when state = 'waiting' then due_at end as next_attempt_at, response_status, response_body, problem, duration_ms
    from webhooks.deliveries where webhook_id = $1 and ($2::text is null or state = $2)
      and ($3::bigint is null or delivery_id < $3) order by delivery_id desc limit $4)"};

constexpr db::statement select_delivery{
    "webhooks.select_delivery", "select 1 from webhooks.deliveries where webhook_id = $1 and event_id = $2"};

constexpr db::statement resend_one{"webhooks.resend_one", R"(
    update webhooks.deliveries set state = 'waiting', due_at = null, attempt_count = 0, first_attempt_at = null
    where delivery_id in (select delivery_id from webhooks.deliveries
      where webhook_id = $1 and coalesce(claimed_until, '-infinity') <= now() and event_id = $2) returning ordering_key)"};

constexpr db::statement resend_many{"webhooks.resend_many", R"(
    update webhooks.deliveries set state = 'waiting', due_at = null, attempt_count = 0, first_attempt_at = null
    where delivery_id in (select delivery_id from webhooks.deliveries
      where webhook_id = $1 and coalesce(claimed_until, '-infinity') <= now() and created_at >= $2
        and (state = 'abandoned' or (state = 'waiting' and attempt_count > 0)) order by delivery_id limit $3) returning ordering_key)"};

constexpr db::statement lock_old{"webhooks.lock_old",
    "select 1 from webhooks.webhooks where webhook_id in (select webhook_id from webhooks.deliveries"
    " where created_at < now() - interval '30 days') order by webhook_id for update"};

constexpr db::statement delete_old{"webhooks.delete_old", R"(
    delete from webhooks.deliveries where delivery_id in (select delivery_id from
        webhooks.deliveries where created_at < now() - interval '30 days' order by created_at
      limit $1)
    returning webhook_id, ordering_key)"};

owner_rights read_owner_rights(const pqxx::row& row)
{
    if (db::get<bool>(row, "is_admin_token"))
        return {all_rights()};
    const auto roles = db::get<std::vector<std::string>>(row, "roles");
    const auto courses = db::get<std::vector<std::int64_t>>(row, "courses");
    return {rights_of({roles.begin(), roles.end()}, {courses.begin(), courses.end()}),
        parse_team_rights(db::get<std::vector<std::string>>(row, "teams"))};
}

// Changes only the copy that is sent, so that contact details are never stored and each attempt checks the permissions
// again.
void prepare_body(
    db::transaction& tx, const owner_rights& owner, bool includes_contact_details, due_delivery& delivery)
{
    const bool hides_code =
        delivery.type == "order_paid" && (!owner.has_permission(right::large_codes, delivery.course_id) ||
                                             !owner.has_permission(right::free_access, delivery.course_id));
    if (!hides_code && !includes_contact_details)
        return;
    auto event = nlohmann::json::parse(delivery.body);
    if (hides_code) // it may be a code that the owner may not hand out
        event.erase("code");
    delivery.has_contacts = includes_contact_details && add_email_and_name(tx, event);
    delivery.body = event.dump();
}

std::string audit_target(const webhook& webhook)
{
    return webhook_audit_target(webhook.webhook_id, webhook.settings.course_id);
}

// The caller must have locked the rows of these webhooks.
void schedule_next_deliveries(db::transaction& tx, const std::vector<base::uuid>& webhooks,
    const std::vector<std::string>& ordering_keys)
{
    tx.exec(schedule_first_waiting, webhooks, ordering_keys);
}

// `found`: the webhook's row, as it was before this attempt.
void notify_owner_disabled(db::transaction& tx, const actor& by, const due_webhook& webhook,
    const due_delivery& delivery, const delivery_attempt& attempt, const pqxx::row& found)
{
    using texts::msg;
    const auto owner = db::get_optional<base::uuid>(found, "user_id");
    if (!owner)
        return; // created with the admin token, whose holder reads the audit log
    const auto id = base::to_string(webhook.webhook_id);
    events::notification_requested notification(events::sender::school(), *owner,
        "webhook_off/" + id + "/" + std::to_string(delivery.delivery_id), msg("Your webhook was disabled"),
        attempt.is_gone
            ? msg("{address} returned 410 Gone, so it no longer accepts events. If this was a mistake, "
                  "open the webhook and click “Resume”. You can also resend failed deliveries there.")
            : msg("Deliveries to {address} have been failing since {when}, and new events are no longer "
                  "queued. Once your endpoint is back, open the webhook and click “Resume”. You can "
                  "also resend failed deliveries there."),
        {{"address", webhook_host(webhook.url)}});
    if (!attempt.is_gone)
        notification.times = {{"when", db::get<base::time_point>(found, "failing_since")}};
    notification.set_link("/admin/webhooks/" + id, msg("View webhook"));
    notification.course_id = db::get_optional<std::int64_t>(found, "course_id");
    outbox::add(tx, service, notification, cause_of(by));
}

int schedule_resent(db::transaction& tx, const base::uuid& webhook_id, const pqxx::result& resent_rows)
{
    const auto ordering_keys = db::column<std::string>(resent_rows, "ordering_key");
    schedule_next_deliveries(tx, std::vector<base::uuid>(ordering_keys.size(), webhook_id), ordering_keys);
    tx.notify(due_channel);
    return static_cast<int>(ordering_keys.size());
}

} // namespace

const db::due_condition delivery_is_due{std::chrono::seconds(3), R"(
    exists (select from webhooks.webhooks w where w.state = 'active' and (select min(due_at) from webhooks.deliveries d
      where d.webhook_id = w.webhook_id and d.state = 'waiting') <= now()))"};

log_position load_log_cursor(db::transaction& tx)
{
    const auto r = tx.exec(select_cursor)[0];
    return {db::get<std::string>(r, "xid"), db::get<std::int64_t>(r, "seq")};
}

bool advance_log_cursor(db::transaction& tx, const log_position& from, const log_position& to)
{
    if (tx.exec(lock_cursor, from.xid, from.seq).empty())
        return false;
    tx.exec(update_cursor, to.xid, to.seq);
    return true;
}

std::vector<subscribed_webhook> list_subscribed_webhooks(db::transaction& tx)
{
    std::vector<subscribed_webhook> out;
    for (const auto& row : tx.exec(select_subscribed_webhooks)) {
        subscribed_webhook webhook;
        webhook.webhook_id = db::get<base::uuid>(row, "webhook_id");
        const auto types = db::get<std::vector<std::string>>(row, "types");
        webhook.settings.types = {types.begin(), types.end()};
        webhook.settings.course_id = db::get_optional<std::int64_t>(row, "course_id");
        webhook.owner = read_owner_rights(row);
        out.push_back(std::move(webhook));
    }
    return out;
}

void add_deliveries(db::transaction& tx, const std::vector<new_delivery>& deliveries)
{
    if (deliveries.empty())
        return;
    std::vector<base::uuid> webhooks, ids;
    std::vector<std::string> types, ordering_keys, bodies;
    std::vector<std::int64_t> courses;
    for (const auto& delivery : deliveries) {
        webhooks.push_back(delivery.webhook_id);
        ids.push_back(delivery.event_id);
        types.push_back(delivery.type);
        courses.push_back(delivery.course_id.value_or(0));
        ordering_keys.push_back(delivery.ordering_key);
        bodies.push_back(delivery.body);
    }
    tx.exec(lock_webhooks, webhooks);
    tx.exec(insert_deliveries, webhooks, ids, types, courses, ordering_keys, bodies);
    schedule_next_deliveries(tx, webhooks, ordering_keys);
}

std::optional<due_webhook> lease_due_deliveries(db::transaction& tx, const base::keyring& keys)
{
    const auto ready = tx.exec(lock_due_webhook, max_in_flight);
    if (ready.empty())
        return std::nullopt;
    const auto& webhook_row = ready[0];
    due_webhook out;
    out.webhook_id = db::get<base::uuid>(webhook_row, "webhook_id");
    out.url = db::get<std::string>(webhook_row, "url");
    for (const auto* column : {"secret_ciphertext", "old_secret_ciphertext"})
        if (!webhook_row[column].is_null())
            if (auto secret =
                    decrypt_webhook_secret(keys, out.webhook_id, column, db::get_bytes(webhook_row, column));
                !secret.empty())
                out.secrets.push_back(std::move(secret));
    out.owner =
        read_owner_rights(tx.exec(select_owner, db::get_optional<base::uuid>(webhook_row, "user_id"))[0]);
    const int limit = db::get<bool>(webhook_row, "is_failing") ? 1 : max_in_flight;
    for (const auto& row : tx.exec(lease_deliveries, out.webhook_id, limit))
        prepare_body(tx, out.owner, db::get<bool>(webhook_row, "includes_contact_details"),
            out.deliveries.emplace_back(db::read<due_delivery>(row)));
    return out;
}

void record_attempt(db::transaction& tx, const due_webhook& webhook, const due_delivery& delivery,
    const delivery_attempt& attempt)
{
    const auto found = tx.exec(lock_webhook, webhook.webhook_id, webhook_retry_period.count());
    if (found.empty())
        return; // deleted meanwhile
    const auto state = attempt.is_delivered      ? delivery_state::delivered
                       : attempt.next_attempt_at ? delivery_state::waiting
                                                 : delivery_state::abandoned;
    const auto updated_rows = tx.exec(update_attempt_outcome, delivery.delivery_id, delivery.attempt_count,
        state, attempt.next_attempt_at, attempt.response_status, attempt.response_body, attempt.problem,
        attempt.duration.count());
    if (updated_rows.empty())
        return;
    schedule_next_deliveries(tx, {webhook.webhook_id}, {delivery.ordering_key});

    const bool was_failing = db::get<bool>(found[0], "is_failing");
    // A success ends a run of failures, and the first failure begins one.
    if (attempt.is_delivered == was_failing) {
        const auto since = was_failing
                               ? db::param(nullptr)
                               : db::param(db::get<base::time_point>(updated_rows[0], "last_attempt_at"));
        tx.exec(update_failing, webhook.webhook_id, since);
    }
    const bool is_dead =
        attempt.is_gone || (!attempt.is_delivered && db::get<bool>(found[0], "is_retry_period_over"));
    if (!is_dead || db::get<webhook_state>(found[0], "state") == webhook_state::off)
        return;
    const auto reason = attempt.is_gone ? disable_reason::gone : disable_reason::failing;
    tx.exec(disable_webhook, webhook.webhook_id, reason);
    actor by;
    by.principal = service;
    write_audit(tx, service, by, "webhook.disable",
        webhook_audit_target(webhook.webhook_id, db::get_optional<std::int64_t>(found[0], "course_id")),
        nullptr, {{"host", webhook_host(webhook.url)}, {"disabled_reason", base::name_of(reason)}});
    notify_owner_disabled(tx, by, webhook, delivery, attempt, found[0]);
}

std::chrono::seconds oldest_due_age(db::transaction& tx)
{
    const auto seconds = db::get<std::int64_t>(tx.exec(select_longest_wait)[0], "seconds");
    return std::chrono::seconds(std::max<std::int64_t>(0, seconds)); // below 0: nothing is due yet
}

std::vector<webhook_delivery> deliveries_of(db::transaction& tx, const base::uuid& webhook_id,
    std::optional<delivery_state> state, const std::optional<std::int64_t>& before, int limit)
{
    return db::read_all<webhook_delivery>(tx.exec(select_deliveries, webhook_id, state, before, limit));
}

base::uuid send_test_event(db::transaction& tx, const actor& by, const webhook& webhook)
{
    new_delivery delivery;
    delivery.webhook_id = webhook.webhook_id;
    delivery.event_id = base::new_uuid();
    delivery.type = webhook_test_type;
    delivery.ordering_key = "test/" + base::to_string(delivery.event_id);
    delivery.body = nlohmann::json{{"type", delivery.type}, {"event_id", base::to_string(delivery.event_id)},
        {"time", base::to_iso8601(base::now())}}
                        .dump();
    write_audit(tx, service, by, "webhook.test", audit_target(webhook), nullptr, nullptr);
    add_deliveries(tx, {delivery});
    tx.notify(due_channel);
    return delivery.event_id;
}

void resend_delivery(db::transaction& tx, const actor& by, const webhook& webhook, const base::uuid& event_id)
{
    tx.exec(lock_webhooks, std::vector{webhook.webhook_id});
    if (tx.exec(select_delivery, webhook.webhook_id, event_id).empty())
        throw request_error(error_kind::not_found, slug::event_not_found,
            "No such event was sent to this webhook in the last 30 days.", "event_id");
    schedule_resent(tx, webhook.webhook_id, tx.exec(resend_one, webhook.webhook_id, event_id));
    write_audit(tx, service, by, "webhook.resend", audit_target(webhook), nullptr,
        {{"event_id", base::to_string(event_id)}});
}

int resend_failed(db::transaction& tx, const actor& by, const webhook& webhook, base::time_point since)
{
    tx.exec(lock_webhooks, std::vector{webhook.webhook_id});
    const int count =
        schedule_resent(tx, webhook.webhook_id, tx.exec(resend_many, webhook.webhook_id, since, max_resent));
    write_audit(tx, service, by, "webhook.resend", audit_target(webhook), nullptr,
        {{"since", base::to_iso8601(since)}, {"events", count}});
    return count;
}

// Reschedules the remaining deliveries, so that a delivery that waited behind a deleted delivery does not wait forever.
int purge_deliveries(db::transaction& tx, int limit)
{
    if (tx.exec(lock_old).empty())
        return 0;
    std::vector<base::uuid> webhooks;
    std::vector<std::string> ordering_keys;
    for (const auto& r : tx.exec(delete_old, limit)) {
        webhooks.push_back(db::get<base::uuid>(r, "webhook_id"));
        ordering_keys.push_back(db::get<std::string>(r, "ordering_key"));
    }
    schedule_next_deliveries(tx, webhooks, ordering_keys);
    return static_cast<int>(webhooks.size());
}

} // namespace coursegate::webhook_sender
