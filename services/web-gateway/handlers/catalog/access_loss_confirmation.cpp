#include "handlers/catalog/access_loss_confirmation.hpp"

#include "handlers/catalog/course_pages.hpp"
#include "handlers/middleware/staff_auth.hpp"

#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr auto confirmed_loss_field = "students_losing_access";

} // namespace

bool has_confirmed_loss(const site::form& sent)
{
    return sent.all().contains(confirmed_loss_field);
}

int read_confirmed_loss(site::form& sent)
{
    return static_cast<int>(
        site::validate_number(sent.text_or(confirmed_loss_field, "0"), confirmed_loss_field, 0, INT32_MAX));
}

http::response confirm_access_loss(gateway& app, const http::request& request, const visitor& viewer,
    const course& course, const site::form& sent, const access_loss_question& question)
{
    auto data = course_header_json(app, course, "confirmation", viewer);
    data.update({{"heading", question.heading}, {"sentence", question.sentence}, {"button", question.button},
        {"back_path", question.back_path}, {"target", request.path}});
    auto repeated = sent.all();
    repeated.erase("csrf");
    repeated[confirmed_loss_field] = std::to_string(question.students);
    for (const auto& [name, value] : repeated)
        data["fields"].push_back({{"name", name}, {"value", value}});
    return render_admin_page(app, viewer, "/admin/courses", "confirm_access_loss", std::move(data));
}

} // namespace coursegate::web_gateway
