"""Names the modules that the Python files below this directory import, and that are not installed."""

import ast
import importlib.util
from pathlib import Path


def imports(path: Path) -> "list[str]":
    """Returns the imports at the top level. The others are often optional."""
    try:
        statements = ast.parse(path.read_bytes()).body
    except (OSError, SyntaxError, ValueError):
        return []
    names = [alias.name for s in statements if isinstance(s, ast.Import) for alias in s.names]
    names += [s.module for s in statements if isinstance(s, ast.ImportFrom) and s.module and not s.level]
    return [name.split(".")[0] for name in names]


def main() -> None:
    files = [p for p in Path().rglob("*.py") if "site-packages" not in p.parts and not p.parts[0].startswith(".")]
    own = {part for p in files for part in p.with_suffix("").parts}
    for name in sorted({name for p in files for name in imports(p)} - own - {"__main__"}):
        if importlib.util.find_spec(name) is None:
            print(f"No module named '{name}'")


main()
