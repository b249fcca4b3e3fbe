// Work requests to other daemons: grant, revoke, sync one student, reconcile with Boomstream. Each route stores the
// request, its audit row and its event, and returns 202 with the id to watch. The work follows later.
#pragma once

#include "handlers/middleware/api_auth.hpp"

namespace coursegate::web_gateway {

// POST /v1/grants
async::task<http::response> grant_route(gateway& app, api_call& call);
// POST /v1/revocations
async::task<http::response> revoke_route(gateway& app, api_call& call);
// POST /v1/device-resets
async::task<http::response> add_devices_route(gateway& app, api_call& call);
// POST /v1/syncs
async::task<http::response> sync_student_route(gateway& app, api_call& call);
// POST /v1/courses/{course_id}/audits
async::task<http::response> reconcile_route(gateway& app, api_call& call);
// GET /v1/courses/{course_id}/audits
async::task<http::response> list_audits_route(gateway& app, api_call& call);
// GET /v1/requests/{request_id}
async::task<http::response> get_request_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
