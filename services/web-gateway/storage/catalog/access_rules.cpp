#include "storage/catalog/access_rules.hpp"

#include "domain/errors.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/media.hpp"

#include "coursegate/courses/syllabus.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/events/access_rule_changed.hpp"
#include "coursegate/outbox/outbox.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// set_at stays if only `days` changes. An author who later replaces the rule can lock what it has unlocked since
// set_at, and that must cover the rule's whole life.
constexpr db::statement upsert_rule{"catalog.upsert_rule", R"(
    insert into catalog.access_rules (course_id, scope, scope_id, rule, days) values ($1, $2, $3, $4, $5)
    on conflict (course_id, scope, scope_id) do update set rule = excluded.rule, days = excluded.days,
      set_at = case when access_rules.rule = excluded.rule then access_rules.set_at else now() end)"};

constexpr db::statement delete_rule{"catalog.delete_rule",
    "delete from catalog.access_rules where course_id = $1 and scope = $2 and scope_id = $3"};

nlohmann::json audit_snapshot(const access_rule& rule)
{
    nlohmann::json out{
        {"scope", base::name_of(rule.scope)}, {"scope_id", rule.scope_id}, {"rule", to_string(rule.rule)}};
    if (rule.days)
        out["days"] = *rule.days;
    return out;
}

void publish_rule_changed(
    db::transaction& tx, const actor& by, const course& course, rule_scope scope, std::int64_t id)
{
    events::access_rule_changed changed;
    changed.course_id = course.id;
    changed.scope = scope;
    changed.scope_id = id;
    outbox::add(tx, service_name, changed, cause_of(by));
}

std::string rule_audit_target(const course& course, rule_scope scope, std::int64_t scope_id)
{
    const auto out = "course/" + std::to_string(course.id) + "/rule";
    return scope == rule_scope::course
               ? out
               : out + "/" + std::string(base::name_of(scope)) + "/" + std::to_string(scope_id);
}

} // namespace

void put_rule(db::transaction& tx, const actor& by, const course& course, const access_rule& rule)
{
    lock_course(tx, course.id);
    if (rule.scope != rule_scope::course) {
        const auto media = load_media_catalog(tx, course);
        require_structure(tx, media, course, "course_id");
        const bool is_module = rule.scope == rule_scope::module;
        const bool exists =
            std::any_of(media.structure.begin(), media.structure.end(), [&](const lesson& lesson) {
                return !lesson.is_removed && (is_module ? lesson.module_id : lesson.id) == rule.scope_id;
            });
        if (!exists)
            throw request_error(error_kind::not_found,
                is_module ? slug::module_not_found : slug::lesson_not_found,
                "The course has no " + std::string(base::name_of(rule.scope)) + " " +
                    std::to_string(rule.scope_id) + ".",
                "scope_id");
    }
    const auto rules = load_access_rules(tx, course.id);
    const auto before = std::find_if(rules.begin(), rules.end(),
        [&](const access_rule& r) { return r.scope == rule.scope && r.scope_id == rule.scope_id; });
    if (before != rules.end() && *before == rule)
        return;
    tx.exec(upsert_rule, course.id, rule.scope, rule.scope_id, std::string(to_string(rule.rule)), rule.days);
    write_audit(tx, by, "rule.set", rule_audit_target(course, rule.scope, rule.scope_id),
        before == rules.end() ? nlohmann::json() : audit_snapshot(*before), audit_snapshot(rule));
    publish_rule_changed(tx, by, course, rule.scope, rule.scope_id);
}

void remove_rule(
    db::transaction& tx, const actor& by, const course& course, rule_scope scope, std::int64_t scope_id)
{
    lock_course(tx, course.id);
    const auto rules = load_access_rules(tx, course.id);
    const auto before = std::find_if(rules.begin(), rules.end(),
        [&](const access_rule& rule) { return rule.scope == scope && rule.scope_id == scope_id; });
    if (before == rules.end())
        throw request_error(error_kind::not_found, slug::rule_not_found, "No rule is set for this scope.",
            scope == rule_scope::course ? "scope" : "scope_id");
    tx.exec(delete_rule, course.id, scope, scope_id);
    write_audit(
        tx, by, "rule.remove", rule_audit_target(course, scope, scope_id), audit_snapshot(*before), nullptr);
    publish_rule_changed(tx, by, course, scope, scope_id);
}

} // namespace coursegate::web_gateway
