#include "handlers/invitation_words.hpp"
#include "handlers/link_routes.hpp"
#include "storage/guests.hpp"
#include "storage/links.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/page_form.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::guest_list {
namespace {

using site::visitor;

std::optional<invitation_ref> invitation_in(const link_context& d, const http::request& request)
{
    return d.addresses.read(request.path_parameters.at("secret_token"));
}

http::response no_invitation(const link_context& d, const visitor& who)
{
    return answer_of(d.pages.draw("no_invitation", nlohmann::json::object(), reader_of(who)), 404);
}

// Opening the page takes no use: messengers open links for their previews, and a page elsewhere could send a
// browser here to learn its owner's name.
async::task<http::response> show_invitation(const link_context& d, http::request& request, const visitor& who)
{
    const auto to = invitation_in(d, request);
    if (!to)
        co_return no_invitation(d, who);
    auto body = [&](db::transaction& tx) {
        if (to->is_personal && !who.user_id.is_nil())
            recognise(tx, who.user_id); // the address was proved a moment ago, and its event is on the way
        return card_of(tx, *to, who.user_id);
    };
    const auto card = co_await d.db.transact(body);
    if (!card)
        co_return no_invitation(d, who);

    const site::page_words say_it(d.pages, who);
    const auto path = d.addresses.path_of(*to);
    nlohmann::json data{{"headline", headline_of(say_it, *card)}, {"until", said_end(say_it, card->until)},
        {"cover", card->cover_id ? "/covers/" + base::to_string(*card->cover_id) : std::string()},
        {"path", path}, {"is_" + card->state, true},
        {"sign_in", who.user_id.is_nil() ? "/login?next=" + base::percent_encode(path) : std::string()}};
    co_return answer_of(d.pages.draw("invite", data, reader_of(who)));
}

// A crash before COMMIT takes no use. After COMMIT, a form that is sent again finds its sender in.
async::task<http::response> accept_form(const link_context& d, http::request& request, const visitor& who)
{
    site::sent_form(request).finish();
    const auto to = invitation_in(d, request);
    if (!to)
        co_return no_invitation(d, who);
    const auto by = who.acting(request);
    auto body = [&](db::transaction& tx) {
        (to->is_personal ? accept_by_link : use_link)(tx, by, who.user_id, to->id);
        const auto card = card_of(tx, *to, who.user_id);
        return card && card->state == "in";
    };
    const bool is_in = co_await d.db.transact(body);
    // The invitation's page says why it let nobody in.
    co_return http::response::redirect(is_in ? "/dashboard" : d.addresses.path_of(*to));
}

} // namespace

std::vector<site::inner_route> invite_page(const link_context& d)
{
    const auto by = site::with_context(d);
    return {
        {"GET", "/invite/{secret_token}", by(show_invitation)},
        {"POST", "/invite/{secret_token}", by(accept_form)},
    };
}

} // namespace coursegate::guest_list
