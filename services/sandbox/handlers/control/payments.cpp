// Payments and refunds with their details; the actions of a buyer, a bank or a forger; the shops' webhook URLs.
#include "domain/payments/provider_formats.hpp"
#include "domain/yookassa/api_error.hpp"
#include "handlers/control/request_helpers.hpp"
#include "handlers/control/routes.hpp"

#include <algorithm>
#include <cctype>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

// Exactly one member is set; the others are nullptr.
struct any_payment
{
    yookassa::payment* at_yookassa = nullptr;
    crypto_pay::invoice* at_crypto_pay = nullptr;
    stripe::session* at_stripe = nullptr;
};

any_payment find_any_payment(world& state, const std::string& id)
{
    state.yookassa.expire_overdue_payments();
    state.crypto_pay.expire_overdue_invoices();
    state.stripe.expire_overdue_sessions();
    any_payment out;
    out.at_stripe = state.stripe.find_session(id);
    out.at_yookassa = state.yookassa.find_payment(id);
    const auto number = to_integer(id);
    out.at_crypto_pay =
        number ? state.crypto_pay.find_invoice(*number) : state.crypto_pay.find_invoice(std::string_view(id));
    if (out.at_yookassa == nullptr && out.at_crypto_pay == nullptr && out.at_stripe == nullptr)
        throw not_found_error("payment", "no such payment");
    return out;
}

any_payment find_any_payment(world& state, const http::request& request)
{
    return find_any_payment(state, request.path_parameters.at("payment"));
}

json payment_summary_json(const world& state, const yookassa::payment& payment)
{
    return json{{"provider", "yookassa"}, {"payment", payment.id}, {"shop", payment.shop},
        {"status", base::name_of(payment.state)}, {"amount", format_decimal(payment.amount, rouble_digits)},
        {"currency", "RUB"}, {"returned", format_decimal(payment.refunded, rouble_digits)},
        {"title", payment.params.description}, {"payer", payment.params.customer},
        {"metadata", payment.params.metadata}, {"created_at", base::to_iso8601(payment.created_at)},
        {"paid_at", time_or_null(payment.paid_at)}, {"reason", payment.cancel_reason},
        {"return_url", payment.params.return_url},
        {"has_webhook", !state.yookassa.shops.at(payment.shop).webhook_url.empty()}};
}

json payment_summary_json(const world& state, const crypto_pay::invoice& invoice)
{
    return json{{"provider", "crypto_pay"}, {"payment", std::to_string(invoice.id)},
        {"shop", std::to_string(invoice.app)}, {"status", base::name_of(invoice.status)},
        {"amount", format_trimmed_decimal(invoice.params.amount, coin_digits)},
        {"currency", invoice.params.currency}, {"title", invoice.params.description},
        {"payer", invoice.payer == 0 ? "" : std::to_string(invoice.payer)},
        {"payload", invoice.params.payload}, {"created_at", base::to_iso8601(invoice.created_at)},
        {"paid_at", time_or_null(invoice.paid_at)}, {"return_url", invoice.params.button_url},
        {"has_webhook", !state.crypto_pay.apps.at(invoice.app).webhook_url.empty()}};
}

json payment_summary_json(const yookassa::refund& refund)
{
    return json{{"provider", "yookassa"}, {"refund", refund.id}, {"payment", refund.payment},
        {"status", base::name_of(refund.state)}, {"amount", format_decimal(refund.amount, rouble_digits)},
        {"currency", "RUB"}, {"made_by", refund.made_by},
        {"created_at", base::to_iso8601(refund.created_at)}};
}

json payment_summary_json(const crypto_pay::transfer& transfer)
{
    return json{{"provider", "crypto_pay"}, {"refund", std::to_string(transfer.id)},
        {"spend_id", transfer.spend_id}, {"status", "succeeded"},
        {"amount", format_trimmed_decimal(transfer.amount, coin_digits)}, {"currency", transfer.asset},
        {"payee", std::to_string(transfer.user)}, {"made_by", "api"},
        {"created_at", base::to_iso8601(transfer.completed_at)}};
}

std::string currency_code(const stripe::session& session)
{
    auto out = session.currency;
    std::ranges::transform(
        out, out.begin(), [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
    return out;
}

json payment_summary_json(const world& state, const stripe::session& session)
{
    auto return_url = session.success_url;
    constexpr std::string_view location = "{CHECKOUT_SESSION_ID}";
    if (const auto offset = return_url.find(location); offset != return_url.npos)
        return_url.replace(offset, location.size(), session.id);
    return json{{"provider", "stripe"}, {"payment", session.id}, {"payment_intent", session.intent},
        {"status", base::name_of(session.status)}, {"amount", format_decimal(session.amount, cent_digits)},
        {"currency", currency_code(session)}, {"returned", format_decimal(session.refunded, cent_digits)},
        {"title", session.title}, {"payer", session.email}, {"metadata", session.metadata},
        {"created_at", base::to_iso8601(session.created_at)}, {"paid_at", time_or_null(session.paid_at)},
        {"reason", session.decline_code}, {"return_url", return_url}, {"cancel_url", session.cancel_url},
        {"has_webhook", !state.stripe.accounts.at(session.account).webhook_url.empty()}};
}

json payment_summary_json(world& state, const stripe::reversal& reversal)
{
    return json{{"provider", "stripe"}, {reversal.made_by.empty() ? "dispute" : "refund", reversal.id},
        {"payment", reversal.session}, {"status", base::name_of(reversal.status)},
        {"amount", format_decimal(reversal.amount, cent_digits)},
        {"currency", currency_code(*state.stripe.find_session(reversal.session))},
        {"made_by", reversal.made_by}, {"created_at", base::to_iso8601(reversal.created_at)}};
}

json payment_summary_json(const world& state, const any_payment& payment)
{
    if (payment.at_stripe != nullptr)
        return payment_summary_json(state, *payment.at_stripe);
    return payment.at_yookassa != nullptr ? payment_summary_json(state, *payment.at_yookassa)
                                          : payment_summary_json(state, *payment.at_crypto_pay);
}

http::response list_all_payments(world& state, const http::request&)
{
    state.yookassa.expire_overdue_payments();
    state.crypto_pay.expire_overdue_invoices();
    state.stripe.expire_overdue_sessions();
    auto paid = json::array(), returned = json::array();
    for (const auto& p : state.yookassa.payments())
        paid.push_back(payment_summary_json(state, p));
    for (const auto& i : state.crypto_pay.invoices())
        paid.push_back(payment_summary_json(state, i));
    for (const auto& r : state.yookassa.refunds())
        returned.push_back(payment_summary_json(r));
    for (const auto& t : state.crypto_pay.transfers())
        returned.push_back(payment_summary_json(t));
    for (const auto& s : state.stripe.sessions())
        paid.push_back(payment_summary_json(state, s));
    for (const auto& r : state.stripe.refunds())
        returned.push_back(payment_summary_json(state, r));
    return control_response(json{{"payments", paid}, {"refunds", returned}});
}

http::response show_payment(world& state, const http::request& request)
{
    return control_response(payment_summary_json(state, find_any_payment(state, request)));
}

http::response list_webhook_deliveries(world& state, const http::request&)
{
    auto out = json::array();
    for (const auto& delivery : state.webhook_log)
        out.push_back(
            json{{"at", base::to_iso8601(delivery->at)}, {"provider", base::name_of(delivery->provider)},
                {"event", delivery->event}, {"object", delivery->object}, {"fault", delivery->fault},
                {"attempt_count", delivery->tries}, {"status", delivery->status}});
    return control_response(json{{"notifications", out}});
}

// False: the payment is already paid or over. `twice`: the shop gets the webhook twice.
bool complete_payment(world& state, const std::string& id, std::int64_t payer, bool twice)
{
    const auto payment = find_any_payment(state, id);
    if (payment.at_yookassa != nullptr) {
        if (!state.yookassa.pay(*payment.at_yookassa))
            return false;
        if (twice)
            state.yookassa.on_event("payment." + std::string(base::name_of(payment.at_yookassa->state)), id);
        return true;
    }
    if (payment.at_stripe != nullptr) {
        if (!state.stripe.pay_session(*payment.at_stripe))
            return false;
        if (twice)
            state.stripe.on_event("checkout.session.completed", *payment.at_stripe, nullptr);
        return true;
    }
    if (!state.crypto_pay.pay_invoice(*payment.at_crypto_pay, payer))
        return false;
    if (twice)
        state.crypto_pay.on_paid(*payment.at_crypto_pay);
    return true;
}

http::response pay_now_or_later(world& state, payment_webhooks& webhooks, const http::request& request)
{
    fields body(request.body);
    const auto payer =
        body.integer("user", 1, any_id).value_or(world::first_student + world::telegram_offset);
    const auto wait = body.integer("after_ms", 0, 86'400'000).value_or(0);
    const bool twice = body.flag("twice").value_or(false);
    body.reject_unknown();
    const auto payment = find_any_payment(state, request);
    const auto id = request.path_parameters.at("payment");
    if (wait > 0) {
        webhooks.run_later(std::chrono::milliseconds(wait),
            [&state, id, payer, twice] { complete_payment(state, id, payer, twice); });
        return control_response(payment_summary_json(state, payment), 202);
    }
    if (!complete_payment(state, id, payer, twice))
        throw conflict_error("payment", "the payment is already paid or closed");
    return control_response(payment_summary_json(state, payment));
}

http::response decline_payment(world& state, const http::request& request)
{
    fields body(request.body);
    const auto reason = body.text("reason").value_or("insufficient_funds");
    body.reject_unknown();
    const auto payment = find_any_payment(state, request);
    if (payment.at_stripe != nullptr) {
        const bool expires = reason == "expired"; // open set
        if (!(expires ? state.stripe.expire_session(*payment.at_stripe)
                      : state.stripe.decline_card(*payment.at_stripe, reason)))
            throw conflict_error("payment", "the payment is already paid or closed");
        return control_response(payment_summary_json(state, payment));
    }
    if (payment.at_yookassa == nullptr)
        throw conflict_error("payment", "a Crypto Pay invoice cannot be declined, only left unpaid");
    if (!state.yookassa.decline_payment(*payment.at_yookassa, "payment_network", reason))
        throw conflict_error("payment", "the payment is already paid or closed");
    return control_response(payment_summary_json(state, payment));
}

// From now on the bank declines charges of the card that this payment saved. An empty reason ends that.
http::response set_saved_card(world& state, const http::request& request)
{
    fields body(request.body);
    const auto reason = body.text("reason").value_or("");
    body.reject_unknown();
    const auto payment = find_any_payment(state, request);
    if (payment.at_stripe != nullptr && !payment.at_stripe->card.empty())
        state.stripe.require_card(payment.at_stripe->account, payment.at_stripe->card).decline_code = reason;
    else if (payment.at_yookassa != nullptr && payment.at_yookassa->params.saves_method)
        payment.at_yookassa->decline_reason = reason;
    else
        throw conflict_error("payment", "the payment has saved no card");
    return control_response(payment_summary_json(state, payment));
}

// A refund that the shop's owner makes manually.
http::response refund_from_dashboard(world& state, const http::request& request)
{
    fields body(request.body);
    const auto payment = find_any_payment(state, request);
    if (payment.at_crypto_pay != nullptr)
        throw conflict_error("payment", "Crypto Pay does not support refunds");
    const auto left = payment.at_stripe != nullptr
                          ? payment.at_stripe->amount - payment.at_stripe->refunded
                          : payment.at_yookassa->amount - payment.at_yookassa->refunded;
    const auto text = body.text("amount");
    body.reject_unknown();
    const auto amount = text ? parse_decimal(*text, rouble_digits) : left;
    if (!amount)
        throw bad_field("amount", "must be a string such as 100.00");
    try {
        if (payment.at_stripe != nullptr)
            return control_response(payment_summary_json(state, state.stripe.create_refund(*payment.at_stripe,
                                                                    amount, {}, "cabinet")),
                201);
        return control_response(payment_summary_json(state.yookassa.create_refund(
                                    *payment.at_yookassa, *amount, "", {}, "cabinet")),
            201);
    }
    catch (const yookassa::api_error& error) {
        throw conflict_error("amount", error.what());
    }
    catch (const stripe::api_error& error) {
        throw conflict_error("amount", error.what());
    }
}

// The buyer's bank opens a dispute at Stripe, or decides it.
http::response dispute_payment(world& state, const http::request& request)
{
    fields body(request.body);
    using enum stripe::reversal_status;
    const auto status =
        body.choice<stripe::reversal_status>("status", {needs_response, won, lost}).value_or(needs_response);
    body.reject_unknown();
    const auto payment = find_any_payment(state, request);
    if (payment.at_stripe == nullptr)
        throw conflict_error("payment", "only Stripe reports disputes");
    try {
        return control_response(
            payment_summary_json(state, state.stripe.open_or_close_dispute(*payment.at_stripe, status)));
    }
    catch (const stripe::api_error& error) {
        throw conflict_error("status", error.what());
    }
}

http::response settle_refund(world& state, const http::request& request)
{
    fields body(request.body);
    const auto reason = body.text("reason").value_or("");
    body.reject_unknown();
    if (auto* const at_stripe = state.stripe.find_refund(request.path_parameters.at("refund"))) {
        state.stripe.settle_refund(*at_stripe, reason);
        return control_response(payment_summary_json(state, *at_stripe));
    }
    auto* const refund = state.yookassa.find_refund(request.path_parameters.at("refund"));
    if (refund == nullptr)
        throw not_found_error("refund", "no such refund");
    state.yookassa.settle_refund(*refund, reason);
    return control_response(payment_summary_json(*refund));
}

http::response forge_webhook(world& state, payment_webhooks& webhooks, const http::request& request)
{
    const auto payment = find_any_payment(state, request);
    if (!payment_summary_json(state, payment)["has_webhook"].get<bool>())
        throw conflict_error("payment", "the shop has no webhook URL");
    if (payment.at_yookassa != nullptr)
        webhooks.send_forged_payment(*payment.at_yookassa);
    else if (payment.at_stripe != nullptr)
        webhooks.send_forged_payment(*payment.at_stripe);
    else
        webhooks.send_forged_payment(*payment.at_crypto_pay);
    return control_response(payment_summary_json(state, payment), 202);
}

http::response list_shops(world& state, const http::request&)
{
    auto at_yookassa = json::array(), at_crypto_pay = json::array();
    for (const auto& [id, s] : state.yookassa.shops)
        at_yookassa.push_back(json{{"shop", id}, {"secret_key", s.secret_key}, {"webhook_url", s.webhook_url},
            {"receipts", s.sends_receipts}});
    for (const auto& [id, app] : state.crypto_pay.apps) {
        json coins;
        for (const auto& [asset, parts] : app.coins)
            coins[asset] = format_trimmed_decimal(parts, coin_digits);
        at_crypto_pay.push_back(json{{"app", id}, {"token", app.token}, {"name", app.name},
            {"webhook_url", app.webhook_url}, {"transfers", app.may_transfer}, {"coins", coins}});
    }
    auto at_stripe = json::array();
    for (const auto& [key, a] : state.stripe.accounts)
        at_stripe.push_back(json{{"secret_key", a.secret_key}, {"webhook_url", a.webhook_url},
            {"signing_secret", a.signing_secret}});
    return control_response(
        json{{"yookassa", at_yookassa}, {"stripe", at_stripe}, {"crypto_pay", at_crypto_pay}});
}

std::string read_webhook_url(fields& body, const std::string& current_url)
{
    const auto out = body.text("webhook_url").value_or(current_url);
    if (!out.empty() && !out.starts_with("http"))
        throw bad_field("webhook_url", "must be a URL, or an empty string for none");
    return out;
}

// Creates the shop, or changes the given fields.
http::response set_yookassa_shop(world& state, const http::request& request)
{
    fields body(request.body);
    const auto id = body.text("shop").value_or(yookassa::yookassa_shop::first_shop);
    const auto existing = state.yookassa.shops.find(id);
    auto shop = existing == state.yookassa.shops.end() ? yookassa::shop{id, "test_" + id, "", true}
                                                       : existing->second;
    shop.secret_key = body.text("secret_key").value_or(shop.secret_key);
    shop.webhook_url = read_webhook_url(body, shop.webhook_url);
    shop.sends_receipts = body.flag("receipts").value_or(shop.sends_receipts);
    shop.allows_recurring = body.flag("recurring").value_or(shop.allows_recurring);
    body.reject_unknown();
    state.yookassa.shops[id] = shop;
    return list_shops(state, request);
}

http::response set_stripe_account(world& state, const http::request& request)
{
    fields body(request.body);
    const auto key = body.text("secret_key").value_or(stripe::stripe_checkout::first_key);
    const auto existing = state.stripe.accounts.find(key);
    auto account = existing == state.stripe.accounts.end()
                       ? stripe::account{key, "", stripe::stripe_checkout::first_signing_secret}
                       : existing->second;
    account.webhook_url = read_webhook_url(body, account.webhook_url);
    account.secret_key = body.text("rotated_key").value_or(account.secret_key);
    account.signing_secret = body.text("signing_secret").value_or(account.signing_secret);
    body.reject_unknown();
    state.stripe.accounts[key] = account;
    return list_shops(state, request);
}

http::response set_crypto_pay_app(world& state, const http::request& request)
{
    fields body(request.body);
    const auto token = body.text("token").value_or(crypto_pay::crypto_pay_app::first_token);
    const auto number = to_integer(std::string_view(token).substr(0, token.find(':')));
    if (!number || *number < 1 || !token.contains(':'))
        throw bad_field("token", "must have the form ID:SECRET");
    const auto* const existing = state.crypto_pay.find_app(token);
    if (existing == nullptr && state.crypto_pay.apps.contains(*number))
        throw conflict_error("token", "an app with this ID already exists");
    const auto address = read_webhook_url(body, existing == nullptr ? std::string() : existing->webhook_url);
    const auto transfers = body.flag("transfers");
    body.reject_unknown();
    auto& app = existing == nullptr ? state.crypto_pay.add_app(token, "App " + std::to_string(*number))
                                    : state.crypto_pay.apps.at(*number);
    app.webhook_url = address;
    app.may_transfer = transfers.value_or(app.may_transfer);
    return list_shops(state, request);
}

} // namespace

std::vector<http::route> payment_routes(world& state, payment_webhooks& webhooks)
{
    static const std::vector<control_route> all{
        {"GET", "payments", list_all_payments},
        {"GET", "payments/webhooks", list_webhook_deliveries},
        {"GET", "payments/shops", list_shops},
        {"PUT", "payments/yookassa", set_yookassa_shop},
        {"PUT", "payments/stripe", set_stripe_account},
        {"PUT", "payments/crypto-pay", set_crypto_pay_app},
        {"GET", "payments/{payment}", show_payment},
        {"POST", "payments/{payment}/refuse", decline_payment},
        {"POST", "payments/{payment}/card", set_saved_card},
        {"POST", "payments/{payment}/refund", refund_from_dashboard},
        {"POST", "payments/{payment}/dispute", dispute_payment},
        {"POST", "payments/refunds/{refund}", settle_refund},
    };
    auto out = control_routes(state, all);
    out.push_back({"POST", "/control/payments/{payment}/pay",
        [&state, &webhooks](http::request& request) -> async::task<http::response> {
            co_return with_error_handling([&] { return pay_now_or_later(state, webhooks, request); });
        }});
    out.push_back({"POST", "/control/payments/{payment}/forge",
        [&state, &webhooks](http::request& request) -> async::task<http::response> {
            co_return with_error_handling([&] { return forge_webhook(state, webhooks, request); });
        }});
    return out;
}

} // namespace coursegate::sandbox
