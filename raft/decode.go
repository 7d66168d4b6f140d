package raft

import (
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Codec decodes messages and records. It is a machine.Codec. It accepts only
// what AppendTo appends: each value has one encoding. It does not check whether
// a node of the cluster could have sent or written the value.
//
// The short entries of one message may share one copy of their bytes, which
// stays in memory as long as one of these entries does.
type Codec struct{}

// DecodeMessage decodes a message.
func (Codec) DecodeMessage(b []byte) (machine.Message, error) {
	r := wire.NewReader(b)
	return wire.Finish(r, "raft: message", readMessage(r))
}

func readMessage(r *wire.Reader) machine.Message {
	switch tag := r.Byte("the kind of message"); tag {
	case tagAppendRequest:
		return readAppendRequest(r)
	case tagAppendResponse:
		return readAppendResponse(r)
	default:
		return readRareMessage(tag, r)
	}
}

// readRareMessage reads the rest of a message that is neither an AppendRequest
// nor an AppendResponse.
func readRareMessage(tag byte, r *wire.Reader) machine.Message {
	switch tag {
	case tagVoteRequest, tagTransferVoteRequest:
		return VoteRequest{readTerm(r), r.Bool("whether it is a pre-vote"), readIndex(r), readTerm(r), tag == tagTransferVoteRequest}
	case tagTimeoutNow:
		return TimeoutNow{readTerm(r)}
	case tagVoteResponse:
		return VoteResponse{readTerm(r), r.Bool("whether it is a pre-vote"), r.Bool("the vote")}
	case tagSnapshotRequest, tagSnapshotRequest | tagExtended:
		return SnapshotRequest{readTerm(r), readSnapshot(tag, r), readOffset(r), r.Uvarint("the length of the chunk"), readRound(r)}
	case tagSnapshotResponse, tagSnapshotResponse | tagExtended:
		return SnapshotResponse{readTerm(r), readSnapshot(tag, r), readOffset(r), readRound(r)}
	case tagBareSnapshot | tagExtended:
		return BareSnapshot{readTerm(r), readSnapshot(tag, r)}
	case tagDismissal:
		return Dismissal{}
	case tagCall:
		return Call{}
	case tagSleepRequest:
		return SleepRequest{readTerm(r), readIndex(r)}
	case tagRepairRequest:
		return RepairRequest{r.Uvarint("the nonce")}
	case tagRepairResponse:
		return RepairResponse{readTerm(r), r.Uvarint("the nonce"), readIndex(r)}
	case tagDigest:
		return Digest{readTerm(r), readIndex(r), r.String("the checksums")}
	case tagReadRequest:
		return ReadRequest{readRequestID(r)}
	case tagReadResponse:
		return ReadResponse{readRequestID(r), readIndex(r)}
	case tagHeartbeat:
		return Heartbeat{readTerm(r), readRound(r)}
	case tagHeartbeatResponse:
		return HeartbeatResponse{readTerm(r), readRound(r)}
	default:
		refuse(r, tag, "message")
		return nil
	}
}

func readAppendRequest(r *wire.Reader) (m AppendRequest) {
	m.read(r)
	return m
}

func (m *AppendRequest) read(r *wire.Reader) {
	m.Term, m.PrevIndex, m.PrevTerm = readTerm(r), readIndex(r), readTerm(r)
	m.Commit, m.Round = readIndex(r), readRound(r)
	m.Entries = readEntries(r)
}

func readAppendResponse(r *wire.Reader) (m AppendResponse) {
	m.read(r)
	return m
}

func (m *AppendResponse) read(r *wire.Reader) {
	m.Term, m.Rejected, m.Index = readTerm(r), r.Bool("whether it is rejected"), readIndex(r)
	m.HintIndex, m.HintTerm, m.Round = readIndex(r), readTerm(r), readRound(r)
	if !m.Rejected && (m.HintIndex != 0 || m.HintTerm != 0) {
		r.Fail("the hint is %d:%d although nothing is rejected, expected 0:0", m.HintIndex, m.HintTerm)
	}
}

// DecodeRecord decodes a record.
func (Codec) DecodeRecord(b []byte) (machine.Record, error) {
	r := wire.NewReader(b)
	return wire.Finish(r, "raft: record", readRecord(r))
}

func readRecord(r *wire.Reader) machine.Record {
	switch tag := r.Byte("the kind of record"); tag {
	case tagHardState:
		return HardState{readTerm(r), r.Node()}
	case tagStanding:
		return Standing{r.Uvarint("the nonce"), r.Bool("whether the node is removed")}
	case tagAppend:
		return Append{readIndex(r), readEntries(r)}
	case tagCompact, tagCompact | tagExtended:
		return Compact{readSnapshot(tag, r), readIndex(r)}
	case tagChunk, tagChunk | tagExtended:
		return Chunk{readSnapshot(tag, r), readOffset(r)}
	case tagInstall, tagInstall | tagExtended:
		return Install{readSnapshot(tag, r)}
	default:
		refuse(r, tag, "record")
		return nil
	}
}

// refuse notes that a tag is not one of this package.
func refuse(r *wire.Reader, tag byte, what string) {
	if tag >= firstOtherTag {
		r.Fail("%d is not a Raft %s type; it belongs to another protocol, such as Multi-Paxos", tag, what)
		return
	}
	r.Fail("%d is not a known %s type", tag, what)
}

// firstOtherTag and higher ones are those of other logs.
const firstOtherTag = 0x40

// Decoder decodes the same messages as Codec, but reuses memory. It is for
// hosts that receive many messages. Its zero value is ready to use.
//
// An AppendRequest or AppendResponse is returned as a pointer to memory of the
// decoder. The pointer is valid until the next message is decoded, so give the
// message to the Node before that. The Node keeps only the entries, whose
// memory is never reused.
type Decoder struct {
	appendRequest  AppendRequest
	appendResponse AppendResponse
}

// DecodeMessage decodes a message. It keeps no reference to b.
func (d *Decoder) DecodeMessage(b []byte) (machine.Message, error) {
	return d.decode(wire.NewReader(b))
}

// DecodeInPlace decodes a message without copying the data of its entries,
// which remain parts of b. So b must not change afterwards, and it stays in
// memory as long as one of the entries does. It is for large messages that were
// each received into their own buffer.
func (d *Decoder) DecodeInPlace(b []byte) (machine.Message, error) {
	return d.decode(wire.InPlace(b))
}

func (d *Decoder) decode(r *wire.Reader) (machine.Message, error) {
	return wire.Finish(r, "raft: message", d.readMessage(r))
}

func (d *Decoder) readMessage(r *wire.Reader) machine.Message {
	switch tag := r.Byte("the kind of message"); tag {
	case tagAppendRequest:
		d.appendRequest.read(r)
		return &d.appendRequest
	case tagAppendResponse:
		d.appendResponse.read(r)
		return &d.appendResponse
	default:
		return readRareMessage(tag, r)
	}
}

// readEntries reads entries up to the end of the encoding.
func readEntries(r *wire.Reader) []Entry {
	n := r.CountOf("the number of entries", minEntryBytes)
	if n == 0 {
		return nil
	}
	if n > 1 { // the data of a single entry is copied alone, without the few bytes before it
		r.ShareShortStrings(n)
	}
	entries := make([]Entry, n)
	for i := range entries {
		e := &entries[i]
		e.Kind, e.Term, e.Data = readKind(r), readTerm(r), r.String("the data")
		if e.Kind != Command {
			checkData(r, e)
		}
		if r.Failed() {
			return nil
		}
	}
	return entries
}

// checkData checks the data of an entry that is not a command.
func checkData(r *wire.Reader, e *Entry) {
	switch {
	case e.Kind == Members:
		if err := checkConfiguration(e.Data); err != nil {
			r.Fail("%v", err)
		}
	case e.Kind == NoOp && e.Data != "":
		r.Fail("a no-op has %d bytes of data, expected none", len(e.Data))
	case e.Data != "":
		r.Fail("a withheld command has %d bytes of data, expected none", len(e.Data))
	}
}

// minEntryBytes is the size of the smallest encoded entry: its kind, its term
// and the length of its data.
const minEntryBytes = 3

func readKind(r *wire.Reader) EntryKind {
	kind := EntryKind(r.Byte("the kind of entry"))
	if kind > Withheld {
		r.Fail("%d is not a known entry type", kind)
	}
	return kind
}

func readSnapshot(tag byte, r *wire.Reader) SnapshotMeta {
	s := SnapshotMeta{Index: readIndex(r), Term: readTerm(r), Size: r.Uvarint("the size of the snapshot"), Handle: r.Uvarint("the handle of the snapshot")}
	if tag&tagExtended == 0 {
		return s
	}
	s.Members, s.MembersIndex, s.Bare = r.String("the members"), readIndex(r), r.Bool("whether the snapshot is bare")
	if err := s.check(); err != nil {
		r.Fail("%v", err)
	} else if s.extended() == 0 {
		r.Fail("the snapshot has no members and is not bare, expected the short form")
	}
	return s
}

func readTerm(r *wire.Reader) Term     { return Term(r.Uvarint("a term")) }
func readIndex(r *wire.Reader) Index   { return r.Uvarint("an index") }
func readRound(r *wire.Reader) uint64  { return r.Uvarint("the round") }
func readOffset(r *wire.Reader) uint64 { return r.Uvarint("the offset") }

func readRequestID(r *wire.Reader) machine.RequestID {
	return machine.RequestID(r.Uvarint("the request"))
}
