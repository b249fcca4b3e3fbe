#include "domain/facts/templates.hpp"

#include <array>

namespace coursegate::publisher {
namespace {

struct template_row
{
    subject_type kind;
    std::string_view locale, name, text;
};

// Each language has its own wording, so these texts are not in the catalogue. A placeholder that may have no value is
// on its own line.
constexpr std::array<template_row, 36> template_rows{{
    {subject_type::product, "en", "Announcement",
        "**{{title}}** is now available.\n\n"
        "{{description}}\n\n"
        "Price: {{price}}\nAccess {{term}}\n{{seats_left}}\n\n"
        "See what is inside: {{link}}"},
    {subject_type::product, "en", "Invitation",
        "Ready to go further with “{{course}}”?\n\n"
        "Take a look at **{{title}}** and decide if it suits you.\nPrice: {{price}}\nAccess {{term}}\n\n"
        "{{link}}"},
    {subject_type::product, "en", "Reminder",
        "In case you missed it: **{{title}}**\n\n"
        "Price: {{price}}\n{{seats_left}}\n\n"
        "Get it here: {{link}}"},
    {subject_type::product, "ru", "Анонс",
        "Открыли продажи: **{{title}}**\n\n"
        "{{description}}\n\n"
        "Стоимость: {{price}}\nДоступ {{term}}\n{{seats_left}}\n\n"
        "Что внутри и как оплатить: {{link}}"},
    {subject_type::product, "ru", "Приглашение",
        "Хотите разобраться в теме глубже? Вот что мы подготовили к курсу «{{course}}»: **{{title}}**\n\n"
        "Стоимость: {{price}}\nДоступ {{term}}\n\n"
        "Посмотрите, подходит ли вам: {{link}}"},
    {subject_type::product, "ru", "Напоминание",
        "Напоминаем тем, кто откладывал: **{{title}}**\n\n"
        "Стоимость: {{price}}\n{{seats_left}}\n\n"
        "Оформить заказ: {{link}}"},
    {subject_type::product, "uk", "Анонс",
        "Відкриваємо продаж: **{{title}}**\n\n"
        "{{description}}\n\n"
        "Вартість: {{price}}\nДоступ {{term}}\n{{seats_left}}\n\n"
        "Усі подробиці тут: {{link}}"},
    {subject_type::product, "uk", "Запрошення",
        "Цікавить курс «{{course}}»? Тоді зверніть увагу: **{{title}}**\n\n"
        "Вартість: {{price}}\nДоступ {{term}}\n\n"
        "Погляньте, чи вам це до душі: {{link}}"},
    {subject_type::product, "uk", "Нагадування",
        "Нагадуємо, якщо ви ще вагаєтеся: **{{title}}**\n\n"
        "Вартість: {{price}}\n{{seats_left}}\n\n"
        "Замовити: {{link}}"},
    {subject_type::course, "en", "Announcement",
        "Enrollment is open: **{{title}}**\n"
        "\n"
        "{{description}}\n\n"
        "The course has {{lessons}}.\n"
        "Price: {{price}}\n"
        "Access {{term}}\n"
        "{{seats_left}}\n"
        "\n"
        "Syllabus and sign-up: {{link}}"},
    {subject_type::course, "en", "Invitation",
        "Been meaning to learn something new? **{{title}}** takes you through it step by step.\n\n"
        "Inside: {{lessons}}\nPrice: {{price}}\nAccess {{term}}\n\n"
        "Have a look at the syllabus: {{link}}"},
    {subject_type::course, "en", "Reminder",
        "Still thinking about **{{title}}**? Read the syllabus and decide.\n\n"
        "Price: {{price}}\n{{seats_left}}\n\n"
        "{{link}}"},
    {subject_type::course, "ru", "Анонс",
        "Идёт набор на курс **{{title}}**\n\n"
        "{{description}}\n\n"
        "В программе {{lessons}}.\nСтоимость: {{price}}\nДоступ {{term}}\n{{seats_left}}\n\n"
        "Программа и запись: {{link}}"},
    {subject_type::course, "ru", "Приглашение",
        "Давно собирались взяться за учёбу? На курсе **{{title}}** разбираем всё по порядку, шаг за шагом.\n\n"
        "Внутри {{lessons}}.\nСтоимость: {{price}}\nДоступ {{term}}\n\n"
        "Загляните в программу: {{link}}"},
    {subject_type::course, "ru", "Напоминание",
        "Всё ещё присматриваетесь к курсу **{{title}}**? Прочитайте программу и решайте.\n\n"
        "Стоимость: {{price}}\n{{seats_left}}\n\n"
        "{{link}}"},
    {subject_type::course, "uk", "Анонс",
        "Триває набір на курс **{{title}}**\n\n"
        "{{description}}\n\n"
        "У програмі {{lessons}}.\nВартість: {{price}}\nДоступ {{term}}\n{{seats_left}}\n\n"
        "Програма й реєстрація: {{link}}"},
    {subject_type::course, "uk", "Запрошення",
        "Давно хотіли опанувати щось нове? Курс **{{title}}** веде до мети крок за кроком.\n\n"
        "Усередині {{lessons}}.\nВартість: {{price}}\nДоступ {{term}}\n\n"
        "Перегляньте програму: {{link}}"},
    {subject_type::course, "uk", "Нагадування",
        "Досі придивляєтеся до курсу **{{title}}**? Програма допоможе визначитися.\n\n"
        "Вартість: {{price}}\n{{seats_left}}\n\n"
        "{{link}}"},
    {subject_type::show, "en", "Announcement",
        "Save the date: **{{title}}**\n\n"
        "{{description}}\n\n"
        "🗓 {{date}}, {{time}}\n📍 {{venue}}\n🎟 {{price}}\n\n"
        "Details and booking: {{link}}"},
    {subject_type::show, "en", "Invitation",
        "Join us for **{{title}}**. We would love to see you there.\n"
        "\n"
        "When: {{date}}, {{time}}\n"
        "Where: {{venue}}\n"
        "Admission: {{price}}\n"
        "{{seats_left}}\n"
        "\n"
        "Book your seat: {{link}}"},
    {subject_type::show, "en", "Reminder",
        "A reminder: **{{title}}** starts on {{date}} at {{time}}.\n\n"
        "Where: {{venue}}\n{{seats_left}}\n\n"
        "All you need to know: {{link}}"},
    {subject_type::show, "ru", "Анонс",
        "Отметьте в календаре: **{{title}}**\n\n"
        "{{description}}\n\n"
        "🗓 {{date}}, {{time}}\n📍 {{venue}}\n🎟 {{price}}\n\n"
        "Подробности и запись: {{link}}"},
    {subject_type::show, "ru", "Приглашение",
        "Приходите, будем рады вас видеть: **{{title}}**\n\n"
        "Когда: {{date}}, {{time}}\nГде: {{venue}}\nУчастие: {{price}}\n{{seats_left}}\n\n"
        "Занять место: {{link}}"},
    {subject_type::show, "ru", "Напоминание",
        "Не пропустите: **{{title}}**\n\n"
        "Начинаем {{date}} в {{time}}.\nГде: {{venue}}\n{{seats_left}}\n\n"
        "Всё нужное по ссылке: {{link}}"},
    {subject_type::show, "uk", "Анонс",
        "Занотуйте собі дату: **{{title}}**\n\n"
        "{{description}}\n\n"
        "🗓 {{date}}, {{time}}\n📍 {{venue}}\n🎟 {{price}}\n\n"
        "Подробиці й реєстрація: {{link}}"},
    {subject_type::show, "uk", "Запрошення",
        "Щиро запрошуємо: **{{title}}**\n\n"
        "Коли: {{date}}, {{time}}\nДе: {{venue}}\nУчасть: {{price}}\n{{seats_left}}\n\n"
        "Долучайтеся: {{link}}"},
    {subject_type::show, "uk", "Нагадування",
        "Не проґавте: **{{title}}**\n\n"
        "Початок: {{date}}, {{time}}\nДе: {{venue}}\n{{seats_left}}\n\n"
        "Усе потрібне за посиланням: {{link}}"},
    {subject_type::lesson, "en", "Announcement",
        "We have opened a lesson from “{{course}}” to everyone: **{{title}}**\n\nWatch it here: {{link}}"},
    {subject_type::lesson, "en", "Invitation",
        "Not sure whether “{{course}}” is for you?\n\n"
        "Watch the open lesson **{{title}}** and see how we teach.\n\n"
        "{{link}}"},
    {subject_type::lesson, "en", "Reminder",
        "Have you seen **{{title}}** yet? This lesson from “{{course}}” is open to everyone.\n"
        "\n"
        "Watch it and share it with a friend: {{link}}"},
    {subject_type::lesson, "ru", "Анонс",
        "Открыли для всех урок из курса «{{course}}»: **{{title}}**\n\n"
        "Смотреть: {{link}}"},
    {subject_type::lesson, "ru", "Приглашение",
        "Сомневаетесь, подойдёт ли вам курс «{{course}}»?\n\n"
        "Посмотрите открытый урок **{{title}}** и оцените, как мы объясняем.\n\n"
        "{{link}}"},
    {subject_type::lesson, "ru", "Напоминание",
        "Уже видели урок **{{title}}**? Он из курса «{{course}}», и посмотреть его может каждый.\n\n"
        "Включайте и делитесь с друзьями: {{link}}"},
    {subject_type::lesson, "uk", "Анонс",
        "Відкрили для всіх урок із курсу «{{course}}»: **{{title}}**\n\n"
        "Дивитися: {{link}}"},
    {subject_type::lesson, "uk", "Запрошення",
        "Вагаєтеся, чи підійде вам курс «{{course}}»?\n\n"
        "Увімкніть відкритий урок **{{title}}** і подивіться, як ми навчаємо.\n\n"
        "{{link}}"},
    {subject_type::lesson, "uk", "Нагадування",
        "Уже бачили урок **{{title}}**? Він із курсу «{{course}}» і доступний кожному.\n\n"
        "Дивіться й діліться з друзями: {{link}}"},
}};

} // namespace

std::vector<post_template> templates_for(subject_type kind, std::string_view locale)
{
    std::vector<post_template> out;
    for (const auto& row : template_rows)
        if (row.kind == kind && row.locale == locale)
            out.push_back({std::string(row.name), std::string(row.text)});
    return out;
}

} // namespace coursegate::publisher
