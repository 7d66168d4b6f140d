package shard

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// world is three shards, which begin at "", "h" and "p", without logs. A test
// decides which driver has its next round.
type world struct {
	*testing.T
	states []*State
	began  uint64
}

var splits = Splits{"h", "p"}

func newWorld(t *testing.T) *world {
	w := &world{T: t}
	for i := range splits.Shards() {
		w.states = append(w.states, NewState())
		require.Equal(t, Done, w.do(i, Open{splits, i}).Outcome)
	}
	return w
}

func (w *world) do(shard int, c Command) Answer {
	w.Helper()
	a, err := DecodeAnswer(w.states[shard].Apply(0, string(c.AppendTo(nil))))
	require.NoError(w, err)
	return a
}

func image(t testing.TB, s *State) []byte {
	var b bytes.Buffer
	n, err := s.Snapshot().WriteTo(&b)
	require.NoError(t, err)
	require.EqualValues(t, b.Len(), n)
	return b.Bytes()
}

// restart replaces each shard by what its snapshot restores.
func (w *world) restart() {
	for i, s := range w.states {
		w.states[i] = NewState()
		require.NoError(w, w.states[i].Restore(bytes.NewReader(image(w, s))))
	}
}

// begin begins a transaction that is younger than all before it. Its driver works
// in place, like a client's. Package shardtest covers drivers that are copied.
func (w *world) begin(view bool) *Driver {
	w.began++
	d := NewDriver(splits, ID{w.began, w.began}, view, 0)
	d.InPlace = true
	return d
}

// round carries out the requests of a driver, and returns its stage after them.
func (w *world) round(d *Driver) Stage {
	answers := make([]Answer, len(d.Requests))
	for i, r := range d.Requests {
		answers[i] = w.do(r.Shard, r.Command)
	}
	d.Hear(answers)
	return d.Stage
}

// drive carries out requests until there are no more, or the driver is blocked.
func (w *world) drive(d *Driver) Stage {
	for i := 0; i < 10 && len(d.Requests) > 0; i++ {
		w.round(d)
	}
	return d.Stage
}

// read returns the keys and values of a span, or the stage in which the read is
// stuck or has failed.
func (w *world) read(d *Driver, span kv.Span) (text string) {
	if d.Read(kv.Get(span)); w.drive(d) != Running {
		return d.Stage.String()
	}
	for _, p := range d.Result.Results[0].Pairs {
		text += p.Key + "=" + p.Value
	}
	return text
}

// commit asks a driver to put keys, and carries out nothing yet.
func (w *world) commit(d *Driver, value string, keys ...string) *Driver {
	t := new(kv.Txn)
	for _, key := range keys {
		t.Then = append(t.Then, kv.Put(key, value))
	}
	d.Commit(t, func(shard int) uint64 { return w.states[shard].Epoch() })
	return d
}

// put puts keys in the first attempt of a new transaction.
func (w *world) put(value string, keys ...string) Stage {
	return w.drive(w.commit(w.begin(false), value, keys...))
}

// retry begins the next attempt.
func (w *world) retry(d *Driver) Stage {
	d.Retry()
	return w.drive(d)
}

// help carries out all errands.
func (w *world) help() {
	for _, s := range w.states {
		for _, e := range s.Errands() {
			w.relay(e.Request)
		}
	}
}

func (w *world) relay(requests ...Request) {
	for _, r := range requests {
		w.relay(w.do(r.Shard, r.Command).Sends...)
	}
}

func (w *world) requireNothingLeft() {
	w.Helper()
	for _, s := range w.states {
		require.Empty(w, s.Errands())
		require.Empty(w, s.eras)
		require.Empty(w, s.participant.Branches())
	}
}

func key(k string) kv.Span { return kv.Span{Key: k} }
