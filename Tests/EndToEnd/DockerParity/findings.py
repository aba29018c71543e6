"""Differences between two swarms, and the list of intended ones."""

import re
import tomllib
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from steps import NAMES

HERE = Path(__file__).resolve().parent
DOCUMENT = HERE.parents[2] / "docs/reference/differences.md"
#: The value of a path that a swarm does not have.
MISSING = "-"
#: Values that no intended difference has. A side that accepts one of them is too broad.
FOREIGN_VALUES = (
    *("", "foreign", '"foreign"', '["foreign"]', "987654321", "failed: internal error"),
    *(
        f"{status} ['{line}'] leaves []"
        for status in (0, 1, 22, 125)
        for line in ("error during connect: EOF", "Error response from daemon: internal error")
    ),
)


@dataclass(frozen=True)
class Difference:
    path: str
    ours: str
    dockers: str
    #: Sentences about the step and the objects, such as `n1 is not attachable`. They tell a justified answer from a wrong one.
    circumstances: tuple[str, ...] = ()

    @property
    def kind(self) -> str:
        """The same for differences between other objects."""
        return NAMES.sub(lambda name: name[0][0] + "*", self.path)

    @property
    def parts_swarms(self) -> bool:
        """True if a command has had an effect on one swarm only, after which they have no reason to be alike."""
        ours, dockers = ((text.startswith("0"), text.rpartition(" leaves ")[2]) for text in (self.ours, self.dockers))
        return self.path.startswith("command") and ours != dockers

    @property
    def is_final(self) -> bool:
        """True for the output of a command, which waiting does not change."""
        return self.path.startswith(("command", "listed by"))

    @property
    def depends_on_tasks(self) -> bool:
        return not (self.is_final or re.match(r"(node|secret|config|swarm) |service \S+ (Previous)?Spec\.", self.path))

    def __str__(self) -> str:
        circumstances = f"\n  when: {'; '.join(self.circumstances)}" if self.circumstances else ""
        return f"{self.path}\n  swarmd: {self.ours}\n  Docker: {self.dockers}{circumstances}"


class ListError(Exception):
    """An entry of intended.toml breaks the rules at the top of that file."""


class Form:
    """One way in which an intended difference shows: patterns for the path, both sides and the circumstances."""

    def __init__(self, table: dict[str, Any], terms: dict[str, str]) -> None:
        if table.keys() - {"when"} != {"path", "swarmd", "docker"}:
            raise ListError(f"a finding has path, swarmd, docker and perhaps when, not {', '.join(table)}")
        if not isinstance(table.get("when", []), list):
            raise ListError("when is a list")
        self.path: str = table["path"]
        parts = {key: expanded(table[key], terms) for key in ("path", "swarmd", "docker")}
        for key, part in parts.items():
            # A back-reference stands for a text that another part has checked, and a condition may go either way.
            alone = re.compile(re.sub(r"\(\?P=\w+(?=\))|\(\?\(\w+\)", "(?:", part))
            if foreign := [value for value in FOREIGN_VALUES if alone.fullmatch(value) and (value or alone.pattern == part)]:
                raise ListError(f"{key} is too broad: it accepts {foreign[0]!r}")
        # The pattern has as many line breaks as the text, so each part matches its own line in full.
        conditions = "".join(rf"(?=(?:.*; )?(?:{expanded(sentence, terms)})(?:; |$))" for sentence in table.get("when", []))
        self._pattern = re.compile("".join(f"(?:{part})\n" for part in parts.values()) + conditions + ".*")

    def accepts(self, difference: Difference) -> bool:
        lines = (difference.path, difference.ours, difference.dockers, "; ".join(difference.circumstances))
        return bool(self._pattern.fullmatch("\n".join(line.replace("\n", r"\n") for line in lines)))


class Intended:
    """The entries of intended.toml. Each has to quote differences.md."""

    def __init__(self, text: str, document: str) -> None:
        content = tomllib.loads(text)
        self.forms: list[Form] = []
        #: Patterns for the steps that the search leaves out.
        self.avoided: list[re.Pattern[str]] = []
        for entry in content.get("difference", []):
            says = entry.get("says", "")
            try:
                if not says or says not in document:
                    raise ListError(f"{DOCUMENT.name} does not say that")
                if unknown := entry.keys() - {"says", "finding", "avoids"}:
                    raise ListError(f"unknown keys: {', '.join(sorted(unknown))}")
                self.forms += [Form(table, content.get("terms", {})) for table in entry.get("finding", [])]
                self.avoided += [re.compile(pattern, re.DOTALL) for pattern in entry.get("avoids", [])]
            except (ListError, re.error) as error:
                raise ListError(f'intended.toml, "{says}": {error}') from error

    @classmethod
    def load(cls) -> "Intended":
        return cls(HERE.joinpath("intended.toml").read_text(), DOCUMENT.read_text())

    def accepts(self, difference: Difference) -> bool:
        return any(form.accepts(difference) for form in self.forms)


def expanded(pattern: str, terms: dict[str, str]) -> str:
    """Returns a pattern with the definition in place of each `{{term}}`."""

    def definition(use: re.Match[str]) -> str:
        if use[1] not in terms:
            raise ListError(f"unknown term: {use[1]}")
        return f"(?:{expanded(terms[use[1]], terms)})"

    return re.sub(r"\{\{([\w ]+)}}", definition, pattern)
