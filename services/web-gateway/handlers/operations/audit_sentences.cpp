#include "handlers/operations/audit_sentences.hpp"

#include "domain/sign_in/identity_provider.hpp"
#include "handlers/catalog/rule_pages.hpp"
#include "handlers/middleware/permission_labels.hpp"
#include "handlers/operations/audit_labels.hpp"
#include "storage/accounts/teams.hpp"

#include "coursegate/base/money.hpp"
#include "coursegate/courses/states.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace coursegate::web_gateway {
namespace {

using texts::msg;
using audit_term =
    std::pair<std::string_view, std::string_view>; // the stored word, and its translatable label

// Parts of a target that people know by their number.
constexpr auto numbered_audit_targets =
    std::to_array<audit_term>({{"order", msg("order {number}")}, {"ticket", msg("ticket {number}")},
        {"task", msg("submission {number}")}, {"subscription", msg("subscription {number}")}});

constexpr auto audited_roles = std::to_array<audit_term>({{"author", msg("Author")},
    {"support", msg("Support")}, {"ops", msg("Operator")}, {"admin", msg("Administrator")}});

// The fields that are named when an update changes them.
constexpr auto audited_fields = std::to_array<audit_term>({{"title", msg("Title")}, {"name", msg("Title")},
    {"description", msg("Description")}, {"text", msg("Text")}, {"texts", msg("Text")},
    {"state", msg("Status")}, {"first_name", msg("First name")}, {"last_name", msg("Last name")},
    {"email", msg("Email")}, {"phone", msg("Phone")}, {"locale", msg("Language")},
    {"time_zone", msg("Time zone")}, {"stepik_user_id", msg("Stepik ID")},
    {"contact", msg("Contact for students")}, {"stepik_client_id", msg("Stepik keys")},
    {"stepik_client_secret", msg("Stepik keys")}, {"boomstream_api_key", msg("Boomstream API key")},
    {"default_subscription", msg("Subscription")}, {"access_until", msg("End of access")},
    {"unlock_on_review", msg("Access rules")}, {"unlock_mode", msg("Access rules")}, {"prices", msg("Price")},
    {"amount", msg("Price")}, {"percent", msg("Discount")}, {"amount_off", msg("Discount")},
    {"starts_at", msg("Date and time")}, {"ends_at", msg("Date and time")}, {"send_at", msg("Date and time")},
    {"venue", msg("Venue")}, {"capacity", msg("Capacity")}, {"ticket_types", msg("Tickets")}});

class audit_sentence_builder
{
public:
    audit_sentence_builder(const page_translator& tr, const audit_row& row, const audit_titles& titles)
        : tr_(tr), row_(row), titles_(titles),
          before_(json::parse(row.before.value_or("null"), nullptr, false)),
          after_(json::parse(row.after.value_or("null"), nullptr, false))
    {}

    std::string build()
    {
        if (row_.action == "media.change")
            add_video_changes();
        if (!parts_.empty())
            return joined(parts_, ". ");
        add_subject();
        add_lessons();
        add_access();
        add_values();
        auto out = audit_action_label(tr_, row_.action);
        if (!parts_.empty())
            out += ": " + joined(parts_, ", ");
        if (const auto fields = changed_fields(); !fields.empty())
            out += ". " + tr_.text(msg("Changed: {fields}"), {{"fields", joined(fields, ", ")}});
        return out;
    }

private:
    using json = nlohmann::json;

    static const json& member(const json& object, std::string_view key)
    {
        static const json none;
        const auto found = object.find(key);
        return found == object.end() ? none : *found;
    }

    static std::string scalar(const json& value)
    {
        return value.is_string()   ? value.get<std::string>()
               : value.is_number() ? value.dump()
                                   : std::string();
    }

    // The new value, or the old one of what was deleted.
    const json& latest(std::string_view key) const
    {
        return member(after_.contains(key) ? after_ : before_, key);
    }

    // "501" for "lesson" in "course/5/lesson/501".
    std::string target_id(std::string_view kind) const
    {
        const auto position = row_.target.find("/" + std::string(kind) + "/");
        if (position == std::string::npos)
            return {};
        const auto from = position + kind.size() + 2;
        return row_.target.substr(from, row_.target.find('/', from) - from);
    }

    std::string title(const std::string& key, const std::string& fallback) const
    {
        const auto found = titles_.find(std::to_string(row_.course_id.value_or(0)) + "/" + key);
        return found == titles_.end() ? fallback : found->second;
    }

    std::string lesson_name(const std::string& id) const { return title("lesson/" + id, id); }

    std::string video_name(const json& video) const
    {
        const auto code = scalar(member(video, "boom_media")), typed = scalar(member(video, "title"));
        return title("video/" + code, typed.empty() ? code : typed);
    }

    std::string joined(const std::vector<std::string>& all, std::string_view separator) const
    {
        constexpr std::size_t max_listed = 4;
        std::string out;
        for (std::size_t i = 0; i < std::min(all.size(), max_listed); ++i)
            out.append(i == 0 ? "" : separator).append(all[i]);
        if (all.size() > max_listed)
            out += " " + tr_.text(msg("and {n} more"), {{"n", std::to_string(all.size() - max_listed)}});
        return out;
    }

    void add(std::string part)
    {
        if (!part.empty() && std::ranges::count(parts_, part) == 0)
            parts_.push_back(std::move(part));
    }

    void add(std::string_view text, const char* placeholder, const std::string& value)
    {
        if (!value.empty())
            add(tr_.text(text, {{placeholder, value}}));
    }

    void add_video_change(const json& previous, const json& current)
    {
        const auto& video = current.is_null() ? previous : current;
        const auto text =
            current.is_null()    ? msg("Removed video “{video}” from lesson “{lesson}”")
            : previous.is_null() ? msg("Added video “{video}” to lesson “{lesson}”")
            : member(previous, "boom_media") != member(current, "boom_media")
                ? msg("Replaced video “{old}” with “{video}” in lesson “{lesson}”")
                : msg("Changed the title or subscription of video “{video}” in lesson “{lesson}”");
        parts_.push_back(tr_.text(text, {{"video", video_name(video)}, {"old", video_name(previous)},
                                            {"lesson", lesson_name(scalar(member(video, "lesson_id")))}}));
    }

    void add_video_changes()
    {
        if (after_.is_array()) {
            std::map<std::pair<json, json>, std::pair<json, json>> by_part;
            for (const auto& video : before_)
                by_part[{member(video, "lesson_id"), member(video, "part")}].first = video;
            for (const auto& video : after_)
                by_part[{member(video, "lesson_id"), member(video, "part")}].second = video;
            for (const auto& [part, change] : by_part)
                add_video_change(change.first, change.second);
            return;
        }
        constexpr auto remedies = std::to_array<audit_term>({
            {"previous_videos", msg("Removed the previous videos of lesson “{lesson}”")},
            {"lesson_id", msg("Moved the videos of lesson “{old}” to lesson “{lesson}”")},
            {"added_to_subscription", msg("Added video “{video}” of lesson “{lesson}” to the subscription")},
            {"needs_video", msg("Marked lesson “{lesson}” as needing no video")},
        });
        const auto code = scalar(latest("added_to_subscription"));
        for (const auto& [key, text] : remedies)
            if (after_.contains(key))
                add(tr_.text(text,
                    {{"lesson", lesson_name(target_id("lesson"))}, {"video", title("video/" + code, code)},
                        {"old", lesson_name(scalar(member(before_, "lesson_id")))}}));
    }

    void add_subject()
    {
        for (const auto& [kind, text] : numbered_audit_targets)
            add(text, "number", target_id(kind));
        add(msg("“{title}”"), "title", title("row/" + std::to_string(row_.id), ""));
        if (row_.action.starts_with("course.")) // the page names the course beside the sentence
            return;
        for (const auto* key : {"title", "event", "subject_title", "name", "code", "host", "file"})
            add(msg("“{title}”"), "title", scalar(latest(key)));
    }

    void add_lessons()
    {
        const auto add_lesson = [&](const std::string& id) {
            add(msg("lesson “{lesson}”"), "lesson", lesson_name(id));
        };
        const auto add_module = [&](const std::string& id) {
            add(msg("module “{module}”"), "module", title("module/" + id, id));
        };
        add_lesson(target_id("lesson"));
        add_lesson(scalar(latest("lesson_id")));
        add_module(target_id("module"));
        if (latest("lessons").is_array())
            for (const auto& id : latest("lessons"))
                add_lesson(scalar(id));
        for (const auto& [side, other] : {std::pair(&after_, &before_), std::pair(&before_, &after_)}) {
            const auto& kept = member(*other, "free_lessons");
            for (const auto& id : member(*side, "free_lessons"))
                if (std::find(kept.begin(), kept.end(), id) == kept.end())
                    add(side == &after_ ? msg("“{lesson}” is now free") : msg("“{lesson}” is no longer free"),
                        "lesson", lesson_name(scalar(id)));
            for (const auto& date : side->items()) // of "course.unlock_dates"
                if (const auto id = date.key().substr(date.key().find('/') + 1);
                    date.key().starts_with("lesson/"))
                    add_lesson(id);
                else if (date.key().starts_with("module/"))
                    add_module(id);
        }
    }

    void add_access()
    {
        if (const auto rule = courses::parse_rule_kind(scalar(member(after_, "rule")))) {
            const auto& days = member(after_, "days");
            add(rule_label(tr_, *rule, days.is_number() ? std::optional(days.get<int>()) : std::nullopt));
        }
        for (const auto& [name, label] : audited_roles)
            if (scalar(latest("role")) == name)
                add(tr_.text(label));
        std::vector<std::string> permissions;
        for (const auto& name : member(after_, "permissions"))
            permissions.push_back(scalar(name));
        if (!permissions.empty())
            add(permissions_summary(tr_, permissions_from_names(permissions)));
        for (const auto* key : {"method", "signed_in_by"})
            if (const auto provider = parse_provider(scalar(latest(key))))
                add(std::string(title_of(*provider)));
    }

    void add_values()
    {
        if (const auto currency = base::parse_currency(scalar(latest("currency")));
            currency && latest("amount").is_string())
            if (const auto amount = base::parse_money(scalar(latest("amount")), *currency))
                add(base::format_money(*amount, tr_.language()));
        for (const auto* key : {"access_until", "until"})
            if (const auto end = base::parse_iso8601(scalar(member(after_, key)));
                end.has_value() && has_changed(key))
                add(msg("ends {date}"), "date", tr_.format_last_day(*end));
        const bool is_in_label = row_.action.ends_with(".create") || row_.action.ends_with(".enable") ||
                                 row_.action.ends_with(".disable");
        for (const auto* key : {"is_enabled", "for_buyers"})
            if (member(after_, key).is_boolean() && has_changed(key) && !is_in_label)
                add(tr_.text(member(after_, key).get<bool>() ? msg("now on") : msg("now off")));
        if (row_.action == "course.change" && has_changed("state"))
            add(tr_.text(scalar(latest("state")) == base::name_of(courses::course_state::paused)
                             ? msg("the course is paused")
                             : msg("the course is resumed")));
    }

    bool has_changed(std::string_view key) const { return member(before_, key) != member(after_, key); }

    std::vector<std::string> changed_fields() const
    {
        std::vector<std::string> out;
        if (!row_.action.ends_with(".change") || !before_.is_object())
            return out;
        for (const auto& [key, label] : audited_fields)
            if (has_changed(key) && std::ranges::count(out, tr_.text(label)) == 0)
                out.push_back(tr_.text(label));
        return out;
    }

    const page_translator& tr_;
    const audit_row& row_;
    const audit_titles& titles_;
    const json before_, after_;
    std::vector<std::string> parts_;
};

} // namespace

std::string audit_sentence(const page_translator& tr, const audit_row& row, const audit_titles& titles)
{
    return audit_sentence_builder(tr, row, titles).build();
}

} // namespace coursegate::web_gateway
