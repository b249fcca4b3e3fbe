#include "handlers/drafts/routes.hpp"
#include "domain/facts/placeholder_rendering.hpp"
#include "handlers/drafts/draft_generator.hpp"
#include "storage/facts/post_facts.hpp"
#include "storage/posters/backgrounds.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/text_validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <memory>

namespace coursegate::publisher {
namespace {

bool accepts_drafts(db::transaction& tx, const post& post, const visitor& viewer)
{
    return site::rights_of(viewer).can_edit(post.course_id) && post.state != post_state::cancelled &&
           post.state != post_state::done && !is_published(tx, post.post_id);
}

site::request_error draft_request_error(
    site::error_kind kind, std::string_view slug, std::string_view sentence, const char* field)
{
    site::request_error out(kind, slug, std::string(sentence), field);
    out.set_user_message({std::string(sentence), {}});
    return out;
}

post lock_post_for_drafts(db::transaction& tx, const visitor& viewer, const http::request& request)
{
    auto post = lock_editable_post(tx, viewer, site::path_uuid(request, "id"));
    if (!accepts_drafts(tx, post, viewer))
        throw draft_request_error(site::error_kind::conflict, "post_closed",
            texts::msg("AI drafts are not available for published or cancelled posts."), "id");
    return post;
}

draft request_draft(db::transaction& tx, const context& ctx, const visitor& viewer,
    const http::request& request, const std::string& kind_name, const std::string& prompt)
{
    const auto post = lock_post_for_drafts(tx, viewer, request);
    const auto& models = ctx.settings.models;
    const auto kind = site::validate_choice<draft_kind>(kind_name, "kind");
    if ((kind == draft_kind::text ? models.text : models.image).url.empty())
        throw site::not_found("No AI model of this type is configured.", "kind");
    return enqueue_draft(tx, viewer, viewer.as_actor(request), post, kind,
        site::validate_form_line(prompt, "prompt", 500), models.tokens_a_day);
}

// `revision` is the one that the person has seen, so a draft never replaces a change that the person does not know of.
post apply_draft(db::transaction& tx, const visitor& viewer, const http::request& request,
    std::int64_t revision, int text_variant_number)
{
    const auto post = lock_post_for_drafts(tx, viewer, request);
    const auto selected_draft = load_draft(tx, post.post_id, site::path_uuid(request, "draft_id"));
    if (selected_draft.state != draft_state::ready)
        throw site::invalid("draft_id", "This draft is not ready.");
    if (revision != post.revision)
        throw draft_request_error(site::error_kind::outdated, site::slug::outdated,
            texts::msg("The post has changed. Review it before you apply a draft."), "revision");
    if (selected_draft.text)
        return apply_generated_text(
            tx, viewer.as_actor(request), post, text_variant_number, *selected_draft.text);
    store_background_image(tx, post.post_id, load_draft_image(tx, post.post_id, selected_draft.draft_id),
        /*is_ai_generated=*/true);
    auto updated_post = *find_post(tx, post.post_id);
    audit_post(tx, viewer.as_actor(request), "post.take_picture", &post, updated_post);
    return updated_post;
}

nlohmann::json drafts_page_data(
    db::transaction& tx, const context& ctx, const visitor& viewer, const post& post)
{
    const site::page_translator tr(ctx.pages, viewer);
    const auto facts = load_post_facts(tx, post.subject_kind, post.subject_id, post.course_id);
    const auto drafts = list_drafts(tx, post.post_id);
    const bool has_pending_drafts = std::ranges::any_of(drafts, &draft::is_pending);
    nlohmann::json data{{"post_path", post.path()}, {"post_locale", post.locale},
        {"revision", std::to_string(post.revision)}, {"is_approved", post.state != post_state::draft},
        {"may_apply", accepts_drafts(tx, post, viewer)}, {"has_pending_drafts", has_pending_drafts},
        {"prompt", drafts.empty() ? "" : drafts.front().prompt}};
    add_drafts_data(tx, ctx, post, viewer, data);
    if (has_pending_drafts)
        data.erase("drafting"); // the page reloads itself, which would lose a typed prompt
    for (const auto& draft : drafts) {
        auto display_text = draft.text.value_or("");
        if (facts)
            display_text =
                render_post_text(display_text, *facts, post.locale, ctx.settings.site_url + facts->path)
                    .plain;
        data["drafts"].push_back({{"draft_id", base::to_string(draft.draft_id)},
            {"draft_prompt", draft.prompt}, {"when", tr.format_time(draft.requested_at)},
            {"is_picture", draft.kind == draft_kind::picture}, {"is_pending", draft.is_pending()},
            {"is_retry", draft.calls > (draft.state == draft_state::running ? 1 : 0)},
            {"is_ready", draft.state == draft_state::ready},
            {"failed_" + std::string(draft.failure ? base::name_of(*draft.failure) : "not"), true},
            {"display_text", display_text}, {"is_first", &draft == &drafts.front()}});
    }
    return data;
}

async::task<http::response> render_drafts_page(const context& ctx, const http::request& request,
    const visitor& viewer, std::string error, std::string prompt)
{
    auto data = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return drafts_page_data(
            tx, ctx, viewer, load_visible_post(tx, viewer, site::path_uuid(request, "id")));
    });
    data["error"] = error;
    if (!prompt.empty())
        data["prompt"] = prompt;
    auto part = ctx.pages.render_content("drafts", data, reader_of(viewer));
    part.is_wide = true;
    if (data["has_pending_drafts"])
        part.scripts = {ctx.pages.asset_path("drafts.js")};
    co_return to_response(part, error.empty() ? 200 : 422);
}

async::task<http::response> drafts_page(
    draft_generator& generator, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    return render_drafts_page(generator.ctx, request, viewer, "", "");
}

async::task<http::response> handle_prompt_form(
    draft_generator& generator, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto kind = form.text_or("kind", "text");
    const auto prompt = form.text("prompt");
    form.reject_unread_fields();
    const auto error = co_await site::catch_form_error_text(generator.ctx.pages, viewer,
        generator.ctx.db.transact(
            [&](db::transaction& tx) { request_draft(tx, generator.ctx, viewer, request, kind, prompt); }));
    if (!error.empty())
        co_return co_await render_drafts_page(generator.ctx, request, viewer, error, prompt);
    generator.wake();
    co_return http::response::redirect(request.path);
}

async::task<http::response> handle_apply_draft_form(
    draft_generator& generator, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto revision = form.id("revision");
    const int text_variant_number = form.text_or("text_variant_number", "1") == "2" ? 2 : 1;
    form.reject_unread_fields();
    std::string path;
    const auto error = co_await site::catch_form_error_text(
        generator.ctx.pages, viewer, generator.ctx.db.transact([&](db::transaction& tx) {
            path = apply_draft(tx, viewer, request, revision, text_variant_number).path();
        }));
    if (!error.empty())
        co_return co_await render_drafts_page(generator.ctx, request, viewer, error, "");
    co_return http::response::redirect(path);
}

async::task<http::response> draft_image_route(
    draft_generator& generator, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    co_return http::response::text(200, co_await generator.ctx.db.snapshot([&](db::transaction& tx) {
        const auto p = load_visible_post(tx, viewer, site::path_uuid(request, "id"));
        return load_draft_image(tx, p.post_id, site::path_uuid(request, "draft_id"));
    }),
        "image/jpeg");
}

async::task<http::response> list_drafts_route(
    draft_generator& generator, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    co_return http::response::json(200, co_await generator.ctx.db.snapshot([&](db::transaction& tx) {
        const auto p = load_visible_post(tx, viewer, site::path_uuid(request, "id"));
        return nlohmann::json{{"drafts", site::json_of(list_drafts(tx, p.post_id))}};
    }));
}

async::task<http::response> request_draft_route(
    draft_generator& generator, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto kind = body.optional_text("kind").value_or("text");
    const auto prompt = body.optional_text("prompt").value_or("");
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    auto resp = co_await site::idempotent_write(
        generator.ctx.db, generator.ctx.keys, request, by, [&](db::transaction& tx) {
            return site::json_response(
                202, site::json_of(request_draft(tx, generator.ctx, viewer, request, kind, prompt)));
        });
    generator.wake();
    co_return resp;
}

async::task<http::response> apply_draft_route(
    draft_generator& generator, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto revision = body.integer("revision");
    const auto text_variant_number = body.optional_integer("text_variant_number", 1, 2).value_or(1);
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(
        generator.ctx.db, generator.ctx.keys, request, by, [&](db::transaction& tx) {
            return site::json_response(200,
                {{"revision", apply_draft(tx, viewer, request, revision, text_variant_number).revision}});
        });
}

async::task<void> wake_generator(draft_generator& generator)
{
    generator.wake();
    co_return;
}

} // namespace

void add_drafts_data(
    db::transaction& tx, const context& ctx, const post& post, const visitor& viewer, nlohmann::json& data)
{
    const auto& models = ctx.settings.models;
    data["drafts_path"] = post.path() + "/drafts";
    if (!models.text.url.empty() && accepts_drafts(tx, post, viewer))
        data["drafting"] = {{"draws_pictures", !models.image.url.empty()},
            {"has_drafts", !list_drafts(tx, post.post_id).empty()}};
}

void register_drafts(wiring& wiring)
{
    // The routes own the generator, so its HTTP client ends before the daemon's event loop does.
    const auto generator = std::make_shared<draft_generator>(wiring.daemon, wiring.ctx);
    const auto by = [&](auto* handler) -> site::route_handler {
        return [generator, handler](http::request& request, const visitor& viewer) {
            return handler(*generator, request, viewer);
        };
    };
    wiring.add({{"GET", "/admin/posts/{id}/drafts", by(drafts_page)},
        {"POST", "/admin/posts/{id}/drafts", by(handle_prompt_form)},
        {"POST", "/admin/posts/{id}/drafts/{draft_id}/apply", by(handle_apply_draft_form)},
        {"GET", "/admin/posts/{id}/drafts/{draft_id}/picture", by(draft_image_route)},
        {"GET", "/v1/posts/{id}/drafts", by(list_drafts_route)},
        {"POST", "/v1/posts/{id}/drafts", by(request_draft_route)},
        {"POST", "/v1/posts/{id}/drafts/{draft_id}/apply", by(apply_draft_route)},
        {"GET", "/v1/posts/{id}/drafts/{draft_id}/picture", by(draft_image_route)}});
    if (!wiring.ctx.settings.models.text.url.empty())
        wiring.daemon.run_periodically(
            std::chrono::seconds(5), "drafts", [&m = *generator] { return wake_generator(m); });
    wiring.daemon.run_periodically(
        std::chrono::hours(1), "drafts-purge", [&db = wiring.ctx.db] { return db.transact(purge_drafts); });
}

} // namespace coursegate::publisher
