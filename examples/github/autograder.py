"""An autograder for Classroom 50. Set ARCHIVE and SHA256 below, and put it into
CLASSROOM/autograders/ASSIGNMENT/ with a `suite.yaml` and its test sets (examples/github/README.md)."""

import datetime
import hashlib
import io
import json
import math
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import time
import urllib.request
from pathlib import Path
from typing import Any

# The release for Linux, and its checksum. Classroom 50 fetches at most 10 MiB of this directory,
# which is less than the program takes.
ARCHIVE = "https://github.com/YOUR-COURSE/paxbank/releases/download/v1.0.0/paxbank-client_1.0.0_linux_amd64.tar.gz"
SHA256 = "CHECKSUM"
# The Go that the starter needs. An older one on the runner is replaced by it.
GO = "1.27.0"
# Classroom 50 ends a job after 15 minutes, and then publishes nothing.
SECONDS = 13 * 60

STARTED = time.monotonic()
HERE = Path(__file__).resolve().parent
# Further flags of paxbank grade.
FLAGS = os.environ.get("AUTOGRADER_FLAGS", "").split()


def prepare_sandbox() -> None:
    """GitHub's runners lack bubblewrap, and do not let it make namespaces."""
    for command in (
        "apt-get update",
        "apt-get install -y bubblewrap",
        "sysctl -w kernel.apparmor_restrict_unprivileged_userns=0",
    ):
        subprocess.run(["sudo", *command.split()], check=True)


def set_up_go() -> None:
    """Puts a Go that is new enough into PATH. Builds do not download one by themselves."""

    def ask(variable: str, toolchain: str) -> str:
        # The sandbox does not show the home directory, where Go would keep a toolchain.
        cache = Path(tempfile.gettempdir()) / "paxbank-go"
        env = os.environ | {"GOTOOLCHAIN": toolchain, "GOMODCACHE": str(cache)}
        return subprocess.check_output(["go", "env", variable], env=env, cwd="/", text=True).strip()

    def numbers(version: str) -> list[int]:
        return [int(number) for number in re.findall(r"\d+", version)[:3]]

    if shutil.which("go") and numbers(ask("GOVERSION", "local")) < numbers(GO):
        os.environ["PATH"] = f"{ask('GOROOT', 'go' + GO)}/bin{os.pathsep}{os.environ['PATH']}"


def install(directory: Path) -> Path:
    """Returns the program: one beside this script, or else that of the release."""
    program = HERE / "paxbank"
    if not program.exists():
        with urllib.request.urlopen(ARCHIVE, timeout=60) as response:
            archive = response.read()
        if hashlib.sha256(archive).hexdigest() != SHA256.split()[0]:
            sys.exit(f"autograder.py: {ARCHIVE} does not have the checksum {SHA256}")
        with tarfile.open(fileobj=io.BytesIO(archive)) as release:
            members = [member for member in release if Path(member.name).parts[1:] == ("paxbank",)]
            content = release.extractfile(members[0]) if members else None
            if content is None:
                sys.exit(f"autograder.py: {ARCHIVE} is not a release of paxbank")
            program = directory / "paxbank"
            program.write_bytes(content.read())
    program.chmod(0o755)
    return program


def grade() -> list[dict[str, Any]]:
    """Grades the working directory and returns its sections."""
    with tempfile.TemporaryDirectory() as results:
        program = install(Path(results))
        if any(Path().rglob("go.mod")):
            set_up_go()
        with subprocess.Popen([program, "grade", ".", "--suite", HERE / "suite.yaml", "--fetch", "--results", results, *FLAGS]) as grader:
            try:
                grader.wait(SECONDS - (time.monotonic() - STARTED))
            except subprocess.TimeoutExpired:
                grader.terminate()
                sys.exit(f"autograder.py: not graded within {SECONDS} seconds; shorten the suite or its limits")
        if grader.returncode != 0:  # there is no score, which the runner reports as an error and not as 0
            sys.exit(grader.returncode)
        (submission,) = Path(results).glob("class/suite/submissions/*")
        Path("release-body.md").write_text((submission / "report.md").read_text("utf-8")[:100_000], "utf-8")
        return list(json.loads((submission / "grade.json").read_bytes())["sections"])


def whole(points: float) -> int:
    """Classroom 50 accepts only integers."""
    return math.floor(points + 0.5)


def main() -> None:
    env = os.environ
    if env.get("RUNNER_ENVIRONMENT") == "github-hosted":
        prepare_sandbox()
    tests = [
        {"test-name": s["name"], "passed": s.get("verdict") == "pass", "score": whole(s["score"]), "max-score": whole(s["max_score"])}
        for s in grade()
    ]
    passed_on = {
        "classroom": "CLASSROOM", "assignment": "ASSIGNMENT", "assignment_type": "ASSIGNMENT_TYPE", "owner": "OWNER",
        "submission": "SUBMISSION_TAG", "commit": "COMMIT_URL", "release": "RELEASE_URL",
    }
    result: dict[str, object] = {field: env[variable] for field, variable in passed_on.items()}
    result |= {total: sum(test[total] for test in tests) for total in ("score", "max-score")}
    result |= {
        "schema": "classroom50/result/v1",
        "review": env.get("REVIEW_URL") or env["COMMIT_URL"],
        "datetime": f"{datetime.datetime.now(datetime.timezone.utc):%Y-%m-%dT%H:%M:%SZ}",
        "tests": tests,
    }
    Path("result.json").write_text(json.dumps(result))


if __name__ == "__main__":
    main()
