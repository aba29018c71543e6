"""Tests the workaround in Package.swift for https://github.com/swiftlang/swift-package-manager/issues/10502, on a minimal example."""

import re
from pathlib import Path

import pytest
from harness import sh

MANIFEST = Path(__file__).resolve().parents[3] / "Package.swift"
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


def output_after_a_struct_grows(workaround: str) -> str:
    for name, text in FILES.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text + (workaround if name == "Package.swift" else ""))
    run = "swift build -debug-info-format none >/dev/null 2>&1 && .build/debug/app"
    assert sh(run) == "3"
    Path("Sources/Inner/Inner.swift").write_text("public struct Inner { public var first = 1, second = 2; public init() {} }")
    return sh(run)


def test_a_struct_grows_in_a_module_that_a_program_uses_indirectly(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Without the workaround, Swift 6.3 prints 2."""
    monkeypatch.chdir(tmp_path)
    loop, name = re.findall(r"(?ms)^for target in package.targets \{.*?^}$|^    var targetName.*?^    }$", MANIFEST.read_text())
    assert output_after_a_struct_grows(f"{loop}\nextension Target.Dependency {{\n{name}\n}}\n") == "3"
