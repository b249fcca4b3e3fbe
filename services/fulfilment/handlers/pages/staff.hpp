// What the staff's pages below /admin/work share.
#pragma once

#include "handlers/context.hpp"

#include "coursegate/site/page_words.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>

namespace coursegate::fulfilment {

using page_answer = async::task<http::response>;

// Renders the wide page `name` from `data`, with the tabs; `path` is the selected tab.
http::response show_staff(const context& d, const visitor& who, std::string_view name, std::string_view path,
    nlohmann::json data, const std::string& fault = {});

// staff.cpp: the tasks that wait or need attention; taking the next task
page_answer work_list_page(const context& d, http::request& request, const visitor& who);
page_answer take_next_form(const context& d, http::request& request, const visitor& who);

// task.cpp: one task and its actions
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

// workers.cpp: the workers' statistics, and how to connect a program as a worker
page_answer workers_page(const context& d, http::request& request, const visitor& who);

} // namespace coursegate::fulfilment
