#include "domain/catalog/rule_validation.hpp"
#include "domain/errors.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;

namespace {

template <class F>
std::string error_from(F action)
{
    try {
        action();
    }
    catch (const request_error& error) {
        return error.slug() + " " + error.field();
    }
    return "(accepted)";
}

access_rule make_rule(rule_scope scope, std::int64_t id, courses::rule_kind rule)
{
    access_rule out;
    out.scope = scope;
    out.scope_id = id;
    out.rule = rule;
    return out;
}

} // namespace

TEST_CASE("a rule names its scope, and the course's own id may be left out")
{
    CHECK(validate_rule(5, rule_scope::course, {}, "always", {}).scope_id == 5);
    CHECK(validate_rule(5, rule_scope::course, 5, "always", {}).scope_id == 5);
    CHECK(validate_rule(5, rule_scope::lesson, 7, "after_days", 0).days == 0);
}

TEST_CASE("a rule that makes no sense is rejected with the field's name")
{
    CHECK(error_from([] { validate_rule(5, rule_scope::course, 6, "always", {}); }) ==
          "invalid_value scope_id");
    CHECK(error_from([] { validate_rule_scope("step"); }) == "invalid_value scope");
    CHECK(error_from([] { validate_rule(5, rule_scope::lesson, {}, "always", {}); }) ==
          "missing_field scope_id");
    CHECK(error_from([] { validate_rule(5, rule_scope::lesson, 0, "always", {}); }) ==
          "invalid_value scope_id");
    CHECK(
        error_from([] { validate_rule(5, rule_scope::lesson, 6, "sometimes", {}); }) == "invalid_value rule");
    CHECK(error_from([] { validate_rule(5, rule_scope::lesson, 6, "after_days", {}); }) ==
          "missing_field days");
    CHECK(error_from([] { validate_rule(5, rule_scope::lesson, 6, "after_days", -1); }) ==
          "invalid_value days");
    CHECK(error_from([] { validate_rule(5, rule_scope::lesson, 6, "on_pass", 3); }) == "invalid_value days");
}

TEST_CASE("the narrowest rule governs a lesson")
{
    lesson test_lesson;
    test_lesson.id = 7;
    test_lesson.module_id = 70;
    test_lesson.gradable_steps = 3;
    std::vector<access_rule> rules;
    CHECK(rule_for(test_lesson, rules).rule == courses::rule_kind::on_pass);
    CHECK_FALSE(rule_for(test_lesson, rules).scope.has_value());
    rules.push_back(make_rule(rule_scope::course, 5, courses::rule_kind::always));
    CHECK(rule_for(test_lesson, rules).rule == courses::rule_kind::always);
    rules.push_back(make_rule(rule_scope::module, 71, courses::rule_kind::manual));
    CHECK(rule_for(test_lesson, rules).scope == rule_scope::course);
    rules.push_back(make_rule(rule_scope::module, 70, courses::rule_kind::on_enrollment));
    CHECK(rule_for(test_lesson, rules).rule == courses::rule_kind::on_enrollment);
    rules.push_back(make_rule(rule_scope::lesson, 7, courses::rule_kind::manual));
    CHECK(rule_for(test_lesson, rules).rule == courses::rule_kind::manual);
    CHECK(rule_for(test_lesson, rules).scope_id == 7);
}

TEST_CASE("a lesson nobody can pass opens with the one before it unless an author said otherwise")
{
    lesson test_lesson;
    test_lesson.id = 7;
    CHECK(rule_for(test_lesson, {}).rule == courses::rule_kind::with_previous);
    CHECK(rule_for(test_lesson, {make_rule(rule_scope::lesson, 7, courses::rule_kind::manual)}).rule ==
          courses::rule_kind::manual);
    CHECK(rule_for(test_lesson, {make_rule(rule_scope::course, 5, courses::rule_kind::on_pass)}).rule ==
          courses::rule_kind::with_previous);
    CHECK(rule_for(test_lesson, {make_rule(rule_scope::course, 5, courses::rule_kind::always)}).rule ==
          courses::rule_kind::always);
    CHECK(rule_for(test_lesson, {make_rule(rule_scope::lesson, 7, courses::rule_kind::on_pass)}).rule ==
          courses::rule_kind::on_pass);
}

TEST_CASE("an author cannot change settings from the environment, but can change the rest")
{
    course_settings settings;
    settings.id = 5;
    settings.stepik_client_id = "id";
    settings.stepik_client_secret = base::secret("secret");
    course_settings desired;
    desired.id = 5;
    CHECK(error_from([&] { reject_env_overrides(desired, settings); }) == "(accepted)");
    desired.stepik_client_id = "id";
    desired.stepik_client_secret = base::secret("secret");
    desired.boomstream_api_key = std::optional(base::secret("mine"));
    desired.default_subscription = std::optional<std::string>("MINE");
    CHECK(error_from([&] { reject_env_overrides(desired, settings); }) == "(accepted)");

    settings.boomstream_api_key = std::optional(base::secret("theirs"));
    CHECK(error_from([&] { reject_env_overrides(desired, settings); }) ==
          "set_by_environment boomstream_api_key");
    desired.boomstream_api_key.reset();
    settings.default_subscription = std::optional<std::string>("THEIRS");
    CHECK(error_from([&] { reject_env_overrides(desired, settings); }) ==
          "set_by_environment default_subscription");
    desired.stepik_client_secret = base::secret("other");
    CHECK(error_from([&] { reject_env_overrides(desired, settings); }) ==
          "set_by_environment stepik_client_secret");
    desired.stepik_client_id = "other";
    CHECK(error_from([&] { reject_env_overrides(desired, settings); }) ==
          "set_by_environment stepik_client_id");
}
