#include "coursegate/probe/assumptions.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::probe {
namespace {

using texts::msg;

constexpr bool required = true;
constexpr bool has_fallback = false;

constexpr assumption all_assumptions[] = {
    {"S0", required, msg("The application credentials give author access to the course."),
        msg("Videos will not unlock. Check the course ID, and create the application as the course "
            "author.")},
    {"S1", has_fallback, msg("The course gradebook is available on Stepik."),
        msg("Only students who connect Stepik will get videos. For a free course, set up sign-in with "
            "Stepik. For a paid course, check the permissions of the application owner.")},
    {"S2", has_fallback, msg("Stepik shows a solved task within seconds."),
        msg("Videos will unlock with a delay. Let your students know.")},
    {"S3", required, msg("The gradebook lists every task and no theory steps."),
        msg("Videos may unlock early or not at all. Make each task worth at least one point, then test "
            "again.")},
    {"S4", has_fallback, msg("Gradebook pagination is stable, and Stepik accepts our request rate."),
        msg("Some videos will unlock with a delay. Add the lesson links to Stepik so that students do "
            "not have to wait.")},
    {"S5", has_fallback, msg("Student search matches only full email addresses."),
        msg("Students will not be linked by email. Ask them to sign in with Stepik, or confirm each "
            "match manually.")},
    {"S6", has_fallback, msg("Sign-in with Stepik provides verified email addresses and enrollments."),
        msg("Students will not be matched to their accounts. Check the credentials and redirect URL of "
            "the sign-in application.")},
    {"S7", has_fallback, msg("A student access token shows which tasks are solved."),
        msg("Without a gradebook, passing a lesson will not unlock its video. Use a Stepik plan that "
            "includes the gradebook.")},
    {"S8", has_fallback, msg("A student access token can be refreshed."),
        msg("Without a gradebook, students must reconnect Stepik every day. Use a Stepik plan that "
            "includes the gradebook.")},
    {"S9", has_fallback, msg("Stepik reports when a student enrolled in the course."),
        msg("Without a gradebook, days may be counted from when a student first connects Stepik. Allow "
            "for this in your access rules.")},
    {"S10", has_fallback, msg("The gradebook can be sorted by last visit (order=-last_viewed)."),
        msg("No features depend on this. No action is needed.")},
    {"S11", required, msg("The gradebook can be filtered to one student."),
        msg("Videos will unlock only after a full gradebook sync. Send the report to the developers.")},
    {"S12", has_fallback, msg("The course form accepts the Stepik credentials."),
        msg("The form reports a problem with keys that work. Save them anyway, and send the report to the developers.")},
    {"S13", has_fallback, msg("The author can list the newest solutions of a task."),
        msg("In a large course, videos will unlock with a delay. Add the lesson links to Stepik s"
            "o that students do not have to wait.")},
    {"S14", has_fallback, msg("The gradebook shows which tasks are waiting for a review."),
        msg("Students may be asked to solve a task that they have already sent. Send the report to the developers.")},
    {"S15", has_fallback, msg("Stepik reports the dates of modules and the limits on attempts."),
        msg("Students may be asked to solve a task that is closed to them. Send the report to the developers.")},
    {"B1", required, msg("Boomstream accepts the key in a POST request, without a redirect."),
        msg("Videos will not unlock. Check the API key and the Boomstream URL in the settings.")},
    {"B2", has_fallback, msg("One code works in several subscriptions."),
        msg("This matters only if you use several existing subscriptions in which one code unlocks all videos. "
            "Only one of them will work.")},
    {"B3", required, msg("Boomstream adds a buyer with our code, expiry date and placeholder email address."),
        msg("Videos will not unlock. Ask Boomstream support whether your plan allows adding buyers "
            "through the API.")},
    {"B4", required, msg("The list of buyers has the expected format."),
        msg("Revoked access cannot be verified, and free lessons will not unlock. Send the report to "
            "the developers.")},
    {"B5", required, msg("Subscriptions and their videos can be listed, and videos can be added."),
        msg("Videos will not be suggested, and free lessons will not unlock. Check that both test "
            "videos belong to this project.")},
    {"B6", required,
        msg("A repeated request does not create a duplicate buyer, and access expiry can be changed."),
        msg("Buyers will be duplicated, or access will expire on the wrong date. Send the report to "
            "the developers.")},
    {"B7", required, msg("Deleting a buyer stops playback and is safe to retry."),
        msg("A video may still play after access is revoked. Delete these buyers manually in "
            "Boomstream.")},
    {"B8", required, msg("A video plays only with a valid buyer code."),
        msg("Either everyone or no one will be able to watch. Try a video yourself, and check the "
            "project protection settings in Boomstream.")},
    {"B9", required, msg("Each device uses one activation, regardless of the number of views."),
        msg("Students will lose access after a few views. Increase the activation limit of the "
            "subscription in Boomstream.")},
    {"B10", has_fallback, msg("One email address can have several codes in a subscription."),
        msg("Buyers will get placeholder email addresses instead. No action is needed.")},
    {"B11", required, msg("A code unlocks only its own video."),
        msg("Students and visitors may see the wrong videos. Do not offer free lessons. Send the "
            "report to the developers.")},
    {"B12", has_fallback, msg("Boomstream reports the type of each subscription."),
        msg("We cannot create subscriptions for you. Enter an existing one and its type in the course settings.")},
    {"B13", has_fallback, msg("The device limit of a buyer can be increased."),
        msg("Free lessons may not unlock, and staff will not be able to allow more devices. Increase "
            "the activation limit of the subscription in Boomstream.")},
    {"B14", required, msg("The test can create and delete its own subscriptions."),
        msg("The test is incomplete. In Boomstream, enter the seller contact details and delete any "
            "subscription named CG-test-….")},
    {"B15", has_fallback, msg("The course form accepts the Boomstream key."),
        msg("The form reports a problem with keys that work. Save them anyway, and send the report to the developers.")},
    {"B16", has_fallback, msg("Adding a buyer again does not give them more devices."),
        msg("Students may get more devices than the subscription allows. Send the report to the developers.")},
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
