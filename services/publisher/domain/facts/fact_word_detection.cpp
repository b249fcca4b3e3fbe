#include "domain/facts/fact_word_detection.hpp"

#include "coursegate/input/unicode_properties.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <sstream>

namespace coursegate::publisher {
namespace {

struct word_list
{
    text_rule rule;
    bool is_certain;
    // A * stands for any ending. Apostrophes, hyphens and the blanks of a phrase are left out.
    const char* words;
};

constexpr std::array<word_list, 9> word_lists{{
    {text_rule::currency, true,
        "rouble roubles ruble rubles dollar dollars euro euros hryvn* bucks cents usd eur uah rur usdt xtr btc gbp "
        "bitcoin* toncoin* руб рубль рубля рублю рублем рубле рубли рублей рублям* рублях рублик* рублі рублів "
        "доллар* долар* бакс баксов баксів евро євро грн гривн* гривен* копейк* копеек копійк* копійок тенге "
        "биткоин* біткоїн* rubley"},
    {text_rule::currency, false,
        "rub ton cent pound pounds quid buck tenner fiver penny yuan stars звезд звезды зірок зірки центов центів "
        "фунт* юан* злоты* злотих полтинник* полтос* стольник* сотку сотка червонец"},
    {text_rule::date, true,
        "january february april june july august september october november december feb apr aug sept nov "
        "monday* tuesday* wednesday* thursday* friday* saturday* sunday* today todays tonight* tomorrow* tmrw "
        "yesterday* weekend* "
        "январ* феврал* март марте мартом мартовск* апрел* мая мае маем майск* июн* июл* август августа августе "
        "августу августом августовск* сентябр* октябр* ноябр* декабр* понедельник* вторник* четверг* пятниц* "
        "пятничн* суббот* воскресен* воскресн* сегодня* завтра завтрашн* послезавтра* вчера* позавчера* "
        "січень січн* лютого березень березн* квітень квітня квітні квітнев* травень травня травні травнев* "
        "червень червня червні червнев* липень липня липні липнев* серпень серпн* вересень вересн* жовтень жовтн* "
        "листопада листопаді листопадов* грудень грудня грудні груднев* понеділ* вівтор* середа середу середи "
        "середі четвер четверга субот* неділ* сьогодні* завтрашн* післязавтра* позавтра* вчора* учора* "
        "zavtra segodnya"},
    {text_rule::date, false,
        "may march jan mar jun jul sep oct dec mon tue tues wed thu thur thurs fri sat sun noon midnight oclock "
        "morning* evening* pm hour hours minute minutes days week weeks weekly month months monthly year years "
        "yearly annual* fortnight christmas easter spring summer autumn winter deadline* "
        "midday afternoon* overnight halloween черездень задень ежегодн* еженедельн* ежемесячн* пасх* "
        "щороку щорічн* щотижн* щомісячн* різдв* новорічн* великдень великодн* "
        "май марта марту среда среду среды среде средам янв фев апр авг сент окт нояб дек пн вт ср чт пт сб вс нд "
        "полдень полудн* полноч* утра утром вечера вечером час часа часов минут* дней суток сутки недел* месяц* "
        "год года году лет выходные выходных выходным весной летом осенью зимой рождеств* новогодн* "
        "дедлайн* лютий лютому листопад опівдні опівночі ранку вранці зранку вечора ввечері увечері годин* "
        "хвилин* днів тиждень тижн* місяц* щомісяця рік року років вихідні вихідних навесні влітку восени взимку"},
    {text_rule::address, true, "http https www mailto"},
    {text_rule::address, false,
        "com org ru ua рф online offline street avenue zoom moscow kyiv kiev london "
        "онлайн офлайн оффлайн улиц* ул проспект* вулиц* вул москв* петербург* киев* київ* києв* львов* львів*"},
    {text_rule::number, false,
        "zero one two three four five six seven eight nine ten eleven* twelve twelfth thirt* fourt* fift* sixt* "
        "sevent* eight* ninet* ninth tenth twent* forty* fortieth hundred* thousand* million* billion* dozen* half "
        "quarter twice double triple first second third single couple pair grand "
        "ii iii iv vi vii viii ix xi xii xiii xiv xv xvi xvii xviii xix xx xxi* xxv* xxx* loo ioo soo зоо боо чоо "
        "ноль нуль один одна одно одну одного одной одному одним одни два две двух* двум* двое три трех* трем тремя "
        "трое четыр* пять* пяти* пятер* пятый пятая пятое пятого пятом пятнадцат* шест* семь семи семью семеро "
        "семьдесят семьсот семидесят* семнадцат* седьм* восем* восьм* девят* девяност* десят* одиннадцат* "
        "двенадцат* тринадцат* двадцат* тридцат* сорок* сто ста сот сотн* сотен двест* трист* тысяч* тыс тыщ* "
        "косар* миллион* млн полтор* половин* полцены полчаса полгода вдвое втрое дюжин* пару пара перв* второ* "
        "одном двоих двоим троих троим пятую пятой пятым семисот семиста тысячи тысячу полсотн* полтыс* "
        "вторая вторую трет* четверт* единствен* "
        "одне однієї одній дві двох* двоє трьох* трьом* троє чотир* шіст* сім семи сімнадцят* сімдесят* сьом* "
        "вісім* одинадцят* дванадцят* тринадцят* пятнадцят* шістнадцят* двадцят* тридцят* шост* двіст* тисяч* "
        "пятсот пятдесят* пята пяте пятій сімох сімсот* тисячі тисячу півсотн* півтисяч* півгодин* півроку "
        "тис мільйон* півтор* півціни удвічі вдвічі утричі втричі перш* другий другого друге єдин*"},
    {text_rule::promise, false,
        "free freebie* gratis complimentary last final guarantee* discount* sale percent* cheap* bonus* gift* "
        "refund* moneyback cashback promo* coupon* instalment* installment* lifetime forever unlimited limited "
        "certificate* diploma* cancelled canceled postponed rescheduled sold "
        "seats spots nocost nocharge onthehouse мест заканчиваются ограничено ограничены ограниченн* входсвободн* "
        "свободныйвход безоплаты ничегонестоит ненужноплатить платитьненужно "
        "бесплатн* даром задаром халяв* безвозмезд* последн* гарант* скидк* скидок скидочн* распродаж* акци* "
        "процент* дешев* бонус* подар* возврат* вернем кешбэк* кэшбэк* промокод* купон* рассрочк* навсегда "
        "бессрочн* пожизнен* сертификат* диплом* трудоустр* отменен* отменя* перенес* перенос* распродан* подорожа*"},
    {text_rule::promise, false,
        "безкоштовн* безплатн* безоплатн* задарма останн* знижк* знижок розпрод* акці* відсот* подарун* "
        "поверненн* повернемо розстроч* назавжди безстроков* довічн* сертифікат* працевлашт* скасов* "
        "місць закінчуються обмежено обмежена обмежені вхідвільн* вільнийвхід безоплати подорожч*"},
}};

// Letters that look the same in both alphabets, in lower or in upper case.
constexpr std::u32string_view latin_homoglyphs = U"abcehikmoptxysjd";
constexpr std::u32string_view cyrillic_homoglyphs = U"авсенікмортхуѕјԁ";

std::map<std::u32string, fact_word> read_word_lists()
{
    std::map<std::u32string, fact_word> out;
    for (const auto& list : word_lists) {
        std::istringstream words(list.words);
        for (std::string word; words >> word;) {
            std::u32string folded;
            for (const auto c : input::to_code_points(word))
                folded += input::fold_letter(c);
            out.emplace(
                folded, fact_word{list.rule, list.is_certain, folded.size() - (word.back() == '*' ? 1 : 0)});
        }
    }
    return out;
}

std::u32string replace_homoglyphs(std::u32string word, std::u32string_view from, std::u32string_view to)
{
    for (auto& c : word)
        if (const auto position = from.find(c); position != from.npos)
            c = to[position];
    return word;
}

// "sooooon" → "son" or "soon"
std::u32string collapse_repeated_letters(std::size_t size, const std::u32string& word)
{
    std::u32string out;
    for (std::size_t from = 0; from < word.size();) {
        const auto run = std::min(word.find_first_not_of(word[from], from), word.size()) - from;
        out.append(run > 2 ? size : run, word[from]);
        from += run;
    }
    return out;
}

const std::map<std::u32string, fact_word>& known_words()
{
    static const auto dictionary = read_word_lists();
    return dictionary;
}

bool is_known_word_prefix(const std::u32string& letters)
{
    const auto next = known_words().lower_bound(letters);
    return next != known_words().end() && next->first.starts_with(letters);
}

std::set<std::u32string> spelling_variants(const std::u32string& word)
{
    return {word, collapse_repeated_letters(1, word), collapse_repeated_letters(2, word),
        replace_homoglyphs(word, latin_homoglyphs, cyrillic_homoglyphs),
        replace_homoglyphs(word, cyrillic_homoglyphs, latin_homoglyphs)};
}

} // namespace

bool is_fact_word_prefix(const std::u32string& letters)
{
    return std::ranges::any_of(spelling_variants(letters), is_known_word_prefix);
}

std::optional<fact_word> find_fact_word(const std::u32string& word)
{
    const auto& dictionary = known_words();
    std::optional<fact_word> out;
    const auto look_up = [&](const std::u32string& key) {
        if (const auto found = dictionary.find(key); found != dictionary.end() && !(out && out->is_certain))
            out = found->second;
    };
    for (const auto& spelling : spelling_variants(word)) {
        for (std::size_t stem = 3; stem <= spelling.size() && is_known_word_prefix(spelling.substr(0, stem));
            ++stem)
            look_up(spelling.substr(0, stem) + U'*');
        look_up(spelling);
    }
    return out;
}

} // namespace coursegate::publisher
