// Made-up email addresses of buyers. No email is sent to them, because we turn Boomstream's notifications off.
// `domain` comes from placeholder_email_domain().
#pragma once

#include "coursegate/base/uuid.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace coursegate::boomstream_grant {

// is_synthetic_email() recognizes ".coursegate@". The marker is in the local part, because the domain changes with the
// site's URL.
inline std::string synthetic_email(const std::string& name, const std::string& domain)
{
    return name + ".coursegate@" + domain;
}

inline std::string probe_buyer_name(std::int64_t course_id, const std::string& subscription)
{
    return "trial-" + std::to_string(course_id) + "-" + subscription;
}

// Each buyer has its own, because an address may hold only one code. `day` is like "2027-01-05".
inline std::string visitor_buyer_name(
    const std::string& day, std::int64_t course_id, const std::string& video)
{
    return "visitors-" + day + "-" + std::to_string(course_id) + "-" + video;
}

inline std::string preview_buyer_name(const std::string& preview_id)
{
    return "preview-" + preview_id;
}

// Of a probe, visitor or preview buyer. Older ones are in coursegate.invalid.
inline bool is_synthetic_email(std::string_view email)
{
    return (email.contains(".coursegate@") || email.ends_with("@coursegate.invalid")) &&
           (email.starts_with("trial-") || email.starts_with("visitors-") || email.starts_with("preview-"));
}

// An account without an address may have one in .invalid, which Boomstream may refuse.
inline bool is_usable_email(std::string_view email)
{
    return !email.empty() && !email.ends_with(".invalid");
}

// The address of a student's buyer when their own cannot hold one more code. Each buyer has its own, because the old
// buyer still exists after a rotation. With an empty `domain`, it is a subaddress of the student's: anna+…@example.org.
inline std::string alias_email(
    const base::uuid& buyer_id, const std::string& domain, const std::string& own_email)
{
    const auto id = base::to_string(buyer_id);
    const auto at_sign = own_email.rfind('@');
    if (!domain.empty() || at_sign == std::string::npos)
        return "student-" + id + "@" + domain;
    // The local part may have 64 characters: 51 of the student's, "+", and the id's last 12, which are random.
    return own_email.substr(0, at_sign).substr(0, 51) + "+" + id.substr(id.size() - 12) +
           own_email.substr(at_sign);
}

} // namespace coursegate::boomstream_grant
