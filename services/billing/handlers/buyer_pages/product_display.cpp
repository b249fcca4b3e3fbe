#include "handlers/buyer_pages/product_display.hpp"

#include "storage/payments.hpp"
#include "storage/seat_inventory.hpp"

#include "coursegate/site/request_error.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <iterator>

namespace coursegate::billing {
namespace {

using texts::msg;

// Sort key: the usual currency of the visitor's language, then euros and dollars, then the rest in enum order.
int currency_rank(currency currency, const site::visitor& viewer)
{
    if (viewer.is_in_mini_app()) // Telegram allows only Stars there
        return currency == currency::stars ? 0 : 1;
    const auto local_currency = viewer.language == "ru"   ? currency::rub
                                : viewer.language == "uk" ? currency::uah
                                                          : currency::eur;
    return currency == local_currency  ? 0
           : currency == currency::eur ? 1
           : currency == currency::usd ? 2
                                       : 3 + static_cast<int>(currency);
}

} // namespace

std::string format_access_term(const site::page_translator& tr, const product& product)
{
    switch (product.term) {
    case term::forever:
        if (product.event_starts_at)
            return tr.format_event_time(*product.event_starts_at, product.zone);
        if (product.is_sold_per_unit && product.is_free())
            return {};
        return tr.text(product.is_sold_per_unit ? msg("One-time payment") : msg("Lifetime access"));
    case term::days:
        return tr.plural(msg("{n}-day access"), msg("{n}-day access"), product.days);
    case term::until:
        return tr.text(msg("until {day}"), {{"day", tr.format_last_day(*product.until)}});
    case term::month:
        return tr.text(msg("1 month"));
    case term::year:
        return tr.text(msg("1 year"));
    }
    return {};
}

std::string format_content_summary(
    const site::page_translator& tr, const std::vector<content_view>& parts, const std::string& title)
{
    int lessons = 0;
    int videos = 0;
    int seconds = 0;
    std::string goods;
    for (const auto& part : parts) {
        lessons += part.lessons;
        videos += part.videos;
        seconds += part.seconds;
        if (!part.path.empty())
            goods += (goods.empty() ? "" : " · ") + part.part;
    }
    if (lessons == 0 && !goods.empty())
        return goods == title ? std::string() : goods;
    std::string length;
    if (seconds >= 90 * 60)
        length = " · " + tr.plural(msg("{n} hour"), msg("{n} hours"), (seconds + 1800) / 3600);
    else if (seconds >= 60)
        length = " · " + tr.plural(msg("{n} minute"), msg("{n} minutes"), (seconds + 30) / 60);
    return (videos > 0 ? tr.plural(msg("{n} video"), msg("{n} videos"), videos)
                       : tr.plural(msg("{n} lesson"), msg("{n} lessons"), lessons)) +
           length + (goods.empty() ? "" : " · " + goods);
}

std::string format_product_gain(const site::page_translator& tr, const product_gain& gain)
{
    if (gain.adds_nothing)
        return tr.text(
            msg("You already have access to all of these videos. This purchase adds no new ones."));
    if (gain.locked_lessons > 0)
        return tr.text(
            msg("Lessons that the author has locked for you: {n}. This purchase does not unlock them."),
            {{"n", tr.number(gain.locked_lessons)}});
    if (gain.new_videos == gain.videos)
        return {};
    if (gain.new_videos > 0)
        return tr.text(msg("New videos for you: {new} of {all}. You already have access to the rest."),
            {{"new", tr.number(gain.new_videos)}, {"all", tr.number(gain.videos)}});
    return tr.text(
        gain.has_new_goods
            ? msg("You already have access to all of these videos. This purchase adds the other items in the bundle.")
            : msg("You can already watch the videos published so far. This purchase covers future access."));
}

std::string format_seats_left(const site::page_translator& tr, std::optional<int> seats_left)
{
    if (!seats_left)
        return {};
    return *seats_left == 0 ? tr.text(msg("Sold out"))
                            : tr.plural(msg("{n} seat left"), msg("{n} seats left"), *seats_left);
}

std::string format_price(const site::page_translator& tr, const money& price)
{
    return price.parts == 0 ? tr.text(msg("Free")) : format_money(price, tr.language());
}

std::string format_refunded_items(const site::page_translator& tr, const order& order)
{
    if (order.returned == 0 || order.state != order_state::paid)
        return {};
    return tr.text(msg("{returned} of {quantity} refunded"),
        {{"returned", std::to_string(order.returned)}, {"quantity", std::to_string(order.quantity)}});
}

std::string path_of_product(const base::uuid& product_id)
{
    return "/shop/" + base::to_string(product_id);
}

nlohmann::json product_card_json(const site::page_translator& tr, const product& product,
    const std::vector<content_view>& parts, const site::visitor& viewer)
{
    std::vector<content_view> product_parts;
    std::ranges::copy_if(parts, std::back_inserter(product_parts),
        [&](const content_view& part) { return part.product_id == product.product_id; });
    const auto* price = preferred_price(product.prices, viewer);
    return {{"path", path_of_product(product.product_id)}, {"title", product.title},
        {"size", format_content_summary(tr, product_parts, product.title)},
        {"term", format_access_term(tr, product)}, {"seats_left", format_seats_left(tr, product.seats_left)},
        {"cover", product_parts.empty() ? std::string() : product_parts.front().cover},
        {"price", price ? format_price(tr, *price) : std::string()}};
}

std::string path_to_videos(const std::vector<content>& contents)
{
    const auto first = std::ranges::find(contents, base::uuid{}, &content::item_id);
    if (first == contents.end())
        return "/dashboard";
    if (first->lesson_id != 0 && contents.size() == 1)
        return "/lessons/" + std::to_string(first->lesson_id) + "?course=" + std::to_string(first->course_id);
    return "/dashboard?course=" + std::to_string(first->course_id);
}

nlohmann::json item_links_json(const site::page_translator& tr, const std::vector<content_view>& parts)
{
    auto out = nlohmann::json::array();
    for (const auto& part : parts)
        if (!part.path.empty())
            out.push_back({{"what", part.part}, {"action_path", part.path},
                {"confirmation_path", part.confirmation_path},
                {"action_label", part.action_label.empty() ? std::string() : tr.text(part.action_label)}});
    return out;
}

std::string payment_method_label(const site::page_translator& tr, provider_kind provider)
{
    switch (provider) {
    case provider_kind::yookassa:
        return tr.text(msg("Card or SBP via YooKassa"));
    case provider_kind::stripe:
        return tr.text(msg("Card issued outside Russia, via Stripe"));
    case provider_kind::crypto_pay:
        return tr.text(msg("Cryptocurrency via Crypto Bot in Telegram"));
    case provider_kind::stars:
        return tr.text(msg("Pay with Telegram Stars"));
    case provider_kind::unknown:
        return {};
    case provider_kind::transfer:
        break;
    }
    return tr.text(msg("Pay by bank transfer"));
}

std::string payment_method_label(
    const site::page_translator& tr, provider_kind provider, const std::vector<provider_kind>& in_test_mode)
{
    auto method = payment_method_label(tr, provider);
    if (std::ranges::count(in_test_mode, provider) == 0)
        return method;
    return tr.text(msg("{payment_method}. Test mode: only staff see this payment method."),
        {{"payment_method", method}});
}

std::string with_test_suffix(const site::page_translator& tr, const std::string& text, bool is_test)
{
    return is_test ? tr.text(msg("{text} (test)"), {{"text", text}}) : text;
}

std::vector<std::string> non_empty_lines(const std::string& text)
{
    std::vector<std::string> out;
    for (std::size_t from = 0; from < text.size();) {
        const auto end = std::min(text.find('\n', from), text.size());
        if (end > from)
            out.push_back(text.substr(from, end - from));
        from = end + 1;
    }
    return out;
}

std::string payment_option::key_without_amount() const
{
    const std::string name(provider ? base::name_of(*provider) : std::string_view());
    return name + " " + std::string(to_string(price.currency)) + " ";
}

std::string payment_option::form_key() const
{
    return key_without_amount() + std::to_string(price.parts);
}

payment_option payment_option::from_form_key(const std::string& key)
{
    const auto first = key.find(' ');
    const auto second = key.find(' ', first == key.npos ? first : first + 1);
    if (second != key.npos) {
        payment_option out;
        out.provider = base::find_enum<provider_kind>(key.substr(0, first));
        const auto chosen_currency =
            parse_currency(std::string_view(key).substr(first + 1, second - first - 1));
        const auto* end = key.data() + key.size();
        const auto read = std::from_chars(key.data() + second + 1, end, out.price.parts);
        if (chosen_currency && read.ec == std::errc() && read.ptr == end && out.price.parts >= 0) {
            out.price.currency = *chosen_currency;
            return out;
        }
    }
    throw site::invalid("payment_method", "Invalid payment method.");
}

std::vector<payment_option> list_payment_options(db::transaction& tx, const base::uuid& seller_id,
    const std::vector<money>& prices, const site::visitor& viewer, bool has_limited_seats)
{
    std::vector<payment_option> out;
    for (const auto& price : prices) {
        if (price.parts == 0)
            return {{{}, price}};
        if (viewer.is_in_mini_app() && price.currency != currency::stars)
            continue;
        for (const auto& provider : list_payment_methods(tx, seller_id, viewer.user_id, price))
            if (!has_limited_seats || !is_slow_payment_method(provider))
                out.push_back({provider, price});
    }
    std::ranges::stable_sort(
        out, {}, [&](const payment_option& option) { return currency_rank(option.price.currency, viewer); });
    return out;
}

const money* preferred_price(const std::vector<money>& prices, const site::visitor& viewer)
{
    const auto found = std::ranges::min_element(
        prices, {}, [&](const money& amount) { return currency_rank(amount.currency, viewer); });
    return found == prices.end() ? nullptr : &*found;
}

} // namespace coursegate::billing
