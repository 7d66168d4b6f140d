//go:build proof

package queueproof

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/machine"
)

// The steps of the proof run on random calls, for two effects that are added close
// to each other.
func TestTheoremsHoldInRuns(t *testing.T) {
	calls := &prooftest.Calls{}
	for seed := range uint64(100) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			calls.Run(t, func() { run(rand.New(rand.NewPCG(seed, 0))) })
		})
	}
	calls.Check(t)
}

func run(random *rand.Rand) {
	w := &watcher{}
	w.first.number = random.IntN(40)
	w.second.number = w.first.number + random.IntN(9) - 4
	q := queueStarts(w)
	for range 200 {
		invariant(q, w)
		switch random.IntN(8) {
		case 0:
			out := randomOutput(random, w.durable)
			givePositions(q, out, w)
			queueAdds(q, out, w)
		case 1:
			// A batch that was reported before changes nothing.
			queueSyncs(q, near(random, w.durable), w)
		default:
			queueReturns(q, w)
		}
	}
	invariant(q, w)
}

// near returns a batch from 1 before another one up to 3 after it.
func near(random *rand.Rand, seq machine.Seq) machine.Seq {
	return max(seq, 1) - 1 + machine.Seq(random.IntN(5))
}

func randomOutput(random *rand.Rand, durable machine.Seq) *machine.Output {
	out := &machine.Output{}
	for range random.IntN(8) {
		after, payload := near(random, durable), marker(random.Uint64())
		switch random.IntN(3) {
		case 0:
			out.Send(machine.NodeID(random.Uint32()), payload, after)
		case 1:
			out.Apply(payload, after)
		default:
			out.Reply(machine.RequestID(random.Uint64()), payload, after)
		}
	}
	return out
}

// givePositions does what the verifier does in the middle of Add. It uses another
// queue with the same line, which gets the effects one by one.
func givePositions(q *machine.Queue, out *machine.Output, w *watcher) {
	other := &machine.Queue{}
	other.Synced(w.durable)
	add := func(e machine.Effect) { other.Add(&machine.Output{Sends: []machine.Send{{After: e.After}}}) }
	ready, waiting := lineOf(q)
	for _, e := range slices.Concat(ready, waiting) {
		add(e)
	}
	w.noteContents(out)
	for i := range effectsIn(out) {
		e := effectAt(out, i)
		w.givePosition(other, e.After)
		add(e)
	}
}
