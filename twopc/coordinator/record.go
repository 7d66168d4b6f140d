package coordinator

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/twopc/coordinator/internal/decision"
)

// kind is the type of a record. The values are stored.
type kind uint8

const (
	// Records about an incarnation.
	kindOpen      kind = iota + 1 // starts it, and fences earlier ones of its node
	kindHeartbeat                 // shows that its process runs
	kindFence                     // rejects its later commit records
	kindRetire                    // forgets it

	// Records about a transaction.
	kindCommit // the owner's decision
	kindAbort  // lets recovery abort branches after the first one is gone; or a note
	kindForce  // an operator's decision to commit
	kindEnd    // forgets a commit record
	kindExpire // forgets an abort or force record
)

// asRecord returns the kind of a record about a transaction. 0 is NoRecord.
func (k kind) asRecord() decision.Record {
	return [...]decision.Record{
		kindCommit: decision.CommitRecord, kindAbort: decision.AbortRecord, kindForce: decision.ForceRecord,
		kindEnd: decision.EndRecord, kindExpire: decision.ExpireRecord,
	}[k]
}

// record is a change to the ledger.
type record struct {
	kind kind
	id   string // of the incarnation or transaction
	node uint64 // of kindOpen
	// resources are those of an incarnation, or those that may have branches of a
	// transaction. A commit record begins with that of the first branch.
	resources []string
}

func (r record) AppendTo(b []byte) []byte {
	b = wire.AppendString(append(b, byte(r.kind)), r.id)
	return wire.AppendStrings(wire.AppendUint(b, r.node), r.resources)
}

func readRecord(in *wire.Reader) record {
	r := record{kind: kind(in.Byte("kind")), id: in.String("ID"), node: in.Uvarint("node")}
	for range in.Count("resources") {
		r.resources = append(r.resources, in.String("resource"))
	}
	valid := validTransaction
	if r.kind < kindCommit {
		valid = validIncarnation
	}
	switch {
	case r.kind < kindOpen || r.kind > kindExpire:
		in.Fail("unknown kind of record %d", r.kind)
	case !valid.MatchString(r.id):
		in.Fail("invalid ID %q", r.id)
	case r.kind == kindCommit && len(r.resources) == 0:
		in.Fail("a commit record without resources")
	}
	return r
}

// batch is an entry of the log.
type batch []record

// The first byte of an encoding.
const (
	tagBatch = iota + 1
	tagLedger
)

func (rs batch) String() string { return fmt.Sprint([]record(rs)) }

func (rs batch) AppendTo(b []byte) []byte { return wire.AppendList(append(b, tagBatch), rs) }

func decodeBatch(b []byte) (batch, error) {
	in := wire.NewReader(b)
	readTag(in, tagBatch)
	var rs batch
	for n := in.Count("records"); n > 0 && !in.Failed(); n-- {
		rs = append(rs, readRecord(in))
	}
	return wire.Finish(in, "log entry", rs)
}

func readTag(in *wire.Reader, want byte) {
	if tag := in.Byte("format"); tag != want {
		in.Fail("unrecognized format %d", tag)
	}
}
