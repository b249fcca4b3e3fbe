// What the pages of those who sell work and do it share: /admin/work.
#pragma once

#include "handlers/context.hpp"

#include "coursegate/site/page_words.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>

namespace coursegate::fulfilment {

using page_answer = async::task<http::response>;

// `data` with the tabs, of which `path` is the one that is open, as the wide page `name`.
http::response show_staff(const context& d, const visitor& who, std::string_view name, std::string_view path,
    nlohmann::json data, const std::string& fault = {});

// staff.cpp: what waits, and who needs a hand; taking the next task
page_answer work_list_page(const context& d, http::request& request, const visitor& who);
page_answer take_next_form(const context& d, http::request& request, const visitor& who);

// task.cpp: one task, and all that somebody can do about it
page_answer task_page(const context& d, http::request& request, const visitor& who);
page_answer task_file_answer(const context& d, http::request& request, const visitor& who);
page_answer take_form(const context& d, http::request& request, const visitor& who);
page_answer result_form(const context& d, http::request& request, const visitor& who);
page_answer send_back_form(const context& d, http::request& request, const visitor& who);
page_answer cancel_task_form(const context& d, http::request& request, const visitor& who);

// package_form.cpp
page_answer packages_page(const context& d, http::request& request, const visitor& who);
page_answer new_package_page(const context& d, http::request& request, const visitor& who);
page_answer package_page(const context& d, http::request& request, const visitor& who);
page_answer save_package_form(const context& d, http::request& request, const visitor& who);

// workers.cpp: who works, how well, and how a program does
page_answer workers_page(const context& d, http::request& request, const visitor& who);

} // namespace coursegate::fulfilment
