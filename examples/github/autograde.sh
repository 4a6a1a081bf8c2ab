#!/usr/bin/env bash
# An autograder for classrooms that run a script in every submission and read the points from
# a file in Gradescope's format. For Classroom 50, use autograder.py. It needs only the release:
#
#   CLIENT=/opt/paxbank/paxbank TESTSET=/opt/paxbank/testsets/course.csv autograde.sh
#
# RESULT (default: results.json) has a list of tests, each with name, score, max_score, status
# and output. Their scores add up to that of the submission.
set -euo pipefail
client=${CLIENT:-paxbank}
testset=${TESTSET:-$(dirname "$(command -v "$client")")/testsets/course.csv}
result=${RESULT:-results.json}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# A bank that loses points is a result, and no error of the autograder.
code=0
"$client" run "$testset" --sandbox "${SANDBOX:-auto}" --deadline 10s --results "$work" || code=$?
for file in "$work"/*/latest/results.json; do
	if [ -e "$file" ]; then
		cp "$file" "$result"
		exit 0
	fi
done
echo "autograde.sh: the client ended with exit code $code and left no result" >&2
exit 1
