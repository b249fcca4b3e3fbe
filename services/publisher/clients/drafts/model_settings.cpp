#include "clients/drafts/model_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace coursegate::publisher {

model_settings read_model_settings(runtime::environment& env)
{
    model_settings out;
    out.text.url = env.url("MODEL_URL",
        "API URL of the language model that drafts posts, such as https://api.openai.com/v1; empty: "
        "disabled",
        "");
    out.text.key = env.secret("MODEL_KEY", "API key for MODEL_URL, if required", /*required=*/false);
    out.text.name = env.text("MODEL_NAME", "name of the model at MODEL_URL", "");
    const auto api_type =
        env.text("MODEL_API_TYPE", "API type of MODEL_URL: openai (Chat Completions) or anthropic", "openai");
    out.text.is_anthropic = api_type == "anthropic";
    out.tokens_a_day = env.integer("MODEL_MAX_TOKENS_PER_DAY",
        "token quota for all drafts per 24 hours; each author can use half of what other authors have "
        "not used",
        10'000, 1'000'000'000, 300'000);
    out.image.name = env.text(
        "MODEL_IMAGE_NAME", "name of the model that generates poster backgrounds; empty: disabled", "");
    out.image.url = env.url("MODEL_IMAGE_URL",
        "OpenAI-compatible API URL of the image model; empty: use MODEL_URL and MODEL_KEY", "");
    out.image.key = env.secret("MODEL_IMAGE_KEY", "API key for MODEL_IMAGE_URL", /*required=*/false);

    constexpr std::array api_types{"openai", "anthropic"};
    if (std::ranges::find(api_types, api_type) == api_types.end())
        env.add_error(fmt::format("MODEL_API_TYPE must be {}", fmt::join(api_types, " or ")));
    if (!out.text.url.empty() && out.text.name.empty())
        env.add_error("MODEL_NAME is required when MODEL_URL is set");
    if (out.text.url.empty() || out.image.name.empty()) {
        out.image = {};
    }
    else if (out.image.url.empty()) {
        if (out.text.is_anthropic)
            env.add_error("MODEL_IMAGE_URL is required: the Anthropic API does not generate images");
        out.image.url = out.text.url;
        out.image.key = out.text.key;
    }
    return out;
}

} // namespace coursegate::publisher
