package fuzz

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/kv/causal/causaltest"
	"github.com/tenet-go/tenet/machine"
)

// FuzzCausalSchedules takes any bytes as a schedule of a causal store: sessions that
// move between three nodes, crashes, and an unreliable network. Each step is checked
// against the properties of causaltest.
func FuzzCausalSchedules(f *testing.F) {
	c := causaltest.Workload(3, 4, 16)
	c.PerMessage, c.LogSize, c.HoldSize, c.Crashes = 1, 2, 2, 2
	system, err := causaltest.System(c)
	require.NoError(f, err)
	fuzztest.Fuzz(f, system, fuzztest.Options{})
}

// FuzzDecodeCausal takes three strings of bytes as records and as messages of a causal
// store. Accepted bytes must be the same as the encoding of what they decode to. A
// node that gets the messages must write only records that can follow, and send only
// what can be read. Storage that takes the records must be the same as its summary.
func FuzzDecodeCausal(f *testing.F) {
	var none, both clock.Vector
	a := &causal.Update{Dot: both.Next(2), Rank: 1, Key: "a", Value: "1"}
	b := &causal.Update{Dot: both.Next(2), Rank: 2, Key: "b", Value: "2"}
	first, second := []*causal.Update{a}, []*causal.Update{b}
	for _, seed := range [][3]machine.Data{
		{causal.Updates{After: causal.ContextOf(first), List: second}, causal.Updates{List: first, More: true}, causal.Digest{Have: none}},
		{causal.Part{Of: both, Values: first}, causal.Part{Of: both, Offset: 1, Values: second, Last: true}, causal.Recent{a, b}},
		{causal.Part{Of: both, Values: []*causal.Update{a, b}, Last: true}, causal.Digest{}, causal.Fetch{Of: both, Offset: 1}},
		{causal.Batch{a}, causal.Part{Of: both, Values: first}, causal.Batch{b}},
	} {
		f.Add(seed[0].AppendTo(nil), seed[1].AppendTo(nil), seed[2].AppendTo(nil))
	}
	p, err := causal.NewProtocol(causal.Config{Nodes: []machine.NodeID{1, 2}, MessageBytes: 1, LogBytes: 2 * causal.Overhead})
	require.NoError(f, err)
	f.Fuzz(func(t *testing.T, x, y, z []byte) {
		var codec causal.Codec
		stored, written := p.Empty(1), p.Empty(1)
		node := p.Recover(1, written, &machine.Output{})
		var step func(machine.Input)
		step = func(in machine.Input) {
			var out machine.Output
			node.Step(in, &out)
			for _, s := range out.Sends {
				_, err := codec.DecodeMessage(s.Message.AppendTo(nil))
				require.NoError(t, err)
			}
			for _, r := range out.Records {
				require.NoError(t, written.Add(r))
			}
			if len(out.Records) > 0 {
				step(machine.Persisted{Seq: out.Seq})
			}
		}
		for _, bytes := range [][]byte{x, y, z} {
			if r, err := codec.DecodeRecord(bytes); err == nil {
				require.Equal(t, bytes, r.AppendTo(nil))
				_ = stored.Add(r) // it may not follow
			}
			if m, err := codec.DecodeMessage(bytes); err == nil {
				require.Equal(t, bytes, m.AppendTo(nil))
				step(machine.Receive{From: 2, Message: m})
				step(machine.Request{ID: 1, Op: causal.Write{Key: "a", Blind: true}})
				step(machine.Flush{})
			}
		}
		for _, storage := range []machine.Durable{stored, written} {
			summary := p.Empty(1)
			for _, r := range storage.(machine.Summarized).Records() {
				require.NoError(t, summary.Add(r))
			}
			require.Equal(t, storage.AppendTo(nil), summary.AppendTo(nil))
		}
	})
}
