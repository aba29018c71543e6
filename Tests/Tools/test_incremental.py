"""Tests scripts/build/compile with the real SwiftPM."""

from pathlib import Path

import pytest
from harness import sh

COMPILE = Path(__file__).resolve().parents[2] / "scripts/build/compile"
FILES = {
    "Package.swift": """// swift-tools-version: 6.0
import PackageDescription
let package = Package(name: "app", targets: [
    .target(name: "Inner"), .target(name: "Outer", dependencies: ["Inner"]), .executableTarget(name: "app", dependencies: ["Outer"]),
])
""",
    "Sources/Inner/Inner.swift": "public struct Inner { public var first = 1; public init() {} }",
    "Sources/Outer/Outer.swift": "import Inner\npublic struct Outer { public var inner = Inner(); public var last = 3; public init() {} }",
    "Sources/app/main.swift": "import Outer\nprint(Outer().last)",
}


def test_a_struct_grows_in_a_module_that_a_program_uses_indirectly(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("SWARMLAB_BUILD_CACHE", str(tmp_path / "cache"))
    for name, text in FILES.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)
    run = f"{COMPILE} --package . --flags='-debug-info-format none' out app >/dev/null && out/app"
    assert sh(run) == "3"
    Path("Sources/Inner/Inner.swift").write_text("public struct Inner { public var first = 1, second = 2; public init() {} }")
    assert sh(run) == "3"
