// What the gateway asks of an author's Boomstream project, with each failure as a problem that the author can read.
// boomstream-grant unlocks and locks videos.
#pragma once

#include "domain/catalog/subscription_type.hpp"

#include "coursegate/probe/key_check.hpp"

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

using probe::credential_problem;
using probe::problem_severity;

struct boomstream_video
{
    std::string code;
    std::string title;
};

struct subscription_view
{
    std::optional<credential_problem> error{};
    std::optional<std::vector<boomstream_video>> videos{}; // unless there is an error
    std::optional<subscription_type> kind{};               // nothing: Boomstream does not say
};

struct subscription_list
{
    std::optional<credential_problem> error{};
    std::vector<boomstream::listed_subscription> subscriptions{};
};

struct file_list
{
    std::optional<credential_problem> error{}; // of the call that ended the list
    std::vector<boomstream_video> videos{};
};

struct boomstream_file
{
    std::optional<credential_problem> error{};
    std::string code{}; // empty: the project has no such file
    bool is_processed = false;
    std::optional<std::string> upload_url{};
};

// Runs on one executor. An author waits in the browser for these calls, so their deadline is shorter than the daemons'.
class boomstream_project
{
public:
    boomstream_project(http::client& web, std::string url);

    async::task<probe::boomstream_key_check> check_key(
        base::secret api_key, std::optional<std::string> subscription);

    async::task<subscription_list> list_subscriptions(base::secret api_key);
    async::task<subscription_view> list_videos(base::secret api_key, std::string subscription);
    // As list_videos(), and also sets `kind`.
    async::task<subscription_view> describe_subscription(base::secret api_key, std::string subscription);

    // Returns the error, or nullopt if Boomstream reports success. That report is no proof: check with
    // list_subscriptions().
    async::task<std::optional<boomstream::outcome>> create_subscription(
        base::secret api_key, std::string name);

    // The files in all folders of the project, as many as can be listed before `deadline`.
    async::task<file_list> list_files(base::secret api_key, std::chrono::steady_clock::time_point deadline);
    // The videos' titles by code. Videos that Boomstream has not described before `deadline` are left out.
    async::task<std::map<std::string, std::string>> fetch_titles(
        base::secret api_key, std::vector<std::string> codes, std::chrono::steady_clock::time_point deadline);
    // True only if Boomstream says that the project has no such video.
    async::task<bool> lacks_video(base::secret api_key, std::string code);
    // The file with this title among the hundred newest of the project's top folder.
    async::task<boomstream_file> find_file_by_title(base::secret api_key, std::string title);
    // Sets `upload_url`, to which one file can be uploaded without the API key.
    async::task<boomstream_file> create_upload_url(base::secret api_key, std::string title);
    // Succeeds if the subscription has the video afterwards.
    async::task<std::optional<credential_problem>> add_video(
        base::secret api_key, std::string subscription, std::string code);

private:
    boomstream::boomstream_client client_;
};

} // namespace coursegate::web_gateway
