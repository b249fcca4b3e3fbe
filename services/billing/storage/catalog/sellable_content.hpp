// What a seller can put into a product: a course's modules and lessons, and other daemons' goods.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::billing {

struct outlined_lesson
{
    std::int64_t lesson_id = 0;
    std::string title;
};
struct outlined_module
{
    std::int64_t module_id = 0;
    std::string title;
    std::vector<outlined_lesson> lessons;
};
// Without lessons that are gone from Stepik.
std::vector<outlined_module> load_course_outline(db::transaction& tx, std::int64_t course_id);

// An item that another daemon offers for sale (billing.v_goods).
struct sellable_item
{
    std::int64_t course_id = 0;
    base::uuid item_id{};
    std::string title;
    bool is_sold_per_unit = false;
};
// Sorted by title.
std::vector<sellable_item> list_sellable_items(db::transaction& tx, const std::vector<std::int64_t>& courses);

} // namespace coursegate::billing
