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
        [&](const media_part& m) { return m.boom_media == rows[*bad].boom_media; });
    if (error.field() != "boom_media" || holder == media.existing.end())
        return row_error_message(error);
    const auto title = lesson_title(lessons_by_id(media), holder->lesson_id);
    input::error_message out;
    out.text = say("Video {video} is already attached to the lesson “{lesson}”. Remove it from that lesson "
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
    out.plan = plan_media_changes(media, out.valid_rows, std::nullopt, true);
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
    const media_view& v, const subscription_lookup& at_boomstream, const std::string& code)
{
    for (const auto& [subscription, listed] : at_boomstream.subscriptions)
        if (listed.videos)
            for (const auto& video : *listed.videos)
                if (video.code == code && !video.title.empty())
                    return video.title;
    const auto stored = v.boomstream_titles.find(code);
    return stored == v.boomstream_titles.end() || stored->second.empty() ? code : stored->second;
}

// "Loops.mp4 · Part two". Codes are added where nothing else shows how it differs from `other`, the other side of the change.
std::string format_video(const media_view& v, const subscription_lookup& at_boomstream, const media_part& m,
    const media_part& other)
{
    const auto name = previewed_video_name(v, at_boomstream, m.boom_media);
    auto out = name;
    if (!m.title.empty() && m.title != name)
        out += " · " + m.title;
    if (m.boom_media != other.boom_media && name == previewed_video_name(v, at_boomstream, other.boom_media))
        out += " · " + m.boom_media;
    if (m.boom_media == other.boom_media && subscription_of(v.media, m) != subscription_of(v.media, other))
        out += " · " + subscription_of(v.media, m).value_or("–");
    return out;
}

nlohmann::json exposure_warnings(const page_translator& tr, const media_view& v, const media_import_plan& p,
    const subscription_lookup& at_boomstream)
{
    auto media = v.media; // the type of a subscription that is new to the course is not stored yet
    for (const auto& [code, reported] : at_boomstream.subscriptions)
        if (!reported.kind.empty())
            media.kinds[code] = reported.kind;
    auto out = nlohmann::json::array();
    for (const auto& u : subscriptions_exposed_by(media, p.plan))
        out.push_back({{"sentence",
            tr.plural(
                say("{n} lesson will share the subscription {code}: anyone who passes one can also watch the "
                    "others in Boomstream."),
                say("{n} lessons will share the subscription {code}: anyone who passes one can also watch the "
                    "others in Boomstream."),
                u.exposed_lesson_count, {{"code", u.code}})}});
    return out;
}

std::string unused_columns_text(const page_translator& tr, const media_table& table)
{
    std::string unused;
    for (const auto& column : table.unused)
        unused += (unused.empty() ? "" : ", ") + column;
    return unused.empty() ? unused : tr.text(say("Ignored columns: {columns}."), {{"columns", unused}});
}

// Sorts the changes in course order. A long list is collapsed, unless a change needs attention.
void sort_changes(
    nlohmann::json& data, const page_translator& tr, const media_catalog& media, bool takes_away)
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
    data["is_unfolded"] = takes_away || has_errors || changes.size() <= max_expanded;
    data["change_count"] =
        only_adds ? tr.plural(say("{n} video will be added"), say("{n} videos will be added"), count)
                  : tr.plural(say("{n} video will be updated"), say("{n} videos will be updated"), count);
}

void add_row_counts(nlohmann::json& data, const page_translator& tr, int unchanged)
{
    data["has_bad"] = !data["bad"].empty();
    data["bad_count"] = tr.plural(say("{n} row cannot be saved."), say("{n} rows cannot be saved."),
        static_cast<int>(data["bad"].size()));
    data["has_changes"] = !data["changes"].empty();
    if (unchanged > 0)
        data["unchanged"] =
            tr.plural(say("{n} row is unchanged."), say("{n} rows are unchanged."), unchanged);
}

void add_student_counts(nlohmann::json& data, const page_translator& tr, const media_import_plan& p)
{
    if (p.students_losing > 0)
        data["losing"] = tr.plural(say("Removing takes a video from {n} student at once."),
            say("Removing takes a video from {n} students at once."), p.students_losing);
    if (p.students_switching > 0)
        data["switching"] = tr.plural(say("{n} student will get another video in place of the current one."),
            say("{n} students will get another video in place of the current one."), p.students_switching);
}

http::response render_media_diff(gateway& app, const visitor& who, const media_view& v,
    const std::string& text, const media_table& table, const media_import_plan& p,
    const subscription_lookup& at_boomstream, const unlisted_videos& unlisted)
{
    const page_translator tr(app.pages, who);
    const auto lessons = lessons_by_id(v.media);
    std::map<std::pair<std::int64_t, int>, const media_part*> before;
    for (const auto& m : v.media.existing)
        before.emplace(std::pair(m.lesson_id, m.part), &m);

    auto data = course_header_json(app, v.course, v.summary, "lessons", who);
    data["media_path"] = path_of_media(v.course.id);
    data["table"] = text;
    data["mark"] = media_fingerprint(v.media);
    data["understood"] = media_table_text(tr, p.valid_rows); // lessons by ID: a title may have moved by then
    data["bad"] = nlohmann::json::array();
    data["changes"] = nlohmann::json::array();
    int unchanged = 0;
    std::set<std::string_view> adding_effects;
    std::set<std::pair<std::int64_t, int>> named;
    for (std::size_t i = 0; i < table.rows.size(); ++i) {
        const auto& m = table.rows[i];
        nlohmann::json one;
        one["line"] = table.lines[i];
        if (!p.errors[i].empty()) {
            one["sentence"] = translate_error(app.pages, who.language, p.errors[i]);
            if (table.errors[i].empty()) {
                one["lesson_id"] = m.lesson_id;
                one["code"] = m.boom_media;
            }
            data["bad"].push_back(std::move(one));
            continue;
        }
        named.emplace(m.lesson_id, m.part);
        if (p.outcomes[i] == media_outcome::unchanged) {
            ++unchanged;
            continue;
        }
        one["lesson_id"] = m.lesson_id;
        one["lesson_title"] = lesson_title(lessons, m.lesson_id);
        one["part"] = m.part;
        const auto old = before.find({m.lesson_id, m.part});
        one["before"] = old == before.end() ? std::string() : format_video(v, at_boomstream, *old->second, m);
        one["after"] = format_video(v, at_boomstream, m, old == before.end() ? m : *old->second);
        one["outcome"] = tr.text(old == before.end() ? say("added") : say("changed"));
        auto error = at_boomstream.video_problem(v.media, m);
        if (unlisted.addable.contains(m.boom_media)) {
            if (subscription_of(v.media, m))
                error = say("Saving adds this video to the subscription.");
            adding_effects.insert(effect_of_adding(v.media, subscription_of(v.media, m)));
        }
        one["fault"] = error.empty() ? std::string() : tr.text(error);
        data["changes"].push_back(std::move(one));
    }
    int gone = 0;
    if (p.may_save) // with a bad row it is not yet clear what should be removed
        for (const auto& m : v.media.existing) {
            if (named.contains({m.lesson_id, m.part}))
                continue;
            ++gone;
            data["changes"].push_back({{"lesson_id", m.lesson_id},
                {"lesson_title", lesson_title(lessons, m.lesson_id)}, {"part", m.part},
                {"before", format_video(v, at_boomstream, m, m)}, {"outcome", tr.text(say("removed"))}});
        }
    sort_changes(data, tr, v.media, gone > 0);
    data["takes_away"] = gone > 0;
    data["gone"] = tr.plural(say("{n} course video is missing from the table."),
        say("{n} course videos are missing from the table."), gone);
    data["may_add"] = p.may_add && gone > 0;
    data["not_added"] =
        p.add_error.empty() ? std::string() : translate_error(app.pages, who.language, p.add_error);
    data["exposing"] = exposure_warnings(tr, v, p, at_boomstream);
    for (const auto effect : adding_effects)
        data["exposing"].push_back({{"sentence", tr.text(effect)}});
    data["adds_to_subscription"] = !adding_effects.empty();
    data["unused"] = unused_columns_text(tr, table);
    add_row_counts(data, tr, unchanged);
    add_student_counts(data, tr, p);
    data["may_save"] = p.may_save && !p.plan.changed_lessons.empty();
    data["nothing_to_do"] = p.may_save && p.plan.changed_lessons.empty();
    return render_admin_page(app, who, courses_path, "media_change", std::move(data), p.may_save ? 200 : 422);
}

// Pasted, or a file.
struct media_table_input
{
    std::string step;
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
    auto f = submitted_form(request, form::signed_in_limits);
    out.step = f.text("step");
    out.text = f.text("table");
    out.fingerprint = f.text_or("mark", "");
    out.adds_to_subscription = f.text_or("add_to_subscription", "") == "on";
    f.reject_unread_fields();
    return out;
}

enum class save_outcome
{
    done,
    conflict,    // somebody changed the map between preview and save
    not_savable, // a row is rejected after all
};

} // namespace

// Throws input::table_error.
async::task<void> add_previewed_videos(gateway& app, std::int64_t course_id, const media_table_input& sent)
{
    media_view v;
    const auto p = co_await app.db.snapshot([&](db::transaction& tx) {
        v = read_media_view(tx, app, course_id);
        return plan_media_import(v.media, read_media_table(sent.text, v.media));
    });
    if (!p.may_save || media_fingerprint(v.media) != sent.fingerprint)
        co_return;
    const auto unlisted = co_await find_unlisted_videos(app, v, p.plan.to_write);
    co_await add_to_subscriptions(app, v, unlisted);
}

async::task<http::response> preview_media_changes(
    gateway& app, const visitor& who, std::int64_t course_id, std::string text)
{
    media_view v;
    media_table table;
    input::error_message wrong;
    // Parse the table on a database thread: a long table would block the event loop.
    co_await app.db.snapshot([&](db::transaction& tx) {
        v = read_media_view(tx, app, course_id);
        if (v.media.structure.empty()) {
            wrong.text = say(
                "The lessons of this course have not been synced from Stepik yet. Try again in a minute.");
            return;
        }
        try {
            table = read_media_table(text, v.media);
        }
        catch (const input::table_error& f) {
            wrong = f.message();
        }
    });
    if (!wrong.empty())
        co_return render_media_import(app, who, v, text, translate_error(app.pages, who.language, wrong));
    auto plan = [&] { return plan_media_import(v.media, table); };
    auto p = co_await app.user_limits.offload_if_large(text.size(), plan);
    const auto unlisted = co_await find_unlisted_videos(app, v, p.plan.to_write);
    v.media.missing_videos = unlisted.missing;
    v.boomstream_titles.insert(unlisted.titles.begin(), unlisted.titles.end());
    if (!unlisted.missing.empty())
        p = co_await app.user_limits.offload_if_large(text.size(), plan);
    co_await app.db.snapshot([&](db::transaction& tx) {
        const auto loss = video_loss_of(p.plan);
        p.students_losing = count_video_holders(tx, course_id, loss.removed);
        p.students_switching = count_video_holders(tx, course_id, loss.replaced);
    });
    auto at_boomstream = co_await fetch_used_subscriptions(app, v, p.plan.to_write);
    if (v.api_key && !subscriptions_exposed_by(v.media, p.plan).empty())
    { // only that warning needs the types
        const auto all = co_await app.checks.boomstream.list_subscriptions(*v.api_key);
        for (const auto& listed : all.subscriptions)
            if (at_boomstream.subscriptions.contains(listed.code))
                at_boomstream.subscriptions.at(listed.code).kind = listed.type;
    }
    auto show = [&] { return render_media_diff(app, who, v, text, table, p, at_boomstream, unlisted); };
    co_return co_await app.user_limits.offload_if_large(text.size(), show);
}

// The preview only reads. Saving is one transaction under the course's lock. A crash before COMMIT changes
// nothing; after COMMIT the map is stored and lesson_media_changed is in the outbox.
async::task<http::response> media_import_form(gateway& app, http::request& request, const visitor& who)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(who, id);
    const page_translator tr(app.pages, who);
    media_table_input sent;
    std::string wrong;
    try {
        auto read = [&] { return parse_media_form(request); };
        sent = co_await app.user_limits.parse_body(request, read);
    }
    catch (const input::table_error& f) {
        wrong = translate_error(app.pages, who.language, f.message());
    }
    if (sent.step == "save" || sent.step == "add") {
        const bool is_whole = sent.step == "save";
        const auto by = who.as_actor(request);
        auto body = [&](db::transaction& tx) {
            const auto c = require_course(tx, id, "course");
            lock_course(tx, id);
            const auto media = load_media_catalog(tx, c);
            if (media_fingerprint(media) != sent.fingerprint)
                return save_outcome::conflict;
            const auto p = plan_media_import(media, read_media_table(sent.text, media));
            if (!p.may_save ||
                put_media(tx, by, c, p.valid_rows, std::nullopt, false, is_whole).first_refused())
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
            wrong = tr.text(say("Someone else has edited the course videos. Review the changes again."));
    }
    if (wrong.empty())
        co_return co_await preview_media_changes(app, who, id, sent.text);
    const auto v =
        co_await app.db.snapshot([&](db::transaction& tx) { return read_media_view(tx, app, id); });
    co_return render_media_import(app, who, v, sent.text, wrong);
}

async::task<http::response> media_csv(gateway& app, http::request& request, const visitor& who)
{
    const auto id = path_id(request, "course_id");
    require_can_view(who, id);
    const auto v =
        co_await app.db.snapshot([&](db::transaction& tx) { return read_media_view(tx, app, id); });
    const page_translator tr(app.pages, who);
    const csv_writer csv(tr.language());
    auto out = csv.format_row({tr.text(say("Lesson")), tr.text(say("Stepik lesson ID")), tr.text(say("Part")),
        tr.text(say("Video code")), tr.text(say("Subscription")), tr.text(say("Video title"))});
    std::map<std::int64_t, std::vector<media_part>> parts;
    for (const auto& m : v.media.existing)
        parts[m.lesson_id].push_back(m);
    const auto add = [&](std::int64_t lesson_id, const std::string& title) {
        for (const auto& m : parts[lesson_id])
            out += csv.format_row({title, std::to_string(lesson_id), std::to_string(m.part), m.boom_media,
                m.subscription_code.value_or(""), m.title});
        parts.erase(lesson_id);
    };
    for (const auto& l : v.media.structure)
        if (!l.is_removed && !parts.contains(l.id))
            out += csv.format_row({l.title, std::to_string(l.id), "1", "", "", ""});
        else
            add(l.id, l.title);
    while (!parts.empty()) // videos of unknown lessons: an upload removes what the file does not name
        add(parts.begin()->first, "");
    const auto by = who.as_actor(request);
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
        nlohmann::json one;
        one["subscription_code"] = code;
        one["problem"] = view.error ? nlohmann::json(to_string(*view.error)) : nlohmann::json();
        one["videos"] = nlohmann::json::array();
        for (const auto& video : view.videos.value_or(std::vector<boomstream_video>()))
            one["videos"].push_back({{"boom_media", video.code}, {"title", video.title}});
        out["subscriptions"].push_back(std::move(one));
    }
    co_return http::response::json(200, out);
}

} // namespace coursegate::web_gateway
