#include "coursegate/site/visitor.hpp"

#include "coursegate/http/server.hpp"
#include "coursegate/site/display_name.hpp"
#include "coursegate/site/pages.hpp"

namespace coursegate::site {

reader reader_of(const visitor& viewer)
{
    reader out;
    out.language = viewer.language;
    out.time_zone = viewer.time_zone;
    if (!viewer.user_id.is_nil())
        out.name = name_or_email(viewer.first_name, viewer.email);
    out.csrf = viewer.csrf;
    out.path = viewer.path;
    out.is_staff = rights_of(viewer, right::member).is_staff();
    return out;
}

std::string visitor::name() const
{
    return program.empty() ? "user/" + base::to_string(user_id) : program;
}

actor visitor::as_actor(const http::request& request) const
{
    actor out;
    out.principal = name();
    out.request_id = request.request_id;
    out.traceparent = request.traceparent;
    if (!via_daemon) // otherwise the address is the daemon's
        out.address = request.remote_address;
    out.api_key_id = api_key_id;
    out.via_daemon = via_daemon;
    out.on_behalf_of = on_behalf_of;
    return out;
}

staff_rights rights_of(const visitor& viewer)
{
    return rights_of(viewer, viewer.route_needs);
}

staff_rights rights_of(const visitor& viewer, right required_right)
{
    return viewer.program == admin_token
               ? all_rights()
               : rights_of(viewer.roles, viewer.authors_of, viewer.teams, required_right);
}

void require_can_view(const visitor& viewer, std::int64_t course_id)
{
    require_can_view(rights_of(viewer), course_id);
}

void require_can_repair(const visitor& viewer, std::int64_t course_id)
{
    require_can_repair(rights_of(viewer), course_id);
}

void require_can_edit(const visitor& viewer, std::int64_t course_id)
{
    require_can_edit(rights_of(viewer), course_id);
}

} // namespace coursegate::site
