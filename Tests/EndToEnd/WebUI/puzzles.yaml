name: page-puzzles
machines:
  one: none
steps:
  - {name: a, text: "# Puzzle a", break: {on: one, run: touch a}, on: one, run: rm a, check: &clean {on: one, run: ls, expect: {stdout: {lines: 0}}, missing: A file is in the way.}}
  - {name: b, text: "# Puzzle b", break: {on: one, run: touch b}, on: one, run: rm b, check: *clean}
