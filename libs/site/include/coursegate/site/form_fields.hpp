// A form as it was typed: a struct of texts whose members are named as the inputs are.
//
//     struct invitation_input { std::string course, email, until; };
//     BOOST_DESCRIBE_STRUCT(invitation_input, (), (course, email, until))
//
// read_fields() fills it from the form. When something is wrong, json_of() puts the same texts back into the page.
#pragma once

#include "coursegate/site/form.hpp"
#include "coursegate/site/json_of.hpp"

#include <set>
#include <string_view>

namespace coursegate::site {

// Members that are not described keep their defaults. Throws `request_error` (missing_field) naming the first input
// that the form lacks, unless it is one of `optional`: then its text is empty.
template <class T>
T read_fields(form& submitted, const std::set<std::string_view>& optional = {})
{
    T out;
    boost::mp11::mp_for_each<boost::describe::describe_members<T, boost::describe::mod_public>>([&](auto m) {
        out.*m.pointer = optional.contains(m.name) ? submitted.text_or(m.name, "") : submitted.text(m.name);
    });
    return out;
}

} // namespace coursegate::site
