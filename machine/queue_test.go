package machine_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/machine"
)

// label is data of any role.
type label string

func (l label) AppendTo(b []byte) []byte { return append(b, l...) }
func (l label) String() string           { return string(l) }

// drain returns the effects that may be executed.
func drain(q *machine.Queue) []machine.Effect {
	var effects []machine.Effect
	for e, ok := q.Next(); ok; e, ok = q.Next() {
		effects = append(effects, e)
	}
	return effects
}

// A follower must not acknowledge an entry before the entry is durable. Its
// other messages need not wait.
func ExampleQueue() {
	var out machine.Output // as a step would fill it
	out.Persist(1, label("entry 7"))
	out.Send(2, label("I have entry 7"), 1)
	out.Send(3, label("I am alive"), 0)

	var queue machine.Queue
	executeReady := func() {
		for e, ok := queue.Next(); ok; e, ok = queue.Next() {
			fmt.Printf("send %q to node %d\n", e.Message, e.To)
		}
	}
	queue.Add(&out)
	executeReady()

	fmt.Println("write and sync", out.Records)
	queue.Synced(out.Seq)
	executeReady()
	// The host now steps the machine with machine.Persisted{Seq: out.Seq}.

	// Output:
	// send "I am alive" to node 3
	// write and sync [entry 7]
	// send "I have entry 7" to node 2
}

func TestQueueCopiesEveryKindOfEffect(t *testing.T) {
	var out machine.Output
	out.Reply(7, label("result"), 1)
	out.Apply(label("command"), 1)
	out.Send(2, label("message"), 1)
	var q machine.Queue
	q.Add(&out)
	out.Reset()

	require.Empty(t, drain(&q))
	q.Synced(1)
	require.Equal(t, []machine.Effect{
		{Kind: machine.SendEffect, After: 1, To: 2, Message: label("message")},
		{Kind: machine.ApplyEffect, After: 1, Command: label("command")},
		{Kind: machine.ReplyEffect, After: 1, ID: 7, Result: label("result")},
	}, drain(&q))
}

func TestQueueReleasesEffectsInTheOrderOfTheirBatches(t *testing.T) {
	type seqs = []machine.Seq
	for name, c := range map[string]struct {
		// An effect is added for each of afters, between the two lists of syncs.
		syncsBefore, afters, syncsAfter seqs
		// want has indexes into afters.
		want []machine.RequestID
	}{
		"no effects":                      {syncsAfter: seqs{1}},
		"no batch to wait for":            {afters: seqs{0, 0}, want: []machine.RequestID{0, 1}},
		"no sync":                         {afters: seqs{1}},
		"a free effect overtakes":         {afters: seqs{1, 0}, syncsAfter: seqs{1}, want: []machine.RequestID{1, 0}},
		"a sync covers earlier batches":   {afters: seqs{2, 1, 3, 1}, syncsAfter: seqs{2}, want: []machine.RequestID{1, 3, 0}},
		"the batch is already durable":    {syncsBefore: seqs{2}, afters: seqs{2, 3, 1}, want: []machine.RequestID{0, 2}},
		"an older sync takes none back":   {syncsBefore: seqs{2, 1}, afters: seqs{2}, want: []machine.RequestID{0}},
		"a repeated sync repeats nothing": {afters: seqs{1}, syncsAfter: seqs{1, 1}, want: []machine.RequestID{0}},
	} {
		t.Run(name, func(t *testing.T) {
			var q machine.Queue
			for _, seq := range c.syncsBefore {
				q.Synced(seq)
			}
			for id, after := range c.afters {
				var out machine.Output
				out.Reply(machine.RequestID(id), label("result"), after)
				q.Add(&out)
			}
			for _, seq := range c.syncsAfter {
				q.Synced(seq)
			}
			var got []machine.RequestID
			for _, e := range drain(&q) {
				got = append(got, e.ID)
			}
			require.Equal(t, c.want, got)
		})
	}
}

// naiveQueue sorts and scans all waiting effects after every change.
type naiveQueue struct {
	durable        machine.Seq
	waiting, ready []machine.Effect
}

func (q *naiveQueue) release() {
	slices.SortStableFunc(q.waiting, func(a, b machine.Effect) int { return cmp.Compare(a.After, b.After) })
	var rest []machine.Effect
	for _, e := range q.waiting {
		if e.After <= q.durable {
			q.ready = append(q.ready, e)
		} else {
			rest = append(rest, e)
		}
	}
	q.waiting = rest
}

func (q *naiveQueue) add(e machine.Effect) {
	q.waiting = append(q.waiting, e)
	q.release()
}

// The host may call Add and Synced while it has taken only some of the effects.
func TestQueueAgreesWithANaiveModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var q machine.Queue
		var model naiveQueue
		count := 0
		newLabel := func() label {
			count++
			return label(fmt.Sprint(count))
		}
		// Both sides of the durable batch stay likely as it advances.
		nearby := func() *rapid.Generator[machine.Seq] {
			highest := uint64(model.durable) + 3
			return rapid.Map(rapid.Uint64Range(0, highest), func(back uint64) machine.Seq { return machine.Seq(highest - back) })
		}
		t.Repeat(map[string]func(*rapid.T){
			"add": func(t *rapid.T) {
				var out machine.Output
				afters := rapid.SliceOfN(nearby(), 0, 3)
				for _, after := range afters.Draw(t, "sends") {
					m := newLabel()
					out.Send(2, m, after)
					model.add(machine.Effect{Kind: machine.SendEffect, After: after, To: 2, Message: m})
				}
				for _, after := range afters.Draw(t, "commands") {
					c := newLabel()
					out.Apply(c, after)
					model.add(machine.Effect{Kind: machine.ApplyEffect, After: after, Command: c})
				}
				for _, after := range afters.Draw(t, "replies") {
					r := newLabel()
					out.Reply(7, r, after)
					model.add(machine.Effect{Kind: machine.ReplyEffect, After: after, ID: 7, Result: r})
				}
				q.Add(&out)
				out.Reset()
			},
			"synced": func(t *rapid.T) {
				seq := nearby().Draw(t, "seq")
				q.Synced(seq)
				model.durable = max(model.durable, seq)
				model.release()
			},
			"next": func(t *rapid.T) {
				e, ok := q.Next()
				require.Equal(t, len(model.ready) > 0, ok)
				if ok {
					require.Equal(t, model.ready[0], e)
					model.ready = model.ready[1:]
				}
			},
			"drain": func(t *rapid.T) {
				require.True(t, slices.Equal(model.ready, drain(&q)))
				model.ready = nil
			},
		})

		// Nothing is lost.
		model.durable += 3
		model.release()
		q.Synced(model.durable)
		require.Empty(t, model.waiting)
		require.True(t, slices.Equal(model.ready, drain(&q)))
	})
}

// A host calls the queue at every step.
func TestQueueReusesItsMemory(t *testing.T) {
	var q machine.Queue
	var out machine.Output
	var message machine.Message = label("message")
	var seq machine.Seq
	allocations := testing.AllocsPerRun(100, func() {
		seq++
		out.Reset()
		out.Send(2, message, 0)
		out.Send(2, message, seq)
		q.Add(&out)
		q.Synced(seq)
		for ok := true; ok; {
			_, ok = q.Next()
		}
	})
	require.Zero(t, allocations)
}
