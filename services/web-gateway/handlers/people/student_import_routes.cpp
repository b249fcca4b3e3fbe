#include "handlers/people/student_import_routes.hpp"

#include "domain/people/import_columns.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/people/import_formatter.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "storage/accounts/profile.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/people/imports.hpp"
#include "storage/people/invitation_emails.hpp"

#include "coursegate/input/access_code.hpp"
#include "coursegate/site/csv_response.hpp"
#include "coursegate/site/csv_writer.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/multipart.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/phone_country_guess.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace coursegate::web_gateway {
namespace {

constexpr int rows_per_batch = 100;
constexpr int rows_shown = 200; // of each kind; all are in the file
constexpr int rows_per_chunk = 1000;
constexpr int imports_listed = 10;                   // on the page
constexpr std::chrono::seconds tick_time_budget{10}; // the next tick continues: a long tick looks like a hang

void require_import_permission(const staff_member& staff)
{
    if (!staff.may_create_people())
        throw request_error(
            error_kind::forbidden, slug::forbidden, "You do not have permission to create users.");
}

async::task<http::response> render_upload_page(gateway& app, const visitor& viewer, std::string error)
{
    const auto imports = co_await app.db.transact(
        [&](db::transaction& tx) { return list_imports(tx, viewer.user_id, {}, imports_listed); });
    const import_formatter formatter(app.pages, reader_of(viewer));
    nlohmann::json data;
    data["error"] = error;
    data["imports"] = nlohmann::json::array();
    for (const auto& i : imports)
        data["imports"].push_back(formatter.summary_json(i));
    data["has_imports"] = !imports.empty();
    co_return render_admin_page(
        app, viewer, students_path, "import", std::move(data), error.empty() ? 200 : 422);
}

// The uploaded file, or the pasted text.
struct upload
{
    std::string file_name;
    student_table table;
};

upload read_upload(const http::request& request, const visitor& viewer)
{
    const auto type = request.headers.get("Content-Type").value_or("");
    const auto submitted = multipart::parse(type, request.body);
    upload out;
    auto text = submitted.content("file");
    if (!text.empty())
        out.file_name = submitted.file_name("file");
    else
        text = submitted.content("table");
    if (text.empty())
        throw request_error(error_kind::invalid, slug::missing_field, "CSV data is required.", "table");
    out.table = parse_student_table(text, guess_countries(viewer.time_zone, viewer.language));
    return out;
}

import_view require_own_import(db::transaction& tx, const base::uuid& user_id, const base::uuid& id)
{
    auto found = find_import(tx, user_id, id);
    if (!found)
        throw request_error(error_kind::not_found, slug::not_found, "Import not found.", "id");
    return std::move(*found);
}

// The download includes the generated codes, so the audit log records who took it.
void audit_import_download(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const import_view& upload)
{
    write_audit(tx, by, "import.download",
        audit_user_name(user_id) + "/import/" + base::to_string(upload.import_id), nullptr,
        {{"created", upload.created}});
}

// The text that the importer sends to the students.
std::string invitation_text(
    const gateway& app, const http::request& request, const import_formatter& formatter)
{
    const auto site = app.urls.site.empty() ? request.headers.get("Host").value_or("") : app.urls.site;
    const auto instructions =
        enabled_providers(app).contains(identity_provider::stepik)
            ? formatter.text(msg(
                  "Your course videos are ready. Open the link and sign in with the Stepik account you use "
                  "for the course."))
            : formatter.text(msg(
                  "Your course videos are ready. Open the link and sign in with your email address and the "
                  "access code I will send you."));
    return instructions + "\n" + std::string(site) + "/login";
}

// For import_details.html: the button that emails the invitations, or their progress.
nlohmann::json invitation_status_json(const import_formatter& formatter, const invitation_counts& counts)
{
    nlohmann::json out;
    out["may_send"] = counts.sent + counts.waiting == 0;
    out["counts"] = formatter.text(msg("Invitations sent: {sent}. Queued: {waiting}."),
        {{"sent", std::to_string(counts.sent)}, {"waiting", std::to_string(counts.waiting)}});
    out["a_day"] = max_invitation_emails_per_day;
    return out;
}

void add_import_columns(
    nlohmann::json& data, const gateway& app, const visitor& viewer, const import_view& upload)
{
    data["used"] = nlohmann::json::array();
    for (std::size_t column_index = 0; column_index < upload.used_headings.size(); ++column_index)
        data["used"].push_back({{"column", upload.used_headings[column_index]},
            {"field", site::field_label(app.pages, viewer.language, upload.used_fields.at(column_index))}});
    data["lacks_headings"] = upload.state == import_state::previewed && upload.used_headings.size() > 1 &&
                             std::ranges::all_of(upload.used_headings, [](const std::string& name) {
                                 return name.find_first_not_of("0123456789") == name.npos;
                             });
    data["any_used"] = !upload.used_headings.empty();
    data["unused"] = nlohmann::json::array();
    for (const auto& column : upload.unused_columns)
        data["unused"].push_back({{"column", column}});
    data["any_unused"] = !upload.unused_columns.empty();
    data["has_vague_column"] = upload.state == import_state::previewed &&
                               std::ranges::any_of(upload.unused_columns, is_vague_identity_heading);
}

// ---- Helpers of the API routes ----

// The person that the import belongs to.
base::uuid import_owner_id(const api_call& call)
{
    require_import_permission(call.staff);
    if (call.user_id)
        return *call.user_id;
    const auto named = base::parse_uuid(call.by.on_behalf_of.value_or(""));
    if (!named.has_value())
        throw request_error(error_kind::forbidden, slug::forbidden,
            "An import requires an owner. With the admin token, pass a user ID in X-Actor.");
    return *named;
}

nlohmann::json import_json(const import_view& upload)
{
    return {{"import_id", base::to_string(upload.import_id)}, {"file_name", upload.file_name},
        {"state", site::json_of(upload.state)}, {"created_at", base::to_iso8601(upload.created_at)},
        {"total", upload.total}, {"new", upload.waiting}, {"created", upload.created},
        {"unchanged", upload.known}, {"to_update", upload.fills}, {"updated", upload.filled},
        {"refused", upload.refused}, {"people", upload.people}, {"linked", upload.linked},
        {"unused_columns", upload.unused_columns}, {"encoding", upload.encoding},
        {"separator", upload.separator}};
}

student_table parse_import_table(const user_profile& importer_profile, const std::string& text)
{
    try {
        return parse_student_table(
            text, guess_countries(importer_profile.time_zone, importer_profile.language));
    }
    catch (const input::table_error& error) {
        throw invalid("table", error.message());
    }
}

legacy_row read_legacy_row(body_reader& row, const reader& owner)
{
    legacy_row out;
    if (const auto last_day = row.optional_text("last_day")) {
        const auto day = site::parse_day_range(*last_day, owner);
        if (!day || *last_day < "2000" || *last_day >= "2100")
            throw invalid(row.field_path("last_day"), "Expected a date from 2000-01-01 to 2099-12-31.");
        out.access_until = texts::within_last_day(day->to);
    }
    if (row.optional_flag("has_ended").value_or(false)) {
        // A minute ago, so that the expiry has also passed for a daemon whose clock is behind.
        const base::time_point past = base::now() - std::chrono::minutes(1);
        out.access_until = std::min(out.access_until.value_or(past), past);
    }
    if (const auto id = row.optional_integer("telegram_id"))
        out.telegram_id = validate_id(*id, row.field_path("telegram_id"));
    if (const auto sub = row.optional_text("google_sub"))
        out.google_sub = validate_key(*sub, row.field_path("google_sub"), 255);
    row.reject_unread_fields();
    return out;
}

// Adds the member "legacy" of a request to an import that has its table.
void read_legacy_details(body_reader& legacy, const user_profile& importer_profile, new_import& params)
{
    reader owner;
    owner.time_zone = importer_profile.time_zone;
    params.course_id = legacy.optional_integer("course_id");
    for (const auto& r : params.table.rows)
        params.legacy_rows[r.line] = {};
    for (auto& row : legacy.objects("rows", max_student_rows)) {
        const auto line =
            validate_range(row.integer("line"), row.field_path("line"), 1, max_student_rows + 1);
        const auto details = read_legacy_row(row, owner);
        if (details.access_until && !params.course_id)
            throw invalid(legacy.field_path("course_id"), "An end of access requires a course.");
        params.legacy_rows[static_cast<int>(line)] = details;
    }
    legacy.reject_unread_fields();
}

reader english_reader()
{
    reader out;
    out.language = "en";
    return out;
}

} // namespace

async::task<http::response> import_page(gateway& app, http::request&, const visitor& viewer)
{
    require_import_permission(staff_member_of(viewer));
    co_return co_await render_upload_page(app, viewer, "");
}

// A crash before COMMIT stores nothing; after COMMIT the import is in the page's list. Sending the form twice
// makes two previews of the table, and creates no accounts.
async::task<http::response> upload_import_form(gateway& app, http::request& request, const visitor& viewer)
{
    require_import_permission(staff_member_of(viewer));
    const import_formatter formatter(app.pages, reader_of(viewer));
    new_import params;
    std::string error;
    upload uploaded;
    auto read = [&] { return read_upload(request, viewer); };
    try {
        uploaded = co_await app.user_limits.parse_body(request, read);
        params.import_id = base::new_uuid();
        params.user_id = viewer.user_id;
        params.file_name = std::move(uploaded.file_name);
        params.table = std::move(uploaded.table);
    }
    catch (const input::table_error& table_error) {
        error = formatter.format_table_error(table_error);
    }
    catch (const request_error& rejection) {
        if (rejection.field().empty())
            throw;
        error = record_form_error(app.pages, viewer, rejection).sentence;
    }
    if (!error.empty())
        co_return co_await render_upload_page(app, viewer, error);
    const auto by = viewer.as_actor(request);
    const auto heavy_slot = co_await app.user_limits.acquire_heavy_slot(base::to_string(viewer.user_id));
    error = co_await site::catch_form_error_text(app.pages, viewer,
        app.db.transact([&](db::transaction& tx) { save_import_preview(tx, app.keys, by, params); }));
    if (!error.empty())
        co_return co_await render_upload_page(app, viewer, error);
    co_return http::response::redirect(import_page_path(params.import_id));
}

async::task<http::response> import_details_page(gateway& app, http::request& request, const visitor& viewer)
{
    require_import_permission(staff_member_of(viewer));
    const auto id = path_uuid(request, "id");
    import_view upload;
    std::vector<import_row> refused_rows, known_rows, filling_rows, new_rows, unlinked_rows;
    invitation_counts counts;
    co_await app.db.snapshot([&](db::transaction& tx) {
        upload = require_own_import(tx, viewer.user_id, id);
        const bool running = upload.state == import_state::running;
        const auto load_rows = [&](const import_row_filter& filter) {
            return running ? std::vector<import_row>()
                           : list_import_rows(tx, app.keys, id, filter, 0, rows_shown);
        };
        refused_rows = load_rows({import_outcome::refused});
        known_rows = load_rows({import_outcome::known});
        filling_rows = load_rows({import_outcome::fills});
        new_rows = load_rows({.outcome = import_outcome::new_, .has_warnings_first = true});
        unlinked_rows = load_rows({.is_unlinked = true});
        counts = count_import_invitations(tx, id);
    });

    const import_formatter formatter(app.pages, reader_of(viewer));
    auto data = formatter.summary_json(upload);
    data["previewed"] = upload.state == import_state::previewed;
    data["running"] = upload.state == import_state::running;
    data["is_done"] = upload.state == import_state::done;
    const int done = upload.total - upload.waiting - upload.fills;
    data["done_rows"] = done;
    data["total"] = upload.total;
    data["progress"] = formatter.text(msg("{done} of {total} rows"),
        {{"done", std::to_string(done)}, {"total", std::to_string(upload.total)}});
    data["new_count"] = formatter.format_row_count(upload.waiting);
    data["created_count"] = formatter.format_row_count(upload.created);
    data["known_count"] = formatter.format_row_count(upload.known);
    data["fills_count"] = formatter.format_row_count(upload.fills + upload.filled);
    data["any_fills"] = upload.fills + upload.filled > 0;
    data["refused_count"] = formatter.format_row_count(upload.refused);
    data["may_start"] = upload.waiting + upload.fills > 0;
    const auto creates =
        formatter.plural(msg("Create {n} student"), msg("Create {n} students"), upload.waiting);
    const auto fills = formatter.plural(msg("Update {n} account"), msg("Update {n} accounts"), upload.fills);
    data["start_button_label"] = upload.fills == 0     ? creates
                                 : upload.waiting == 0 ? fills
                                                       : creates + " · " + fills;
    if (upload.state == import_state::done && upload.created + upload.filled + upload.known > 0) {
        data["invitation"] = invitation_text(app, request, formatter);
        data["copies"] = true;
        data["invitation_emails"] = app.passwords.can_send_email() && upload.people > 0
                                        ? invitation_status_json(formatter, counts)
                                        : nlohmann::json();
    }
    data["any_people"] = upload.people > 0 && upload.state == import_state::done;
    data["linked"] = formatter.text(msg("Linked: {linked} of {people}."),
        {{"linked", formatter.number(upload.linked)}, {"people", formatter.number(upload.people)}});
    data["any_linked"] = upload.linked > 0;
    add_import_columns(data, app, viewer, upload);
    data["format_note"] = formatter.text(msg("Encoding: {encoding}. Delimiter: {separator}."),
        {{"encoding", upload.encoding}, {"separator", formatter.delimiter_name(upload.separator)}});
    const auto group = [&](const char* name, const std::vector<import_row>& rows) {
        data[name]["heading"] = name; // its ID on the page
        data[name]["rows"] = formatter.rows_json(rows);
        data[std::string("any_") + name] = !rows.empty();
    };
    group("refused", refused_rows);
    group("known", known_rows);
    group("filling", filling_rows);
    group("fresh", new_rows);
    group("unlinked", unlinked_rows);
    data["truncation_note"] =
        formatter.text(msg("Showing the first {n} rows of each group. The file contains all rows."),
            {{"n", std::to_string(rows_shown)}});
    data["is_truncated"] =
        std::max({refused_rows.size(), known_rows.size(), filling_rows.size(), new_rows.size(),
            unlinked_rows.size()}) == static_cast<std::size_t>(rows_shown);
    auto out = render_admin_page(app, viewer, students_path, "import_details", std::move(data));
    if (upload.state == import_state::running)
        out.headers.set("Refresh", "1"); // shows the progress without a script
    co_return out;
}

// A crash before COMMIT starts nothing; after COMMIT the next tick of any gateway begins the import. Sending
// the form twice starts it once.
async::task<http::response> start_import_form(gateway& app, http::request& request, const visitor& viewer)
{
    require_import_permission(staff_member_of(viewer));
    const auto id = path_uuid(request, "id");
    auto submitted = submitted_form(request);
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) {
        require_own_import(tx, viewer.user_id, id);
        start_import(tx, by, viewer.user_id, id);
    });
    co_return http::response::redirect(import_page_path(id));
}

// A crash before COMMIT queues nothing. After COMMIT, resubmitting the form queues no second email.
async::task<http::response> send_import_invitations_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    require_import_permission(staff_member_of(viewer));
    const auto id = path_uuid(request, "id");
    if (!app.passwords.can_send_email())
        co_return app.pages.error_page(404, reader_of(viewer));
    submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto heavy_slot = co_await app.user_limits.acquire_heavy_slot(base::to_string(viewer.user_id));
    co_await app.db.transact([&](db::transaction& tx) {
        require_own_import(tx, viewer.user_id, id);
        std::vector<base::uuid> accounts;
        for (const auto& r : list_import_rows(tx, app.keys, id, {}, 0, max_student_rows))
            if (r.user_id)
                accounts.push_back(*r.user_id);
        invite_imported_students(tx, viewer.user_id, id, accounts);
        write_audit(tx, by, "invitation.mail",
            audit_user_name(viewer.user_id) + "/import/" + base::to_string(id), nullptr, nullptr);
    });
    co_return http::response::redirect(import_page_path(id));
}

async::task<http::response> download_import_results(
    gateway& app, http::request& request, const visitor& viewer)
{
    require_import_permission(staff_member_of(viewer));
    const auto id = path_uuid(request, "id");
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) {
        audit_import_download(tx, by, viewer.user_id, require_own_import(tx, viewer.user_id, id));
    });

    const import_formatter formatter(app.pages, reader_of(viewer));
    const csv_writer csv(viewer.language);
    const auto header_row = csv.format_row({formatter.text(msg("Row")), formatter.text(msg("Email")),
        formatter.text(msg("First name")), formatter.text(msg("Last name")),
        formatter.text(msg("Import result")), formatter.text(msg("Reason")), formatter.text(msg("On Stepik")),
        formatter.text(msg("Access code (9 digits)"))});
    auto after = std::make_shared<int>(0);
    auto next_chunk = [&app, id, csv, formatter, after]() -> async::task<csv_chunk> {
        const auto rows = co_await app.db.transact([&](db::transaction& tx) {
            return list_import_rows(tx, app.keys, id, {}, *after, rows_per_chunk);
        });
        csv_chunk out;
        for (const auto& row : rows)
            out.rows += csv.format_row({std::to_string(row.line), row.email, row.first_name, row.last_name,
                formatter.format_outcome(row), row.error ? formatter.format_row_note(row) : std::string(),
                row.link_status == stepik_link_status::linked
                    ? formatter.text(msg("linked"))
                    : formatter.format_stepik_status(row.link_status),
                row.generated_code ? input::format_access_code(row.generated_code->expose())
                                   : std::string()});
        out.is_last = rows.size() < static_cast<std::size_t>(rows_per_chunk);
        if (!rows.empty())
            *after = rows.back().line;
        co_return out;
    };
    co_return csv_stream("students.csv", header_row, next_chunk);
}

// As upload_import_form.
async::task<http::response> create_import_route(gateway& app, api_call& call)
{
    new_import params;
    params.user_id = import_owner_id(call);
    auto parse = [&] { return body_reader(call.request); };
    auto body = co_await app.user_limits.parse_body(call.request, parse);
    const auto text = body.text("table");
    params.file_name = validate_line(body.optional_text("file_name").value_or(""), "file_name", 200);
    auto legacy = body.optional_object("legacy");
    if (legacy && call.by.principal != site::admin_token)
        throw request_error(
            error_kind::forbidden, slug::forbidden, "This field requires the admin token.", "legacy");
    body.reject_unread_fields();
    const auto importer_profile =
        co_await app.db.transact([&](db::transaction& tx) { return load_profile(tx, params.user_id); });
    if (!importer_profile)
        throw invalid("X-Actor", "No user has this ID.");
    auto read = [&] { return parse_import_table(*importer_profile, text); };
    params.table = co_await app.user_limits.parse_body(call.request, read);
    if (legacy)
        read_legacy_details(*legacy, *importer_profile, params);
    const auto heavy_slot = co_await app.user_limits.acquire_heavy_slot(caller_limit_key(call));
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        params.import_id = base::new_uuid();
        if (params.course_id)
            require_course(tx, *params.course_id, "legacy.course_id");
        save_import_preview(tx, app.keys, call.by, params);
        return json_response(201, import_json(require_own_import(tx, params.user_id, params.import_id)));
    });
}

async::task<http::response> list_imports_route(gateway& app, api_call& call)
{
    const auto owner = import_owner_id(call);
    query_reader query(call.request);
    const auto before = query.cursor();
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();
    auto body = [&](db::transaction& tx) { return list_imports(tx, owner, before, limit + 1); };
    const auto heavy_slot = co_await app.user_limits.acquire_heavy_slot(caller_limit_key(call));
    const auto found = co_await app.db.transact(body);
    const auto cursor = [](const import_view& upload) { return cursor_after(upload.import_id); };
    const auto shape = [](const import_view& upload) {
        auto out = import_json(upload);
        out.erase("unused_columns"); // shown for one import, not in the list
        return out;
    };
    co_return http::response::json(200, list_response("imports", found, limit, shape, cursor));
}

async::task<http::response> get_import_route(gateway& app, api_call& call)
{
    const auto owner = import_owner_id(call);
    const auto id = path_uuid(call.request, "id");
    query_reader(call.request).reject_unread_fields();
    const auto found =
        co_await app.db.transact([&](db::transaction& tx) { return require_own_import(tx, owner, id); });
    co_return http::response::json(200, import_json(found));
}

async::task<http::response> import_rows_route(gateway& app, api_call& call)
{
    const auto owner = import_owner_id(call);
    const auto id = path_uuid(call.request, "id");
    query_reader query(call.request);
    const auto outcome = query.choice<import_outcome>("outcome");
    const auto after = static_cast<int>(query.id("cursor").value_or(0)); // the last line
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();
    const auto found = co_await app.db.snapshot([&](db::transaction& tx) {
        require_own_import(tx, owner, id);
        return list_import_rows(tx, app.keys, id, {outcome}, after, limit + 1);
    });
    const import_formatter formatter(app.pages, english_reader());
    const auto shape = [&](const import_row& row) {
        nlohmann::json out;
        out["line"] = row.line;
        out["email"] = row.email;
        out["first_name"] = row.first_name;
        out["last_name"] = row.last_name;
        out["outcome"] = site::json_of(row.outcome);
        out["updated_fields"] = row.fills;
        out["stepik_link_status"] = site::json_of(row.link_status);
        if (row.access_effect)
            out["access_effect"] = site::json_of(row.access_effect);
        if (!row.identities.empty())
            out["identities"] = row.identities;
        if (row.error) {
            out["error"] = row.error->reason;
            out["field"] = row.error->column;
            out["message"] = formatter.format_row_note(row);
        }
        return out;
    };
    const auto cursor = [](const import_row& row) { return std::to_string(row.line); };
    co_return http::response::json(200, list_response("rows", found, limit, shape, cursor));
}

// As start_import_form.
async::task<http::response> start_import_route(gateway& app, api_call& call)
{
    const auto owner = import_owner_id(call);
    const auto id = path_uuid(call.request, "id");
    body_reader(call.request).reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        start_import(tx, call.by, owner, id);
        return json_response(202, import_json(require_own_import(tx, owner, id)));
    });
}

async::task<http::response> import_codes_route(gateway& app, api_call& call)
{
    const auto owner = import_owner_id(call);
    const auto id = path_uuid(call.request, "id");
    body_reader(call.request).reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        audit_import_download(tx, call.by, owner, require_own_import(tx, owner, id));
        // As in authorize_code_reset: an API key does not get the code of a person with a role.
        const auto hidden = call.staff.is_key ? staff_account_lines(tx, id) : std::set<int>();
        nlohmann::json out;
        out["codes"] = nlohmann::json::array();
        for (const auto& row :
            list_import_rows(tx, app.keys, id, {import_outcome::created}, 0, max_student_rows))
            if (row.generated_code && !hidden.contains(row.line))
                out["codes"].push_back(
                    {{"line", row.line}, {"email", row.email}, {"boom_code", row.generated_code->expose()}});
        return json_response(200, out);
    });
}

async::task<void> process_imports(gateway& app)
{
    const auto until = std::chrono::steady_clock::now() + tick_time_budget;
    bool has_more = true;
    while (has_more && std::chrono::steady_clock::now() < until) {
        has_more = co_await app.db.transact(
            [&](db::transaction& tx) { return process_import_batch(tx, app.keys, rows_per_batch); });
    }
}

} // namespace coursegate::web_gateway
