// Reads the facts of a post's subject from the views that other slices publish.
//
// In SQL, facts_of(subject_kind, subject_id, course_id) gives the same as jsonb, or null, and material_facts(jsonb)
// keeps what a person has to approve. So `material_facts(facts_of(…)) is distinct from material_facts(approved_facts)`
// finds what has changed. A call takes about a millisecond: call it once for each distinct subject.
#pragma once

#include "domain/facts/post_facts.hpp"

#include "coursegate/db/pool.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::publisher {

// Empty if the subject is unknown, not of this course and its seller, not on sale, no longer free, or a show that
// has ended. A cancelled show has facts until its planned end. `subject_id` may be any text.
std::optional<post_facts> load_post_facts(
    db::transaction& tx, subject_type subject_kind, std::string_view subject_id, std::int64_t course_id);

// The form that SQL's facts_of() gives and posts.approved_facts keeps: the members of `post_facts`, with prices as
// {"RUB": 150000} in a currency's smallest part, and times in Unix seconds. Both conversions are lossless, so the
// result of facts_to_json() equals the database's as jsonb.
nlohmann::json facts_to_json(const post_facts& facts);
post_facts facts_from_json(const nlohmann::json& json);

struct post_subject
{
    subject_type kind = subject_type::none;
    std::string id;
    std::int64_t course_id = 0;
    std::string title;
    std::string course; // its title
};
// What a new post may be about: shows by their time, then courses, products and free lessons. A product of several
// courses comes once for each. `courses`: nullopt for all. At most 500.
std::vector<post_subject> list_post_subjects(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses);

} // namespace coursegate::publisher
