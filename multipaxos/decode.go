package multipaxos

import (
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// Codec decodes messages and records. It is a machine.Codec. It accepts only what
// AppendTo appends: each value has one encoding. It does not check whether a node
// of the cluster could have sent or written the value.
//
// The short entries of one message may share one copy of their bytes, which stays in
// memory as long as one of these entries does.
type Codec struct{}

// DecodeMessage decodes a message.
func (Codec) DecodeMessage(b []byte) (machine.Message, error) {
	r := wire.NewReader(b)
	return wire.Finish(r, "multipaxos: message", readMessage(r))
}

func readMessage(r *wire.Reader) machine.Message {
	switch tag := r.Byte("the kind of message"); tag {
	case tagAccept:
		return readAccept(r)
	case tagAccepted:
		return readAccepted(r)
	default:
		return readOtherMessage(tag, r)
	}
}

func readAccept(r *wire.Reader) Accept {
	chosen := readIndex(r)
	return Accept{readVotes(r), chosen}
}

func readAccepted(r *wire.Reader) Accepted {
	return Accepted{readBallot(r), readIndex(r), readIndex(r), readLife(r)}
}

// readOtherMessage reads the rest of a message that is neither an Accept nor an
// Accepted.
func readOtherMessage(tag byte, r *wire.Reader) machine.Message {
	switch tag {
	case tagHeartbeat:
		return Heartbeat{readBallot(r), readRound(r), r.Bool("whether it asks what is accepted")}
	case tagHeartbeatResponse:
		return HeartbeatResponse{readBallot(r), readRound(r), readIndex(r), readLife(r)}
	case tagReadRequest:
		return ReadRequest{readRequestID(r)}
	case tagReadResponse:
		return ReadResponse{readRequestID(r), readIndex(r)}
	default:
		return readRareMessage(tag, r)
	}
}

// readRareMessage reads the rest of a message that is only sent when the leader
// changes or a node has missed much.
func readRareMessage(tag byte, r *wire.Reader) machine.Message {
	switch tag {
	case tagCanvass:
		return Canvass{readBallot(r), readIndex(r), readIndex(r)}
	case tagSupport:
		return Support{readBallot(r), readLife(r)}
	case tagPrepare:
		return Prepare{readBallot(r), readIndex(r), readBallot(r)}
	case tagPromise:
		return readPromise(r)
	case tagDismiss:
		return Dismiss{}
	case tagDigest:
		return Digest{readBallot(r), readIndex(r), r.String("the checksums")}
	case tagReject:
		return Reject{readBallot(r)}
	case tagTakeOver:
		return TakeOver{readBallot(r)}
	case tagSnapshotRequest:
		return SnapshotRequest{readBallot(r), readBlob(r), readOffset(r), r.Uvarint("the length of the chunk"), readRoster(r)}
	case tagSnapshotResponse:
		return SnapshotResponse{readBallot(r), readBlob(r), readOffset(r)}
	default:
		refuse(r, tag, "message")
		return nil
	}
}

// refuse notes that a tag is not one of this package.
func refuse(r *wire.Reader, tag byte, what string) {
	if tag < firstTag {
		r.Fail("%d is not a Multi-Paxos %s type; it belongs to another protocol, such as Raft", tag, what)
		return
	}
	r.Fail("%d is not a known %s type", tag, what)
}

func readPromise(r *wire.Reader) Promise {
	m := Promise{Ballot: readBallot(r), More: r.Bool("whether there are more votes"), Life: readLife(r)}
	if n := r.CountOf("the number of ballots", minVotesBytes); n > 0 {
		m.Votes = make([]Votes, n)
	}
	for i := range m.Votes {
		m.Votes[i] = readVotes(r)
		if r.Failed() {
			return Promise{}
		}
	}
	return m
}

// DecodeRecord decodes a record.
func (Codec) DecodeRecord(b []byte) (machine.Record, error) {
	r := wire.NewReader(b)
	return wire.Finish(r, "multipaxos: record", readRecord(r))
}

func readRecord(r *wire.Reader) machine.Record {
	switch tag := r.Byte("the kind of record"); tag {
	case tagPromised:
		return Promised{readBallot(r), readIndex(r)}
	case tagVoted:
		chosen := readIndex(r)
		return Voted{readVotes(r), chosen}
	case tagCompact:
		return Compact{readBlob(r), readIndex(r)}
	case tagChunk:
		return Chunk{readBlob(r), readOffset(r)}
	case tagInstall:
		return Install{Snapshot: readBlob(r)}
	case tagInstallWithRoster:
		record := Install{readBlob(r), r.String("the roster")}
		checkRoster(r, record.Roster)
		return record
	case tagJoined:
		return Joined{readLife(r)}
	default:
		refuse(r, tag, "record")
		return nil
	}
}

// Decoder decodes the same messages as Codec, but reuses memory. It is for hosts
// that receive many messages. Its zero value is ready to use.
//
// An Accept or Accepted is returned as a pointer to memory of the decoder. The
// pointer is valid until the next message is decoded, so give the message to the
// Node before that. The Node keeps only the data of entries, whose memory is never
// reused.
type Decoder struct {
	accept   Accept
	accepted Accepted
	entries  []Entry
}

// DecodeMessage decodes a message. It keeps no reference to b.
func (d *Decoder) DecodeMessage(b []byte) (machine.Message, error) {
	return d.decode(wire.NewReader(b))
}

// DecodeInPlace decodes a message without copying the data of its entries, which
// remain parts of b. So b must not change afterwards, and it stays in memory as
// long as one of the entries does. It is for large messages that were each received
// into their own buffer.
func (d *Decoder) DecodeInPlace(b []byte) (machine.Message, error) {
	return d.decode(wire.InPlace(b))
}

func (d *Decoder) decode(r *wire.Reader) (machine.Message, error) {
	return wire.Finish(r, "multipaxos: message", d.readMessage(r))
}

func (d *Decoder) readMessage(r *wire.Reader) machine.Message {
	switch tag := r.Byte("the kind of message"); tag {
	case tagAccept:
		chosen := readIndex(r)
		d.accept = Accept{d.readVotes(r), chosen}
		return &d.accept
	case tagAccepted:
		d.accepted = readAccepted(r)
		return &d.accepted
	default:
		return readOtherMessage(tag, r)
	}
}

// readVotes reads votes. A part of a message may follow.
func readVotes(r *wire.Reader) Votes {
	v, count := beginVotes(r)
	if count == 0 {
		return v
	}
	entries := make([]Entry, count)
	for i := range entries {
		entries[i] = readEntry(r)
		if r.Failed() {
			return Votes{}
		}
	}
	return Votes{v.Ballot, v.First, entries}
}

// readVotes reads votes into the decoder's memory. A Codec does not share this loop,
// so that the code proof can see that it writes to no entries of a node.
func (d *Decoder) readVotes(r *wire.Reader) Votes {
	v, count := beginVotes(r)
	if count == 0 {
		return v
	}
	if count > cap(d.entries) {
		d.entries = make([]Entry, count)
	}
	clear(d.entries[min(count, len(d.entries)):])
	d.entries = d.entries[:count]
	for i := range d.entries {
		d.entries[i] = readEntry(r)
		if r.Failed() {
			return Votes{}
		}
	}
	return Votes{v.Ballot, v.First, d.entries}
}

// beginVotes reads what precedes the entries of votes.
func beginVotes(r *wire.Reader) (v Votes, count int) {
	v = Votes{Ballot: readBallot(r), First: readIndex(r)}
	count = r.CountOf("the number of entries", minEntryBytes)
	if count > 1 { // the data of a single entry is copied alone, without the few bytes before it
		r.ShareShortStrings(count)
	}
	return v, count
}

func readEntry(r *wire.Reader) Entry {
	e := Entry{paxos.Ballot{Round: r.Uvarint("the round of a ballot"), Proposer: r.Node()}, r.String("the data")}
	if e.IsRoster() {
		checkRoster(r, e.Data)
	}
	return e
}

const (
	// minEntryBytes is the size of the smallest encoded entry: its ballot and the
	// length of its data.
	minEntryBytes = 3
	// minVotesBytes is the size of the smallest encoded Votes: their ballot, their
	// first slot and the number of their entries.
	minVotesBytes = 4
)

// readRoster reads an encoded roster, or "".
func readRoster(r *wire.Reader) string {
	data := r.String("the roster")
	if data != "" {
		checkRoster(r, data)
	}
	return data
}

func checkRoster(r *wire.Reader, data string) {
	if _, err := DecodeRoster(data); err != nil {
		r.Fail("%v", err)
	}
}

func readBallot(r *wire.Reader) paxos.Ballot {
	return paxos.Ballot{Round: r.Uvarint("the round of a ballot"), Proposer: r.Node()}
}

func readBlob(r *wire.Reader) machine.Blob {
	return machine.Blob{Index: readIndex(r), Size: r.Uvarint("the size of the snapshot"), Handle: r.Uvarint("the handle of the snapshot")}
}

func readIndex(r *wire.Reader) Index   { return r.Uvarint("a slot") }
func readLife(r *wire.Reader) uint64   { return r.Uvarint("the life") }
func readRound(r *wire.Reader) uint64  { return r.Uvarint("the round") }
func readOffset(r *wire.Reader) uint64 { return r.Uvarint("the offset") }

func readRequestID(r *wire.Reader) machine.RequestID {
	return machine.RequestID(r.Uvarint("the request"))
}
