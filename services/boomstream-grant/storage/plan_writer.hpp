// Writes the plans of all students of a batch in a few set-based statements.
#pragma once

#include "storage/confirmation_metrics.hpp"
#include "storage/student_batch_loader.hpp"

#include <chrono>
#include <map>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

// The code that a new buyer's row is written with.
struct new_buyer_code
{
    std::string hash_ciphertext;
    std::string hash_hmac;
    bool is_called_at_once = false; // the call goes out right after the commit
};

struct write_result
{
    std::vector<confirmation> confirmed;
    int revoked = 0;
    bool has_due_calls = false;       // buyers whose call is due, and was not claimed here
    bool has_due_fresh_calls = false; // some of them in the fresh queue
};

// Carries out the plans and takes the students off the dirty list. `codes` has each new buyer's code;
// `claim_duration` is the length of the claim on buyers whose call goes out now. Adds grant_issued and
// grant_revoked to the outbox.
write_result write_plans(db::transaction& tx, const batch& loaded, const std::vector<plan>& plans,
    const std::map<base::uuid, new_buyer_code>& codes, std::chrono::milliseconds claim_duration);

} // namespace coursegate::boomstream_grant
