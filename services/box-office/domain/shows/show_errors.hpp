// These errors reject an action on a show because of its stored state.
#pragma once

#include "coursegate/site/request_error.hpp"

namespace coursegate::box_office {

site::request_error show_limit_error();
site::request_error show_outdated_error();
site::request_error show_cancelled_error();
site::request_error show_in_past_error();
site::request_error draft_not_cancellable_error();
site::request_error sold_by_former_author_error();
site::request_error published_show_not_deletable_error();

} // namespace coursegate::box_office
