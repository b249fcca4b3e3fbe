// The actor of a change, as the audit log names it.
#pragma once

#include "coursegate/base/uuid.hpp"

#include <optional>
#include <string>

namespace coursegate::site {

// One write by a person or a tool: who, for whom, and which request it came in.
struct actor
{
    // "admin-token" (never the token), a person ("user/<id>"), a daemon or "environment"
    std::string principal;
    // X-Actor: the person in front of the tool that holds the token.
    std::optional<std::string> on_behalf_of{};
    std::string request_id;  // of the HTTP request
    std::string traceparent; // W3C trace context, or empty
    // The reason, where one was given; colleagues read it, students never do.
    std::optional<std::string> reason{};
    std::optional<std::string> message_to_student{}; // the note for the student; empty: a neutral sentence
    std::string address;                             // where the request came from, or empty
    std::optional<base::uuid> api_key_id{};          // the API key, if the person acted through a program
    std::optional<std::string> via_daemon{};         // our daemon that acts for the person: "telegram-bot"

    // What events and other daemons call the actor: the person where known, else the token.
    const std::string& name() const { return on_behalf_of ? *on_behalf_of : principal; }
};

} // namespace coursegate::site
