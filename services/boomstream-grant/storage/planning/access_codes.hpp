// Students' Boomstream access codes, which Boomstream calls hashes. A student has a separate code, nine random digits,
// in each Boomstream project (an author's API key), so a code read from one project unlocks nothing in another. All
// group subscriptions of a project share one code. In a single subscription each video has its own.
//
// An author may switch a course to another project's key. A group code that was chosen under the former key is then
// reused only if the new key can see a subscription that has this code. A buyer that has not been sent yet gets a new
// code.
//
// A code is created with its first buyer, in the transaction that inserts the buyer and locks the student's row. It is
// stored encrypted in the buyer's row and nowhere else. Crash before the commit: the code was never sent anywhere.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "storage/courses/course_settings.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

// The code of one of the student's buyers, which may be gone.
struct known_code
{
    base::uuid buyer_id{};
    std::int64_t course_id = 0;
    int boom_code_version = 0;
    std::string ciphertext;
    std::string sharing_key{}; // see code_sharing_key()
};

// Buyers of one student and project share a code if this key is equal. It is empty for every group subscription.
std::string code_sharing_key(const std::string& subscription, const std::string& scope);

struct encrypted_code
{
    std::string ciphertext; // encrypted for the buyer
    std::string hmac;       // identifies the code without revealing it
    std::string key_digest; // identifies the API key under which the code was chosen
};

// A new code that no student has: two students with one code would close each other's videos.
base::secret unused_code(db::transaction& tx, const base::keyring& keys);

// Identifies a code; equal for all buyers with that code.
std::string hmac_of_code(const base::keyring& keys, const base::secret& code);

class access_code_chooser
{
public:
    // The arguments must outlive the object.
    access_code_chooser(
        db::transaction& tx, const base::keyring& keys, const std::vector<course_row>& courses)
        : tx_(tx), keys_(keys), courses_(courses)
    {}

    // Chooses a new buyer's code: the student's existing code in the course's project, or a new code. `known_codes`
    // holds the student's codes; the chosen code is appended.
    encrypted_code choose_code(std::vector<known_code>& known_codes, const base::uuid& buyer_id,
        std::int64_t course_id, int boom_code_version, const std::string& sharing_key);

private:
    // Courses with the same key are one project. Empty: the course has no readable key.
    const std::string& project_of(std::int64_t course_id);

    db::transaction& tx_;
    const base::keyring& keys_;
    const std::vector<course_row>& courses_;
    std::map<std::int64_t, std::string> projects_; // by course
};

} // namespace coursegate::boomstream_grant
