// An audience is a set of people that staff can list, message and export. libs/slices/README.md says how a slice adds
// kinds of them.
#pragma once

#include "coursegate/db/transaction.hpp"
#include "coursegate/site/visitor.hpp"
#include "coursegate/texts/localizer.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <vector>

namespace coursegate::site {

// "stuck", "attended:<id>" or "-passed:501".
struct audience_term
{
    std::string kind;
    std::string subject{}; // a UUID or a positive number; empty: the kind has none
    bool is_negated = false;

    bool operator==(const audience_term&) const = default;
};

// The people who match all terms. Without a term that is not negated, they are chosen among all contacts.
struct audience_filter
{
    std::vector<audience_term> terms{};
    std::optional<std::int64_t> course_id{}; // nullopt: all courses in which the reader has the rights
};

inline constexpr std::size_t max_audience_terms = 5;

// Reads terms between commas, and drops repeated ones. Accepts the older names "everybody", "quiet_7", "passed_501" and
// "unpassed_501", too. Throws `request_error` naming `field`.
std::vector<audience_term> parse_audience_terms(std::string_view text, const std::string& field);
std::string to_string(const std::vector<audience_term>& terms);
// "audience=stuck&course=5"
std::string to_query_string(const audience_filter& filter);

// A filter that has been checked against somebody's rights. It can be stored, and evaluated later.
struct audience
{
    struct part
    {
        audience_term term;
        std::string title{}; // of the subject
        std::vector<std::int64_t> courses{};
    };
    std::vector<part> parts;           // the first is not negated, and its courses are those of the audience
    bool is_whole_school = false;      // "contacts" means every account
    std::string creator;               // "contacts" includes the accounts that this actor has made
    std::vector<std::string> required; // the rights that a member of a team needs for it, such as "5:sales"

    const std::vector<std::int64_t>& courses() const { return parts.front().courses; }
};
nlohmann::json audience_to_json(const audience& selection);
audience audience_from_json(const nlohmann::json& stored);

enum class audience_use
{
    list,
    message,
    download,
};

// Each term needs the right of its kind, and `use` needs its own. A subject that `viewer` may not see is treated like
// one that does not exist: find_audience() returns nullopt, and require_audience() throws `request_error` (not_found).
std::optional<audience> find_audience(
    db::transaction& tx, const visitor& viewer, const audience_filter& filter, audience_use use);
audience require_audience(
    db::transaction& tx, const visitor& viewer, const audience_filter& filter, audience_use use);

struct audience_member
{
    base::uuid user_id{};
    std::int64_t course_id = 0; // 0: none in particular

    auto operator<=>(const audience_member&) const = default;
};
// Sorted. A person has a row for each course. One statement for each term, so use a snapshot where they must agree.
std::vector<audience_member> load_audience_members(db::transaction& tx, const audience& selection);
// Each person once, sorted.
std::vector<base::uuid> load_audience_ids(db::transaction& tx, const audience& selection);
int count_audience(db::transaction& tx, const audience& selection);

// "Attended “Webinar”", whether the term is negated or not.
std::string describe_audience_part(const texts::localizer& tr, const audience::part& part);
// "Attended “Webinar” · Except: Bought after “Webinar”"
std::string describe_audience(const texts::localizer& tr, const audience& selection);

// The terms that `viewer` can add to a filter, in the order of their kinds.
std::vector<audience::part> list_audience_choices(db::transaction& tx, const visitor& viewer);

// The data of the partial `audience_actions`: the buttons that `viewer` may use. Null if there are none, or nobody is
// in the audience.
nlohmann::json audience_actions(db::transaction& tx, const visitor& viewer, std::string_view terms,
    std::optional<std::int64_t> course_id = {});
// For a caller that has counted the audience already.
nlohmann::json audience_actions(
    db::transaction& tx, const visitor& viewer, const audience_filter& filter, std::optional<int> count);

} // namespace coursegate::site
