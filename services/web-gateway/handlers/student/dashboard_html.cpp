#include "handlers/student/dashboard_html.hpp"

#include <algorithm>
#include <optional>
#include <vector>

namespace coursegate::web_gateway {
namespace {

using value = mustache::value;

// Wraps each `T` in `Fields` only when the template reaches it.
template <class T, class Fields>
class list_of final : public mustache::list
{
public:
    explicit list_of(const std::vector<T>& all) : all_(all) {}

    bool is_empty() const override { return all_.empty(); }
    void each(const std::function<void(value)>& write) const override
    {
        for (const auto& item : all_) {
            const Fields fields(item);
            write(&fields);
        }
    }

private:
    const std::vector<T>& all_;
};

class item_fields final : public mustache::fields
{
public:
    explicit item_fields(const item_view& item) : item_(item) {}

    value find(std::string_view name) const override
    {
        if (name == "kind")
            return std::string_view(item_.kind);
        if (name == "label")
            return std::string_view(item_.label);
        if (name == "title")
            return std::string_view(item_.title);
        if (name == "when")
            return std::string_view(item_.when);
        if (name == "action")
            return std::string_view(item_.action);
        if (name == "path")
            return std::string_view(item_.path);
        if (name == "is_primary")
            return item_.is_primary;
        return {};
    }

private:
    const item_view& item_;
};

class lesson_fields final : public mustache::fields
{
public:
    explicit lesson_fields(const lesson_view& lesson) : view_(lesson)
    {
        if (lesson.video.seconds > 0)
            length_ = courses::format_video_time(lesson.video.seconds);
        if (lesson.video.position > 0)
            position_ = courses::format_video_time(lesson.video.position);
    }

    value find(std::string_view name) const override
    {
        if (name == "lesson_id")
            return view_.lesson_id;
        if (name == "title")
            return std::string_view(view_.title);
        if (name == "path")
            return std::string_view(view_.path);
        if (name == "state")
            return style_of(view_.state);
        if (name == "icon")
            return is_watched() ? std::string_view("eye") : view_.icon;
        if (name == "state_label")
            return std::string_view(view_.state_label);
        if (name == "sentence")
            return std::string_view(view_.short_sentence.empty() ? view_.sentence : view_.short_sentence);
        if (name == "action")
            return std::string_view(view_.button.empty() ? view_.action : view_.button);
        if (name == "link")
            return std::string_view(view_.link);
        if (name == "to_author")
            return view_.to_author;
        if (name == "is_open")
            return view_.state == courses::display_state::open;
        if (name == "unfolded")
            return view_.expanded;
        if (name == "has_extra_message")
            return view_.has_extra_message;
        if (name == "part")
            return std::int64_t{view_.video.part};
        if (name == "poster")
            return std::string_view(view_.video.poster);
        if (name == "length")
            return std::string_view(length_);
        if (name == "position")
            return std::string_view(position_);
        if (name == "is_watched")
            return is_watched();
        if (name == "is_done")
            return view_.is_done;
        if (name == "unlock_day")
            return std::string_view(view_.unlock_day);
        if (name == "task_count")
            return std::string_view(view_.task_count);
        if (name == "passed")
            return std::int64_t{view_.solved};
        if (name == "total")
            return std::int64_t{view_.tasks};
        return {};
    }

private:
    bool is_watched() const { return view_.state == courses::display_state::open && view_.video.is_watched; }

    const lesson_view& view_;
    std::string length_;
    std::string position_;
};

class card_fields final : public mustache::fields
{
public:
    explicit card_fields(const next_step_card& card) : view_(card), lesson_(card.lesson) {}

    value find(std::string_view name) const override
    {
        if (name == "card_label")
            return std::string_view(view_.label);
        const auto& video = view_.lesson.video;
        if (name == "part_title")
            return std::string_view(view_.lesson.title);
        if (name == "number" && view_.lesson.number > 0)
            return std::int64_t{view_.lesson.number};
        if (name == "elapsed")
            return std::int64_t{video.elapsed};
        if (name == "seconds" && video.seconds > 0)
            return std::int64_t{video.seconds};
        if (name == "minutes")
            return std::int64_t{std::max(1, (video.seconds - video.elapsed + 30) / 60)};
        return lesson_.find(name);
    }

private:
    const next_step_card& view_;
    lesson_fields lesson_;
};

class module_fields final : public mustache::fields
{
public:
    explicit module_fields(const module_view& section) : view_(section), lessons_(section.lessons) {}

    value find(std::string_view name) const override
    {
        if (name == "module_id")
            return view_.module_id;
        if (name == "title")
            return std::string_view(view_.title);
        if (name == "count")
            return std::string_view(view_.progress.count);
        if (name == "is_counted")
            return view_.progress.passable > 0;
        if (name == "unfolded")
            return view_.expanded;
        if (name == "lessons")
            return &lessons_;
        return {};
    }

private:
    const module_view& view_;
    list_of<lesson_view, lesson_fields> lessons_;
};

class course_fields final : public mustache::fields
{
public:
    explicit course_fields(const course_view& course)
        : view_(course), modules_(course.modules), recordings_(course.recordings)
    {
        if (course.card)
            card_.emplace(*course.card);
    }

    value find(std::string_view name) const override
    {
        if (name == "course_id")
            return view_.course_id;
        if (name == "course_title")
            return std::string_view(view_.title);
        if (name == "end")
            return std::string_view(view_.end);
        if (name == "progress")
            return std::string_view(view_.progress.label);
        if (name == "passed")
            return view_.progress.passed;
        if (name == "total")
            return view_.progress.passable;
        if (name == "is_counted")
            return view_.progress.passable > 0;
        if (name == "count")
            return std::string_view(view_.progress.count);
        if (name == "is_selected")
            return view_.is_selected;
        if (name == "is_finished")
            return view_.progress.is_complete();
        if (name == "cover")
            return std::string_view(view_.cover);
        if (name == "card" && card_ &&
            view_.next.type !=
                courses::next_action::kind::closed) // else `lapse` explains why the course is closed
            return &*card_;
        if (name == "lapse") // always set, or Mustache would fall back to the selected course's value
            return view_.lapse ? std::string_view(view_.lapse->sentence) : std::string_view();
        if (name == "lapse_action" && view_.lapse)
            return std::string_view(view_.lapse->action);
        if (name == "lapse_link" && view_.lapse)
            return std::string_view(view_.lapse->link);
        if (name == "certificate" && view_.certificate)
            return std::string_view(view_.certificate->sentence);
        if (name == "certificate_action" && view_.certificate)
            return std::string_view(view_.certificate->action);
        if (name == "certificate_path" && view_.certificate)
            return std::string_view(view_.certificate->path);
        if (name == "certificate_is_reached")
            return view_.certificate && view_.certificate->is_reached();
        if (name == "stepik_benefit")
            return std::string_view(view_.stepik_benefit);
        if (name == "stepik_action")
            return std::string_view(view_.stepik_action);
        if (name == "stepik_link")
            return std::string_view(view_.stepik_link);
        if (name == "last_synced_text")
            return std::string_view(view_.last_synced_text);
        if (name == "can_refresh_progress")
            return view_.can_refresh_progress;
        if (name == "check")
            return std::string_view(view_.check);
        if (name == "has_lessons")
            return !view_.modules.empty();
        if (name == "modules")
            return &modules_;
        if (name == "has_recordings")
            return !view_.recordings.empty();
        if (name == "items")
            return &recordings_;
        if (name == "lesson_is_primary")
            return view_.primary == course_action::lesson;
        if (name == "certificate_is_primary")
            return view_.primary == course_action::certificate;
        if (name == "renewal_is_primary")
            return view_.primary == course_action::renewal;
        if (name == "results_is_primary")
            return view_.primary == course_action::results;
        return {};
    }

private:
    const course_view& view_;
    list_of<module_view, module_fields> modules_;
    list_of<item_view, item_fields> recordings_;
    std::optional<card_fields> card_{};
};

class viewed_student_fields final : public mustache::fields
{
public:
    explicit viewed_student_fields(const viewed_student& student) : student_(student) {}

    value find(std::string_view name) const override
    {
        if (name == "path")
            return std::string_view(student_.path);
        if (name == "email")
            return std::string_view(student_.email);
        return {};
    }

private:
    const viewed_student& student_;
};

class page_fields final : public mustache::fields
{
public:
    explicit page_fields(const dashboard_view& all, const viewed_student* student = nullptr)
        : all_(all), courses_(all.courses), now_(all.now), later_(all.later)
    {
        for (const auto& course : all.courses)
            if (course.is_selected)
                selected_.emplace(course);
        if (student != nullptr)
            viewed_student_.emplace(*student);
    }

    value find(std::string_view name) const override
    {
        if (name == "updating")
            return std::string_view(all_.in_progress ? "true" : "false");
        if (name == "may_miss_courses")
            return all_.may_miss_courses && !viewed_student_;
        if (name == "can_find_courses")
            return all_.can_find_courses && !viewed_student_;
        if (name == "is_empty")
            return all_.courses.empty() && all_.now.empty();
        if (name == "has_now")
            return !all_.now.empty();
        if (name == "now")
            return &now_;
        if (name == "has_later")
            return !all_.later.empty();
        if (name == "later")
            return &later_;
        if (name == "selected" && selected_)
            return &*selected_;
        if (name == "requested_course_id" && all_.requested_course_id)
            return *all_.requested_course_id;
        if (name == "sentence")
            return std::string_view(all_.sentence);
        if (name == "action")
            return std::string_view(all_.action);
        if (name == "link")
            return std::string_view(all_.link);
        if (name == "seen_as" && viewed_student_)
            return &*viewed_student_;
        if (name == "courses")
            return &courses_;
        return {};
    }

private:
    const dashboard_view& all_;
    list_of<course_view, course_fields> courses_;
    list_of<item_view, item_fields> now_;
    list_of<item_view, item_fields> later_;
    std::optional<course_fields> selected_;
    std::optional<viewed_student_fields> viewed_student_;
};

} // namespace

std::string lesson_path(const viewed_student& student, std::int64_t course_id, std::int64_t lesson_id)
{
    return student.path + "/view-as/" + std::to_string(course_id) + "/" + std::to_string(lesson_id);
}

http::response render_courses(const pages& renderer, const dashboard_view& dashboard,
    const reader& page_reader, const viewed_student* student)
{
    return renderer.render_from("dashboard", page_fields(dashboard, student), page_reader);
}

std::string courses_html(
    const pages& renderer, std::string_view part, const dashboard_view& dashboard, const reader& page_reader)
{
    return renderer.render_partial_from(part, page_fields(dashboard), page_reader);
}

} // namespace coursegate::web_gateway
