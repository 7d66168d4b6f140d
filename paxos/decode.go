package paxos

import (
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Codec decodes messages and records. It is a machine.Codec. It accepts only what
// AppendTo appends: each value has one encoding.
type Codec struct{}

// DecodeMessage decodes a message.
func (Codec) DecodeMessage(b []byte) (machine.Message, error) {
	r := wire.NewReader(b)
	return wire.Finish(r, "paxos: message", readMessage(r))
}

func readMessage(r *wire.Reader) machine.Message {
	switch tag := r.Byte("the kind of message"); tag {
	case tagPrepare:
		return Prepare{readBallot(r)}
	case tagPromise:
		return Promise{readBallot(r), readVote(r)}
	case tagAccept:
		return Accept{readBallot(r), r.String("the value")}
	case tagAccepted:
		return Accepted{readBallot(r)}
	case tagReject:
		return Reject{readBallot(r), r.Uvarint("the round")}
	case tagDecision:
		return Decision{r.String("the value")}
	case tagInquiry:
		return Inquiry{}
	default:
		r.Fail("%d is not a known message type", tag)
		return nil
	}
}

// DecodeRecord decodes a record.
func (Codec) DecodeRecord(b []byte) (machine.Record, error) {
	r := wire.NewReader(b)
	return wire.Finish(r, "paxos: record", readRecord(r))
}

func readRecord(r *wire.Reader) machine.Record {
	switch tag := r.Byte("the kind of record"); tag {
	case tagRound:
		return RoundRecord{r.Uvarint("the round")}
	case tagJoin:
		return JoinRecord{r.Bool("whether the cluster is new")}
	case tagPromised:
		return PromiseRecord{readBallot(r)}
	case tagVote:
		return VoteRecord{readVote(r)}
	case tagDecided:
		return DecisionRecord{r.String("the value")}
	default:
		r.Fail("%d is not a known record type", tag)
		return nil
	}
}

func readBallot(r *wire.Reader) Ballot { return Ballot{r.Uvarint("the round"), r.Node()} }

// readVote reads a vote, which has no value if it is none: otherwise there would
// be two values with the same string.
func readVote(r *wire.Reader) Vote {
	v := Vote{readBallot(r), r.String("the value")}
	if v.Ballot == (Ballot{}) && v.Value != "" {
		r.Fail("there is the value %q without a ballot", v.Value)
	}
	return v
}
