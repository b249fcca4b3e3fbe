MENU_TREE = {
    "root": {"title": "Курс", "children": ["sec_561993"]},
    "sec_561993": {"title": "Раздел 1", "parent": "root"},
    "l1": {"title": "Переменные, часть 1", "lesson_id": 1855603, "boom_media": "HOP3CJoH", "parent": "sec_561993"},
    "l2": {"title": "Переменные, часть 2", "lesson_id": 1855603, "boom_media": "RPBloIDb", "parent": "sec_561993"},
    "l3": {"title": "Циклы", "lesson_id": 1855854, "boom_media": None, "parent": "sec_561993"},
}
