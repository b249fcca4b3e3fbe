// How Boomstream behaves under the setting `false_assumption`. Where it can, it reports success for what it did not do,
// because that is the hardest failure to notice.
#pragma once

#include "domain/boomstream/pay_per_view.hpp"
#include "handlers/boomstream/parameters.hpp"

#include <nlohmann/json_fwd.hpp>

#include <functional>

namespace coursegate::sandbox {

// Carries out `method` ("ppv/addbuyer") through `default_handler`, so that the assumption `id` is false.
// Throws boomstream_error.
nlohmann::ordered_json violate_assumption(std::string_view id, const project& project,
    std::string_view method, parameters input,
    const std::function<nlohmann::ordered_json(const parameters&)>& default_handler);

// True if the player ignores its rules, and plays the video with this code.
bool bypasses_access_check(
    std::string_view id, const project& project, const std::string& media, const std::string& code);

} // namespace coursegate::sandbox
