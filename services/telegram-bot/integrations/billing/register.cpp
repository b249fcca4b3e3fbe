#include "integrations/billing/register.hpp"

#include "integrations/billing/handlers/checkout_validation.hpp"
#include "integrations/billing/handlers/screens.hpp"
#include "integrations/billing/handlers/star_invoices_and_refunds.hpp"

namespace coursegate::telegram_bot {

void add_billing_hooks(integration_hooks& hooks)
{
    hooks.commands.push_back({"subscriptions", texts::msg("Subscriptions"), show_subscriptions});
    hooks.commands.push_back({"paysupport", texts::msg("Payment support"), show_payment_support});
    hooks.buttons.push_back({"buy", handle_buy_button});
    hooks.buttons.push_back({"renewal", show_subscriptions});
    hooks.on_notification.push_back(add_cancel_subscription_button);
    hooks.on_lesson_card.push_back(add_buy_with_stars_button);
    hooks.list_products = list_star_products;
    hooks.decide_checkout = decide_checkout;
    hooks.products_path = "/admin/sales/products";
    hooks.new_product_path = "/admin/sales/new-product";
}

void register_billing(runtime::slice_daemon& daemon, bot_context& ctx, telegram_client& telegram)
{
    using namespace std::chrono_literals;
    add_billing_hooks(ctx.hooks);
    daemon.subscriptions().on<events::stars_invoice_requested>("telegram-bot.stars",
        "telegram_bot.on_stars_invoice_requested", on_stars_invoice_requested{ctx, telegram});
    daemon.subscriptions().on<events::stars_refund_requested>("telegram-bot.stars",
        "telegram_bot.on_stars_refund_requested", on_stars_refund_requested{ctx, telegram});
    daemon.subscriptions().on<events::stars_cancellation_requested>("telegram-bot.stars",
        "telegram_bot.on_stars_cancellation_requested", on_stars_cancellation_requested{ctx, telegram});
    daemon.run_periodically(
        1min, "reconcile_star_payments", [&] { return reconcile_star_payments(ctx, telegram); });
}

} // namespace coursegate::telegram_bot
