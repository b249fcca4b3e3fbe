// The form for creating and editing a show.
#include "domain/shows/weekly_repeat.hpp"
#include "handlers/event_header.hpp"
#include "handlers/shows/routes.hpp"
#include "handlers/shows/show_form_values.hpp"
#include "storage/shows/change_notifications.hpp"
#include "storage/shows/public_listing.hpp"
#include "storage/shows/sales_and_setup_status.hpp"

#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/form_refill.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/time_input.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <optional>

namespace coursegate::box_office {
namespace {

using texts::msg;

struct show_form
{
    base::uuid show_id{};
    std::optional<show> stored{};
    show_form_values values{};
    std::vector<site::course_title> courses{};
    std::int64_t recipient_count = 0;
    bool was_submitted = false; // `values` holds the submitted form
    std::string poster_path{};
    std::string usual_currency{};
};

show_form_values default_form_values(
    const site::page_translator& tr, const visitor& viewer, std::int64_t course_id)
{
    show_form_values out;
    out.version = "0";
    out.course_id = std::to_string(course_id);
    out.time_zone = viewer.time_zone;
    out.minutes = "120";
    out.where = "hall";
    out.audience = "tickets";
    out.ticket_types.emplace_back().title = tr.text(msg("Ticket"));
    out.recording_days = std::to_string(show().recording_days);
    return out;
}

// "New webinar" needs only a title: the show is free and starts in 15 minutes.
void apply_webinar_defaults(show_form_values& form_values)
{
    form_values.where = "stream";
    form_values.starts_at =
        site::to_time_input(base::now() + std::chrono::minutes(15), form_values.time_zone).local;
    form_values.ticket_types.front().amount = "0";
    form_values.opens_studio = "yes";
}

show_form_values duplicate_form_values(db::transaction& tx, const show& original)
{
    auto out = to_form_values(original, list_ticket_types(tx, original.show_id));
    out.version = "0";
    out.copy_of = base::to_string(original.show_id);
    out.starts_at = next_weekly_start(out.starts_at, site::to_time_input(base::now(), out.time_zone).local);
    out.repeat.clear();
    for (auto& type : out.ticket_types)
        type.ticket_type_id.clear();
    return out;
}

show load_original(db::transaction& tx, const visitor& viewer, const std::string& show_id)
{
    return load_viewable_show(tx, viewer, site::validate_uuid(show_id, "copy_of"));
}

nlohmann::json form_data(const site::page_translator& tr, const show_form& form)
{
    auto form_values = form.values;
    if (!form.was_submitted || form_values.ticket_types.empty())
        form_values.ticket_types.resize(
            std::clamp<std::size_t>(form_values.ticket_types.size() + 3, 4, max_ticket_types));
    std::size_t filled_rows = 1; // the blank rows behind these are collapsed
    for (std::size_t row = 0; row < form_values.ticket_types.size(); ++row)
        if (const auto& type = form_values.ticket_types[row];
            !(type.ticket_type_id + type.title + type.amount + type.capacity).empty())
            filled_rows = row + 1;
    if (form_values.currency.empty())
        form_values.currency = form.usual_currency;
    nlohmann::json data{{"show_id", base::to_string(form.show_id)}, {"typed", site::json_of(form_values)},
        {"is_new", !form.stored}, {"is_draft", !form.stored || form.stored->is_draft()},
        {"where", {{form_values.where, true}}}, {"is_for_course", form_values.audience == "course"},
        {"chooses_course", form.courses.size() > 1},
        {"has_spare_rows", filled_rows < form_values.ticket_types.size()},
        {"heading", form.stored ? form.stored->title : tr.text(msg("New event"))},
        {"poster", form.poster_path}};
    data["has_ticket_types"] = !form.stored || form.stored->is_draft() || !form.stored->is_for_course();
    for (std::size_t row = 0; row < form_values.ticket_types.size(); ++row) {
        auto row_json = site::json_of(form_values.ticket_types[row]);
        row_json["admits"] = {{form_values.ticket_types[row].admits_to, true}};
        row_json["row"] = std::to_string(row);
        row_json["ordinal"] = std::to_string(row + 1);
        data[row < filled_rows ? "rows" : "spare_rows"].push_back(std::move(row_json));
    }
    for (const auto& c : form.courses)
        data["courses"].push_back({{"value", std::to_string(c.course_id)}, {"label", c.title},
            {"is_chosen", std::to_string(c.course_id) == form_values.course_id}});
    for (const std::string c : {"RUB", "UAH", "USD", "EUR", "USDT", "TON", "XTR"})
        data["currencies"].push_back({{"value", c}, {"label", c == "XTR" ? "Telegram Stars" : c},
            {"is_chosen", c == form_values.currency}});
    data.update(site::time_choices(tr, form_values.start()));
    // Sold tickets keep their days, but a course's students have no tickets.
    if (form.stored && form.stored->is_for_course() && form.stored->recording_days > 0 &&
        form.recipient_count > 0)
        data["recording_viewers"] = tr.number(form.recipient_count);
    if (form.recipient_count > 0)
        data["notification_warning"] = tr.plural(
            msg("If you change the time, venue or link, {n} attendee will be notified. Other changes send "
                "no notification."),
            msg("If you change the time, venue or link, {n} attendees will be notified. Other changes send "
                "no notification."),
            form.recipient_count);
    return data;
}

// A nil `show_id` means a new show. A rejected form (`submitted`) may have the id of a show that is not stored yet.
async::task<http::response> render_show_form(const context& ctx, const visitor& viewer,
    const http::request& request, base::uuid show_id, std::optional<show_form_values> submitted,
    std::string error)
{
    const site::page_translator tr(ctx.pages, viewer);
    auto form = co_await ctx.db.snapshot([&](db::transaction& tx) {
        show_form loaded{show_id.is_nil() ? base::new_uuid() : show_id};
        if (!show_id.is_nil() && (!submitted || find_show(tx, show_id))) {
            loaded.stored = load_viewable_show(tx, viewer, show_id);
            loaded.values = to_form_values(*loaded.stored, list_ticket_types(tx, show_id));
            loaded.recipient_count = count_people_to_notify(tx, show_id);
            loaded.poster_path = loaded.stored->poster_path();
        }
        else {
            loaded.courses = site::active_course_titles(tx, site::rights_of(viewer).editable_courses());
            loaded.values = default_form_values(
                tr, viewer, loaded.courses.empty() ? 0 : loaded.courses.front().course_id);
            if (request.query.get("where") == "stream" && slices::is_enabled("stage"))
                apply_webinar_defaults(loaded.values);
            if (const auto id = submitted ? submitted->copy_of : request.query.get("copy_of").value_or("");
                !id.empty())
            {
                const auto original = load_original(tx, viewer, id);
                loaded.values = duplicate_form_values(tx, original);
                loaded.poster_path = original.poster_path();
            }
        }
        if (loaded.stored || !loaded.courses.empty())
            loaded.usual_currency = find_usual_currency(tx,
                loaded.stored ? loaded.stored->course_id : loaded.courses.front().course_id, viewer.language);
        return loaded;
    });
    if (form.stored ? form.stored->is_cancelled() : form.courses.empty())
        co_return http::response::redirect(
            form.stored ? form.stored->staff_path() + "/cancel" : "/admin/events");
    form.was_submitted = submitted.has_value();
    if (submitted)
        form.values = std::move(*submitted);
    auto data = form_data(tr, form);
    const auto fields = site::read_submitted_fields(request);
    data["error"] = error;
    data["has_lost_poster"] = fields.has_file;
    if (form.stored)
        data["header"] = event_header_data(ctx, viewer, *form.stored, "edit");
    auto part = ctx.pages.render_content("event_form", data, reader_of(viewer));
    part.is_wide = true;
    if (submitted) // highlights the invalid field; web-gateway does this only for forms without files
        part.body = site::refill_form(part.body, fields, viewer.refused_field);
    co_return to_response(part, error.empty() ? 200 : 422);
}

async::task<http::response> new_show_page(const context& ctx, http::request& request, const visitor& viewer)
{
    const base::uuid new_show;
    co_return co_await render_show_form(
        ctx, viewer, request, new_show, /*submitted=*/std::nullopt, /*error=*/"");
}

async::task<http::response> edit_show_page(const context& ctx, http::request& request, const visitor& viewer)
{
    co_return co_await render_show_form(
        ctx, viewer, request, site::path_uuid(request, "id"), /*submitted=*/std::nullopt, /*error=*/"");
}

// save_show() indexes the ticket types of its input, but the form has empty and removed rows between them.
site::request_error map_error_to_form_row(
    const site::request_error& error, const std::vector<std::size_t>& rows)
{
    auto field = error.field();
    for (std::size_t i = 0; i < rows.size(); ++i)
        if (const auto prefix = "ticket_types[" + std::to_string(i) + "]."; error.field().starts_with(prefix))
            field = "ticket_types[" + std::to_string(rows[i]) + "]." + error.field().substr(prefix.size());
    if (field == "is_live")
        field = "where";
    site::request_error out(
        error.kind(), error.slug(), error.message(), field.ends_with(".currency") ? "currency" : field);
    out.set_user_message(error.user_message());
    return out;
}

// The form's URL has the show's id from the start, so a form that is sent twice, also after a crash, creates one show.
async::task<http::response> handle_save_show(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "id");
    const auto form = site::multipart::parse(request.headers.get("Content-Type").value_or(""), request.body);
    auto form_values = to_form_values(form);
    const auto by = viewer.as_actor(request);
    const auto next = "/admin/events/" + base::to_string(show_id);
    bool streams_soon = false;
    auto work = [&]() -> async::task<void> {
        std::vector<std::size_t> rows;
        auto desired = parse_show_form(form_values, rows);
        desired.details.show_id = show_id;
        // Checked here as well, so that an unauthorized request cannot make us decode an image.
        site::require_can_edit(viewer, desired.details.course_id);
        if (const auto file = form.content("poster"); !file.empty())
            desired.poster = co_await site::reencode_image(viewer.user_id, poster_field, std::string(file));
        else if (!form.content("remove_poster").empty())
            desired.poster = "";
        co_await ctx.db.transact([&](db::transaction& tx) {
            const auto stored = find_show(tx, show_id);
            const bool is_draft = form.content("announce").empty() && (!stored || stored->is_draft());
            if (!stored && !desired.poster && !form_values.copy_of.empty())
                if (const auto original = load_original(tx, viewer, form_values.copy_of); original.poster_id)
                    desired.poster = find_poster(tx, original.show_id, *original.poster_id);
            desired.details.state = is_draft ? show_state::draft : show_state::announced;
            try {
                const auto saved = save_show(tx, viewer, by, desired);
                streams_soon = saved.has_studio() && saved.is_online && !form_values.opens_studio.empty() &&
                               saved.starts_at < base::now() + std::chrono::hours(1);
            }
            catch (const site::request_error& rejection) {
                // The form comes back with a warning and the current version, so that saving again overwrites.
                if (rejection.kind() == site::error_kind::outdated && stored)
                    form_values.version = std::to_string(stored->version);
                throw map_error_to_form_row(rejection, rows);
            }
        });
    };
    const auto error = co_await site::catch_form_error_text(ctx.pages, viewer, work());
    if (error.empty())
        co_return http::response::redirect(streams_soon ? next + "/live" : next);
    co_return co_await render_show_form(ctx, viewer, request, show_id, form_values, error);
}

} // namespace

std::vector<site::inner_route> show_form_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {{"GET", "/admin/new-event", by(new_show_page)},
        {"GET", "/admin/events/{id}/edit", by(edit_show_page)},
        {"POST", "/admin/events/{id}/edit", by(handle_save_show)}};
}

} // namespace coursegate::box_office
