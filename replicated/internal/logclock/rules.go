package logclock

import (
	"slices"
	"time"
)

// All times in this package that are numbers are milliseconds since 1970, and 0 is an
// unknown one.

// reading is a time that was read or received at a moment of this node's monotonic clock.
type reading struct {
	time uint64
	at   time.Time
}

// elapsed returns the milliseconds since the reading.
func (r reading) elapsed(now time.Time) uint64 {
	return uint64(max(now.Sub(r.at).Milliseconds(), 0))
}

// reachedByMajority returns the latest time that a majority of the clocks has reached. It
// sorts them. A clock that is unknown has reached no time, so a minority can never make the
// result later than all other clocks.
func reachedByMajority(clocks []uint64) uint64 {
	if len(clocks) == 0 {
		return 0
	}
	slices.Sort(clocks)
	majority := len(clocks)/2 + 1
	return clocks[len(clocks)-majority]
}

// maxPause is for how many milliseconds the log's time may stand still, until the clocks
// have caught up with it. That is normal after a change of the leader.
const maxPause = 1000

// leap holds back a sudden advance of the majority's time. The readings are of different
// moments, so a clock that has been corrected since, and one that has just gone wrong, can
// pass for a majority. The log's time could never take that back.
type leap struct {
	// last is the latest result, and noticed when the majority's time has leaped, or zero.
	last    reading
	noticed time.Time
}

// confirm returns the majority's time, unless that has leaped and the readings since then do
// not show it too. since returns the majority's time by the readings after a moment.
func (l *leap) confirm(majority uint64, since func(time.Time) uint64, now time.Time, maxAge time.Duration) uint64 {
	expected := l.last.time + l.last.elapsed(now)
	isKnown := l.last.time != 0 && now.Sub(l.last.at) <= maxAge
	if isKnown && majority > expected+maxPause {
		if l.noticed.IsZero() {
			l.noticed = now
		}
		majority = since(l.noticed)
		if majority <= expected+maxPause {
			return expected
		}
	}
	*l = leap{last: reading{time: majority, at: now}}
	return majority
}

// pace keeps the log's time running while it is far ahead of the clocks, as after a
// majority of them was wrong. If it stood still, no deadline would pass for as long.
type pace struct {
	// ahead is the log's time when that was noticed, or zero.
	ahead reading
}

// next returns the time for new entries. clocks is the time of the majority, and logTime
// that of the applied entries.
func (p *pace) next(clocks, logTime uint64, now time.Time) uint64 {
	if p.isAhead() {
		// It runs a tenth slower than the clocks, so they catch up in the end.
		slowed := p.ahead.time + p.ahead.elapsed(now)*9/10
		// If the log is further still, another leader has moved it meanwhile.
		if slowed > clocks && slowed >= logTime {
			return slowed
		}
		p.ahead = reading{}
	}
	if logTime > clocks && logTime-clocks > maxPause {
		p.ahead = reading{time: logTime, at: now}
		return logTime
	}
	return clocks
}

func (p *pace) isAhead() bool { return p.ahead.time != 0 }
