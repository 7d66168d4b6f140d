package leadership

import "sync"

// Work counts the functions of Node.Lead that are running, so that a node that closes
// can keep its leadership until they have returned. The zero value has none. It is safe
// for concurrent use.
type Work struct {
	mu      sync.Mutex
	running int
	stopped bool
	// ended is nil unless Stop has found a running function.
	ended chan struct{}
}

// Begin counts a function, unless Stop was called. If it returns true, the caller must
// call End.
func (w *Work) Begin() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.stopped {
		return false
	}
	w.running++
	return true
}

// End ends what Begin has begun.
func (w *Work) End() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.running--
	if w.stopped && w.running == 0 {
		close(w.ended)
	}
}

// Stop refuses further functions. It returns a channel that is closed when the running
// ones have returned, or nil if there are none. It is called once.
func (w *Work) Stop() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.stopped = true
	if w.running > 0 {
		w.ended = make(chan struct{})
	}
	return w.ended
}
