#include "coursegate/input/password_strength.hpp"

#include "common_passwords.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/input/text_cleanup.hpp"

#include <zxcvbn.h>

#include <algorithm>
#include <cstdint>

namespace coursegate::input {
namespace {

// The guesses that an attacker must need, as a power of two. Sign-in allows ten an hour.
constexpr double min_bits = 30;
constexpr std::size_t max_password_length = 100; // bytes that are looked at

bool is_common_password(const std::string& password)
{
    const auto hash = base::sha256(password);
    std::uint32_t first = 0;
    for (std::size_t i = 0; i < 4; ++i)
        first = first << 8 | static_cast<unsigned char>(hash[i]);
    return std::binary_search(common_password_hashes.begin(), common_password_hashes.end(), first);
}

// Maps Cyrillic letters to the Latin letters on the same keys: the library knows "qwerty" and "gfhjkm", but
// no Cyrillic.
std::string to_latin_layout(std::string_view text)
{
    constexpr std::string_view keys = "f,dult;pbqrkvyjghcnea[wxio]sm'.z"; // а to я
    std::string out;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const auto byte = static_cast<unsigned char>(text[i]);
        const auto next = i + 1 < text.size() ? static_cast<unsigned char>(text[i + 1]) : 0U;
        if (byte == 0xD0 && next >= 0xB0)
            out += keys[next - 0xB0];
        else if (byte == 0xD1 && next >= 0x80 && next <= 0x8F)
            out += keys[next - 0x80 + 16];
        else if (byte == 0xD1 && next == 0x96) // і
            out += 's';
        else if (byte == 0xD1 && next == 0x97) // ї
            out += ']';
        else if (byte == 0xD1 && next == 0x94) // є
            out += '\'';
        else {
            out += text[i];
            continue;
        }
        ++i;
    }
    return out;
}

// Adds the whole text and each of its words.
void add_words(std::vector<std::string>& words, const std::string& text)
{
    constexpr std::string_view word_separators = " @.-_+/:";
    const auto all = fold_for_comparison(text);
    words.push_back(to_latin_layout(all));
    for (std::size_t from = 0; from < all.size();) {
        const auto end = std::min(all.find_first_of(word_separators, from), all.size());
        if (end - from >= 3)
            words.push_back(to_latin_layout(std::string_view(all).substr(from, end - from)));
        from = end + 1;
    }
}

} // namespace

bool is_easy_to_guess(std::string_view password, const std::vector<std::string>& user_details)
{
    const auto normalized = to_latin_layout(fold_for_comparison(password)).substr(0, max_password_length);
    std::vector<std::string> words;
    for (const auto& detail : user_details)
        add_words(words, detail);
    std::vector<const char*> dictionary;
    for (const auto& word : words)
        if (!word.empty())
            dictionary.push_back(word.c_str());
    dictionary.push_back(nullptr);
    return is_common_password(base::to_lower(password)) ||
           ZxcvbnMatch(normalized.c_str(), dictionary.data(), nullptr) < min_bits;
}

} // namespace coursegate::input
