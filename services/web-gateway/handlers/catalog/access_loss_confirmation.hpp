// The confirmation page of a form that takes videos from students, or gives them one permanently. Confirming submits
// the same form again, with the number of students that was shown. If more are affected by then, the handler asks
// again.
#pragma once

#include "domain/course.hpp"
#include "handlers/middleware/page_auth.hpp"

#include "coursegate/site/form.hpp"

namespace coursegate::web_gateway {

// All texts are translated.
struct access_loss_question
{
    int students = 0;
    std::string heading;
    std::string sentence; // names `students`
    std::string button;
    std::string back_path;
};

bool has_confirmed_loss(const site::form& sent);

// The number that the sender has confirmed; 0 if nothing was asked yet. Throws `request_error`.
int read_confirmed_loss(site::form& sent);

// The page repeats all fields of `sent`, so none may be a secret.
http::response confirm_access_loss(gateway& app, const http::request& request, const visitor& viewer,
    const course& course, const site::form& sent, const access_loss_question& question);

} // namespace coursegate::web_gateway
