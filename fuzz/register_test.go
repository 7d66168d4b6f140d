package fuzz

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
)

// FuzzRegisterSchedules takes any bytes as a schedule of a register that moves among
// five nodes, and is deleted.
func FuzzRegisterSchedules(f *testing.F) {
	c := paxosmodel.Moving()
	c.Deleters = 1
	system, err := paxosmodel.Register(c)
	require.NoError(f, err)
	fuzztest.Fuzz(f, system, fuzztest.Options{})
}

// FuzzDecodeQuorum: what decodes has these bytes as its encoding, and all of its members
// are a quorum.
func FuzzDecodeQuorum(f *testing.F) {
	f.Add("\x03\x03\x02\x02\x04\x05\x01\x03")
	f.Add("\x05\x01\x03\x01\x02\x03\x04\x02\x02\x01\x02\x01\x03")
	f.Fuzz(func(t *testing.T, encoded string) {
		if s, err := quorum.Decode(encoded); err == nil {
			require.Equal(t, encoded, s.Encode())
			all := quorum.Set(1)<<len(s.Members()) - 1
			require.True(t, s.Phase1(all) && s.Phase2(all))
		}
	})
}

// FuzzDecodeRegister gives what decodes as messages to a node of a register that reads.
// Each has one encoding, and none makes the node panic, or write what it cannot start
// from.
func FuzzDecodeRegister(f *testing.F) {
	const moved = "\x7e\x01\x04\x01\x02\x01\x02\x03\x01\x01\x02\x00\x00\x00" // to nodes 1 and 2
	own := paxos.Ballot{Round: 1, Proposer: 1}
	seeds := []machine.Message{
		register.Handover{Vote: paxos.Vote{Ballot: paxos.Ballot{Round: register.EpochRounds}, Value: moved}},
		register.Behind{Epoch: 1}, register.Referral{Cell: moved}, paxos.Decision{Value: "\x7f" + moved},
		paxos.Promise{Ballot: own, Vote: paxos.Vote{Ballot: own, Value: moved}}, paxos.Accepted{Ballot: own}, paxos.Accept{Ballot: own, Value: moved},
	}
	for i, m := range seeds {
		f.Add(m.AppendTo(nil), seeds[(i+1)%len(seeds)].AppendTo(nil))
	}
	first, err := quorum.Majority(1, 2, 3)
	require.NoError(f, err)
	p, err := register.New(first, 0)
	require.NoError(f, err)
	f.Fuzz(func(t *testing.T, one, two []byte) {
		inputs := []machine.Input{machine.Request{ID: 1, Op: paxos.Join{New: true}}, machine.Request{ID: 2, Op: register.Read{}}}
		for _, b := range [][]byte{one, two} {
			if m, err := (register.Codec{}).DecodeMessage(b); err == nil {
				require.Equal(t, b, m.AppendTo(nil))
				inputs = append(inputs, machine.Receive{From: 2, Message: m})
			}
		}
		storage := p.Empty(1)
		n := p.Recover(1, storage, &machine.Output{})
		for _, in := range inputs {
			for in != nil {
				var out machine.Output
				n.Step(in, &out)
				in = nil
				for _, r := range out.Records {
					require.NoError(t, storage.Add(r))
					in = machine.Persisted{Seq: out.Seq}
				}
			}
		}
		p.Recover(1, storage, &machine.Output{})
	})
}
