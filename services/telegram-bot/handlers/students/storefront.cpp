#include "handlers/students/storefront.hpp"

#include "handlers/conversation/formatting.hpp"
#include "handlers/conversation/site_links.hpp"
#include "storage/free_and_purchased_lessons.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

// The greeting must fit on a phone's screen; Catalog has the rest.
constexpr std::size_t max_offered_courses = 4;
constexpr std::size_t max_offered_products = 2; // of each course

struct storefront
{
    std::vector<offered_product> products;
    std::vector<free_lesson> free_lessons;
};

struct course_offer
{
    std::int64_t course_id = 0;
    std::string title;
    std::int64_t free_lesson_id = 0; // its first free lesson; 0: none
    std::string free_title;
    std::vector<offered_product> products;
};

course_offer build_course_offer(
    const visible_courses& visible, const courses::student_course& course, const storefront& catalog)
{
    course_offer out;
    out.course_id = course.course.id;
    out.title = course.course.name();
    courses::for_each_lesson(visible.view, course, [&](const courses::visible_lesson& lesson) {
        const auto matches = [&](const free_lesson& f) {
            return f.course_id == course.course.id && f.lesson_id == lesson.trail.lesson.id;
        };
        if (out.free_lesson_id != 0 || std::ranges::none_of(catalog.free_lessons, matches))
            return;
        out.free_lesson_id = lesson.trail.lesson.id;
        out.free_title = lesson.trail.lesson.name();
    });
    for (const auto& p : catalog.products)
        if (p.course_id == course.course.id)
            out.products.push_back(p);
    return out;
}

// With one course and one product the buttons need no titles.
void add_course_offer(message& out, const bot_context& ctx, const update_context& update,
    const course_offer& offer, bool is_only_offer)
{
    out.html += (out.html.empty() ? "📚 " : "\n\n📚 ") + bold_title_html(offer.title);
    if (offer.free_lesson_id != 0) {
        out.html += "\n" + translate_html(update.tr, msg("Free to watch: “{lesson}”"),
                               {{"lesson", truncate_text(offer.free_title, 60)}});
        const auto label =
            is_only_offer ? update.tr.text(msg("Watch a free lesson")) : truncate_text(offer.free_title, 40);
        const auto path =
            "/free/" + std::to_string(offer.course_id) + "/" + std::to_string(offer.free_lesson_id);
        out.rows.push_back({mini_app_button(ctx, path, "▶️ " + label, update.update.is_group)});
    }
    for (std::size_t i = 0; i < std::min(offer.products.size(), max_offered_products); ++i) {
        const auto& product = offer.products[i];
        out.html += "\n" + product.html;
        const auto& label = is_only_offer && offer.products.size() == 1 ? product.short_label : product.label;
        out.rows.push_back({mini_app_button(ctx, product.path, label, update.update.is_group)});
    }
}

} // namespace

async::task<message> offers_message(
    bot_context& ctx, const update_context& update, const visible_courses& visible, std::int64_t only_course)
{
    message out;
    if (visible.is_own)
        co_return out;
    storefront catalog;
    const auto query = [&](db::transaction& tx) {
        storefront shop{{}, read_free_lessons(tx)};
        if (ctx.hooks.list_products != nullptr)
            shop.products = ctx.hooks.list_products(tx, update);
        return shop;
    };
    if (!ctx.site.empty())
        catalog = co_await ctx.db.snapshot(query);
    std::vector<course_offer> offers;
    for (const auto* c : visible.courses_of(update.bot))
        if (only_course == 0 || c->course.id == only_course)
            offers.push_back(build_course_offer(visible, *c, catalog));
    std::stable_partition(offers.begin(), offers.end(),
        [](const course_offer& o) { return o.free_lesson_id != 0 || !o.products.empty(); });
    for (std::size_t i = 0; i < std::min(offers.size(), max_offered_courses); ++i)
        add_course_offer(out, ctx, update, offers[i], offers.size() == 1);
    co_return out;
}

async::task<void> add_offers(bot_context& ctx, const update_context& update, const visible_courses& visible,
    message& menu, std::int64_t only_course)
{
    if (only_course == 0 && !visible.home_items.empty())
        co_return; // offers must not push tonight's ticket down
    const auto offers = co_await offers_message(ctx, update, visible, only_course);
    menu.rows.insert(menu.rows.begin(), offers.rows.begin(), offers.rows.end());
}

} // namespace coursegate::telegram_bot
