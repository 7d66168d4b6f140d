// Package undecoded carries a decoder's complaint from replicated.Typed.Apply to the
// node that has called the application.
//
// The complaint cannot be part of the result, because results must be equal in all
// builds. The application's Apply stands between the two, and passes nothing else on.
// So the process keeps its latest complaints here.
package undecoded

import (
	"strings"
	"sync"
	"sync/atomic"
)

// Result is the result of a command that could not be decoded.
const Result = "?"

const (
	// kept is how many complaints the process keeps: those of one full batch.
	kept = 1024
	// maxText is how many bytes of a command and of its complaint are kept.
	maxText = 256
)

type complaint struct{ command, reason string }

var (
	// count is the number of complaints so far. It changes with mu held.
	count  atomic.Uint64
	mu     sync.Mutex
	latest [kept]complaint
)

// Note records that a command could not be decoded.
func Note(command string, err error) {
	c := complaint{command: shorten(command), reason: shorten(err.Error())}
	mu.Lock()
	defer mu.Unlock()
	latest[count.Load()%kept] = c
	count.Add(1)
}

// shorten returns a copy, so that a large command does not stay in memory.
func shorten(text string) string { return strings.Clone(text[:min(len(text), maxText)]) }

// Mark is a point in the sequence of complaints.
type Mark uint64

// Now returns the mark that precedes all later complaints. Take it before calling
// the application.
func Now() Mark { return Mark(count.Load()) }

// Failed reports whether a result that the application has returned since the mark
// means an undecodable command. An application without Typed may return the same text
// with another meaning.
func (m Mark) Failed(result string) bool { return result == Result && Now() != m }

// Reason returns the complaint since the mark about a command, or about a part of it.
// If there is none, because the application has unpacked the command before decoding
// it, Reason returns the latest complaint.
func (m Mark) Reason(command string) string {
	mu.Lock()
	defer mu.Unlock()
	end := count.Load()
	begin := max(uint64(m), end-min(end, kept))
	reason := ""
	for i := begin; i < end; i++ {
		c := latest[i%kept]
		reason = c.reason
		// An empty text would be a part of every command.
		if c.command != "" && strings.Contains(command, c.command) {
			break
		}
	}
	return reason
}
