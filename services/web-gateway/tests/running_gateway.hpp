// A web-gateway of one test: the real route table behind the real HTTP server on a loopback port, a database of its
// own, logged in as the daemon's own role. What stepik-sync and boomstream-grant publish is simulated by tables in the
// schema `fixture`, put behind the names of their views.
#pragma once

#include "json_document.hpp"

#include "domain/course.hpp"
#include "handlers/event_log/feed_reader.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/http/message.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::web_gateway {
struct gateway;
struct provider_settings;
} // namespace coursegate::web_gateway

namespace coursegate::web_gateway::tests {

inline constexpr const char* token = "test-admin-token-0123";
inline constexpr const char* token_of_bot = "test-token-of-telegram-bot"; // one of DAEMON_TOKENS

base::keyring test_keys();

using header_list = std::vector<std::pair<std::string, std::string>>;

struct reply : json_document
{
    int status = 0;
    http::headers headers;

    // Status, error and field: "409 duplicate email". Without a field it ends in a space: "403 forbidden ".
    std::string error_summary() const;
};

// The data of a queued email.
struct queued_email
{
    std::string kind;
    std::string email;
    std::string account_email; // the account's address when the email is taken; it may have changed since
    std::string language;
    std::string token;
    int attempt_count = 0;
};

class running_gateway
{
public:
    // `fake_other_slices`: replaces the views of the other slices with the tables of the schema `fixture`.
    explicit running_gateway(std::optional<course_settings> environment = {}, bool fake_other_slices = true);
    ~running_gateway();

    // As the daemon stops: the reverse order of start. May be called twice.
    void stop();

    // A request with the token. Every response is validated against openapi.yaml.
    reply call(const std::string& method, const std::string& target, const std::string& body = {},
        const header_list& headers = {}, bool with_token = true);
    // Sends the requests ("POST /v1/users") at the same moment. The replies are in the order of the list.
    std::vector<reply> call_concurrently(const std::vector<std::string>& methods_and_targets,
        const std::string& body, const header_list& headers = {});

    // Stops passing the second factor automatically.
    void disable_auto_second_factor();

    // The limit applies to each API key, from now on.
    void set_api_rate_limit(int per_minute);

    // Configures the site URL, its bot and the identity providers.
    void set_up_providers(const provider_settings& settings);

    // Enables password sign-in, with an unreachable mail server.
    void set_up_passwords();
    void send_email();                        // tries to send the next email that is due
    std::optional<queued_email> take_email(); // claims the next email that is due, without sending it

    void run(testkit::scenario body);

    // As the owner of the database.
    void sql(const std::string& script);
    // The first field; "(none)" where there is none or null.
    std::string query_value(const std::string& query);
    int count_rows(const std::string& from);

    // Everything a write could leave behind, as one text: equal before and after means that nothing was
    // changed.
    std::string database_snapshot();

    json_document last_event(const std::string& type); // the whole envelope; fails where there is none
    int count_events(const std::string& type);
    json_document last_audit();

    // Starts the component that writes the environment's course once more.
    void restart_with(course_settings environment);

    // Cuts every connection of the daemon; `shut_out` also rejects new ones until allow_connections().
    void cut_connections(bool shut_out);
    void allow_connections();

    // Course `id` with module 50 (lessons 501, 502) and module 51 (503 without tasks, 504), as if Stepik had
    // been read.
    void add_course(std::int64_t id = 5);
    // Both return the user's ID. `stepik_user_id` 0: none. `more`: further JSON members, as R"(, "locale": "en")".
    std::string add_user(const std::string& email, std::int64_t stepik_user_id = 0);
    std::string add_user_with_code(
        const std::string& email, const std::string& code, const std::string& more = {});

    db::settings settings() const; // of the daemon's own role
    async::executor executor();
    db::pool& db();
    feed_reader& feed();
    gateway& wiring();
    const base::keyring& keys() const;
    int port() const;

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::web_gateway::tests
