// Exports a post as plain text for MAX, VK or other platforms, with its own tracking link.
#include "domain/facts/placeholder_rendering.hpp"
#include "handlers/analytics/routes.hpp"
#include "storage/analytics/tracking_links_and_clicks.hpp"
#include "storage/editor/pre_approval_checks.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/form.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::publisher {
namespace {

// The facts, if the post's texts may be copied: they pass the same rules as for an approval.
std::optional<post_facts> load_exportable_facts(db::transaction& tx, const post& post)
{
    const auto review =
        post.state == post_state::cancelled ? post_review{} : check_post_facts_and_texts(tx, post);
    const auto is_valid = [](const text_validation& validation) { return validation.errors.empty(); };
    const bool is_offered = review.current && !review.current->is_cancelled;
    return is_offered && std::ranges::all_of(review.checks, is_valid) ? review.current : std::nullopt;
}

nlohmann::json exported_text_json(
    const context& ctx, const post& post, const post_facts& facts, const post_export& exported)
{
    const auto link = ctx.settings.site_url + "/p/" + exported.code;
    auto text = post.texts.at(static_cast<std::size_t>(exported.text_variant_number) - 1);
    // In Telegram a button carries the link. Other platforms need it in the text.
    if (facts.has_subject() &&
        render_post_text(text, facts, post.locale, link).plain.find(link) == std::string::npos)
        text += "\n\n{{link}}";
    return {{"platform", base::name_of(exported.platform)},
        {"text_variant_number", exported.text_variant_number}, {"code", exported.code}, {"link", link},
        {"text", render_post_text(text, facts, post.locale, link, post.ad_label).plain}};
}

// Exporting again returns the same link, with the current facts.
nlohmann::json export_post_text(db::transaction& tx, const context& ctx, const http::request& request,
    const visitor& viewer, const std::string& platform_name, int text_variant_number)
{
    const auto post = lock_editable_post(tx, viewer, site::path_uuid(request, "id"));
    const auto platform = site::validate_choice_among(
        platform_name, "platform", std::vector{link_platform::max, link_platform::vk, link_platform::other});
    if (static_cast<std::size_t>(text_variant_number) > post.texts.size())
        throw site::invalid("text_variant_number", "Post variant not found.");
    const auto facts = load_exportable_facts(tx, post);
    if (!facts)
        throw site::validation_error("id",
            texts::msg("The post is cancelled, the promoted item is not on sale, or the text has errors."));
    if (add_post_export(tx, post.post_id, platform, text_variant_number))
        audit_post(tx, viewer.as_actor(request), "post.link", &post, post);
    const auto exports = list_post_exports(tx, post.post_id);
    const auto matches = [&](const post_export& c) {
        return c.platform == platform && c.text_variant_number == text_variant_number;
    };
    return exported_text_json(ctx, post, *facts, *std::ranges::find_if(exports, matches));
}

async::task<http::response> handle_export_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto platform = form.text("platform");
    const auto text_variant_number = static_cast<int>(
        site::validate_number(form.text_or("text_variant_number", "1"), "text_variant_number", 1, 2));
    form.reject_unread_fields();
    const auto exported = co_await ctx.db.transact([&](db::transaction& tx) {
        return export_post_text(tx, ctx, request, viewer, platform, text_variant_number);
    });
    co_return http::response::redirect("/admin/posts/" + base::to_string(site::path_uuid(request, "id")) +
                                       "#copy-" + exported.at("code").get<std::string>());
}

async::task<http::response> export_post_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto platform = body.text("platform");
    const auto text_variant_number = body.optional_integer("text_variant_number", 1, 2).value_or(1);
    body.reject_unread_fields();
    const auto exported = co_await ctx.db.transact([&](db::transaction& tx) {
        return export_post_text(tx, ctx, request, viewer, platform, text_variant_number);
    });
    co_return http::response::json(200, exported);
}

} // namespace

nlohmann::json exports_data(db::transaction& tx, const context& ctx, const post& post, const visitor& viewer)
{
    const auto facts =
        site::rights_of(viewer).can_edit(post.course_id) ? load_exportable_facts(tx, post) : std::nullopt;
    if (!facts)
        return false;
    nlohmann::json out{{"action", post.path() + "/text-exports"}, {"has_two_variants", post.texts.size() > 1},
        {"poster", post.has_poster ? poster_url("", post.post_id, post.revision, *facts) : ""}};
    for (const auto& exported : list_post_exports(tx, post.post_id))
        if (static_cast<std::size_t>(exported.text_variant_number) <= post.texts.size()) {
            out["exported"].push_back(exported_text_json(ctx, post, *facts, exported));
            out["exported"].back().update({{"is_" + std::string(base::name_of(exported.platform)), true},
                {"number", exported.text_variant_number}});
        }
    out["has_exported"] = out.contains("exported");
    return out;
}

void register_exports(wiring& wiring)
{
    const auto by = site::with_context(wiring.ctx);
    wiring.add({{"POST", "/admin/posts/{id}/text-exports", by(handle_export_form)},
        {"POST", "/v1/posts/{id}/text-exports", by(export_post_route)}});
}

} // namespace coursegate::publisher
