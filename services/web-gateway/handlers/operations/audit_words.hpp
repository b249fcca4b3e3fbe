// The actions in the audit log, of this and the other daemons, in words.
#pragma once

#include "coursegate/site/page_words.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace coursegate::web_gateway {

using site::page_words;

// `what` is the action's name in the audit log, such as "grant.revoke". An unknown action is shown by its
// name.
std::string deed_in_words(const page_words& words, const std::string& what);
// The options of a list of all actions, in the alphabet of their words. A `chosen` that is no single action,
// such as "grant", is an option too.
nlohmann::json deed_choices(const page_words& words, const std::string& chosen);
// A reason is shown as it was written; only the reason of an import is translated.
std::string reason_in_words(const page_words& words, const std::string& why);

} // namespace coursegate::web_gateway
