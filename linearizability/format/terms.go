package format

import (
	"cmp"
	"strings"
	"unicode"

	"github.com/tenet-go/tenet/linearizability/history"
)

// This file keeps the input's own names and times, for reports and pages.

// terms has one copy of each history.Terms of an input.
type terms map[history.Terms]*history.Terms

func (t *terms) of(client, word string) *history.Terms {
	key := history.Terms{Client: client, Word: word}
	shared := (*t)[key]
	if shared != nil {
		return shared
	}
	if *t == nil {
		*t = terms{}
	}
	// The texts may be parts of a large buffer.
	shared = &history.Terms{Client: strings.Clone(client), Word: strings.Clone(word)}
	(*t)[*shared] = shared
	return shared
}

// ofWord returns the terms for the input's name of a function. It returns nil if the
// name is the same, or is a code such as 7, which would tell a reader less.
func (t *terms) ofWord(word, f string) *history.Terms {
	if word == f || !strings.ContainsFunc(word, unicode.IsLetter) {
		return nil
	}
	return t.of("", word)
}

// termsOf returns the terms of a record that has become a call of f.
func (c *calls) termsOf(r *record, f string) *history.Terms {
	if c.opts.statements { // they become one transaction
		return nil
	}
	return cmp.Or(r.renamed, c.opts.clients.terms.ofWord(textOf(r.cells[roleOp]), f))
}

// timeScaleOf returns [history.History.TimeScale] for the scale of a clock.
func timeScaleOf(format Format, scale int64) int64 {
	// These tools define their integers as nanoseconds.
	if (format == JepsenEDN || format == EtcdJSON) && scale == 1 {
		return 0
	}
	return scale
}

// TimeScale returns [history.History.TimeScale] for the events so far.
func (r *Reader) TimeScale() int64 {
	if r.audit.fields == nil {
		return 0
	}
	return timeScaleOf(r.info.Format, r.audit.fields.Clock.Scale())
}

// keepTerms adds the names of the clients to the operations, and records whether the
// times have a unit.
func keepTerms(h *history.History, format Format, opts *Options) {
	h.TimeScale = timeScaleOf(format, opts.timeScale)
	c := opts.clients
	if len(c.name) == 0 {
		return
	}
	type pair struct {
		process int64
		word    *history.Terms
	}
	known := map[pair]*history.Terms{}
	for i := range h.Operations {
		op := &h.Operations[i]
		key := pair{op.Process, op.Terms}
		named, isKnown := known[key]
		if !isKnown {
			named = op.Terms
			if name, hasName := c.name[op.Process]; hasName {
				named = c.terms.of(name, cmp.Or(op.Terms, &history.Terms{}).Word)
			}
			known[key] = named
		}
		op.Terms = named
	}
}
