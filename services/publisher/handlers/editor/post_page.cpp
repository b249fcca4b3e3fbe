#include "handlers/post_page.hpp"

#include "domain/facts/placeholder_rendering.hpp"
#include "domain/facts/templates.hpp"
#include "domain/sending/post_labels.hpp"
#include "handlers/analytics/routes.hpp"
#include "handlers/drafts/routes.hpp"
#include "handlers/editor/post_form.hpp"
#include "handlers/editor/routes.hpp"
#include "handlers/posters/routes.hpp"
#include "handlers/sending/routes.hpp"
#include "storage/editor/pre_approval_checks.hpp"
#include "storage/facts/post_facts.hpp"

#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

namespace coursegate::publisher {
namespace {

using texts::msg;

void add_sections_data(
    db::transaction& tx, const context& ctx, const post& post, const visitor& viewer, nlohmann::json& data)
{
    add_sending_data(tx, ctx, post, viewer, data);
    add_analytics_data(tx, ctx, post, viewer, data);
    add_drafts_data(tx, ctx, post, viewer, data);
    add_posters_data(tx, ctx, post, viewer, data);
}

nlohmann::json preview_data(
    const context& ctx, const site::page_translator& tr, const post& post, const post_review& review)
{
    const auto& facts = review.current.value();
    const auto link = ctx.settings.site_url + sample_link;
    nlohmann::json out{{"facts_digest", review.facts_digest}, {"warnings_digest", review.warnings_digest},
        {"button", post_button_label(ctx.pages.translations(), post.locale, post.subject_kind)}};
    if (post.has_poster)
        out["poster"] = poster_url("", post.post_id, post.revision, facts) +
                        (!post.is_stored ? "?course=" + std::to_string(post.course_id) +
                                               "&kind=" + std::string(base::name_of(post.subject_kind)) +
                                               "&id=" + post.subject_id + "&locale=" + post.locale
                                         : "");
    for (std::size_t i = 0; i < post.texts.size(); ++i) {
        nlohmann::json item{{"number", i + 1},
            {"html", render_post_text(post.texts[i], facts, post.locale, link, post.ad_label).html}};
        const auto length = worst_case_length(post.texts[i], facts);
        if (length <= max_text_length)
            item["characters_left"] = tr.plural(msg("{n} character left"), msg("{n} characters left"),
                static_cast<std::int64_t>(max_text_length - length));
        for (const auto& error : review.checks[i].errors)
            if (!post.texts[i].empty()) // a new plain post
                item["errors"].push_back(texts::translate(tr, error.sentence));
        for (const auto& warning : review.checks[i].warnings)
            item["warnings"].push_back(texts::translate(tr, warning.sentence));
        out["texts"].push_back(std::move(item));
    }
    return out;
}

// What the form offers: placeholders, templates, channels and times.
nlohmann::json form_options_data(db::transaction& tx, const context& ctx, const visitor& viewer,
    const post& post, const post_facts& facts, const post_form& submitted)
{
    static constexpr std::array languages{
        std::pair("ru", "Русский"), std::pair("uk", "Українська"), std::pair("en", "English")};
    auto out = site::time_choices(site::page_translator(ctx.pages, viewer), submitted.time());
    for (const auto& placeholder : placeholders_of(facts, post.locale, ctx.settings.site_url + sample_link))
        if (!placeholder.value.empty())
            out["slots"].push_back({{"slot", "{{" + placeholder.name + "}}"},
                {"slot_value", input::shorten(placeholder.value, 60)}});
    for (const auto& [locale, name] : languages) {
        nlohmann::json item{{"language_name", name}};
        for (const auto& t : templates_for(post.subject_kind, locale))
            item["templates"].push_back({{"value", locale + ("/" + t.name)}, {"label", t.name}});
        out["languages"].push_back(std::move(item));
    }
    for (const auto& channel :
        list_channel_choices(tx, site::rights_of(viewer).editable_courses(), post.post_id))
        out["channels"].push_back({{"channel_id", base::to_string(channel.channel_id)},
            {"channel_title", channel.title}, {"is_usable", channel.is_usable},
            {"is_chosen", std::ranges::count(submitted.channel_ids, channel.channel_id) > 0}});
    out["has_templates"] = facts.has_subject();
    out["has_channels"] = out.contains("channels");
    // Expand the ad disclosure for a new Russian post, so that the author reads the note on Russian law before
    // approving.
    out["shows_ad_label"] = !post.ad_label.empty() || (!post.is_stored && post.locale == "ru");
    out["is_timed"] = submitted.is_timed();
    out["late_policy"] = {{submitted.late_policy, true}};
    return out;
}

// The stored post, or else an empty one. Only a form of revision 0 may name a post that is not there.
post_input load_or_new_post(db::transaction& tx, const visitor& viewer, const base::uuid& post_id,
    const std::optional<post_form>& submitted_form)
{
    if (!submitted_form || submitted_form->revision != "0" || find_post(tx, post_id))
        return to_post_input(tx, load_visible_post(tx, viewer, post_id));
    return {{.post_id = post_id, .is_stored = false}};
}

base::time_point previewed_send_at(const post_form& submitted, const post_input& stored)
{
    try {
        return parse_send_at(submitted, stored).value_or(base::now());
    }
    catch (const site::request_error&) { // saving says what is wrong with the time
        return base::now();
    }
}

nlohmann::json post_page_data(db::transaction& tx, const context& ctx, const visitor& viewer,
    const base::uuid& post_id, const std::optional<post_form>& sent)
{
    const site::page_translator tr(ctx.pages, viewer);
    const auto stored = load_or_new_post(tx, viewer, post_id, sent);
    const auto submitted = sent ? *sent : to_post_form(stored);
    auto post = apply_form_values(stored, submitted).fields;
    site::require_can_view(viewer, post.course_id);
    const bool was_published = is_published(tx, post_id);
    if (!was_published)
        post.send_at = previewed_send_at(submitted, stored);
    const auto review = check_post_facts_and_texts(tx, post);
    const bool may_change = site::rights_of(viewer).can_edit(post.course_id);
    const bool has_form = may_change && review.current && post.state != post_state::cancelled;
    nlohmann::json data{{"post_id", base::to_string(post_id)}, {"typed", site::json_of(submitted)},
        {"heading", review.current ? review.current->title : post.subject_title},
        {"is_gone", !review.current},
        {"event_path", post.subject_kind == subject_type::show && review.current
                           ? "/admin/events/" + post.subject_id
                           : ""},
        {"is_stored", post.is_stored}, {"is_cancelled", post.state == post_state::cancelled},
        {"is_published", was_published}, {"may_change", may_change}, {"has_form", has_form},
        {"has_two_variants", post.texts.size() > 1},
        {"held", {{post.hold_reason ? base::name_of(*post.hold_reason) : "none", true}}},
        {"copy_id", base::to_string(base::new_uuid())},
        {"is_confirmed", submitted.confirms_warnings == review.warnings_digest}, {"plain_texts", post.texts}};
    data["is_planned"] = post.state == post_state::approved && !was_published;
    data["has_model"] = !ctx.settings.models.text.url.empty();
    if (review.current)
        data["preview"] = preview_data(ctx, tr, post, review);
    if (has_form)
        data.update(form_options_data(tx, ctx, viewer, post, *review.current, submitted));
    if (has_form && !was_published)
        for (const auto& nearby_post : find_nearby_posts_on_subject(tx, post, submitted.channel_ids))
            data["similar_posts"].push_back(calendar_entry_data(tr, nearby_post));
    if (post.is_stored) {
        data["entry"] = calendar_entry_data(tr, load_post_entry(tx, post_id));
        add_sections_data(tx, ctx, stored.fields, viewer, data);
    }
    return data;
}

async::task<http::response> render_post_page(const context& ctx, const visitor& viewer, base::uuid post_id,
    std::optional<post_form> sent, std::string error)
{
    auto data = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return post_page_data(tx, ctx, viewer, post_id, sent); });
    data["error"] = error;
    auto part = ctx.pages.render_content("post", data, reader_of(viewer));
    part.is_wide = true;
    if (data["has_form"] == true)
        part.scripts.push_back(ctx.pages.asset_path("post_form.js"));
    co_return to_response(part, error.empty() ? 200 : 422);
}

// The first template in the author's language, for the channels of the subject's course. nullopt: no such subject.
std::optional<post_form> default_post_form(
    db::transaction& tx, const visitor& viewer, const http::request& request)
{
    const auto courses = site::rights_of(viewer).editable_courses();
    for (const auto& subject : list_post_subjects(tx, courses)) {
        const auto course = std::to_string(subject.course_id);
        if (request.query.get("kind") != base::name_of(subject.kind) ||
            request.query.get("id").value_or("") != subject.id ||
            request.query.get("course").value_or(course) != course)
            continue;
        post_input params{{.course_id = subject.course_id,
            .subject_kind = subject.kind,
            .subject_id = subject.id,
            .locale = viewer.language,
            .time_zone = viewer.time_zone,
            .texts = {subject.kind == subject_type::none
                          ? ""
                          : templates_for(subject.kind, viewer.language).at(0).text},
            .has_poster = subject.kind != subject_type::none}};
        for (const auto& c : list_channel_choices(tx, courses, {}))
            if (c.course_id == subject.course_id)
                params.channel_ids.push_back(c.channel_id);
        if (params.channel_ids.size() > 1) // some may be private channels of buyers
            params.channel_ids.clear();
        return to_post_form(params);
    }
    return std::nullopt;
}

nlohmann::json subject_choices_data(
    db::transaction& tx, const site::page_translator& tr, const visitor& viewer)
{
    static constexpr std::array groups{
        std::pair(subject_type::none, msg("Plain post, without a product or event")),
        std::pair(subject_type::show, msg("Events")), std::pair(subject_type::product, msg("Products")),
        std::pair(subject_type::course, msg("Courses")),
        std::pair(subject_type::lesson, msg("Free lessons"))};
    const auto subjects = list_post_subjects(tx, site::rights_of(viewer).editable_courses());
    auto out = nlohmann::json::object();
    for (const auto& [kind, name] : groups) {
        nlohmann::json group{{"group_name", tr.text(name)}};
        for (const auto& subject : subjects)
            if (subject.kind == kind)
                group["subjects"].push_back({{"kind", base::name_of(subject.kind)}, {"id", subject.id},
                    {"course_id", std::to_string(subject.course_id)}, {"subject_title", subject.title},
                    {"course_title",
                        subject.kind == subject_type::course || subject.kind == subject_type::none
                            ? ""
                            : subject.course}});
        if (group.contains("subjects"))
            out["groups"].push_back(std::move(group));
    }
    return out;
}

async::task<http::response> new_post_page(const context& ctx, http::request& request, const visitor& viewer)
{
    const site::page_translator tr(ctx.pages, viewer);
    std::optional<post_form> submitted_form;
    auto data = co_await ctx.db.snapshot([&](db::transaction& tx) {
        submitted_form = request.query.get("kind") ? default_post_form(tx, viewer, request) : std::nullopt;
        return submitted_form ? nlohmann::json() : subject_choices_data(tx, tr, viewer);
    });
    if (submitted_form)
        co_return co_await render_post_page(ctx, viewer, base::new_uuid(), submitted_form, "");
    data["is_gone"] = request.query.get("kind").has_value();
    auto part = ctx.pages.render_content("post_subjects", data, tr.page_reader);
    part.is_wide = true;
    co_return to_response(part);
}

async::task<http::response> edit_post_page(const context& ctx, http::request& request, const visitor& viewer)
{
    co_return co_await show_post_page(ctx, viewer, site::path_uuid(request, "id"));
}

// `selected_template` is "<locale>/<name>".
void apply_template(post_form& submitted, const std::string& selected_template)
{
    const auto locale = selected_template.substr(0, 2);
    const auto kind = base::find_enum<subject_type>(submitted.subject_kind).value_or(subject_type::none);
    for (const auto& text_template : templates_for(kind, locale))
        if (selected_template == locale + "/" + text_template.name) {
            submitted.locale = locale;
            submitted.text1 = text_template.text;
        }
}

// The preview shows errors in the texts, but would silently truncate a long ad disclosure.
std::string validate_ad_label(const context& ctx, const visitor& viewer, const post_form& submitted)
{
    try {
        site::validate_form_line(submitted.ad_label, "ad_label", max_ad_label_length);
        return "";
    }
    catch (const site::request_error& error) {
        return site::record_form_error(ctx.pages, viewer, error).sentence;
    }
}

// The form's URL has the post's id from the start, so a form that is sent twice makes one post. Saving and approving
// are one transaction: a rejected approval saves nothing, and the form comes back as it was sent.
async::task<http::response> handle_post_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto post_id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request, site::form::signed_in_limits);
    auto submitted = to_post_form(form);
    const auto action = form.text_or("intent", "preview");
    apply_template(submitted, form.text_or("template", ""));
    form.reject_unread_fields();
    if (action != "save" && action != "approve")
        co_return co_await render_post_page(
            ctx, viewer, post_id, submitted, validate_ad_label(ctx, viewer, submitted));
    const auto by = viewer.as_actor(request);
    int stored_revision = 0;
    const auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto stored = load_or_new_post(tx, viewer, post_id, submitted);
            stored_revision = stored.fields.revision;
            auto params = apply_form_values(stored, submitted);
            params.send_at = submitted.when.empty() ? stored.send_at : parse_send_at(submitted, stored);
            params.is_approved_next = action == "approve";
            params.resets_approval = action == "save";
            const auto post = save_post(tx, viewer, by, params);
            if (params.is_approved_next)
                approve_post(tx, viewer, by, post_id,
                    {post.revision, submitted.facts_digest,
                        submitted.confirms_warnings == check_post_facts_and_texts(tx, post).warnings_digest});
        }));
    if (error.empty())
        co_return http::response::redirect("/admin/posts/" + base::to_string(post_id));
    if (viewer.refused_field == "revision") // the author has been warned, so a resend overwrites
        submitted.revision = std::to_string(stored_revision);
    if (viewer.refused_field.starts_with("texts"))
        viewer.refused_field = viewer.refused_field == "texts[1]" ? "text2" : "text1";
    co_return co_await render_post_page(ctx, viewer, post_id, submitted, error);
}

async::task<http::response> handle_copy_post_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto post_id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request);
    const auto copy_id = site::validate_uuid(form.text("copy_id"), "copy_id");
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto error = co_await site::catch_form_error_text(ctx.pages, viewer,
        ctx.db.transact([&](db::transaction& tx) { copy_post(tx, viewer, by, post_id, copy_id); }));
    if (!error.empty())
        co_return co_await show_post_page(ctx, viewer, post_id, error);
    co_return http::response::redirect("/admin/posts/" + base::to_string(copy_id));
}

async::task<http::response> handle_cancel_post_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto post_id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto p =
        co_await ctx.db.transact([&](db::transaction& tx) { return cancel_post(tx, viewer, by, post_id); });
    co_return http::response::redirect(p.path());
}

} // namespace

async::task<http::response> show_post_page(
    const context& ctx, const visitor& viewer, base::uuid post_id, std::string error)
{
    return render_post_page(ctx, viewer, post_id, std::nullopt, std::move(error));
}

void register_post_page(wiring& wiring)
{
    const auto by = site::with_context(wiring.ctx);
    wiring.add({{"GET", "/admin/posts/new", by(new_post_page)},
        {"GET", "/admin/posts/{id}", by(edit_post_page)}, {"POST", "/admin/posts/{id}", by(handle_post_form)},
        {"POST", "/admin/posts/{id}/copy", by(handle_copy_post_form)},
        {"POST", "/admin/posts/{id}/cancel", by(handle_cancel_post_form)}});
}

} // namespace coursegate::publisher
