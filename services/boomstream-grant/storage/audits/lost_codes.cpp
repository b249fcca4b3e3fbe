#include "storage/audits/lost_codes.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/db/transaction.hpp"
#include "domain/synthetic_emails.hpp"
#include "storage/audits/audits.hpp"
#include "storage/courses/secret_encryption.hpp"
#include "storage/planning/access_codes.hpp"

#include <map>

namespace coursegate::boomstream_grant {
namespace {

// Counts the lost codes of all courses, because an audit also repairs other courses' buyers in a shared subscription.
// Returns no row if course $1 has none of its own.
constexpr db::statement count_lost_codes{"access.count_lost_codes", R"(
    select count(*) as codes
    from buyers
    where hash_ciphertext = ''
    having bool_or(course_id = $1))",
    db::plan_each_call};

// Changes the empty ciphertext to null, so that each code is searched for only once: a buyer that appears later with
// the same address is not ours.
constexpr db::statement take_lost_codes{"access.take_lost_codes", R"(
    update buyers b
    set hash_ciphertext = null
    where subscription_code = $1 and hash_ciphertext = '' and state = 'gone'
    returning buyer_id, uses_alias_email,
      coalesce(alias_domain, '') as alias_domain,
      coalesce(
        (
          select email
          from accounts.v_users u
          where u.user_id = b.user_id
        ),
        '') as email)"};

constexpr db::statement store_found_code{"access.store_found_code", R"(
    update buyers
    set hash_ciphertext = $2,
        hash_hmac = $3
    where buyer_id = $1)"};

} // namespace

void request_lost_code_audit(db::transaction& tx, std::int64_t course_id)
{
    const auto rows = tx.exec(count_lost_codes, course_id);
    if (rows.empty())
        return;
    audit_request audit;
    audit.request_id = base::new_uuid();
    audit.course_id = course_id;
    audit.dry_run = false;
    audit.max_repairs = db::get<int>(rows[0], "codes");
    audit.actor = "coursegate-ctl";
    add_audit(tx, audit);
}

bool recover_lost_codes(db::transaction& tx, const base::keyring& keys, const std::string& subscription,
    const std::vector<finding>& findings)
{
    std::map<std::string, std::vector<base::uuid>> buyers_without_code; // by email address
    for (const auto& row : tx.exec(take_lost_codes, subscription)) {
        const auto id = db::get<base::uuid>(row, "buyer_id");
        auto email = db::get<std::string>(row, "email");
        if (db::get<bool>(row, "uses_alias_email"))
            email = alias_email(id, db::get<std::string>(row, "alias_domain"), email);
        buyers_without_code[base::to_lower(email)].push_back(id);
    }
    std::map<std::string, std::vector<base::secret>> unknown;
    for (const auto& f : findings)
        if (f.external != nullptr && !f.email.empty())
            unknown[base::to_lower(f.email)].push_back(f.external->hash);

    bool has_found = false;
    for (const auto& [email, ids] : buyers_without_code) {
        const auto& codes = unknown[email];
        if (codes.size() > ids.size())
            continue; // somebody else has added one of them, so the author decides
        // The list names no videos, but a deletion needs only the code.
        for (std::size_t i = 0; i < codes.size(); ++i)
            tx.exec(store_found_code, ids[i], db::bytea_param(encrypt_access_code(keys, ids[i], codes[i])),
                db::bytea_param(hmac_of_code(keys, codes[i])));
        has_found = has_found || !codes.empty();
    }
    return has_found;
}

} // namespace coursegate::boomstream_grant
