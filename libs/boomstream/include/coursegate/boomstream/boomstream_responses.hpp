// Boomstream's responses, parsed. Its API responds with HTTP 200 whatever happened, writes numbers as strings, lists
// in three shapes, leaves `Status` out at times, and echoes the API key in `RequestURI`: nothing of a raw response may
// reach a log or a person. Pure functions, so that every odd response is a test case.
#pragma once

#include "coursegate/boomstream/video_provider.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::boomstream::answers {

// The HTTP response.
struct raw_response
{
    int status = 0;
    std::string_view body;
    std::optional<std::chrono::milliseconds> retry_after;
};

// Secrets that must be redacted from messages.
struct redacted_secrets
{
    const base::secret& api_key;
    const base::secret& hash; // may be empty
};

// addbuyer and updatebuyer: succeeds if Status is Success, or if Status is absent and the hash is ours. A response
// with another hash is `other_code`.
call_result<granted> parse_grant(const raw_response& response, const redacted_secrets& secrets);

// info: the subscription's Activation; 0 where there is none.
call_result<int> parse_activations(const raw_response& response, const redacted_secrets& secrets);

call_result<std::vector<listed_subscription>> parse_subscriptions(
    const raw_response& response, const redacted_secrets& secrets);
// The code of the new subscription; empty if the response names none.
call_result<std::string> parse_created_code(const raw_response& response, const redacted_secrets& secrets);
// For a call whose effect the caller reads back anyway.
call_result<void> parse_success(const raw_response& response, const redacted_secrets& secrets);

// deletebuyer: "not found" is a success, because the buyer is gone either way.
call_result<void> parse_revoke(const raw_response& response, const redacted_secrets& secrets);

// listbuyers: Items as [...], {"Item": [...]} or {"Item": {...}}; entries without Hash are left out.
call_result<std::vector<listed_buyer>> parse_buyer_list(
    const raw_response& response, const redacted_secrets& secrets);

// media/upload. A URL that holds the key is an error, because it is handed to another daemon.
call_result<std::string> parse_upload_url(const raw_response& response, const redacted_secrets& secrets);

// listmedia, media/folder and media/bulkinfo: Medias or Items, in the shapes of listbuyers.
call_result<std::vector<video_info>> parse_video_details(
    const raw_response& response, const redacted_secrets& secrets);
// media/folder: Medias, and Folders with a `code` each.
call_result<folder_page> parse_folder_page(const raw_response& response, const redacted_secrets& secrets);

// Returns the 9 digits of "123456789", "123-456-789" or the number 123456789. Returns any other text
// unchanged.
std::string normalize_hash(std::string_view text);

} // namespace coursegate::boomstream::answers
