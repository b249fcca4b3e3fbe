#include "handlers/people/invitation.hpp"

#include "handlers/boundary/staff.hpp"
#include "handlers/people/student_accounts.hpp"
#include "handlers/sign_in/telegram_links.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/reading.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr std::chrono::minutes invitation_lasts{7 * 24 * 60};

} // namespace

// One transaction stores the link, its audit row and the encrypted response, so sending the form twice shows
// the same link.
async::task<http::response> invite_to_bot_form(gateway& g, http::request& request, const visitor& who)
{
    const auto id = path_uuid(request, "id");
    if (!has_bot(g))
        co_return g.pages.problem(404, reader_of(who));
    auto f = sent_form(request);
    const auto sent = once_per_form(who, request, f);
    f.finish();
    const auto token = new_bot_token();
    const auto by = who.acting(request);
    telegram_invitation link;
    link.user_id = id;
    link.token_hash = base::sha256(token);
    link.lasts = invitation_lasts;
    link.handed_out_by = by.who;
    link.only_newcomer = !rights_of(who).changes_all;
    auto body = [&](db::transaction& tx) {
        must_let_in(tx, member_of(who), id);
        return once(tx, g.keys, sent, [&] {
            invite_to_telegram(tx, by, link);
            return json_response(201, {{"link", address_in_bot(g, token)}});
        });
    };
    const auto made = co_await g.db.transact(body);
    auto data = nlohmann::json::parse(made.body);
    data["path"] = path_of_student(id);
    co_return show_admin(g, who, "/admin/students", "bot_invitation", std::move(data));
}

} // namespace coursegate::web_gateway
