#include "handlers/telegram/login_page.hpp"

#include "domain/string_helpers.hpp"
#include "handlers/middleware/page_layout.hpp"
#include "handlers/telegram/login_signatures.hpp"

namespace coursegate::sandbox {

namespace {

constexpr std::size_t max_login_choices = 60;

// If the URL fragment holds a login result, the script completes the login, as the real one does. Otherwise it renders
// a link, where the real widget has an iframe with a button that opens a window.
constexpr auto script = R"(const { src, dataset } = document.currentScript;
const consent = location.hash.match(/^#tgAuthResult=(.+)/)?.[1].replaceAll('-', '+').replaceAll('_', '/');
if (consent) location.href = `${dataset.authUrl}&${new URLSearchParams(JSON.parse(atob(consent)))}`;
const link = document.createElement('a');
link.textContent = 'Log in with Telegram';
link.href = `${new URL(src).origin}/auth?` + new URLSearchParams({ bot: dataset.telegramLogin, return_to: location.href.split('#')[0] });
document.currentScript.after(link);
)";

// Each link is signed for its person, and following it counts as consent.
http::response account_chooser_page(world& state, const http::request& request)
{
    const telegram::bot* login_bot = nullptr;
    for (const auto& [id, bot] : state.messenger.bots())
        if (std::to_string(id) == request.query.get("bot_id") ||
            state.messenger.find_account(id)->username == request.query.get("bot"))
            login_bot = &bot;
    const auto return_to = request.query.get("return_to").value_or("");
    if (login_bot == nullptr || !return_to.starts_with("http"))
        return http::response::error(400, "bad_request", "bot and return_to are required");
    std::string people;
    std::size_t count = 0;
    for (const auto& c : state.classrooms())
        for (const auto& student : c->grades.enrollments()) {
            if (++count > max_login_choices)
                break;
            const auto& account = *state.find_telegram_account(student.person->id + world::telegram_offset);
            people += "<li><a href=\"" +
                      html_escaped(return_to +
                                   "#tgAuthResult=" + signed_auth_result(account, *login_bot, state.now())) +
                      "\">" + html_escaped(account.first_name + " " + account.last_name) + "</a></li>";
        }
    return render_in_layout("Telegram", "Choose an account",
        "<ul class=\"card plain\">" + people + "</ul><p><a href=\"" + html_escaped(return_to) +
            "\">Decline</a></p>");
}

} // namespace

std::vector<http::route> login_widget_routes(world& state)
{
    return {{"GET", "/js/telegram-widget.js",
                [](http::request&) -> async::task<http::response> {
                    co_return http::response::text(200, script, "text/javascript; charset=utf-8");
                }},
        {"GET", "/auth", [&state](http::request& request) -> async::task<http::response> {
             co_return account_chooser_page(state, request);
         }}};
}

} // namespace coursegate::sandbox
