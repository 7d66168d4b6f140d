// Package maintenance recognizes the operations in a history that set up,
// monitor or disturb a system, for Tenet's own history checkers.
package maintenance

import (
	"slices"
	"strings"
)

var (
	functions = strings.Fields(`backup checkpoint compact connect crash debug defrag defragment disconnect gc
		heal health heartbeat kill metrics noop partition pause ping reconnect refresh restart resume sleep
		start stats stop sync teardown vacuum`)
	// faults are prefixes, as in start-partition.
	faults = strings.Fields("start- stop- kill- pause- resume- restart- heal-")
)

// Is reports whether function is a usual name of such an operation. A check
// that does not know the function may skip it: it neither reads nor changes the
// object. Any other unknown function might do either, and so might a setup with a
// value, which may be the initial one.
func Is(function string, hasValue bool) bool {
	if function == "setup" {
		return !hasValue
	}
	return slices.Contains(functions, function) ||
		slices.ContainsFunc(faults, func(prefix string) bool { return strings.HasPrefix(function, prefix) })
}
