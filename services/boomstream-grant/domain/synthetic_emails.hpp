// Synthetic email addresses for probe, visitor and preview buyers. No email is sent to them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace coursegate::boomstream_grant {

inline std::string probe_buyer_email(std::int64_t course_id, const std::string& subscription)
{
    return "trial-" + std::to_string(course_id) + "-" + subscription + "@coursegate.invalid";
}

// Each buyer has its own, because an address may hold only one code. `day` is like "2027-01-05".
inline std::string visitor_buyer_email(
    const std::string& day, std::int64_t course_id, const std::string& video)
{
    return "visitors-" + day + "-" + std::to_string(course_id) + "-" + video + "@coursegate.invalid";
}

inline std::string preview_buyer_email(const std::string& preview_id)
{
    return "preview-" + preview_id + "@coursegate.invalid";
}

inline bool is_synthetic_email(std::string_view email)
{
    return email.ends_with("@coursegate.invalid") &&
           (email.starts_with("trial-") || email.starts_with("visitors-") || email.starts_with("preview-"));
}

} // namespace coursegate::boomstream_grant
