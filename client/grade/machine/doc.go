// Package machine measures the machine that grades, and shares it among submissions.
package machine
