#include "domain/catalog/subscription_names.hpp"

#include <fmt/format.h>

namespace coursegate::web_gateway {

std::string subscription_name(subscription_audience audience, std::int64_t course_id, std::string_view suffix)
{
    return fmt::format("Coursegate-{}-{}-{}", base::name_of(audience), course_id, suffix);
}

bool may_serve_students(std::string_view name)
{
    return !name.starts_with("Coursegate-visitors-") && !name.starts_with("CG-test-");
}

} // namespace coursegate::web_gateway
