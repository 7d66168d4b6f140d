package vr

import (
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
)

// The first byte of each message. Those of Raft and Multi-Paxos are lower.
const (
	tagPrepare = iota + 0xc0
	tagPrepareOK
	tagStartViewChange
	tagDoViewChange
	tagGetState
	tagNewState
	tagChunk
	tagOffer
	tagQuery
	tagConfirm
	tagBeat
	tagTakeOver
)

// The first byte of each record.
const (
	tagEntered = iota + 0xe0
	tagLogged
	tagAdopted
	tagCheckpoint
	tagReceived
)

// The first byte of each request and command.
const (
	tagChangeView = iota + 1
	tagResign
	tagPropose
	tagReadIndex
	tagTakeSnapshot
	tagHandOver
	tagExecute
	tagRestore
)

// encode appends the canonical encodings of fields to b.
func encode(b []byte, fields ...any) []byte {
	for _, f := range fields {
		switch f := f.(type) {
		case uint64:
			b = wire.AppendUint(b, f)
		case machine.NodeID:
			b = wire.AppendUint(b, f)
		case machine.RequestID:
			b = wire.AppendUint(b, f)
		case quorum.Set:
			b = wire.AppendUint(b, f)
		case time.Duration:
			b = wire.AppendUint(b, f)
		case machine.Blob:
			b = wire.AppendUints(b, f.Index, f.Handle, f.Size)
		case Strategy:
			b = append(b, byte(f))
		case bool:
			b = wire.AppendBool(b, f)
		case string:
			b = wire.AppendString(b, f)
		case []string:
			b = wire.AppendStrings(b, f)
		case []uint64:
			b = wire.AppendUintList(b, f)
		case []machine.NodeID:
			b = wire.AppendUintList(b, f)
		case []machine.RequestID:
			b = wire.AppendUintList(b, f)
		default:
			panic("vr: a field has no encoding")
		}
	}
	return b
}

// Codec decodes messages and records. It refuses the heartbeats of nodes with
// another strategy, so that the host reports them.
type Codec struct{ Strategy Strategy }

// DecodeMessage implements machine.Codec.
func (c Codec) DecodeMessage(b []byte) (m machine.Message, err error) {
	r := reader{wire.NewReader(b)}
	switch tag := r.Byte("the kind of message"); tag {
	case tagPrepare:
		m = Prepare{r.number("view"), r.number("start"), r.chain(), r.number("after"), r.entries(), r.number("commit")}
	case tagPrepareOK:
		m = PrepareOK{r.number("view"), r.number("op")}
	case tagStartViewChange:
		m = StartViewChange{r.number("view")}
	case tagDoViewChange:
		m = DoViewChange{r.number("view"), Stamp{r.number("last normal view"), r.number("op")}}
	case tagGetState:
		m = GetState{r.number("view"), r.number("after"), Received{r.blob(), r.number("offset")}}
	case tagNewState:
		m = NewState{r.number("view"), r.number("after"), r.entries(), r.number("commit")}
	case tagChunk:
		m = Chunk{r.number("view"), r.blob(), r.number("offset"), r.number("length")}
	case tagOffer:
		m = Offer{r.number("view"), r.number("index")}
	case tagQuery:
		m = Query{r.number("view"), machine.RequestID(r.Uvarint("read"))}
	case tagConfirm:
		m = Confirm{r.number("view"), machine.RequestID(r.Uvarint("read")), r.Bool("current"), r.number("commit")}
	case tagBeat:
		if s := Strategy(r.Byte("strategy")); s != c.Strategy {
			r.Fail("the sender runs %v, expected %v", s, c.Strategy)
		}
		m = Beat{c.Strategy, r.number("view"), r.number("op"), quorum.Set(r.Uvarint("hears")), r.Bool("leads"), r.Bool("stranded"), r.Bool("behind")}
	case tagTakeOver:
		m = TakeOver{r.number("view")}
	default:
		r.Fail("the kind of message is %d, expected %d to %d", tag, tagPrepare, tagTakeOver)
	}
	return wire.Finish(r.Reader, "vr: decode a message", m)
}

// DecodeRecord implements machine.Codec.
func (Codec) DecodeRecord(b []byte) (record machine.Record, err error) {
	r := reader{wire.NewReader(b)}
	switch tag := r.Byte("the kind of record"); tag {
	case tagEntered:
		record = Entered{r.number("view")}
	case tagLogged:
		record = Logged{r.number("after"), r.entries(), r.number("commit")}
	case tagAdopted:
		record = Adopted{r.number("commit"), r.entries()}
	case tagCheckpoint:
		record = Checkpoint{r.blob()}
	case tagReceived:
		record = Received{r.blob(), r.number("offset")}
	default:
		r.Fail("the kind of record is %d, expected %d to %d", tag, tagEntered, tagReceived)
	}
	return wire.Finish(r.Reader, "vr: decode a record", record)
}

type reader struct{ *wire.Reader }

// mostNumber bounds views, indexes and sizes, so that their sums do not overflow.
const mostNumber = 1 << 62

func (r reader) number(what string) uint64 { return r.AtMost(what, mostNumber) }

func (r reader) blob() machine.Blob {
	return machine.Blob{Index: r.number("snapshot index"), Handle: r.Uvarint("snapshot handle"), Size: r.number("snapshot size")}
}

func (r reader) chain() []machine.NodeID {
	chain := make([]machine.NodeID, r.Count("members"))
	for i := range chain {
		chain[i] = r.Node()
	}
	return chain
}

func (r reader) entries() []string {
	entries := make([]string, r.Count("entries"))
	r.ShareShortStrings(len(entries))
	for i := range entries {
		entries[i] = r.String("entry")
	}
	return entries
}
