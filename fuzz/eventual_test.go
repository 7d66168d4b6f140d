package fuzz

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/kv/eventual/eventualtest"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

// FuzzEventualSchedules lets the fuzzer choose what happens to four nodes of an
// eventually consistent store, whose ring changes.
func FuzzEventualSchedules(f *testing.F) {
	c := eventualtest.Workload(4, 10, 1, false)
	c.Crashes = 2
	system, err := eventualtest.System(c)
	require.NoError(f, err)
	fuzztest.Fuzz(f, system, fuzztest.Options{})
}

// FuzzDecodeEventual gives a node of that store any record and any packet.
// Accepted bytes must be the encoding of what they decode to, and all that the
// node then sends and writes can be read.
func FuzzDecodeEventual(f *testing.F) {
	nodes := []ring.Node{{ID: 1}, {ID: 2}, {ID: 3, Zone: "z"}}
	protocol, err := eventual.NewProtocol(eventual.Config{Nodes: nodes, Partitions: 1, PageKeys: 1})
	require.NoError(f, err)
	dot := clock.Dot{Node: 2, Count: 3}
	seen := eventual.DotsOf(dot)
	e := eventual.Entry{Key: "k", Siblings: []eventual.Sibling{{Dot: dot, Value: "v"}}, Seen: seen}
	record := eventual.Update{Count: 1, Entries: []eventual.Entry{e, {Key: "l", Seen: seen}}}
	sweep := eventual.Sweep{Purpose: eventual.Handoff, Promise: seen}
	for _, m := range []eventual.Message{
		eventual.Put{Request: 1, Entry: e}, eventual.Ack{Request: 1}, eventual.Get{Key: "k"}, eventual.Got{Request: 1, Entry: e}, eventual.Digest{},
		eventual.Root{Covered: seen}, eventual.Pull{Sweep: sweep}, eventual.Sums{Sweep: sweep, Children: make([]eventual.Sum, 3)},
		eventual.Page{Sweep: sweep, Covered: seen, Entries: []eventual.Entry{e}}, eventual.Done{Sweep: sweep},
		eventual.Ring{Version: 1, Replicas: 3, Partitions: 1, Nodes: nodes, Previous: nodes},
	} {
		f.Add(record.AppendTo(nil), eventual.Packet{Epoch: protocol.Empty(1).(*eventual.Storage).Epoch(), Messages: []eventual.Message{m}}.AppendTo(nil))
	}
	f.Fuzz(func(t *testing.T, record, packet []byte) {
		var codec eventual.Codec
		storage := protocol.Empty(1)
		if r, err := codec.DecodeRecord(record); err == nil {
			require.Equal(t, record, r.AppendTo(nil))
			_ = storage.Add(r) // it may not fit the configuration
		}
		m, err := codec.DecodeMessage(packet)
		if err != nil {
			return
		}
		require.Equal(t, packet, m.AppendTo(nil))
		var out machine.Output
		node := protocol.Recover(1, storage, &out)
		for _, in := range []machine.Input{
			machine.Request{ID: 1, Op: eventual.Read{Key: "k"}}, machine.Receive{From: 2, Message: m}, machine.Fire{Timer: eventual.PeerTimer{Peer: 2}}, machine.Flush{},
		} {
			out.Reset()
			node.Step(in, &out)
		}
		for _, s := range out.Sends {
			_, err := codec.DecodeMessage(s.Message.AppendTo(nil))
			require.NoError(t, err)
		}
		for _, r := range out.Records {
			decoded, err := codec.DecodeRecord(r.AppendTo(nil))
			require.NoError(t, err)
			require.NoError(t, storage.Add(decoded))
		}
	})
}
