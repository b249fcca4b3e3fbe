// /api of stepik.org. Shapes, field order, nulls and number formats are those of recorded responses
// (course/templates.json).
#pragma once

#include "coursegate/http/server.hpp"
#include "domain/simulation/world.hpp"
#include "handlers/middleware/fault_injector.hpp"

#include <memory>

namespace coursegate::sandbox {

// Not thread safe; `state` must outlive it.
class stepik_api
{
public:
    explicit stepik_api(world& state);
    ~stepik_api();

    // GET /api/{object} and /api/{object}/{id}: courses, sections, units, lessons, steps, course-grades,
    // progresses, submissions, attempts, members, groups, users, classes, students, stepics, email-addresses.
    // Another object: 404.
    http::response handle_get(const http::request& request, response_info& info);

    // POST /api/course-grades/{id}/refresh: the row catches up with a staleness delay. Other posts: 405.
    http::response handle_post(const http::request& request, response_info& info);

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::sandbox
