#include "coursegate/courses/course.hpp"

#include <algorithm>
#include <string_view>

namespace coursegate::courses {

governing_rule rule_for(const lesson& l, const std::vector<access_rule>& rules)
{
    const auto set_on = [&](std::string_view scope, auto fits) {
        return std::find_if(rules.begin(), rules.end(),
            [&](const access_rule& r) { return r.scope == scope && fits(r.scope_id); });
    };
    auto found = set_on("lesson", [&](std::int64_t id) { return id == l.id; });
    if (found == rules.end())
        found = set_on("module", [&](std::int64_t id) { return id == l.module_id; });
    if (found == rules.end())
        found = set_on("course", [](std::int64_t) { return true; });

    governing_rule out;
    // on_pass for a course or module means "each when it is passed", which can't be meant for a lesson without tasks.
    // Set on the lesson itself, it applies.
    const bool set_on_lesson = found != rules.end() && found->scope == "lesson";
    const bool by_default = found == rules.end() ||
                            (found->rule == rule_kind::on_pass && l.gradable_steps == 0 && !set_on_lesson);
    if (by_default) {
        out.rule = l.gradable_steps == 0 ? rule_kind::with_previous : rule_kind::on_pass;
        out.scope = "default";
        return out;
    }
    out.rule = found->rule;
    out.scope = found->scope;
    out.scope_id = found->scope_id;
    out.days = found->days;
    return out;
}

} // namespace coursegate::courses
