// Commands that are one call of the gateway's API: one table row each, and one function that runs them all.
#pragma once

#include "clients/json_api_client.hpp"
#include "commands/command.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace coursegate::ctl {

struct api_command
{
    // In the form that domain/usage_parser.hpp parses. A command with [--yes] is irreversible, and is a dry run
    // without that flag.
    std::string usage;
    std::string description;
    // "DELETE /v1/users/{user}/roles?role={role} paused=true": an argument of the usage replaces the placeholder with
    // its name. The other arguments go, under their own names, into the query of a GET or else into the body. Items
    // after a blank are members of the body.
    std::string request;
    // "courses.lessons: lesson_id title": the list and the fields of the response to print, one line per entry; empty:
    // print the whole response.
    std::string rows{};
};

// All API commands, ready for the table of commands. Each takes --json; those that change something also take
// --dry-run.
std::vector<command> api_commands();

enum class match_mode
{
    exact,   // by an id, an email or a Stepik ID: a change must not hit the wrong person
    partial, // also by a part of a name, if only one person matches
};
// The user id of the person that `user` names. Throws call_failed, listing the candidates.
std::string resolve_user(json_api& api, const std::string& user, match_mode mode);

// What a dry run would have changed, a line each.
void print_changes(const nlohmann::json& response);

} // namespace coursegate::ctl
