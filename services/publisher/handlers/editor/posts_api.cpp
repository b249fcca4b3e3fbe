// /v1/posts, /v1/post-subjects and /v1/post-templates.
#include "domain/facts/placeholder_rendering.hpp"
#include "domain/facts/templates.hpp"
#include "handlers/editor/routes.hpp"
#include "storage/editor/post_editing.hpp"
#include "storage/editor/pre_approval_checks.hpp"
#include "storage/facts/post_facts.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <functional>
#include <utility>

namespace coursegate::publisher {
namespace {

nlohmann::json findings_json(const std::vector<text_finding>& findings)
{
    auto out = nlohmann::json::array();
    for (const auto& finding : findings)
        out.push_back({{"rule", base::name_of(finding.rule)}, {"found", finding.found},
            {"message", texts::in_english(finding.sentence)}});
    return out;
}

nlohmann::json post_details_json(db::transaction& tx, const context& ctx, const post& post)
{
    const auto review = check_post_facts_and_texts(tx, post);
    auto out = site::json_of(post);
    out.erase("ai_generated_texts");
    out.update({{"status", site::json_of(load_post_entry(tx, post.post_id).status)}, {"path", post.path()},
        {"placements", site::json_of(list_placements(tx, post.post_id))},
        {"similar_posts",
            site::json_of(find_nearby_posts_on_subject(tx, post, to_post_input(tx, post).channel_ids))},
        {"facts_digest", site::json_or_null(review.facts_digest)}, {"previews", nlohmann::json::array()}});
    for (std::size_t i = 0; i < review.checks.size(); ++i) {
        const auto rendered = render_post_text(
            post.texts[i], *review.current, post.locale, ctx.settings.site_url + sample_link, post.ad_label);
        out["previews"].push_back({{"html", rendered.html}, {"length", rendered.length},
            {"errors", findings_json(review.checks[i].errors)},
            {"warnings", findings_json(review.checks[i].warnings)}});
    }
    return out;
}

approval parse_approval(site::body_reader& body, int revision)
{
    return {revision, body.optional_text("facts_digest"),
        body.optional_flag("confirms_warnings").value_or(false)};
}

int parse_revision(site::body_reader& body)
{
    return static_cast<int>(site::validate_range(body.integer("revision"), "revision", 1, 1'000'000'000));
}

// What the body leaves out stays as in `params`.
post save_post_from_body(db::transaction& tx, const visitor& viewer, const site::actor& by,
    site::body_reader& body, post_input params)
{
    auto& fields = params.fields;
    fields.texts = body.optional_texts("texts").value_or(fields.texts);
    fields.locale = body.optional_text("locale").value_or(fields.locale);
    fields.time_zone = body.optional_text("time_zone").value_or(fields.time_zone);
    fields.ad_label = body.optional_text("ad_label").value_or(fields.ad_label);
    fields.late_policy = body.optional_choice<late_action>("late_policy").value_or(fields.late_policy);
    fields.has_poster = body.optional_flag("has_poster").value_or(fields.has_poster);
    fields.skips_reapproval = body.optional_flag("skips_reapproval").value_or(fields.skips_reapproval);
    if (const auto send_at = body.nullable_text("send_at"))
        params.send_at = *send_at ? std::optional(site::validate_time(**send_at, "send_at")) : std::nullopt;
    if (const auto ids = body.optional_texts("channel_ids")) {
        params.channel_ids.clear();
        for (const auto& id : *ids)
            params.channel_ids.push_back(site::validate_uuid(id, "channel_ids"));
    }
    params.is_approved_next = body.optional_flag("approve").value_or(false);
    auto reviewed = parse_approval(body, 0);
    body.reject_unread_fields();
    const auto saved = save_post(tx, viewer, by, params);
    reviewed.revision = saved.revision;
    return params.is_approved_next ? approve_post(tx, viewer, by, saved.post_id, reviewed) : saved;
}

// The writes. Each reads its body, and returns the post that the response shows.
struct post_request
{
    db::transaction& tx;
    const http::request& request;
    const visitor& viewer;
    const site::actor& by;
    site::body_reader body;

    base::uuid post_id() const { return site::path_uuid(request, "id"); }
};

post handle_create_post(post_request& request)
{
    post_input params{{.post_id = base::new_uuid(),
        .course_id = request.body.integer("course_id"),
        .subject_kind =
            request.body.optional_choice<subject_type>("subject_kind").value_or(subject_type::none),
        .subject_id =
            site::validate_line(request.body.optional_text("subject_id").value_or(""), "subject_id", 40),
        .locale = request.body.text("locale"),
        .time_zone = "UTC"}};
    params.fields.has_poster = params.fields.subject_kind != subject_type::none;
    return save_post_from_body(request.tx, request.viewer, request.by, request.body, std::move(params));
}

post handle_update_post(post_request& request)
{
    auto params =
        to_post_input(request.tx, lock_editable_post(request.tx, request.viewer, request.post_id()));
    params.fields.revision = parse_revision(request.body);
    return save_post_from_body(request.tx, request.viewer, request.by, request.body, std::move(params));
}

post handle_approve_post(post_request& request)
{
    const auto reviewed = parse_approval(request.body, parse_revision(request.body));
    request.body.reject_unread_fields();
    return approve_post(request.tx, request.viewer, request.by, request.post_id(), reviewed);
}

post handle_copy_post(post_request& request)
{
    request.body.reject_unread_fields();
    return copy_post(request.tx, request.viewer, request.by, request.post_id(), base::new_uuid());
}

post handle_cancel_post(post_request& request)
{
    request.body.reject_unread_fields();
    return cancel_post(request.tx, request.viewer, request.by, request.post_id());
}

async::task<http::response> write_post_route(const context& ctx, post (*action)(post_request&), int status,
    http::request& request, const visitor& viewer)
{
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        post_request call{tx, request, viewer, by, site::body_reader(request)};
        return site::json_response(status, post_details_json(tx, ctx, action(call)));
    });
}

async::task<http::response> list_posts_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto limit = query.limit(100, 500);
    const post_filter filter{.from = query.text("from", site::validate_time),
        .until = query.text("until", site::validate_time),
        .state = query.choice<post_state>("state"),
        .limit = limit + 1,
        .offset = query.offset()};
    query.reject_unread_fields();
    auto entries = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return list_posts(tx, site::rights_of(viewer).viewable_courses(), filter);
    });
    const bool has_more = site::drop_extra_row(entries, limit);
    co_return http::response::json(
        200, {{"posts", site::json_of(entries)},
                 {"next_cursor",
                     has_more ? nlohmann::json(std::to_string(filter.offset + limit)) : nlohmann::json()}});
}

async::task<http::response> get_post_route(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto post_id = site::path_uuid(request, "id");
    site::query_reader(request).reject_unread_fields();
    co_return http::response::json(200, co_await ctx.db.snapshot([&](db::transaction& tx) {
        return post_details_json(tx, ctx, load_visible_post(tx, viewer, post_id));
    }));
}

async::task<http::response> list_subjects_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    co_return http::response::json(200, co_await ctx.db.snapshot([&](db::transaction& tx) {
        nlohmann::json out{{"subjects", nlohmann::json::array()}};
        for (const auto& s : list_post_subjects(tx, site::rights_of(viewer).viewable_courses()))
            out["subjects"].push_back({{"subject_kind", base::name_of(s.kind)}, {"subject_id", s.id},
                {"course_id", s.course_id}, {"title", s.title}});
        return out;
    }));
}

async::task<http::response> list_templates_route(http::request& request, const visitor&)
{
    site::query_reader(request).reject_unread_fields();
    nlohmann::json out;
    for (const auto& [kind, kind_name] : base::enumerators<subject_type>)
        for (const auto locale : texts::languages)
            for (const auto& t : templates_for(kind, locale))
                out["templates"].push_back(
                    {{"subject_kind", kind_name}, {"locale", locale}, {"name", t.name}, {"text", t.text}});
    co_return http::response::json(200, out);
}

} // namespace

void register_posts_api(wiring& wiring)
{
    const auto by = site::with_context(wiring.ctx);
    const auto write_handler = [&](post (*action)(post_request&), int status) -> site::route_handler {
        return std::bind_front(write_post_route, std::cref(wiring.ctx), action, status);
    };
    wiring.add({{"GET", "/v1/posts", by(list_posts_route)},
        {"POST", "/v1/posts", write_handler(handle_create_post, 201)},
        {"GET", "/v1/posts/{id}", by(get_post_route)},
        {"PATCH", "/v1/posts/{id}", write_handler(handle_update_post, 200)},
        {"POST", "/v1/posts/{id}/approve", write_handler(handle_approve_post, 200)},
        {"POST", "/v1/posts/{id}/copy", write_handler(handle_copy_post, 201)},
        {"POST", "/v1/posts/{id}/cancel", write_handler(handle_cancel_post, 200)},
        {"GET", "/v1/post-subjects", by(list_subjects_route)},
        {"GET", "/v1/post-templates", list_templates_route}});
}

} // namespace coursegate::publisher
