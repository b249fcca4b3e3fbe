// The playback token routes; routes.hpp describes them. Each is one transaction. If its response is lost, the page
// asks again, and the new viewing replaces the lost one of the same browser without a prompt.
#include "handlers/playback_auth/edge_auth.hpp"
#include "handlers/playback_auth/routes.hpp"
#include "storage/playback_auth/viewing_sessions.hpp"
#include "storage/streams/streams.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>
#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <stdexcept>

namespace coursegate::stage {
namespace {

using texts::msg;

std::string token_denial_message(const site::page_translator& tr, const token_decision& decision)
{
    const auto device = decision.other_device;
    switch (decision.verdict) {
    case token_verdict::elsewhere:
        return device == device_type::phone    ? tr.text(msg("You are watching on a phone. Continue here?"))
               : device == device_type::tablet ? tr.text(msg("You are watching on a tablet. Continue here?"))
               : device == device_type::computer
                   ? tr.text(msg("You are watching on a computer. Continue here?"))
                   : tr.text(msg("You are watching on another device. Continue here?"));
    case token_verdict::moved:
        return device == device_type::phone ? tr.text(msg("You continued watching on a phone."))
               : device == device_type::tablet
                   ? tr.text(msg("You continued watching on a tablet."))
                   : tr.text(msg("You continued watching in another window or on another device."));
    case token_verdict::returned:
        return tr.text(
            msg("Your ticket was returned or transferred, or your access to this stream has expired."));
    case token_verdict::ended:
        return tr.text(msg("The live stream has ended."));
    case token_verdict::cancelled:
        return tr.text(msg("This event has been cancelled."));
    case token_verdict::too_often:
        return tr.text(msg("Too many playback attempts. Try again in ten minutes."));
    case token_verdict::watch:
    case token_verdict::no_ticket:
        break;
    }
    return tr.text(msg("You need a ticket to watch."));
}

nlohmann::json token_denial_json(const context& ctx, const visitor& viewer, const token_decision& decision)
{
    const site::page_translator tr(ctx.pages, viewer);
    nlohmann::json out{
        {"verdict", site::json_of(decision.verdict)}, {"sentence", token_denial_message(tr, decision)}};
    if (decision.verdict == token_verdict::elsewhere || decision.verdict == token_verdict::moved)
        out["button"] = tr.text(msg("Watch here"));
    return out;
}

struct token_response
{
    nlohmann::json body;
    bool is_over = false;
};

async::task<token_response> request_viewer_token(
    const context& ctx, base::uuid id, const visitor& viewer, const token_request& params)
{
    const auto token = new_viewer_token(ctx, id);
    co_return co_await ctx.db.transact([&](db::transaction& tx) -> token_response {
        const auto stream = find_stream(tx, id);
        // A wrong id gets the same response as a show that is hidden from the user.
        const auto decision =
            stream ? issue_playback_token(tx, *stream, viewer, params, token, ctx.settings.devices_per_ticket)
                   : token_decision{token_verdict::no_ticket};
        if (decision.verdict != token_verdict::watch)
            return {token_denial_json(ctx, viewer, decision)};
        const auto address = ctx.settings.media_url + "/media/" + token + "/" + base::to_string(id) + "/";
        return {{{"verdict", site::json_of(decision.verdict)}, {"token", token}, {"base", address}},
            stream->is_over()};
    });
}

http::response with_no_store(http::response out)
{
    out.headers.set("Cache-Control", "no-store");
    return out;
}

async::task<http::response> handle_page_token(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const token_request params{form.text_or("token", ""), form.text_or("take_over", "") == "1"};
    form.reject_unread_fields();
    const auto result = co_await request_viewer_token(ctx, site::path_uuid(request, "id"), viewer, params);
    co_return with_no_store(http::response::json(200, result.body));
}

async::task<http::response> handle_api_token(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const token_request params{
        body.optional_text("token").value_or(""), body.optional_flag("take_over").value_or(false)};
    body.reject_unread_fields();
    const auto result =
        co_await request_viewer_token(ctx, site::path_uuid(request, "show_id"), viewer, params);
    co_return with_no_store(http::response::json(200, result.body));
}

// The page stays free of tokens, and only a browser that plays this playlist begins a viewing session.
async::task<http::response> serve_noscript_playlist(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const token_request params;
    const auto result = co_await request_viewer_token(ctx, site::path_uuid(request, "id"), viewer, params);
    if (!result.body.contains("base"))
        co_return with_no_store(http::response::text(403, result.body["sentence"].get<std::string>()));
    const auto address =
        result.body["base"].get<std::string>() + (result.is_over ? "recording/index.m3u8" : "index.m3u8");
    co_return with_no_store(http::response::text(200,
        "#EXTM3U\n#EXT-X-STREAM-INF:BANDWIDTH=2500000\n" + address + "\n", "application/vnd.apple.mpegurl"));
}

// The takeover without JavaScript. The token is discarded, but its viewing session holds the device slot until the same
// browser's playlist request replaces it.
async::task<http::response> handle_device_takeover(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::submitted_form(request).reject_unread_fields();
    const token_request params{.takes_over = true};
    co_await request_viewer_token(ctx, site::path_uuid(request, "id"), viewer, params);
    co_return http::response::redirect("/live/" + base::to_string(site::path_uuid(request, "id")));
}

} // namespace

// 128 random bits, and a checksum with which an edge drops forged tokens without calling stage. nginx's secure_link
// knows only MD5. The checksum grants no access: the row in `viewing_sessions` does.
std::string new_viewer_token(const context& ctx, const base::uuid& show_id)
{
    const auto random = base::to_base64url(base::random_bytes(16));
    const auto text = random + base::to_string(show_id) + " " + ctx.settings.media_token.expose();
    std::array<unsigned char, 16> sum{};
    if (EVP_Digest(text.data(), text.size(), sum.data(), nullptr, EVP_md5(), nullptr) != 1)
        throw std::runtime_error("OpenSSL does not support MD5");
    return random + base::to_base64url(std::string(sum.begin(), sum.end()));
}

void add_playback_auth_data(db::transaction& tx, const context& ctx, const stream& stream,
    const visitor& viewer, nlohmann::json& data, std::vector<std::string>&)
{
    if (const auto other = find_other_device(tx, stream.show_id, viewer, ctx.settings.devices_per_ticket)) {
        data["gate"]["question"] = token_denial_json(ctx, viewer, *other);
        data["gate"]["question"]["action"] = stream.viewer_page_path() + "/take-over";
    }
    else
        data["gate"]["playlist"] = stream.viewer_page_path() + "/picture.m3u8";
}

void wire_playback_auth(wiring& wiring)
{
    const auto by = site::with_context(wiring.ctx);
    wiring.add({{"POST", "/live/{id}/token", by(handle_page_token)},
        {"GET", "/live/{id}/picture.m3u8", by(serve_noscript_playlist)},
        {"POST", "/live/{id}/take-over", by(handle_device_takeover)},
        {"POST", "/v1/me/streams/{show_id}/token", by(handle_api_token)}});
    wire_edge_auth(wiring);
    wiring.daemon.run_periodically(std::chrono::hours(1), "purge-viewings",
        [&db = wiring.ctx.db] { return db.transact(purge_viewings); });
}

} // namespace coursegate::stage
