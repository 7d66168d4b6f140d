package kv

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/check/difference"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/internal/timing"
	"github.com/tenet-go/tenet/internal/renumber"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
)

const replicasAgree = "replicas agree with the model"

// entry is a step of the model. Its position is its place in workload.log.
type entry struct {
	// place is zero for a step that is no command.
	place           place
	command, result string
	model
}

// now returns the model after all that any replica has applied.
func (w *workload) now() *model { return &w.log[len(w.log)-1].model }

func (w *workload) observe(from machine.NodeID, event any) {
	switch e := event.(type) {
	case applying:
		w.observeCommand(from, e)
	case applied:
		if known := w.byPlace[e.Place]; known != nil && known.result != e.Result {
			w.Failf(replicasAgree, "at %v, node %d responds to %s with %s, expected %s",
				e.Place, from, showCommand(known.command), showResult(e.Result), showResult(known.result))
		}
	case renumbering:
		w.renumber(e)
	case wrongSnapshot:
		w.Failf("snapshots are complete", "a snapshot of node %d restores, with the error %s,\n%s\nexpected\n%s", from, e.Err, e.Got, e.Want)
	case timing.Violation:
		w.Fail(service.OnTime, e.Property, e.Message)
	}
}

func (w *workload) observeCommand(from machine.NodeID, e applying) {
	known := w.byPlace[e.Place]
	switch {
	case known == nil && e.Place.after(w.log[len(w.log)-1].place):
		w.extend(from, e)
	case known == nil || known.command != e.Command:
		w.Failf("replicas apply the same commands", "at %v, node %d applies %s, and another node has not", e.Place, from, showCommand(e.Command))
	}
}

// extend executes a command that no replica has applied before.
func (w *workload) extend(from machine.NodeID, e applying) {
	c, err := kv.DecodeCommand(e.Command)
	if err != nil {
		w.Failf(replicasAgree, "at %v, node %d applies an invalid command: %v", e.Place, from, err)
		return
	}
	r := w.requests[kv.Command{Do: c.Do, User: c.User}.Encode()]
	if r != nil {
		c.Do = r.action // so that the model does not depend on the encoding
	} else if !fromLibrary(c.Do) {
		w.Failf(service.Linearizability, "at %v, node %d applies %s, which no client has sent", e.Place, from, showCommand(e.Command))
	}
	before := w.now()
	next := execution{model: *before, rules: e.Rules}
	a := next.execute(c)
	w.byPlace[e.Place] = &entry{e.Place, e.Command, a.Encode(), next.model}
	w.log, w.revisions = append(w.log, w.byPlace[e.Place]), append(w.revisions, next.created...)
	w.compacted = max(w.compacted, next.compacted)
	w.ticks.See(w.Run, next.tick)
	w.checkEndedLeases(before)
	if r != nil {
		r.effects = append(r.effects, effect{len(w.log) - 1, a})
		w.checkCount(r)
	}
}

// fromLibrary reports whether a node, a client.Lease or a registration may send an
// action by itself.
func fromLibrary(a kv.Action) bool {
	switch a := a.(type) {
	case *kv.Txn:
		return len(a.Then) == 1 && strings.HasPrefix(a.Then[0].Key, registered)
	case kv.Compact, kv.Resize:
		return false
	}
	return true
}

// beforeBackup returns the function that rewinds the model to a backup that is
// requested after this call.
func (w *workload) beforeBackup() (rewind func(index uint64)) {
	floor := w.floor()
	return func(index uint64) {
		at := len(w.log) - 1
		for w.log[at].place.Index > index {
			at--
		}
		if at < floor {
			w.Failf("a backup has all acknowledged writes", "the backup ends at index %d, but %d was acknowledged before", index, w.log[floor].place.Index)
		}
		m := w.log[at].model
		m.history = slices.Clone(m.history)
		w.log = append(w.log, &entry{model: m})
		w.lost, w.ticks.Restored = len(w.log), true
		clear(w.byPlace)
		clear(w.leases)
	}
}

// renumber lets the model skip revisions after a restore.
func (w *workload) renumber(e renumbering) {
	m := *w.now()
	if e.Origin == m.origin {
		return
	}
	v := &revision{number: renumber.After(m.latest().number, e.Now), pairs: m.latest().pairs, restored: true}
	if last := w.revisions[len(w.revisions)-1].number; v.number <= last {
		w.Failf("revisions grow across a restore", "the restored store begins at revision %d, but the lost one had reached %d", v.number, last)
	}
	m.origin, m.compacted, m.history = e.Origin, v.number, []*revision{v}
	w.log, w.revisions, w.compacted = append(w.log, &entry{model: m}), append(w.revisions, v), v.number
}

// acknowledgment is when a client first had a response from a position.
type acknowledgment struct {
	position int
	at       time.Duration
}

func (w *workload) acknowledge(position int) {
	if position > w.floor() {
		w.acknowledged = append(w.acknowledged, acknowledgment{position, w.Elapsed()})
	}
}

// floor returns the least position that a linearizable read may see.
func (w *workload) floor() int { return w.floorWithin(0) }

// floorWithin is floor for a read that may be stale by age.
func (w *workload) floorWithin(age time.Duration) int {
	for _, a := range slices.Backward(w.acknowledged) {
		if a.at <= w.Elapsed()-age*11/10 { // clocks drift
			return a.position
		}
	}
	return 0
}

// locate returns the first model from a position on that a read matches, or nil.
func (w *workload) locate(floor int, matches func(*model) bool) *model {
	for at := floor; at < len(w.log); at++ {
		if m := &w.log[at].model; matches(m) {
			w.acknowledge(at)
			return m
		}
	}
	return nil
}

// show formats a value for the message of a violation.
func show(v any) string {
	return fmt.Sprintf("%.1500q", padding.ReplaceAllString(fmt.Sprintf("%+v", v), "..."))
}

// showBoth is show for two values that should be equal. If they differ only in what show
// omits, it shows that part instead.
func showBoth(got, want any) (shownGot, shownWant string) {
	if show(got) != show(want) {
		return show(got), show(want)
	}
	return difference.Texts(fmt.Sprintf("%+v", got), fmt.Sprintf("%+v", want))
}

var padding = regexp.MustCompile(`\.{4,}`)

func showAction(a kv.Action) string {
	text, _ := json.Marshal(a) // it has only strings and numbers
	return fmt.Sprintf("%T%.1500s", a, padding.ReplaceAll(text, []byte("...")))
}

func showCommand(command string) string {
	c, err := kv.DecodeCommand(command)
	if err != nil {
		return err.Error()
	}
	return showAction(c.Do)
}

func showResult(result string) string {
	a, err := kv.DecodeAnswer(result)
	if err != nil {
		return err.Error()
	}
	return show(a)
}
