// Package typedresult lets a node compare the results of replicated.Typed by their
// meaning: a JSON value without the order of its fields, and a rejection by its
// sentinel error.
//
// The text of a result cannot show that it is one of Typed. Any application may return
// the same text, and a mark in it would be a difference for earlier releases. So
// Typed.Apply notes the address of each result here, and the node that has called the
// application looks it up.
package typedresult

import (
	"sync"
	"sync/atomic"
	"unsafe"
)

// kept is how many addresses the process keeps: those of 64 full batches.
const kept = 1 << 16

var (
	// count is the number of notes so far. It changes with mu held, so that a goroutine
	// that was paused cannot overwrite a note of the ring's next turn.
	count atomic.Uint64
	mu    sync.Mutex
	// latest has no pointers, so it keeps no result in memory.
	latest [kept]atomic.Uintptr
)

// Note records that a result is a rejection, or a value in the default encoding.
func Note(result string) {
	if !HasVariants(result) {
		return
	}
	mu.Lock()
	defer mu.Unlock()
	latest[count.Load()%kept].Store(addressOf(result))
	count.Add(1)
}

// addressOf identifies a string. The address is only compared.
func addressOf(text string) uintptr { return uintptr(unsafe.Pointer(unsafe.StringData(text))) }

// Mark is a point in the sequence of notes.
type Mark uint64

// Now returns the mark that precedes all later notes. Take it before calling the
// application.
func Now() Mark { return Mark(count.Load()) }

// Notes are those between two marks.
type Notes struct {
	begin, length uint64
	// next is the offset at which a search begins. Results are usually looked up in the
	// order of their notes.
	next uint64
}

// Since returns the notes from the mark until now.
func (m Mark) Since() Notes { return Notes{begin: uint64(m), length: count.Load() - uint64(m)} }

// Empty reports whether there are no notes.
func (n *Notes) Empty() bool { return n.length == 0 }

// Has reports whether a result is among the notes. A copy of it is not.
//
// If other goroutines have overwritten the notes, the text alone decides. Overlooking
// another order of fields does less harm than stopping a healthy node.
func (n *Notes) Has(result string) bool {
	if n.Empty() || !HasVariants(result) {
		return false
	}
	address := addressOf(result)
	for range min(n.length, kept) {
		noted := latest[(n.begin+n.next)%kept].Load()
		n.next = (n.next + 1) % n.length
		if noted == address {
			return true
		}
	}
	return count.Load()-n.begin >= kept
}

// Result is a result of an application, for a checker that compares two builds.
type Result struct {
	Text string
	// noted means that Typed has produced Text.
	noted bool
}

// Result classifies a text that the application has returned since the mark.
func (m Mark) Result(text string) Result {
	notes := m.Since()
	return Result{Text: text, noted: notes.Has(text)}
}

// Equal reports whether replicas accept two results as the same.
func (r Result) Equal(other Result) bool {
	if r.Text == other.Text {
		return true
	}
	return r.noted && other.noted && Meaning(r.Text) == Meaning(other.Text)
}
