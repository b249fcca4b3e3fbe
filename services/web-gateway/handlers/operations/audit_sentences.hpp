// A row of the audit log as a sentence. web-framework.md lists what is taken from the rows of any daemon.
#pragma once

#include "storage/operations/audit_search.hpp"
#include "storage/operations/audit_titles.hpp"

#include "coursegate/site/page_translator.hpp"

#include <string>

namespace coursegate::web_gateway {

// "Removed video “Intro” from lesson “Loops”", "Refund started: order 12, ₽500". Stored values of an unexpected shape
// are left out.
std::string audit_sentence(const site::page_translator& tr, const audit_row& row, const audit_titles& titles);

} // namespace coursegate::web_gateway
