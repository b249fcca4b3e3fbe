#include "coursegate/probe/assumptions.hpp"

#include "coursegate/base/words.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::probe {
namespace {

using texts::say;

constexpr bool required = true;
constexpr bool has_fallback = false;

constexpr assumption all_assumptions[] = {
    {"S0", required, say("The application's keys give an author's access to the course."),
        say("No video opens. Check the course's number, and create the "
            "application as its author.")},
    {"S1", has_fallback, say("Stepik shows the course's grade book."),
        say("Only students who connect Stepik get videos. In a free course, set up sign-in with "
            "Stepik; in a paid one, check the rights of the application's owner.")},
    {"S2", has_fallback, say("Stepik shows a solved task within seconds."),
        say("Videos open late. Tell your students to expect a wait.")},
    {"S3", required, say("The grade book lists every task, and no theory."),
        say("Videos may open early or never. Give each task at least one point, and test again.")},
    {"S4", has_fallback, say("The grade book's pages are stable, and Stepik accepts our rate of requests."),
        say("Some videos open late. Put each lesson's link into Stepik, so that students need not "
            "wait.")},
    {"S5", has_fallback, say("The search for learners matches only whole email addresses."),
        say("Students are not linked by email. Let them sign in with Stepik, or confirm each match "
            "yourself.")},
    {"S6", has_fallback, say("Sign-in with Stepik shows verified addresses and enrolments."),
        say("Students are not matched to their accounts. Check the keys and the redirect address of "
            "the sign-in application.")},
    {"S7", has_fallback, say("A student's own token shows which tasks are solved."),
        say("Without a grade book, no pass opens a video. Use a Stepik plan that includes the grade "
            "book.")},
    {"S8", has_fallback, say("A student's token can be refreshed."),
        say("Without a grade book, students must reconnect Stepik every day. Use a Stepik plan that "
            "includes the grade book.")},
    {"S9", has_fallback, say("Stepik tells when a given learner joined the course."),
        say("Without a grade book, days may be counted from a student's first connection. Allow for "
            "that in the rules.")},
    {"S10", has_fallback, say("The grade book can be sorted by the last visit (order=-last_viewed)."),
        say("Nothing depends on this, so there is nothing to do.")},
    {"S11", required, say("The grade book can be read for one student."),
        say("Videos open only after the whole grade book was read. Send the report to the developers.")},
    {"B1", required, say("Boomstream accepts the key in a POST request, without a redirect."),
        say("No video opens. Check the API key and Boomstream's address in the settings.")},
    {"B2", has_fallback, say("One code works in several subscriptions."),
        say("With several subscriptions of type group, only one plays. Use a subscription of type "
            "single.")},
    {"B3", required, say("Boomstream adds a buyer with our code, end date and made-up address."),
        say("Videos do not open. Ask Boomstream's support whether your plan allows adding buyers "
            "through the API.")},
    {"B4", required, say("The list of buyers has the expected format."),
        say("Revoked access can't be verified, and free lessons do not open. Send the report to the "
            "developers.")},
    {"B5", required, say("Subscriptions and their videos can be listed, and videos can be added."),
        say("No videos are suggested, and free lessons do not open. Check that both test videos "
            "belong to this project.")},
    {"B6", required, say("A repeated request adds no second buyer, and the end of access can be moved."),
        say("Buyers are doubled, or access ends on the wrong day. Send the report to the developers.")},
    {"B7", required, say("Deleting a buyer stops playback, and can be repeated."),
        say("A revoked video may still play. Delete such buyers at Boomstream by hand.")},
    {"B8", required, say("A video plays with a buyer's code, and only with it."),
        say("Everybody can watch, or nobody can. Try a video yourself, and check the project's "
            "protection settings at Boomstream.")},
    {"B9", required, say("A device costs one activation, however often it plays the video."),
        say("Students are locked out after some views. Raise the subscription's number of activations"
            " at Boomstream.")},
    {"B10", has_fallback, say("One email address can hold several codes in a subscription."),
        say("Buyers get made-up addresses instead. There is nothing to do.")},
    {"B11", required, say("In a subscription of type single, a code opens exactly its own video."),
        say("Students and visitors may see the wrong videos. Do not offer free lessons. Send the "
            "report to the developers.")},
    {"B12", has_fallback, say("Boomstream states the type of each subscription."),
        say("Videos open only after you choose the type on the course's Subscription tab.")},
    {"B13", has_fallback, say("A buyer's number of devices can be raised."),
        say("Free lessons may not open, and staff can't allow more devices. Raise the subscription's "
            "number of activations at Boomstream.")},
    {"B14", required, say("The test can create and delete its own subscriptions."),
        say("The test is incomplete. At Boomstream, fill in the seller's contacts, and delete any "
            "subscription named CG-test-….")},
};

constexpr base::words<verdict, 4> verdict_words{{{{verdict::not_tested, "not_tested"},
    {verdict::holds, "holds"}, {verdict::interrupted, "interrupted"}, {verdict::fails, "fails"}}}};

} // namespace

std::span<const assumption> assumptions()
{
    return all_assumptions;
}

std::string_view to_string(verdict v)
{
    return verdict_words.of(v);
}

verdict summary::of(std::string_view id) const
{
    const auto found = verdicts.find(id);
    return found == verdicts.end() ? verdict::not_tested : found->second;
}

int summary::count(verdict v) const
{
    return static_cast<int>(
        std::ranges::count_if(assumptions(), [&](const auto& a) { return of(a.id) == v; }));
}

std::vector<assumption> summary::blockers() const
{
    std::vector<assumption> out;
    for (const auto& a : assumptions()) {
        const bool is_about_tokens = a.id == "S6" || a.id == "S7" || a.id == "S8";
        if (of(a.id) == verdict::fails && (a.is_required || (is_about_tokens && of("S1") == verdict::fails)))
            out.push_back(a);
    }
    return out;
}

std::string summary::to_json() const
{
    auto out = nlohmann::json::object();
    for (const auto& [id, v] : verdicts)
        out[id] = to_string(v);
    return out.dump();
}

summary summary::from_json(std::string_view text)
{
    const auto stored = nlohmann::json::parse(text, nullptr, false);
    summary out;
    for (const auto& member : stored.items())
        if (member.value().is_string())
            out.verdicts[member.key()] =
                verdict_words.find(member.value().get<std::string>()).value_or(verdict::not_tested);
    return out;
}

} // namespace coursegate::probe
