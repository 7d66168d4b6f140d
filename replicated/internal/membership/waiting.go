package membership

import (
	"sync"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/message"
)

// waitingEdit is an edit that waits until learners are eligible. The leader completes it
// even if its caller gives up first, for example while a large snapshot is restored. Like
// a change that waits in the log, it is replaced by the next one.
type waitingEdit struct {
	edit     message.Edit
	learners []machine.NodeID
	// term is that in which it was accepted. A later leader may have accepted its cancellation.
	term uint64
}

// waitingSlot holds at most one waitingEdit. It is safe for concurrent use.
type waitingSlot struct {
	mu   sync.Mutex
	edit *waitingEdit
	// tended means that a goroutine runs Executor.tend.
	tended bool
}

func (s *waitingSlot) get() *waitingEdit {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.edit
}

// put replaces the edit with w, which may be nil. It reports whether the caller must
// start the goroutine that tends it.
func (s *waitingSlot) put(w *waitingEdit) (start bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.edit = w
	start = w != nil && !s.tended
	s.tended = s.tended || start
	return start
}

// drop removes w, unless another edit has replaced it.
func (s *waitingSlot) drop(w *waitingEdit) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.edit == w {
		s.edit = nil
	}
}

// next is get for the goroutine that tends the edit. After nil, that goroutine must end.
func (s *waitingSlot) next() *waitingEdit {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tended = s.edit != nil
	return s.edit
}

// Waiting reports whether an edit waits for learners to apply the log.
func (x *Executor) Waiting() bool {
	w := x.waiting.get()
	return w != nil && x.isCurrent(w)
}

// isCurrent reports whether the term and the members are still those that w was made for.
func (x *Executor) isCurrent(w *waitingEdit) bool {
	v := x.config.Views.Current()
	return v.Leads() && v.Term == w.term && v.Version == w.edit.Version
}

// setWaiting replaces the waiting edit with w, which may be nil. It does not block.
func (x *Executor) setWaiting(w *waitingEdit) {
	if x.waiting.put(w) && x.config.Life.BeginTask() {
		x.rt.Go(func() {
			defer x.config.Life.EndTask()
			x.tend()
		})
	}
}

// tend stands in for the caller of the waiting edit, until there is none.
func (x *Executor) tend() {
	// The pause leaves the work to a caller that still retries.
	for x.config.Life.Sleep(x.config.RunTimeout) {
		w := x.waiting.next()
		switch {
		case w == nil:
			return
		case !x.isCurrent(w):
			x.waiting.drop(w)
		case x.awaitLearners(x.config.Life.Open(), w) == learnersEligible:
			// Only now is there an attempt, because that would keep a quiet group awake.
			x.execute(x.config.Life.Open(), request{Edit: w.edit, resumes: w})
		}
	}
}
