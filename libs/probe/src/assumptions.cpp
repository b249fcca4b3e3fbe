#include "coursegate/probe/assumptions.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::probe {
namespace {

using texts::say;

constexpr bool required = true;
constexpr bool has_fallback = false;

constexpr assumption all_assumptions[] = {
    {"S0", required, say("The application credentials give author access to the course."),
        say("Videos will not unlock. Check the course ID, and create the application as the course "
            "author.")},
    {"S1", has_fallback, say("The course gradebook is available on Stepik."),
        say("Only students who connect Stepik will get videos. For a free course, set up sign-in with "
            "Stepik. For a paid course, check the permissions of the application owner.")},
    {"S2", has_fallback, say("Stepik shows a solved task within seconds."),
        say("Videos will unlock with a delay. Let your students know.")},
    {"S3", required, say("The gradebook lists every task and no theory steps."),
        say("Videos may unlock early or not at all. Make each task worth at least one point, then test "
            "again.")},
    {"S4", has_fallback, say("Gradebook pagination is stable, and Stepik accepts our request rate."),
        say("Some videos will unlock with a delay. Add the lesson links to Stepik so that students do "
            "not have to wait.")},
    {"S5", has_fallback, say("Student search matches only full email addresses."),
        say("Students will not be linked by email. Ask them to sign in with Stepik, or confirm each "
            "match manually.")},
    {"S6", has_fallback, say("Sign-in with Stepik provides verified email addresses and enrollments."),
        say("Students will not be matched to their accounts. Check the credentials and redirect URL of "
            "the sign-in application.")},
    {"S7", has_fallback, say("A student access token shows which tasks are solved."),
        say("Without a gradebook, passing a lesson will not unlock its video. Use a Stepik plan that "
            "includes the gradebook.")},
    {"S8", has_fallback, say("A student access token can be refreshed."),
        say("Without a gradebook, students must reconnect Stepik every day. Use a Stepik plan that "
            "includes the gradebook.")},
    {"S9", has_fallback, say("Stepik reports when a student enrolled in the course."),
        say("Without a gradebook, days may be counted from when a student first connects Stepik. Allow "
            "for this in your access rules.")},
    {"S10", has_fallback, say("The gradebook can be sorted by last visit (order=-last_viewed)."),
        say("No features depend on this. No action is needed.")},
    {"S11", required, say("The gradebook can be filtered to one student."),
        say("Videos will unlock only after a full gradebook sync. Send the report to the developers.")},
    {"S12", has_fallback, say("The course form accepts the Stepik credentials."),
        say("The form reports a problem with keys that work. Save them anyway, and send the report to the developers.")},
    {"S13", has_fallback, say("The author can list the newest solutions of a task."),
        say("In a large course, videos will unlock with a delay. Add the lesson links to Stepik s"
            "o that students do not have to wait.")},
    {"S14", has_fallback, say("The gradebook shows which tasks are waiting for a review."),
        say("Students may be asked to solve a task that they have already sent. Send the report to the developers.")},
    {"S15", has_fallback, say("Stepik reports the dates of modules and the limits on attempts."),
        say("Students may be asked to solve a task that is closed to them. Send the report to the developers.")},
    {"B1", required, say("Boomstream accepts the key in a POST request, without a redirect."),
        say("Videos will not unlock. Check the API key and the Boomstream URL in the settings.")},
    {"B2", has_fallback, say("One code works in several subscriptions."),
        say("This matters only if you use several existing subscriptions in which one code unlocks all videos. "
            "Only one of them will work.")},
    {"B3", required, say("Boomstream adds a buyer with our code, expiry date and placeholder email address."),
        say("Videos will not unlock. Ask Boomstream support whether your plan allows adding buyers "
            "through the API.")},
    {"B4", required, say("The list of buyers has the expected format."),
        say("Revoked access cannot be verified, and free lessons will not unlock. Send the report to "
            "the developers.")},
    {"B5", required, say("Subscriptions and their videos can be listed, and videos can be added."),
        say("Videos will not be suggested, and free lessons will not unlock. Check that both test "
            "videos belong to this project.")},
    {"B6", required,
        say("A repeated request does not create a duplicate buyer, and access expiry can be changed."),
        say("Buyers will be duplicated, or access will expire on the wrong date. Send the report to "
            "the developers.")},
    {"B7", required, say("Deleting a buyer stops playback and is safe to retry."),
        say("A video may still play after access is revoked. Delete these buyers manually in "
            "Boomstream.")},
    {"B8", required, say("A video plays only with a valid buyer code."),
        say("Either everyone or no one will be able to watch. Try a video yourself, and check the "
            "project protection settings in Boomstream.")},
    {"B9", required, say("Each device uses one activation, regardless of the number of views."),
        say("Students will lose access after a few views. Increase the activation limit of the "
            "subscription in Boomstream.")},
    {"B10", has_fallback, say("One email address can have several codes in a subscription."),
        say("Buyers will get placeholder email addresses instead. No action is needed.")},
    {"B11", required, say("A code unlocks only its own video."),
        say("Students and visitors may see the wrong videos. Do not offer free lessons. Send the "
            "report to the developers.")},
    {"B12", has_fallback, say("Boomstream reports the type of each subscription."),
        say("We cannot create subscriptions for you. Enter an existing one and its type in the course settings.")},
    {"B13", has_fallback, say("The device limit of a buyer can be increased."),
        say("Free lessons may not unlock, and staff will not be able to allow more devices. Increase "
            "the activation limit of the subscription in Boomstream.")},
    {"B14", required, say("The test can create and delete its own subscriptions."),
        say("The test is incomplete. In Boomstream, enter the seller contact details and delete any "
            "subscription named CG-test-….")},
    {"B15", has_fallback, say("The course form accepts the Boomstream key."),
        say("The form reports a problem with keys that work. Save them anyway, and send the report to the developers.")},
    {"B16", has_fallback, say("Adding a buyer again does not give them more devices."),
        say("Students may get more devices than the subscription allows. Send the report to the developers.")},
};

} // namespace

std::span<const assumption> assumptions()
{
    return all_assumptions;
}

std::string_view to_string(verdict outcome)
{
    return base::name_of(outcome);
}

verdict summary::verdict_of(std::string_view id) const
{
    const auto found = verdicts.find(id);
    return found == verdicts.end() ? verdict::not_tested : found->second;
}

int summary::count(verdict outcome) const
{
    return static_cast<int>(
        std::ranges::count_if(assumptions(), [&](const auto& a) { return verdict_of(a.id) == outcome; }));
}

std::vector<assumption> summary::blockers() const
{
    std::vector<assumption> out;
    for (const auto& assumed : assumptions()) {
        const bool is_about_tokens = assumed.id == "S6" || assumed.id == "S7" || assumed.id == "S8";
        if (verdict_of(assumed.id) == verdict::fails &&
            (assumed.is_required || (is_about_tokens && verdict_of("S1") == verdict::fails)))
            out.push_back(assumed);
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
                base::find_enum<verdict>(member.value().get<std::string>()).value_or(verdict::not_tested);
    return out;
}

} // namespace coursegate::probe
