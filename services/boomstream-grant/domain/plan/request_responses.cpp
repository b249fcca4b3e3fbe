#include "domain/plan/request_responses.hpp"

#include "coursegate/texts/catalogue.hpp"

namespace coursegate::boomstream_grant {
namespace {

request_response respond_to_grant(
    const course_settings& course, const lesson_decision& lesson, const grant_map& grants)
{
    const auto& verdict = lesson.verdict;
    if (verdict.action == access_action::keep || verdict.reason == reason::course_closed)
        return {request_state::pending, "Saved; it takes effect later. " + lesson.published.detail};
    bool is_open = !videos_to_deliver(course, lesson).empty();
    for (const auto& row : grants_of(grants, lesson.key)) {
        if (row.state == grant_state::revoked) // in a subscription that the lesson has left
            continue;
        if (row.state == grant_state::failed && !row.next_attempt_at)
            return {request_state::refused,
                "Boomstream rejected the request: " + row.provider_reason.value_or("")};
        is_open = is_open && row.is_confirmed() && row.playable_scopes == row.scopes;
    }
    if (is_open)
        return {request_state::done, "Open."};
    return {request_state::pending, "Waiting for Boomstream."};
}

request_response respond_to_lock(
    const lesson_key& lesson, const grant_map& grants, const buyer_changes& buyers)
{
    for (const auto& row : grants_of(grants, lesson)) {
        if (row.state == grant_state::requested)
            return {request_state::pending, "Waiting for a Boomstream request in progress."};
        if (buyers.awaits_deletion(row))
            return {request_state::pending, "Revoked in Coursegate; updating Boomstream."};
    }
    return {request_state::done, "Closed."};
}

request_response respond_to_undone(const lesson_key& lesson, const grant_map& grants)
{
    const bool is_changing = std::ranges::any_of(grants_of(grants, lesson), [](const grant& row) {
        return row.closing || row.state == grant_state::pending || row.state == grant_state::requested;
    });
    return {is_changing ? request_state::pending : request_state::refused,
        std::string(texts::msg("The request was undone."))};
}

request_response respond_to_request(const plan_facts& facts, const courses::manual_request& request,
    const lesson_key& key, const lesson_decision* lesson, const grant_map& grants,
    const buyer_changes& buyers)
{
    if (request.is_undone)
        return respond_to_undone(key, grants);
    if (request.kind == courses::manual_request_kind::reset)
        return {request_state::done, "The lesson follows the access rules."};
    if (!lesson || !lesson->held.decision || lesson->held.decision->request_id != request.request_id)
        return {request_state::refused,
            std::string(texts::msg("Superseded by a later request for the same lesson."))};
    if (request.kind == courses::manual_request_kind::revoke)
        return respond_to_lock(key, grants, buyers);
    if (!facts.student.account.has_code)
        return {request_state::refused, std::string(texts::msg("The student was not found."))};
    return respond_to_grant(*facts.courses.at(key.course_id), *lesson, grants);
}

} // namespace

std::vector<request_response> respond_to_requests(const plan_facts& facts, const lesson_decisions& lessons,
    const grant_map& grants_after, const buyer_changes& buyers)
{
    std::vector<request_response> responses;
    for (const auto& [request_id, course_id] : facts.student.requests) {
        if (!facts.find_course(course_id)) {
            responses.push_back(
                {request_state::refused, "This course is not connected to this site.", request_id});
            continue;
        }
        const auto& recorded = facts.student.progress_in(course_id).history.requests;
        const auto request = std::ranges::find(recorded, request_id, &courses::manual_request::request_id);
        if (request == recorded.end()) // a merge has moved it to another account, whose plan responds
            continue;
        const lesson_key key{course_id, request->lesson_id};
        responses.push_back(
            respond_to_request(facts, *request, key, find_decision(lessons, key), grants_after, buyers));
        responses.back().request_id = request_id;
    }
    return responses;
}

} // namespace coursegate::boomstream_grant
