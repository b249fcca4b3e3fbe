#include "storage/shows/show_editing.hpp"

#include "domain/shows/change_notification.hpp"
#include "domain/shows/free_admission.hpp"
#include "domain/shows/show_errors.hpp"
#include "domain/shows/show_validation.hpp"
#include "domain/shows/ticket_type_rules.hpp"
#include "storage/season_passes/season_passes.hpp"
#include "storage/shows/change_notifications.hpp"
#include "storage/tickets/tickets.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/free_access.hpp"
#include "coursegate/site/item_ids.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::box_office {
namespace {

constexpr std::int64_t max_shows_per_course = 1000; // tests/lint/storage-bounds.tsv

// Serializes saves within a course, so a form that is submitted twice finds the show of the first submission.
constexpr db::statement lock_shows_of_course{"tickets.lock_shows_of_course",
    "select pg_advisory_xact_lock(hashtextextended('tickets.shows/' || $1::bigint, 0))"};

constexpr db::statement select_show_quota{"tickets.select_show_quota", R"(
    select (select count(*) from tickets.shows where course_id = $1) as shows,
        exists (select from catalog.v_course_titles where course_id = $1) as has_course)"};

constexpr db::statement upsert_show{"tickets.upsert_show", R"(
    insert into tickets.shows as s (show_id, course_id, title, description, starts_at, ends_at, time_zone, is_online, venue,
        join_url, capacity, audience, state, sequence, poster_id, is_live, recording_days, host)
    values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18)
    on conflict (show_id) do update set title = $3, description = $4, starts_at = $5, ends_at = $6, time_zone = $7,
        is_online = $8, venue = $9, join_url = $10, capacity = $11, audience = $12, state = $13, sequence = $14,
        poster_id = $15, is_live = $16, recording_days = $17, host = $18, version = s.version + 1, updated_at = now()
    where s.course_id = $2 returning *)"};

constexpr db::statement upsert_ticket_type{"tickets.upsert_ticket_type", R"(
    insert into tickets.ticket_types (ticket_type_id, show_id, course_id, number, title, currency, amount, capacity, is_enabled, admits_to,
        recording_days)
    values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)
    on conflict (ticket_type_id) do update set title = $5, currency = $6, amount = $7, capacity = $8, is_enabled = $9,
        admits_to = $10, recording_days = $11)"};
// A show that is postponed after its entrances have opened keeps its tickets, so the first evening's scans must not
// count.
constexpr db::statement delete_scans_before_opening{"tickets.delete_scans_before_opening", R"(
    delete from tickets.scans c using tickets.entrance_facts d
    where d.show_id = $1 and c.entrance_id = d.entrance_id and c.scanned_at < d.opens_at)"};
constexpr db::statement delete_unsold_ticket_types{"tickets.delete_unsold_ticket_types",
    "delete from tickets.ticket_types where show_id = $1 and not is_enabled and not is_pass"};

// Paid units and those that an unpaid order holds: of one ticket type, or with a null $2 of all ticket types that take
// the show's seats. A null $2 makes the comparison null, so `coalesce` falls back to its second condition.
constexpr db::statement select_taken_seats{"tickets.select_taken_seats", R"(
    select coalesce(sum(o.quantity - o.returned), 0)::bigint as n
    from tickets.ticket_types k join billing.v_goods_sales o on o.item_id = k.ticket_type_id
    where k.show_id = $1 and coalesce(k.ticket_type_id = $2, k.admits_to <> 'stream') and o.state in ('open', 'paid'))"};

constexpr db::statement select_included_channel{
    "tickets.select_included_channel", "select from telegram.v_show_channels where show_id = $1"};

constexpr db::statement select_same_poster{
    "tickets.select_same_poster", "select 1 from tickets.posters where show_id = $1 and jpeg = $2"};
constexpr db::statement upsert_poster{"tickets.upsert_poster",
    "insert into tickets.posters (show_id, jpeg) values ($1, $2) on conflict (show_id) do update set jpeg = $2"};
constexpr db::statement delete_poster{
    "tickets.delete_poster", "delete from tickets.posters where show_id = $1"};

constexpr db::statement delete_draft_rows{"tickets.delete_draft_rows", R"(
    with k as (delete from tickets.ticket_types where show_id = $1), d as (delete from tickets.entrances where show_id = $1)
    delete from tickets.shows where show_id = $1)"};

// What the audit log keeps. The link lets people in, so the log only says whether there is one.
nlohmann::json show_audit_json(const show& show, const std::vector<ticket_type>& ticket_types)
{
    auto out = site::json_of(show);
    for (const auto* name : {"number", "version", "updated_at", "join_url"})
        out.erase(name);
    out["has_link"] = !show.join_url.empty();
    out["ticket_types"] = site::json_of(ticket_types);
    return out;
}

std::string show_audit_target(const show& show)
{
    return "course/" + std::to_string(show.course_id) + "/show/" + base::to_string(show.show_id);
}

void validate_new_show(db::transaction& tx, const show& show)
{
    const auto quota = tx.exec(select_show_quota, show.course_id);
    if (!db::get<bool>(quota[0], "has_course"))
        throw site::not_found("Course not found.", "course_id");
    site::claim_item_id(tx, show.show_id, "show_id");
    if (db::get<std::int64_t>(quota[0], "shows") >= max_shows_per_course)
        throw show_limit_error();
}

// Writes the show's row, and notifies the people affected. `before` of a new show is an empty draft.
show store_show(db::transaction& tx, const show& before, const show& desired)
{
    const auto after = db::read<show>(tx.exec(upsert_show, desired.show_id, desired.course_id, desired.title,
        desired.description, desired.starts_at, desired.ends_at, desired.time_zone, desired.is_online,
        desired.venue, desired.join_url, desired.capacity, desired.audience, desired.state,
        before.sequence + (requires_notification(before, desired) ? 1 : 0), desired.poster_id,
        desired.is_live, desired.recording_days, desired.host)[0]);
    publish_show_change(tx, before, after);
    return after;
}

// A `jpeg` of nullopt keeps the poster, and an empty one removes it. Only a different image gets a new id.
std::optional<base::uuid> poster_id_after_change(
    db::transaction& tx, const show& before, const std::optional<std::string>& jpeg)
{
    if (jpeg && jpeg->empty())
        return std::nullopt;
    if (!jpeg || !tx.exec(select_same_poster, before.show_id, db::bytea_param(*jpeg)).empty())
        return before.poster_id;
    return base::new_uuid();
}

seat_counter make_seat_counter(db::transaction& tx, const base::uuid& show_id)
{
    return [&tx, show_id](const std::optional<base::uuid>& ticket_type_id) {
        return db::get<std::int64_t>(tx.exec(select_taken_seats, show_id, ticket_type_id)[0], "n");
    };
}

// What is stored, and what save_show() is about to store.
struct show_edit
{
    bool is_new;
    const show& before; // an empty draft if the show is new
    const std::vector<ticket_type>& types_before;
    const show_input& desired;
    const std::vector<ticket_type>& types_after;
};

// The audit JSON has every field that an author can edit except the link, so comparing it detects any other change.
bool changes_nothing(const show_edit& edit)
{
    const auto& details = edit.desired.details;
    return !edit.is_new && details.join_url == edit.before.join_url &&
           show_audit_json(edit.before, edit.types_before) == show_audit_json(details, edit.types_after);
}

// The checks that can be made before anything is written.
void validate_edit(const site::visitor& viewer, const show_edit& edit, const seat_counter& taken_seats)
{
    const auto& before = edit.before;
    const auto& details = edit.desired.details;
    if (edit.desired.version && *edit.desired.version != before.version)
        throw show_outdated_error();
    if (!edit.is_new)
        validate_show_update(before, details);
    if (!before.is_draft() && !site::rights_of(viewer, site::right::free_access).can_edit(details.course_id))
        reject_giveaway_prices(edit.desired, edit.types_before, edit.types_after);
    if (details.is_over(base::now()) && (requires_notification(before, details) || before.is_draft()))
        throw show_in_past_error();
    reject_sold_ticket_downgrade(taken_seats, before, edit.desired, edit.types_before, edit.types_after);
}

// Extending the free admission to a published show requires the `free_access` permission.
void authorize_free_admission(db::transaction& tx, const site::visitor& viewer, const show_edit& edit)
{
    if (edit.before.is_draft())
        return;
    const auto& details = edit.desired.details;
    const bool has_channel = !tx.exec(select_included_channel, details.show_id).empty();
    if (const auto field = field_extending_free_admission(
            edit.before, details, edit.types_before, edit.types_after, has_channel))
        site::require_free_access(viewer, details.course_id, *field);
}

void store_ticket_types(
    db::transaction& tx, const show& details, const std::vector<ticket_type>& ticket_types)
{
    for (const auto& type : ticket_types)
        tx.exec(upsert_ticket_type, type.ticket_type_id, details.show_id, details.course_id, type.number,
            type.title, type.currency, type.amount, type.capacity, type.is_enabled, type.admits_to,
            type.recording_days);
}

void store_poster(db::transaction& tx, const show& before, const show_input& desired)
{
    const auto& details = desired.details;
    if (!details.poster_id)
        tx.exec(delete_poster, details.show_id);
    else if (details.poster_id != before.poster_id)
        tx.exec(upsert_poster, details.show_id, db::bytea_param(*desired.poster));
}

constexpr db::statement select_sold_before_transfer{"tickets.select_sold_before_transfer",
    "select from tickets.shows_sold_before_transfer where show_id = $1 limit 1"};

} // namespace

void require_own_sales(db::transaction& tx, const site::visitor& viewer, const show& show)
{
    if (!site::rights_of(viewer).changes_all && !tx.exec(select_sold_before_transfer, show.show_id).empty())
        throw sold_by_former_author_error();
}

show save_show(db::transaction& tx, const site::visitor& viewer, const site::actor& by, show_input desired)
{
    auto& details = desired.details;
    site::require_can_edit(site::rights_of(viewer), details.course_id, "course_id");
    tx.exec(lock_shows_of_course, details.course_id);
    const bool is_new = !find_show(tx, details.show_id);
    const auto before = is_new ? show() : lock_editable_show(tx, viewer, details.show_id);
    require_own_sales(tx, viewer, before);
    normalize_show(details, slices::is_enabled("stage"), base::now());
    normalize_ticket_types(desired);
    if (is_new)
        validate_new_show(tx, details);
    const auto taken_seats = make_seat_counter(tx, details.show_id);
    const auto types_before = list_ticket_types(tx, details.show_id);
    const auto ticket_types = merge_ticket_types(taken_seats, desired, types_before);
    details.sequence = before.sequence;
    details.poster_id = poster_id_after_change(tx, before, desired.poster);
    const show_edit edit{.is_new = is_new,
        .before = before,
        .types_before = types_before,
        .desired = desired,
        .types_after = ticket_types};

    if (changes_nothing(edit))
        return before;
    validate_edit(viewer, edit, taken_seats);

    const auto after = store_show(tx, before, details);
    // Checked after the write: a past show grants access to its channel again once it is moved to the future.
    authorize_free_admission(tx, viewer, edit);
    if (after.starts_at > before.starts_at)
        tx.exec(delete_scans_before_opening, details.show_id);
    store_ticket_types(tx, details, ticket_types);
    // The ticket types say which tickets take the show's seats, so this check comes after them.
    validate_capacity(taken_seats, /*ticket_type_id=*/std::nullopt,
        details.is_online == before.is_online ? before.capacity : std::nullopt, details.capacity, "capacity");
    if (before.is_draft()) {
        ensure_pass_ticket_type(tx, after, viewer.language);
        tx.exec(delete_unsold_ticket_types, details.show_id); // billing has never seen these ticket types
    }
    store_poster(tx, before, desired);
    const auto audit_before = is_new ? nlohmann::json() : show_audit_json(before, types_before);
    site::write_audit(tx, "box-office", by, is_new ? "show.create" : "show.change",
        show_audit_target(details), audit_before, show_audit_json(after, ticket_types));
    return after;
}

show publish_show(
    db::transaction& tx, const site::visitor& viewer, const site::actor& by, const base::uuid& show_id)
{
    const auto before = lock_editable_show(tx, viewer, show_id);
    if (!before.is_draft())
        return before;
    if (before.is_over(base::now()))
        throw show_in_past_error();
    // stage may have been disabled since the draft was saved.
    require_stage_if_live(before, slices::is_enabled("stage"));
    auto published = before;
    published.state = show_state::announced;
    site::write_audit(tx, "box-office", by, "show.change", show_audit_target(published),
        {{"state", base::name_of(before.state)}}, {{"state", base::name_of(published.state)}});
    return store_show(tx, before, published);
}

show cancel_show(
    db::transaction& tx, const site::visitor& viewer, const site::actor& by, const base::uuid& show_id)
{
    const auto before = lock_editable_show(tx, viewer, show_id);
    require_own_sales(tx, viewer, before);
    if (before.is_cancelled())
        return before;
    if (before.is_draft())
        throw draft_not_cancellable_error();
    auto cancelled = before;
    cancelled.state = show_state::cancelled;
    site::write_audit(tx, "box-office", by, "show.cancel", show_audit_target(cancelled),
        {{"state", base::name_of(before.state)}},
        {{"state", base::name_of(cancelled.state)}, {"title", cancelled.title}});
    return store_show(tx, before, cancelled);
}

bool may_refund(const site::visitor& viewer, const show& show)
{
    return site::rights_of(viewer, site::right::sales).can_edit(show.course_id) &&
           site::rights_of(viewer, site::right::refunds).can_edit(show.course_id);
}

void refund_show(db::transaction& tx, const site::visitor& viewer, const site::actor& by, const show& show)
{
    if (!may_refund(viewer, show))
        throw site::request_error(site::error_kind::forbidden, site::slug::forbidden,
            "The sales and refunds permissions are required.");
    return_all_tickets(tx, by, show.show_id);
}

void delete_draft(
    db::transaction& tx, const site::visitor& viewer, const site::actor& by, const base::uuid& show_id)
{
    const auto show = lock_editable_show(tx, viewer, show_id);
    if (!show.is_draft())
        throw published_show_not_deletable_error();
    site::write_audit(tx, "box-office", by, "show.delete", show_audit_target(show),
        show_audit_json(show, list_ticket_types(tx, show_id)), nullptr);
    tx.exec(delete_draft_rows, show_id);
}

} // namespace coursegate::box_office
