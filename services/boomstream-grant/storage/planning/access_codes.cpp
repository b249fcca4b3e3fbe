#include "storage/planning/access_codes.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/transaction.hpp"
#include "domain/facts/grant.hpp"
#include "storage/courses/secret_encryption.hpp"
#include "storage/courses/seen_subscriptions.hpp"

#include <algorithm>
#include <mutex>

namespace coursegate::boomstream_grant {

namespace {

constexpr int code_pool_size = 200;

constexpr db::statement select_used_hmacs{
    "access.select_used_hmacs", "select hash_hmac from buyers where hash_hmac = any($1::bytea[])"};

// No leading zero: spreadsheets and people drop it.
base::secret random_code()
{
    for (;;)
        if (auto digits = base::random_digits(9); digits.front() != '0')
            return base::secret(std::move(digits));
}

} // namespace

// Codes are checked in batches, so a new student costs no extra query. A code taken by a transaction that rolls back is
// discarded.
base::secret unused_code(db::transaction& tx, const base::keyring& keys)
{
    static std::mutex mutex;
    static std::vector<base::secret> spare_codes;
    const std::lock_guard lock(mutex);
    while (spare_codes.empty()) {
        std::map<std::string, base::secret> found; // by HMAC
        std::vector<std::string> hmacs;
        for (int i = 0; i < code_pool_size; ++i) {
            auto code = random_code();
            hmacs.push_back(hmac_of_code(keys, code));
            found.emplace(hmacs.back(), std::move(code));
        }
        for (const auto& row : tx.exec(select_used_hmacs, db::bytea_array_param(hmacs)))
            found.erase(db::get_bytes(row, "hash_hmac"));
        for (auto& [hmac, code] : found)
            spare_codes.push_back(std::move(code));
    }
    auto out = std::move(spare_codes.back());
    spare_codes.pop_back();
    return out;
}

std::string code_sharing_key(const std::string& subscription, const std::string& scope)
{
    return scope == whole_group ? "" : subscription + "/" + scope;
}

std::string hmac_of_code(const base::keyring& keys, const base::secret& code)
{
    return keys.hmac("buyer_hash", code.expose());
}

const std::string& access_code_chooser::project_of(std::int64_t course_id)
{
    const auto [it, is_new] = projects_.try_emplace(course_id);
    const auto course = std::find_if(
        courses_.begin(), courses_.end(), [&](const course_row& c) { return c.course_id == course_id; });
    if (is_new && course != courses_.end()) {
        std::string problem;
        if (const auto key = decrypt_api_key(keys_, *course, problem); !key.empty())
            it->second = base::to_hex(keys_.hmac("boomstream_project", key.expose()));
    }
    return it->second;
}

encrypted_code access_code_chooser::choose_code(std::vector<known_code>& known_codes,
    const base::uuid& buyer_id, std::int64_t course_id, int boom_code_version, const std::string& sharing_key)
{
    base::secret chosen_code;
    for (const auto& existing : known_codes) {
        if (existing.boom_code_version != boom_code_version || existing.sharing_key != sharing_key)
            continue;
        const bool same_project =
            existing.course_id == course_id ||
            (!project_of(course_id).empty() && project_of(existing.course_id) == project_of(course_id));
        if (!same_project)
            continue;
        if (auto code = decrypt_access_code(keys_, existing.buyer_id, existing.ciphertext);
            code.has_value() && !code->empty())
        {
            chosen_code = std::move(*code);
            break;
        }
    }
    if (chosen_code.empty())
        chosen_code = unused_code(tx_, keys_);
    encrypted_code out{encrypt_access_code(keys_, buyer_id, chosen_code), hmac_of_code(keys_, chosen_code),
        key_digest_of(*std::ranges::find(courses_, course_id, &course_row::course_id))};
    known_codes.push_back({buyer_id, course_id, boom_code_version, out.ciphertext, sharing_key});
    return out;
}

} // namespace coursegate::boomstream_grant
