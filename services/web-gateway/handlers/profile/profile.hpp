// What people see and decide about themselves.
#pragma once

#include "handlers/boundary/visitor.hpp"
#include "storage/accounts/profile.hpp"

namespace coursegate::web_gateway {

// What a wish must look like, whatever way it came. Throw `refused` naming the field. A time zone that the
// system has lost may stay.
own_profile checked(own_profile wish, const std::string& time_zone_now);
notice_settings checked(notice_settings wish);

// GET /profile
async::task<http::response> profile_page(gateway& g, http::request& request, const visitor& who);
// POST /profile: name, language, time zone.
async::task<http::response> profile_form(gateway& g, http::request& request, const visitor& who);
// POST /profile/notices
async::task<http::response> notices_form(gateway& g, http::request& request, const visitor& who);
// GET /profile/data, GET /v1/me/data: everything about the person as one file.
async::task<http::response> own_data_route(gateway& g, http::request& request, const visitor& who);
// POST /profile/delete: the person leaves; confirmed by the own e-mail, typed.
async::task<http::response> delete_account_form(gateway& g, http::request& request, const visitor& who);

} // namespace coursegate::web_gateway
