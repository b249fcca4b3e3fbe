// The content of Today for one user: a headline, and items with their next actions. Shared by the page and GET
// /v1/today, which the bot shows.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/operations/daily_activity.hpp"

#include "coursegate/site/alert.hpp"
#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct agenda_line
{
    struct action
    {
        std::string label;
        std::string page; // a path on the site
    };
    std::string kind; // "problem", "stuck", "away", "former", "ends", or the kind of a slice's line
    std::string sentence;
    std::string facts; // may be empty
    std::vector<action> actions;
    bool is_news = false;               // it only informs, and needs no action
    std::string cause{};                // of a problem, often in the provider's words; may be empty
    std::string advice{};               // the remedy of a problem
    action contact{};                   // a name in `sentence`, and that contact's page; may be empty
    std::optional<site::alert> alert{}; // how the site shows a problem or a critical line
    std::int64_t count = 0;             // of the rows behind a slice's line
    std::string total{};                // their money, by currency; may be empty
};

struct agenda
{
    std::string headline;
    // News, problems, waiting work, students; only what the reader has the right to.
    std::vector<agenda_line> lines;
    std::vector<std::int64_t> courses; // those whose students the reader sees
    daily_activity today;              // in these courses
};

// `courses` has at least those whose students the reader sees. `days` is as for load_daily_activity(): the last of them
// is the reader's today.
agenda read_agenda(db::transaction& tx, const visitor& viewer, const site::page_translator& tr,
    const std::vector<course>& courses, const std::vector<base::time_point>& days);

// {kind, sentence, facts, cause, advice, is_news, actions: [{label, page}]}
nlohmann::json agenda_line_json(const agenda_line& line);

// GET /v1/today
async::task<http::response> today_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
