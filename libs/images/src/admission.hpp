// Admits an image by its pixels and by the memory that it needs.
#pragma once

#include "scaler.hpp"

#include <memory>

namespace coursegate::images {

// `decoder_bytes` is what the decoder keeps beside a few rows. All daemons of an installation may share 512 MB, so
// together they decode one large image at a time: hold the result until the decoder's memory is freed. Throws
// `refusal`, or base::dependency_down after waiting too long.
[[nodiscard]] std::shared_ptr<void> admit_image(
    dimensions stored, dimensions scaled, std::int64_t decoder_bytes);

} // namespace coursegate::images
