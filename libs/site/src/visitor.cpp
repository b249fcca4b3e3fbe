#include "coursegate/site/visitor.hpp"

#include "coursegate/http/server.hpp"
#include "coursegate/site/display_name.hpp"
#include "coursegate/site/pages.hpp"

namespace coursegate::site {

reader reader_of(const visitor& who)
{
    reader out;
    out.language = who.language;
    out.time_zone = who.time_zone;
    if (!who.user_id.is_nil())
        out.name = name_or_email(who.first_name, who.email);
    out.csrf = who.csrf;
    out.path = who.path;
    out.is_staff = rights_of(who, right::member).is_staff();
    return out;
}

std::string visitor::name() const
{
    return program.empty() ? "user/" + base::to_string(user_id) : program;
}

actor visitor::as_actor(const http::request& request) const
{
    actor out;
    out.who = name();
    out.request_id = request.request_id;
    out.traceparent = request.traceparent;
    if (!through) // otherwise the address is the daemon's
        out.address = request.remote_address;
    out.api_key_id = api_key_id;
    out.through = through;
    out.on_behalf_of = on_behalf_of;
    return out;
}

staff_rights rights_of(const visitor& who)
{
    return rights_of(who, who.route_needs);
}

staff_rights rights_of(const visitor& who, right needed)
{
    return who.program == admin_token ? all_rights()
                                      : rights_of(who.roles, who.authors_of, who.teams, needed);
}

void require_can_view(const visitor& who, std::int64_t course_id)
{
    require_can_view(rights_of(who), course_id);
}

void require_can_repair(const visitor& who, std::int64_t course_id)
{
    require_can_repair(rights_of(who), course_id);
}

void require_can_edit(const visitor& who, std::int64_t course_id)
{
    require_can_edit(rights_of(who), course_id);
}

} // namespace coursegate::site
