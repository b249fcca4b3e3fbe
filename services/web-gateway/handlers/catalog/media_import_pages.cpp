#include "handlers/catalog/media_import_pages.hpp"

#include "domain/catalog/media_table.hpp"
#include "domain/catalog/video_loss.hpp"
#include "handlers/catalog/boomstream_lookup.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/media_view.hpp"
#include "handlers/catalog/unlisted_videos.hpp"
#include "handlers/catalog/video_editors.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/media.hpp"
#include "storage/catalog/video_holders.hpp"

#include "coursegate/site/csv_response.hpp"
#include "coursegate/site/multipart.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace coursegate::web_gateway {
namespace {

std::map<std::int64_t, const lesson*> lessons_by_id(const media_catalog& media)
{
    std::map<std::int64_t, const lesson*> out;
    for (const auto& l : media.structure)
        out.emplace(l.id, &l);
    return out;
}

std::string lesson_title(const std::map<std::int64_t, const lesson*>& lessons, std::int64_t id)
{
    const auto found = lessons.find(id);
    return found == lessons.end() ? std::string() : found->second->title;
}

// The plan for the rows that could be parsed, and the error of each row of the table.
struct media_import_plan
{
    std::vector<media_part> valid_rows;
    media_plan plan;
    std::vector<input::error_message> errors; // of each row of the table
    std::vector<media_outcome> outcomes;
    bool may_save = false;
    bool may_add = false;             // it can be saved without removing anything
    input::error_message add_error{}; // why it can't be added
    int students_losing = 0;          // have a video that is removed; counted only for the preview
    int students_switching = 0;       // have a video that is replaced
};

// Why the rows can't be added to the current map.
input::error_message add_rows_error(
    const media_catalog& media, const std::vector<media_part>& rows, const media_plan& added)
{
    const auto bad = added.first_refused();
    if (!bad)
        return {};
    const auto& error = *added.rows[*bad].reason;
    const auto holder = std::find_if(media.existing.begin(), media.existing.end(),
        [&](const media_part& video) { return video.boom_media == rows[*bad].boom_media; });
    if (error.field() != "boom_media" || holder == media.existing.end())
        return row_error_message(error);
    const auto title = lesson_title(lessons_by_id(media), holder->lesson_id);
    input::error_message out;
    out.text = msg("Video {video} is already attached to the lesson “{lesson}”. Remove it from that lesson "
                   "first.");
    out.values = {
        {"video", holder->boom_media}, {"lesson", title.empty() ? std::to_string(holder->lesson_id) : title}};
    return out;
}

media_import_plan plan_media_import(const media_catalog& media, const media_table& table)
{
    media_import_plan out;
    std::vector<std::size_t> origin;
    for (std::size_t i = 0; i < table.rows.size(); ++i)
        if (table.errors[i].empty()) {
            out.valid_rows.push_back(table.rows[i]);
            origin.push_back(i);
        }
    out.plan =
        plan_media_changes(media, out.valid_rows, /*whole_lesson=*/std::nullopt, /*whole_course=*/true);
    out.errors = table.errors;
    out.outcomes.assign(table.rows.size(), media_outcome::refused);
    for (std::size_t i = 0; i < origin.size(); ++i) {
        out.outcomes[origin[i]] = out.plan.rows[i].outcome;
        if (out.plan.rows[i].reason)
            out.errors[origin[i]] = row_error_message(*out.plan.rows[i].reason);
    }
    out.may_save = std::all_of(out.errors.begin(), out.errors.end(), [](const auto& f) { return f.empty(); });
    const auto added = plan_media_changes(media, out.valid_rows);
    out.add_error = add_rows_error(media, out.valid_rows, added);
    out.may_add = out.may_save && out.add_error.empty() && !added.changed_lessons.empty();
    return out;
}

// The title in Boomstream, else the code.
std::string previewed_video_name(
    const media_view& view, const subscription_lookup& at_boomstream, const std::string& code)
{
    for (const auto& [subscription, listed] : at_boomstream.subscriptions)
        if (listed.videos)
            for (const auto& video : *listed.videos)
                if (video.code == code && !video.title.empty())
                    return video.title;
    const auto stored = view.boomstream_titles.find(code);
    return stored == view.boomstream_titles.end() || stored->second.empty() ? code : stored->second;
}

// "Loops.mp4 · Part two". Codes are added where nothing else shows how it differs from `other`, the other side of the change.
std::string format_video(const media_view& view, const subscription_lookup& at_boomstream,
    const media_part& video, const media_part& other)
{
    const auto name = previewed_video_name(view, at_boomstream, video.boom_media);
    auto out = name;
    if (!video.title.empty() && video.title != name)
        out += " · " + video.title;
    if (video.boom_media != other.boom_media &&
        name == previewed_video_name(view, at_boomstream, other.boom_media))
        out += " · " + video.boom_media;
    if (video.boom_media == other.boom_media &&
        subscription_of(view.media, video) != subscription_of(view.media, other))
        out += " · " + subscription_of(view.media, video).value_or("–");
    return out;
}

nlohmann::json exposure_warnings(const page_translator& tr, const media_view& view,
    const media_import_plan& import_plan, const subscription_lookup& at_boomstream)
{
    auto media = view.media; // the type of a subscription that is new to the course is not stored yet
    for (const auto& [code, reported] : at_boomstream.subscriptions)
        if (reported.kind)
            media.kinds[code] = reported.kind;
    auto out = nlohmann::json::array();
    for (const auto& usage : subscriptions_exposed_by(media, import_plan.plan))
        out.push_back({{"sentence",
            tr.plural(
                msg("{n} lesson will share the subscription {code}: anyone who passes one can also watch the "
                    "others in Boomstream."),
                msg("{n} lessons will share the subscription {code}: anyone who passes one can also watch the "
                    "others in Boomstream."),
                usage.exposed_lesson_count, {{"code", usage.code}})}});
    return out;
}

std::string unused_columns_text(const page_translator& tr, const media_table& table)
{
    std::string unused;
    for (const auto& column : table.unused)
        unused += (unused.empty() ? "" : ", ") + column;
    return unused.empty() ? unused : tr.text(msg("Ignored columns: {columns}."), {{"columns", unused}});
}

// Sorts the changes in course order. A long list is collapsed, unless a change needs attention.
void sort_changes(
    nlohmann::json& data, const page_translator& tr, const media_catalog& media, bool removes_videos)
{
    constexpr std::size_t max_expanded = 10;
    auto& changes = data["changes"].get_ref<nlohmann::json::array_t&>();
    std::map<std::int64_t, std::size_t> positions;
    for (const auto& l : media.structure)
        positions.emplace(l.id, positions.size());
    const auto position_of = [&](const nlohmann::json& change) {
        const auto found = positions.find(change.at("lesson_id").get<std::int64_t>());
        return std::pair(
            found == positions.end() ? positions.size() : found->second, change.at("part").get<int>());
    };
    std::stable_sort(changes.begin(), changes.end(),
        [&](const auto& a, const auto& b) { return position_of(a) < position_of(b); });
    const auto count = static_cast<std::int64_t>(changes.size());
    const bool only_adds =
        std::ranges::all_of(changes, [](const nlohmann::json& c) { return c.at("before") == ""; });
    const bool has_errors =
        std::ranges::any_of(changes, [](const nlohmann::json& c) { return !c.value("fault", "").empty(); });
    data["is_unfolded"] = removes_videos || has_errors || changes.size() <= max_expanded;
    data["change_count"] =
        only_adds ? tr.plural(msg("{n} video will be added"), msg("{n} videos will be added"), count)
                  : tr.plural(msg("{n} video will be updated"), msg("{n} videos will be updated"), count);
}

void add_row_counts(nlohmann::json& data, const page_translator& tr, int unchanged)
{
    data["has_invalid_rows"] = !data["invalid_rows"].empty();
    data["invalid_row_count"] = tr.plural(msg("{n} row cannot be saved."), msg("{n} rows cannot be saved."),
        static_cast<int>(data["invalid_rows"].size()));
    data["has_changes"] = !data["changes"].empty();
    if (unchanged > 0)
        data["unchanged"] =
            tr.plural(msg("{n} row is unchanged."), msg("{n} rows are unchanged."), unchanged);
}

void add_student_counts(nlohmann::json& data, const page_translator& tr, const media_import_plan& import_plan)
{
    if (import_plan.students_losing > 0)
        data["students_losing"] = tr.plural(msg("Removing takes a video from {n} student at once."),
            msg("Removing takes a video from {n} students at once."), import_plan.students_losing);
    if (import_plan.students_switching > 0)
        data["students_switching"] =
            tr.plural(msg("{n} student will get another video in place of the current one."),
                msg("{n} students will get another video in place of the current one."),
                import_plan.students_switching);
}

http::response render_media_diff(gateway& app, const visitor& viewer, const media_view& view,
    const std::string& text, const media_table& table, const media_import_plan& preview,
    const subscription_lookup& at_boomstream, const unlisted_videos& unlisted)
{
    const page_translator tr(app.pages, viewer);
    const auto lessons = lessons_by_id(view.media);
    std::map<std::pair<std::int64_t, int>, const media_part*> before;
    for (const auto& m : view.media.existing)
        before.emplace(std::pair(m.lesson_id, m.part), &m);
    auto data = course_header_json(app, view.course, view.summary, "lessons", viewer);
    data["media_path"] = path_of_media(view.course.id);
    data["table"] = text;
    data["mark"] = media_fingerprint(view.media);
    // By lesson ID, because a title may change before the save.
    data["parsed_table"] = media_table_text(tr, preview.valid_rows);
    data["invalid_rows"] = nlohmann::json::array();
    data["changes"] = nlohmann::json::array();
    int unchanged = 0;
    std::set<std::string_view> adding_effects;
    std::set<std::pair<std::int64_t, int>> listed_parts;
    for (std::size_t i = 0; i < table.rows.size(); ++i) {
        const auto& video = table.rows[i];
        nlohmann::json item;
        item["line"] = table.lines[i];
        if (!preview.errors[i].empty()) {
            item["sentence"] = translate_error(app.pages, viewer.language, preview.errors[i]);
            if (table.errors[i].empty()) {
                item["lesson_id"] = video.lesson_id;
                item["code"] = video.boom_media;
            }
            data["invalid_rows"].push_back(std::move(item));
            continue;
        }
        listed_parts.emplace(video.lesson_id, video.part);
        if (preview.outcomes[i] == media_outcome::unchanged) {
            ++unchanged;
            continue;
        }
        item["lesson_id"] = video.lesson_id;
        item["lesson_title"] = lesson_title(lessons, video.lesson_id);
        item["part"] = video.part;
        const auto old = before.find({video.lesson_id, video.part});
        item["before"] =
            old == before.end() ? std::string() : format_video(view, at_boomstream, *old->second, video);
        item["after"] = format_video(view, at_boomstream, video, old == before.end() ? video : *old->second);
        item["outcome"] = tr.text(old == before.end() ? msg("added") : msg("changed"));
        auto error = at_boomstream.video_problem(view.media, video);
        if (unlisted.addable.contains(video.boom_media)) {
            if (subscription_of(view.media, video))
                error = msg("Saving adds this video to the subscription.");
            adding_effects.insert(effect_of_adding(view.media, subscription_of(view.media, video)));
        }
        item["fault"] = error.empty() ? std::string() : tr.text(error);
        data["changes"].push_back(std::move(item));
    }
    int removed_count = 0;
    if (preview.may_save) // with a bad row it is not yet clear what should be removed
        for (const auto& video : view.media.existing) {
            if (listed_parts.contains({video.lesson_id, video.part}))
                continue;
            ++removed_count;
            data["changes"].push_back(
                {{"lesson_id", video.lesson_id}, {"lesson_title", lesson_title(lessons, video.lesson_id)},
                    {"part", video.part}, {"before", format_video(view, at_boomstream, video, video)},
                    {"outcome", tr.text(msg("removed"))}});
        }
    sort_changes(data, tr, view.media, removed_count > 0);
    data["removes_videos"] = removed_count > 0;
    data["omitted_count"] = tr.plural(msg("{n} course video is missing from the table."),
        msg("{n} course videos are missing from the table."), removed_count);
    data["may_add"] = preview.may_add && removed_count > 0;
    data["add_error"] =
        preview.add_error.empty() ? "" : translate_error(app.pages, viewer.language, preview.add_error);
    data["exposure_warnings"] = exposure_warnings(tr, view, preview, at_boomstream);
    for (const auto effect : adding_effects)
        data["exposure_warnings"].push_back({{"sentence", tr.text(effect)}});
    data["adds_to_subscription"] = !adding_effects.empty();
    data["unused_columns"] = unused_columns_text(tr, table);
    add_row_counts(data, tr, unchanged);
    add_student_counts(data, tr, preview);
    data["may_save"] = preview.may_save && !preview.plan.changed_lessons.empty();
    data["nothing_to_do"] = preview.may_save && preview.plan.changed_lessons.empty();
    return render_admin_page(
        app, viewer, courses_path, "media_change", std::move(data), preview.may_save ? 200 : 422);
}

// The import form. Its table is either pasted or uploaded as a file.
struct media_table_input
{
    bool saves = false; // otherwise it asks for the preview
    bool replaces_all = false;
    std::string text;
    std::string fingerprint;
    bool adds_to_subscription = false; // the preview has warned of it
};

media_table_input parse_media_form(const http::request& request)
{
    media_table_input out;
    const auto type = request.headers.get("Content-Type").value_or("");
    if (is_multipart_type(type)) {
        const auto f = multipart::parse(type, request.body);
        const auto file = f.content("file");
        out.text = file.empty() ? f.text("table") : table_to_text(input::read_table(file, max_media_rows));
        return out;
    }
    auto submitted = submitted_form(request, form::signed_in_limits);
    const auto& step = submitted.text("step");
    out.replaces_all = step == "save";
    out.saves = out.replaces_all || step == "add";
    out.text = submitted.text("table");
    out.fingerprint = submitted.text_or("mark", "");
    out.adds_to_subscription = submitted.text_or("add_to_subscription", "") == "on";
    submitted.reject_unread_fields();
    return out;
}

enum class save_outcome
{
    done,
    conflict,    // somebody changed the map between preview and save
    not_savable, // a row is rejected after all
};

} // namespace

// Adds the table's new videos to their Boomstream subscriptions, unless the table cannot be saved or the map has
// changed since the preview. Throws input::table_error.
async::task<void> add_previewed_videos(gateway& app, std::int64_t course_id, const media_table_input& sent)
{
    media_view view;
    const auto import_plan = co_await app.db.snapshot([&](db::transaction& tx) {
        view = read_media_view(tx, app, course_id);
        return plan_media_import(view.media, read_media_table(sent.text, view.media));
    });
    if (!import_plan.may_save || media_fingerprint(view.media) != sent.fingerprint)
        co_return;
    const auto unlisted = co_await find_unlisted_videos(app, view, import_plan.plan.to_write);
    co_await add_to_subscriptions(app, view, unlisted);
}

async::task<http::response> preview_media_changes(
    gateway& app, const visitor& viewer, std::int64_t course_id, std::string text)
{
    media_view view;
    media_table table;
    input::error_message error_text;
    // Parse the table on a database thread: a long table would block the event loop.
    co_await app.db.snapshot([&](db::transaction& tx) {
        view = read_media_view(tx, app, course_id);
        if (view.media.structure.empty()) {
            error_text.text = msg(
                "The lessons of this course have not been synced from Stepik yet. Try again in a minute.");
            return;
        }
        try {
            table = read_media_table(text, view.media);
        }
        catch (const input::table_error& error) {
            error_text = error.message();
        }
    });
    if (!error_text.empty())
        co_return render_media_import(
            app, viewer, view, text, translate_error(app.pages, viewer.language, error_text));
    auto plan = [&] { return plan_media_import(view.media, table); };
    auto import_plan = co_await app.user_limits.offload_if_large(text.size(), plan);
    const auto unlisted = co_await find_unlisted_videos(app, view, import_plan.plan.to_write);
    view.media.missing_videos = unlisted.missing;
    view.boomstream_titles.insert(unlisted.titles.begin(), unlisted.titles.end());
    if (!unlisted.missing.empty())
        import_plan = co_await app.user_limits.offload_if_large(text.size(), plan);
    co_await app.db.snapshot([&](db::transaction& tx) {
        const auto loss = video_loss_of(import_plan.plan);
        import_plan.students_losing = count_video_holders(tx, course_id, loss.removed);
        import_plan.students_switching = count_video_holders(tx, course_id, loss.replaced);
    });
    auto at_boomstream = co_await fetch_used_subscriptions(app, view, import_plan.plan.to_write);
    if (view.api_key && !subscriptions_exposed_by(view.media, import_plan.plan).empty()) {
        // Only that warning needs the types.
        const auto all = co_await app.checks.boomstream.list_subscriptions(*view.api_key);
        for (const auto& listed : all.subscriptions)
            if (at_boomstream.subscriptions.contains(listed.code))
                at_boomstream.subscriptions.at(listed.code).kind =
                    base::find_enum<subscription_type>(listed.type);
    }
    auto show = [&] {
        return render_media_diff(app, viewer, view, text, table, import_plan, at_boomstream, unlisted);
    };
    co_return co_await app.user_limits.offload_if_large(text.size(), show);
}

// The preview only reads. Saving is one transaction under the course's lock. A crash before COMMIT changes
// nothing; after COMMIT the map is stored and lesson_media_changed is in the outbox.
async::task<http::response> media_import_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    const page_translator tr(app.pages, viewer);
    media_table_input sent;
    std::string error_text;
    try {
        auto read = [&] { return parse_media_form(request); };
        sent = co_await app.user_limits.parse_body(request, read);
    }
    catch (const input::table_error& error) {
        error_text = translate_error(app.pages, viewer.language, error.message());
    }
    if (sent.saves) {
        const auto by = viewer.as_actor(request);
        auto body = [&](db::transaction& tx) {
            const auto course = require_course(tx, id, "course");
            lock_course(tx, id);
            const auto media = load_media_catalog(tx, course);
            if (media_fingerprint(media) != sent.fingerprint)
                return save_outcome::conflict;
            const auto p = plan_media_import(media, read_media_table(sent.text, media));
            if (!p.may_save || put_media(tx, by, course, p.valid_rows, /*whole_lesson=*/std::nullopt,
                                   /*dry_run=*/false, sent.replaces_all)
                                   .first_refused())
                return save_outcome::not_savable;
            return save_outcome::done;
        };
        auto outcome = save_outcome::not_savable;
        try {
            if (sent.adds_to_subscription)
                co_await add_previewed_videos(app, id, sent);
            outcome = co_await app.db.transact(body);
        }
        catch (const input::table_error&) { // the preview below reports the error
        }
        if (outcome == save_outcome::done)
            co_return http::response::redirect(path_of_course(id) + "?done=videos");
        if (outcome == save_outcome::conflict)
            error_text = tr.text(msg("Someone else has edited the course videos. Review the changes again."));
    }
    if (error_text.empty())
        co_return co_await preview_media_changes(app, viewer, id, sent.text);
    const auto v =
        co_await app.db.snapshot([&](db::transaction& tx) { return read_media_view(tx, app, id); });
    co_return render_media_import(app, viewer, v, sent.text, error_text);
}

async::task<http::response> media_csv(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_view(viewer, id);
    const auto view =
        co_await app.db.snapshot([&](db::transaction& tx) { return read_media_view(tx, app, id); });
    const page_translator tr(app.pages, viewer);
    const csv_writer csv(tr.language());
    auto out = csv.format_row({tr.text(msg("Lesson")), tr.text(msg("Stepik lesson ID")), tr.text(msg("Part")),
        tr.text(msg("Video code")), tr.text(msg("Subscription")), tr.text(msg("Video title"))});
    std::map<std::int64_t, std::vector<media_part>> parts;
    for (const auto& m : view.media.existing)
        parts[m.lesson_id].push_back(m);
    const auto add = [&](std::int64_t lesson_id, const std::string& title) {
        for (const auto& m : parts[lesson_id])
            out += csv.format_row({title, std::to_string(lesson_id), std::to_string(m.part), m.boom_media,
                m.subscription_code.value_or(""), m.title});
        parts.erase(lesson_id);
    };
    for (const auto& lesson : view.media.structure)
        if (!lesson.is_removed && !parts.contains(lesson.id))
            out += csv.format_row({lesson.title, std::to_string(lesson.id), "1", "", "", ""});
        else
            add(lesson.id, lesson.title);
    while (!parts.empty()) // videos of unknown lessons: an upload removes what the file does not name
        add(parts.begin()->first, "");
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) {
        audit_download(tx, by, "media.download", "course/" + std::to_string(id), {{"table", "videos"}});
    });
    co_return csv_response("course-" + std::to_string(id) + "-videos.csv", std::move(out));
}

async::task<http::response> list_project_videos_route(gateway& app, api_call& call)
{
    const auto id = path_id(call.request, "course_id");
    query_reader(call.request).reject_unread_fields();
    require_can_edit(call.staff.rights, id, "course_id"); // Boomstream is asked with the author's key
    const auto v =
        co_await app.db.snapshot([&](db::transaction& tx) { return read_media_view(tx, app, id); });
    const auto at_boomstream = co_await fetch_all_subscriptions(app, v);
    nlohmann::json out;
    out["subscriptions"] = nlohmann::json::array();
    for (const auto& [code, view] : at_boomstream.subscriptions) {
        nlohmann::json item;
        item["subscription_code"] = code;
        item["problem"] = view.error ? nlohmann::json(to_string(*view.error)) : nlohmann::json();
        item["videos"] = nlohmann::json::array();
        for (const auto& video : view.videos.value_or(std::vector<boomstream_video>()))
            item["videos"].push_back({{"boom_media", video.code}, {"title", video.title}});
        out["subscriptions"].push_back(std::move(item));
    }
    co_return http::response::json(200, out);
}

} // namespace coursegate::web_gateway
