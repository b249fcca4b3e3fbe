// /paysupport, which Telegram's terms demand of a bot that takes Stars: the person's orders, and the sellers'
// contacts.
#include "handlers/conversation/formatting.hpp"
#include "handlers/conversation/site_links.hpp"
#include "handlers/conversation/support_messages.hpp"
#include "handlers/students/menu.hpp"
#include "handlers/students/screens.hpp"
#include "integrations/billing/handlers/screens.hpp"
#include "integrations/billing/storage/products_and_orders.hpp"

#include <set>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

std::string_view order_status_text(order_state state)
{
    switch (state) {
    case order_state::open:
        return msg("The order is awaiting payment.");
    case order_state::paid:
        return msg("The order is paid.");
    case order_state::refunded:
        return msg("The order was refunded.");
    case order_state::expired:
    case order_state::cancelled:
        break;
    }
    return msg("The order was not paid.");
}

// The contact stays tappable: it is what the person came for.
std::string seller_line(const update_context& update, const std::string& seller, const std::string& contact)
{
    return translate_html(update.tr, msg("Seller: {seller}"), {{"seller", truncate_text(seller, 100)}}) +
           (contact.empty() ? "" : "\n" + escape_keeping_links(truncate_text(contact, 200)));
}

message orders_message(
    const bot_context& ctx, const update_context& update, const std::vector<support_order>& orders)
{
    message out;
    for (const auto& order : orders) {
        const auto name = update.tr.text(msg("Order #{number}"), {{"number", std::to_string(order.number)}});
        out.html += bold_title_html(name) + " · " + escape_html(update.tr.format_day(order.created_at)) +
                    "\n" + title_html(order.title) +
                    (order.stars ? " · " + std::to_string(*order.stars) + " ⭐" : "") + "\n" +
                    translate_html(update.tr, order_status_text(order.state)) + "\n" +
                    seller_line(update, order.seller, order.contact) + "\n\n";
        if (order.is_own && !ctx.site.empty())
            out.rows.push_back(
                {site_page_button(ctx, "/purchases/" + base::to_string(order.order_id), name)});
    }
    out.html += translate_html(
        update.tr, msg("For refunds or questions, contact the seller and include your order number. Telegram "
                       "support cannot help with purchases made here."));
    return out;
}

message sellers_message(const update_context& update, const std::vector<star_product>& products)
{
    message out{translate_html(update.tr, msg("No orders found for this Telegram account."))};
    std::set<std::string> sellers;
    for (const auto& p : products)
        if (update.bot.serves_course(p.course_id) && sellers.size() < 5)
            sellers.insert(seller_line(update, p.seller, p.contact));
    if (!sellers.empty())
        out.html +=
            " " + translate_html(update.tr,
                      msg("If you were still charged Stars, send your Telegram receipt to the seller."));
    for (const auto& line : sellers)
        out.html += "\n\n" + line;
    out.rows.push_back({home_button(update)});
    return out;
}

} // namespace

async::task<response> show_payment_support(bot_context& ctx, const update_context& update)
{
    if (update.update.is_group)
        co_return private_chat_only_reply(update);
    auto out = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto orders = orders_of_payer(tx, update.update.from.id);
        return orders.empty() ? sellers_message(update, read_star_products(tx))
                              : orders_message(ctx, update, orders);
    });
    out.rows.push_back({contact_support_button(update.tr)});
    co_return response(std::move(out));
}

} // namespace coursegate::telegram_bot
