package quality

import "time"

// Meter measures the reports of one or more observers. K identifies a monitored
// node: for example its ID and incarnation, plus the observer if there are
// several. The zero Meter is ready for use. It is not safe for concurrent use.
//
// Times are readings of one monotonic clock, and must not decrease for a node.
// Calls for a node that is not monitored are ignored.
type Meter[K comparable] struct {
	// settled is the sum over nodes that are no longer watched, and over the
	// mistakes of the others that are over.
	settled Quality
	watched []node[K]
	// places maps a node to its index in watched.
	places map[K]int
}

// node is a node that is watched.
type node[K comparable] struct {
	key   K
	since time.Duration
	// suspected is the start of the suspicion, if any. heard is the time of the
	// last heartbeat before it.
	suspect          bool
	suspected, heard time.Duration
	// crashed is when the node crashed, if that is known.
	crash   bool
	crashed time.Duration
}

// Watch starts monitoring a node that is up and not suspected. For a node that
// is already monitored, it acts like Forget followed by Watch.
func (m *Meter[K]) Watch(k K, now time.Duration) {
	m.Forget(k, now)
	if m.places == nil {
		m.places = map[K]int{}
	}
	m.places[k] = len(m.watched)
	m.watched = append(m.watched, node[K]{key: k, since: now})
}

// Suspect records that a node is suspected from now on. heard is the time of
// its last heartbeat. It does nothing if the node is already suspected.
func (m *Meter[K]) Suspect(k K, now, heard time.Duration) {
	if n := m.find(k); n != nil && !n.suspect {
		n.suspect, n.suspected, n.heard = true, now, heard
	}
}

// Trust records that a node is no longer suspected. The suspicion counts as a
// mistake unless the node has crashed. In that case a delayed message arrived,
// and the crash is still undetected.
func (m *Meter[K]) Trust(k K, now time.Duration) {
	n := m.find(k)
	if n == nil || !n.suspect {
		return
	}
	n.suspect = false
	if !n.crash {
		m.mistake(now - n.suspected)
	}
}

// Crash records the time at which a node crashed. It may be called after
// Suspect. A suspicion that began before the crash counts as a mistake until
// the crash.
func (m *Meter[K]) Crash(k K, at time.Duration) {
	n := m.find(k)
	if n == nil || n.crash {
		return
	}
	n.crash, n.crashed = true, at
	if n.suspect && n.suspected < at {
		m.mistake(at - n.suspected)
		n.suspected = at
	}
}

// Forget stops monitoring a node that left, was removed, or restarted as a new
// incarnation.
func (m *Meter[K]) Forget(k K, now time.Duration) {
	n := m.find(k)
	if n == nil {
		return
	}
	m.settled = m.settled.Add(n.quality(now))
	at, last := m.places[k], len(m.watched)-1
	m.watched[at] = m.watched[last]
	m.places[m.watched[at].key] = at
	m.watched = m.watched[:last]
	delete(m.places, k)
}

// Quality returns what was measured until now.
func (m *Meter[K]) Quality(now time.Duration) Quality {
	q := m.settled
	for i := range m.watched {
		q = q.Add(m.watched[i].quality(now))
	}
	return q
}

func (m *Meter[K]) find(k K) *node[K] {
	if at, found := m.places[k]; found {
		return &m.watched[at]
	}
	return nil
}

func (m *Meter[K]) mistake(lasted time.Duration) {
	m.settled.Mistakes++
	m.settled.Mistaken += lasted
}

// quality returns what a node adds if it is watched until now, without mistakes
// that are over.
func (n *node[K]) quality(now time.Duration) Quality {
	end := now
	switch {
	case n.crash:
		end = n.crashed
	case n.suspect:
		end = n.heard
	}
	q := Quality{Watched: max(end-n.since, 0)}
	if n.suspect {
		q.Detections, q.Detecting = 1, n.suspected-end
		q.Slowest = q.Detecting
	} else if n.crash {
		q.Undetected = 1
	}
	return q
}
