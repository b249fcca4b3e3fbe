// Boomstream's API: POST with a JSON body and the key in the Authorization header, so that neither key, email nor code
// appears in a URL or in anybody's access log. `ver` is pinned to 1.2: the newest documented one and the one that the
// official SDK sends. Only listbuyers and listmedia use 1.0.
//
// The response is never logged: it echoes the key.
#pragma once

#include "coursegate/boomstream/boomstream_responses.hpp"
#include "coursegate/boomstream/video_provider.hpp"
#include "coursegate/http/client.hpp"

#include <chrono>
#include <string>

#include <nlohmann/json_fwd.hpp>

namespace coursegate::boomstream {

struct boomstream_settings
{
    std::string url = "https://boomstream.com";
    std::chrono::milliseconds deadline{10'000}; // of one call
    std::string version = "1.2";
    // Of listbuyers and listmedia. Later versions changed them in unknown ways, and only 1.0 was recorded.
    std::string list_version = "1.0";
};

// The list of 100,000 buyers has 22 MB, so it gets this many times the deadline of another call.
inline constexpr int buyer_list_deadline_factor = 6;

// The devices on which a buyer may watch in a subscription that we create.
inline constexpr int activations_of_new_subscription = 20;

// The most entries that list_folder() returns, and the most codes that one call of video_details() is known to take.
inline constexpr std::size_t folder_page_size = 100;
inline constexpr std::size_t max_videos_per_lookup = 20;

// Calls may run concurrently; `web` must outlive the client. The caller limits rate and concurrency.
class boomstream_client final : public video_provider
{
public:
    boomstream_client(http::client& web, boomstream_settings options);

    async::task<call_result<granted>> grant(access request) override;
    async::task<call_result<granted>> extend(access request) override;
    async::task<call_result<void>> revoke(
        base::secret api_key, std::string subscription, base::secret hash) override;
    async::task<call_result<std::vector<listed_buyer>>> list_buyers(
        base::secret api_key, std::string subscription) override;
    async::task<call_result<int>> fetch_activations(access buyer) override;
    async::task<call_result<std::vector<listed_subscription>>> list_subscriptions(
        base::secret api_key) override;
    async::task<call_result<void>> add_video(
        base::secret api_key, std::string subscription, std::string media) override;
    async::task<call_result<std::vector<video_info>>> list_videos(
        base::secret api_key, std::string subscription) override;
    async::task<call_result<std::vector<video_info>>> video_details(
        base::secret api_key, std::vector<std::string> media) override;
    async::task<call_result<bool>> has_video(base::secret api_key, std::string media) override;
    async::task<call_result<std::string>> download_poster(std::string url) override;
    base::circuit_state circuit_state() const override;

    // Succeeds if the key may list, add, update and delete buyers. Changes nothing.
    async::task<call_result<void>> check_buyer_permissions(base::secret api_key);

    // One page of a folder, newest first. An empty `folder` is the project's top folder.
    async::task<call_result<folder_page>> list_folder(
        base::secret api_key, std::string folder, std::size_t offset);
    // Returns a URL that takes one file without a key. After an unknown outcome, an empty file may be listed.
    async::task<call_result<std::string>> create_upload_url(base::secret api_key, std::string title);

    // Creates a subscription of type single, with password access and without a device ban. Returns its code, or an empty
    // string if the response names none. Not idempotent: after an unknown outcome, look for the name in
    // list_subscriptions().
    async::task<call_result<std::string>> create_subscription(base::secret api_key, std::string name);
    // For the probe. Deletes a subscription.
    async::task<call_result<void>> delete_subscription(base::secret api_key, std::string subscription);

private:
    template <class T>
    using reader = call_result<T> (*)(const answers::raw_response&, const answers::redacted_secrets&);
    struct endpoint // /api/OBJECT/METHOD
    {
        std::string_view method;
        std::size_t max_response_bytes = 0;
        std::string_view object = "ppv";
    };
    // One POST, read by `read` and counted. No refusal repeats `api_key` or `hash`. Await it at once: it keeps
    // the references.
    template <class T>
    async::task<call_result<T>> call_api(endpoint target, const nlohmann::json& body,
        const base::secret& api_key, const base::secret& hash, reader<T> read);
    async::task<call_result<granted>> put_buyer(std::string method, access request);

    http::client& web_;
    boomstream_settings settings_;
};

} // namespace coursegate::boomstream
