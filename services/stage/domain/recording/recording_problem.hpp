// Why the segments of a stream did not become a recording.
#pragma once

#include "coursegate/base/enums.hpp"

namespace coursegate::stage {

// Column: stage.recordings.problem.
enum class recording_problem
{
    nothing, // no segment has video
    storage_full,
    broken,
};
BOOST_DESCRIBE_ENUM(recording_problem, nothing, storage_full, broken)

} // namespace coursegate::stage
