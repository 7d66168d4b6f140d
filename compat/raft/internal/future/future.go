// Package future has the result of a call that completes later.
package future

import "github.com/hashicorp/raft"

// Future implements raft.ApplyFuture. One goroutine at a time owns it, and may
// set its fields, until Finish. Any goroutine may wait for it.
type Future struct {
	// Log is what the call proposes. Its index is set when it is committed.
	Log raft.Log
	// Result is the response of the FSM, or the ID of a snapshot.
	Result any

	err     error
	done    chan struct{}
	permits <-chan struct{}
}

// New returns a future that has not finished. If permits is not nil, the caller
// has put a token into it, and Finish takes that token out.
func New(permits <-chan struct{}) *Future {
	return &Future{done: make(chan struct{}), permits: permits}
}

// Failed returns a future that has finished with err.
func Failed(err error) *Future {
	f := New(nil)
	f.Finish(err)
	return f
}

// Finish completes the future. It must be called exactly once.
func (f *Future) Finish(err error) {
	f.err = err
	close(f.done)
	if f.permits != nil {
		<-f.permits
	}
}

// Done returns a channel that Finish closes.
func (f *Future) Done() <-chan struct{} { return f.done }

// Error waits for the future, and returns its error.
func (f *Future) Error() error {
	<-f.done
	return f.err
}

// Index waits for the future, and returns the index of its log.
func (f *Future) Index() uint64 {
	<-f.done
	return f.Log.Index
}

// Response waits for the future, and returns its result.
func (f *Future) Response() any {
	<-f.done
	return f.Result
}
