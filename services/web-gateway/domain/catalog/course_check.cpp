#include "domain/catalog/course_check.hpp"

#include "coursegate/base/words.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

std::string_view to_string(course_fault f)
{
    static constexpr base::words<course_fault, 15> all{{{{course_fault::stepik_away, "stepik_away"},
        {course_fault::stepik_busy, "stepik_busy"}, {course_fault::wrong_secret, "wrong_secret"},
        {course_fault::course_not_found, "course_not_found"},
        {course_fault::grade_book_not_visible, "grade_book_not_visible"},
        {course_fault::grade_book_needs_plan, "grade_book_needs_plan"},
        {course_fault::grade_book_refused, "grade_book_refused"},
        {course_fault::learners_not_visible, "learners_not_visible"},
        {course_fault::boomstream_away, "boomstream_away"},
        {course_fault::boomstream_unclear, "boomstream_unclear"},
        {course_fault::wrong_api_key, "wrong_api_key"},
        {course_fault::subscription_not_found, "subscription_not_found"},
        {course_fault::lessons_refused, "lessons_refused"},
        {course_fault::learner_search_refused, "learner_search_refused"},
        {course_fault::buyer_calls_refused, "buyer_calls_refused"}}}};
    return all.of(f);
}

fault_weight weight_of(course_fault f)
{
    switch (f) {
    case course_fault::stepik_away:
    case course_fault::stepik_busy:
    case course_fault::grade_book_refused:
    case course_fault::boomstream_away:
    case course_fault::boomstream_unclear:
    case course_fault::lessons_refused:
    case course_fault::learner_search_refused:
    case course_fault::buyer_calls_refused:
        return fault_weight::away;
    case course_fault::learners_not_visible:
    case course_fault::grade_book_needs_plan:
        return fault_weight::note;
    case course_fault::wrong_secret:
    case course_fault::course_not_found:
    case course_fault::grade_book_not_visible:
    case course_fault::wrong_api_key:
    case course_fault::subscription_not_found:
        return fault_weight::wrong;
    }
    return fault_weight::wrong;
}

bool may_be_saved(const std::vector<course_fault>& faults, bool sure)
{
    return std::all_of(faults.begin(), faults.end(), [&](course_fault f) {
        const auto weight = weight_of(f);
        return weight == fault_weight::note || (weight == fault_weight::away && sure);
    });
}

} // namespace coursegate::web_gateway
