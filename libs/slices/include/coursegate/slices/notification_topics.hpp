// The kinds of notifications that a person can turn off: `notification_topics` of slice.json.
#pragma once

#include <string>
#include <vector>

namespace coursegate::slices {

struct notification_topic
{
    std::string name;  // as in notification_requested
    std::string title; // a translatable text
};

// Those of the core, then those of the enabled modules.
std::vector<notification_topic> notification_topics();

} // namespace coursegate::slices
