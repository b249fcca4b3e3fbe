#include "domain/certificates/requirements.hpp"

#include "coursegate/courses/completion.hpp"
#include "coursegate/input/person_name.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <array>

namespace coursegate::rewards {
namespace {

constexpr std::size_t max_holder_name_length = 100;

std::size_t count_characters(std::string_view text)
{
    return static_cast<std::size_t>(std::ranges::count_if(text, [](char c) { return (c & 0xC0) != 0x80; }));
}

bool has_finished_courses(const candidate& student)
{
    // An earned certificate survives new lessons. But if no pass is left at all, the account has unlinked the Stepik
    // account that earned it.
    return !student.courses.empty() && std::ranges::all_of(student.courses, [&](const course_progress& p) {
        return courses::is_finished(p.passed, p.passable) || (student.has_earned && p.passed > 0);
    });
}

} // namespace

std::vector<std::string> requirement_names(const std::vector<requirement>& all)
{
    std::vector<std::string> out;
    out.reserve(all.size());
    for (const auto r : all)
        out.emplace_back(base::name_of(r));
    return out;
}

std::vector<requirement> missing_requirements(
    const certificate_template& definition, const candidate& student)
{
    if (student.is_excluded)
        return {requirement::student};
    std::vector<requirement> out;
    if (!has_finished_courses(student))
        out.push_back(requirement::lessons);
    if (!student.user_id)
        out.push_back(requirement::account);
    if (definition.exam_id && !student.exam)
        out.push_back(requirement::exam);
    if (definition.is_sold && !student.order_id)
        out.push_back(requirement::purchase);
    if (student.user_id && !is_valid_holder_name(student.name))
        out.push_back(requirement::name);
    return out;
}

void update_longest_name(issuance_forecast& forecast, const std::string& name)
{
    if (count_characters(name) > count_characters(forecast.longest_name) && is_valid_holder_name(name))
        forecast.longest_name = name;
}

issuance_forecast compute_issuance_forecast(
    const certificate_template& definition, const std::vector<candidate>& all)
{
    issuance_forecast out;
    for (const auto& student : all) {
        if (!student.is_excluded)
            update_longest_name(out, student.name);
        const auto missing = missing_requirements(definition, student);
        if (student.has_certificate)
            ++out.already_issued;
        else if (missing.empty())
            ++out.eligible_now;
        else {
            out.without_account += missing.front() == requirement::account ? 1 : 0;
            out.without_exam += missing.front() == requirement::exam ? 1 : 0;
            out.without_purchase += missing.front() == requirement::purchase ? 1 : 0;
            out.without_name += missing.front() == requirement::name ? 1 : 0;
        }
    }
    return out;
}

std::string validate_holder_name(std::string_view text, const std::string& field)
{
    auto name = site::validate_line(text, field, max_holder_name_length, 1);
    if (!input::is_person_name(name))
        throw site::invalid(field, input::error_message{std::string(texts::msg(
                                       "Enter the name using letters only, with no digits or symbols."))});
    return name;
}

bool is_valid_holder_name(std::string_view text)
{
    return input::is_person_name(text) && count_characters(text) <= max_holder_name_length;
}

} // namespace coursegate::rewards
