// What people did, here and in the other daemons, in words.
#pragma once

#include "coursegate/site/page_words.hpp"

#include <string>

namespace coursegate::web_gateway {

using site::page_words;

// `what` as the audit log names it, "grant.revoke"; a deed that we don't know is shown by its name.
std::string deed_in_words(const page_words& words, const std::string& what);
// Reasons are as people wrote them, but for those of an import.
std::string reason_in_words(const page_words& words, const std::string& why);

} // namespace coursegate::web_gateway
