// How long ago somebody was seen, as people say it: "today at 14:03", "5 days ago", "3 weeks ago".
#pragma once

#include "coursegate/site/page_translator.hpp"

namespace coursegate::web_gateway {

using site::page_translator;

// Empty: never.
std::string format_last_seen(const page_translator& tr, const std::optional<base::time_point>& time);

} // namespace coursegate::web_gateway
