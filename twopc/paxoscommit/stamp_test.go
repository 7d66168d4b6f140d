package paxoscommit_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

func stamping(t *testing.T, acceptors ...machine.NodeID) *paxoscommit.Protocol {
	t.Helper()
	p, err := paxoscommit.New(paxoscommit.Config{Nodes: []machine.NodeID{1, 2, 3}, Acceptors: acceptors, Stamp: true})
	require.NoError(t, err)
	return p
}

func TestStorageRejectsOtherAcceptors(t *testing.T) {
	p, other := stamping(t, 1, 3), stamping(t, 3)
	var out machine.Output
	p.Recover(1, p.Empty(1), &machine.Output{}).Step(machine.Request{ID: 1, Op: twopc.Begin{}}, &out)
	require.Len(t, out.Records, 1)
	record, bare := out.Records[0], paxoscommit.EpochRecord{Epoch: 1}

	encoded := record.AppendTo(nil)
	require.Equal(t, bare.AppendTo([]byte{2, 1, 3}), encoded, "the format of released nodes")
	decoded, err := p.Codec().DecodeRecord(encoded)
	require.NoError(t, err)
	require.Equal(t, record, decoded)
	_, err = other.Codec().DecodeRecord(encoded)
	require.ErrorContains(t, err, "written with the acceptors [1 3], but this node has [3]")
	_, err = p.Codec().DecodeRecord(encoded[:3])
	require.Error(t, err)

	require.ErrorContains(t, other.Empty(1).Add(record), "expected a record with the acceptors [3]")
	s := p.Empty(1).Clone()
	require.Error(t, s.Add(bare))
	require.NoError(t, s.Add(record))
	require.Equal(t, out.Records, s.(machine.Summarized).Records())
}

func TestMessagesNeedTheOwnAcceptors(t *testing.T) {
	p := stamping(t, 1, 3)
	deliver := func(m machine.Message) (out machine.Output) {
		p.Recover(1, p.Empty(1), &machine.Output{}).Step(machine.Receive{From: 3, Message: m}, &out)
		return out
	}
	require.Zero(t, deliver(paxoscommit.Inquiry{}))
	require.Zero(t, deliver(paxoscommit.Stamped{Acceptors: twopc.NodeSet{3}, Data: paxoscommit.Inquiry{}}))

	out := deliver(paxoscommit.Stamped{Acceptors: twopc.NodeSet{1, 3}, Data: paxoscommit.Inquiry{}})
	require.Len(t, out.Sends, 1)
	decoded, err := p.Codec().DecodeMessage(out.Sends[0].Message.AppendTo(nil))
	require.NoError(t, err)
	require.Equal(t, out.Sends[0].Message.String(), decoded.String())
}
