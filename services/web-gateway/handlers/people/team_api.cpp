#include "handlers/people/team_api.hpp"

#include "handlers/people/team_invitation_page.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "storage/catalog/catalog.hpp"
#include "storage/people/team_invitations.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/reading.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

nlohmann::json team_invitation_json(const team_invitation& i)
{
    nlohmann::json out{{"id", base::to_string(i.id)}, {"rights", names_of_rights(i.rights)},
        {"expires_at", base::to_iso8601(i.expires_at)}, {"accepted_by", nullptr}};
    if (i.accepted_by)
        out["accepted_by"] = i.accepted_by->name;
    return out;
}

nlohmann::json team_json(db::transaction& tx, std::int64_t course_id)
{
    course_named(tx, course_id, "course_id");
    nlohmann::json out{{"members", nlohmann::json::array()}, {"invitations", nlohmann::json::array()}};
    for (const auto& m : members_of(tx, course_id, std::nullopt))
        out["members"].push_back({{"user_id", base::to_string(m.user_id)}, {"name", m.name},
            {"email", m.email}, {"rights", names_of_rights(m.rights)}, {"has_joined", m.has_joined}});
    for (const auto& i : open_team_invitations(tx, course_id))
        out["invitations"].push_back(team_invitation_json(i));
    return out;
}

std::set<right> rights_in_body(call& c)
{
    body_reader body(c.request);
    const auto names = body.optional_texts("rights");
    c.by.why = body.optional_reason();
    body.finish();
    return checked_rights(names.value_or(std::vector<std::string>()));
}

// Both removals are idempotent, and answer with the team as it is afterwards.
async::task<http::response> take_from_team(
    gateway& g, call& c, bool (*take)(db::transaction&, const actor&, std::int64_t, const base::uuid&))
{
    const auto course_id = path_id(c.request, "course_id");
    const auto id = path_uuid(c.request, "id");
    body_reader body(c.request);
    c.by.why = body.optional_reason();
    body.finish();
    auto work = [&](db::transaction& tx) {
        take(tx, c.by, course_id, id);
        return json_response(200, team_json(tx, course_id));
    };
    co_return co_await write(g, c, work);
}

} // namespace

async::task<http::response> team_route(gateway& g, call& c)
{
    const auto course_id = path_id(c.request, "course_id");
    query_reader(c.request).finish();
    auto body = [&](db::transaction& tx) { return team_json(tx, course_id); };
    const auto out = co_await g.db.snapshot(body);
    co_return http::response::json(200, out);
}

async::task<http::response> team_invite_route(gateway& g, call& c)
{
    const auto course_id = path_id(c.request, "course_id");
    const auto rights = rights_in_body(c);
    const auto token = new_token();
    auto work = [&](db::transaction& tx) {
        auto out =
            team_invitation_json(invite_to_team(tx, c.by, c.user_id, course_id, rights, base::sha256(token)));
        out["link"] = g.addresses.site + path_of_team_invitation(token);
        return json_response(201, out);
    };
    co_return co_await write(g, c, work);
}

async::task<http::response> team_withdraw_route(gateway& g, call& c)
{
    return take_from_team(g, c, withdraw_team_invitation);
}

async::task<http::response> put_member_route(gateway& g, call& c)
{
    const auto course_id = path_id(c.request, "course_id");
    const auto id = path_uuid(c.request, "id");
    const auto rights = rights_in_body(c);
    auto work = [&](db::transaction& tx) {
        set_rights(tx, c.by, std::nullopt, course_id, id, rights, non_member::joins);
        return json_response(200, team_json(tx, course_id));
    };
    co_return co_await write(g, c, work);
}

async::task<http::response> remove_member_route(gateway& g, call& c)
{
    return take_from_team(g, c, remove_member);
}

} // namespace coursegate::web_gateway
