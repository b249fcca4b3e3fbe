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

int main(int argc, char** argv)
try {
    using namespace coursegate;
    using namespace coursegate::billing;

    site::inner_settings inner;
    std::string site_url, yookassa_at, stripe_at, crypto_pay_at;
    int years = 0;
    runtime::slice_daemon daemon{argc, argv, "billing",
        "Sells access to courses and processes orders, payments and refunds.",
        [&](runtime::environment& env) {
            inner = site::read_inner_settings(env);
            site_url = env.url("APP_URL", "public URL of the site");
            yookassa_at = env.url("YOOKASSA_URL", "base URL of the YooKassa API", std::string(yookassa_url));
            stripe_at = env.url("STRIPE_URL", "base URL of the Stripe API", std::string(stripe_url));
            crypto_pay_at =
                env.url("CRYPTO_PAY_URL", "base URL of the Crypto Pay API", std::string(crypto_pay_url));
            years = static_cast<int>(env.integer("ORDER_RETENTION_YEARS",
                "years to retain orders after the buyer account is deleted", 0, 100, 5));
            env.reject_known_secrets({yookassa_at, stripe_at, crypto_pay_at});
        }};
    auto& db = daemon.database();
    const auto ex = daemon.executor();
    start_timers(daemon, years);

    http::client web{ex};
    providers all;
    all.push_back(std::make_unique<yookassa>(web, yookassa_at));
    all.push_back(std::make_unique<stripe>(web, stripe_at));
    all.push_back(std::make_unique<crypto_pay>(web, crypto_pay_at));
    all.push_back(std::make_unique<stars>(db));
    all.push_back(std::make_unique<bank_transfer>());
    payment_worker money{ex, db, daemon.keys(), std::move(all), site_url};
    // SIGUSR1 runs only timers. Through this one it also reaches the payments that a step of the clock has made due.
    daemon.run_periodically(std::chrono::hours(1), "wake-payments", [&money]() -> async::task<void> {
        money.wake();
        co_return;
    });

    auto& subscriptions = daemon.subscriptions();
    subscriptions.on<events::stars_paid>("billing.stars", "billing.on_stars_paid", on_stars_paid{db});
    subscriptions.on<events::stars_request_completed>(
        "billing.stars", "billing.on_stars_request_completed", on_stars_request_completed{db});

    const site::pages pages;
    const context ctx{db, daemon.keys(), pages, money, site_url};
    std::vector<site::inner_route> routes;
    for (auto* const table : {buyer_routes, seller_routes, api_routes, provider_webhook_routes})
        for (auto& route : table(ctx))
            routes.push_back(std::move(route));
    site::inner_server server{daemon, inner, pages, std::move(routes)};
    return daemon.run({money}, {server});
}
catch (const std::exception& e) {
    return coursegate::runtime::report_fatal(e);
}
