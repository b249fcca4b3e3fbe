#include "handlers/catalog/lock_pages.hpp"

#include "handlers/boundary/staff.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "storage/catalog/catalog.hpp"
#include "storage/catalog/media.hpp"

#include "coursegate/site/input.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/reading.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t most_free_lessons = 1000;

struct locks_view
{
    web_gateway::course course;
    media_world world;
    course_locks locks;
};

async::task<locks_view> read_locks_view(gateway& g, std::int64_t course_id)
{
    auto body = [&](db::transaction& tx) {
        locks_view v;
        v.course = course_named(tx, course_id, "course");
        v.world = read_media_world(tx, v.course);
        v.locks = locks_of(tx, course_id);
        return v;
    };
    co_return co_await g.db.snapshot(body);
}

std::string problem_in_words(const page_words& words, const video_lock& l)
{
    if (l.problem == "not_listed")
        return words.text(say(
            "Boomstream made a subscription and does not list it. Look for it at Boomstream before you try again."));
    if (l.problem == "video_missing")
        return words.text(say("Boomstream did not put the video into its new subscription."));
    if (l.problem == "buyer_missing")
        return words.text(say("Boomstream did not keep a buyer in the new subscription."));
    if (l.problem == "move_failed")
        return words.text(say(
            "Boomstream did not take an older student's code in this lock, so nobody else moves. They keep watching in your subscription. Ask Boomstream whether one e-mail can have the same code in several subscriptions."));
    if (l.problem == "one_subscription")
        return words.text(say(
            "Boomstream keeps a video in one subscription only, and your students need this one. Upload a copy for visitors, and give it a lesson of its own."));
    if (l.problem == "devices_limited")
        return words.text(say(
            "Boomstream limits the devices of visitors. Raise the number of activations in the subscription whose name begins with CG-free."));
    return words.text(say("Boomstream refuses: {answer}"), {{"answer", l.detail}});
}

// What keeps a ticked lesson from playing.
std::string hindrance_of_free(const page_words& words, const locks_view& v, const lesson& l)
{
    if (std::ranges::find(v.world.existing, l.id, &media_part::lesson_id) == v.world.existing.end())
        return words.text(say("The lesson has no video yet."));
    if (!v.course.has_boomstream_key)
        return words.text(say("The key of Boomstream is missing"));
    if (v.course.state == "paused" || v.course.has_ended(base::now()))
        return words.text(say("The course is paused, or access to it has ended."));
    for (const auto& lock : v.locks.all)
        if (lock.lesson_id == l.id && lock.purpose == "visitors" && lock.problem)
            return problem_in_words(words, lock);
    return {};
}

nlohmann::json locks_json(const course_locks& locks)
{
    nlohmann::json out;
    out["asked_for"] = locks.is_asked_for;
    out["exposed_videos"] = locks.exposed;
    out["former_buyers"] = locks.former_buyers;
    out["free_lessons"] = locks.ticked;
    out["playing_lessons"] = locks.playing;
    out["locks"] = nlohmann::json::array();
    for (const auto& l : locks.all)
        out["locks"].push_back(
            {{"lesson_id", l.lesson_id}, {"boom_media", l.boom_media}, {"purpose", l.purpose},
                {"ready", l.is_ready}, {"problem", json_of(l.problem)}, {"detail", l.detail}});
    return out;
}

} // namespace

std::string sentence_of_locks(const page_words& words, const course_locks& locks)
{
    if (locks.exposed == 0)
        return words.text(say("Locks: no code opens another lesson's video"));
    if (locks.is_asked_for && !locks.has_problem() && locks.ready() > 0)
        return words.text(say("Locks: {n} of {all} are made"),
            {{"n", words.number(locks.ready())}, {"all", words.number(locks.wanted())}});
    return words.plural(
        say("Locks: one code opens {n} video"), say("Locks: one code opens {n} videos"), locks.exposed);
}

async::task<http::response> locks_page(gateway& g, http::request& request, const visitor& who)
{
    const auto id = path_id(request, "course_id");
    must_see(who, id);
    query_reader(request).finish();
    const auto v = co_await read_locks_view(g, id);
    const page_words words(g.pages, who);
    auto data = course_head(v.course, "locks", who);
    const bool is_exposed = v.locks.exposed > 0;
    const bool is_working =
        is_exposed && v.locks.is_asked_for && !v.locks.has_problem() && v.course.has_boomstream_key;
    data["sentence"] = sentence_of_locks(words, v.locks);
    data["is_exposed"] = is_exposed;
    data["is_working"] = is_working;
    data["may_ask"] = (is_exposed || v.locks.has_problem()) && !is_working && v.course.has_boomstream_key;
    data["lacks_key"] = !v.course.has_boomstream_key;
    data["is_asked_for"] = v.locks.is_asked_for;
    data["problems"] = nlohmann::json::array();
    for (const auto& l : v.locks.all) {
        if (l.purpose != "students" || !l.problem)
            continue;
        const auto its = std::ranges::find(v.world.structure, l.lesson_id, &lesson::id);
        data["problems"].push_back(
            {{"lesson_title", its == v.world.structure.end() ? l.boom_media : its->name()},
                {"problem", problem_in_words(words, l)}});
    }
    if (!is_exposed && v.locks.former_buyers > 0)
        data["former"] = words.plural(say("The code of {n} student still opens the whole subscription."),
            say("The codes of {n} students still open the whole subscription."), v.locks.former_buyers);
    auto out = show_admin(g, who, "/admin/courses", "course_locks", std::move(data));
    if (is_working)
        out.headers.set("Refresh", "3"); // the page has no field whose input a reload would lose
    co_return out;
}

// One transaction: a crash before COMMIT changes nothing. Sending the form again makes no second subscription.
async::task<http::response> locks_form(gateway& g, http::request& request, const visitor& who)
{
    const auto id = path_id(request, "course_id");
    must_change(who, id);
    sent_form(request).finish();
    const auto by = who.acting(request);
    auto body = [&](db::transaction& tx) {
        course_named(tx, id, "course");
        ask_for_locks(tx, by, id);
    };
    co_await g.db.transact(body);
    co_return http::response::redirect(path_of_course(id) + "/locks");
}

async::task<http::response> free_lessons_page(gateway& g, http::request& request, const visitor& who)
{
    const auto id = path_id(request, "course_id");
    must_see(who, id);
    query_reader query(request);
    const auto done = query.text("done");
    query.finish();
    const auto v = co_await read_locks_view(g, id);
    const page_words words(g.pages, who);
    auto data = course_head(v.course, "free", who);
    data["may_change"] = rights_of(who, right::free_access).changes(id);
    if (done)
        data["done"] = words.text(say("Saved."));
    data["ticked"] = nlohmann::json::array();
    data["modules"] = nlohmann::json::array();
    std::int64_t module = 0;
    for (const auto& l : v.world.structure) {
        if (l.vanished)
            continue;
        if (data["modules"].empty() || l.module_id != module) {
            module = l.module_id;
            const bool is_first = data["modules"].empty();
            data["modules"].push_back({{"module_title", l.module_title}, {"is_open", is_first}});
        }
        const bool is_ticked = std::ranges::binary_search(v.locks.ticked, l.id);
        nlohmann::json one{{"lesson_id", l.id}, {"lesson_title", l.name()}, {"is_ticked", is_ticked}};
        data["modules"].back()["lessons"].push_back(one);
        if (!is_ticked)
            continue;
        data["modules"].back()["is_open"] = true;
        one["hindrance"] = hindrance_of_free(words, v, l);
        one["plays"] = std::ranges::binary_search(v.locks.playing, l.id);
        data["ticked"].push_back(std::move(one));
    }
    data["any_ticked"] = !data["ticked"].empty();
    co_return show_admin(g, who, "/admin/courses", "course_free_lessons", std::move(data));
}

// One transaction: a crash before COMMIT changes nothing. Sending the form again leaves the same lessons free.
async::task<http::response> free_lessons_form(gateway& g, http::request& request, const visitor& who)
{
    const auto id = path_id(request, "course_id");
    must_change(who, id);
    auto f = sent_form(request, form::of_known);
    std::vector<std::int64_t> lessons;
    for (const auto& number : f.ticked("lesson-"))
        lessons.push_back(checked_number(number, "lesson", 1, INT64_MAX));
    f.finish();
    const auto by = who.acting(request);
    auto body = [&](db::transaction& tx) {
        course_named(tx, id, "course");
        put_free_lessons(tx, by, id, lessons, "lesson");
    };
    co_await g.db.transact(body);
    co_return http::response::redirect(path_of_course(id) + "/free-lessons?done=saved");
}

async::task<http::response> locks_route(gateway& g, call& c)
{
    const auto id = path_id(c.request, "course_id");
    query_reader(c.request).finish();
    auto body = [&](db::transaction& tx) {
        course_named(tx, id, "course_id");
        return locks_of(tx, id);
    };
    const auto locks = co_await g.db.snapshot(body);
    co_return http::response::json(200, locks_json(locks));
}

async::task<http::response> ask_for_locks_route(gateway& g, call& c)
{
    const auto id = path_id(c.request, "course_id");
    body_reader body(c.request);
    c.by.why = body.optional_reason();
    body.finish();
    auto work = [&](db::transaction& tx) {
        course_named(tx, id, "course_id");
        ask_for_locks(tx, c.by, id);
        return json_response(202, locks_json(locks_of(tx, id)));
    };
    co_return co_await write(g, c, work);
}

async::task<http::response> put_free_lessons_route(gateway& g, call& c)
{
    const auto id = path_id(c.request, "course_id");
    body_reader body(c.request);
    std::vector<std::int64_t> lessons;
    for (auto& row : body.objects("lessons", most_free_lessons)) {
        lessons.push_back(checked_id(row.integer("lesson_id"), row.path("lesson_id")));
        row.finish();
    }
    c.by.why = body.optional_reason();
    body.finish();
    auto work = [&](db::transaction& tx) {
        course_named(tx, id, "course_id");
        put_free_lessons(tx, c.by, id, lessons, "lessons");
        return json_response(200, locks_json(locks_of(tx, id)));
    };
    co_return co_await write(g, c, work);
}

} // namespace coursegate::web_gateway
