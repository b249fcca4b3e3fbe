#include "storage/check_in/entrances.hpp"

#include "domain/check_in/scanner_link.hpp"
#include "domain/link_secret.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/request_error.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace coursegate::box_office {
namespace {

constexpr db::statement select_entrance_by_secret{"entrances.select_entrance_by_secret", R"(
    select entrance_id, show_id, title, shows_attendee_names, opens_at, closes_at, state from tickets.entrance_facts where secret_hash = $1)"};

// The entrance without a secret stands for manual check-ins on the attendee list, and is left out.
constexpr db::statement select_entrances_of_show{"entrances.select_entrances_of_show", R"(
    select entrance_id, show_id, title, shows_attendee_names, opens_at, closes_at, state from tickets.entrance_facts
    where show_id = $1 and secret_hash is not null order by created_at, entrance_id)"};

constexpr db::statement insert_entrance{"entrances.insert_entrance", R"(
    insert into tickets.entrances (entrance_id, show_id, title, secret_hash, shows_attendee_names) values ($1, $2, $3, $4, $5))"};

constexpr db::statement update_entrance_ended{"entrances.update_entrance_ended", R"(
    update tickets.entrances set ended_at = now() where entrance_id = $1 and ended_at is null returning title)"};

constexpr db::statement insert_link_viewer{"entrances.insert_link_viewer", R"(
    insert into tickets.entrance_link_viewers (entrance_id, user_id) values ($1, $2) on conflict do nothing)"};

constexpr db::statement anonymize_link_viewer_rows{"entrances.anonymize_link_viewer_rows",
    "update tickets.entrance_link_viewers set user_id = gen_random_uuid() where user_id = $1"};

constexpr db::statement count_entries_of_today{"entrances.count_entries_of_today",
    "select count(*) as checked_in from tickets.entries where show_id = $1 and ordinal = 1 and is_today"};

constexpr db::statement count_expected_tickets{"entrances.count_expected_tickets", R"(
    select count(*) as tickets from tickets.tickets t join tickets.ticket_types k using (ticket_type_id)
    where t.show_id = $1 and k.admits_to <> 'stream'
      and (state = 'valid' or exists (select from tickets.scans c where c.ticket_id = t.ticket_id and c.is_admitted)))"};

constexpr db::statement count_by_entrance{"entrances.count_by_entrance", R"(
    select d.entrance_id, d.title, coalesce(e.checked_in, 0) as checked_in,
      (select count(*) from tickets.scans c where c.entrance_id = d.entrance_id and not c.is_admitted
        and c.rejection_reason is distinct from 'undone') as rejected_scans
    from tickets.entrances d
    left join (select entrance_id, count(*) as checked_in from (select distinct on (ticket_id) entrance_id from tickets.entries
      where show_id = $1 and ordinal = 1 order by ticket_id, scanned_at) earliest group by 1) e using (entrance_id)
    where d.show_id = $1 order by d.created_at, d.entrance_id)"};

constexpr db::statement count_by_quarter_hour{"entrances.count_by_quarter_hour", R"(
    select date_bin('15 minutes', scanned_at, 'epoch') as since, count(*) as checked_in
    from tickets.entries where show_id = $1 and ordinal = 1 group by 1 order by 1)"};

// An admission gets a row for each reason for which it should have been rejected. $2: include attendee names.
constexpr db::statement select_invalid_entries{"entrances.select_invalid_entries", R"(
    select t.ticket_id, t.number, k.title as kind, w.reason, e.scanned_at, e.entrance, f.first_at, f.first_entrance,
      case when $2 then t.name else '' end as name
    from tickets.entries e
    join tickets.ticket_names t using (ticket_id)
    join tickets.ticket_types k using (ticket_type_id)
    join lateral (values ('duplicate', e.ordinal > 1), ('returned', t.state = 'returned'), ('replaced', e.rejection_reason = 'replaced'))
      w (reason, holds) on w.holds
    left join lateral (select e.first_at, e.first_entrance) f on w.reason = 'duplicate'
    where e.show_id = $1 order by e.scanned_at, e.scan_id)"};

std::string entrance_audit_target(const show& show, const base::uuid& entrance_id)
{
    return "course/" + std::to_string(show.course_id) + "/entrance/" + base::to_string(entrance_id);
}

} // namespace

std::optional<entrance> find_entrance(db::transaction& tx, std::string_view secret)
{
    return db::read_first<entrance>(
        tx.exec(select_entrance_by_secret, db::bytea_param(link_lookup_key(secret))));
}

std::vector<entrance> list_entrances(db::transaction& tx, const base::uuid& show_id)
{
    return db::read_all<entrance>(tx.exec(select_entrances_of_show, show_id));
}

entrance add_entrance(db::transaction& tx, const base::keyring& keys, const site::actor& by, const show& show,
    std::string_view title, bool shows_attendee_names)
{
    const auto name = validate_new_entrance(title, list_entrances(tx, show.show_id));
    const auto entrance_id = base::new_uuid();
    const auto secret = derive_scanner_secret(keys, entrance_id);
    tx.exec(insert_entrance, entrance_id, show.show_id, name, db::bytea_param(link_lookup_key(secret)),
        shows_attendee_names);
    site::write_audit(tx, "box-office", by, "entrance.create", entrance_audit_target(show, entrance_id),
        nullptr, {{"event", show.title}, {"title", name}, {"shows_attendee_names", shows_attendee_names}});
    return find_entrance(tx, secret).value();
}

void revoke_scanner_link(
    db::transaction& tx, const site::actor& by, const show& show, const base::uuid& entrance_id)
{
    const auto all = list_entrances(tx, show.show_id);
    if (std::ranges::none_of(all, [&](const entrance& o) { return o.entrance_id == entrance_id; }))
        throw site::not_found("Entrance not found for this event.", "entrance_id");
    if (const auto title = db::get_first<std::string>(tx.exec(update_entrance_ended, entrance_id), "title"))
        site::write_audit(tx, "box-office", by, "entrance.revoke", entrance_audit_target(show, entrance_id),
            {{"event", show.title}, {"title", *title}}, nullptr);
}

void record_link_viewer(db::transaction& tx, const base::uuid& entrance_id, const base::uuid& user_id)
{
    if (!user_id.is_nil())
        tx.exec(insert_link_viewer, entrance_id, user_id);
}

void anonymize_link_viewer(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(anonymize_link_viewer_rows, user_id);
}

check_in_count count_todays_check_ins(db::transaction& tx, const base::uuid& show_id)
{
    return {db::get<std::int64_t>(tx.exec(count_expected_tickets, show_id)[0], "tickets"),
        db::get<std::int64_t>(tx.exec(count_entries_of_today, show_id)[0], "checked_in")};
}

check_in_report load_check_in_report(db::transaction& tx, const base::uuid& show_id, bool with_names)
{
    check_in_report out;
    out.tickets = db::get<std::int64_t>(tx.exec(count_expected_tickets, show_id)[0], "tickets");
    out.by_entrance = db::read_all<entrance_counts>(tx.exec(count_by_entrance, show_id));
    out.by_time = db::read_all<check_in_interval>(tx.exec(count_by_quarter_hour, show_id));
    for (const auto& counts : out.by_entrance)
        out.checked_in += counts.checked_in;
    for (auto& entry : db::read_all<invalid_entry>(tx.exec(select_invalid_entries, show_id, with_names)))
        (entry.reason == scan_verdict::duplicate ? out.duplicates : out.invalid).push_back(std::move(entry));
    return out;
}

} // namespace coursegate::box_office
