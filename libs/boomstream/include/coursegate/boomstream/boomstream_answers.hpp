// Boomstream's answers as values. Its API answers with HTTP 200 whatever happened, writes numbers as strings,
// lists in three shapes, leaves `Status` out at times, and echoes the API key in `RequestURI`: nothing of a
// raw answer may reach a log or a person. Pure functions, so that every ugly answer is a line in a test.
#pragma once

#include "coursegate/boomstream/video_provider.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::boomstream::answers {

// The HTTP response.
struct raw
{
    int status = 0;
    std::string_view body;
    std::optional<std::chrono::milliseconds> retry_after;
};

// Secrets that must be redacted from messages.
struct unspeakable
{
    const base::secret& api_key;
    const base::secret& hash; // may be empty
};

// addbuyer and updatebuyer: succeeds if Status is Success, or if Status is absent and the hash is ours. An
// answer with another hash is `other_code`.
answer<granted> read_grant(const raw& r, const unspeakable& secrets);

// info: the subscription's Activation; 0 where there is none.
answer<int> read_activations(const raw& r, const unspeakable& secrets);

answer<std::vector<listed_subscription>> read_subscriptions(const raw& r, const unspeakable& secrets);
// The code of the new subscription; empty if the answer names none.
answer<std::string> read_created(const raw& r, const unspeakable& secrets);
// For a call whose effect the caller reads back anyway.
answer<void> read_accepted(const raw& r, const unspeakable& secrets);

// deletebuyer: "not found" is a success, because the buyer is gone either way.
answer<void> read_revoke(const raw& r, const unspeakable& secrets);

// listbuyers: Items as [...], {"Item": [...]} or {"Item": {...}}; entries without Hash are left out.
answer<std::vector<listed_buyer>> read_list(const raw& r, const unspeakable& secrets);

// media/bulkinfo: Items in the same shapes.
answer<std::vector<video_about>> read_about(const raw& r, const unspeakable& secrets);

// Returns the 9 digits of "123456789", "123-456-789" or the number 123456789. Returns any other text
// unchanged.
std::string plain_hash(std::string_view text);

} // namespace coursegate::boomstream::answers
