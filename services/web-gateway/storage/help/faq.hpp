// The FAQ: lists of questions with their answers, for a course, for all courses of an author, or for the school. Every
// change writes its audit row in the caller's transaction.
#pragma once

#include "domain/staff_permissions.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

inline constexpr std::size_t max_faq_question_length = 200; // characters
inline constexpr int max_faq_entries = 30;                  // in one list

struct faq_entry
{
    base::uuid entry_id{};
    std::string list; // "school", "course/5", "author/<user id>"
    int position = 0; // from 1
    std::string question;
    std::string answer;
};
BOOST_DESCRIBE_STRUCT(faq_entry, (), (entry_id, list, position, question, answer))

struct faq_list
{
    std::string list;
    // Of the course, or the author's name; empty for the school's list and the caller's own.
    std::string title;
};

// The list for a course; the school's for nullopt.
std::string faq_list_of(const std::optional<std::int64_t>& course_id);
// The lists that `staff` may change, the likeliest first.
std::vector<faq_list> faq_lists_of(db::transaction& tx, const staff_member& staff);
// Throws `request_error` (not_found) for a list that `staff` may not change.
std::vector<faq_entry> faq_entries_of(
    db::transaction& tx, const staff_member& staff, const std::string& list);

struct public_faq_entry
{
    std::string question;
    std::string answer;
    std::string course; // the title, if the entry is about one of several courses
};
// The school's entries, then those for these courses, each once.
std::vector<public_faq_entry> load_public_faq(
    db::transaction& tx, const std::vector<std::int64_t>& courses, int limit);

// These throw `request_error`: not_found as above, or naming "question" or "answer".

// Appends `params` (list, question, answer). If the list already has an identical entry, returns that one.
faq_entry add_faq_entry(db::transaction& tx, const actor& by, const staff_member& staff, faq_entry params);

struct faq_change
{
    std::optional<std::string> question{};
    std::optional<std::string> answer{};
    std::optional<int> position{}; // beyond the end: the last
};
faq_entry change_faq_entry(db::transaction& tx, const actor& by, const staff_member& staff,
    const base::uuid& entry_id, const faq_change& params);

// Changes nothing if there is no such entry.
void remove_faq_entry(
    db::transaction& tx, const actor& by, const staff_member& staff, const base::uuid& entry_id);

} // namespace coursegate::web_gateway
