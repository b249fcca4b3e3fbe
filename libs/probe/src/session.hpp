// One run of the probe: its HTTP client, the calls that it made, and what it observed.
#pragma once

#include "coursegate/probe/probe.hpp"
#include "coursegate/probe/redactor.hpp"

#include <nlohmann/json.hpp>

#include <stdexcept>

namespace coursegate::probe {

// Ends the checks of one service early: the run was cancelled, or a call's outcome is unknown.
struct interruption : std::runtime_error
{
    using std::runtime_error::runtime_error;
};

// Nobody knows how the player's /config treats codes, so a person's observation overrules it.
enum class source
{
    api,
    player_config,
    person,
};

// Every `detail` goes into the report as it is. It must not quote a request or a response.
class session
{
public:
    session(async::executor ex, settings options);
    session(const session&) = delete; // `web` calls back into this object

    const settings configuration;
    http::client web;

    void record_verdict(
        std::string_view id, verdict outcome, std::string detail = {}, source from = source::api);
    void skip_assumptions(std::initializer_list<std::string_view> ids, const std::string& detail);
    // Notes that the assumption holds, or that it fails with `detail`. Returns `condition`.
    bool record_expectation(
        std::string_view id, bool condition, std::string detail, source from = source::api);

    // Returns whether the call just made has a value. If the service refused it, or its response can't be parsed, the
    // assumption fails. An outage says nothing about the assumption, and throws `interruption`, as cancellation does.
    template <class Result>
    bool succeeded(std::string_view id, const Result& response)
    {
        if (!response.has_value())
            record_failed_call(id);
        stop_if_cancelled();
        return response.has_value();
    }

    // Whether a required assumption of a service ('S' or 'B') has failed. The key check may then rightly fail, too.
    bool has_blocker(char service) const;
    // The key check ends at its first failure, so the last call is the one to blame.
    void record_key_check(std::string_view id, bool is_accepted);

    // Marks the assumptions of a service ('S' or 'B') that have no observation yet.
    void record_interruption(char service, const interruption& interrupted);
    void stop_if_cancelled() const;
    bool is_unavailable() const; // judging by the last call
    void stop_if_unavailable(std::string_view id);
    std::string describe_last_call() const; // "Call 7, GET /api/members: HTTP 403."
    bool was_rate_limited() const;
    int last_list_length(const std::string& field) const; // in the last response, before a client filtered it
    // Whether the first item of `list` in the last response lacks the field.
    bool last_list_lacks(const std::string& list, const std::string& field) const;

    // Both need settings::ask, and throw `interruption` after cancellation.
    std::string ask_user(const std::string& question) const;
    bool confirm(const std::string& question) const;

    result finish() const;

private:
    struct observation
    {
        std::string_view id;
        verdict found = verdict::not_tested;
        std::string detail{};
        source from = source::api;
    };

    http::client_settings with_call_recording(http::client_settings options);
    void record_failed_call(std::string_view id);
    observation conclusion(std::string_view id) const;

    redactor redactor_;
    nlohmann::json calls_ = nlohmann::json::array();
    std::vector<observation> observations_;
};

} // namespace coursegate::probe
