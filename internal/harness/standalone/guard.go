package standalone

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"strings"
	"sync"
	"time"
)

// hangSeconds is how long one call of the application may take.
const hangSeconds = 20

// progress is where a run is. Its watchdog reads it from another goroutine.
type progress struct {
	mu sync.Mutex
	at position
}

type position struct {
	// steps counts the steps that have begun, and calls the calls of the application.
	steps, calls int
	// function is the one that was called last.
	function string
}

func (p *progress) position() position {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.at
}

func (p *progress) calling(function string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.at.calls++
	p.at.function = function
}

func (p *progress) beginStep() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.at.steps++
}

// failure returns a failure of the steps that have begun.
func (r *run) failure(property, format string, args ...any) *Failure {
	return &Failure{property: property, message: fmt.Sprintf(format, args...), steps: r.steps[:r.position().steps]}
}

// failf ends the run.
func (r *run) failf(property, format string, args ...any) {
	panic(r.failure(property, format, args...))
}

// guard calls f in another goroutine, and returns how it has failed, or nil. An edge value
// can make a loop endless, and go test's own timeout would not show the commands.
func (r *run) guard(f func()) *Failure {
	outcome, released := make(chan *Failure, 1), make(chan struct{})
	go func() {
		defer close(released)
		defer r.releaseAll()
		r.catch(f, outcome)
	}()
	if r.await(released) {
		return <-outcome
	}
	failure := r.failure(returns, "%s has not returned after %d s, and still runs", r.position().function, hangSeconds)
	select {
	case first := <-outcome: // such as a panic that has left a mutex locked
		failure = cmp.Or(first, failure)
	default:
	}
	failure.hung = true
	return failure
}

// await waits until done is closed. It returns false if the run stands still instead.
func (r *run) await(done <-chan struct{}) bool {
	// Ticks are counted, so that a pause of the whole process counts as one.
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	var last position
	for still := 0; still < hangSeconds; still++ {
		select {
		case <-done:
			return true
		case <-ticker.C:
		}
		if now := r.position(); now != last {
			last = now
			still = 0
		}
	}
	return false
}

// catch calls f, and sends its failure or nil.
func (r *run) catch(f func(), outcome chan<- *Failure) {
	returned := false
	defer func() {
		function := r.position().function
		switch value := recover().(type) {
		case *Failure:
			outcome <- value
		case nil:
			if returned {
				outcome <- nil
				return
			}
			outcome <- r.failure(usage, "%s has ended its goroutine, as t.FailNow and package require do: return an error, or panic", function)
		default:
			outcome <- r.failure(noPanic, "%s panics%s: %v\n%s", function, r.subject, value, applicationStack())
		}
	}()
	f()
	returned = true
}

func (r *run) releaseAll() {
	// After a panic, an instance may be unable to close. The first failure is the one to report.
	defer func() { _ = recover() }()
	if r.closeView != nil { // a database may not close before it
		r.closeView()
	}
	for _, app := range r.open {
		r.calling("Close")
		r.app.release(*app)
	}
}

// applicationStack returns the frames between a panic and this package.
func applicationStack() string {
	_, stack, _ := strings.Cut(string(debug.Stack()), "\npanic(")
	stack, _, _ = strings.Cut(stack, "\ngithub.com/tenet-go/tenet/internal/harness/standalone.")
	return "panic(" + stack
}
