"""An autograder for Classroom 50. Put it into CLASSROOM/autograders/ASSIGNMENT/, together with
the released `client` for Linux, a `suite.yaml` and its test sets (docs/autograders.md)."""

import datetime
import json
import math
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
# Further flags of client grade.
FLAGS = os.environ.get("AUTOGRADER_FLAGS", "").split()


def prepare_sandbox() -> None:
    """GitHub's runners lack bubblewrap, and do not let it make namespaces."""
    for command in (
        "apt-get update",
        "apt-get install -y bubblewrap",
        "sysctl -w kernel.apparmor_restrict_unprivileged_userns=0",
    ):
        subprocess.run(["sudo", *command.split()], check=True)


def grade() -> list[dict[str, Any]]:
    """Grades the working directory and returns its sections."""
    client = HERE / "client"
    client.chmod(0o755)
    with tempfile.TemporaryDirectory() as results:
        done = subprocess.run([client, "grade", ".", "--suite", HERE / "suite.yaml", "--fetch", "--results", results, *FLAGS], check=False)
        if done.returncode != 0:  # there is no score, which the runner reports as an error and not as 0
            sys.exit(done.returncode)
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
