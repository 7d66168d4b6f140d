// Package callback runs a user's function, and turns its panic into an error.
//
// Use it only for a function that changes no state. After a panic in any other, the
// state is unknown, and the node must stop.
package callback

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"time"
)

// maxText limits the panic's value in an error text, which may be sent to a peer.
const maxText = 512

// Panic is the error for a panic in a user's function.
type Panic struct {
	// Name is the function as its author knows it, such as "Query".
	Name string
	// Value is the argument of panic, and Stack the stack trace at the panic.
	Value any
	Stack string
}

// Error omits the stack, which is for the log and not for a remote caller.
func (p *Panic) Error() string {
	return fmt.Sprintf("the application's %s panicked: %.*s", p.Name, maxText, fmt.Sprint(p.Value))
}

// Run calls f, and returns its error, or a [*Panic].
func Run(name string, f func() error) (err error) {
	defer func() {
		value := recover()
		if value == nil {
			return
		}
		// The simulator unwinds the goroutines of a crashed process with this panic.
		if _, unwinds := value.(interface{ SimulatedCrash() }); unwinds {
			panic(value)
		}
		err = &Panic{Name: name, Value: value, Stack: string(debug.Stack())}
	}()
	return f()
}

// LogInterval is the least time between two logged panics of one name. A caller can
// repeat a panic as often as it likes.
const LogInterval = time.Minute

// Panics counts and logs the panics of one node. The zero value is ready, and it is
// safe for concurrent use.
type Panics struct {
	mu     sync.Mutex
	count  uint64
	logged map[string]time.Time // by name
}

// Note counts and logs err if it wraps a [*Panic], and reports whether it does.
func (ps *Panics) Note(logger *slog.Logger, now time.Time, err error) bool {
	p, isPanic := errors.AsType[*Panic](err)
	if !isPanic {
		return false
	}
	if count, isDue := ps.add(p.Name, now); isDue {
		logger.Error("a callback of the application panicked, and the node continues", "error", p.Error(), "panics", count, "stack", p.Stack)
	}
	return true
}

func (ps *Panics) add(name string, now time.Time) (count uint64, isDue bool) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.count++
	if last, ok := ps.logged[name]; ok && now.Sub(last) < LogInterval {
		return ps.count, false
	}
	if ps.logged == nil {
		ps.logged = map[string]time.Time{}
	}
	ps.logged[name] = now
	return ps.count, true
}

// Count returns how many panics were noted.
func (ps *Panics) Count() uint64 {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return ps.count
}
