// What the pages about a course's videos read in one transaction.
#pragma once

#include "domain/catalog/media_map.hpp"
#include "handlers/middleware/gateway_context.hpp"
#include "storage/catalog/courses.hpp"

#include "coursegate/base/secret.hpp"

#include <optional>
#include <string>

namespace coursegate::web_gateway {

struct media_view
{
    web_gateway::course course;
    media_catalog media;
    std::optional<base::secret> api_key{};
    std::vector<std::int64_t> lessons_awaiting_video{};
};

// Throws `request_error` (course_not_found).
media_view read_media_view(db::transaction& tx, const gateway& g, std::int64_t course_id);

std::string path_of_media(std::int64_t course_id);

} // namespace coursegate::web_gateway
