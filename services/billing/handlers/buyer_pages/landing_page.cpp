#include "handlers/buyer_pages/landing_page.hpp"

#include "domain/faq_parser.hpp"

#include "coursegate/site/markdown.hpp"
#include "coursegate/site/page_part.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::billing {
namespace {

using texts::msg;

constexpr std::int64_t min_students_to_show = 20;
constexpr std::int64_t min_reviews_to_show = 5;

// Where a click on the seller's contact leads; empty if the contact is no single address, name or number.
std::string contact_url(std::string contact)
{
    const auto consists_of = [&](std::string_view letters) {
        return contact.find_first_not_of(letters) == contact.npos;
    };
    if (is_web_url(contact))
        return contact;
    if (contact.size() > 6 && consists_of("+0123456789 ()-")) {
        std::erase_if(contact, [](char c) { return c != '+' && (c < '0' || c > '9'); });
        return "tel:" + contact;
    }
    if (contact.find_first_of(" ,?&/") != contact.npos || std::ranges::count(contact, '@') != 1)
        return {};
    return contact.starts_with('@') ? "https://t.me/" + contact.substr(1) : "mailto:" + contact;
}

std::string format_refund_tier(const site::page_translator& tr, const seller_terms& terms, std::size_t i)
{
    if (terms.refund_tier_percents[i] == 100)
        return tr.plural(
            msg("Full refund within {n} day"), msg("Full refund within {n} days"), terms.refund_tier_days[i]);
    return tr.plural(msg("{percent}% refund within {n} day"), msg("{percent}% refund within {n} days"),
        terms.refund_tier_days[i], {{"percent", std::to_string(terms.refund_tier_percents[i])}});
}

nlohmann::json legal_document_json(const std::string& text)
{
    if (is_web_url(text))
        return {{"address", text}};
    return {{"html", markdown_to_html(text, 3)}};
}

} // namespace

std::string path_of_shop(const base::uuid& seller_id)
{
    return "/shops/" + base::to_string(seller_id);
}

std::string business_type_label(const site::page_translator& tr, business_type kind)
{
    switch (kind) {
    case business_type::self_employed:
        return tr.text(msg("Self-employed"));
    case business_type::sole_proprietor:
        return tr.text(msg("Sole proprietor"));
    case business_type::company:
        return tr.text(msg("Company"));
    case business_type::person:
        break;
    }
    return tr.text(msg("Individual"));
}

nlohmann::json landing_page_json(
    const site::page_translator& tr, const landing_content& landing, const std::string& course_cover)
{
    const bool has_trailer = !landing.texts.trailer.empty();
    nlohmann::json out{{"trailer", landing.texts.trailer}, {"free_lesson", landing.free_lesson},
        {"free_title", landing.free_title},
        {"plays", has_trailer ? landing.texts.trailer : landing.free_lesson},
        {"teacher", landing.texts.teacher}, {"teacher_bio", markdown_to_html(landing.texts.teacher_bio, 3)},
        {"face", landing.face}, {"own_cover", landing.cover}};
    out["picture"] = !landing.cover.empty() ? landing.cover
                     : landing.has_poster   ? landing.free_lesson + "/poster"
                                            : course_cover;
    if (landing.students >= min_students_to_show)
        out["students"] =
            tr.plural(msg("{n} student on Stepik"), msg("{n} students on Stepik"), landing.students);
    if (landing.reviews >= min_reviews_to_show) {
        const auto stars = std::to_string(landing.rating_tenths / 10) + (tr.language() == "en" ? "." : ",") +
                           std::to_string(landing.rating_tenths % 10);
        out["rating"] = tr.plural(msg("rated {stars} out of 5 ({n} review)"),
            msg("rated {stars} out of 5 ({n} reviews)"), landing.reviews, {{"stars", stars}});
    }
    out["has_students_or_rating"] = out.contains("students") || out.contains("rating");
    for (const auto& q : parse_faq(landing.texts.questions))
        out["questions"].push_back({{"question", q.question}, {"answer", markdown_to_html(q.answer, 3)}});
    for (const auto& e : landing.faq)
        out["questions"].push_back({{"question", e.question}, {"answer", markdown_to_html(e.answer, 3)}});
    out["course_id"] = landing.course_id;
    out["has_questions"] = out.contains("questions");
    for (const auto& allowance : landing.allowances) {
        auto allowance_text = tr.plural(msg("Up to {n} submission per day"),
            msg("Up to {n} submissions per day"), allowance.submissions_per_day);
        if (allowance.due_hours.value_or(0) > 0)
            allowance_text += " · " + tr.plural(msg("feedback within {n} hour"),
                                          msg("feedback within {n} hours"), *allowance.due_hours);
        out["allowances"].push_back({{"benefit", allowance_text},
            {"package", landing.allowances.size() > 1 ? allowance.title : std::string()}});
    }
    return out;
}

nlohmann::json legal_details_json(
    const site::page_translator& tr, const seller& shop, const std::optional<seller_terms>& terms)
{
    const auto path = path_of_shop(shop.seller_id) + "/terms";
    nlohmann::json out{{"shop_name", shop.name}, {"shop_path", path_of_shop(shop.seller_id)},
        {"terms_path", path}, {"seller_name", shop.name}, {"seller_contact", shop.contact},
        {"seller_contact_url", contact_url(shop.contact)}, {"has_terms", terms.has_value()}};
    if (!terms)
        return out;
    out["seller_name"] = terms->legal_name;
    out["kind"] = business_type_label(tr, terms->kind);
    out["tax_number"] = terms->tax_number;
    out["offer_link"] = is_web_url(terms->offer) ? terms->offer : path + "#offer";
    out["privacy_link"] = is_web_url(terms->privacy) ? terms->privacy : path + "#privacy";
    out["refund_summary"] =
        terms->refund_tier_days.empty() ? tr.text(msg("Refund policy")) : format_refund_tier(tr, *terms, 0);
    return out;
}

async::task<http::response> seller_terms_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto seller_id = site::path_uuid(request, "seller");
    std::optional<seller_terms> terms;
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        terms = find_seller_terms(tx, seller_id);
        return find_seller(tx, seller_id);
    });
    if (!found)
        throw site::not_found("Seller not found.");
    const site::page_translator tr(ctx.pages, viewer);
    auto data = legal_details_json(tr, *found, terms);
    if (terms) {
        data["offer"] = legal_document_json(terms->offer);
        data["refunds"] = legal_document_json(terms->refunds);
        data["privacy"] = legal_document_json(terms->privacy);
        for (std::size_t i = 0; i < terms->refund_tier_days.size(); ++i)
            data["scale"].push_back(format_refund_tier(tr, *terms, i));
        data["has_scale"] = !terms->refund_tier_days.empty();
    }
    co_return to_response(ctx.pages.render_content("seller_terms", data, reader_of(viewer)));
}

async::task<http::response> serve_product_image(const context& ctx, http::request& request, const visitor&)
{
    const auto product_id = site::path_uuid(request, "product");
    const auto image_id = site::path_uuid(request, "picture");
    auto jpeg = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return find_product_image(tx, product_id, image_id); });
    if (!jpeg)
        throw site::not_found("Image not found.");
    auto out = http::response::text(200, std::move(*jpeg), "image/jpeg");
    out.headers.set("Cache-Control", "public, max-age=31536000, immutable");
    co_return out;
}

} // namespace coursegate::billing
