// GET /p/{code}: counts a click, and leads to the page of the post's subject.
#include "handlers/analytics/routes.hpp"
#include "storage/analytics/tracking_links_and_clicks.hpp"
#include "storage/facts/post_facts.hpp"

#include "coursegate/site/click_tracking.hpp"
#include "coursegate/site/request_error.hpp"

#include <chrono>

namespace coursegate::publisher {
namespace {

// The path ends in "?" or "&", ready for another parameter. If the subject is gone, the link leads to the event's page,
// which says that it is over, or else to the shop.
std::string subject_page_path(db::transaction& tx, const post& post)
{
    if (const auto facts = load_post_facts(tx, post.subject_kind, post.subject_id, post.course_id);
        facts && facts->has_subject())
        return facts->path + "?";
    return post.subject_kind == subject_type::show ? "/events/" + post.subject_id + "?"
                                                   : "/shop?course=" + std::to_string(post.course_id) + "&";
}

// A crash or an error of the database after the page is known loses one click, and nothing else.
async::task<http::response> handle_tracking_link(const context& ctx, http::request& request, const visitor&)
{
    const auto code = request.path_parameters.at("code");
    const bool is_code = code.find_first_not_of("0123456789abcdef") == code.npos;
    const auto page = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto post_id = is_code ? find_post_by_link(tx, code) : std::nullopt;
        if (!post_id)
            throw site::not_found("Link not found.");
        return subject_page_path(tx, find_post(tx, *post_id).value());
    });
    if (const auto fingerprint = site::visitor_mark(ctx.keys, code, request)) {
        auto count = [&](db::transaction& tx) { record_unique_click(tx, code, *fingerprint); };
        try {
            co_await ctx.db.autocommit(count);
        }
        catch (const std::exception& error) {
            request.log.warning("could not record click", {{"detail", error.what()}});
        }
    }
    co_return http::response::redirect(page + "from=post-" + code);
}

} // namespace

void register_tracking_links(wiring& wiring)
{
    wiring.add({{"GET", "/p/{code}", site::with_context(wiring.ctx)(handle_tracking_link)}});
    wiring.daemon.run_periodically(
        std::chrono::hours(1), "purge-clicks", [&db = wiring.ctx.db] { return db.autocommit(purge_clicks); });
}

} // namespace coursegate::publisher
