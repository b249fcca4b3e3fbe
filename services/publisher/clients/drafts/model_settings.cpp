#include "clients/drafts/model_settings.hpp"

namespace coursegate::publisher {

model_settings read_model_settings(runtime::environment& env)
{
    model_settings out;
    out.text.url = env.url("MODEL_URL",
        "the API of the model that drafts posts, such as https://api.openai.com/v1; empty: no model", "");
    out.text.key = env.secret("MODEL_KEY", "the key for MODEL_URL, if that asks for one", false);
    out.text.name = env.text("MODEL_NAME", "the model's name at MODEL_URL", "");
    const auto kind = env.text(
        "MODEL_KIND", "which API MODEL_URL speaks: openai (Chat Completions) or anthropic", "openai");
    out.text.is_anthropic = kind == "anthropic";
    out.tokens_a_day = env.integer("MODEL_TOKENS_A_DAY",
        "tokens for all drafts within 24 hours; an author gets half of what the others have left", 10'000,
        1'000'000'000, 300'000);
    out.picture.name =
        env.text("MODEL_PICTURE_NAME", "the model that draws backgrounds of posters; empty: none", "");
    out.picture.url = env.url(
        "MODEL_PICTURE_URL", "an API like OpenAI's for that model; empty: MODEL_URL with MODEL_KEY", "");
    out.picture.key = env.secret("MODEL_PICTURE_KEY", "the key for MODEL_PICTURE_URL", false);

    if (kind != "openai" && kind != "anthropic")
        env.fault("MODEL_KIND is openai or anthropic");
    if (!out.text.url.empty() && out.text.name.empty())
        env.fault("MODEL_NAME is missing: MODEL_URL alone names no model");
    if (out.text.url.empty() || out.picture.name.empty()) {
        out.picture = {};
    }
    else if (out.picture.url.empty()) {
        if (out.text.is_anthropic)
            env.fault("MODEL_PICTURE_URL is missing: Anthropic's API draws no pictures");
        out.picture.url = out.text.url;
        out.picture.key = out.text.key;
    }
    return out;
}

} // namespace coursegate::publisher
