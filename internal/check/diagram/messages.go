package diagram

import "slices"

// Messages builds the arrows of a diagram. It matches the end of a message with
// its send by a key, which is equal for equal messages between the same lanes.
// The zero value is ready to use.
type Messages struct {
	Arrows []Arrow
	// Newest matches the newest of several equal messages in flight, instead of
	// the oldest.
	Newest bool

	inFlight map[string][]int // indexes of Arrows
	latest   map[string]int
}

// Send adds a message that leaves in a step.
func (m *Messages) Send(key string, step, from, to int, label string) {
	if m.latest == nil {
		m.inFlight, m.latest = map[string][]int{}, map[string]int{}
	}
	m.inFlight[key], m.latest[key] = append(m.inFlight[key], len(m.Arrows)), len(m.Arrows)
	m.Arrows = append(m.Arrows, Arrow{From: from, To: to, Sent: step, Fate: Pending, Label: label})
}

// End records that a message is Delivered, Lost or Removed in a step. A
// delivery of a message that is no longer in flight is a Duplicate. End reports
// whether the message was ever sent.
func (m *Messages) End(key string, step int, fate Fate) bool {
	latest, sent := m.latest[key]
	if waiting := m.inFlight[key]; len(waiting) > 0 {
		i := 0
		if m.Newest {
			i = len(waiting) - 1
		}
		m.Arrows[waiting[i]].Ended, m.Arrows[waiting[i]].Fate = step, fate
		m.inFlight[key] = slices.Delete(waiting, i, i+1)
	} else if sent && fate == Delivered {
		again := m.Arrows[latest]
		again.Ended, again.Fate = step, Duplicate
		m.Arrows = append(m.Arrows, again)
	}
	return sent
}
