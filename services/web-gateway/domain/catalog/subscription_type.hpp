// The type of a Boomstream subscription, which decides how many videos one access code plays.
#pragma once

#include "coursegate/base/enums.hpp"

namespace coursegate::web_gateway {

// Column: catalog.subscriptions.kind.
enum class subscription_type
{
    group,  // one code plays all its videos
    single, // each video needs a code of its own
};
BOOST_DESCRIBE_ENUM(subscription_type, group, single)

} // namespace coursegate::web_gateway
