package proposal

import (
	"errors"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/rsm"
)

// These are the sizes of the largest results that fit into a message, with the longest headers.
const (
	MaxResult          = 256<<20 - 64 // to a client
	MaxForwardedResult = 64<<20 - 64  // to another node
)

// ResultLimit is one of those sizes, with its public name.
type ResultLimit struct {
	Bytes int
	Name  string
}

// These are the limits in effect. Only tests change them.
var (
	ToClient = ResultLimit{Bytes: MaxResult, Name: "replicated.MaxResult"}
	ToNode   = ResultLimit{Bytes: MaxForwardedResult, Name: "replicated.MaxForwardedResult"}
)

// ErrResultTooLarge is replicated.ErrResultTooLarge.
var ErrResultTooLarge = errors.New("the result is too large")

// TooLarge returns what a node sends in place of a result of this size.
//
// Its kind is Unknown. With any other kind, code that does not ask IsTooLarge would take
// the text for the result, or apply the command again.
func (l ResultLimit) TooLarge(size int) rsm.Outcome {
	text := fmt.Sprintf("%v: it has %d bytes, and the limit is %d (%s): return it in parts", ErrResultTooLarge, size, l.Bytes, l.Name)
	return rsm.Outcome{Kind: rsm.Unknown, Result: text}
}

// Bound returns an outcome, or its replacement if the result exceeds the limit.
func (l ResultLimit) Bound(o rsm.Outcome) rsm.Outcome {
	if l.Exceeds(o) {
		return l.TooLarge(len(o.Result))
	}
	return o
}

// Exceeds reports whether the result of an outcome exceeds the limit.
func (l ResultLimit) Exceeds(o rsm.Outcome) bool { return len(o.Result) > l.Bytes }

// IsTooLarge reports whether an outcome stands for a result above a limit.
func IsTooLarge(o rsm.Outcome) bool {
	return o.Kind != rsm.Applied && strings.HasPrefix(o.Result, ErrResultTooLarge.Error())
}

// TooLargeError returns the error with the text of such an outcome.
func TooLargeError(o rsm.Outcome) error {
	return fmt.Errorf("%w%s", ErrResultTooLarge, strings.TrimPrefix(o.Result, ErrResultTooLarge.Error()))
}
