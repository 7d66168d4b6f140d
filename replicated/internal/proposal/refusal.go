package proposal

import (
	"strings"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/shortage"
	"github.com/tenet-go/tenet/rsm"
)

const logFullPrefix = "log full: "

// LogFull returns the outcome of an attempt that the leader refuses for lack of room in
// the logs.
func LogFull(why string) rsm.Outcome {
	return rsm.Outcome{Kind: rsm.NotApplied, Result: logFullPrefix + why}
}

// IsLogFull reports whether an outcome is a result of LogFull.
func IsLogFull(o rsm.Outcome) bool {
	return o.Kind == rsm.NotApplied && strings.HasPrefix(o.Result, logFullPrefix)
}

// Rejection returns the error with which an outcome ends a call that has a deadline, or
// nil if that call should retry. A call without a deadline always retries.
func Rejection(o rsm.Outcome) error {
	if o == Overloaded {
		return admission.ErrOverloaded
	}
	if IsLogFull(o) {
		return shortage.Refusal(strings.TrimPrefix(o.Result, logFullPrefix))
	}
	return nil
}
