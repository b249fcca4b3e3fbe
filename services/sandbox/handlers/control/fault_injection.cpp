// Control API: fault injection for the simulated services.
#include "domain/string_helpers.hpp"
#include "handlers/control/request_helpers.hpp"
#include "handlers/control/routes.hpp"

#include <limits>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

json fault_json(const fault_rule& rule)
{
    json out{{"id", rule.id}, {"target", base::name_of(rule.target)}, {"kind", base::name_of(rule.kind)},
        {"share", rule.share}, {"left", rule.count ? json(*rule.count) : json(nullptr)}, {"path", rule.path},
        {"hits", rule.hits}};
    if (!rule.body_has.empty())
        out["body_has"] = rule.body_has;
    if (rule.millis)
        out["millis"] = *rule.millis;
    if (rule.effect)
        out["effect"] = *rule.effect;
    return out;
}

http::response list_faults(world& state, const http::request&)
{
    auto out = json::array();
    for (const auto& f : state.faults.rules())
        out.push_back(fault_json(f));
    return control_response(json{{"faults", out}});
}

http::response add_fault(world& state, const http::request& request)
{
    fields body(request.body);
    fault_rule rule;
    rule.target = body.required_choice<target>("target");
    rule.kind = body.required_choice<fault_kind>("kind");
    const auto share = body.number("share", 0, 1);
    rule.count = body.integer("count", 1, 1'000'000'000);
    if (!share && !rule.count)
        throw bad_field("share", "share or count is required");
    rule.share = share.value_or(1.0);
    rule.path = body.text("path").value_or("");
    rule.body_has = body.text("body_has").value_or("");
    if (const auto millis = body.integer("millis", 0, 3'600'000))
        rule.millis = static_cast<int>(*millis);
    rule.retry_after = static_cast<int>(body.integer("retry_after", 0, 3600).value_or(1));
    rule.effect = body.flag("effect");
    rule.message = body.text("message");
    const auto seed = body.integer("seed", 0, any_id);
    body.reject_unknown();
    if (rule.kind == fault_kind::failed_200 && rule.target != target::boomstream)
        throw bad_field("kind", "failed_200 is Boomstream's");
    if (rule.kind == fault_kind::drop_late && rule.target != target::telegram)
        throw bad_field("kind", "drop_late applies only to Telegram");
    if (is_webhook_fault(rule.kind) && rule.target != target::yookassa && rule.target != target::crypto_pay &&
        rule.target != target::stripe)
        throw bad_field("kind", "only YooKassa, Stripe and Crypto Pay send payment webhooks");
    if (seed)
        state.faults.reseed(static_cast<std::uint64_t>(*seed));
    const auto id = state.faults.add(std::move(rule));
    return control_response(json{{"id", id}}, 201);
}

http::response clear_faults(world& state, const http::request&)
{
    auto removed = json::array();
    for (const auto& f : state.faults.clear())
        removed.push_back(fault_json(f));
    return control_response(json{{"faults", json::array()}, {"removed", removed}});
}

http::response remove_fault(world& state, const http::request& request)
{
    const auto id = to_integer(request.path_parameters.at("id"));
    if (!id || *id > std::numeric_limits<int>::max() || !state.faults.remove(static_cast<int>(*id)))
        throw not_found_error("id", "no such fault");
    return list_faults(state, request);
}

} // namespace

std::vector<http::route> fault_routes(world& state)
{
    static const std::vector<control_route> all{
        {"GET", "faults", list_faults},
        {"POST", "faults", add_fault},
        {"DELETE", "faults", clear_faults},
        {"DELETE", "faults/{id}", remove_fault},
    };
    return control_routes(state, all);
}

} // namespace coursegate::sandbox
