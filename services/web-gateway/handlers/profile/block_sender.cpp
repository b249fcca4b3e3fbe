#include "handlers/profile/block_sender.hpp"

#include "storage/accounts/blocked_senders.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

async::task<http::response> handle_block_request(
    gateway& app, http::request& request, base::uuid token, bool blocks)
{
    const auto sender = co_await app.db.transact([&](db::transaction& tx) {
        if (blocks)
            block_senders(tx, token);
        return find_sender_by_token(tx, token);
    });
    if (!sender)
        co_return app.pages.error_page(404, reader_of(request));
    nlohmann::json data;
    data["token"] = base::to_string(token);
    data["is_refused"] = sender->is_refused;
    data["courses"] = sender->courses;
    data["people"] = sender->people;
    data["is_email_invitation"] = sender->is_email_invitation;
    data["here"] = "/block-sender?token=" + base::to_string(token); // where a change of language returns to
    data["has_session"] = reader_of(request).has_session;
    auto out = app.pages.render("block_sender", data, reader_of(request));
    out.headers.set("Cache-Control", "no-store");
    co_return out;
}

// A malformed token becomes the nil ID, which matches no notification.
base::uuid parse_block_token(const std::string& text)
{
    const auto token = base::parse_uuid(text);
    return token ? *token : base::uuid{};
}

} // namespace

async::task<http::response> block_sender_page(gateway& app, http::request& request)
{
    const auto token = parse_block_token(request.query.get("token").value_or(""));
    co_return co_await handle_block_request(app, request, token, /*blocks=*/false);
}

// The form needs no csrf field: no cookie counts here, and another site does not know the token. A crash before COMMIT
// changes nothing. After COMMIT, a resent form finds the sender blocked.
async::task<http::response> block_sender_form(gateway& app, http::request& request)
{
    // An email client's one-click request (RFC 8058) has the token in the URL.
    const auto token_in_url = request.query.get("token");
    const auto token = parse_block_token(
        token_in_url ? *token_in_url : http::query::parse(request.body).get("token").value_or(""));
    co_return co_await handle_block_request(app, request, token, /*blocks=*/true);
}

async::task<http::response> blocked_senders_page(gateway& app, http::request&, const visitor& viewer)
{
    const auto all = co_await app.db.read_once(
        [&](db::transaction& tx) { return list_blocked_courses(tx, viewer.user_id); });
    nlohmann::json data;
    data["none"] = all.empty();
    data["senders"] = nlohmann::json::array();
    for (const auto& c : all)
        data["senders"].push_back({{"sender", c.sender}, {"course", c.title}});
    co_return app.pages.render("blocked_senders", data, reader_of(viewer));
}

// One transaction, and idempotent: after a crash, a resent form does the same.
async::task<http::response> unblock_sender_form(gateway& app, http::request& request, const visitor& viewer)
{
    auto submitted = submitted_form(request);
    const auto sender = submitted.text("sender");
    submitted.reject_unread_fields();
    co_await app.db.transact([&](db::transaction& tx) {
        for (const auto& c : list_blocked_courses(tx, viewer.user_id))
            if (c.sender == sender)
                unblock_sender(tx, viewer.user_id, c.sender);
    });
    co_return http::response::redirect("/profile/blocked-senders");
}

} // namespace coursegate::web_gateway
