package paxos_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

var _ machine.Codec = paxos.Codec{}

func genBallot(t *rapid.T) paxos.Ballot {
	return paxos.Ballot{Round: rapid.Uint64().Draw(t, "round"), Proposer: machine.NodeID(rapid.Uint32().Draw(t, "proposer"))}
}

func genVote(t *rapid.T) paxos.Vote {
	v := paxos.Vote{Ballot: genBallot(t), Value: rapid.String().Draw(t, "value")}
	if v.Ballot == (paxos.Ballot{}) {
		return paxos.Vote{}
	}
	return v
}

func genMessage(t *rapid.T) machine.Message {
	b, value := genBallot(t), rapid.String().Draw(t, "value")
	return rapid.SampledFrom([]machine.Message{
		paxos.Prepare{Ballot: b}, paxos.Promise{Ballot: b, Vote: genVote(t)}, paxos.Accept{Ballot: b, Value: value}, paxos.Accepted{Ballot: b},
		paxos.Reject{Ballot: b, Round: rapid.Uint64().Draw(t, "round")}, paxos.Decision{Value: value}, paxos.Inquiry{},
	}).Draw(t, "message")
}

func genRecord(t *rapid.T) machine.Record {
	return rapid.SampledFrom([]machine.Record{
		paxos.RoundRecord{Round: rapid.Uint64().Draw(t, "round")}, paxos.JoinRecord{New: rapid.Bool().Draw(t, "new")},
		paxos.PromiseRecord{Ballot: genBallot(t)}, paxos.VoteRecord{Vote: genVote(t)}, paxos.DecisionRecord{Value: rapid.String().Draw(t, "value")},
	}).Draw(t, "record")
}

func TestMessagesAndRecordsRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := genMessage(t)
		decoded, err := paxos.Codec{}.DecodeMessage(m.AppendTo(nil))
		require.NoError(t, err)
		require.Equal(t, m, decoded)
		r := genRecord(t)
		record, err := paxos.Codec{}.DecodeRecord(r.AppendTo(nil))
		require.NoError(t, err)
		require.Equal(t, r, record)
	})
}

// TestDifferentValuesDiffer: different values have different encodings and different
// strings.
func TestDifferentValuesDiffer(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b := genMessage(t), genMessage(t)
		require.Equal(t, a.String() == b.String(), string(a.AppendTo(nil)) == string(b.AppendTo(nil)), "%v, %v", a, b)
		r, s := genRecord(t), genRecord(t)
		require.Equal(t, r.String() == s.String(), string(r.AppendTo(nil)) == string(s.AppendTo(nil)), "%v, %v", r, s)
	})
}

func TestDecodersSayWhatIsWrong(t *testing.T) {
	for want, b := range map[string][]byte{
		"the kind of message is missing":                 {},
		"8 is not a known message type":                  {8},
		"a node is cut off":                              {1, 1},
		"a node is 4294967296, expected at most":         {1, 1, 0x80, 0x80, 0x80, 0x80, 0x10},
		"there is the value \"x\" without a ballot":      {2, 1, 1, 0, 0, 1, 'x'},
		"the length of the value is 5, but 1 bytes":      {6, 5, 'x'},
		"the encoding has ended, but 1 bytes":            {7, 0},
		"paxos: message: malformed encoding, before byt": {5, 1, 1},
	} {
		_, err := paxos.Codec{}.DecodeMessage(b)
		require.ErrorIs(t, err, wire.ErrMalformed)
		require.ErrorContains(t, err, want)
	}
	for want, b := range map[string][]byte{
		"the kind of record is missing":                  {},
		"6 is not a known record type":                   {6},
		"whether the cluster is new is 2, expected 0 or": {2, 2},
		"paxos: record: malformed encoding":              {1},
	} {
		_, err := paxos.Codec{}.DecodeRecord(b)
		require.ErrorIs(t, err, wire.ErrMalformed)
		require.ErrorContains(t, err, want)
	}
}
