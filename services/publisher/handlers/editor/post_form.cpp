#include "handlers/editor/post_form.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/form_fields.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <chrono>
#include <utility>

namespace coursegate::publisher {

post_form to_post_form(site::form& form)
{
    auto out =
        site::read_fields<post_form>(form, {"text2", "has_poster", "when", "send_at", "time_zone", "repeat",
                                               "late_policy", "asks_reapproval", "confirms_warnings"});
    std::erase(out.text1, '\r');
    std::erase(out.text2, '\r');
    for (const auto& id : form.checked_boxes("channel."))
        out.channel_ids.push_back(site::validate_uuid(id, "channel_ids"));
    return out;
}

post_form to_post_form(const post_input& stored)
{
    const auto& fields = stored.fields;
    const bool is_timed = fields.send_at > base::now();
    const auto time = site::to_time_input(
        is_timed ? fields.send_at
                 : std::chrono::floor<std::chrono::hours>(base::now()) + std::chrono::hours(24),
        fields.time_zone);
    return {.revision = std::to_string(fields.revision),
        .course_id = std::to_string(fields.course_id),
        .subject_kind = std::string(base::name_of(fields.subject_kind)),
        .subject_id = fields.subject_id,
        .locale = fields.locale,
        .text1 = fields.texts.at(0),
        .text2 = fields.texts.size() > 1 ? fields.texts[1] : "",
        .ad_label = fields.ad_label,
        .has_poster = fields.has_poster ? "on" : "",
        .when = is_timed ? "at" : "now",
        .send_at = time.local,
        .time_zone = fields.time_zone,
        .repeat = time.repeat_text(),
        .late_policy = std::string(base::name_of(fields.late_policy)),
        .asks_reapproval = fields.skips_reapproval ? "" : "on",
        .facts_digest = {},
        .confirms_warnings = {},
        .channel_ids = stored.channel_ids};
}

post_input apply_form_values(post_input input, const post_form& submitted)
{
    auto& fields = input.fields;
    if (fields.revision == 0) {
        fields.course_id = site::validate_stepik_id(submitted.course_id, "course_id");
        fields.subject_kind = site::validate_choice<subject_type>(submitted.subject_kind, "subject_kind");
        fields.subject_id = submitted.subject_id;
    }
    fields.revision =
        static_cast<int>(site::validate_number(submitted.revision, "revision", 0, 1'000'000'000));
    fields.locale = site::validate_locale(submitted.locale, "locale");
    fields.texts = {submitted.text1};
    if (!base::trimmed(submitted.text2).empty())
        fields.texts.push_back(submitted.text2);
    fields.ad_label = submitted.ad_label;
    fields.has_poster = !submitted.has_poster.empty();
    if (!submitted.when.empty()) {
        fields.time_zone = submitted.time_zone;
        // The form hides these two for "now".
        fields.late_policy = submitted.is_timed()
                                 ? site::validate_choice<late_action>(submitted.late_policy, "late_policy")
                                 : late_action::send;
        fields.skips_reapproval = !submitted.is_timed() || submitted.asks_reapproval.empty();
        input.channel_ids = submitted.channel_ids;
    }
    return input;
}

std::optional<base::time_point> parse_send_at(const post_form& submitted, const post_input& stored)
{
    if (!submitted.is_timed())
        return std::nullopt;
    const auto time = site::validate_time_input(submitted.time(), "send_at");
    if (stored.send_at && time == std::chrono::floor<std::chrono::minutes>(*stored.send_at))
        return stored.send_at;
    if (time + std::chrono::minutes(1) < base::now())
        throw site::validation_error(
            "send_at", texts::msg("This time is in the past. Select a later time or publish the post now."));
    return time;
}

} // namespace coursegate::publisher
