// The forms for a product's page: picture, trailer, teacher and questions, beside what buyers see of them.
#include "domain/input_checks.hpp"
#include "handlers/buyer_pages/offer.hpp"
#include "handlers/buyer_pages/story.hpp"
#include "handlers/seller_pages/pages.hpp"
#include "handlers/seller_pages/shop.hpp"
#include "storage/account_rows.hpp"

#include "coursegate/site/audit.hpp"
#include "coursegate/site/multipart.hpp"
#include "coursegate/site/reading.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::billing {
namespace {

product product_with_story(db::transaction& tx, const visitor& who, const base::uuid& product_id)
{
    auto found = find_product(tx, product_id);
    if (!found)
        throw site::not_found("There is no such product.", "id");
    seller_to_run(tx, site::rights_of(who), found->seller_id);
    return std::move(*found);
}

void audit_story(db::transaction& tx, const site::actor& by, const product& p, const std::string& changed)
{
    site::write_audit(tx, "billing", by, "product.change",
        shown_at(tx, p.seller_id, "product/" + base::to_string(p.product_id)), nullptr, {{"page", changed}});
}

async::task<http::response> show_story_form(
    const context& d, const visitor& who, base::uuid id, std::optional<page_texts> sent, site::fault fault)
{
    product_story story;
    auto body = [&](db::transaction& tx) {
        auto out = product_with_story(tx, who, id);
        story = story_of(tx, id);
        return out;
    };
    const auto p = co_await d.db.snapshot(body);
    const shop_words words(d.pages, who);
    const auto t = sent.value_or(story.texts);
    nlohmann::json data{{"title", p.title}, {"product_path", path_of_offer(id)},
        {"public_path", path_of_product(id)}, {"story", story_data(words, story, "")}};
    data["typed"] = {{"trailer", t.trailer}, {"teacher", t.teacher}, {"teacher_about", t.teacher_about},
        {"questions", t.questions}};
    point_out(data, fault, {"cover", "face", "trailer", "teacher", "teacher_about", "questions"});
    co_return show_part(d, who, "sales_story", data);
}

} // namespace

async::task<http::response> story_form_page(const context& d, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader(request).finish();
    const site::fault nothing;
    co_return co_await show_story_form(d, who, id, std::nullopt, nothing);
}

// Idempotent: a resent form saves the same texts and pictures.
async::task<http::response> save_story_form(const context& d, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    const auto f = site::multipart::parse(request.headers.get("Content-Type").value_or(""), request.body);
    const page_texts typed{
        f.text("trailer"), f.text("teacher"), f.text("teacher_about"), f.text("questions")};
    const auto by = who.acting(request);
    auto body = [&](db::transaction& tx) {
        const auto p = product_with_story(tx, who, id);
        save_page_texts(tx, id, typed);
        std::string changed = "texts";
        for (const std::string kind : {"cover", "face"})
            if (!f.content(kind).empty() || !f.content("remove-" + kind).empty()) {
                save_picture(tx, id, kind, f.content(kind));
                changed += ", " + kind;
            }
        audit_story(tx, by, p, changed);
    };
    const auto fault = co_await site::find_fault(d.pages, who, d.db.transact(body));
    if (!fault.empty())
        co_return co_await show_story_form(d, who, id, typed, fault);
    co_return http::response::redirect(path_of_offer(id) + "/page");
}

} // namespace coursegate::billing
