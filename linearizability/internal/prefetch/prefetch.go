// Package prefetch loads operations into the processor's cache, for Tenet's own checkers.
package prefetch

import (
	"runtime"

	"github.com/tenet-go/tenet/linearizability/history"
)

// limit is about the number of operations that a cache of 1 MiB holds.
const limit = 4096

// Operations reads the operations with the given indexes, and has no other effect.
//
// The operations of one key among many lie far apart, so a loop that checks them waits for
// the memory at each one. These loops are short enough for the processor to wait for many at once.
func Operations(h *history.History, index []int32) {
	if len(index) > limit {
		return
	}
	var sum int64
	for _, i := range index {
		op := &h.Operations[i]
		n, _ := op.Input.Int()
		sum += op.Process + n + op.Call + int64(op.Status) // one field of each cache line
	}
	for _, i := range index {
		op := &h.Operations[i]
		sum += int64(op.Input.Kind() + op.Output.Kind()) // their texts
	}
	runtime.KeepAlive(sum)
}
