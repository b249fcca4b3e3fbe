// Stores the signing keys, and looks up the key or the ticket of a code (see tickets.hpp).
#include "domain/tickets/signing_key.hpp"
#include "domain/tickets/ticket_code.hpp"
#include "domain/tickets/ticket_errors.hpp"
#include "storage/tickets/ticket_rows.hpp"

#include "coursegate/events/attachment.hpp"
#include "coursegate/site/audit.hpp"

#include <nlohmann/json.hpp>

#include <stdexcept>

namespace coursegate::box_office {
namespace {

constexpr int max_key_number = 255; // a ticket code has one byte for it

// coursegate-ctl discard-secrets empties a private key. Its public key still verifies tickets.
constexpr db::statement select_last_key{"tickets.select_last_key", R"(
    select coalesce(max(number), 0) as number,
      coalesce(bool_or(compromised_at is null and private_key_ciphertext <> ''), false) as can_sign from tickets.keys)"};

// An offline scanner may not know a new key, so a ticket keeps the key that it was issued with.
constexpr db::statement select_key_at_issue_time{"tickets.select_key_at_issue_time", R"(
    select number, private_key_ciphertext from tickets.keys where compromised_at is null and private_key_ciphertext <> ''
    order by case when created_at <= $1 then number end desc nulls last, number limit 1)"};

constexpr db::statement select_accepted_keys{"tickets.select_accepted_keys",
    "select number, public_key from tickets.keys where compromised_at is null order by number"};

// If two transactions create the same key number at once, the first one's key is kept.
constexpr db::statement insert_signing_key{"tickets.insert_signing_key",
    "insert into tickets.keys (number, public_key, private_key_ciphertext) values ($1, $2, $3) on conflict do nothing"};

constexpr db::statement update_compromised_keys{"tickets.update_compromised_keys",
    "update tickets.keys set compromised_at = now() where number < $1 and compromised_at is null"};

constexpr db::statement select_ticket_by_number{
    "tickets.select_ticket_by_number", "select * from tickets.ticket_facts where number = $1::bigint"};

void add_signing_key(db::transaction& tx, const base::keyring& keys, int number)
{
    const auto key = generate_signing_key(keys, number);
    tx.exec(insert_signing_key, number, db::bytea_param(key.public_bytes),
        db::bytea_param(key.encrypted_private_key));
}

} // namespace

void ensure_signing_key(db::transaction& tx, const base::keyring& keys)
{
    const auto last = tx.exec(select_last_key)[0];
    if (!db::get<bool>(last, "can_sign"))
        add_signing_key(tx, keys, db::get<int>(last, "number") + 1);
}

int rotate_signing_key(
    db::transaction& tx, const base::keyring& keys, const site::actor& by, bool are_old_keys_compromised)
{
    const int number = db::get<int>(tx.exec(select_last_key)[0], "number") + 1;
    if (number > max_key_number)
        throw signing_key_limit_error();
    add_signing_key(tx, keys, number);
    if (are_old_keys_compromised)
        tx.exec(update_compromised_keys, number);
    site::write_audit(tx, "box-office", by, "ticket.rotate_key", "ticket-key/" + std::to_string(number),
        nullptr, {{"is_compromised", are_old_keys_compromised}});
    return number;
}

std::vector<public_key> list_public_keys(db::transaction& tx)
{
    std::vector<public_key> out;
    for (const auto& row : tx.exec(select_accepted_keys))
        out.push_back({db::get<int>(row, "number"), db::get_bytes(row, "public_key")});
    return out;
}

std::string current_ticket_code(db::transaction& tx, const base::keyring& keys, const ticket& ticket)
{
    const auto rows = tx.exec(select_key_at_issue_time, ticket.created_at);
    if (rows.empty())
        throw std::runtime_error("no ticket signing key found");
    const int number = db::get<int>(rows[0], "number");
    return signed_ticket_code(keys, number, db::get_bytes(rows[0], "private_key_ciphertext"), ticket);
}

std::map<std::string, std::string> ticket_qr_codes(
    db::transaction& tx, const base::keyring& keys, const std::vector<ticket>& all)
{
    std::map<std::string, std::string> out;
    for (const auto& ticket : all) {
        if (out.size() == 10 || ticket.state != ticket_state::valid || ticket.scanned_at ||
            ticket.is_cancelled || !ticket.has_entrance)
            continue;
        const auto caption = "#" + std::to_string(ticket.number) + " · " + ticket.show_title + " · " +
                             ticket.ticket_type_title +
                             (ticket.holder_name.empty() ? "" : " · " + ticket.holder_name);
        out[caption] = events::encrypt_attachment(keys, "/T/" + current_ticket_code(tx, keys, ticket));
    }
    return out;
}

std::optional<ticket_code_match> find_ticket_by_code(db::transaction& tx, std::string_view code)
{
    const auto payload = parse_ticket_code(code);
    if (!payload || !is_authentic_code(code, list_public_keys(tx)))
        return std::nullopt;
    auto found = db::read_first<ticket>(tx.exec(select_ticket_by_number, payload->ticket));
    // After a backup is restored, a number may have been given out again.
    if (!found || static_cast<std::uint32_t>(found->show_number) != payload->show)
        return std::nullopt;
    const bool is_current = found->issue == payload->issue;
    return ticket_code_match{std::move(*found), is_current};
}

} // namespace coursegate::box_office
