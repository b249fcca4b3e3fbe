// The kinds of faults that slices declare for their rows in accounts.v_problems. libs/faults reads both; its
// README has the columns and the members.
#pragma once

#include <string>
#include <vector>

namespace coursegate::slices {

// One member of `problem_kinds`. Texts are translatable texts; a list has one text, or the singular and the plural. The
// names in braces are the placeholders that a text may use.
struct fault_kind
{
    std::string name;
    std::vector<std::string> readers; // "author", "support", "operator"
    std::vector<std::string> says;    // what is broken; {n}
    std::string says_of_student; // in place of `says` where one student is concerned; {student}; may be empty
    std::vector<std::string> extent; // how many are concerned; {n}; may be empty
    std::string advice;              // what the reader does about it
    std::string page;                // a path on the site; {course}, {detail}
    std::string link;                // the label of the link to `page`
    std::string runbook;             // the anchor in docs/operations/runbook.md; only for operators
    std::string command;             // the command that fixes it; empty: use `page`
    bool is_critical = false;        // people do not get what they have earned or bought
    bool is_notice = false;          // authors can do nothing about it, so they get no message
};

} // namespace coursegate::slices
