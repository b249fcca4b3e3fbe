// Who may sign up without staff. A student whom no course lists has most likely used the wrong external
// account, and is told so. A person who comes from a public page, such as a shop, or who says they are a
// guest, gets an account.
#pragma once

#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// Whether the page `next`, of any daemon, is open to anonymous visitors, or is an invitation or the form for a
// question.
bool allows_self_sign_up(const std::string& next);
bool is_invitation_page(std::string_view path);

} // namespace coursegate::web_gateway
