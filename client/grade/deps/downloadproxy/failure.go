package downloadproxy

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"strconv"
	"syscall"
	"time"
)

// failure is why a request gets no file, and what the build is told.
type failure struct {
	reason Reason
	// why names the cause, and what mends it.
	why        string
	status     int
	retryAfter time.Duration
	temporary  bool  // a try in a moment may succeed
	ofStore    error // or nil
}

func (f *failure) Error() string { return f.why }

// refusal is the proxy's own no. It says "not found": a package manager then goes on to its next repository, where
// any other status makes it give up, or try again for minutes.
func refusal(reason Reason, format string, args ...any) *failure {
	return &failure{reason: reason, why: fmt.Sprintf(format, args...), status: http.StatusNotFound}
}

var (
	errAbsent     = refusal(Absent, "the registry does not have it; if it is needed, add it to the suite's `provide`")
	errNotListed  = refusal(Refused, "it is in no public registry; grade with --fetch, and name it in `downloads` if that refuses it")
	errNotStored  = refusal(NotStored, "it has not been fetched for this submission; grade with --fetch")
	errNoRegistry = refusal(Refused, "it belongs to no registry of this machine; to permit it, list it in the "+
		"suite's `downloads`")
)

const tryLater = "; grade again with --fetch when the registry works"

// badAnswer is a failure of the registry for which it has sent no status.
func badAnswer(format string, args ...any) *failure {
	why := fmt.Sprintf(format, args...) + tryLater
	return &failure{reason: Failed, why: why, status: http.StatusBadGateway, temporary: true}
}

// statusFailure passes on an answer other than 200. Its body stays behind, since that may repeat a login.
func statusFailure(response *http.Response, from Source) *failure {
	code := response.StatusCode
	said := fmt.Sprintf("%s answers with status %d", response.Request.URL.Host, code)
	f := &failure{reason: Failed, why: said + tryLater, status: code, retryAfter: retryAfter(response.Header)}
	switch {
	case code == http.StatusNotFound || code == http.StatusGone:
		return errAbsent
	case from.Anonymous && (code == http.StatusUnauthorized || code == http.StatusForbidden):
		f.why = said + "; " + from.LoginSetting
	case code == http.StatusUnauthorized:
		f.why = said + "; give it a valid login in " + from.LoginSetting
	case code == http.StatusForbidden:
		f.why = said + "; it blocks this file, or needs a valid login in " + from.LoginSetting
	case code == http.StatusProxyAuthRequired:
		f.why, f.status = "the proxy of this machine needs a login; add it to HTTP_PROXY", http.StatusBadGateway
	case code < http.StatusBadRequest:
		f.status = http.StatusBadGateway
	case code >= http.StatusInternalServerError, code == http.StatusTooManyRequests, code == http.StatusRequestTimeout:
		f.temporary = true
	}
	return f
}

// retryAfter reads that header, which has seconds or a date. It returns 0 if there is none.
func retryAfter(h http.Header) time.Duration {
	value := h.Get("Retry-After")
	if date, err := http.ParseTime(value); err == nil {
		return max(time.Until(date).Truncate(time.Second)+time.Second, 0)
	}
	seconds, _ := strconv.ParseUint(value, 10, 31) // 0 if malformed
	return time.Duration(seconds) * time.Second
}

// failureOf explains an error of a download.
func failureOf(err error, from Source) *failure {
	if f, ok := errors.AsType[*failure](err); ok {
		return f
	}
	if untrusted, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return refusal(Failed, "%v; name the certificate of its authority in %s", untrusted.Err, from.CertificateSetting)
	}
	if isOfStore(err) {
		return storeFailure(err)
	}
	return badAnswer("the download failed: %v", err)
}

func isOfStore(err error) bool {
	_, ofFile := errors.AsType[*fs.PathError](err)
	_, ofRenaming := errors.AsType[*os.LinkError](err)
	return ofFile || ofRenaming
}

func storeFailure(err error) *failure {
	advice := "correct its permissions"
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		advice = "make room on its disk"
	}
	err = fmt.Errorf("the store of downloads fails; %s, or name another with --dependencies: %w", advice, err)
	f := refusal(Failed, "%v", err)
	f.ofStore = err
	return f
}
