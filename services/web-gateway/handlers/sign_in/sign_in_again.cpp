#include "handlers/sign_in/sign_in_again.hpp"

#include "domain/sign_in/proof.hpp"
#include "domain/sign_in/sign_in.hpp"
#include "domain/user.hpp"
#include "handlers/boundary/more_proof.hpp"
#include "handlers/boundary/sign_in_log.hpp"
#include "handlers/boundary/staff.hpp"
#include "handlers/sign_in/login_browser.hpp"
#include "handlers/sign_in/own_passwords.hpp"
#include "handlers/sign_in/providers.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "handlers/sign_in/sign_in.hpp"
#include "handlers/sign_in/telegram_links.hpp"
#include "storage/accounts/emails.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/passwords.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

struct own_ways
{
    bool has_password = false;
    std::map<identity_provider, std::string> linked;
    bool by_letter = false;
};

// Telegram alone is not enough for staff without a second factor.
bool is_telegram_enough(const visitor& who)
{
    return !rights_of(who).is_staff() || who.shown.has_factor;
}

async::task<http::response> show(
    gateway& g, const visitor& who, std::string error, bool is_mailed, int status = 200)
{
    auto body = [&](db::transaction& tx) {
        own_ways out;
        out.has_password = password_hash_of(tx, who.user_id).has_value();
        out.linked = identities_of(tx, who.user_id);
        out.by_letter = addressee_of(tx, who.email, who.user_id).opens;
        return out;
    };
    const auto own = co_await g.db.transact(body);
    nlohmann::json data;
    data["ways"] = nlohmann::json::array();
    for (const auto w : providers_that_are_on(g)) {
        if (!own.linked.contains(w) || (w == identity_provider::telegram && !is_telegram_enough(who)))
            continue;
        const values with{{"way", std::string(title_of(w))}};
        nlohmann::json one;
        one["address"] = "/login/" + std::string(name_of(w)) + "?next=" + way_back;
        one["label"] = g.pages.text(who.language, say("Sign in with {way}"), with);
        data["ways"].push_back(std::move(one));
    }
    const bool by_bot =
        has_bot(g) && own.linked.contains(identity_provider::telegram) && is_telegram_enough(who);
    data["bot"] = by_bot ? g.addresses.bot_link() + "?start=site" : std::string();
    data["email"] = shown_email(who.email);
    data["has_password"] = own.has_password;
    data["mails"] = own.by_letter && g.passwords.mails_to(who.email);
    data["not_by_telegram"] = !is_telegram_enough(who) && is_telegrams_word(who.shown.signed_in_by);
    data["error"] = std::move(error);
    data["is_mailed"] = is_mailed;
    data["other_way"] = std::string("/login?again=1&next=") + way_back;
    co_return g.pages.show("sign_in_again", data, reader_of(who), status);
}

} // namespace

async::task<http::response> sign_in_again_page(gateway& g, http::request& request, const visitor& who)
{
    co_return co_await show(g, who, "", request.query.get("sent").has_value());
}

// Guesses count by account, so no stranger can use them up. A crash before COMMIT keeps the old session. After a crash
// between COMMIT and the response, the browser is signed out, and the person signs in.
async::task<http::response> sign_in_again_form(gateway& g, http::request& request, const visitor& who)
{
    auto f = sent_form(request);
    const base::secret password(f.text("password"));
    f.finish();
    const auto keys = attempt_keys_of(g, request, base::to_string(who.user_id), "own_password");
    std::string hash;
    std::optional<std::chrono::seconds> wait;
    auto look = [&](db::transaction& tx) {
        const auto s = sign_in_standing_of(tx, keys, "");
        wait = must_wait(s.failures, s.now);
        hash = password_hash_of(tx, who.user_id).value_or("");
    };
    co_await g.db.transact(look);
    if (wait)
        co_return must_wait_for(
            *wait, co_await show(g, who, sentence_of_wait(g, request, *wait), false, 429));
    const bool fits = co_await fits_password(g.passwords, password, hash, base::to_string(who.user_id));
    const auto token = new_token();
    auto session = session_for(request, token, "password");
    session.user_id = who.user_id;
    const auto by = who.acting(request);
    auto settle = [&](db::transaction& tx) {
        const bool is_right = fits && still_has_password(tx, who.user_id, hash);
        if (is_right)
            start_session(tx, by, session);
        else
            note_failure(tx, keys);
        return is_right;
    };
    const bool is_in = co_await g.db.transact(settle);
    if (is_in) {
        count_sign_in("signed_in");
        co_return signed_in_answer(token, way_back);
    }
    sign_in_failed(g, request, "password", "wrong", who.email);
    auto wrong = g.pages.text(who.language, say("This is not your password."));
    co_return co_await show(g, who, std::move(wrong), false, 422);
}

// A crash before COMMIT stores nothing, and the person asks again. After COMMIT the timer of any gateway
// sends the letter.
async::task<http::response> sign_in_again_letter_form(gateway& g, http::request& request, const visitor& who)
{
    if (!g.passwords.mails_to(who.email))
        co_return g.pages.problem(404, reader_of(who));
    const auto keys = attempt_keys_of(g, request, who.email, "password_letter");
    const auto token = new_token();
    auto body = [&](db::transaction& tx) { return mail_link(tx, g, keys, who.email, token, who.user_id); };
    const auto wait = co_await g.db.transact(body);
    if (wait)
        co_return must_wait_for(
            *wait, co_await show(g, who, sentence_of_wait(g, request, *wait), false, 429));
    co_return http::response::redirect("/login/again?sent=1");
}

} // namespace coursegate::web_gateway
