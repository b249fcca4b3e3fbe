// Current problems (faults), as the slices declare it. The site, the bot, coursegate-ctl and the metric all read
// faults here, so they agree. README.md tells how a slice declares a fault.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/slices/problem_kinds.hpp"
#include "coursegate/texts/phrase.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::faults {

// Whose faults are wanted. A fault is included when any of these roles reads it.
struct readers
{
    bool operators = false;
    bool support = false;
    std::optional<std::vector<std::int64_t>> authors_of{std::in_place}; // courses; nullopt: all courses
};
inline const readers everybody{/*operators=*/true, /*support=*/true, std::nullopt};

// The roles of a member of staff (site::staff_rights). Operators and admins see the faults of every author.
template <class Rights>
readers readers_for_rights(const Rights& may)
{
    return may.repairs_all ? everybody
                           : readers{false, may.sees_all, {{may.own_courses.begin(), may.own_courses.end()}}};
}

struct fault
{
    const slices::fault_kind* kind = nullptr; // never null in what is read
    std::optional<std::int64_t> course_id{};  // nullopt: the whole installation
    std::string course_title;                 // empty without a course
    std::optional<base::uuid> user_id{};      // where one student is concerned
    std::optional<base::time_point> since{};
    std::int64_t item_count = 0; // videos, buyers or emails, as the kind's texts count them
    std::int64_t people = 0;     // 0: unknown
    std::string detail;          // the provider's own message
    std::vector<texts::phrase> reasons;
    std::int64_t rows = 1; // how many faults of load_faults() this one stands for
    // Groups faults about one API key: it is equal for all courses to which one person has given that key.
    std::optional<std::int64_t> key_id{};

    bool is_critical() const;                       // otherwise it is a warning
    texts::phrase sentence() const;                 // what is broken
    texts::phrase headline() const;                 // the same, with the lesson if only one is concerned
    texts::phrase impact() const;                   // how many are concerned; may have no text
    std::vector<texts::phrase> explanation() const; // `reasons`, then `detail`
    std::vector<std::string> lesson_titles() const; // empty unless the fault is one of lessons
    std::string help_page_path() const;             // the path on the site where help is
    bool has_same_key(const fault& other) const;
};

// The first `limit` faults: by the order of kinds(), then the oldest first.
// Throws as db::transaction::exec does.
std::vector<fault> load_faults(db::transaction& tx, const readers& recipients, int limit);
// The same with one fault for each course and kind: numbers are summed, and details are joined. A
// student whom several rows name is counted once.
std::vector<fault> read_by_course(db::transaction& tx, const readers& recipients);

bool is_key_problem(std::string_view kind); // whether a rejected key is reported as this kind
// Makes one fault of those about the same key; it has the first course's ID, and the titles of all. load_faults() does
// this itself. Pass only one reader's faults, because another reader may not see all of these courses.
std::vector<fault> merge_by_key(std::vector<fault> all);

// Those of all slices of this build. Kinds that a later version has added to the view are not read.
const std::vector<slices::fault_kind>& kinds();
bool is_visible_to(const slices::fault_kind& kind, std::string_view role);
// Whether load_faults() gives `problem` to these readers.
bool is_visible_to(const fault& problem, const readers& recipients);

} // namespace coursegate::faults
