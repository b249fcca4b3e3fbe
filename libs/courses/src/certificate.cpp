#include "coursegate/courses/certificate.hpp"

#include <string_view>

namespace coursegate::courses {

std::optional<told_certificate> tell_certificate(
    const texts::voice& say_it, const std::optional<course_certificate>& c)
{
    using texts::say;
    if (!c)
        return std::nullopt;
    const auto told = [&](std::string_view sentence, std::string_view action) {
        return told_certificate{c->state, say_it.text(sentence), say_it.text(action), c->path};
    };
    if (c->state == "issued")
        return told(say("Your certificate is ready."), say("Open the certificate"));
    if (c->state == "withdrawn")
        return told(say("Your certificate has been withdrawn."), say("See why"));
    if (c->missing == "exam")
        return told(say("Pass the exam to get your certificate."), say("Go to the exam"));
    if (c->missing == "purchase")
        return told(
            say("You have earned a certificate, which is sold separately."), say("Get the certificate"));
    if (c->missing == "name")
        return told(say("Tell us which name your certificate should have."), say("Get the certificate"));
    return told(say("This course leads to a certificate."), say("What it requires"));
}

} // namespace coursegate::courses
