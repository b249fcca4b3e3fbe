#include "handlers/editor/post_form.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/site/form_fields.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <chrono>
#include <utility>

namespace coursegate::publisher {

post_form to_post_form(site::form& f)
{
    auto out =
        site::read_fields<post_form>(f, {"text2", "has_poster", "when", "send_at", "time_zone", "repeat",
                                            "late_policy", "asks_reapproval", "confirms_warnings"});
    std::erase(out.text1, '\r');
    std::erase(out.text2, '\r');
    for (const auto& id : f.checked_boxes("channel."))
        out.channel_ids.push_back(site::validate_uuid(id, "channel_ids"));
    return out;
}

post_form to_post_form(const post_input& stored)
{
    const auto& p = stored.fields;
    const bool is_timed = p.send_at > base::now();
    const auto time = site::to_time_input(
        is_timed ? p.send_at : std::chrono::floor<std::chrono::hours>(base::now()) + std::chrono::hours(24),
        p.time_zone);
    return {std::to_string(p.revision), std::to_string(p.course_id), p.subject_kind, p.subject_id, p.locale,
        p.texts.at(0), p.texts.size() > 1 ? p.texts[1] : "", p.ad_label, p.has_poster ? "on" : "",
        is_timed ? "at" : "now", time.local, p.time_zone, time.repeat, p.late_policy,
        p.skips_reapproval ? "" : "on", {}, {}, stored.channel_ids};
}

post_input apply_form_values(post_input onto, const post_form& submitted)
{
    auto& p = onto.fields;
    if (p.revision == 0) {
        p.course_id = site::validate_stepik_id(submitted.course_id, "course_id");
        p.subject_kind = submitted.subject_kind;
        p.subject_id = submitted.subject_id;
    }
    p.revision = static_cast<int>(site::validate_number(submitted.revision, "revision", 0, 1'000'000'000));
    p.locale = site::validate_locale(submitted.locale, "locale");
    p.texts = {submitted.text1};
    if (!base::trimmed(submitted.text2).empty())
        p.texts.push_back(submitted.text2);
    p.ad_label = submitted.ad_label;
    p.has_poster = !submitted.has_poster.empty();
    if (!submitted.when.empty()) {
        p.time_zone = submitted.time_zone;
        p.late_policy =
            submitted.when == "at" ? submitted.late_policy : "send"; // the form hides both for "now"
        p.skips_reapproval = submitted.when != "at" || submitted.asks_reapproval.empty();
        onto.channel_ids = submitted.channel_ids;
    }
    return onto;
}

std::optional<base::time_point> parse_send_at(const post_form& submitted, const post_input& stored)
{
    if (submitted.when != "at")
        return std::nullopt;
    const auto at = site::validate_time_input(submitted.time(), "send_at");
    if (stored.send_at && at == std::chrono::floor<std::chrono::minutes>(*stored.send_at))
        return stored.send_at;
    if (at + std::chrono::minutes(1) < base::now())
        throw site::validation_error(
            "send_at", texts::say("This time is in the past. Select a later time or publish the post now."));
    return at;
}

} // namespace coursegate::publisher
