package choose

import "math"

const (
	// always is the error rate of 100%. Rates are integers, so that their sum
	// does not drift.
	always = 1 << 16
	// rateResponses is the approximate number of responses in an error rate.
	rateResponses = 64
	// A suspect's odds of an error exceed oddsFactor times those of the other
	// backends, plus oddsMargin. Smaller differences arise by chance. The margin
	// forgives one error, but not two in a row.
	oddsFactor = 2
	oddsMargin = 0.03
	// maxExcuse limits the error rate that the other backends are taken to have.
	// After an outage of all, a backend that stays broken could otherwise keep all
	// requests, so that the rates of the others never fall.
	maxExcuse = always * 7 / 8
)

// isSuspect reports whether a backend must be held to its share: its last
// request has failed, or it has clearly more errors than the others. Errors are
// often quick, so such a backend looks idle and would attract all requests.
//
// The comparison matters. Errors that clients cause, such as "not found", come
// from all backends alike. If all were held to their shares for that, a slow
// one would get its full share too.
func (t *Table) isSuspect(m *member) bool {
	if m.failures > 0 {
		return true
	}
	if m.errorRate < always/rateResponses { // the usual case, without a division
		return false
	}
	if m.share == 0 || len(t.serving) == 1 { // there is nothing to compare it with
		return false
	}
	others := (t.errorRates - m.errorRate) / (len(t.serving) - 1)
	return odds(m.errorRate) > oddsFactor*odds(min(others, maxExcuse))+oddsMargin
}

// odds returns the errors for each success. Unlike a rate, they can still be
// twice as high as those of backends that decline most requests.
func odds(errorRate int) float64 { return float64(errorRate) / float64(always-errorRate) }

// countSuccess lowers the error rate of a backend.
func (t *Table) countSuccess(m *member) {
	t.setErrorRate(m, m.errorRate-m.errorRate/rateResponses)
}

// countError raises the error rate of a backend, for a request that failed or
// was declined. The division rounds down, so the rate stays below always.
func (t *Table) countError(m *member) {
	t.setErrorRate(m, m.errorRate+(always-m.errorRate)/rateResponses)
	if m.share > 0 && t.isSuspect(m) {
		// It sits out a round, so that a caller's own retry goes elsewhere.
		m.paced = max(m.paced, t.picks+t.gap(m))
	}
}

func (t *Table) setErrorRate(m *member, rate int) {
	if m.share > 0 {
		t.errorRates += rate - m.errorRate
	}
	m.errorRate = rate
}

// gap returns the number of requests of which a serving backend's share is one.
func (t *Table) gap(m *member) int64 { return int64(math.Ceil(t.weight / m.weight)) }
