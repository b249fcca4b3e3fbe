// The connection test (probe): checks the assumptions against an author's accounts, with the daemons' own clients.
// docs/operations/probe.md describes it for users.
#pragma once

#include "coursegate/async/task.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/http/client.hpp"
#include "coursegate/probe/assumptions.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace coursegate::probe {

struct settings
{
    std::string stepik_url;
    std::string boomstream_url;
    std::string player_url;
    http::client_settings web{};
    double stepik_calls_per_second = 2;

    std::int64_t course_id = 0;
    std::string client_id; // of the author's Stepik application
    base::secret client_secret;
    base::secret api_key;      // of the Boomstream project; empty: Boomstream is not tested
    std::string subscription;  // the course's own, which is only read; may be empty
    std::string student_email; // of somebody who is enrolled in the course; may be empty

    bool may_write = false;          // the author consents to test subscriptions and buyers
    std::vector<std::string> videos; // the codes of two videos; with fewer, nothing is created

    // Shows a question to a person and returns the reply. It may block. Empty: only the automatic part runs.
    std::function<std::string(const std::string& question)> ask;
    std::string site_url;          // APP_URL; the site need not be installed yet
    std::string sign_in_client_id; // of the sign-in application; empty: sign-in is not tested
    base::secret sign_in_client_secret;
    std::chrono::seconds max_pass_delay{10}; // until Stepik shows a solved task

    // Polled between calls. Once it is true, the run cleans up and ends.
    std::function<bool()> is_cancelled = [] { return false; };
};

struct result
{
    probe::summary summary;
    std::map<std::string, std::string, std::less<>> details; // by the assumption's id; English, redacted
    std::string report;                                      // JSON, redacted
};

// A service's refusal or outage is part of the result, not an error.
//
// The run keeps no state. It creates buyers only inside its own subscriptions, and recognises those by name. So a crash
// at any point leaves at most two subscriptions, which the next run deletes first, with or without `may_write`.
async::task<result> run(settings options);

// Adds to a report what only the site can know: "player_status", a word of faults::player_status, and
// "playback_heard". An empty `player_status` means that no installation was asked, and makes both null.
std::string with_player_status(const std::string& report, std::string_view player_status, bool is_audible);

} // namespace coursegate::probe
