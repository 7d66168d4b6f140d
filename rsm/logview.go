package rsm

import (
	"fmt"
	"slices"
	"time"
)

// LogView tells an application two things about the command that it applies: which
// version of the application is active, and the log's time. Both follow from the
// entries up to that command. So they are the same on all replicas, in every replay
// and for every build.
//
// Embed it in the application, and pass the index that Apply has received:
//
//	type shop struct {
//		rsm.LogView
//		// ...
//	}
//
//	func (s *shop) Apply(index uint64, command string) string {
//		if s.ActiveVersion(index) >= 2 {
//			// the corrected behavior
//		}
//		// ...
//	}
//
// A LogView is no part of the state, so a snapshot leaves it out. A [Batcher] passes
// the index of any Call of its batch. See [docs/build/upgrades.md].
//
// [docs/build/upgrades.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/upgrades.md
type LogView struct {
	// moments has one element for each entry that is being applied, from the index
	// first on.
	first   uint64
	moments []moment
}

// moment is what the entries up to some index have made of the log.
type moment struct {
	version uint64
	// time is in milliseconds since 1970.
	time uint64
}

// ActiveVersion returns the version of the application that is active for the command
// at index: the highest of the [RequireVersion] entries before it, or 0. It never
// exceeds the version of the running build. See [Versioned].
//
// It panics unless that command is being applied.
func (v *LogView) ActiveVersion(index uint64) uint64 { return v.at(index).version }

// lastTime is the end of the year 9999, in milliseconds. JSON has no later time.
const lastTime = 253_402_300_799_999

// LogTime returns the log's time for the command at index, in UTC and in whole
// milliseconds. It is never before that of an earlier command, and may be the same.
//
// It is the highest Now of the entries up to index, read as milliseconds since 1970.
// Package replicated takes that from the clocks of a majority of the voters.
//
// It panics unless that command is being applied.
func (v *LogView) LogTime(index uint64) time.Time {
	milliseconds := min(v.at(index).time, lastTime)
	return time.UnixMilli(int64(milliseconds)).UTC()
}

// SetLogView is for a test that calls Apply itself. It sets what the view reports for
// the command at index, and forgets all other commands unless index follows them.
func (v *LogView) SetLogView(index, version uint64, now time.Time) {
	if index != v.first+uint64(len(v.moments)) {
		v.first = index
		v.moments = nil
	}
	v.moments = append(v.moments, moment{version: version, time: uint64(max(now.UnixMilli(), 0))})
}

func (v *LogView) at(index uint64) moment {
	if len(v.moments) == 0 {
		panic("rsm: the LogView was not given a command: embed it in the value that the node is started with, " +
			"or call SetLogView in a test that calls Apply itself; package bft does not support it")
	}
	last := v.first + uint64(len(v.moments)) - 1
	if index < v.first || index > last {
		panic(fmt.Sprintf("rsm: the LogView was asked about log index %d, expected that of a command that is being applied, %d to %d",
			index, v.first, last))
	}
	return v.moments[index-v.first]
}

// logView makes an application that embeds a LogView recognizable.
func (v *LogView) logView() *LogView { return v }

// LogViewOf returns the LogView that an application embeds, or nil. A state machine
// that wraps another one embeds the result, as a *LogView.
func LogViewOf(app any) *LogView {
	viewer, embeds := app.(interface{ logView() *LogView })
	if !embeds {
		return nil
	}
	return viewer.logView()
}

// showLog fills the LogView of an application, if it has one, for entries that the
// sessions are about to get. It looks ahead, because a Batcher gets a command only when
// the sessions have processed later ones.
func showLog(app StateMachine, s *Sessions, entries []Logged) {
	v := LogViewOf(app)
	if v == nil || len(entries) == 0 {
		return
	}
	v.first = entries[0].Index
	v.moments = slices.Grow(v.moments[:0], len(entries))
	now := moment{version: s.version, time: s.time}
	for i := range entries {
		now = now.after(entries[i].Data)
		v.moments = append(v.moments, now)
	}
}

// after returns the moment that an entry leads to, by the rules of Sessions.Apply.
func (m moment) after(data string) moment {
	tag, e, err := readEntry(data)
	switch {
	case err != nil:
		// A malformed entry changes nothing.
	case tag == tagVersion:
		m.version = max(m.version, e.Seq)
	default:
		m.time = max(m.time, e.Now)
	}
	return m
}
