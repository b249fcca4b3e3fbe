#include "smtp_reply.hpp"

#include "coursegate/base/text.hpp"

#include <algorithm>
#include <sstream>

namespace coursegate::mail {
namespace {

constexpr std::size_t max_quoted_length = 300;

// One line of printable ASCII.
std::string redact(const std::string& text, const std::vector<std::string>& private_words)
{
    constexpr std::string_view punctuation = "<>()[]\"':;,.";
    std::istringstream words(text);
    std::string out;
    for (std::string word; words >> word;) {
        auto bare = base::to_lower(word.substr(0, word.find_last_not_of(punctuation) + 1));
        bare.erase(0, bare.find_first_not_of(punctuation));
        const bool is_private = word.find('@') != word.npos || word.find("%40") != word.npos ||
                                std::ranges::any_of(private_words, [&](const auto& private_word) {
                                    return base::to_lower(private_word) == bare;
                                });
        out += (out.empty() ? "" : " ") + (is_private ? "***" : word);
    }
    std::ranges::replace_if(out, [](char c) { return c < ' ' || c > '~'; }, '?');
    return out;
}

bool mentions(std::string_view text, std::initializer_list<std::string_view> phrases)
{
    return std::ranges::any_of(phrases, [&](auto phrase) { return text.find(phrase) != text.npos; });
}

// The subject and the detail: "1.1" for "5.1.1 User unknown". Empty if there is no code, or if it says nothing.
std::string enhanced_status_of(const std::string& text)
{
    if (!text.starts_with("4.") && !text.starts_with("5."))
        return {};
    const auto status = text.substr(0, text.find_first_not_of("0123456789.")).substr(2);
    return status == "0.0" ? "" : status;
}

// The stage alone proves nothing, because Postfix and Exim report refusals of the sender and of relaying here, too.
failure_cause cause_at_recipient(int code, const std::string& status, const std::string& text)
{
    if (status == "1.7" || status == "1.8" || mentions(text, {"sender address", "sender verif"}))
        return failure_cause::sender;
    if (status == "1.1" || status == "1.2" || status == "1.3" || status == "1.6" || status == "1.10")
        return failure_cause::address;
    if (code == 550 && status == "4.1" && mentions(text, {"recipient address rejected"})) // Microsoft 365
        return failure_cause::address;
    if (mentions(text, {"greylist", "graylist"}))
        return failure_cause::mailbox;
    if (mentions(text, {"sender", "sending", "relay", "authenticat", "client host", "helo"}))
        return failure_cause::sender;
    if (status.starts_with("2.") || mentions(text, {"mailbox full", "mailbox is full", "over quota"}) ||
        (status.empty() && code == 552))
        return failure_cause::mailbox;
    // Some servers give no enhanced code, or that of a policy: Yandex says "5.7.1 No such user".
    if (status.starts_with("1.") ||
        mentions(text,
            {"no such", "user unknown", "unknown user", "unknown recipient", "user not found",
                "does not exist", "invalid mailbox", "invalid recipient", "recipient verif", "unrouteable",
                "mailbox unavailable", "mailbox not found", "fully-qualified address"}) ||
        (status.empty() && code == 501))
        return failure_cause::address;
    return failure_cause::sender;
}

failure_cause cause_at_data(int code, const std::string& status, const std::string& text)
{
    if (status == "1.1" || mentions(text, {"invalid mailbox"})) // some servers check the recipient this late
        return failure_cause::address;
    if (mentions(text, {"sender", "sending", "submission", "daily"}))
        return failure_cause::sender;
    if (status == "2.1" || status == "2.2" || mentions(text, {"greylist", "graylist"}))
        return failure_cause::mailbox;
    if (code == 552 || mentions(text, {"spam", "virus", "content", "attachment"}))
        return failure_cause::message;
    return failure_cause::sender;
}

// In doubt the cause is the sender: then the email is kept, no address is suppressed, and a person reads the reply.
failure_cause cause_of(const smtp_reply& reply)
{
    if (reply.stage == smtp_stage::session || reply.code == 421 || reply.code == 530)
        return failure_cause::sender;
    // Addresses are removed first: anybody can choose one that contains the words matched below.
    const auto text = base::to_lower(redact(reply.text, {}));
    const auto status = enhanced_status_of(text);
    if (status == "4.5")
        return failure_cause::sender;
    if (status == "3.4" || status == "2.3" || status.starts_with("6.") ||
        (reply.code == 552 && mentions(text, {"size", "too large", "too big"})))
        return failure_cause::message;
    if (reply.stage == smtp_stage::sender)
        return failure_cause::sender;
    return reply.stage == smtp_stage::recipient ? cause_at_recipient(reply.code, status, text)
                                                : cause_at_data(reply.code, status, text);
}

} // namespace

result classify_refusal(const smtp_reply& reply, const std::vector<std::string>& private_words)
{
    result out;
    out.code = reply.code;
    out.cause = cause_of(reply);
    // Gmail gives a permanent code for a mailbox that is only busy.
    const bool is_busy = out.cause == failure_cause::mailbox &&
                         mentions(base::to_lower(redact(reply.text, {})), {"receiving mail", "rate limit"});
    out.outcome = reply.code >= 500 && out.cause != failure_cause::sender && !is_busy ? outcome::refused
                                                                                      : outcome::later;
    out.reason =
        std::to_string(reply.code) + " " + redact(reply.text, private_words).substr(0, max_quoted_length);
    return out;
}

} // namespace coursegate::mail
