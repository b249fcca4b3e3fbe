"""The courses of the demo's school, in the language of the locale."""
import collections
import itertools
import os

from languages import language_of

say = language_of(os.environ)

Course = collections.namedtuple("Course", "id title cover lessons boomstream_key subscription")
Lesson = collections.namedtuple("Lesson", "id section title poster tasks")  # `tasks` are the ids of gradable steps

# Spaced like Stepik's real IDs. Keep them stable: docs/operations/commands.md quotes the sixth.
_lesson_ids = itertools.count(1853868, 347)


def _lessons(sections):
    """`sections` is {title: [(poster, English, Russian and Ukrainian title)]}. The first lesson has no task, and
    the others have three to six."""
    lessons = []
    for section, rows in sections.items():
        for (poster, *titles), number in zip(rows, _lesson_ids):
            tasks = [number * 10 + position for position in range(2, 5 + number % 4)] if lessons else []
            lessons.append(Lesson(number, section, say(*titles), poster, tasks))
    return lessons


PYTHON = Course(
    247644,
    say("Python from Scratch", "Python с нуля", "Python з нуля"),
    "cover-python",
    _lessons(
        {
            say("First programs", "Первые программы", "Перші програми"): [
                ("welcome", "Welcome", "Добро пожаловать", "Ласкаво просимо"),
                ("variables", "Variables", "Переменные", "Змінні"),
                ("strings", "Strings", "Строки", "Рядки"),
                ("conditions", "Conditions", "Условия", "Умови"),
            ],
            say("Loops", "Циклы", "Цикли"): [
                ("for-loops", "For loops", "Цикл for", "Цикл for"),
                ("while-loops", "While loops", "Цикл while", "Цикл while"),
                ("nested-loops", "Nested loops", "Вложенные циклы", "Вкладені цикли"),
            ],
            say("Collections", "Коллекции", "Колекції"): [
                ("lists", "Lists", "Списки", "Списки"),
                ("slices", "Slices", "Срезы", "Зрізи"),
                ("dictionaries", "Dictionaries", "Словари", "Словники"),
            ],
            say("Larger programs", "Большие программы", "Великі програми"): [
                ("functions", "Functions", "Функции", "Функції"),
                ("recursion", "Recursion", "Рекурсия", "Рекурсія"),
                ("errors", "Handling errors", "Обработка ошибок", "Обробка помилок"),
                ("files", "Reading files", "Чтение файлов", "Читання файлів"),
                ("classes", "Classes", "Классы", "Класи"),
                ("project", "Your own Telegram bot", "Свой бот в Telegram", "Власний бот у Telegram"),
            ],
        }
    ),
    "sandbox-key",
    "SBXVIDEO",
)

SQL = Course(
    251870,
    say("SQL for Analysts", "SQL для аналитиков", "SQL для аналітиків"),
    "cover-sql",
    _lessons(
        {
            say("One table", "Одна таблица", "Одна таблиця"): [
                ("sql", "What a database is", "Что такое база данных", "Що таке база даних"),
                ("select", "Your first query", "Первый запрос", "Перший запит"),
                ("where", "Filtering rows", "Отбор строк", "Відбір рядків"),
                ("null", "Missing values", "Пропущенные значения", "Пропущені значення"),
            ],
            say("Reports", "Отчёты", "Звіти"): [
                ("sum", "Totals and averages", "Суммы и средние", "Суми та середні"),
                ("group", "Grouping rows", "Группировка строк", "Групування рядків"),
                ("join", "Joining tables", "Соединение таблиц", "З’єднання таблиць"),
                ("with", "Subqueries", "Подзапросы", "Підзапити"),
                ("over", "Window functions", "Оконные функции", "Віконні функції"),
            ],
        }
    ),
    "sql-boomstream-key",
    "SBXVID02",
)

# Free on Stepik, and left for the visitor to connect: see docs/development/demo.md.
UNCONNECTED = Course(
    300001,
    say("Python in One Evening", "Python за один вечер", "Python за один вечір"),
    "cover-python",
    _lessons(
        {
            say("First steps", "Первые шаги", "Перші кроки"): [
                ("welcome", "Before you begin", "Перед началом", "Перед початком"),
                ("variables", "A calculator", "Калькулятор", "Калькулятор"),
                ("conditions", "Guess the number", "Угадай число", "Вгадай число"),
                ("lists", "A shopping list", "Список покупок", "Список покупок"),
            ]
        }
    ),
    "my-boomstream-key",
    None,
)

CONNECTED = (PYTHON, SQL)

# By poster.
DESCRIPTIONS = {
    "welcome": say(
        "A tour of the course: what you will build, and how a passed lesson unlocks its video.",
        "Знакомимся с курсом: что вы напишете и как пройденный урок открывает своё видео.",
        "Знайомимося з курсом: що ви напишете і як пройдений урок відкриває своє відео.",
    ),
    "for-loops": say(
        "Repeat an action without repeating the code. We count with range, and walk through a word.",
        "Повторяем действие, не повторяя код. Считаем с помощью range и перебираем буквы слова.",
        "Повторюємо дію, не повторюючи код. Рахуємо за допомогою range і перебираємо літери слова.",
    ),
    "while-loops": say(
        "Repeat until something happens. We wait for the right answer, and fix a loop that never ends.",
        "Повторяем, пока не случится нужное. Ждём верного ответа и чиним бесконечный цикл.",
        "Повторюємо, доки не станеться потрібне. Чекаємо на правильну відповідь і лагодимо нескінченний цикл.",
    ),
}
