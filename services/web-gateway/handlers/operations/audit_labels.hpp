// Labels for the audit log actions of all daemons.
#pragma once

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace coursegate::web_gateway {

using site::page_translator;

// `action` is the action's name in the audit log, such as "grant.revoke". An unknown action is shown by its
// name.
std::string audit_action_label(const page_translator& tr, const std::string& action);
// The options of a list of all actions, sorted by label. A `selected` that is no single action, such as "grant", is an
// option too.
nlohmann::json audit_action_options(const page_translator& tr, const std::string& selected);
// `principal` is an email, or the log's name for an actor that is no person, such as "sign-in/email".
std::string audit_actor_label(const page_translator& tr, const std::string& principal);
// A reason that a person typed is shown as it is.
std::string audit_reason_text(const page_translator& tr, const std::string& reason);

} // namespace coursegate::web_gateway
