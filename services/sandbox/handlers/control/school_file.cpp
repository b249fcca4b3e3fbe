#include "handlers/control/school_file.hpp"

#include "handlers/control/request_helpers.hpp"

#include <algorithm>
#include <fstream>
#include <sstream>

namespace coursegate::sandbox {

namespace {

std::string read_whole_file(const std::string& path)
{
    const std::ifstream file(path, std::ios::binary);
    if (!file)
        throw std::runtime_error("cannot read " + path);
    std::ostringstream content;
    content << file.rdbuf();
    return content.str();
}

} // namespace

school read_school(const std::string& path)
{
    fields document(read_whole_file(path));
    school out;
    out.language = document.required_text("language");
    out.first_names = document.texts("first_names");
    out.last_names = document.texts("last_names");
    for (auto& item : document.objects("people")) {
        auto& person = out.people.emplace_back();
        person.id = item.required_integer("user", 1, any_id);
        person.first_name = item.required_text("first_name");
        person.last_name = item.required_text("last_name");
        person.email = item.required_text("email");
    }
    for (auto& item : document.objects("courses")) {
        auto parsed = course::parse(item.required_text("outline"));
        if (std::ranges::count(out.people, parsed.owner, &person::id) == 0)
            throw bad_field("people", "the owner of a course is not among the people");
        parsed.is_free = item.flag("free").value_or(false);
        out.courses.push_back({std::move(parsed), item.required_text("boomstream_api_key"),
            item.flag("has_subscriptions").value_or(true)});
    }
    for (auto& item : document.objects("images"))
        out.images[item.required_integer("id", 1, any_id)] = read_whole_file(item.required_text("path"));
    for (auto& item : document.objects("videos")) {
        const auto file = std::ranges::find(sample_videos, item.required_text("name"), &sample_video::name);
        if (file == sample_videos.end())
            throw bad_field("videos", "no sample video has this name");
        out.videos[item.required_integer("id", 1, any_id)] = *file;
    }
    document.reject_unknown();
    return out;
}

} // namespace coursegate::sandbox
