#include "storage/certificates/signing_keys.hpp"

#include "storage/certificates/issuance_queue.hpp"
#include "storage/certificates/templates.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"

#include <nlohmann/json.hpp>

#include <stdexcept>

namespace coursegate::rewards {

BOOST_DESCRIBE_STRUCT(public_key, (), (number, public_pem, created_at, compromised_at))

namespace {

constexpr db::statement select_newest_key{"rewards.select_newest_key",
    "select number, private_key_ciphertext from rewards.keys order by number desc limit 1"};

constexpr db::statement select_public_keys{"rewards.select_public_keys",
    "select number, public_pem, created_at, compromised_at from rewards.keys order by number desc"};

// If two transactions generate a key with the same number, the second inserts nothing and uses the first one's key.
constexpr db::statement insert_key{"rewards.insert_key",
    "insert into rewards.keys (number, public_pem, private_key_ciphertext) values ($1, $2, $3) on conflict do nothing"};

constexpr db::statement update_compromised_keys{"rewards.update_compromised_keys",
    "update rewards.keys set compromised_at = now() where number < $1 and compromised_at is null"};

void generate_signing_key(db::transaction& tx, const base::keyring& keys, int number)
{
    const auto key = rsa_key::generate();
    tx.exec(insert_key, number, key.public_pem(),
        db::bytea_param(keys.encrypt(
            {"rewards.keys", "private_key_ciphertext", std::to_string(number)}, key.private_pem())));
}

} // namespace

signing_key current_signing_key(db::transaction& tx, const base::keyring& keys)
{
    auto rows = tx.exec(select_newest_key);
    // coursegate-ctl discard-secrets empties a private key. Its public key still verifies certificates.
    if (rows.empty() || db::get_bytes(rows[0], "private_key_ciphertext").empty()) {
        generate_signing_key(tx, keys, db::get_first<int>(rows, "number").value_or(0) + 1);
        rows = tx.exec(select_newest_key);
    }
    const int number = db::get<int>(rows[0], "number");
    const auto pem = keys.decrypt({"rewards.keys", "private_key_ciphertext", std::to_string(number)},
        db::get_bytes(rows[0], "private_key_ciphertext"));
    if (!pem.has_value())
        throw std::runtime_error("SECRET_KEY cannot decrypt the signing key " + std::to_string(number));
    return {number, rsa_key::from_private_pem(*pem)};
}

std::vector<public_key> list_public_keys(db::transaction& tx)
{
    return db::read_all<public_key>(tx.exec(select_public_keys));
}

std::optional<public_key> find_public_key(db::transaction& tx, std::string_view number)
{
    for (auto& key : list_public_keys(tx))
        if (std::to_string(key.number) == number)
            return std::move(key);
    return std::nullopt;
}

public_key rotate_signing_key(
    db::transaction& tx, const base::keyring& keys, const site::actor& by, bool are_others_compromised)
{
    const int number = db::get_first<int>(tx.exec(select_newest_key), "number").value_or(0) + 1;
    generate_signing_key(tx, keys, number);
    // The next sweep finds anything that a worker is signing with an old key right now.
    if (are_others_compromised) {
        tx.exec(update_compromised_keys, number);
        for (const auto& d : list_templates(tx))
            enqueue_template_candidates(tx, d.template_id);
    }
    site::write_audit(tx, "rewards", by, "certificate.rotate_key",
        "certificate-key/" + std::to_string(number), nullptr, {{"is_compromised", are_others_compromised}});
    return list_public_keys(tx).front();
}

} // namespace coursegate::rewards
