// The statements of the staff's search. extending.md describes the matching and the extension points.
#pragma once

#include "storage/student_scope.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/input/search_query.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// The limit for each kind of result. A search reads one more row, to learn whether the list is cut off.
inline constexpr int max_search_results = 200;

// Values of the SQL type accounts.search_terms, as text: what must match, and what earns each of the better ranks.
struct search_terms
{
    std::string wanted, exact, spelling, prefix;
    bool is_one_word = true;
};

struct search_request
{
    input::search_query query;
    bool allows_typos = false;
    search_terms terms;
};

search_request make_search_request(db::transaction& tx, input::search_query query, bool allows_typos);

// Everywhere below, `rank` is 0 for an identifier, and else that of accounts.search_rank(). The best come first.

struct found_contact
{
    base::uuid user_id{};
    std::string name;
    std::string email;
    int rank = 0;
};
// `identifier` is compared with Stepik IDs and phone numbers. It is empty for a reader who may not see students.
std::vector<found_contact> search_contacts(db::transaction& tx, const student_scope& scope,
    const search_request& request, const std::string& identifier);

// A row of accounts.v_search_results.
struct found_row
{
    std::string kind;
    std::string title;
    std::string path;
    std::string note;
    std::optional<base::uuid> user_id{};
    std::string detail;
    std::optional<base::time_point> since{};
    std::optional<std::string> time_zone{};
    bool is_at_venue = false;
    std::string currency;
    std::int64_t amount = 0;
    int rank = 0;
};
// The rows that match, and those of `people`. `kinds` has the reader's rights for each kind that is wanted.
std::vector<found_row> search_rows(db::transaction& tx,
    const std::map<std::string, site::staff_rights>& kinds, const search_request& request,
    const std::vector<found_contact>& people);

// A row of accounts.v_staff_pages.
struct staff_subpage
{
    std::string path;
    std::string page_name;
};
std::vector<staff_subpage> list_staff_subpages(db::transaction& tx);

struct found_text
{
    int index = 0;
    int rank = 0;
};
std::vector<found_text> search_texts(
    db::transaction& tx, const std::vector<std::string>& texts, const search_request& request);

} // namespace coursegate::web_gateway
