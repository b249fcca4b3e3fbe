#include "handlers/middleware/daemon_caller.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// Compares with all tokens, in constant time. An installation may have given one token to several daemons.
std::vector<std::string> daemons_with_token(const gateway& app, const std::string& bearer)
{
    std::vector<std::string> out;
    for (const auto& entry : app.daemons)
        if (base::equal_in_constant_time(bearer, entry.token.expose()))
            out.push_back(entry.daemon);
    return out;
}

// Whether the server has routed `request` by this pattern. Checking the path alone would take a route
// "/v1/users/export" for "/v1/users/{id}", so the pattern is filled with the parameters that the server found.
bool matches_route_pattern(const http::request& request, std::string_view pattern)
{
    std::string path;
    std::size_t parameters = 0;
    for (auto open = pattern.find('{'); open != pattern.npos; open = pattern.find('{')) {
        const auto close = pattern.find('}', open);
        const auto value =
            request.path_parameters.find(std::string(pattern.substr(open + 1, close - open - 1)));
        if (value == request.path_parameters.end())
            return false;
        path.append(pattern.substr(0, open)).append(value->second);
        pattern.remove_prefix(close + 1);
        ++parameters;
    }
    return parameters == request.path_parameters.size() && path.append(pattern) == request.path;
}

struct declared_call
{
    const slices::slice* by = nullptr;
    slices::acting_as as = slices::acting_as::itself;
};

std::optional<declared_call> find_declared_call(
    const std::vector<std::string>& daemons, const http::request& request)
{
    for (const auto& slice : slices::enabled_slices()) {
        if (std::find(daemons.begin(), daemons.end(), slice.service) == daemons.end())
            continue;
        for (const auto& c : slice.calls)
            if (c.method == request.method && matches_route_pattern(request, c.path))
                return declared_call{&slice, c.as};
    }
    return std::nullopt;
}

bool may_act_for_user(const gateway& app, const slices::slice& daemon, const authenticated_user& person)
{
    switch (daemon.acts_for) {
    case slices::represented::telegram_users:
        return person.has_telegram;
    case slices::represented::canary:
        return !app.canary_student.empty() &&
               base::to_lower(person.email) == base::to_lower(app.canary_student);
    case slices::represented::nobody:
        break;
    }
    return false;
}

request_error daemon_forbidden_error(std::string message)
{
    return request_error(error_kind::forbidden, slug::forbidden, std::move(message));
}

} // namespace

async::task<std::optional<key_caller>> find_daemon_caller(
    gateway& app, const http::request& request, const std::string& bearer)
{
    const auto daemons = daemons_with_token(app, bearer);
    if (daemons.empty())
        co_return std::nullopt;
    const auto declared = find_declared_call(daemons, request);
    if (!declared) {
        request.log.warning("service token used for a call that its slice.json does not declare",
            {{"daemon", daemons.front()}});
        throw daemon_forbidden_error("This call is not declared in the slice.json of the calling service.");
    }
    const auto actor = request.headers.get("X-Actor");
    key_caller out;
    out.daemon = declared->by->service;
    out.acts_as_itself = declared->as == slices::acting_as::itself;
    if (out.acts_as_itself == actor.has_value())
        throw daemon_forbidden_error(actor ? "This endpoint only accepts service requests without X-Actor."
                                           : "Service requests must identify a user in X-Actor.");
    if (!actor)
        co_return out;

    const auto id = base::parse_uuid(*actor);
    std::optional<authenticated_user> person;
    if (id.has_value()) {
        const auto slot = co_await app.user_limits.key_lookups.acquire(base::to_string(*id));
        person =
            co_await app.db.read_once([&](db::transaction& tx) { return find_authenticated_user(tx, *id); });
    }
    if (!person)
        throw request_error(
            error_kind::unauthorized, slug::unauthorized, "X-Actor must be the ID of an existing user.");
    if (!may_act_for_user(app, *declared->by, *person))
        throw daemon_forbidden_error("This service cannot act on behalf of this user.");
    if (declared->as == slices::acting_as::student)
        person->clear_permissions();
    out.owner.user = std::move(*person);
    co_return out;
}

} // namespace coursegate::web_gateway
