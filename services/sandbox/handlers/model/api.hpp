// A language model below /model/v1: OpenAI's Chat Completions and Images, and Anthropic's Messages.
// It accepts any model name, and has no streams and no tools. Without a script it returns a short post with
// placeholders, or a JPEG. The `text` of a scripted image is its base64.
#pragma once

#include "coursegate/http/server.hpp"
#include "domain/simulation/world.hpp"

namespace coursegate::sandbox {

http::response handle_model_request(world& state, const http::request& request);

// An error in the format of the API at `path`. `retry_after` is in seconds and goes with 429.
http::response model_status_error(std::string_view path, int status, std::int64_t retry_after);

} // namespace coursegate::sandbox
