// Parsing authors' video tables, and matching videos to lessons by title.
#include "domain/catalog/media_table.hpp"
#include "domain/catalog/video_selection.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;

namespace {

std::vector<lesson> make_lessons(const std::vector<std::string>& titles)
{
    std::vector<lesson> out;
    for (const auto& title : titles) {
        auto& l = out.emplace_back();
        l.id = 500 + static_cast<std::int64_t>(out.size());
        l.title = title;
    }
    return out;
}

media_catalog course_with_titles(const std::vector<std::string>& titles)
{
    media_catalog out;
    out.structure = make_lessons(titles);
    return out;
}

const media_catalog& sample_catalog()
{
    static const auto all = course_with_titles({"1.1 Переменные; начало", "1.2 Счётчики — «ещё раз»",
        "Loops, again", "2.1 Practice", "3.1 Practice", "C++", "C#", "5 errors"});
    return all;
}

// "501.1 AAAAAAAA", or what is wrong.
std::vector<std::string> parse_rows(const std::string& text)
{
    std::vector<std::string> out;
    const auto table = read_media_table(text, sample_catalog());
    for (std::size_t i = 0; i < table.rows.size(); ++i) {
        const auto& m = table.rows[i];
        out.push_back(table.errors[i].empty()
                          ? std::to_string(m.lesson_id) + "." + std::to_string(m.part) + " " + m.boom_media
                          : std::to_string(table.lines[i]) + ": " + table.errors[i].in_english());
    }
    return out;
}

using rows = std::vector<std::string>;

} // namespace

TEST_CASE("lessons are matched by the names that authors use")
{
    const std::vector<std::pair<std::string, rows>> known{
        {"Переменные; начало,HOP3CJoH", {"501.1 HOP3CJoH"}},
        {"ПЕРЕМЕННЫЕ  начало\tHOP3CJoH", {"501.1 HOP3CJoH"}},
        {"1.2. Счетчики - \"еще раз\"\tHOP3CJoH", {"502.1 HOP3CJoH"}},
        {"Урок 7: счётчики, ещё раз;HOP3CJoH", {"502.1 HOP3CJoH"}},
        {"Loops, again,HOP3CJoH", {"503.1 HOP3CJoH"}}, // no quotes around the title's own comma
        {"\"Loops, again\",HOP3CJoH", {"503.1 HOP3CJoH"}},
        {"3.1 Practice;HOP3CJoH", {"505.1 HOP3CJoH"}},
        {"C#;HOP3CJoH\nC++;HOP3CJoI", {"507.1 HOP3CJoH", "506.1 HOP3CJoI"}},
        {"1;Practice 2.1;HOP3CJoH", {"1: This lesson was not found in the course on Stepik."}},
        {"Practice;HOP3CJoH", {"1: Several lessons match “Practice”. Enter one of these lesson IDs instead: "
                               "504, 505."}},
        {"3 errors;HOP3CJoH", {"1: The course has no lesson called “3 errors”."}},
        {"errors;HOP3CJoH", {"508.1 HOP3CJoH"}},
        {"508;HOP3CJoH", {"508.1 HOP3CJoH"}},
        {"999;HOP3CJoH", {"1: This lesson was not found in the course on Stepik."}},
        {"https://stepik.org/lesson/some-title-503/step/1?unit=5;https://play.boomstream.com/HOP3CJoH",
            {"503.1 HOP3CJoH"}},
        {"C# - https://play.boomstream.com/HOP3CJoH\nC++ – https://play.boomstream.com/HOP3CJoI",
            {"507.1 HOP3CJoH", "506.1 HOP3CJoI"}},
        {";HOP3CJoH\nC#;HOP3CJoI", {"1: This row has a video but no lesson.", "507.1 HOP3CJoI"}},
    };
    for (const auto& [text, expected] : known) {
        INFO(text);
        CHECK(parse_rows(text) == expected);
    }
}

TEST_CASE("columns are known by their headings or by what is in them")
{
    const std::vector<std::pair<std::string, rows>> known{
        {"501\t1\tAAAAAAAA\tSUBSCR01\tOne, two\n502\t\tBBBBBBBB", {"501.1 AAAAAAAA", "502.1 BBBBBBBB"}},
        {"Код видео;Урок\nAAAAAAAA;C#", {"507.1 AAAAAAAA"}},
        {"№;Название;Видео\n1;C#;AAAAAAAA", {"507.1 AAAAAAAA"}},
        {"1;C#;AAAAAAAA\n2;C++;BBBBBBBB", {"507.1 AAAAAAAA", "506.1 BBBBBBBB"}},
        {"AAAAAAAA;12:03;C#\nBBBBBBBB;1:30;C++", {"507.1 AAAAAAAA", "506.1 BBBBBBBB"}},
        {"lesson_id,part,boom_media\n501,2,AAAAAAAA", {"501.2 AAAAAAAA"}},
        {"Урок\tVIDEO001\nC#\tVIDEO002", {"1: The course has no lesson called “Урок”.", "507.1 VIDEO002"}},
        // A part that is left out is the next one; a lesson without a video is passed over.
        {"C#;AAAAAAAA\nC#;BBBBBBBB\nC++;\nModule 2", {"507.1 AAAAAAAA", "507.2 BBBBBBBB"}},
        {"501,100,AAAAAAAA", {"1: The part number must be from 1 to 99."}},
        // Several videos in a row are parts; a URL and its code are one video.
        {"Урок;Видео 1;Видео 2\nC#;AAAAAAA1;AAAAAAA2\nC++;AAAAAAA3;",
            {"507.1 AAAAAAA1", "507.2 AAAAAAA2", "506.1 AAAAAAA3"}},
        {"Урок;Часть 1;Часть 2\nC#;AAAAAAA1;AAAAAAA2", {"507.1 AAAAAAA1", "507.2 AAAAAAA2"}},
        {"Урок;Ссылка;Код\nC#;https://play.boomstream.com/AAAAAAA1;AAAAAAA1", {"507.1 AAAAAAA1"}},
        // A title above the heading, and a module below it.
        {"Python 2025/26: видео\nУрок;Видео;Длительность\nМодуль 1\nC#;AAAAAAA1;5:54", {"507.1 AAAAAAA1"}},
        {"Lesson;Video;Duration\nC#;AAAAAAA1;5:54", {"507.1 AAAAAAA1"}},
    };
    for (const auto& [text, expected] : known) {
        INFO(text);
        CHECK(parse_rows(text) == expected);
    }
    const auto table = read_media_table("501\t1\tAAAAAAAA\tS-1\tOne, two; three\n502\t1", sample_catalog());
    CHECK(table.rows.at(0).title == "One, two; three");
    CHECK(table.rows[0].subscription_code == "S-1");
    CHECK(read_media_table(write_media_table(table.rows), sample_catalog()).rows == table.rows);
    const auto unnamed = read_media_table("lesson\tpart\tcode\n501\t1\tAAAAAAAA\tS-1\tOne", sample_catalog());
    CHECK(unnamed.rows.at(0).subscription_code == "S-1");
    CHECK(unnamed.rows[0].title == "One");
}

TEST_CASE("a missing column changes nothing, and an unrecognized one is reported")
{
    auto media = sample_catalog();
    for (const std::int64_t id : {506, 507}) {
        auto& part = media.existing.emplace_back();
        part.lesson_id = id;
        part.boom_media = "VIDEO" + std::to_string(id);
        part.subscription_code = "S" + std::to_string(id);
        part.title = "Old";
    }
    CHECK(read_media_table("Урок;Видео\nC++;VIDEO506\nC#;VIDEO507", media).rows == media.existing);
    CHECK(read_media_table("C++;VIDEO506\nC#;VIDEO507", media).rows == media.existing);
    CHECK(read_media_table("C++;NEWVIDE0", media).rows.at(0).subscription_code == "S506");
    // It is the video's.
    CHECK(read_media_table("C++;VIDEO507", media).rows.at(0).subscription_code == "S507");
    const auto table = read_media_table("Урок;Видео;Подписка;Длительность\nC++;VIDEO506;;5:54", media);
    CHECK_FALSE(table.rows.at(0).subscription_code);
    CHECK(table.rows[0].title == "Old");
    CHECK(table.unused == std::vector<std::string>{"Длительность"});
}

TEST_CASE("a table without a video is rejected, whatever else is in it")
{
    for (const std::string text : {"", "\n\n", "C#\nC++\n", "Lesson;Video\nC#;\n", "C#; tasks\nC++; more"}) {
        INFO(text);
        CHECK_THROWS_AS(read_media_table(text, sample_catalog()), input::table_error);
    }
    std::string all;
    for (int i = 0; i < 5002; ++i)
        all += "501,1,AAAAAAAA\n";
    CHECK_THROWS_AS(read_media_table(all, sample_catalog()), input::table_error);
}

TEST_CASE("an uploaded table keeps its lines when it is shown as text")
{
    const auto t = input::read_table("\n\nC#;AAAAAAAA\n\n\"two\nlines\";BBBBBBBB\n", 10);
    CHECK(table_to_text(t) == "\n\nC#\tAAAAAAAA\n\ntwo lines\tBBBBBBBB\n");
}

TEST_CASE("videos are proposed to lessons by title, and a choice changes nothing else")
{
    media_catalog media;
    media.structure = make_lessons({"1.1 Hello", "1.2 Loops", "2.1 Practice", "3.1 Practice", "Tasks"});
    media.default_subscription = "GROUP";
    media.existing.resize(2);
    media.existing[0].lesson_id = media.existing[1].lesson_id = 505;
    media.existing[0].boom_media = "TASKS001";
    media.existing[0].title = "First half";
    media.existing[1].boom_media = "TASKS002";
    media.existing[1].part = 2;

    const auto videos = list_available_videos(
        {{"GROUP", {{"HELLO001", "hello.mp4", "GROUP"}, {"LOOPS001", "Loops", "GROUP"}}},
            {"ALL", {{"PRACT001", "Practice", "ALL"}, {"OTHER001", "Tasks", "ALL"},
                        {"HELLO001", "hello", "ALL"}}},
            {"ONE", {{"PRACT001", "Practice", "ONE"}}}},
        media.default_subscription);
    REQUIRE(videos.size() == 4); // each once
    const auto opened_by = [&](const std::string& code) {
        for (const auto& v : videos)
            if (v.code == code)
                return v.subscription;
        return std::string();
    };
    CHECK(opened_by("HELLO001") == "GROUP");
    CHECK(opened_by("PRACT001") == "ONE"); // and not by one that opens others, too

    const auto proposed = match_videos_by_title(media, videos);
    CHECK(proposed == std::map<std::int64_t, std::string>{{501, "HELLO001"}, {502, "LOOPS001"}});

    std::map<std::int64_t, std::optional<available_video>> choices;
    choices.emplace(501, available_video{"HELLO001", "", "GROUP"});
    choices.emplace(503, available_video{"PRACT001", "", "ONE"});
    choices.emplace(504, std::nullopt);
    choices.emplace(505, available_video{"TASKS001", "", "GROUP"}); // as it was
    const auto map = apply_video_choices(media, choices);
    REQUIRE(map.size() == 4);
    CHECK_FALSE(map[0].subscription_code);
    CHECK(map[1].subscription_code == "ONE");
    CHECK(map[2] == media.existing[0]);
    CHECK(map[3] == media.existing[1]);
    choices[505].reset();
    CHECK(apply_video_choices(media, choices).back() == media.existing[1]);
    CHECK(apply_video_choices(media, choices).size() == 3);
}
