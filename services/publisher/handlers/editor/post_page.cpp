#include "handlers/post_page.hpp"

#include "domain/facts/fill.hpp"
#include "domain/facts/templates.hpp"
#include "domain/sending/wording.hpp"
#include "handlers/drafts/room.hpp"
#include "handlers/editor/room.hpp"
#include "handlers/editor/typed_post.hpp"
#include "handlers/posters/room.hpp"
#include "handlers/results/room.hpp"
#include "handlers/sending/room.hpp"
#include "storage/editor/review.hpp"
#include "storage/facts/facts.hpp"

#include "coursegate/site/input.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/reading.hpp"
#include "coursegate/site/written.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

namespace coursegate::publisher {
namespace {

using texts::say;

void add_rooms_data(
    db::transaction& tx, const context& d, const post& p, const visitor& who, nlohmann::json& data)
{
    add_sending_data(tx, d, p, who, data);
    add_results_data(tx, d, p, who, data);
    add_drafts_data(tx, d, p, who, data);
    add_posters_data(tx, d, p, who, data);
}

nlohmann::json look_data(
    const context& d, const site::page_words& words, const post& p, const post_review& review)
{
    const auto& f = review.current.value();
    const auto link = d.settings.site_url + sample_link;
    nlohmann::json out{{"facts_digest", review.facts_digest}, {"marks_digest", review.marks_digest},
        {"button", post_button(d.pages.words(), p.locale)}};
    if (p.has_poster)
        out["poster"] =
            poster_url("", p.post_id, p.revision, f) +
            (p.state.empty() ? "?course=" + std::to_string(p.course_id) + "&kind=" + p.subject_kind +
                                   "&id=" + p.subject_id + "&locale=" + p.locale
                             : "");
    for (std::size_t i = 0; i < p.texts.size(); ++i) {
        nlohmann::json one{{"number", i + 1}, {"html", fill(p.texts[i], f, p.locale, link, p.ad_mark).html}};
        const auto length = checked_length(p.texts[i], f);
        if (length <= longest_text)
            one["room"] = words.plural(say("{n} character left"), say("{n} characters left"),
                static_cast<std::int64_t>(longest_text - length));
        for (const auto& fault : review.checks[i].faults)
            one["faults"].push_back(texts::said(words, fault.sentence));
        for (const auto& mark : review.checks[i].marks)
            one["marks"].push_back(texts::said(words, mark.sentence));
        out["texts"].push_back(std::move(one));
    }
    return out;
}

// What the form offers: slots, templates, channels and times.
nlohmann::json choices_data(db::transaction& tx, const context& d, const visitor& who, const post& p,
    const facts& f, const typed_post& typed)
{
    static constexpr std::array languages{
        std::pair("ru", "Русский"), std::pair("uk", "Українська"), std::pair("en", "English")};
    auto out = site::time_choices(site::page_words(d.pages, who), typed.time());
    for (const auto& s : slots_of(f, p.locale, d.settings.site_url + sample_link))
        if (!s.value.empty())
            out["slots"].push_back({{"slot", "{{" + s.name + "}}"}, {"slot_value", s.value}});
    for (const auto& [locale, name] : languages) {
        nlohmann::json one{{"language_name", name}};
        for (const auto& t : templates_for(p.subject_kind, locale))
            one["templates"].push_back({{"value", locale + ("/" + t.name)}, {"label", t.name}});
        out["languages"].push_back(std::move(one));
    }
    for (const auto& c : channel_choices(tx, site::rights_of(who).changed_courses(), p.post_id))
        out["channels"].push_back({{"channel_id", base::to_string(c.channel_id)}, {"channel_title", c.title},
            {"is_usable", c.is_usable},
            {"is_chosen", std::ranges::count(typed.channel_ids, c.channel_id) > 0}});
    out["has_channels"] = out.contains("channels");
    // The sentence about Russian law stands in this fold, and the author should read it before the first approval.
    out["shows_ad_mark"] = !p.ad_mark.empty() || (p.state.empty() && p.locale == "ru");
    out["is_timed"] = typed.when == "at";
    out["if_late"] = {{typed.if_late, true}};
    return out;
}

// The stored post, or else an empty one without a state. Only a form of revision 0 may name a post that is not there.
post_wish stored_or_blank(db::transaction& tx, const visitor& who, const base::uuid& post_id,
    const std::optional<typed_post>& typed)
{
    if (!typed || typed->revision != "0" || find_post(tx, post_id))
        return wish_of(tx, post_to_see(tx, who, post_id));
    return {{.post_id = post_id, .state = ""}};
}

nlohmann::json post_data(db::transaction& tx, const context& d, const visitor& who, const base::uuid& post_id,
    const std::optional<typed_post>& sent)
{
    const site::page_words words(d.pages, who);
    const auto stored = stored_or_blank(tx, who, post_id, sent);
    const auto typed = sent ? *sent : typed_post_of(stored);
    auto p = with_typed(stored, typed).what;
    site::must_see(who, p.course_id);
    const auto review = review_post(tx, p);
    const bool may_change = site::rights_of(who).changes(p.course_id);
    const bool has_left = is_out(tx, post_id);
    const bool has_form = may_change && review.current && p.state != "cancelled";
    nlohmann::json data{{"post_id", base::to_string(post_id)}, {"typed", site::json_of(typed)},
        {"heading", review.current ? review.current->title : p.subject_title}, {"is_gone", !review.current},
        {"is_stored", !p.state.empty()}, {"is_cancelled", p.state == "cancelled"}, {"is_out", has_left},
        {"may_change", may_change}, {"has_form", has_form}, {"has_second", p.texts.size() > 1},
        {"held", {{p.held_because.value_or("none"), true}}}, {"copy_id", base::to_string(base::new_uuid())},
        {"is_confirmed", typed.confirms_marks == review.marks_digest}, {"plain_texts", p.texts}};
    data["is_planned"] = p.state == "approved" && !has_left;
    data["has_model"] = !d.settings.models.text.url.empty();
    if (review.current)
        data["look"] = look_data(d, words, p, review);
    if (has_form)
        data.update(choices_data(tx, d, who, p, *review.current, typed));
    if (has_form && !has_left) {
        try {
            p.send_at = typed_send_at(typed, stored).value_or(base::now());
            for (const auto& twin : twins_of(tx, p, typed.channel_ids))
                data["twins"].push_back(entry_data(words, twin));
        }
        catch (const site::refused&) { // saving says what is wrong with the time
        }
    }
    if (!p.state.empty()) {
        data["entry"] = entry_data(words, entry_of(tx, post_id));
        add_rooms_data(tx, d, stored.what, who, data);
    }
    return data;
}

async::task<http::response> draw_post(const context& d, const visitor& who, base::uuid post_id,
    std::optional<typed_post> sent, std::string error)
{
    auto read = [&](db::transaction& tx) { return post_data(tx, d, who, post_id, sent); };
    auto data = co_await d.db.snapshot(read);
    data["error"] = error;
    auto part = d.pages.draw("post", data, reader_of(who));
    part.is_wide = true;
    if (data["has_form"] == true)
        part.scripts.push_back(d.pages.asset("post_form.js"));
    co_return answer_of(part, error.empty() ? 200 : 422);
}

// The first template in the author's language, for the channels of the subject's course. nullopt: no such subject.
std::optional<typed_post> first_form(db::transaction& tx, const visitor& who, const http::request& request)
{
    const auto courses = site::rights_of(who).changed_courses();
    for (const auto& s : subjects_of(tx, courses)) {
        const auto course = std::to_string(s.course_id);
        if (request.query.get("kind") != s.kind || request.query.get("id") != s.id ||
            request.query.get("course").value_or(course) != course)
            continue;
        post_wish wish{{.course_id = s.course_id,
            .subject_kind = s.kind,
            .subject_id = s.id,
            .locale = who.language,
            .time_zone = who.time_zone,
            .texts = {templates_for(s.kind, who.language).at(0).text}}};
        for (const auto& c : channel_choices(tx, courses, {}))
            if (c.course_id == s.course_id)
                wish.channel_ids.push_back(c.channel_id);
        if (wish.channel_ids.size() > 1) // some may be closed channels of buyers
            wish.channel_ids.clear();
        return typed_post_of(wish);
    }
    return std::nullopt;
}

nlohmann::json subjects_data(db::transaction& tx, const site::page_words& words, const visitor& who)
{
    static constexpr std::array groups{std::pair("show", say("Events")),
        std::pair("product", say("Products")), std::pair("course", say("Courses")),
        std::pair("lesson", say("Free lessons"))};
    const auto all = subjects_of(tx, site::rights_of(who).changed_courses());
    auto out = nlohmann::json::object();
    for (const auto& [kind, name] : groups) {
        nlohmann::json group{{"group_name", words.text(name)}};
        for (const auto& s : all)
            if (s.kind == kind)
                group["subjects"].push_back(
                    {{"kind", s.kind}, {"id", s.id}, {"course_id", std::to_string(s.course_id)},
                        {"subject_title", s.title}, {"course_title", s.kind == "course" ? "" : s.course}});
        if (group.contains("subjects"))
            out["groups"].push_back(std::move(group));
    }
    return out;
}

async::task<http::response> new_post_page(const context& d, http::request& request, const visitor& who)
{
    const site::page_words words(d.pages, who);
    std::optional<typed_post> typed;
    auto read = [&](db::transaction& tx) {
        typed = request.query.get("kind") ? first_form(tx, who, request) : std::nullopt;
        return typed ? nlohmann::json() : subjects_data(tx, words, who);
    };
    auto data = co_await d.db.snapshot(read);
    if (typed)
        co_return co_await draw_post(d, who, base::new_uuid(), typed, "");
    data["is_gone"] = request.query.get("kind").has_value();
    auto part = d.pages.draw("post_subjects", data, words.seen_by);
    part.is_wide = true;
    co_return answer_of(part);
}

async::task<http::response> stored_post_page(const context& d, http::request& request, const visitor& who)
{
    co_return co_await show_post_page(d, who, site::path_uuid(request, "id"));
}

// `chosen` is "<locale>/<name>".
void apply_template(typed_post& typed, const std::string& chosen)
{
    const auto locale = chosen.substr(0, 2);
    for (const auto& t : templates_for(typed.subject_kind, locale))
        if (chosen == locale + "/" + t.name) {
            typed.locale = locale;
            typed.text1 = t.text;
        }
}

// The look shows the faults of the texts, but would cut a long mark without a word.
std::string fault_of_ad_mark(const context& d, const visitor& who, const typed_post& typed)
{
    try {
        site::written_line(typed.ad_mark, "ad_mark", longest_ad_mark);
        return "";
    }
    catch (const site::refused& no) {
        return site::note_fault(d.pages, who, no).sentence;
    }
}

// The form's address has the post's id from the start, so a form that is sent twice makes one post. Saving and approving
// are one transaction: a refused approval saves nothing, and the form comes back as it was sent.
async::task<http::response> send_post_form(const context& d, http::request& request, const visitor& who)
{
    const auto post_id = site::path_uuid(request, "id");
    auto f = site::sent_form(request, site::form::of_known);
    auto typed = typed_post_of(f);
    const auto deed = f.text_or("do", "preview");
    apply_template(typed, f.text_or("template", ""));
    f.finish();
    if (deed != "save" && deed != "approve")
        co_return co_await draw_post(d, who, post_id, typed, fault_of_ad_mark(d, who, typed));
    const auto by = who.acting(request);
    int stored_revision = 0;
    auto save = [&](db::transaction& tx) {
        const auto stored = stored_or_blank(tx, who, post_id, typed);
        stored_revision = stored.what.revision;
        auto wish = with_typed(stored, typed);
        wish.send_at = typed.when.empty() ? stored.send_at : typed_send_at(typed, stored);
        wish.is_approved_next = deed == "approve";
        wish.takes_approval_back = deed == "save";
        const auto p = save_post(tx, who, by, wish);
        if (wish.is_approved_next)
            approve_post(tx, who, by, post_id,
                {p.revision, typed.facts_digest, typed.confirms_marks == review_post(tx, p).marks_digest});
    };
    const auto error = co_await site::fault_in(d.pages, who, d.db.transact(save));
    if (error.empty())
        co_return http::response::redirect("/admin/posts/" + base::to_string(post_id));
    if (who.refused_field == "revision") // the author is told now, and may overrule
        typed.revision = std::to_string(stored_revision);
    if (who.refused_field.starts_with("texts"))
        who.refused_field = who.refused_field == "texts[1]" ? "text2" : "text1";
    co_return co_await draw_post(d, who, post_id, typed, error);
}

async::task<http::response> copy_post_form(const context& d, http::request& request, const visitor& who)
{
    const auto post_id = site::path_uuid(request, "id");
    auto f = site::sent_form(request);
    const auto copy_id = site::checked_uuid(f.text("copy_id"), "copy_id");
    f.finish();
    const auto by = who.acting(request);
    auto copy = [&](db::transaction& tx) { copy_post(tx, who, by, post_id, copy_id); };
    const auto error = co_await site::fault_in(d.pages, who, d.db.transact(copy));
    if (!error.empty())
        co_return co_await show_post_page(d, who, post_id, error);
    co_return http::response::redirect("/admin/posts/" + base::to_string(copy_id));
}

async::task<http::response> cancel_post_form(const context& d, http::request& request, const visitor& who)
{
    const auto post_id = site::path_uuid(request, "id");
    site::sent_form(request).finish();
    const auto by = who.acting(request);
    auto cancel = [&](db::transaction& tx) { return cancel_post(tx, who, by, post_id); };
    const auto p = co_await d.db.transact(cancel);
    co_return http::response::redirect(p.path());
}

} // namespace

async::task<http::response> show_post_page(
    const context& d, const visitor& who, base::uuid post_id, std::string error)
{
    return draw_post(d, who, post_id, std::nullopt, std::move(error));
}

void wire_post_page(wiring& w)
{
    const auto by = site::with_context(w.d);
    w.add({{"GET", "/admin/posts/new", by(new_post_page)}, {"GET", "/admin/posts/{id}", by(stored_post_page)},
        {"POST", "/admin/posts/{id}", by(send_post_form)},
        {"POST", "/admin/posts/{id}/copy", by(copy_post_form)},
        {"POST", "/admin/posts/{id}/cancel", by(cancel_post_form)}});
}

} // namespace coursegate::publisher
