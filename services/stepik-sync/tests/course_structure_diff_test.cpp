#include "domain/course_structure_diff.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::stepik_sync;

namespace {

using ids = std::vector<std::int64_t>;

course_step make_step(std::int64_t id, int position, std::string block)
{
    course_step step;
    step.id = id;
    step.position = position;
    step.block = std::move(block);
    return step;
}

course_lesson make_lesson(
    std::int64_t id, std::int64_t module_id, int position, std::vector<course_step> steps)
{
    course_lesson lesson;
    lesson.id = id;
    lesson.module_id = module_id;
    lesson.position = position;
    lesson.title = "Lesson " + std::to_string(id);
    lesson.steps = std::move(steps);
    return lesson;
}

// Two modules; lesson 10 has a task, 11 is theory, 20 has two tasks.
structure_snapshot sample_structure()
{
    structure_snapshot snapshot;
    snapshot.structure.modules = {{1, 1, "One"}, {2, 2, "Two"}};
    snapshot.structure.lessons = {
        make_lesson(10, 1, 1, {make_step(100, 1, "text"), make_step(101, 2, "choice")}),
        make_lesson(11, 1, 2, {make_step(110, 1, "text"), make_step(111, 2, "video")}),
        make_lesson(20, 2, 1, {make_step(200, 1, "code"), make_step(201, 2, "sql")})};
    return snapshot;
}

// As it is stored in the database after `change` was written.
known_structure as_stored(const structure_change& change, const known_structure& before = {})
{
    known_structure out;
    out.modules = change.current.modules;
    std::set<std::int64_t> present_ids;
    for (const auto& lesson : change.current.lessons) {
        present_ids.insert(lesson.id);
        out.lessons.push_back({lesson.id, lesson.module_id, lesson.position, lesson.title,
            static_cast<int>(lesson.steps.size()), lesson.gradable_steps(), false});
        for (const auto& s : lesson.steps)
            out.steps.push_back({s.id, lesson.id, s.position, s.block, s.gradable, false});
    }
    for (auto lesson : before.lessons)
        if (!present_ids.contains(lesson.id)) {
            lesson.is_removed =
                std::find(change.removed.begin(), change.removed.end(), lesson.id) != change.removed.end() ||
                lesson.is_removed;
            out.lessons.push_back(lesson);
        }
    return out;
}

const course_lesson& find_lesson(const structure_change& change, std::int64_t id)
{
    for (const auto& l : change.current.lessons)
        if (l.id == id)
            return l;
    throw std::out_of_range("no such lesson");
}

} // namespace

TEST_CASE("theory is text and video, everything else is a task")
{
    CHECK(is_theory("text"));
    CHECK(is_theory("video"));
    for (const char* block :
        {"choice", "number", "string", "code", "sql", "free-answer", "admin", "something-new", ""})
        CHECK_FALSE(is_theory(block));
}

TEST_CASE("the first sync adds every lesson and names those that nobody can pass")
{
    const auto change = diff_structure({}, sample_structure(), {});
    CHECK(change.differs);
    CHECK(change.added == ids{10, 11, 20});
    CHECK(change.moved.empty());
    CHECK(change.removed.empty());
    CHECK(change.lessons_without_tasks == ids{11});
    CHECK(change.steps == 6);
    CHECK(find_lesson(change, 10).gradable_steps() == 1);
    CHECK(find_lesson(change, 20).gradable_steps() == 2);
}

TEST_CASE("the same sync again differs in nothing")
{
    const auto known = as_stored(diff_structure({}, sample_structure(), {}));
    const auto change = diff_structure(known, sample_structure(), {});
    CHECK_FALSE(change.differs);
    CHECK(change.added.empty());
    CHECK(change.moved.empty());
    CHECK(change.removed.empty());
}

TEST_CASE("lessons that move, vanish and come back")
{
    const auto known = as_stored(diff_structure({}, sample_structure(), {}));

    SECTION("into another module")
    {
        auto snapshot = sample_structure();
        snapshot.structure.lessons[0].module_id = 2;
        snapshot.structure.lessons[0].position = 2;
        const auto c = diff_structure(known, snapshot, {});
        CHECK(c.differs);
        CHECK(c.moved == ids{10});
    }
    SECTION("with their module")
    {
        auto snapshot = sample_structure();
        snapshot.structure.modules[0].position = 2;
        snapshot.structure.modules[1].position = 1;
        CHECK(diff_structure(known, snapshot, {}).moved == ids{10, 11, 20});
    }
    SECTION("out of the course, and back")
    {
        auto snapshot = sample_structure();
        snapshot.structure.lessons.erase(snapshot.structure.lessons.begin());
        const auto gone = diff_structure(known, snapshot, {});
        CHECK(gone.removed == ids{10});
        CHECK(gone.vanished_steps.empty()); // its steps stay with it
        const auto later = as_stored(gone, known);
        CHECK_FALSE(diff_structure(later, snapshot, {}).differs); // reported once
        CHECK(diff_structure(later, sample_structure(), {}).added == ids{10});
    }
    SECTION("with their whole module")
    {
        auto snapshot = sample_structure();
        snapshot.structure.modules.pop_back();
        snapshot.structure.lessons.pop_back();
        const auto c = diff_structure(known, snapshot, {});
        CHECK(c.vanished_modules == ids{2});
        CHECK(c.removed == ids{20});
    }
}

TEST_CASE("objects that Stepik did not return are not treated as deleted")
{
    const auto known = as_stored(diff_structure({}, sample_structure(), {}));

    SECTION("a module that could not be read keeps its lessons")
    {
        auto snapshot = sample_structure();
        snapshot.structure.modules.pop_back();
        snapshot.structure.lessons.pop_back();
        snapshot.skipped_modules = {2};
        const auto change = diff_structure(known, snapshot, {});
        CHECK(change.removed.empty());
        CHECK(change.vanished_modules.empty());
        CHECK_FALSE(change.differs);
    }
    SECTION("a unit that could not be read: no lesson is called vanished")
    {
        auto snapshot = sample_structure();
        snapshot.structure.lessons.erase(snapshot.structure.lessons.begin());
        snapshot.units_incomplete = true;
        CHECK(diff_structure(known, snapshot, {}).removed.empty());
    }
    SECTION("a lesson whose steps are hidden keeps the ones it had")
    {
        auto snapshot = sample_structure();
        snapshot.structure.lessons[0].steps.clear();
        snapshot.structure.lessons[0].title.clear();
        snapshot.structure.lessons[0].opaque = true;
        const auto change = diff_structure(known, snapshot, {});
        CHECK(find_lesson(change, 10).gradable_steps() == 1);
        CHECK(find_lesson(change, 10).title == "Lesson 10");
        CHECK(change.vanished_steps.empty());
        CHECK(change.lessons_without_tasks == ids{11});
    }
    SECTION("a hidden lesson that was never seen is not one without tasks")
    {
        auto snapshot = sample_structure();
        snapshot.structure.lessons.push_back(make_lesson(30, 2, 2, {}));
        snapshot.structure.lessons.back().opaque = true;
        const auto c = diff_structure(known, snapshot, {});
        CHECK(find_lesson(c, 30).gradable_steps() == 1);
        CHECK(c.lessons_without_tasks == ids{11});
    }
    SECTION("a single step that could not be read stays what it was, and a new one is taken for a task")
    {
        auto snapshot = sample_structure();
        snapshot.structure.lessons[1].steps[0].block.clear();
        CHECK(diff_structure(known, snapshot, {}).lessons_without_tasks == ids{11});
        snapshot.structure.lessons[1].steps.push_back(make_step(112, 3, ""));
        CHECK(diff_structure(known, snapshot, {}).lessons_without_tasks.empty());
    }
}

TEST_CASE("steps inserted and removed are noticed, and the lesson stays")
{
    const auto known = as_stored(diff_structure({}, sample_structure(), {}));
    auto snapshot = sample_structure();
    snapshot.structure.lessons[0].steps.insert(
        snapshot.structure.lessons[0].steps.begin(), make_step(102, 1, "number"));
    snapshot.structure.lessons[0].steps[1].position = 2;
    snapshot.structure.lessons[0].steps[2].position = 3;
    snapshot.structure.lessons[2].steps.pop_back();
    const auto change = diff_structure(known, snapshot, {});
    CHECK(change.differs);
    CHECK(change.moved.empty());
    CHECK(change.removed.empty());
    CHECK(change.vanished_steps == ids{201});
    CHECK(find_lesson(change, 10).gradable_steps() == 2);
}

TEST_CASE("a step that grades list is a task whatever its block is called")
{
    const auto c = diff_structure({}, sample_structure(), {111});
    CHECK(find_lesson(c, 11).gradable_steps() == 1);
    CHECK(c.lessons_without_tasks.empty());
}

TEST_CASE("a lesson that is really empty can't be passed by anybody")
{
    auto r = sample_structure();
    r.structure.lessons.push_back(make_lesson(30, 2, 2, {}));
    CHECK(diff_structure({}, r, {}).lessons_without_tasks == ids{11, 30});
}
