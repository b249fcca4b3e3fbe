#include "handlers/drafts/draft_generator.hpp"

#include "clients/drafts/prompt_builder.hpp"
#include "storage/facts/post_facts.hpp"
#include "storage/posters/backgrounds.hpp"

#include "coursegate/images/image_reencoding.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <algorithm>
#include <memory>

namespace coursegate::publisher {
namespace {

constexpr int max_model_workers = 12;
constexpr int max_calls_per_draft = 4;
constexpr std::chrono::minutes max_retry_delay{5};
// Failed calls are charged too, so that the budget also limits their number.
constexpr std::int64_t min_tokens_per_call = 100;

std::optional<draft_input> load_draft_input(db::transaction& tx, const claimed_draft& draft)
{
    const auto post = draft.post_id ? find_post(tx, *draft.post_id) : std::nullopt;
    const auto facts =
        post ? load_post_facts(tx, post->subject_kind, post->subject_id, post->course_id) : std::nullopt;
    if (!facts || facts->is_cancelled || post->state == post_state::cancelled)
        return std::nullopt;
    return draft_input{*facts, post->locale, load_subject_description(tx, *post), draft.prompt};
}

// If the text fails validation, the model gets the errors and one more try.
void validate_generated_text(
    const claimed_draft& draft, const model_response& api_response, const post_facts& facts, call_result& out)
{
    const auto parsed =
        parse_model_text(api_response.content, api_response.outcome == model_response::truncated, facts);
    if (parsed.error.empty())
        out.text = parsed.text;
    else if (draft.validation_feedback)
        out.failure = draft_failure::rules;
    else {
        out.validation_feedback = parsed.error;
        out.rejected_answer = api_response.content.empty() ? "{}" : api_response.content;
        std::erase(*out.rejected_answer, '\0');
    }
}

// Decodes images, so it must not run on the event loop.
call_result process_model_response(
    const claimed_draft& draft, const model_response& api_response, const post_facts& facts)
{
    const bool is_answered =
        api_response.outcome == model_response::complete || api_response.outcome == model_response::truncated;
    const bool is_charged = is_answered || api_response.outcome == model_response::lost;
    call_result out{std::max(
        api_response.tokens.value_or(is_charged ? reserved_tokens_per_call : 0), min_tokens_per_call)};
    if (is_answered && draft.kind == draft_kind::text) {
        validate_generated_text(draft, api_response, facts, out);
    }
    else if (is_answered) {
        // An image costs at least the reservation, so that the budget also limits the number of stored images.
        out.tokens = std::max(out.tokens, reserved_tokens_per_call);
        if (const auto jpeg = images::reencode_as_jpeg(api_response.content, image_limits))
            out.image = *jpeg;
        else
            out.failure = draft_failure::unavailable;
    }
    else if (api_response.outcome == model_response::busy || api_response.outcome == model_response::lost) {
        out.pause = std::max(api_response.retry_after, std::chrono::milliseconds(1000 << draft.calls));
        if (draft.calls >= max_calls_per_draft || out.pause > max_retry_delay)
            out.failure = draft_failure::unavailable;
    }
    else {
        out.failure = api_response.outcome == model_response::refusal    ? draft_failure::refusal
                      : api_response.outcome == model_response::no_quota ? draft_failure::quota
                      : api_response.outcome == model_response::bad_key  ? draft_failure::key
                                                                         : draft_failure::unavailable;
    }
    return out;
}

http::client_settings model_client_settings()
{
    http::client_settings out;
    out.responses_open_circuit = false; // each draft backs off by itself
    return out;
}

} // namespace

draft_generator::draft_generator(runtime::slice_daemon& daemon, const context& dependencies)
    : ctx(dependencies), background_(daemon.background()), web_(daemon.executor(), model_client_settings())
{}

void draft_generator::wake()
{
    background_.spawn("drafts", [this] { return run_worker(); });
}

async::task<void> draft_generator::run_worker()
{
    if (workers_ >= max_model_workers)
        co_return;
    ++workers_;
    const std::unique_ptr<int, void (*)(int*)> worker_count_guard(&workers_, [](int* n) { --*n; });
    auto claim = [](db::transaction& tx) {
        return claim_draft(tx, model_timeout + std::chrono::seconds(30));
    };
    for (;;) {
        auto draft = co_await ctx.db.autocommit(claim);
        if (!draft)
            co_return;
        wake(); // the next draft does not wait for this call
        co_await generate_draft(std::move(*draft));
    }
}

async::task<void> draft_generator::generate_draft(claimed_draft draft)
{
    const auto input =
        co_await ctx.db.snapshot([&](db::transaction& tx) { return load_draft_input(tx, draft); });
    const auto& models = ctx.settings.models;
    model_response api_response; // its outcome is `lost` unless the model is called
    if (input && !draft.was_lost && draft.kind == draft_kind::text) {
        const auto instructions = system_prompt(input->locale);
        std::vector<std::string> conversation{build_text_prompt(*input)};
        if (draft.validation_feedback)
            conversation.insert(conversation.end(),
                {*draft.rejected_answer,
                    "Rewrite the post and fix these errors:\n" + *draft.validation_feedback});
        api_response = co_await generate_text(web_, models.text, instructions, conversation);
    }
    else if (input && !draft.was_lost) {
        const auto request = build_image_prompt(*input);
        api_response = co_await generate_image(web_, models.image, request);
    }

    call_result result{.tokens = min_tokens_per_call, .failure = draft_failure::gone};
    const auto outcome = co_await ctx.db.transact([&](db::transaction& tx) {
        if (input)
            result = process_model_response(draft, api_response, input->subject);
        return save_draft_result(tx, draft, result, models.tokens_a_day);
    });
    if (!outcome)
        co_return;
    metrics::get_counter("coursegate_model_calls_total", "Model calls for post drafts, by outcome",
        {{"kind", std::string(base::name_of(draft.kind))},
            {"outcome", *outcome == base::name_of(draft_state::waiting) ? "again" : *outcome}})
        .increment();
    metrics::get_counter(
        "coursegate_model_tokens_total", "Tokens that count against MODEL_MAX_TOKENS_PER_DAY")
        .increment(static_cast<double>(result.tokens));
}

} // namespace coursegate::publisher
