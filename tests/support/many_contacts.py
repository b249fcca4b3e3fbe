"""Students with the names and addresses of real people, for a LargeSchool that is searched."""
import itertools
import random

from support.site_data import FIRST
from support.world import COURSE

# The commonest come first.
WOMEN = (
    "Анна Мария Елена Ольга Наталья Юлия Екатерина Ирина Татьяна Анастасия Дарья Светлана Ксения Алёна Олена".split()
)
MEN = "Александр Сергей Дмитрий Андрей Алексей Иван Максим Евгений Михаил Артём Никита Юрий Пётр Фёдор Сергій".split()
SURNAMES = """Иванов Смирнов Кузнецов Попов Васильев Петров Соколов Михайлов Новиков Фёдоров Морозов Волков Алексеев
Лебедев Семёнов Егоров Павлов Козлов Степанов Николаев Орлов Андреев Макаров Никитин Захаров Зайцев Соловьёв Борисов
Яковлев Григорьев Шевченко Коваленко Бондаренко Ткаченко Мельник Кравчук""".split()
RARE_SURNAMES = [
    "".join(parts)
    for parts in itertools.product(
        "Бел Вор Гор Дуб Жар Зим Кал Лап Мед Нос Пан Руд Сав Тих Уш Хол Цвет Чер Шир Щед".split(),
        ("", *"ан ень ик иц ол онт ош уш як ыг ар ет юк".split()),
        "ов ев ин ков енко чук ович".split(),
    )
]
FOREIGNERS = ("John Smith", "José García", "Zoë O'Brien", "Jürgen Müller", "Julia Brown", "Łukasz Nowak")
DOMAINS = ("gmail.com", "mail.ru", "yandex.ru", "ukr.net", "outlook.com")
LATIN = dict(
    zip(
        "абвгдеёжзиійклмнопрстуфхцчшщыэюя",
        "a b v g d e e zh z i i y k l m n o p r s t u f kh ts ch sh sch y e yu ya".split(),
    )
)


def in_latin(word):
    return "".join(LATIN.get(letter, letter if letter.isascii() else "") for letter in word.lower())


def make_person(rng, ordinal):
    """Returns the first name, the last name, the Telegram username and the email address."""

    def common(names):
        return rng.choices(names, [1 / (rank + 4) for rank in range(len(names))])[0]

    is_woman = rng.random() < 0.5
    first = common(WOMEN if is_woman else MEN)
    last = common(SURNAMES) if rng.random() < 0.4 else rng.choice(RARE_SURNAMES)
    if is_woman and last.endswith(("ов", "ев", "ёв", "ин")):
        last += "а"
    if ordinal % 50 == 0:
        first, last = rng.choice(FOREIGNERS).split()
    elif ordinal % 5 == 0:
        first, last = in_latin(first).title(), in_latin(last).title()
    mailbox = rng.choice((f"{in_latin(first)}.{in_latin(last)}", in_latin(first)[0] + in_latin(last), "user"))
    return (
        first,
        last,
        f"{in_latin(first)}_{ordinal}" if ordinal % 3 == 0 else "",
        f"{mailbox}{ordinal}@{common(DOMAINS)}",
    )


class NamedStudents:
    """Stands in for site_data.Students. They have no progress, which a search does not read."""

    def __init__(self, world):
        self.world = world

    def grow_to(self, count):
        rng = random.Random(1)
        columns = zip(*(make_person(rng, ordinal) for ordinal in range(count)))
        self.world.sql(
            "insert into accounts.users (id, first_name, last_name, telegram_username, email, stepik_user_id, telegram_id)"
            " select gen_random_uuid(), first, last, telegram, email, %s + n - 1, 7000000000 + n"
            " from unnest(%s, %s, %s, %s) with ordinality p (first, last, telegram, email, n)",
            FIRST,
            *map(list, columns),
        )
        self.world.sql(
            "insert into learning.enrollments (course_id, stepik_user_id, date_joined, last_viewed, last_read_at,"
            " first_seen_at, in_first_sweep, discovery_source)"
            " select %s, stepik_user_id, now(), now(), now(), now(), false, id from accounts.users"
            " where stepik_user_id >= %s",
            COURSE,
            FIRST,
        )
        self.world.sql("analyze accounts.users, learning.enrollments")
