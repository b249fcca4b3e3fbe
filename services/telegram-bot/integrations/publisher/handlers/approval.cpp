#include "integrations/publisher/handlers/approval.hpp"

#include "clients/gateway_client.hpp"
#include "handlers/staff/screens.hpp"
#include "integrations/publisher/storage/pending_posts.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/enums.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

// API: Post.state.
BOOST_DEFINE_ENUM_CLASS(post_state, draft, approved, held, done, cancelled)

// No approval is offered for a post in an unknown state.
constexpr post_state fallback_of(post_state)
{
    return post_state::approved;
}

BOOST_DEFINE_ENUM_CLASS(post_hold_reason, facts_changed, subject_gone, late)

// The response of GET /v1/posts/{id}/preview.
struct post_preview
{
    base::uuid id{};
    gateway_response fetched{};

    std::string string_field(const char* name) const
    {
        const auto& value = fetched.body.at(name);
        return value.is_string() ? value.get<std::string>() : std::string();
    }
    post_state state() const { return *base::find_enum_or_fallback<post_state>(string_field("state")); }
    bool awaits_approval() const
    {
        return fetched.is_ok() && (state() == post_state::draft || state() == post_state::held);
    }
    bool is_published() const { return fetched.body.value("is_published", false); }
    std::string version_tag() const
    {
        const auto version_source = fetched.body.at("revision").dump() + "/" + string_field("facts_digest") +
                                    "/" + string_field("hold_reason");
        return base::to_hex(base::sha256(version_source)).substr(0, 16);
    }
    std::string button_data(const std::string& word) const
    {
        return "staff_" + word + "_" + encode_short_uuid(id) + "_" + version_tag();
    }
};

// A GET if `body` is null, and otherwise an idempotent POST.
async::task<gateway_response> call_post_api(
    bot_context& ctx, const update_context& update, std::string path, nlohmann::json body)
{
    gateway_call call;
    call.path = std::move(path);
    call.actor_id = update.account->user_id;
    if (!body.is_null()) {
        call.method = "POST";
        call.key = update.idempotency_key();
    }
    call.body = std::move(body);
    co_return co_await ctx.gateway.call(std::move(call));
}

async::task<post_preview> fetch_post_preview(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    post_preview out;
    out.id = args.uuid_at(2).value_or(base::uuid{});
    const auto path = "/v1/posts/" + base::to_string(out.id) + "/preview?lang=" + update.tr.language();
    out.fetched = co_await call_post_api(ctx, update, path, nullptr);
    co_return out;
}

std::vector<button> post_navigation_buttons(
    const bot_context& ctx, const update_context& update, const post_preview& preview)
{
    std::vector<button> out{callback_button(update.tr.text(msg("Posts awaiting approval")), "staff_posts")};
    if (!ctx.site.empty())
        out.push_back(url_button(
            update.tr.text(msg("View post")), ctx.site + "/admin/posts/" + base::to_string(preview.id)));
    return out;
}

message post_status_message(const bot_context& ctx, const update_context& update, const post_preview& preview,
    const std::string& sentence)
{
    return {bold_title_html(preview.string_field("title")) + "\n" + sentence,
        {post_navigation_buttons(ctx, update, preview)}};
}

message already_decided_message(
    const bot_context& ctx, const update_context& update, const post_preview& preview)
{
    if (!preview.fetched.is_ok())
        return gateway_error_message(update.tr, preview.fetched.error_code());
    return post_status_message(ctx, update, preview,
        translate_html(update.tr, preview.state() == post_state::cancelled
                                      ? msg("The post is cancelled.")
                                      : msg("The post is already approved.")));
}

std::string format_publish_time(const update_context& update, const post_preview& preview)
{
    const auto send_at = base::parse_iso8601(preview.string_field("send_at")).value();
    return send_at <= update.tr.now() ? translate_html(update.tr, msg("Publish time: now"))
                                      : translate_html(update.tr, msg("Publish time: {when}"),
                                            {{"when", update.tr.format_event_time(send_at)}});
}

// The post's channels, time and warnings, and the buttons.
message approval_prompt(const bot_context& ctx, const update_context& update, const post_preview& preview)
{
    const auto& tr = update.tr;
    const auto& texts = preview.fetched.body.at("texts");
    std::string channels, findings;
    for (const auto& channel : preview.fetched.body.at("channels"))
        channels += (channels.empty() ? "" : ", ") + truncate_text(channel.get<std::string>(), 40);
    auto text =
        format_publish_time(update, preview) + "\n" +
        translate_html(tr, msg("Channels: {channels}"), {{"channels", channels.empty() ? "—" : channels}});
    if (texts.size() > 1)
        text += "\n" + translate_html(tr, msg("Each channel gets one of the two variants."));
    bool has_errors = texts.empty() || channels.empty(), has_warnings = false;
    for (int ordinal = 0; const auto& variant : texts) {
        const auto number_prefix = texts.size() > 1 ? "(" + std::to_string(++ordinal) + ") " : std::string();
        for (const auto& error : variant.at("errors"))
            findings += "\n⛔ " + number_prefix + escape_truncated(error.get<std::string>(), 300);
        for (const auto& warning : variant.at("warnings"))
            findings += "\n⚠️ " + number_prefix + escape_truncated(warning.get<std::string>(), 300);
        has_errors = has_errors || !variant.at("errors").empty();
        has_warnings = has_warnings || !variant.at("warnings").empty();
    }
    if (texts.empty())
        text = translate_html(tr, msg("The promoted item has ended or is no longer on sale."));
    else if (base::find_enum<post_hold_reason>(preview.string_field("hold_reason")) ==
             post_hold_reason::facts_changed)
        text +=
            "\n" + translate_html(tr, msg("The price, time or venue has changed since the last approval."));
    auto out = post_status_message(ctx, update, preview, text + (findings.empty() ? "" : "\n" + findings));
    std::vector<button> choice{
        callback_button(tr.text(msg("Do not approve")), preview.button_data("postno"))};
    // Warnings that do not fit into the message cannot be confirmed here.
    if (!has_errors && count_characters(out.html) <= max_message_length)
        choice.insert(choice.begin(),
            callback_button("✅ " + tr.text(has_warnings ? msg("Confirm and approve") : msg("Approve")),
                preview.button_data("postyes")));
    out.rows.insert(out.rows.begin(), std::move(choice));
    return out;
}

// Each text is a message of its own, as in the channel.
void add_post_preview(
    response& out, const bot_context& ctx, const update_context& update, const post_preview& preview)
{
    for (const auto& variant : preview.fetched.body.at("texts")) {
        message reply{variant.at("html").get<std::string>()};
        if (const auto label = preview.string_field("button"); !label.empty())
            reply.rows.push_back({url_button(label, preview.string_field("link"))});
        reply.preview_url = preview.string_field("poster_url");
        out.replies.push_back({std::move(reply)});
    }
    out.replies.push_back({approval_prompt(ctx, update, preview)});
}

// Cancelling would delete the post in the channels that have it, and only the site warns of that.
response partly_published_reply(
    const bot_context& ctx, const update_context& update, const post_preview& preview)
{
    const auto text = translate_html(update.tr,
        msg("The post is already published in some channels. On the post page, you can skip the rest "
            "or unpublish it everywhere."));
    return response::edit_or_send(update, post_status_message(ctx, update, preview, text));
}

// The reply to an outdated button: nothing is decided, and the current state is shown.
response post_changed_reply(const bot_context& ctx, const update_context& update, const post_preview& preview)
{
    if (!preview.awaits_approval())
        return response::edit_or_send(update, already_decided_message(ctx, update, preview));
    auto out = response::edit_or_send(
        update, {translate_html(update.tr,
                    msg("The post has changed, so no action was taken. Here is the latest version."))});
    add_post_preview(out, ctx, update, preview);
    return out;
}

// The post's id, if the key is publisher's "post_waits/<id>/…".
std::optional<base::uuid> parse_pending_post_id(std::string_view deduplication_key)
{
    constexpr std::string_view prefix = "post_waits/";
    if (!deduplication_key.starts_with(prefix))
        return std::nullopt;
    const auto id = base::parse_uuid(deduplication_key.substr(prefix.size(), 36));
    return id ? std::optional(*id) : std::nullopt;
}

async::task<std::vector<pending_post>> load_pending_posts(bot_context& ctx, const update_context& update)
{
    const auto courses = staff_permissions(update, site::right::sales).editable_courses();
    co_return co_await ctx.db.read_once([&](db::transaction& tx) { return list_pending_posts(tx, courses); });
}

} // namespace

async::task<void> add_pending_posts_button(bot_context& ctx, const update_context& update, message& message)
{
    const auto& tr = update.tr;
    const auto posts = co_await load_pending_posts(ctx, update);
    if (!posts.empty())
        message.rows.push_back({callback_button(
            "📰 " + tr.text(msg("Posts awaiting approval")) + " · " + tr.number(std::ssize(posts)),
            "staff_posts")});
}

void add_show_post_button(const texts::localizer& tr, std::string_view deduplication_key, message& message)
{
    if (const auto post_id = parse_pending_post_id(deduplication_key))
        message.rows.insert(message.rows.begin(),
            std::vector<button>{
                callback_button(tr.text(msg("Preview here")), "staff_post_" + encode_short_uuid(*post_id))});
}

async::task<response> show_pending_posts(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    const auto posts = co_await load_pending_posts(ctx, update);
    const auto current_page = paginate(posts.size(), args.number_at(2) + 1);
    message reply{posts.empty() ? translate_html(update.tr, msg("No posts are awaiting approval."))
                                : bold_title_html(update.tr.text(msg("Posts awaiting approval")))};
    for (auto i = current_page.from; i < current_page.to; ++i) {
        const auto name = std::to_string(i + 1) + ". " + posts[i].title;
        reply.html +=
            "\n" + title_html(name) + " · " + escape_html(update.tr.format_event_time(posts[i].send_at));
        reply.rows.push_back({callback_button(name, "staff_post_" + encode_short_uuid(posts[i].post_id))});
    }
    reply.rows.push_back(pagination_row(update.tr, current_page, "staff_posts_", std::string(back_to_admin)));
    co_return response::edit_or_send(update, std::move(reply));
}

async::task<response> show_post(bot_context& ctx, const update_context& update, const callback_args& args)
{
    const auto preview = co_await fetch_post_preview(ctx, update, args);
    if (!preview.awaits_approval())
        co_return response(already_decided_message(ctx, update, preview));
    response out;
    add_post_preview(out, ctx, update, preview);
    co_return out;
}

async::task<response> prompt_cancel_post(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    const auto preview = co_await fetch_post_preview(ctx, update, args);
    if (!preview.awaits_approval() || preview.version_tag() != args.string_at(3))
        co_return post_changed_reply(ctx, update, preview);
    if (preview.is_published())
        co_return partly_published_reply(ctx, update, preview);
    auto reply = post_status_message(ctx, update, preview,
        translate_html(update.tr,
            msg("The post will not be published without approval. Edit it on the site or cancel it "
                "permanently.")));
    reply.rows.insert(reply.rows.begin(),
        std::vector{callback_button(update.tr.text(msg("Cancel post")), preview.button_data("postend"))});
    co_return response::edit_or_send(update, std::move(reply));
}

async::task<response> handle_post_decision(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    const auto preview = co_await fetch_post_preview(ctx, update, args);
    if (!preview.awaits_approval() || preview.version_tag() != args.string_at(3))
        co_return post_changed_reply(ctx, update, preview);
    const bool is_approval = args.string_at(1) == "postyes";
    if (!is_approval && preview.is_published())
        co_return partly_published_reply(ctx, update, preview);
    auto body = nlohmann::json::object();
    if (is_approval)
        body = {{"revision", preview.fetched.body.at("revision")},
            {"facts_digest", preview.string_field("facts_digest")}, {"confirms_warnings", true}};
    const auto id = base::to_string(preview.id);
    const auto path = is_approval ? "/v1/posts/" + id + "/approve" : "/v1/posts/" + id + "/cancel";
    const auto api_response = co_await call_post_api(ctx, update, path, body);
    if (api_response.error_code() == "outdated") {
        const auto latest = co_await fetch_post_preview(ctx, update, args);
        co_return post_changed_reply(ctx, update, latest);
    }
    const auto sentence =
        !api_response.is_ok()
            ? translate_html(update.tr, msg("Something went wrong. See the post page for details."))
        : is_approval ? "✅ " + translate_html(update.tr, msg("The post is approved.")) + "\n" +
                            format_publish_time(update, preview)
                      : translate_html(update.tr, msg("The post is cancelled."));
    co_return response::edit_or_send(update, post_status_message(ctx, update, preview, sentence));
}

} // namespace coursegate::telegram_bot
