// What the staff's pages below /admin/homework share.
#pragma once

#include "handlers/context.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>

namespace coursegate::fulfilment {

using page_response = async::task<http::response>;

// Renders the wide page `name` from `data`, with the tabs; `path` is the selected tab.
http::response render_staff_page(const context& ctx, const visitor& viewer, std::string_view name,
    std::string_view path, nlohmann::json data, const std::string& error = {});

// staff.cpp: the tasks that wait or need attention; taking the next task
page_response task_list_page(const context& ctx, http::request& request, const visitor& viewer);
page_response handle_claim_next_task(const context& ctx, http::request& request, const visitor& viewer);

// staff_task_details.cpp: one task and its actions
page_response task_page(const context& ctx, http::request& request, const visitor& viewer);
page_response download_task_file(const context& ctx, http::request& request, const visitor& viewer);
page_response handle_claim_task(const context& ctx, http::request& request, const visitor& viewer);
page_response handle_task_result(const context& ctx, http::request& request, const visitor& viewer);
page_response handle_requeue_task(const context& ctx, http::request& request, const visitor& viewer);
page_response handle_cancel_task(const context& ctx, http::request& request, const visitor& viewer);

// package_form.cpp
page_response packages_page(const context& ctx, http::request& request, const visitor& viewer);
page_response new_package_page(const context& ctx, http::request& request, const visitor& viewer);
page_response edit_package_page(const context& ctx, http::request& request, const visitor& viewer);
page_response save_package_form(const context& ctx, http::request& request, const visitor& viewer);

// worker_statistics.cpp: the workers' statistics, and how to connect a program as a worker
page_response worker_statistics_page(const context& ctx, http::request& request, const visitor& viewer);

} // namespace coursegate::fulfilment
