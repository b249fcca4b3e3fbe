"""The people of the demo's school, as the sandbox's Stepik knows them."""
from courses import say

_FIRST_NAMES = (
    "Daniel Polina Tim Sofia Leo Alina Ivan Gala Omar Nina Lucas Emma Noah Zara Felix Mia Hugo Lena Sam Iris Adam Eva Max",
    "Даниил Полина Тимур Софья Лев Алина Иван Галина Олег Нина Лука Эмма Никита Зоя Фёдор Майя Глеб Лена Семён Ирина "
    "Артём Ева Максим",
    "Данило Поліна Тарас Софія Лев Аліна Іван Галина Олег Ніна Лука Емма Назар Зоя Федір Майя Гліб Леся Семен Ірина "
    "Артем Єва Максим",
)
FIRST_NAMES = say(*_FIRST_NAMES).split()
# Each of these suits both a woman and a man.
LAST_NAMES = say(
    "Okafor Nair Becker Reyes Novak Mori Petrenko Walsh Haddad Larsen Costa Chen Dubois Khan Rossi Brooks Weber",
    "Коваленко Черных Ким Руденко Новак Седых Петренко Белых Мельник Долгих Бондарь Цой Левченко Мороз Шульц Ткач Вебер",
    "Коваленко Шевчук Бойко Руденко Новак Кравець Петренко Олійник Мельник Савчук Бондар Гончар Левченко Мороз Лисенко "
    "Ткач Поліщук",
).split()


def _person(stepik_id, mailbox, name):
    first_name, last_name = name.split()
    return {"user": stepik_id, "first_name": first_name, "last_name": last_name, "email": f"{mailbox}@example.org"}


def numbered_student(number):
    first, last = number % len(FIRST_NAMES), number % len(LAST_NAMES)
    mailbox = f"{_FIRST_NAMES[0].split()[first].lower()}{number + 20}"
    return _person(900_002_000 + number, mailbox, f"{FIRST_NAMES[first]} {LAST_NAMES[last]}")


AUTHOR_NAME = say("Helen Marsh", "Елена Маршак", "Олена Марчук")
AUTHOR = _person(900_000_001, "author", AUTHOR_NAME)
ANN = _person(
    900_000_201, "ann", say("Ann Carter", "Анна Карташова", "Анна Карпенко")
)  # coursegate-ctl demo enrols her
MARIA = _person(900_000_299, "maria", say("Maria Sokolova", "Мария Соколова", "Марія Соколова"))
BORIS = _person(900_000_202, "boris", say("Boris Lind", "Борис Линьков", "Борис Линник"))
