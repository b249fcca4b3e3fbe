#include "handlers/profile/block_sender.hpp"

#include "storage/accounts/refused_senders.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

async::task<http::response> answer(gateway& g, http::request& request, base::uuid token, bool refuses)
{
    auto body = [&](db::transaction& tx) {
        if (refuses)
            refuse_senders(tx, token);
        return has_refused_senders(tx, token);
    };
    const auto is_refused = co_await g.db.transact(body);
    if (!is_refused)
        co_return g.pages.problem(404, reader_of(request));
    nlohmann::json data;
    data["token"] = base::to_string(token);
    data["is_refused"] = *is_refused;
    auto out = g.pages.show("block_sender", data, reader_of(request));
    out.headers.set("Cache-Control", "no-store");
    co_return out;
}

// No notice has the nil id.
base::uuid token_in(const std::string& text)
{
    const auto token = base::parse_uuid(text);
    return token ? *token : base::uuid{};
}

} // namespace

async::task<http::response> block_sender_page(gateway& g, http::request& request)
{
    const auto token = token_in(request.query.get("token").value_or(""));
    co_return co_await answer(g, request, token, false);
}

// The form needs no csrf field: no cookie counts here, and another site does not know the token.
// A crash before COMMIT changes nothing. After COMMIT, a resent form finds the sender refused.
async::task<http::response> block_sender_form(gateway& g, http::request& request)
{
    auto f = sent_form(request);
    const auto token = token_in(f.text("token"));
    f.finish();
    co_return co_await answer(g, request, token, true);
}

} // namespace coursegate::web_gateway
