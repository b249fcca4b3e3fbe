// A viewer's rating: the form on the viewer's page, and the API.
#include "handlers/analytics/routes.hpp"
#include "storage/analytics/ratings.hpp"
#include "storage/streams/streams.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::stage {
namespace {

nlohmann::json rating_form_data(const base::uuid& show_id, const std::optional<rating>& own_rating)
{
    nlohmann::json out{{"show_id", base::to_string(show_id)}, {"is_given", own_rating.has_value()},
        {"comment", own_rating ? own_rating->comment : ""}};
    for (int n = 1; n <= 5; ++n)
        out["choices"].push_back({{"stars", n}, {"is_chosen", own_rating && own_rating->stars == n}});
    return out;
}

// Idempotent: a resent form overwrites the rating with the same one.
async::task<http::response> handle_rating_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            auto form = site::submitted_form(request);
            const auto stars = form.text_or("stars", "");
            const auto text = form.text_or("comment", "");
            form.reject_unread_fields();
            if (stars.size() != 1 || stars < "1" || stars > "5")
                throw site::validation_error("stars", texts::msg("Select one to five stars."));
            save_rating(tx, id, viewer.user_id, {std::stoi(stars), text});
        }));
    if (error.empty())
        co_return http::response::redirect("/live/" + base::to_string(id));
    const nlohmann::json data{{"rating", rating_form_data(id, std::nullopt)}, {"error", error}};
    co_return to_response(ctx.pages.render_content("live_rating_error", data, reader_of(viewer)), 422);
}

async::task<http::response> put_rating_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "show_id");
    site::body_reader body(request);
    const auto stars = body.optional_integer("stars", 1, 5);
    if (!stars)
        throw site::invalid("stars", "A rating must be from 1 to 5 stars.");
    const rating submitted{*stars, body.optional_text("comment").value_or("")};
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        return site::json_response(200, site::json_of(save_rating(tx, id, viewer.user_id, submitted)));
    });
}

} // namespace

void add_rating_data(db::transaction& tx, const stream& stream, const visitor& viewer, nlohmann::json& data)
{
    if (may_rate(tx, stream, viewer.user_id))
        data["rating"] = rating_form_data(stream.show_id, find_rating(tx, stream.show_id, viewer.user_id));
}

std::vector<site::inner_route> rating_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {{"POST", "/live/{id}/rating", by(handle_rating_form)},
        {"PUT", "/v1/me/streams/{show_id}/rating", by(put_rating_route)}};
}

} // namespace coursegate::stage
