// billing: sells access to courses, and processes orders, payments and refunds. Wiring only.
#include "clients/bank_transfer.hpp"
#include "clients/crypto_pay.hpp"
#include "clients/stripe.hpp"
#include "clients/telegram_stars.hpp"
#include "clients/yookassa.hpp"
#include "handlers/background_jobs.hpp"
#include "handlers/context.hpp"
#include "handlers/on_stars_events.hpp"

#include "coursegate/runtime/slice_daemon.hpp"
#include "coursegate/site/inner_server.hpp"

namespace coursegate::billing {
namespace {

struct settings
{
    site::inner_settings inner;
    std::string site_url;
    std::string yookassa_url;
    std::string stripe_url;
    std::string crypto_pay_url;
    int retention_years = 0;
};

settings read_settings(runtime::environment& env)
{
    settings out{.inner = site::read_inner_settings(env),
        .site_url = env.url("APP_URL", "public URL of the site"),
        .yookassa_url =
            env.url("YOOKASSA_URL", "for tests: base URL of the YooKassa API", std::string(yookassa_url)),
        .stripe_url = env.url("STRIPE_URL", "for tests: base URL of the Stripe API", std::string(stripe_url)),
        .crypto_pay_url = env.url(
            "CRYPTO_PAY_URL", "for tests: base URL of the Crypto Pay API", std::string(crypto_pay_url)),
        .retention_years = static_cast<int>(env.integer("ORDER_RETENTION_YEARS",
            "years to retain orders after the buyer account is deleted", 0, 100, 5))};
    env.reject_known_secrets({out.yookassa_url, out.stripe_url, out.crypto_pay_url});
    return out;
}

providers make_providers(http::client& http_client, db::pool& db, const settings& configured)
{
    providers out;
    out.push_back(std::make_unique<yookassa>(http_client, configured.yookassa_url));
    out.push_back(std::make_unique<stripe>(http_client, configured.stripe_url));
    out.push_back(std::make_unique<crypto_pay>(http_client, configured.crypto_pay_url));
    out.push_back(std::make_unique<stars>(db));
    out.push_back(std::make_unique<bank_transfer>());
    return out;
}

std::vector<site::inner_route> all_routes(const context& ctx)
{
    std::vector<site::inner_route> out;
    for (auto* const table : {buyer_routes, seller_routes, api_routes, provider_webhook_routes})
        for (auto& route : table(ctx))
            out.push_back(std::move(route));
    return out;
}

} // namespace
} // namespace coursegate::billing

int main(int argc, char** argv)
try {
    using namespace coursegate;
    using namespace coursegate::billing;

    billing::settings settings;
    runtime::slice_daemon daemon{argc, argv, "billing",
        "Sells access to courses and processes orders, payments and refunds.",
        [&](runtime::environment& env) { settings = read_settings(env); }};
    auto& db = daemon.database();
    start_timers(daemon, settings.retention_years);

    http::client http_client{daemon.executor()};
    billing::payment_worker payment_worker{
        daemon.executor(), db, daemon.keys(), make_providers(http_client, db, settings), settings.site_url};
    // SIGUSR1 runs all timers, but no worker loops. This timer passes the signal on to the payment worker, so that it
    // finds the work that has become due after the clock was moved.
    daemon.run_periodically(std::chrono::hours(1), "wake-payments", [&payment_worker]() -> async::task<void> {
        payment_worker.wake();
        co_return;
    });

    auto& subscriptions = daemon.subscriptions();
    subscriptions.on<events::stars_paid>("billing.stars", "billing.on_stars_paid", on_stars_paid{db});
    subscriptions.on<events::stars_request_completed>(
        "billing.stars", "billing.on_stars_request_completed", on_stars_request_completed{db});

    const site::pages pages;
    const billing::context context{.db = db,
        .keys = daemon.keys(),
        .pages = pages,
        .payments = payment_worker,
        .site_url = settings.site_url};
    site::inner_server inner_server{daemon, settings.inner, pages, all_routes(context)};
    return daemon.run({payment_worker}, {inner_server});
}
catch (const std::exception& error) {
    return coursegate::runtime::report_fatal(error);
}
