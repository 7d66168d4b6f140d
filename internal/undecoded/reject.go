package undecoded

import (
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"unsafe"
)

// A command that one build could not decode must have no effect in any later build,
// because its caller was told so. The node cannot simply leave out the call of Apply: the
// application may do more there than call Typed.Apply. So it marks the command for
// Typed.Apply. The mark is on the command's memory, and not on its text, since another
// group may be applying the same text.

// ErrRejected is the complaint about a command that is marked by Reject.
var ErrRejected = errors.New("an earlier build could not decode it")

var (
	rejectedMu sync.Mutex
	rejected   []string
	// anyRejected keeps the lock off the path of other commands.
	anyRejected atomic.Bool
)

// Reject makes IsRejected true for a string and its substrings, until Release. The string
// must be a fresh copy.
func Reject(entry string) {
	rejectedMu.Lock()
	defer rejectedMu.Unlock()
	rejected = append(rejected, entry)
	anyRejected.Store(true)
}

// Release undoes Reject.
func Release(entry string) {
	rejectedMu.Lock()
	defer rejectedMu.Unlock()
	rejected = slices.DeleteFunc(rejected, func(other string) bool { return isWithin(entry, other) })
	anyRejected.Store(len(rejected) > 0)
}

// IsRejected reports whether a command is a part of a string that was passed to Reject.
// A copy of it is not.
func IsRejected(command string) bool {
	if !anyRejected.Load() {
		return false
	}
	rejectedMu.Lock()
	defer rejectedMu.Unlock()
	return slices.ContainsFunc(rejected, func(entry string) bool { return isWithin(command, entry) })
}

// isWithin reports whether part begins in the memory of whole. It only compares addresses.
func isWithin(part, whole string) bool {
	begin := uintptr(unsafe.Pointer(unsafe.StringData(whole)))
	at := uintptr(unsafe.Pointer(unsafe.StringData(part)))
	return part != "" && begin <= at && at < begin+uintptr(len(whole))
}
