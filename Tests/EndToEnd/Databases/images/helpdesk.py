"""A helpdesk in Django, whose tickets a Celery worker notifies. `python3 helpdesk.py` is its migration."""

import importlib
import os
import time
from pathlib import Path
from typing import Any

# Only the image has these packages.
celery, conf, db, http, redis, urls, wsgi = (
    importlib.import_module(name)
    for name in ("celery", "django.conf", "django.db", "django.http", "redis", "django.urls", "django.core.wsgi")
)
PASSWORD = Path("/run/secrets/password").read_text().strip()
DATABASE = {
    "ENGINE": "django.db.backends.postgresql",
    "HOST": "db",
    "NAME": os.environ["POSTGRES_DB"],
    "USER": os.environ["POSTGRES_USER"],
    "PASSWORD": PASSWORD,
    "OPTIONS": {"connect_timeout": 2},
    "CONN_MAX_AGE": 60,
    "CONN_HEALTH_CHECKS": True,
}
conf.settings.configure(SECRET_KEY=PASSWORD, ALLOWED_HOSTS=["*"], ROOT_URLCONF=__name__, DATABASES={"default": DATABASE})
application = wsgi.get_wsgi_application()
app = celery.Celery("helpdesk", broker="redis://redis:6379/0")


def sql(statement: str, *values: object) -> list[tuple[Any]]:
    with db.connection.cursor() as cursor:
        cursor.execute(statement, values)
        return cursor.fetchall() if cursor.description else []


def notify(ticket: int) -> None:
    db.close_old_connections()
    # Stands for the mail server.
    time.sleep(0.2)
    sql("update tickets set notified = true where id = %s", ticket)


notification = app.task(notify, name="notify")


def home(_: Any) -> Any:
    return http.HttpResponse("<h1>Helpdesk</h1>")


def health(_: Any) -> Any:
    sql("select 1")
    return http.HttpResponse("ok")


def create(request: Any) -> Any:
    ((ticket,),) = sql("insert into tickets (title) values (%s) returning id", request.POST["title"])
    notification.delay(ticket)
    return http.HttpResponse(status=201)


def notified(_: Any) -> Any:
    return http.HttpResponse("\n".join(title for (title,) in sql("select title from tickets where notified")))


def queue(_: Any) -> Any:
    return http.HttpResponse(str(redis.Redis("redis", socket_timeout=2).llen("celery")))


VIEWS = {"": home, "healthz": health, "tickets": create, "notified": notified, "queue": queue}
urlpatterns = [urls.path(path, view) for path, view in VIEWS.items()]

if __name__ == "__main__":
    # As Prisma does, the migration refuses a table that it does not know.
    assert sql("select tablename from pg_tables where schemaname = 'public' and tablename <> 'tickets'") == []
    sql("create table if not exists tickets (id serial primary key, title text, notified boolean default false)")
