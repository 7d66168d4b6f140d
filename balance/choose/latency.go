package choose

import "time"

const (
	smallPool      = 16 // up to this size PeakEWMA compares all backends
	latencyChoices = 8  // and otherwise so many
	recentAnswers  = 16 // approximate number of responses in a peak
	outlier        = 3  // cap on one response, as a multiple of the expected latency
	fadeSteps      = 4  // how often idle backends are looked at in Config.Decay
	usualAnswers   = 32 // approximate number of responses in the usual latency
)

// fastest returns the backend with the lowest expected latency. In a large pool
// it draws the candidates at random. Otherwise each client would stick to one
// backend, and several clients could stick to the same one.
func (t *Table) fastest(now time.Duration) int {
	if now-t.faded > t.config.Decay/fadeSteps {
		t.fade(now)
	}
	if len(t.serving) <= smallPool {
		return t.cheapest()
	}
	return t.cheapestOf(latencyChoices)
}

// reprice follows a change of latency or weight. Policies that do not measure
// have the latency 0, and so compare open requests by weight. A slow start is
// left to pace: at a higher price the backend would get nothing under a light load.
func (m *member) reprice() { m.price = (m.latency + 1) / float64(m.backend.Weight) }

// measure follows a rise in latency immediately, and a fall slowly. Unlike in
// Finagle, the peak is the mean of the last few responses, each of them capped:
// one slow response is more often an expensive request than a slow backend.
//
// A request without a response gives only a lower bound of the latency.
func (t *Table) measure(now time.Duration, m *member, took float64, outcome Outcome) {
	if outcome != Succeeded && (took <= m.latency || t.usual == 0) {
		return
	}
	if t.usual == 0 { // a backend that never answers must not look fast
		t.usual = max(took, 1)
		for _, i := range t.listed {
			t.members[i].latency, t.members[i].recent = took, took
			t.members[i].reprice()
			t.rebid(i)
		}
	}
	m.recent += (min(took, outlier*max(m.recent, t.usual)) - m.recent) / recentAnswers
	t.usual += (max(took, 1) - t.usual) / usualAnswers
	m.latency = max(m.latency, m.recent)
	t.average(now, m, took)
}

// average moves a latency toward a value, the further the older it is. The
// weight is that of a low-pass filter, which needs no exponential function.
func (t *Table) average(now time.Duration, m *member, toward float64) {
	age := now - m.measured
	m.latency += (toward - m.latency) * float64(age) / float64(age+t.config.Decay)
	m.measured = now
	m.reprice()
}

// fade lowers the latency of idle backends until they are tried again. It
// decays to half the usual latency and not to 0, or the backend would get all
// requests until its first response. A backend that has only upgraded
// connections is idle too, because those measure nothing.
func (t *Table) fade(now time.Duration) {
	for _, i := range t.serving {
		if m := &t.members[i]; m.open == m.upgraded && m.measured <= t.faded {
			t.average(now, m, t.usual/2)
			m.recent = min(m.recent, m.latency)
			t.rebid(i)
		}
	}
	t.faded = now
}
