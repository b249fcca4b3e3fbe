// Supports approval in telegram-bot: the post preview, and the notification about a pending draft.
#include "domain/facts/placeholder_rendering.hpp"
#include "domain/sending/post_labels.hpp"
#include "handlers/analytics/routes.hpp"
#include "handlers/posters/routes.hpp"
#include "storage/analytics/approval_notifications.hpp"
#include "storage/analytics/tracking_links_and_clicks.hpp"
#include "storage/editor/pre_approval_checks.hpp"

#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_reader.hpp"

#include <chrono>

namespace coursegate::publisher {
namespace {

nlohmann::json preview_json(
    db::transaction& tx, const context& ctx, const post& post, const std::string& language)
{
    const auto review = check_post_facts_and_texts(tx, post);
    const auto targets = load_post_targets(tx, post.post_id);
    const texts::localizer tr(ctx.pages.translations(), {language, post.time_zone});
    const auto sentences = [&](const std::vector<text_finding>& findings) {
        auto out = nlohmann::json::array();
        for (const auto& finding : findings)
            out.push_back(texts::translate(tr, finding.sentence));
        return out;
    };
    nlohmann::json out{{"title", post.subject_title}, {"state", site::json_of(post.state)},
        {"is_published", is_published(tx, post.post_id)}, {"hold_reason", site::json_of(post.hold_reason)},
        {"revision", post.revision}, {"facts_digest", site::json_or_null(review.facts_digest)},
        {"send_at", site::json_of(post.send_at)}, {"poster_url", nullptr}, {"channels", targets.titles},
        {"link", nullptr},
        {"button", post_button_label(ctx.pages.translations(), post.locale, post.subject_kind)},
        {"texts", nlohmann::json::array()}};
    if (!review.current)
        return out;
    if (post.has_poster)
        out["poster_url"] =
            poster_url(ctx.settings.site_url, post.post_id, post.revision, *review.current) +
            (post.state == post_state::draft ? "?token=" + poster_access_token(ctx, post) : "");
    const auto link =
        ctx.settings.site_url + (targets.code.empty() ? review.current->path : "/p/" + targets.code);
    out["link"] = link;
    for (std::size_t i = 0; i < post.texts.size(); ++i)
        out["texts"].push_back(
            {{"html",
                 render_post_text(post.texts[i], *review.current, post.locale, link, post.ad_label).html},
                {"errors", sentences(review.checks[i].errors)},
                {"warnings", sentences(review.checks[i].warnings)}});
    return out;
}

async::task<http::response> get_preview_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto post_id = site::path_uuid(request, "id");
    site::query_reader query(request);
    const auto language = site::response_language(request, query.language(), viewer.language);
    query.reject_unread_fields();
    const auto preview = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return preview_json(tx, ctx, load_visible_post(tx, viewer, post_id), language);
    });
    co_return http::response::json(200, preview);
}

async::task<void> send_approval_reminders(db::pool& db)
{
    const bool is_due = co_await db.read_once(is_approval_request_due);
    if (is_due)
        co_await db.transact(request_approvals);
}

} // namespace

void register_approval(wiring& wiring)
{
    wiring.add({{"GET", "/v1/posts/{id}/preview", site::with_context(wiring.ctx)(get_preview_route)}});
    wiring.daemon.run_periodically(std::chrono::seconds(5), "ask-for-approvals",
        [&db = wiring.ctx.db] { return send_approval_reminders(db); });
}

} // namespace coursegate::publisher
