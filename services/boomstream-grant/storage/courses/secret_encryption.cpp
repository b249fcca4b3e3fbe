#include "storage/courses/secret_encryption.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <mutex>
#include <set>

namespace coursegate::boomstream_grant {

namespace {

base::encryption_context code_encryption_context(const std::string& buyer_id)
{
    return {"access.buyers", "hash_ciphertext", buyer_id};
}

// Registers each key only once, because registering copies the list of registered secrets.
void redact_in_logs(const std::string& ciphertext, const base::secret& key)
{
    static std::mutex mutex;
    static std::set<std::string> registered_keys;
    const std::lock_guard lock(mutex);
    if (registered_keys.insert(ciphertext).second)
        log::register_secret(key);
}

} // namespace

base::secret decrypt_api_key(const base::keyring& keys, const course_row& course, std::string& problem)
{
    if (course.api_key_ciphertext.empty()) {
        problem = texts::msg("No Boomstream API key is set for this course.");
        return {};
    }
    const auto row = std::to_string(course.course_id);
    auto key =
        keys.decrypt({"catalog.courses", "boomstream_api_key_ciphertext", row}, course.api_key_ciphertext);
    if (key.has_value() && !key->empty()) {
        redact_in_logs(course.api_key_ciphertext, *key);
        return std::move(*key);
    }
    problem =
        texts::msg("The Boomstream API key for this course cannot be decrypted (it was encrypted with a "
                   "different SECRET_KEY). Enter it again.");
    return {};
}

writable_courses decrypt_writable_keys(const base::keyring& keys, const std::vector<course_row>& courses)
{
    writable_courses out;
    for (const auto& course : courses) {
        std::string problem;
        auto key = course.key_works && !course.writes_paused ? decrypt_api_key(keys, course, problem)
                                                             : base::secret();
        if (key.empty())
            continue;
        out.ids.push_back(course.course_id);
        out.api_keys.emplace(course.course_id, std::move(key));
    }
    return out;
}

std::string encrypt_access_code(
    const base::keyring& keys, const base::uuid& buyer_id, const base::secret& hash)
{
    const auto row = base::to_string(buyer_id);
    return keys.encrypt(code_encryption_context(row), hash);
}

base::result<base::secret> decrypt_access_code(
    const base::keyring& keys, const base::uuid& buyer_id, std::string_view ciphertext)
{
    const auto row = base::to_string(buyer_id);
    return keys.decrypt(code_encryption_context(row), ciphertext);
}

base::secret usable_api_key(const base::keyring& keys, const course_row& course)
{
    std::string problem; // flag_unreadable_api_keys() reports it to the author
    return course.key_works ? decrypt_api_key(keys, course, problem) : base::secret();
}

} // namespace coursegate::boomstream_grant
