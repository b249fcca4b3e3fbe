#include "handlers/sign_in/permanent_method.hpp"

#include "domain/sign_in/session.hpp"
#include "domain/user.hpp"
#include "handlers/boundary/more_proof.hpp"
#include "handlers/sign_in/providers.hpp"
#include "handlers/sign_in/telegram_links.hpp"
#include "storage/accounts/first_codes.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/pages.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

std::string path_to_lasting_way(const std::string& next)
{
    const auto wanted = safe_next(next);
    // A person who is going to the profile finds the choice there. A person who had to sign in again
    // continues the interrupted action.
    return wanted.starts_with("/profile") || wanted.starts_with(way_back)
               ? wanted
               : "/profile/way-in?next=" + base::percent_encode(wanted);
}

async::task<http::response> lasting_way_page(gateway& g, http::request& request, const visitor& who)
{
    const auto next = safe_next(request.query.get("next").value_or(""));
    auto body = [&](db::transaction& tx) { return has_lasting_way(tx, who.user_id); };
    const bool has_one = co_await g.db.transact(body);
    if (has_one)
        co_return http::response::redirect(next);
    nlohmann::json data;
    data["next"] = next;
    data["ways"] = nlohmann::json::array();
    for (const auto w : providers_that_are_on(g)) {
        nlohmann::json one;
        one["way"] = name_of(w);
        one["label"] =
            g.pages.text(who.language, say("Sign in with {way}"), {{"way", std::string(title_of(w))}});
        data["ways"].push_back(std::move(one));
    }
    data["by_bot"] = has_bot(g) && !providers_that_are_on(g).contains(identity_provider::telegram);
    data["by_password"] = !is_nobodys(who.email);
    co_return g.pages.show("lasting_way", data, reader_of(who));
}

} // namespace coursegate::web_gateway
