#include "coursegate/courses/syllabus.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::courses {

BOOST_DESCRIBE_STRUCT(media_part, (),
    (lesson_id, part, boom_media, subscription_code, title, seconds, was_ready, previous_videos,
        former_lesson_ids))
BOOST_DESCRIBE_STRUCT(video_move, (), (from_lesson_id, to_lesson_id, moved_at))
BOOST_DESCRIBE_STRUCT(access_rule, (), (scope, scope_id, days))

namespace {

constexpr db::statement select_structure{"learning.select_structure", R"(
    select module_id, module_position, module_title, lesson_id, lesson_position, lesson_title, gradable_steps,
      is_removed, begins_at, closes_at,
      (select not_before from catalog.v_unlock_dates d
        where (d.course_id, d.scope, d.scope_id) = ($1, 'lesson', s.lesson_id)) as own_date,
      (select not_before from catalog.v_unlock_dates d
        where (d.course_id, d.scope, d.scope_id) = ($1, 'module', s.module_id)) as module_date,
      lesson_id in (select f.lesson_id from catalog.v_free_lesson_ids f where f.course_id = $1) as is_free
    from learning.v_structure s where course_id = $1
    order by module_position, module_id, lesson_position, lesson_id)"};

constexpr db::statement select_media{"catalog.select_media", R"(
    select m.lesson_id, m.part, m.boom_media, m.subscription_code, m.title, v.seconds, v.poster_id,
      coalesce(s.status, '') as status, coalesce(s.was_ready, false) as was_ready, m.previous_videos, m.former_lesson_ids
    from catalog.v_lesson_media m left join access.v_media v using (course_id, boom_media)
    left join access.v_video_statuses s using (course_id, boom_media)
    where m.course_id = $1 order by m.lesson_id, m.part)"};

constexpr db::statement select_moves{"catalog.select_moves",
    "select from_lesson_id, to_lesson_id, moved_at from catalog.v_video_moves where course_id = $1"};

constexpr db::statement select_rules{"catalog.select_rules",
    "select scope, scope_id, rule, days from catalog.v_access_rules where course_id = $1 "
    "order by scope, scope_id"};

constexpr db::statement select_steps{"student.select_steps", R"(
    select lesson_id, step_id, position, gradable, coalesce(is_reviewed, false) as is_reviewed,
      coalesce(max_submissions, 0) as max_submissions, coalesce(is_enabled, true) as is_enabled
    from learning.v_steps where course_id = $1 order by position)"};

constexpr db::statement select_cover{
    "learning.select_cover", "select cover_id from learning.v_covers where course_id = $1"};

constexpr db::statement select_version{"student.select_version", R"(
    select concat_ws(' ', c.media_version, h.structure_synced_at,
        (select version from access.v_media_versions seen where seen.course_id = c.course_id)) as version
    from catalog.v_course_titles c left join learning.v_course_health h on h.course_id = c.course_id
    where c.course_id = $1)"};

std::string first_poster_as_cover(const syllabus& course)
{
    for (const auto& entry : course.lessons)
        for (const auto& part : entry.media)
            if (!entry.lesson.is_removed && !part.poster.empty())
                return "/covers" + part.poster.substr(part.poster.rfind('/'));
    return {};
}

} // namespace

std::vector<lesson> load_course_lessons(db::transaction& tx, std::int64_t course_id)
{
    std::vector<lesson> out;
    for (const auto& row : tx.exec(select_structure, course_id)) {
        lesson lesson;
        lesson.id = db::get<std::int64_t>(row, "lesson_id");
        lesson.title = db::get_optional<std::string>(row, "lesson_title").value_or("");
        lesson.position = db::get<int>(row, "lesson_position");
        lesson.module_id = db::get<std::int64_t>(row, "module_id");
        lesson.module_title = db::get_optional<std::string>(row, "module_title").value_or("");
        lesson.module_position = db::get<int>(row, "module_position");
        lesson.gradable_steps = db::get<int>(row, "gradable_steps");
        lesson.is_removed = db::get<bool>(row, "is_removed");
        lesson.begins_at = db::get_optional<base::time_point>(row, "begins_at");
        lesson.closes_at = db::get_optional<base::time_point>(row, "closes_at");
        lesson.own_date = db::get_optional<base::time_point>(row, "own_date");
        lesson.module_date = db::get_optional<base::time_point>(row, "module_date");
        lesson.is_free = db::get<bool>(row, "is_free");
        out.push_back(std::move(lesson));
    }
    return out;
}

std::vector<media_part> load_course_media(db::transaction& tx, std::int64_t course_id)
{
    std::vector<media_part> out;
    for (const auto& row : tx.exec(select_media, course_id)) {
        auto part = db::read<media_part>(row);
        part.status = parse_video_status(db::get<std::string>(row, "status"));
        if (const auto poster = db::get_optional<std::string>(row, "poster_id"))
            part.poster = "/posters/" + *poster;
        out.push_back(std::move(part));
    }
    return out;
}

std::vector<video_move> load_video_moves(db::transaction& tx, std::int64_t course_id)
{
    return db::read_all<video_move>(tx.exec(select_moves, course_id));
}

std::vector<access_rule> load_access_rules(db::transaction& tx, std::int64_t course_id)
{
    std::vector<access_rule> out;
    for (const auto& row : tx.exec(select_rules, course_id)) {
        if (!base::find_enum<rule_scope>(db::get<std::string>(row, "scope")))
            continue; // a scope of a later version governs no lesson here
        const auto name = db::get<std::string>(row, "rule");
        const auto rule = parse_rule_kind(name);
        if (!rule)
            throw std::runtime_error("unknown access rule: " + name);
        out.push_back(db::read<access_rule>(row));
        out.back().rule = *rule;
    }
    return out;
}

std::shared_ptr<const syllabus> syllabus_cache::find(std::int64_t course_id, const std::string& version) const
{
    const std::lock_guard lock(mutex_);
    const auto found = all_.find(course_id);
    return found != all_.end() && found->second.version == version ? found->second.cached_syllabus : nullptr;
}

void syllabus_cache::put(
    std::int64_t course_id, const std::string& version, std::shared_ptr<const syllabus> contents)
{
    const std::lock_guard lock(mutex_);
    all_[course_id] = {version, std::move(contents)};
}

std::shared_ptr<const syllabus> read_syllabus(
    db::transaction& tx, const course& course, const std::string& version)
{
    const auto out = std::make_shared<syllabus>();
    const auto rules = load_access_rules(tx, course.id);
    const auto structure = load_course_lessons(tx, course.id);
    const auto media = load_course_media(tx, course.id);
    out->moves = load_video_moves(tx, course.id);
    out->terms = unlock_conditions_of(structure, rules, media);
    for (const auto& l : structure) {
        out->index_by_lesson.emplace(l.id, out->lessons.size());
        out->lessons.push_back({l, rule_for(l, rules)});
    }
    for (const auto& part : media)
        if (const auto location = out->index_by_lesson.find(part.lesson_id);
            location != out->index_by_lesson.end())
            out->lessons[location->second].media.push_back(part);
    std::vector<std::size_t> with_hidden_tasks;
    for (const auto& row : tx.exec(select_steps, course.id)) {
        const auto location = out->index_by_lesson.find(db::get<std::int64_t>(row, "lesson_id"));
        if (location == out->index_by_lesson.end())
            continue;
        if (!db::get<bool>(row, "is_enabled")) {
            if (db::get<bool>(row, "gradable"))
                with_hidden_tasks.push_back(location->second);
            continue;
        }
        const trail_progress::missing_step task{.step_id = db::get<std::int64_t>(row, "step_id"),
            .position = db::get<int>(row, "position"),
            .is_reviewed = db::get<bool>(row, "is_reviewed"),
            .max_submissions = db::get<int>(row, "max_submissions")};
        out->steps.emplace(task.step_id, syllabus::step{location->second, task});
        auto& first = out->lessons[location->second].first_task;
        if (db::get<bool>(row, "gradable") && (!first || (first->is_reviewed && !task.is_reviewed)))
            first = task; // as next_task_of() would choose
    }
    // A student who sees none of a lesson's tasks must not be told to solve them. Its rule stays the same.
    for (const auto index : with_hidden_tasks)
        out->terms[index].has_tasks = out->lessons[index].first_task.has_value();
    const auto cover = tx.exec(select_cover, course.id);
    out->cover =
        cover.empty() ? first_poster_as_cover(*out) : "/covers/" + db::get<std::string>(cover[0], "cover_id");
    const auto current = tx.exec(select_version, course.id);
    if (!current.empty() && db::get<std::string>(current[0], "version") == version)
        tx.shared_instance<syllabus_cache>().put(course.id, version, out);
    return out;
}

std::shared_ptr<const syllabus> load_syllabus(db::transaction& tx, std::int64_t course_id)
{
    const auto rows = tx.exec(select_version, course_id);
    return load_syllabus(tx, course_id, rows.empty() ? "" : db::get<std::string>(rows[0], "version"));
}

std::shared_ptr<const syllabus> load_syllabus(
    db::transaction& tx, std::int64_t course_id, const std::string& version)
{
    if (auto cached = tx.shared_instance<syllabus_cache>().find(course_id, version))
        return cached;
    course wanted;
    wanted.id = course_id;
    return read_syllabus(tx, wanted, version);
}

} // namespace coursegate::courses
