// Encrypts and decrypts the API keys and access codes stored in the database.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "storage/courses/course_settings.hpp"

#include <string>
#include <string_view>

namespace coursegate::boomstream_grant {

// Decrypts a course's API key. Empty if no key is set or decryption fails; `problem` then has a message for the
// author.
base::secret decrypt_api_key(const base::keyring& keys, const course_row& course, std::string& problem);

// The courses for which calls that change something at Boomstream may go out now.
struct writable_courses
{
    std::vector<std::int64_t> ids;
    std::map<std::int64_t, base::secret> api_keys;
};
writable_courses decrypt_writable_keys(const base::keyring& keys, const std::vector<course_row>& courses);

// Encrypt and decrypt the code that a buyer was added with. Errors: base::errc.
std::string encrypt_access_code(
    const base::keyring& keys, const base::uuid& buyer_id, const base::secret& hash);
base::result<base::secret> decrypt_access_code(
    const base::keyring& keys, const base::uuid& buyer_id, std::string_view ciphertext);

// The message for people when decrypt_access_code() fails.
inline constexpr const char* unreadable_code =
    "The Boomstream access code of this student cannot be decrypted (it was encrypted with a "
    "different SECRET_KEY).";

// Empty if the course has no key, Boomstream has rejected it, or it cannot be decrypted.
base::secret usable_api_key(const base::keyring& keys, const course_row& course);

} // namespace coursegate::boomstream_grant
