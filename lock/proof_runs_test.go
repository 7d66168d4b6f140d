//go:build proof

package lock

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
)

// The steps of the proof run on random logs, once for each holder that a log has.
// Between commands, a restored snapshot replaces the table, and must keep the
// invariant too. The theorems of Lease and Guard have runs of their own.
func TestTheoremsHoldInRuns(t *testing.T) {
	calls := &prooftest.Calls{Strings: names}
	logs := rapid.Custom(func(t *rapid.T) []string {
		m := &reference{tick: 1}
		log := []string{"malformed"}
		for range 150 {
			c := drawCommand(t, m)
			m.apply(c)
			log = append(log, c.Encode())
		}
		return log
	})
	for seed := range 30 {
		log := logs.Example(seed)
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			for _, w := range watchersOf(log) {
				calls.Run(t, func() { replay(t, rand.New(rand.NewPCG(uint64(seed), 0)), log, w) })
			}
		})
	}
	t.Run("Reader", rapid.MakeCheck(checkReader))
	t.Run("Span", rapid.MakeCheck(checkSpan))
	t.Run("Lease", func(t *testing.T) { runLeases(t, calls) })
	t.Run("Guard", func(t *testing.T) { runGuard(t, calls) })
	calls.Check(t)
}

// watchersOf returns one for each holder that a log leads to.
func watchersOf(log []string) (all []*watcher) {
	table := NewTable()
	for _, command := range log {
		table.Apply(0, command)
		for _, name := range table.names() {
			for _, h := range table.locks[name].holding {
				if !slices.ContainsFunc(all, func(w *watcher) bool { return w.name == name && w.holder == h }) {
					all = append(all, &watcher{name: name, holder: h, commands: commandOf, answers: answerOf})
				}
			}
		}
	}
	return all
}

func commandOf(text string) Command {
	c, err := DecodeCommand(text)
	if err != nil {
		return Command{}
	}
	return c
}

func answerOf(text string) Answer {
	a, _ := DecodeAnswer(text) // a wrong one fails the contract of Encode
	return a
}

func replay(t *testing.T, random *rand.Rand, log []string, w *watcher) {
	table := tableStarts(w)
	for i, command := range log {
		invariant(table, w)
		w.position = random.IntN(4)
		w.turn = random.IntN(4)
		w.handedAt = random.IntN(2)
		w.handedBy = locksOfHanded(table)
		decodes(command, w)
		decideOnCopy(t, table, commandOf(command), w)
		encodes(w.answers(tableApplies(table, uint64(i), command, w)), w)
		tableListsGrants(table, w)
		tableTellsTime(table, w)
		w.live = w.sessionIn(table) // as decides does
		invariant(table, w)
		if random.IntN(10) == 0 {
			runRestore(t, random, table, w)
			restored := NewTable()
			require.NoError(t, restored.Restore(bytes.NewReader(written(t, table))))
			table = restored
			w.live = w.sessionIn(table)
			invariant(table, w)
		}
		// This changes all later session IDs, so it comes near the end.
		if i == len(log)-20 {
			listsLocks(table, w)
			tableRenumbers(table, "backup", time.Unix(1, 0), w)
		}
	}
}

// decideOnCopy does what decides does in the middle of a command. The copy comes
// from a snapshot, so the decision can depend on nothing else.
func decideOnCopy(t *testing.T, table *Table, c Command, w *watcher) {
	if c.Op == nil {
		return
	}
	restored := NewTable()
	require.NoError(t, restored.Restore(bytes.NewReader(written(t, table))))
	restored.last = max(restored.last, c.Wall)
	restored.pass(c.Seen)
	w.decision = w.decide(restored, c.Op, w.sessionIn(restored))
	changeQueue(restored, c.Op, *w)
}

// changeQueue checks the claims about the steps inside an Acquire or a Release. It
// gets copies of the table and the watcher.
func changeQueue(table *Table, op Op, w watcher) {
	w.live = w.sessionIn(table)
	switch op := op.(type) {
	case Acquire:
		queuesRequest(table, op, &w)
	case Release:
		q := table.locks[w.name]
		if q == nil {
			return
		}
		rest := w.sampleWithout(q, op.Session, op.Request)
		q.remove(op.Session, op.Request)
		proof.Assert("only the named request is removed", w.queueSampleOf(q) == rest)

		w.begin(table, false)
		before := w.stageOf(table)
		table.handOn(w.name)
		w.hasHandedOn(table, before)
		w.settles(table, true)
	}
}

// locksOfHanded returns the lock of each entry that the next command adds to Handed.
// That is the lock for which its request waits now.
func locksOfHanded(table *Table) func(at int) string {
	awaited := map[Standing]string{}
	for name, q := range table.locks {
		for _, r := range q.waiting {
			awaited[Standing{Session: r.session, Request: r.number}] = name
		}
	}
	return func(at int) string {
		h := table.handed[at]
		return awaited[Standing{Session: h.Session, Request: h.Request}]
	}
}
