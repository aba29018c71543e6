"""A notes application. `/` needs nothing, `/notes` needs PostgreSQL, and `/vote` needs Redis. `python3 app.py` is the queue's worker."""

import contextlib
import importlib
import os
import socket
import time
from pathlib import Path
from typing import Any

# Only the image has these packages.
flask, psycopg2, redis = (importlib.import_module(name) for name in ("flask", "psycopg2", "redis"))
app = flask.Flask(__name__)


def queue() -> Any:
    return redis.Redis("redis", socket_timeout=5, socket_connect_timeout=2)


def sql(statement: str, *values: str) -> list[tuple[str]]:
    file = os.environ.get("DB_PASSWORD_FILE")
    password = Path(file).read_text().strip() if file else os.environ.get("DB_PASSWORD")
    connection = psycopg2.connect(host="db", user="postgres", password=password, connect_timeout=3)
    with contextlib.closing(connection), connection, connection.cursor() as cursor:
        cursor.execute("create table if not exists notes (text text)")
        cursor.execute(statement, values)
        return cursor.fetchall() if cursor.description else []


def redirect_to_https() -> Any:
    """Does what Django's SECURE_SSL_REDIRECT does."""
    if os.environ.get("FORCE_HTTPS") and flask.request.headers.get("X-Forwarded-Proto") != "https":
        return flask.redirect(f"https://{flask.request.host}{flask.request.path}", 301)
    return None


def front() -> Any:
    return flask.redirect("/login") if os.environ.get("LOGIN") else f"notes on {socket.gethostname()}\n"


def notes() -> str:
    return "".join(f"{row[0]}\n" for row in sql("select text from notes"))


def write(text: str) -> tuple[str, int]:
    sql("insert into notes values (%s)", text)
    return "saved\n", 201


def vote() -> str:
    return f"{queue().rpush('votes', time.time())} waiting\n"


app.before_request(redirect_to_https)
for path, view in (("/", front), ("/login", notes), ("/notes", notes), ("/vote", vote)):
    app.get(path)(view)
app.post("/notes/<text>")(write)

while __name__ == "__main__":
    try:
        if job := queue().blpop("votes", 2):
            sql("insert into notes values (%s)", job[1].decode())
    except (redis.RedisError, psycopg2.Error) as error:
        print("waiting:", error, flush=True)
        time.sleep(1)
