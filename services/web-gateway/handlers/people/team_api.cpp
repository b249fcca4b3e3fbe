#include "handlers/people/team_api.hpp"

#include "handlers/people/team_invitation_page.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/people/team_invitations.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

nlohmann::json team_invitation_json(const team_invitation& invitation)
{
    nlohmann::json out{{"id", base::to_string(invitation.id)},
        {"permissions", permission_names(invitation.permissions)},
        {"expires_at", base::to_iso8601(invitation.expires_at)}, {"accepted_by", nullptr}};
    if (invitation.accepted_by)
        out["accepted_by"] = invitation.accepted_by->name;
    return out;
}

nlohmann::json team_json(db::transaction& tx, std::int64_t course_id)
{
    require_course(tx, course_id, "course_id");
    nlohmann::json out{{"members", nlohmann::json::array()}, {"invitations", nlohmann::json::array()}};
    for (const auto& member : list_team_members(tx, course_id, std::nullopt))
        out["members"].push_back(
            {{"user_id", base::to_string(member.user_id)}, {"name", member.name}, {"email", member.email},
                {"permissions", permission_names(member.permissions)}, {"has_joined", member.has_joined}});
    for (const auto& i : list_pending_team_invitations(tx, course_id))
        out["invitations"].push_back(team_invitation_json(i));
    return out;
}

std::set<right> parse_body_permissions(api_call& call)
{
    body_reader body(call.request);
    const auto names = body.optional_texts("permissions");
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();
    return parse_permissions(names.value_or(std::vector<std::string>()));
}

// Both removals are idempotent, and respond with the team as it is afterwards.
async::task<http::response> run_team_removal(gateway& app, api_call& call,
    bool (*remove_from_team)(db::transaction&, const actor&, std::int64_t, const base::uuid&))
{
    const auto course_id = path_id(call.request, "course_id");
    const auto id = path_uuid(call.request, "id");
    body_reader body(call.request);
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        remove_from_team(tx, call.by, course_id, id);
        return json_response(200, team_json(tx, course_id));
    });
}

} // namespace

async::task<http::response> team_route(gateway& app, api_call& call)
{
    const auto course_id = path_id(call.request, "course_id");
    query_reader(call.request).reject_unread_fields();
    const auto out = co_await app.db.snapshot([&](db::transaction& tx) { return team_json(tx, course_id); });
    co_return http::response::json(200, out);
}

async::task<http::response> team_invite_route(gateway& app, api_call& call)
{
    const auto course_id = path_id(call.request, "course_id");
    const auto rights = parse_body_permissions(call);
    const auto token = generate_token();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        auto out = team_invitation_json(
            invite_to_team(tx, call.by, call.user_id, course_id, rights, base::sha256(token)));
        out["link"] = app.urls.site + team_invitation_path(token);
        return json_response(201, out);
    });
}

async::task<http::response> revoke_team_invitation_route(gateway& app, api_call& call)
{
    return run_team_removal(app, call, revoke_team_invitation);
}

async::task<http::response> put_member_route(gateway& app, api_call& call)
{
    const auto course_id = path_id(call.request, "course_id");
    const auto id = path_uuid(call.request, "id");
    const auto rights = parse_body_permissions(call);
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        set_member_permissions(tx, call.by, std::nullopt, course_id, id, rights, non_member_policy::add);
        return json_response(200, team_json(tx, course_id));
    });
}

async::task<http::response> remove_member_route(gateway& app, api_call& call)
{
    return run_team_removal(app, call, remove_team_member);
}

} // namespace coursegate::web_gateway
