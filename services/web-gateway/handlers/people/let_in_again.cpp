#include "handlers/people/let_in_again.hpp"

#include "handlers/boundary/staff.hpp"
#include "handlers/people/student_accounts.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "handlers/sign_in/sign_in_links.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/people/students.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/reading.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

// One transaction stores the link, its audit row, the student's notice and the encrypted response, so sending
// the form twice shows the same link.
async::task<http::response> let_in_again_form(gateway& g, http::request& request, const visitor& who)
{
    const auto id = path_uuid(request, "id");
    auto f = sent_form(request);
    const auto sent = once_per_form(who, request, f);
    f.finish();
    const auto token = new_token();
    const auto by = who.acting(request);
    auto body = [&](db::transaction& tx) {
        must_let_in_again(tx, member_of(who), id);
        return once(tx, g.keys, sent, [&] { return let_in_again(tx, g, by, id, token); });
    };
    const auto made = nlohmann::json::parse((co_await g.db.transact(body)).body);
    nlohmann::json data;
    data["link"] = made.at(made.at("url").is_null() ? "path" : "url");
    data["path"] = path_of_student(id);
    co_return show_admin(g, who, "/admin/students", "made_sign_in_link", std::move(data));
}

// A crash before COMMIT ends no session. After COMMIT, sending the form again finds nothing more to end.
async::task<http::response> sign_person_out_form(gateway& g, http::request& request, const visitor& who)
{
    if (!rights_of(who).changes_all)
        co_return g.pages.problem(403, reader_of(who));
    const auto id = path_uuid(request, "id");
    auto f = sent_form(request);
    const auto by = explained_actor(who, request, f);
    f.finish();
    auto body = [&](db::transaction& tx) {
        student_named(tx, scope_of(member_of(who)), id);
        return end_all_sessions(tx, by, id);
    };
    co_await g.db.transact(body);
    co_return http::response::redirect(path_of_student(id) + "?done=1");
}

} // namespace coursegate::web_gateway
