"""What built programs need from the database, so that a newer schema can be checked against an older version.

The statements are the string constants of each program, so a released package needs no sources. PostgreSQL plans each
one as the program's role without running it, which checks names, types and privileges.
"""
import contextlib
import ctypes
import dataclasses
import re

import psycopg2

from support import slices

STATEMENT = re.compile(r"\s*(--.*\n\s*)*\(*(select|insert|update|delete|with|merge)\s", re.I)
SELECT_REQUIRED_COLUMNS = """
    select c.oid::regclass::text, array(select attname::text from pg_attribute
      where attrelid = c.oid and attnum > 0 and attnotnull and not atthasdef and attidentity = '')
    from pg_class c where relkind in ('r', 'p') and relnamespace::regnamespace::text !~ '^(pg_|information_schema)'"""
SELECT_TYPE_NAMES = "select oid, format_type(oid, null) from pg_type"

# psycopg2 cannot describe a prepared statement.
libpq = ctypes.CDLL("libpq.so.5")
libpq.PQdescribePrepared.restype, libpq.PQfname.restype = ctypes.c_void_p, ctypes.c_char_p


def statements_in(program):
    """Includes other texts that look like SQL, and the libraries' statements for other daemons."""
    for constant in set(re.findall(rb"[^\0-\x08]{12,}", program.read_bytes())):
        text = constant.decode(errors="replace")
        if ";" in re.sub(r"--.*|'[^']*'", "", text):  # a script, such as a migration
            continue
        if STATEMENT.match(text):
            yield text
        elif re.search(r"\(\s*select\s", text):  # a db::due_condition
            yield f"select ({text})"


def plan(connection, statement, type_names):
    """Returns the result's columns as {name: type}. A type's OID would be of no use in another database."""
    with connection.cursor() as cursor:
        cursor.execute(f"deallocate all; prepare checked as {statement}")
        result = ctypes.c_void_p(libpq.PQdescribePrepared(ctypes.c_void_p(connection.pgconn_ptr), b"checked"))
        columns = {libpq.PQfname(result, i).decode(): libpq.PQftype(result, i) for i in range(libpq.PQnfields(result))}
        nulls = ", ".join(["null"] * libpq.PQnparams(result))
        libpq.PQclear(result)
        cursor.execute("explain execute checked" + (nulls and f"({nulls})"))
    return {name: type_names[oid] for name, oid in columns.items()}


def connect_as(world, program):
    url = world.database_url(None if program == "coursegate-ctl" else program)
    # A plan for null arguments would leave tables out.
    connection = psycopg2.connect(url, options="-c plan_cache_mode=force_generic_plan -c jit=off")
    connection.autocommit = True
    return contextlib.closing(connection)


@dataclasses.dataclass
class SqlContract:
    required_columns: dict  # {table: its columns that an insert must name}
    statements: dict  # {program: {statement: its columns}}

    @classmethod
    def of(cls, world):
        """Call it while the world has the programs and the schema of the older version."""
        statements, type_names = {}, dict(world.sql(SELECT_TYPE_NAMES))
        for name in ["coursegate-ctl", *slices.CORE, *world.modules]:
            found = statements[name] = {}
            with connect_as(world, name) as connection:
                for statement in statements_in(world.program(name)):
                    with contextlib.suppress(psycopg2.ProgrammingError, psycopg2.DataError):
                        found[statement] = plan(connection, statement, type_names)
        return cls(dict(world.sql(SELECT_REQUIRED_COLUMNS)), statements)

    def faults(self, world):
        """Yields a sentence for each thing that the world's schema breaks."""
        type_names = dict(world.sql(SELECT_TYPE_NAMES))
        for table, columns in world.sql(SELECT_REQUIRED_COLUMNS):
            for column in set(columns) - set(self.required_columns.get(table, columns)):
                yield f"{table}.{column} is now required, but has no default"
        for name, statements in self.statements.items():
            with connect_as(world, name) as connection:
                for statement, columns in statements.items():
                    beginning = " ".join(statement.split())[:100]
                    try:
                        for column, _ in columns.items() - plan(connection, statement, type_names).items():
                            yield f"{name}: the result column {column} is gone or has another type: {beginning}"
                    except psycopg2.Error as error:
                        yield f"{name}: {error.diag.message_primary}: {beginning}"
