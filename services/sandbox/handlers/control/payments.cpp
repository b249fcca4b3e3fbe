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

any_payment find_any_payment(world& w, const std::string& id)
{
    w.yookassa.expire_overdue_payments();
    w.crypto_pay.expire_overdue_invoices();
    w.stripe.expire_session();
    any_payment out;
    out.at_stripe = w.stripe.find_session(id);
    out.at_yookassa = w.yookassa.find_payment(id);
    const auto number = to_integer(id);
    out.at_crypto_pay =
        number ? w.crypto_pay.find_invoice(*number) : w.crypto_pay.find_invoice(std::string_view(id));
    if (out.at_yookassa == nullptr && out.at_crypto_pay == nullptr && out.at_stripe == nullptr)
        throw not_found_error("payment", "no such payment");
    return out;
}

any_payment find_any_payment(world& w, const http::request& r)
{
    return find_any_payment(w, r.path_parameters.at("payment"));
}

json payment_summary_json(const world& w, const yookassa::payment& p)
{
    return json{{"provider", "yookassa"}, {"payment", p.id}, {"shop", p.shop},
        {"status", base::name_of(p.state)}, {"amount", format_decimal(p.amount, rouble_digits)},
        {"currency", "RUB"}, {"returned", format_decimal(p.refunded, rouble_digits)},
        {"title", p.params.description}, {"payer", p.params.customer}, {"metadata", p.params.metadata},
        {"created_at", base::to_iso8601(p.created_at)}, {"paid_at", time_or_null(p.paid_at)},
        {"reason", p.cancel_reason}, {"return_url", p.params.return_url},
        {"tells_shop", !w.yookassa.shops.at(p.shop).webhook_url.empty()}};
}

json payment_summary_json(const world& w, const crypto_pay::invoice& i)
{
    return json{{"provider", "crypto_pay"}, {"payment", std::to_string(i.id)},
        {"shop", std::to_string(i.app)}, {"status", base::name_of(i.status)},
        {"amount", format_trimmed_decimal(i.params.amount, coin_digits)}, {"currency", i.params.currency},
        {"title", i.params.description}, {"payer", i.payer == 0 ? "" : std::to_string(i.payer)},
        {"payload", i.params.payload}, {"created_at", base::to_iso8601(i.created_at)},
        {"paid_at", time_or_null(i.paid_at)}, {"return_url", i.params.button_url},
        {"tells_shop", !w.crypto_pay.apps.at(i.app).webhook_url.empty()}};
}

json payment_summary_json(const yookassa::refund& r)
{
    return json{{"provider", "yookassa"}, {"refund", r.id}, {"payment", r.payment},
        {"status", base::name_of(r.state)}, {"amount", format_decimal(r.amount, rouble_digits)},
        {"currency", "RUB"}, {"made_by", r.made_by}, {"created_at", base::to_iso8601(r.created_at)}};
}

json payment_summary_json(const crypto_pay::transfer& t)
{
    return json{{"provider", "crypto_pay"}, {"refund", std::to_string(t.id)}, {"spend_id", t.spend_id},
        {"status", "succeeded"}, {"amount", format_trimmed_decimal(t.amount, coin_digits)},
        {"currency", t.asset}, {"payee", std::to_string(t.user)}, {"made_by", "api"},
        {"created_at", base::to_iso8601(t.completed_at)}};
}

std::string currency_code(const stripe::session& s)
{
    auto out = s.currency;
    std::ranges::transform(
        out, out.begin(), [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
    return out;
}

json payment_summary_json(const world& w, const stripe::session& s)
{
    auto back = s.success_url;
    constexpr std::string_view location = "{CHECKOUT_SESSION_ID}";
    if (const auto at = back.find(location); at != back.npos)
        back.replace(at, location.size(), s.id);
    return json{{"provider", "stripe"}, {"payment", s.id}, {"payment_intent", s.intent},
        {"status", base::name_of(s.status)}, {"amount", format_decimal(s.amount, cent_digits)},
        {"currency", currency_code(s)}, {"returned", format_decimal(s.refunded, cent_digits)},
        {"title", s.title}, {"payer", s.email}, {"metadata", s.metadata},
        {"created_at", base::to_iso8601(s.created_at)}, {"paid_at", time_or_null(s.paid_at)},
        {"reason", s.decline_code}, {"return_url", back}, {"cancel_url", s.cancel_url},
        {"tells_shop", !w.stripe.accounts.at(s.account).webhook_url.empty()}};
}

json payment_summary_json(world& w, const stripe::reversal& r)
{
    return json{{"provider", "stripe"}, {r.made_by.empty() ? "dispute" : "refund", r.id},
        {"payment", r.session}, {"status", base::name_of(r.status)},
        {"amount", format_decimal(r.amount, cent_digits)},
        {"currency", currency_code(*w.stripe.find_session(r.session))}, {"made_by", r.made_by},
        {"created_at", base::to_iso8601(r.created_at)}};
}

json payment_summary_json(const world& w, const any_payment& p)
{
    if (p.at_stripe != nullptr)
        return payment_summary_json(w, *p.at_stripe);
    return p.at_yookassa != nullptr ? payment_summary_json(w, *p.at_yookassa)
                                    : payment_summary_json(w, *p.at_crypto_pay);
}

http::response list_all_payments(world& w, const http::request&)
{
    w.yookassa.expire_overdue_payments();
    w.crypto_pay.expire_overdue_invoices();
    w.stripe.expire_session();
    auto paid = json::array(), returned = json::array();
    for (const auto& p : w.yookassa.payments())
        paid.push_back(payment_summary_json(w, p));
    for (const auto& i : w.crypto_pay.invoices())
        paid.push_back(payment_summary_json(w, i));
    for (const auto& r : w.yookassa.refunds())
        returned.push_back(payment_summary_json(r));
    for (const auto& t : w.crypto_pay.transfers())
        returned.push_back(payment_summary_json(t));
    for (const auto& s : w.stripe.sessions())
        paid.push_back(payment_summary_json(w, s));
    for (const auto& r : w.stripe.refunds())
        returned.push_back(payment_summary_json(w, r));
    return control_response(json{{"payments", paid}, {"refunds", returned}});
}

http::response show_payment(world& w, const http::request& r)
{
    return control_response(payment_summary_json(w, find_any_payment(w, r)));
}

http::response list_webhook_deliveries(world& w, const http::request&)
{
    auto out = json::array();
    for (const auto& n : w.webhook_log)
        out.push_back(json{{"at", base::to_iso8601(n->at)}, {"provider", base::name_of(n->provider)},
            {"event", n->event}, {"object", n->object}, {"fault", n->fault}, {"attempt_count", n->tries},
            {"status", n->status}});
    return control_response(json{{"notifications", out}});
}

// False: the payment is already paid or over. `twice`: the shop gets the webhook twice.
bool complete_payment(world& w, const std::string& id, std::int64_t payer, bool twice)
{
    const auto p = find_any_payment(w, id);
    if (p.at_yookassa != nullptr) {
        if (!w.yookassa.pay(*p.at_yookassa))
            return false;
        if (twice)
            w.yookassa.on_event("payment." + std::string(base::name_of(p.at_yookassa->state)), id);
        return true;
    }
    if (p.at_stripe != nullptr) {
        if (!w.stripe.pay_session(*p.at_stripe))
            return false;
        if (twice)
            w.stripe.on_event("checkout.session.completed", *p.at_stripe, nullptr);
        return true;
    }
    if (!w.crypto_pay.pay_invoice(*p.at_crypto_pay, payer))
        return false;
    if (twice)
        w.crypto_pay.on_paid(*p.at_crypto_pay);
    return true;
}

http::response pay_now_or_later(world& w, payment_webhooks& webhooks, const http::request& r)
{
    fields f(r.body);
    const auto payer = f.integer("user", 1, any_id).value_or(world::first_student + world::telegram_offset);
    const auto wait = f.integer("after_ms", 0, 86'400'000).value_or(0);
    const bool twice = f.flag("twice").value_or(false);
    f.reject_unknown();
    const auto p = find_any_payment(w, r);
    const auto id = r.path_parameters.at("payment");
    if (wait > 0) {
        webhooks.run_later(std::chrono::milliseconds(wait),
            [&w, id, payer, twice] { complete_payment(w, id, payer, twice); });
        return control_response(payment_summary_json(w, p), 202);
    }
    if (!complete_payment(w, id, payer, twice))
        throw conflict_error("payment", "the payment is already paid or closed");
    return control_response(payment_summary_json(w, p));
}

http::response decline_payment(world& w, const http::request& r)
{
    fields f(r.body);
    const auto reason = f.text("reason").value_or("insufficient_funds");
    f.reject_unknown();
    const auto p = find_any_payment(w, r);
    if (p.at_stripe != nullptr) {
        if (!(reason == "expired" ? w.stripe.expire_session(*p.at_stripe)
                                  : w.stripe.decline_card(*p.at_stripe, reason)))
            throw conflict_error("payment", "the payment is already paid or closed");
        return control_response(payment_summary_json(w, p));
    }
    if (p.at_yookassa == nullptr)
        throw conflict_error("payment", "a Crypto Pay invoice cannot be declined, only left unpaid");
    if (!w.yookassa.decline_payment(*p.at_yookassa, "payment_network", reason))
        throw conflict_error("payment", "the payment is already paid or closed");
    return control_response(payment_summary_json(w, p));
}

// From now on the bank declines charges of the card that this payment saved. An empty reason ends that.
http::response set_saved_card(world& w, const http::request& r)
{
    fields f(r.body);
    const auto reason = f.text("reason").value_or("");
    f.reject_unknown();
    const auto p = find_any_payment(w, r);
    if (p.at_stripe != nullptr && !p.at_stripe->card.empty())
        w.stripe.require_card(p.at_stripe->account, p.at_stripe->card).decline_code = reason;
    else if (p.at_yookassa != nullptr && p.at_yookassa->params.saves_method)
        p.at_yookassa->decline_reason = reason;
    else
        throw conflict_error("payment", "the payment has saved no card");
    return control_response(payment_summary_json(w, p));
}

// A refund that the shop's owner makes manually.
http::response refund_from_dashboard(world& w, const http::request& r)
{
    fields f(r.body);
    const auto p = find_any_payment(w, r);
    if (p.at_crypto_pay != nullptr)
        throw conflict_error("payment", "Crypto Pay does not support refunds");
    const auto left = p.at_stripe != nullptr ? p.at_stripe->amount - p.at_stripe->refunded
                                             : p.at_yookassa->amount - p.at_yookassa->refunded;
    const auto text = f.text("amount");
    f.reject_unknown();
    const auto amount = text ? parse_decimal(*text, rouble_digits) : left;
    if (!amount)
        throw bad_field("amount", "must be a string such as 100.00");
    try {
        if (p.at_stripe != nullptr)
            return control_response(
                payment_summary_json(w, w.stripe.create_refund(*p.at_stripe, amount, {}, "cabinet")), 201);
        return control_response(
            payment_summary_json(w.yookassa.create_refund(*p.at_yookassa, *amount, "", {}, "cabinet")), 201);
    }
    catch (const yookassa::api_error& why) {
        throw conflict_error("amount", why.what());
    }
    catch (const stripe::api_error& why) {
        throw conflict_error("amount", why.what());
    }
}

// The buyer's bank opens a dispute at Stripe, or decides it.
http::response dispute_payment(world& w, const http::request& r)
{
    fields f(r.body);
    using enum stripe::reversal_status;
    const auto status =
        f.choice<stripe::reversal_status>("status", {needs_response, won, lost}).value_or(needs_response);
    f.reject_unknown();
    const auto p = find_any_payment(w, r);
    if (p.at_stripe == nullptr)
        throw conflict_error("payment", "only Stripe reports disputes");
    try {
        return control_response(
            payment_summary_json(w, w.stripe.open_or_close_dispute(*p.at_stripe, status)));
    }
    catch (const stripe::api_error& why) {
        throw conflict_error("status", why.what());
    }
}

http::response settle_refund(world& w, const http::request& r)
{
    fields f(r.body);
    const auto reason = f.text("reason").value_or("");
    f.reject_unknown();
    if (auto* const at_stripe = w.stripe.find_refund(r.path_parameters.at("refund"))) {
        w.stripe.settle_refund(*at_stripe, reason);
        return control_response(payment_summary_json(w, *at_stripe));
    }
    auto* const one = w.yookassa.find_refund(r.path_parameters.at("refund"));
    if (one == nullptr)
        throw not_found_error("refund", "no such refund");
    w.yookassa.settle_refund(*one, reason);
    return control_response(payment_summary_json(*one));
}

http::response forge_webhook(world& w, payment_webhooks& webhooks, const http::request& r)
{
    const auto p = find_any_payment(w, r);
    if (!payment_summary_json(w, p)["tells_shop"].get<bool>())
        throw conflict_error("payment", "the shop has no webhook URL");
    if (p.at_yookassa != nullptr)
        webhooks.send_forged_payment(*p.at_yookassa);
    else if (p.at_stripe != nullptr)
        webhooks.send_forged_payment(*p.at_stripe);
    else
        webhooks.send_forged_payment(*p.at_crypto_pay);
    return control_response(payment_summary_json(w, p), 202);
}

http::response list_shops(world& w, const http::request&)
{
    auto at_yookassa = json::array(), at_crypto_pay = json::array();
    for (const auto& [id, s] : w.yookassa.shops)
        at_yookassa.push_back(json{{"shop", id}, {"secret_key", s.secret_key}, {"webhook_url", s.webhook_url},
            {"receipts", s.sends_receipts}});
    for (const auto& [id, a] : w.crypto_pay.apps) {
        json coins;
        for (const auto& [asset, parts] : a.coins)
            coins[asset] = format_trimmed_decimal(parts, coin_digits);
        at_crypto_pay.push_back(json{{"app", id}, {"token", a.token}, {"name", a.name},
            {"webhook_url", a.webhook_url}, {"transfers", a.may_transfer}, {"coins", coins}});
    }
    auto at_stripe = json::array();
    for (const auto& [key, a] : w.stripe.accounts)
        at_stripe.push_back(json{{"secret_key", a.secret_key}, {"webhook_url", a.webhook_url},
            {"signing_secret", a.signing_secret}});
    return control_response(
        json{{"yookassa", at_yookassa}, {"stripe", at_stripe}, {"crypto_pay", at_crypto_pay}});
}

std::string read_webhook_url(fields& f, const std::string& was)
{
    const auto out = f.text("webhook_url").value_or(was);
    if (!out.empty() && !out.starts_with("http"))
        throw bad_field("webhook_url", "must be a URL, or an empty string for none");
    return out;
}

// Creates the shop, or changes the given fields.
http::response set_yookassa_shop(world& w, const http::request& r)
{
    fields f(r.body);
    const auto id = f.text("shop").value_or(yookassa::yookassa_shop::first_shop);
    const auto known = w.yookassa.shops.find(id);
    auto s = known == w.yookassa.shops.end() ? yookassa::shop{id, "test_" + id, "", true} : known->second;
    s.secret_key = f.text("secret_key").value_or(s.secret_key);
    s.webhook_url = read_webhook_url(f, s.webhook_url);
    s.sends_receipts = f.flag("receipts").value_or(s.sends_receipts);
    s.allows_recurring = f.flag("recurring").value_or(s.allows_recurring);
    f.reject_unknown();
    w.yookassa.shops[id] = s;
    return list_shops(w, r);
}

http::response set_stripe_account(world& w, const http::request& r)
{
    fields f(r.body);
    const auto key = f.text("secret_key").value_or(stripe::stripe_checkout::first_key);
    const auto known = w.stripe.accounts.find(key);
    auto a = known == w.stripe.accounts.end()
                 ? stripe::account{key, "", stripe::stripe_checkout::first_signing_secret}
                 : known->second;
    a.webhook_url = read_webhook_url(f, a.webhook_url);
    a.secret_key = f.text("rotated_key").value_or(a.secret_key);
    a.signing_secret = f.text("signing_secret").value_or(a.signing_secret);
    f.reject_unknown();
    w.stripe.accounts[key] = a;
    return list_shops(w, r);
}

http::response set_crypto_pay_app(world& w, const http::request& r)
{
    fields f(r.body);
    const auto token = f.text("token").value_or(crypto_pay::crypto_pay_app::first_token);
    const auto number = to_integer(std::string_view(token).substr(0, token.find(':')));
    if (!number || *number < 1 || token.find(':') == std::string::npos)
        throw bad_field("token", "must have the form ID:SECRET");
    const auto* const known = w.crypto_pay.find_app(token);
    if (known == nullptr && w.crypto_pay.apps.contains(*number))
        throw conflict_error("token", "an app with this ID already exists");
    const auto address = read_webhook_url(f, known == nullptr ? std::string() : known->webhook_url);
    const auto transfers = f.flag("transfers");
    f.reject_unknown();
    auto& a = known == nullptr ? w.crypto_pay.add_app(token, "App " + std::to_string(*number))
                               : w.crypto_pay.apps.at(*number);
    a.webhook_url = address;
    a.may_transfer = transfers.value_or(a.may_transfer);
    return list_shops(w, r);
}

} // namespace

std::vector<http::route> payment_routes(world& w, payment_webhooks& webhooks)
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
    auto out = control_routes(w, all);
    out.push_back({"POST", "/control/payments/{payment}/pay",
        [&w, &webhooks](http::request& r) -> async::task<http::response> {
            co_return with_error_handling([&] { return pay_now_or_later(w, webhooks, r); });
        }});
    out.push_back({"POST", "/control/payments/{payment}/forge",
        [&w, &webhooks](http::request& r) -> async::task<http::response> {
            co_return with_error_handling([&] { return forge_webhook(w, webhooks, r); });
        }});
    return out;
}

} // namespace coursegate::sandbox
