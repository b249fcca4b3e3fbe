#include "storage/completion_link.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(completion_link, (), (path, publish_path))

namespace {

constexpr db::statement select_completion_link{"accounts.select_completion_link", R"(
    select path, coalesce(publish_path, '') as publish_path, earned_at from accounts.v_awards
    where user_id = $1 and $2::bigint = any (courses) and state = 'issued'
    union all select path, '', null from catalog.v_sales_pages where course_id = $2
    order by earned_at desc nulls last, path limit 1)"};

} // namespace

completion_link find_completion_link(db::transaction& tx, const base::uuid& user_id, std::int64_t course_id)
{
    return db::read_first<completion_link>(tx.exec(select_completion_link, user_id, course_id))
        .value_or(completion_link{"/"});
}

} // namespace coursegate::web_gateway
