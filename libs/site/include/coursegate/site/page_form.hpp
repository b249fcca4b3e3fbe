// A form of a page: what it sent, how it is carried out once, and what the page says when something is wrong.
//
//     auto work = [&]() -> async::task<void> {
//         auto f = sent_form(request);
//         const auto name = checked_line(f.text("name"), "name", 100);
//         f.finish();
//         … // one transaction
//     };
//     const auto fault = co_await fault_in(g.pages, who, work()); // for the page, shown again with 422
#pragma once

#include "coursegate/site/form.hpp"
#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/refused.hpp"
#include "coursegate/site/visitor.hpp"

#include <string>
#include <string_view>

namespace coursegate::site {

// The fields, without "csrf", which has been compared already.
form sent_form(const http::request& request, const form::limits& most = form::of_anybody);

// The visitor's act, with the required field "reason".
actor explained_actor(const visitor& who, const http::request& request, form& f);

// What the student concerned reads: the field "for_student". Nothing where it is empty: a neutral sentence.
std::optional<std::string> words_for_student(form& f);

// A form sent twice (a double click, a reload) is carried out once, by the key in its field "once". Throws
// `refused` (missing_field, invalid_value) naming it.
idempotent_call once_per_form(const visitor& who, const http::request& request, form& f);

// What was refused, in the visitor's words.
struct fault
{
    std::string sentence; // empty: nothing
    std::string field;    // where, as the refusal names it

    bool empty() const { return sentence.empty(); }
};

// Empty when `work` is done. What no other input would mend (forbidden, not_found) is thrown on: the boundary has pages for it.
async::task<fault> find_fault(const pages& p, const visitor& who, async::task<void> work);
// The sentence alone.
async::task<std::string> fault_in(const pages& p, const visitor& who, async::task<void> work);

// ---- The words for it ----

std::string fault_sentence(
    const pages& p, std::string_view language, std::string_view slug, std::string_view field);

// What stands beside a field on a page; its own name where there is nothing better.
std::string field_label(const pages& p, std::string_view language, std::string_view field);

std::string fault_sentence(const pages& p, std::string_view language, const refused& no);

// What is wrong with something that was written, in a reader's language.
std::string said_in(const pages& p, std::string_view language, const input::sentence& s);

} // namespace coursegate::site
