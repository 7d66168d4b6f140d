// Package faulty makes a callback panic or block, for Tenet's own tests.
package faulty

import "sync"

// Value is the argument of the panics.
const Value = "a bug"

// Fault is a bug in one callback of an application. The zero value has none, and it is
// safe for concurrent use.
type Fault struct {
	mu      sync.Mutex
	name    string
	release chan struct{} // nil for a panic
}

// Panic makes the named callback panic.
func (f *Fault) Panic(name string) { f.set(name, nil) }

// Block makes the named callback block until Repair.
func (f *Fault) Block(name string) { f.set(name, make(chan struct{})) }

// Repair removes the bug, and lets blocked calls return.
func (f *Fault) Repair() { f.set("", nil) }

func (f *Fault) set(name string, release chan struct{}) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.release != nil {
		close(f.release)
	}
	f.name, f.release = name, release
}

// In is called at the beginning of the named callback.
func (f *Fault) In(name string) {
	f.mu.Lock()
	isFaulty, release := f.name == name, f.release
	f.mu.Unlock()
	if !isFaulty {
		return
	}
	if release == nil {
		panic(Value)
	}
	<-release
}
