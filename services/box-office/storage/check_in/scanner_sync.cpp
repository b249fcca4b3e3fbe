#include "storage/check_in/scanner_sync.hpp"

#include "domain/check_in/code_validation.hpp"
#include "domain/tickets/ticket_code.hpp"
#include "storage/shows/show_queries.hpp"
#include "storage/tickets/ticket_rows.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"

#include <cstdint>

namespace coursegate::box_office {
namespace {

// Every list is ordered, because the response's entity tag is a hash of this text.
constexpr db::statement select_offline_ticket_list{"scans.select_offline_ticket_list", R"(
    select jsonb_build_object('show', s.number, 'time_zone', s.time_zone, 'entrance', d.title,
      'opens_at', extract(epoch from d.opens_at)::bigint, 'closes_at', extract(epoch from d.closes_at)::bigint,
      'day_starts', array(select extract(epoch from midnight)::bigint from unnest(s.day_starts) midnight order by 1),
      'keys', jsonb_object($2::bigint[]::text[], $3::text[]),
      'ticket_types', (select coalesce(jsonb_object_agg(k.number, k.title), '{}') from tickets.ticket_types k where k.show_id = s.show_id),
      'stream_kinds', array(select k.number from tickets.ticket_types k where k.show_id = s.show_id and k.admits_to = 'stream' order by 1),
      'entrances', (select jsonb_agg(o.title order by o.entrance_id) from tickets.entrances o where o.show_id = s.show_id),
      'tickets', (select coalesce(jsonb_agg(jsonb_build_array(t.number, case when t.state = 'valid' then t.issue else 0 end,
            case when $4 then t.name else '' end)
          order by t.number), '[]')
        from tickets.ticket_names t join tickets.ticket_types k using (ticket_type_id)
        where t.show_id = s.show_id and k.admits_to <> 'stream'),
      'entries', (select coalesce(jsonb_agg(jsonb_build_array(t.number, floor(extract(epoch from e.scanned_at))::bigint,
            (select count(*) from tickets.entrances o where o.show_id = s.show_id and o.entrance_id < e.entrance_id)) order by t.number), '[]')
        from tickets.entries e join tickets.tickets t using (ticket_id)
        where e.show_id = s.show_id and e.ordinal = 1 and e.is_today))::text as list
    from tickets.entrance_facts d join tickets.shows s using (show_id) where d.entrance_id = $1)"};

constexpr db::statement lock_scanned_tickets{"scans.lock_scanned_tickets", R"(
    select from tickets.tickets where show_id = $1 and number = any($2::bigint[]) order by ticket_id for no key update)"};

constexpr db::statement insert_scan{"scans.insert_scan", R"(
    select $2::uuid as scan_id, coalesce(v.rejection_reason, 'in') as verdict, v.first_at, v.first_entrance, k.title as kind,
      v.is_new_entry, t.ticket_id, case when $7 then t.name else '' end as name
    from tickets.record_scan($1, $2, $3::bigint, $4, $5, $6) v, tickets.ticket_names t
    join tickets.ticket_types k using (ticket_type_id)
    where t.number = $3::bigint)"};

// A link undoes only its own manual check-ins, so that it cannot make a scanned ticket refundable.
constexpr db::statement undo_manual_scan{"scans.undo_manual_scan", R"(
    update tickets.scans set is_admitted = false, rejection_reason = 'undone'
    where entrance_id = $1 and scan_id = $2 and is_manual and is_admitted returning ticket_id)"};

// `search_key` only narrows the search, because it includes the email address. The name itself must match, or a scanner
// link could be used to find out which addresses hold a ticket. $3: the link shows names.
constexpr db::statement select_matching_tickets{"scans.select_matching_tickets", R"(
    select t.number, case when $3 then t.name else '' end as name, k.title as kind
    from tickets.ticket_names t join tickets.ticket_types k using (ticket_type_id)
    where t.show_id = $1 and t.state = 'valid' and k.admits_to <> 'stream' and (t.number::text = $2
      or case when $3 and accounts.search_matches(t.search_key, $2) then accounts.search_matches(accounts.search_key(t.name), $2) end)
    order by t.number limit 10)",
    db::plan_each_call};

void audit_manual_scan(
    db::transaction& tx, const entrance& entrance, const char* action, const pqxx::row& scanned)
{
    site::actor by;
    by.principal = "scanner: " + entrance.title;
    audit_ticket(tx, by, action, find_ticket(tx, db::get<base::uuid>(scanned, "ticket_id")).value());
}

scan_result record_scan(db::transaction& tx, const entrance& entrance, const scan& scan)
{
    if (scan.is_undone) {
        for (const auto& row : tx.exec(undo_manual_scan, entrance.entrance_id, scan.scan_id))
            audit_manual_scan(tx, entrance, "ticket.undo_check_in", row);
        return {scan.scan_id, scan_verdict::undone};
    }
    const auto code = parse_ticket_code(scan.code);
    const auto rows = tx.exec(insert_scan, entrance.entrance_id, scan.scan_id,
        scan.number ? *scan.number : std::int64_t{code->ticket},
        scan.number ? std::nullopt : std::optional<int>(code->issue), scan.is_admitted, scan.scanned_at,
        entrance.shows_attendee_names);
    if (rows.empty())
        return {scan.scan_id, scan_verdict::unknown};
    if (scan.number && db::get<bool>(rows[0], "is_new_entry"))
        audit_manual_scan(tx, entrance, "ticket.check_in", rows[0]);
    return db::read<scan_result>(rows[0]);
}

} // namespace

std::vector<ticket_match> search_tickets_at_entrance(
    db::transaction& tx, const entrance& entrance, const std::string& text)
{
    return db::read_all<ticket_match>(
        tx.exec(select_matching_tickets, entrance.show_id, text, entrance.shows_attendee_names));
}

std::string offline_ticket_list_json(db::transaction& tx, const entrance& entrance)
{
    std::vector<std::int64_t> numbers;
    std::vector<std::string> keys;
    for (const auto& k : list_public_keys(tx)) {
        numbers.push_back(k.number);
        keys.push_back(base::to_base64(k.key));
    }
    return db::get<std::string>(tx.exec(select_offline_ticket_list, entrance.entrance_id, numbers, keys,
                                    entrance.shows_attendee_names)[0],
        "list");
}

std::vector<scan_result> record_scans(
    db::transaction& tx, const entrance& entrance, const std::vector<scan>& scans)
{
    const auto keys = list_public_keys(tx);
    const int show_number = find_show(tx, entrance.show_id).value().number;
    const auto ticket_types = list_ticket_types(tx, entrance.show_id);
    std::vector<scan_result> out;
    std::vector<std::int64_t> numbers;
    for (const auto& scan : scans) {
        const auto rejection =
            scan.number ? std::nullopt : code_rejection_reason(scan.code, keys, show_number, ticket_types);
        out.push_back({scan.scan_id, rejection.value_or(scan_verdict::in)});
        if (!rejection)
            numbers.push_back(scan.number ? *scan.number : parse_ticket_code(scan.code).value().ticket);
    }
    tx.exec(lock_scanned_tickets, entrance.show_id, numbers);
    for (std::size_t i = 0; i < scans.size(); ++i)
        if (out[i].verdict == scan_verdict::in) // the code is authentic; now check the ticket's state
            out[i] = record_scan(tx, entrance, scans[i]);
    return out;
}

} // namespace coursegate::box_office
