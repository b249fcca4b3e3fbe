// Classifies the `Message` of a refusal, because Boomstream has no error codes.
#pragma once

#include <string_view>

namespace coursegate::boomstream {

// True when Boomstream does not know the subscription, the video or the buyer that we named.
bool needs_manual_fix(std::string_view provider_message);

// True when the provider did not find the video. Such a refusal says nothing about the buyer.
bool is_video_not_found(std::string_view provider_message);

// True when the refusal is about our key and not about the student: the whole course waits then.
bool is_api_key_error(std::string_view provider_message);

// True when the method itself was allowed, and Boomstream only objects to a value that was sent.
bool is_parameter_error(std::string_view provider_message);

} // namespace coursegate::boomstream
