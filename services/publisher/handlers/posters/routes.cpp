#include "handlers/posters/routes.hpp"

#include "handlers/post_page.hpp"
#include "handlers/posters/poster_renderer.hpp"
#include "storage/facts/post_facts.hpp"
#include "storage/posters/backgrounds.hpp"

#include "coursegate/async/thread_pool.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/image_upload.hpp"
#include "coursegate/site/multipart.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <deque>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

namespace coursegate::publisher {
namespace {

using texts::msg;

async::thread_pool& poster_thread()
{
    static const async::thread_pool_settings single_thread{
        .name = "posters", .threads = 1, .queue = 64, .low_priority = true};
    static async::thread_pool thread(single_thread);
    return thread;
}

// The posters that this process has drawn last. A crash loses nothing: they are drawn again.
class poster_cache
{
public:
    std::optional<std::string> find(const std::string& key)
    {
        const std::lock_guard lock(mutex_);
        const auto found = std::ranges::find(posters_, key, &entry::first);
        return found == posters_.end() ? std::nullopt : std::optional(found->second);
    }
    void store(const std::string& key, const std::string& jpeg)
    {
        const std::lock_guard lock(mutex_);
        if (posters_.size() == 128)
            posters_.pop_front();
        posters_.emplace_back(key, jpeg);
    }

private:
    using entry = std::pair<std::string, std::string>;
    std::mutex mutex_;
    std::deque<entry> posters_;
};

// The post of a form that has not been saved yet. It is a draft, so only its course's staff get its poster.
post parse_unsaved_post(const http::request& request)
{
    site::query_reader query(request);
    return {.course_id = query.required_id("course"),
        .subject_kind = site::validate_choice<subject_type>(query.required_text("kind"), "kind"),
        .subject_id = query.required_text("id"),
        .locale = site::validate_locale(query.required_text("locale"), "locale")};
}

// Whatever version the URL names, the response has the current facts: an old URL shows no old price, and invented URLs
// cause no drawing.
async::task<http::response> serve_poster(const context& ctx, http::request& request, const visitor& viewer)
{
    static poster_cache cache;
    const auto post_id = site::path_uuid(request, "id");
    std::optional<post_facts> facts;
    std::optional<std::string> jpeg;
    std::string locale, key, image;
    bool is_public = false;
    co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto post =
            request.query.get("locale") ? std::optional(parse_unsaved_post(request)) : find_post(tx, post_id);
        is_public = post && post->has_poster && post->state != post_state::draft &&
                    post->state != post_state::cancelled;
        const auto token = request.query.get("token");
        const bool has_token = post && post->state == post_state::draft && token &&
                               base::equal_in_constant_time(*token, poster_access_token(ctx, *post));
        if (is_public || has_token ||
            (post && site::rights_of(viewer, site::right::sales).can_view(post->course_id)))
            facts = load_post_facts(tx, post->subject_kind, post->subject_id, post->course_id);
        if (!facts)
            throw site::not_found("Image not found.");
        const auto background = find_background_image(tx, *post, /*with_file=*/false);
        locale = post->locale;
        // Without the post's id, so that posts which look the same share a poster.
        key = poster_url(locale + std::string(base::name_of(facts->kind)),
            background ? background->picture_id : base::uuid(), 0, *facts);
        jpeg = cache.find(key);
        if (background && !jpeg)
            image = find_background_image(tx, *post, /*with_file=*/true).value().jpeg;
    });
    if (!jpeg) {
        // One thread draws, so requests that have waited for the same poster find it.
        auto draw = [&catalogue = ctx.pages.translations(), facts = *facts, locale, key,
                        image = std::move(image)] {
            if (auto poster = cache.find(key))
                return *poster;
            auto poster = draw_poster(catalogue, facts, locale, image);
            cache.store(key, poster);
            metrics::get_counter("coursegate_posters_rendered_total", "Posters rendered after a cache miss")
                .increment();
            return poster;
        };
        jpeg = co_await poster_thread().run(std::move(draw));
    }
    auto out = http::response::text(200, std::move(*jpeg), "image/jpeg");
    out.headers.set("Cache-Control", is_public ? "public, max-age=60" : "no-store");
    co_return out;
}

// An empty `file` removes the image. One transaction stores the image and resets the approval.
async::task<void> update_background(
    const context& ctx, const visitor& viewer, site::actor by, base::uuid post_id, std::string file)
{
    std::string jpeg;
    if (!file.empty()) {
        // Check the permission first, because decoding is expensive.
        co_await ctx.db.transact([&](db::transaction& tx) { lock_editable_post(tx, viewer, post_id); });
        jpeg = co_await site::reencode_image(viewer.user_id, {"picture", image_limits}, std::move(file));
    }
    co_await ctx.db.transact([&](db::transaction& tx) {
        const auto before = lock_editable_post(tx, viewer, post_id);
        if (!store_background_image(tx, post_id, jpeg, /*is_ai_generated=*/false))
            throw site::validation_error(
                "picture", msg("The image of a published or cancelled post cannot be changed."));
        const auto after = find_post(tx, post_id).value();
        if (after.revision != before.revision)
            audit_post(tx, by, "post.picture", &before, after);
    });
}

async::task<http::response> handle_background_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto post_id = site::path_uuid(request, "id");
    const auto form = site::multipart::parse(request.headers.get("Content-Type").value_or(""), request.body);
    auto work = [&]() -> async::task<void> {
        const bool is_removal = !form.content("remove").empty();
        std::string file(is_removal ? "" : form.content("picture"));
        if (file.empty() && !is_removal)
            throw site::validation_error("picture", msg("Select a JPEG, PNG or WebP image."));
        co_await update_background(ctx, viewer, viewer.as_actor(request), post_id, std::move(file));
    };
    auto error = co_await site::catch_form_error_text(ctx.pages, viewer, work());
    if (!error.empty())
        co_return co_await show_post_page(ctx, viewer, post_id, std::move(error));
    co_return http::response::redirect("/admin/posts/" + base::to_string(post_id));
}

async::task<http::response> put_background_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto [body, file] = co_await site::read_image_body(viewer.user_id, request, "picture");
    body.reject_unread_fields();
    if (!file || file->empty())
        throw site::invalid("picture", "Must be a Base64-encoded JPEG, PNG or WebP image.");
    co_await update_background(
        ctx, viewer, viewer.as_actor(request), site::path_uuid(request, "id"), std::move(*file));
    co_return http::response::text(204, "");
}

async::task<http::response> delete_background_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader(request).reject_unread_fields();
    std::string no_file;
    co_await update_background(
        ctx, viewer, viewer.as_actor(request), site::path_uuid(request, "id"), no_file);
    co_return http::response::text(204, "");
}

} // namespace

void register_posters(wiring& wiring)
{
    const auto by = site::with_context(wiring.ctx);
    wiring.add({{"GET", "/posters/{id}/{version}", by(serve_poster)},
        {"POST", "/admin/posts/{id}/picture", by(handle_background_form)},
        {"PUT", "/v1/posts/{id}/picture", by(put_background_route)},
        {"DELETE", "/v1/posts/{id}/picture", by(delete_background_route)}});
}

std::string poster_access_token(const context& ctx, const post& post)
{
    const auto signed_text = base::to_string(post.post_id) + "/" + std::to_string(post.revision);
    return base::to_hex(ctx.keys.hmac("poster", signed_text)).substr(0, 32);
}

void add_posters_data(
    db::transaction& tx, const context&, const post& post, const visitor& viewer, nlohmann::json& data)
{
    if (!site::rights_of(viewer).can_edit(post.course_id) || post.state == post_state::cancelled ||
        is_published(tx, post.post_id))
        return;
    const auto image = find_background_image(tx, post, /*with_file=*/false);
    auto& out = data["picture"];
    out["action"] = post.path() + "/picture";
    out["by_" + std::string(image ? base::name_of(image->source) : "nobody")] = true;
    out["can_remove"] = image && image->source != image_source::show;
    out["is_approved"] = post.state != post_state::draft;
}

} // namespace coursegate::publisher
