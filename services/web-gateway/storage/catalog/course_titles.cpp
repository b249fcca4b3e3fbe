#include "storage/catalog/course_titles.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement update_missing_title{"catalog.update_missing_title",
    "update catalog.courses set title = left($2, 200), updated_at = now() where course_id = $1 and title = ''"};

} // namespace

const db::due_condition course_is_untitled{
    std::chrono::seconds(5), "exists (select from catalog.courses where title = '' and state = 'connected')"};

std::vector<stepik::application> untitled_course_applications(db::transaction& tx, const base::keyring& keys)
{
    std::vector<stepik::application> out;
    for (const auto& course : list_courses(tx)) {
        if (!course.title.empty() || course.state != course_state::connected)
            continue;
        if (const auto secret = load_course_keys(tx, keys, course.id).stepik_client_secret) {
            auto& app = out.emplace_back();
            app.course_id = course.id;
            app.client_id = course.stepik_client_id;
            app.client_secret = *secret;
        }
    }
    return out;
}

void set_missing_title(db::transaction& tx, std::int64_t course_id, const std::string& title)
{
    tx.exec(update_missing_title, course_id, title);
}

} // namespace coursegate::web_gateway
