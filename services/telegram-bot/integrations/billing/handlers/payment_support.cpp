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

using texts::say;

std::string_view order_status_text(order_state state)
{
    switch (state) {
    case order_state::open:
        return say("The order is awaiting payment.");
    case order_state::paid:
        return say("The order is paid.");
    case order_state::refunded:
        return say("The order was refunded.");
    case order_state::expired:
    case order_state::cancelled:
        break;
    }
    return say("The order was not paid.");
}

// The contact stays tappable: it is what the person came for.
std::string seller_line(const update_context& t, const std::string& seller, const std::string& contact)
{
    return translate_html(t.tr, say("Seller: {seller}"), {{"seller", truncate_text(seller, 100)}}) +
           (contact.empty() ? "" : "\n" + escape_keeping_links(truncate_text(contact, 200)));
}

message orders_message(
    const bot_context& ctx, const update_context& t, const std::vector<support_order>& orders)
{
    message out;
    for (const auto& o : orders) {
        const auto name = t.tr.text(say("Order #{number}"), {{"number", std::to_string(o.number)}});
        out.html += bold_title_html(name) + " · " + escape_html(t.tr.format_day(o.created_at)) + "\n" +
                    title_html(o.title) + (o.stars ? " · " + std::to_string(*o.stars) + " ⭐" : "") + "\n" +
                    translate_html(t.tr, order_status_text(o.state)) + "\n" +
                    seller_line(t, o.seller, o.contact) + "\n\n";
        if (o.is_own && !ctx.site.empty())
            out.rows.push_back({site_page_button(ctx, "/purchases/" + base::to_string(o.order_id), name)});
    }
    out.html += translate_html(
        t.tr, say("For refunds or questions, contact the seller and include your order number. Telegram "
                  "support cannot help with purchases made here."));
    return out;
}

message sellers_message(const update_context& t, const std::vector<star_product>& products)
{
    message out{translate_html(t.tr, say("No orders found for this Telegram account."))};
    std::set<std::string> sellers;
    for (const auto& p : products)
        if (t.bot.serves_course(p.course_id) && sellers.size() < 5)
            sellers.insert(seller_line(t, p.seller, p.contact));
    if (!sellers.empty())
        out.html +=
            " " + translate_html(t.tr,
                      say("If you were still charged Stars, send your Telegram receipt to the seller."));
    for (const auto& line : sellers)
        out.html += "\n\n" + line;
    out.rows.push_back({home_button(t)});
    return out;
}

} // namespace

async::task<response> show_payment_support(bot_context& ctx, const update_context& t)
{
    if (t.update.is_group)
        co_return private_chat_only_reply(t);
    auto out = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto orders = orders_of_payer(tx, t.update.from.id);
        return orders.empty() ? sellers_message(t, read_star_products(tx)) : orders_message(ctx, t, orders);
    });
    out.rows.push_back({contact_support_button(t.tr)});
    co_return response(std::move(out));
}

} // namespace coursegate::telegram_bot
