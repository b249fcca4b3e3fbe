#include "domain/catalog/rule_validation.hpp"

#include "domain/errors.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/validation.hpp"

namespace coursegate::web_gateway {

rule_scope validate_rule_scope(const std::string& name)
{
    return site::validate_choice<rule_scope>(name, "scope");
}

std::int64_t validate_scope_id(std::int64_t course_id, rule_scope scope, std::optional<std::int64_t> scope_id)
{
    if (scope == rule_scope::course) {
        if (scope_id && *scope_id != course_id)
            throw invalid("scope_id", "With the scope \"course\", this must be the course ID or be omitted.");
        return course_id;
    }
    if (!scope_id)
        throw request_error(error_kind::invalid, slug::missing_field,
            "The ID of the " + std::string(base::name_of(scope)) + " is required.", "scope_id");
    return validate_id(*scope_id, "scope_id");
}

courses::rule_kind validate_rule_kind(const std::string& name)
{
    std::vector<std::string_view> names;
    for (const auto rule : courses::rule_kinds)
        names.push_back(to_string(rule));
    return *courses::parse_rule_kind(site::validate_one_of(name, "rule", names));
}

access_rule validate_rule(std::int64_t course_id, rule_scope scope, std::optional<std::int64_t> scope_id,
    const std::string& rule, std::optional<std::int64_t> days)
{
    access_rule out;
    out.scope = scope;
    out.scope_id = validate_scope_id(course_id, scope, scope_id);
    out.rule = validate_rule_kind(rule);
    if (properties_of(out.rule).needs_days) {
        if (!days)
            throw request_error(error_kind::invalid, slug::missing_field,
                "The rule " + rule + " requires a number of days.", "days");
        out.days = static_cast<int>(validate_range(*days, "days", 0, 3650));
    }
    else if (days)
        throw invalid("days", "Only the rule after_days accepts days.");
    return out;
}

void reject_env_overrides(const course_settings& desired, const course_settings& from_env)
{
    const auto refuse = [](const char* field, const char* variable) {
        throw request_error(error_kind::conflict, slug::set_by_environment,
            std::string("This course is configured in the environment of web-gateway: change ") + variable +
                " there and restart it.",
            field);
    };
    if (desired.stepik_client_id && desired.stepik_client_id != from_env.stepik_client_id)
        refuse("stepik_client_id", "STEPIK_CLIENT_ID");
    if (desired.stepik_client_secret && desired.stepik_client_secret != from_env.stepik_client_secret)
        refuse("stepik_client_secret", "STEPIK_CLIENT_SECRET");
    // The author may set these two unless the environment gives them.
    if (desired.boomstream_api_key && from_env.boomstream_api_key &&
        desired.boomstream_api_key != from_env.boomstream_api_key)
        refuse("boomstream_api_key", "BOOMSTREAM_API_KEY");
    if (desired.default_subscription && from_env.default_subscription &&
        desired.default_subscription != from_env.default_subscription)
        refuse("default_subscription", "BOOMSTREAM_SUBSCRIPTION");
}

course_source credentials_source(
    const course_settings& desired, const std::optional<course_settings>& from_env)
{
    if (!from_env || from_env->id != desired.id)
        return course_source::admin;
    reject_env_overrides(desired, *from_env);
    return course_source::environment;
}

} // namespace coursegate::web_gateway
