//go:build proof

package progress

// InBounds reports whether the answered messages are among the messages. It
// exists only in proofs.
func (w *Inflight) InBounds() bool { return 0 <= w.answered && w.answered <= len(w.messages) }
