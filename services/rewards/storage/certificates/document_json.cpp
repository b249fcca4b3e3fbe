#include "storage/certificates/document_json.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::rewards {

std::string serialize_document(const certificate_document& p)
{
    nlohmann::json out{{"code", p.code}, {"version", p.version}, {"language", p.language},
        {"school", p.school}, {"name", p.name}, {"text", p.text}, {"title", p.title},
        {"courses", nlohmann::json::array()}, {"date", base::to_iso8601(p.date)}, {"signer", p.signer},
        {"signer_role", p.signer_role}, {"time_zone", p.time_zone}};
    for (const auto& c : p.courses)
        out["courses"].push_back({{"course_id", c.course_id}, {"title", c.title}, {"lessons", c.lessons}});
    if (p.exam)
        out["exam"] = {
            {"title", p.exam->title}, {"percent", p.exam->percent}, {"pass_percent", p.exam->pass_percent}};
    if (p.signature)
        out["signature"] = *p.signature;
    return out.dump();
}

certificate_document deserialize_document(std::string_view json)
{
    const auto j = nlohmann::json::parse(json);
    certificate_document out;
    j.at("code").get_to(out.code);
    j.at("version").get_to(out.version);
    j.at("language").get_to(out.language);
    j.at("school").get_to(out.school);
    j.at("name").get_to(out.name);
    j.at("text").get_to(out.text);
    j.at("title").get_to(out.title);
    j.at("signer").get_to(out.signer);
    j.at("signer_role").get_to(out.signer_role);
    out.time_zone = j.value("time_zone", "UTC");
    out.date = base::parse_iso8601(j.at("date").get<std::string>()).value();
    for (const auto& c : j.at("courses"))
        out.courses.push_back({c.at("course_id").get<std::int64_t>(), c.at("title").get<std::string>(),
            c.at("lessons").get<int>()});
    if (const auto exam = j.find("exam"); exam != j.end())
        out.exam = passed_exam{exam->at("title").get<std::string>(), exam->at("percent").get<int>(),
            exam->at("pass_percent").get<int>()};
    if (j.contains("signature"))
        out.signature = j.at("signature").get<std::string>();
    return out;
}

} // namespace coursegate::rewards
