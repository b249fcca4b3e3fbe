"""An enum that names its column or its list in the API, in a comment above it, has the same values as they have:

    // Column: access.grants.state. API: GrantState.
"""
import re
import subprocess

import yaml

from support.world import ROOT

ENUM = re.compile(
    r"^ *// (?P<places>(?:Column|API): .*)\n *(?:enum class (?P<declared>\w+)|BOOST_DEFINE_ENUM_CLASS\(\s*(?P<defined>\w+))",
    re.M,
)
SELECT_CHECKS = """
select pg_get_constraintdef(c.oid) from pg_constraint c join pg_attribute a on attrelid = conrelid and conkey = array[attnum]
where contype = 'c' and conrelid = %s::regclass and attname = %s
"""


def described_enums():
    """Yields each enum's name, its stored words, its words in the API, and the places that its comment names."""
    for path in sorted(path for top in ("libs", "services") for path in (ROOT / top).rglob("*.[ch]pp")):
        source = path.read_text()
        found = list(ENUM.finditer(source))
        assert len(found) == len(re.findall(r"^ *// (?:Column|API): ", source, re.M)), f"{path}: no enum follows"
        for enum in found:
            name = enum["declared"] or enum["defined"]
            listed = re.search(rf"BOOST_DE\w+_ENUM(?:_CLASS)?\(\s*{name},([^)]*)\)", source)[1]
            stored = {word.rstrip("_") for word in re.findall(r"\w+", listed)}
            mapping = re.search(rf"api_name\({name} .*?^}}", source, re.S | re.M)
            renamed = dict(
                re.findall(
                    rf'{name}::(\w+?)_?(?::\s+return|:\s+break;\s+}}\s+return|\s+\?) "(\w+)"',
                    mapping[0] if mapping else "",
                )
            )
            places = {
                kind: names.split(", ") for kind, names in re.findall(r"(Column|API): (.*?)\.(?: |$)", enum["places"])
            }
            yield name, stored, {renamed.get(word, word) for word in stored}, places


def api_values(api, place):
    def resolve(schema):
        if "$ref" in schema:
            return resolve(api["components"]["schemas"][schema["$ref"].split("/")[-1]])
        return resolve(schema["items"]) if "items" in schema else schema

    name, *properties = place.split(".")
    schema = resolve({"$ref": name})
    for key in properties:
        parts = [resolve(part) for part in schema.get("allOf", [schema])]
        schema = resolve(next(part["properties"][key] for part in parts if key in part.get("properties", {})))
    return set(schema["enum"]) - {None}


def test_each_enum_has_the_values_of_its_columns_and_of_the_api(world):
    api = yaml.load(subprocess.check_output(ROOT / "proto-schemas/http/merge"), yaml.CSafeLoader)
    enums = list(described_enums())
    assert "grant_state" in [name for name, *_ in enums]
    differences = []
    for name, stored, published, places in enums:
        for column in places.get("Column", []):
            checks = world.sql(SELECT_CHECKS, *column.rsplit(".", 1))
            allowed = {word for check, in checks for word in re.findall(r"'(\w+)'", check)}
            differences += [(name, column, word) for word in allowed ^ stored]
        for place in places.get("API", []):
            differences += [(name, place, word) for word in api_values(api, place) ^ published]
    assert not differences
