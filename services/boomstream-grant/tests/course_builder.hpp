// A course as Stepik and its author describe it, for tests that change it as they go.
#pragma once

#include "domain/facts/student.hpp"

#include <string>
#include <utility>
#include <vector>

namespace coursegate::boomstream_grant {

struct authored_course : course_settings
{
    std::vector<courses::lesson> lessons;
    std::vector<courses::access_rule> rules;

    explicit authored_course(std::int64_t course_id)
    {
        id = course_id;
        state = courses::course_state::connected;
    }

    void add_lesson(std::int64_t lesson_id, std::int64_t module_id, int tasks)
    {
        courses::lesson lesson;
        lesson.id = lesson_id;
        lesson.module_id = module_id;
        lesson.gradable_steps = tasks;
        lessons.push_back(std::move(lesson));
    }

    void add_part(
        std::int64_t lesson_id, std::string boom_media, std::optional<std::string> subscription = {})
    {
        auto& parts = media[lesson_id];
        courses::media_part part;
        part.lesson_id = lesson_id;
        part.part = static_cast<int>(parts.size()) + 1;
        part.boom_media = std::move(boom_media);
        part.subscription_code = std::move(subscription);
        parts.push_back(std::move(part));
    }

    void add_rule(courses::rule_scope scope, std::int64_t scope_id, courses::rule_kind rule,
        std::optional<int> days = {})
    {
        courses::access_rule added;
        added.scope = scope;
        added.scope_id = scope_id;
        added.rule = rule;
        added.days = days;
        rules.push_back(std::move(added));
    }

    // As a worker reads it.
    std::shared_ptr<const course_settings> settings() const
    {
        course_settings out = *this;
        std::vector<courses::media_part> all;
        for (const auto& [lesson_id, parts] : media)
            all.insert(all.end(), parts.begin(), parts.end());
        out.conditions = unlock_conditions_of(lessons, rules, all);
        return std::make_shared<course_settings>(out);
    }
};

} // namespace coursegate::boomstream_grant
