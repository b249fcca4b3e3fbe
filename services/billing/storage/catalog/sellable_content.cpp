#include "storage/catalog/sellable_content.hpp"

#include "coursegate/courses/syllabus.hpp"
#include "coursegate/db/rows.hpp"

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(sellable_item, (), (course_id, item_id, title, is_sold_per_unit))

namespace {

// A null `is_once` in v_goods_terms means that the item is sold for a period of time, and any other value that it is
// sold per unit. Listed items, such as tickets, are left out, because billing creates their products itself.
constexpr db::statement select_sellable_items{"billing.select_sellable_items", R"(
    select course_id, item_id, title, t.is_once is not null as is_sold_per_unit
    from billing.v_goods g left join billing.v_goods_terms t using (item_id)
    where course_id = any ($1) and not exists (select from billing.v_listings l where l.item_id = g.item_id)
    order by title, item_id)"};

} // namespace

std::vector<outlined_module> load_course_outline(db::transaction& tx, std::int64_t course_id)
{
    std::vector<outlined_module> out;
    for (const auto& lesson : courses::load_course_lessons(tx, course_id)) {
        if (lesson.is_removed)
            continue;
        if (out.empty() || out.back().module_id != lesson.module_id)
            out.push_back({lesson.module_id,
                lesson.module_title.empty() ? std::to_string(lesson.module_id) : lesson.module_title, {}});
        out.back().lessons.push_back({lesson.id, lesson.name()});
    }
    return out;
}

std::vector<sellable_item> list_sellable_items(db::transaction& tx, const std::vector<std::int64_t>& courses)
{
    return db::read_all<sellable_item>(tx.exec(select_sellable_items, courses));
}

} // namespace coursegate::billing
