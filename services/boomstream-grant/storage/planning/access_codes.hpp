// Students' Boomstream access codes. A student has a separate code, nine random digits, in each project (an author's
// key). A code read from one project unlocks nothing in other projects and can't sign in here. That code serves all
// groups of the project. In a single subscription each video has its own code.
//
// A course may get the key of another project. A group's code that was chosen under the former key is then used only if
// the new key sees a subscription that has it. A buyer that still waits for its call gets another code.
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
    std::string purpose{}; // see code_sharing_key()
};

// Buyers of one student and project share a code if they have the same purpose. Empty for all groups.
std::string code_sharing_key(const std::string& subscription, const std::string& scope);

struct project_code
{
    std::string ciphertext; // encrypted for the buyer
    std::string hmac;       // identifies the code without revealing it
    std::string key_digest; // of the course's key, whose project may know the code already
};

// A new code that no student has: two students with one code would close each other's videos.
base::secret unused_code(db::transaction& tx, const base::keyring& keys);

// Identifies a code; equal for all buyers with that code.
std::string hmac_of_code(const base::keyring& keys, const base::secret& code);

class project_codes
{
public:
    // The arguments must outlive the object.
    project_codes(db::transaction& tx, const base::keyring& keys, const std::vector<course_row>& courses)
        : tx_(tx), keys_(keys), courses_(courses)
    {}

    // Chooses a new buyer's code: the student's existing code in the course's project, or a new code. `known_codes`
    // holds the student's codes; the chosen code is appended.
    project_code choose_code(std::vector<known_code>& known_codes, const base::uuid& buyer_id,
        std::int64_t course_id, int boom_code_version, const std::string& purpose);

private:
    // Courses with the same key are one project. Empty: the course has no readable key.
    const std::string& project_of(std::int64_t course_id);

    db::transaction& tx_;
    const base::keyring& keys_;
    const std::vector<course_row>& courses_;
    std::map<std::int64_t, std::string> projects_; // by course
};

} // namespace coursegate::boomstream_grant
