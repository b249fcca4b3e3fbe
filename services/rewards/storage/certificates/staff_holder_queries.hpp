// Certificates with their holders, as the staff list them. The reader needs permission in all courses of the template.
#pragma once

#include "domain/certificates/certificate.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards {

struct holder_row
{
    base::uuid certificate_id{};
    base::uuid template_id{};
    std::vector<std::int64_t> courses; // of the template
    std::string title;
    base::uuid user_id{};
    std::string name; // on the document; before there is one, the typed name or the account's
    std::string email;
    std::string code;
    certificate_state state = certificate_state::earned;
    std::vector<requirement> missing;
    int version = 0;
    bool is_shared = false;
    base::time_point earned_at{};
    std::optional<base::time_point> issued_at{};
    std::optional<base::time_point> revoked_at{};
    std::optional<std::string> revocation_reason{};
    base::time_point completed_at{}; // the document's date; before there is one, `earned_at`
    std::string time_zone{};         // in which the day of `completed_at` is counted
};
// Its columns, and members of the API response.
BOOST_DESCRIBE_STRUCT(holder_row, (),
    (certificate_id, template_id, courses, title, user_id, name, email, code, state, missing, version,
        is_shared, earned_at, issued_at, revoked_at, revocation_reason, completed_at, time_zone))

// Members that are nullopt don't narrow the list.
struct holder_filter
{
    std::optional<base::uuid> certificate_id{};
    std::optional<base::uuid> template_id{};
    std::optional<base::uuid> user_id{};
    std::optional<certificate_state> state{};
    std::optional<std::string> search_text{}; // a part of the name or the email, or the whole code
    std::optional<base::time_point> earned_since{};
    std::optional<std::string> cursor{}; // cursor_after() of the row before the first
};

// Up to `limit` rows; the latest graduate comes first. Earned certificates of templates that are disabled are excluded.
// Throws site::request_error naming "cursor".
std::vector<holder_row> list_holders(
    db::transaction& tx, const site::staff_rights& rights, const holder_filter& filter, int limit);
std::string cursor_after(const holder_row& row);

// Throws site::request_error (not_found).
holder_row load_visible_holder(
    db::transaction& tx, const site::staff_rights& rights, const base::uuid& certificate_id);
// Throws site::request_error: not_found, or forbidden if `rights` allow only viewing the certificate.
void require_holder_permission(
    db::transaction& tx, const site::staff_rights& rights, const base::uuid& certificate_id);

struct holder_counts
{
    base::uuid template_id{};
    std::int64_t issued = 0;
    std::int64_t earned = 0;
    std::int64_t withdrawn = 0;
    std::int64_t recent = 0; // of all three: earned since the given time
};

// A row for each template that `rights` allow viewing and that has any certificate.
std::vector<holder_counts> count_holders(
    db::transaction& tx, const site::staff_rights& rights, base::time_point recent_since);

} // namespace coursegate::rewards
