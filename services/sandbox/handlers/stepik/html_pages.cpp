#include "handlers/stepik/html_pages.hpp"

#include "domain/string_helpers.hpp"
#include "handlers/middleware/page_layout.hpp"

#include <set>

namespace coursegate::sandbox {

namespace {

constexpr std::size_t max_listed_users = 100;

std::string user_button_html(const person& person, const std::string& label)
{
    const auto id = std::to_string(person.id);
    return "<li><button name=\"allow\" value=\"" + id + "\"><strong>" +
           html_escaped(person.first_name + " " + person.last_name) + "</strong> <span class=\"quiet\">" +
           label + html_escaped(person.email) + " · " + id + "</span></button></li>";
}

http::response applications_page(const world& state)
{
    std::string rows;
    for (const auto& classroom : state.classrooms())
        for (const auto& [id, client] : state.applications())
            if (client.account == classroom->course.owner)
                rows += "<section class=\"card\"><h2>" + html_escaped(classroom->course.title) +
                        "</h2><dl><dt>Course</dt><dd>" + std::to_string(classroom->course.id) +
                        "</dd><dt>Client ID</dt><dd>" + html_escaped(id) + "</dd><dt>Client secret</dt><dd>" +
                        html_escaped(client.client_secret) + "</dd><dt>Boomstream API key</dt><dd>" +
                        html_escaped(classroom->project_key) + "</dd></dl></section>";
    return render_in_layout("Stepik", "Your applications", rows);
}

} // namespace

http::response sign_in_page(const world& state, const http::query& query)
{
    std::string form = "<form class=\"card\" method=\"post\" action=\"/oauth2/authorize/\">";
    for (const auto* name :
        {"client_id", "redirect_uri", "response_type", "scope", "state", "code_challenge"})
        if (const auto value = query.get(name))
            form += std::string("<input type=\"hidden\" name=\"") + name + "\" value=\"" +
                    html_escaped(*value) + "\">";
    std::string people;
    std::set<std::int64_t> listed;
    for (const auto& c : state.classrooms())
        if (const auto* const author = state.find_person(c->course.owner);
            author != nullptr && listed.insert(author->id).second)
            people += user_button_html(*author, "author · ");
    for (const auto& c : state.classrooms())
        for (const auto& e : c->grades.enrollments())
            if (listed.size() < max_listed_users && listed.insert(e.person->id).second)
                people += user_button_html(*e.person, "");
    return render_in_layout("Stepik", "Choose an account",
        form + "<ul class=\"plain\">" + people +
            "</ul><label>Or enter a Stepik ID <input name=\"user\" inputmode=\"numeric\"></label><p "
            "class=\"row\"><button class=\"primary\" name=\"allow\" "
            "value=\"1\">Authorize</button><button>Cancel</button></p></form>");
}

std::vector<http::route> stepik_page_routes(const world& state)
{
    return {{"GET", "/oauth2/applications/",
        [&state](http::request&) -> async::task<http::response> { co_return applications_page(state); }}};
}

} // namespace coursegate::sandbox
