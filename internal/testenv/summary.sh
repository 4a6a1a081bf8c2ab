#!/usr/bin/env bash
# Passes on the output of go test. It ends with a summary and with go's exit code, which the last line gives.
# gotestsum would do that too, but building it adds a tenth to the first make test.

passed=0 failed=0 failures='' code=1
while IFS= read -r line; do
	case $line in
	'go test ended with '*)
		code=${line##* }
		continue
		;;
	*'[no test files]') continue ;;
	'ok  '*) passed=$((passed + 1)) ;;
	FAIL$'\t'*) failed=$((failed + 1)) failures+=$line$'\n' ;;
	'--- FAIL'*) failures+=$line$'\n' ;;
	esac
	printf '%s\n' "$line"
done
printf '\n%sPackages: %d passed, %d failed. make test-all also runs the long tests.\n' "$failures" "$passed" "$failed"
exit "$code"
