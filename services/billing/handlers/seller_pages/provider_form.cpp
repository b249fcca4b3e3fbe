#include "domain/input_checks.hpp"
#include "domain/renewal_decision.hpp"
#include "handlers/buyer_pages/product_display.hpp"
#include "handlers/seller_pages/page_handlers.hpp"
#include "handlers/seller_pages/page_helpers.hpp"
#include "handlers/seller_pages/price_limit_warnings.hpp"
#include "storage/affected_subscriptions.hpp"
#include "storage/sellers/provider_accounts.hpp"

#include "coursegate/base/error.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <utility>

namespace coursegate::billing {
namespace {

using texts::msg;

using choices = std::vector<std::pair<std::string_view, std::string_view>>;

// A field of a provider's form; storage/sellers/provider_accounts.hpp explains the fields.
struct provider_setting
{
    std::string_view name;
    std::string_view label;
    choices one_of{}; // empty: a text field
    bool is_multiline = false;
    std::string_view hint{};
};

struct provider_form
{
    std::vector<provider_setting> settings;
    std::string_view secret{};         // the provider's name for the secret; empty: no secret is needed
    std::string_view help{};           // where the seller finds these values
    std::string_view webhook_help{};   // where the seller enters our webhook URL
    std::string_view webhook_secret{}; // the provider's name for the secret that signs webhooks; empty: none
    // A warning shown before the method is enabled. If set, a new account is saved disabled.
    std::string_view caution{};
};

provider_form provider_form_of(provider_kind provider)
{
    static const choices tax_systems{{"1", msg("General tax system")}, {"2", msg("Simplified tax (income)")},
        {"3", msg("Simplified tax (income minus expenses)")}, {"4", msg("Imputed income tax")},
        {"5", msg("Agricultural tax")}, {"6", msg("Patent tax system")},
        {"self_employed", msg("Self-employed: I issue receipts in the “My Tax” app")}};
    static const choices vat_codes{{"1", msg("No VAT")}, {"2", "0 %"}, {"3", "10 %"}, {"4", "20 %"},
        {"11", "22 %"}, {"7", "5 %"}, {"8", "7 %"}, {"5", "10/110"}, {"6", "20/120"}, {"12", "22/122"},
        {"9", "5/105"}, {"10", "7/107"}};
    static const choices receipts{{"seller", msg("I issue receipts myself")},
        {"self_employed", msg("I issue receipts in the “My Tax” app (self-employed)")},
        {"nobody", msg("Receipts are not required")}};
    const provider_setting receipt_issuer{"receipts", msg("Who issues receipts"), receipts};
    switch (provider) {
    case provider_kind::yookassa:
        return {
            {{"shop_id", msg("Shop ID")},
                {"tax_system", msg("Tax system"), tax_systems, /*is_multiline=*/false,
                    msg("YooKassa no longer issues receipts for self-employed sellers. Issue them in the “My Tax” "
                        "app. Each order page shows a reminder.")},
                {"vat_code", msg("VAT rate on receipts"), vat_codes}},
            msg("Secret key"),
            msg("Find the shop ID and secret key in your YooKassa account under “Integration” → “API keys”."),
            msg("Enter this URL in your YooKassa account under “Integration” → “HTTP notifications” to "
                "confirm payments instantly.")};
    case provider_kind::stripe:
        return {{receipt_issuer}, msg("Secret key"),
            msg("For cards issued outside Russia. Find the key in your Stripe dashboard under “Developers” "
                "→ “API keys”."),
            msg("Add this URL in your Stripe dashboard under “Developers” → “Webhooks”, with the events "
                "checkout.session.*, refund.* and charge.dispute.*. Then enter the signing secret below."),
            msg("Webhook signing secret")};
    case provider_kind::crypto_pay:
        return {{receipt_issuer}, msg("App token"),
            msg("Get the token from @CryptoBot: Crypto Pay → Create App."),
            msg("Enter this URL in @CryptoBot under “Webhooks” for your app to confirm payments instantly."),
            {},
            msg("Russian law prohibits sellers in Russia from accepting cryptocurrency for goods and "
                "services.")};
    case provider_kind::stars:
        return {
            {receipt_issuer}, {}, msg("Buyers pay in Telegram, and the Stars are credited to your bot."), {}};
    case provider_kind::unknown:
    case provider_kind::transfer:
        return {{{"details", msg("Bank details"), /*one_of=*/{}, /*is_multiline=*/true}, receipt_issuer}, {},
            msg("Buyers use these details to make a transfer. You confirm each payment when it arrives."),
            {}};
    }
    return {};
}

provider_kind provider_in_path(const http::request& request)
{
    const auto provider = *base::find_enum_or_fallback<provider_kind>(request.path_parameters.at("provider"));
    if (provider == provider_kind::unknown)
        throw site::not_found("Payment provider not found.");
    return provider;
}

// The form's fields as entered, to fill the form in again after an error.
struct account_fields
{
    std::map<std::string, std::string> settings{};
    std::vector<std::string> currencies{};
    bool offers_renewal = false;
};

std::optional<seller_account> find_account_by_provider(
    db::transaction& tx, const base::uuid& seller_id, provider_kind provider)
{
    const auto all = list_provider_accounts(tx, seller_id);
    const auto found = std::ranges::find(all, provider, &seller_account::provider);
    return found == all.end() ? std::nullopt : std::optional(*found);
}

// Public pages hide products that can be paid only through a test account, so staff get their links here.
void add_test_mode_data(
    nlohmann::json& data, const seller_account& account, const std::vector<product>& products)
{
    data["is_test"] = account.mode.is_test;
    if (account.provider == provider_kind::yookassa && !is_self_employed({account}))
        data[account.mode.issues_receipts ? "issues_receipts" : "issues_no_receipts"] = true;
    for (const auto& product : products)
        if (account.mode.is_test && product.is_purchasable() && !product.is_free())
            data["test_purchases"].push_back(
                {{"product_title", product.title}, {"product_path", path_of_product(product.product_id)}});
}

nlohmann::json affected_subscribers_json(
    db::transaction& tx, const shop_translator& tr, const visitor& viewer, const seller_account& account)
{
    constexpr std::size_t max_named = 20;
    auto cards = list_subscriber_cards(tx, account.account_id);
    nlohmann::json out{{"count", cards.size()}, {"has_more", cards.size() > max_named},
        {"label", tr.plural(msg("Save anyway. This affects {n} subscription"),
                      msg("Save anyway. This affects {n} subscriptions"), std::ssize(cards))}};
    cards.resize(std::min(cards.size(), max_named));
    const site::contact_links links(tx, viewer, cards, &subscriber_card::user_id, right::sales);
    for (const auto& card : cards) {
        out["subscribers"].push_back({{"title", card.title}});
        links.add_to(out["subscribers"].back(), card.user_id, card.email);
    }
    return out;
}

nlohmann::json renewal_setting_json(provider_kind provider, const std::optional<seller_account>& account,
    const std::optional<account_fields>& submitted)
{
    const bool needs_approval = provider == provider_kind::yookassa;
    const bool is_renewal_enabled = account ? account->renewal == renewal_setting::on : !needs_approval;
    return {{"ticked", submitted ? submitted->offers_renewal : is_renewal_enabled},
        {"needs_approval", needs_approval},
        {"is_rejected", account && account->renewal == renewal_setting::rejected}};
}

async::task<http::response> render_provider_form(const context& ctx, const visitor& viewer,
    provider_kind kind, std::optional<std::string> seller_param, std::optional<account_fields> submitted,
    site::form_error error)
{
    const auto* provider = ctx.payments.find_provider(kind);
    managed_shops shops;
    std::vector<product> products;
    nlohmann::json affected;
    const shop_translator tr(ctx.pages, viewer);
    const auto account = co_await ctx.db.snapshot([&](db::transaction& tx) {
        shops = load_managed_shops(tx, viewer, seller_param);
        if (provider == nullptr || shops.empty())
            throw site::not_found("Payment provider not found.");
        products = list_seller_products(tx, shops.current().seller_id);
        auto found = find_account_by_provider(tx, shops.current().seller_id, kind);
        if (found && error.field == "subscriptions_affected")
            affected = affected_subscribers_json(tx, tr, viewer, *found);
        return found;
    });
    const auto form = provider_form_of(kind);
    nlohmann::json data{{"provider_name", tr.provider_label(kind)},
        {"payment_methods_path", shops.shop_page_path("/payment-methods")},
        {"action", path_of_provider(kind)}, {"seller", base::to_string(shops.current().seller_id)},
        {"has_account", account.has_value()}, {"is_enabled", account && account->is_enabled},
        {"last_error", account ? account->last_error : std::string()},
        {"has_secret", account && account->has_secret && affected.is_null()}, {"affected", affected}};
    if (!form.help.empty())
        data["help"] = tr.text(form.help);
    if (!form.secret.empty())
        data["secret_name"] = tr.text(form.secret);
    if (account && !form.webhook_help.empty()) {
        data["notifications"] = tr.text(form.webhook_help);
        data["webhook_address"] = ctx.site_url + account->webhook_path;
    }
    if (account && !form.webhook_secret.empty()) { // the provider shows this secret only when it has our URL
        data["webhook_secret_name"] = tr.text(form.webhook_secret);
        data["has_webhook_secret"] = account->has_webhook_secret;
    }
    if (!form.caution.empty())
        data["caution"] = tr.text(form.caution);
    data["works"] = account && account->is_enabled && account->last_error.empty() && error.empty();
    if (account)
        add_test_mode_data(data, *account, products);
    add_form_error(data, error,
        {"shop_id", "details", "secret", "webhook_secret", "currencies", "tax_system", "vat_code",
            "receipts"});
    for (const auto& setting : form.settings) {
        const std::string key(setting.name);
        std::string value = account && account->settings.contains(key)
                                ? account->settings[key].get<std::string>()
                                : std::string();
        if (submitted)
            value = submitted->settings[key];
        nlohmann::json field_json{{"name", key}, {"label", tr.text(setting.label)}, {"value", value},
            {"is_multiline", setting.is_multiline},
            {"fault", error.field == key ? error.sentence : std::string()}};
        field_json["hint"] = setting.hint.empty() ? std::string() : tr.text(setting.hint);
        field_json["one_of"] = nlohmann::json::array();
        for (const auto& [choice, text] : setting.one_of)
            field_json["one_of"].push_back({{"value", std::string(choice)}, {"chosen", choice == value},
                {"text", text.find('%') == text.npos && text.find('/') == text.npos ? tr.text(text)
                                                                                    : std::string(text)}});
        data[setting.one_of.empty() ? "written" : "choices"].push_back(std::move(field_json));
    }
    for (const auto candidate_currency : all_currencies) {
        const std::string key(to_string(candidate_currency));
        const bool is_checked =
            submitted ? std::ranges::find(submitted->currencies, key) != submitted->currencies.end()
            : account
                ? std::ranges::find(account->currencies, candidate_currency) != account->currencies.end()
                : true;
        if (const auto limits = format_payment_limits(tr, kind, candidate_currency); !limits.empty())
            data["limits"].push_back(limits);
        if (provider->supports_currency(candidate_currency))
            data["currencies"].push_back(
                {{"in", key}, {"name", tr.currency_name(candidate_currency)}, {"ticked", is_checked}});
    }
    if (provider_can_renew(kind))
        data["renewal"] = renewal_setting_json(kind, account, submitted);
    data["several"] = data["currencies"].size() > 1;
    co_return render_sales_page(ctx, viewer, "sales_provider", data);
}

} // namespace

async::task<http::response> provider_settings_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto seller = query.text("seller");
    query.reject_unread_fields();
    const auto kind = provider_in_path(request);
    const site::form_error no_error;
    co_return co_await render_provider_form(ctx, viewer, kind, seller, std::nullopt, no_error);
}

// Tests the account at the provider, and saves the account if it works. A resent form tests and saves again. Saving
// never switches on a payment method that is off.
async::task<http::response> save_provider_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto kind = provider_in_path(request);
    auto form = site::submitted_form(request);
    const auto seller = form.text("seller");
    account_fields form_values;
    account_input params;
    params.provider = kind;
    for (const auto& s : provider_form_of(kind).settings)
        params.settings[std::string(s.name)] = form_values.settings[std::string(s.name)] =
            form.text(std::string(s.name).c_str());
    params.secret = base::secret(std::string(base::trimmed(form.text_or("secret", ""))));
    if (!provider_form_of(kind).webhook_secret.empty())
        params.webhook_secret = base::secret(std::string(base::trimmed(form.text_or("webhook_secret", ""))));
    params.offers_renewal = form_values.offers_renewal = form.text_or("offers_renewal", "") == "on";
    params.subscriptions_affected = site::validate_number(
        form.text_or("subscriptions_affected", "0"), "subscriptions_affected", 0, INT32_MAX);
    form_values.currencies = form.checked_boxes("in-");
    for (const auto& selected_currency : form_values.currencies)
        if (const auto c = parse_currency(selected_currency))
            params.currencies.push_back(*c);
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    auto work = [&]() -> async::task<void> {
        params.is_enabled = co_await ctx.db.snapshot([&](db::transaction& tx) {
            params.seller_id = load_managed_shops(tx, viewer, seller).current().seller_id;
            const auto existing = find_account_by_provider(tx, params.seller_id, kind);
            return existing ? existing->is_enabled : provider_form_of(kind).caution.empty();
        });
        bool is_provider_down = false;
        try {
            co_await ctx.payments.verify_and_save_account(by, params);
        }
        catch (const base::dependency_down&) {
            is_provider_down = true;
        }
        if (is_provider_down)
            throw validation_error("secret",
                msg("The payment provider is not responding. Nothing was saved. Try again in a minute."));
    };
    const auto error = co_await site::catch_form_error(ctx.pages, viewer, work());
    if (!error.empty())
        co_return co_await render_provider_form(ctx, viewer, kind, seller, form_values, error);
    co_return http::response::redirect(path_of_provider(kind) + "?seller=" + seller);
}

// Switches the account on or off. Idempotent.
async::task<http::response> handle_toggle_provider(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto name = request.path_parameters.at("provider");
    auto form = site::submitted_form(request);
    const auto seller = form.text("seller");
    const bool is_enabled = site::validate_one_of(form.text("state"), "state", {"on", "off"}) == "on";
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto path = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto shops = load_managed_shops(tx, viewer, seller);
        for (const auto& a : list_provider_accounts(tx, shops.current().seller_id))
            if (base::name_of(a.provider) == name)
                set_account_enabled(tx, by, a.account_id, is_enabled);
        return shops.shop_page_path("/payment-methods");
    });
    co_return http::response::redirect(path);
}

} // namespace coursegate::billing
