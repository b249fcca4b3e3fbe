// Refills a rejected form with the submitted values, whichever handler rendered the page.
#pragma once

#include "coursegate/http/server.hpp"

#include <map>
#include <string>
#include <string_view>

namespace coursegate::site {

// A daemon names the field at fault in this header of its response to web-gateway.
inline constexpr const char* refused_field_header = "Coursegate-Refused-Field";

struct submitted_fields
{
    std::string path; // the form's action, without its query
    std::map<std::string, std::string> texts;
    bool has_file = false;
};

// The text fields of a form with or without files. Empty `texts` if the body is no readable form.
submitted_fields read_submitted_fields(const http::request& request);

// Returns `html`, a page of our own templates, with these changes to the form that was sent:
//
// - Its fields hold the sent values. Passwords, one-time codes and files stay empty.
// - The <details> around it are open, and those around other forms are closed.
// - The page's error (class="error" role="alert") appears before `field`, which gets the focus. If the form has
//   no such field, the error appears at the form's top. A form with aria-invalid has placed its error itself.
// - The page stops updating itself (data-from), which would undo all this.
//
// The form is found by its action and its hidden fields. Without such a form the page is unchanged.
std::string refill_form(std::string_view html, const submitted_fields& submitted, std::string_view field);

} // namespace coursegate::site
