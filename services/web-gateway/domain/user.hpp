// A person who may watch videos.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/site/display_name.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::web_gateway {

struct user
{
    base::uuid id{};
    std::string email;
    std::string first_name;
    std::string last_name;
    std::optional<std::int64_t> stepik_user_id{};
    std::optional<std::int64_t> telegram_id{};
    std::optional<std::string> phone{}; // digits, with the country's code
    std::string locale;
    bool has_code = false;
    int boom_code_version = 1;
    base::time_point created_at{};
    // A Stepik ID that staff entered and that is not in effect yet. It is set in place of stepik_user_id
    // (storage/accounts/unverified_stepik_ids).
    std::optional<std::int64_t> pending_stepik_user_id{};

    // The ID that staff entered or the owner verified, whether or not it is in effect yet.
    std::optional<std::int64_t> entered_stepik_id() const
    {
        return stepik_user_id ? stepik_user_id : pending_stepik_user_id;
    }
};

struct new_user
{
    std::string email;
    std::string first_name;
    std::string last_name;
    std::optional<std::int64_t> stepik_user_id{};
    std::optional<std::string> phone{};
    std::optional<base::secret> first_code{}; // a code the person already knows; empty: generate one
    bool is_code_given = true;                // the code is shown to somebody who passes it on
    std::string locale = "ru";
    bool is_locale_given = false; // chosen explicitly; else the browser may set it
    // Verified by the user; unverified entries of the address by others then do not conflict.
    bool is_email_proved = false;
};

// What to change; an empty optional keeps the current value.
struct user_changes
{
    std::optional<std::string> email{};
    std::optional<std::string> first_name{};
    std::optional<std::string> last_name{};
    std::optional<std::optional<std::int64_t>> stepik_user_id{}; // given and empty: unlink
    std::optional<std::optional<std::int64_t>> telegram_id{};    // the same
    std::optional<std::optional<std::string>> phone{};
    std::optional<std::string> locale{};
    bool is_email_proved = false; // as in new_user

    bool empty() const
    {
        return !email && !first_name && !last_name && !stepik_user_id && !telegram_id && !phone && !locale;
    }
    // Whether the changes affect who can sign in to the account.
    bool changes_sign_in_methods(const user& current) const
    {
        return (email && *email != current.email) ||
               (stepik_user_id && *stepik_user_id != current.entered_stepik_id()) ||
               (telegram_id && *telegram_id != current.telegram_id) || (phone && *phone != current.phone);
    }
};

} // namespace coursegate::web_gateway
