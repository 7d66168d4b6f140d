package bft

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// The first byte of each encoding. Tags are stored and sent, so they never
// change. All are below 64.
const (
	tagVote = iota + 1
	tagCertificate
	tagProposal
	tagBlock
	tagFetch
	tagStatus
	tagCompact
	tagEquivocation
	tagSubmit
	tagCommit
	tagRestore
	tagBehind
	tagViewTimer
	tagRetransmitTimer
)

func (r Ref) appendTo(b []byte) []byte {
	return wire.AppendString(wire.AppendUint(b, r.View), string(r.Digest[:]))
}

func (s Statement) appendTo(b []byte) []byte  { return s.Ref.appendTo(append(b, byte(s.Kind))) }
func (c Checkpoint) appendTo(b []byte) []byte { return c.Ref.appendTo(wire.AppendUint(b, c.Height)) }

func (s Signature) appendTo(b []byte) []byte {
	return wire.AppendString(wire.AppendUint(b, s.Signer), s.Bytes)
}

// AppendTo appends the canonical encoding to b.
func (v Vote) AppendTo(b []byte) []byte {
	return v.Signature.appendTo(v.Statement.appendTo(append(b, tagVote)))
}

// AppendTo appends the canonical encoding to b.
func (c Certificate) AppendTo(b []byte) []byte {
	b = wire.AppendUint(c.appendTo(append(b, tagCertificate)), len(c.Signatures))
	for _, s := range c.Signatures {
		b = s.appendTo(b)
	}
	return b
}

// AppendTo appends the canonical encoding to to.
func (b Block) AppendTo(to []byte) []byte {
	return wire.AppendStrings(b.Parent.appendTo(wire.AppendUint(append(to, tagBlock), b.View)), b.Commands)
}

// AppendTo appends the canonical encoding to b.
func (p Proposal) AppendTo(b []byte) []byte {
	return wire.AppendString(p.Block.AppendTo(append(b, tagProposal)), p.Signature)
}

// AppendTo appends the canonical encoding to b.
func (f Fetch) AppendTo(b []byte) []byte { return f.appendTo(append(b, tagFetch)) }

// AppendTo appends the canonical encoding to b.
func (s Status) AppendTo(b []byte) []byte {
	return wire.AppendBool(wire.AppendUints(append(b, tagStatus), s.Final, s.Base), s.Response)
}

// AppendTo appends the canonical encoding to b.
func (c Compact) AppendTo(b []byte) []byte { return c.appendTo(append(b, tagCompact)) }

// AppendTo appends the canonical encoding to b.
func (e Equivocation) AppendTo(b []byte) []byte {
	return e.Second.AppendTo(e.First.AppendTo(append(b, tagEquivocation)))
}

// AppendTo appends the canonical encoding to b.
func (s Submit) AppendTo(b []byte) []byte { return wire.AppendString(append(b, tagSubmit), s.Command) }

// AppendTo appends the canonical encoding to b.
func (r Result) AppendTo(b []byte) []byte { return append(b, byte(r)) }

// AppendTo appends the canonical encoding to b.
func (c Commit) AppendTo(b []byte) []byte {
	return wire.AppendStrings(c.appendTo(append(b, tagCommit)), c.Commands)
}

// AppendTo appends the canonical encoding to b.
func (r Restore) AppendTo(b []byte) []byte { return r.appendTo(append(b, tagRestore)) }

// AppendTo appends the canonical encoding to to.
func (b Behind) AppendTo(to []byte) []byte { return wire.AppendUint(append(to, tagBehind), b.Peer) }

// AppendTo appends the canonical encoding to b.
func (t ViewTimer) AppendTo(b []byte) []byte { return append(b, tagViewTimer, t.Backoff) }

// AppendTo appends the canonical encoding to b.
func (RetransmitTimer) AppendTo(b []byte) []byte { return append(b, tagRetransmitTimer) }

// AppendTo implements machine.Durable. The last digest of the log covers all of
// its blocks.
func (s *Storage) AppendTo(b []byte) []byte {
	b = s.Final().appendTo(b)
	for _, e := range s.log {
		if e.finalization != nil {
			b = e.finalization.AppendTo(b)
		}
	}
	rest := Storage{base: s.base, rounds: s.rounds, proofs: s.proofs}
	return wire.AppendList(append(b, 0), rest.Records())
}

// AppendTo implements machine.Machine.
func (n *Node) AppendTo(b []byte) []byte {
	b = n.journal.AppendTo(n.state.AppendTo(wire.AppendUint(b, n.id)))
	b = wire.AppendUint(b, len(n.state.rounds))
	for _, r := range n.state.rounds {
		b = append(r.certified.appendTo(b), r.fetchEvery, r.fetchIn, wire.Bit(r.proposal != nil))
		if r.proposal != nil {
			b = r.proposal.ref().appendTo(b)
		}
	}
	for _, p := range n.peers {
		b = wire.AppendBool(wire.AppendUints(b, p.final, uint64(p.held)), p.silent)
	}
	b = wire.AppendStrings(wire.AppendUints(b, n.view, n.timedView), n.queue)
	return wire.AppendBool(n.timer.AppendTo(b), n.retransmitting)
}

// Codec decodes messages and records. It is a machine.Codec.
//
// It rejects blocks, certificates and signatures that exceed the protocol's
// limits. So a decoded message holds at most 17/16 of MaxBlockBytes plus a
// signature if it has a block, and otherwise at most 1 MiB, however short its
// encoding is. The commands of a block share their memory.
type Codec struct {
	// MaxBlockBytes limits the blocks in messages, and must equal
	// Config.MaxBlockBytes. 0 means 1 MiB.
	MaxBlockBytes int
}

// DecodeMessage decodes a message. It does not verify signatures.
func (c Codec) DecodeMessage(b []byte) (machine.Message, error) {
	r := wire.NewReader(b)
	return wire.Finish[machine.Message](r, "bft: message", c.read(r, tagVote, tagCertificate, tagProposal, tagBlock, tagFetch, tagStatus))
}

// DecodeRecord decodes a record. It accepts the blocks of any valid Config, so
// that a wrong MaxBlockBytes cannot make a node's own log unreadable.
func (Codec) DecodeRecord(b []byte) (machine.Record, error) {
	r := wire.NewReader(b)
	record := Codec{largestBlockBytes}.read(r, tagVote, tagCertificate, tagBlock, tagCompact, tagEquivocation)
	if block, ok := record.(Block); ok {
		record = &hashed{block, block.Ref().Digest}
	}
	return wire.Finish[machine.Record](r, "bft: record", record)
}

// read reads a value that has one of these tags, or fails and returns nil.
func (c Codec) read(r *wire.Reader, tags ...byte) machine.Data {
	tag := r.Byte("the type")
	if !slices.Contains(tags, tag) {
		r.Fail("unexpected type %d", tag)
		return nil
	}
	switch tag {
	case tagVote:
		return Vote{readStatement(r), readSignature(r)}
	case tagCertificate:
		return Certificate{readStatement(r), readList(r, "the number of signatures", maxNodes, readSignature)}
	case tagProposal:
		b, _ := c.read(r, tagBlock).(Block)
		return Proposal{b, strings.Clone(readSignatureBytes(r))} // a vote must not keep the block in memory
	case tagBlock:
		return readBlock(r, cmp.Or(c.MaxBlockBytes, defaultBlockBytes))
	case tagFetch:
		return Fetch{readRef(r)}
	case tagStatus:
		return Status{r.Uvarint("the final view"), r.Uvarint("the base view"), r.Bool("the response flag")}
	case tagCompact:
		return Compact{Checkpoint{r.Uvarint("the height"), readRef(r)}}
	default:
		first, _ := c.read(r, tagVote).(Vote)
		second, _ := c.read(r, tagVote).(Vote)
		return Equivocation{first, second}
	}
}

// readList reads at most limit elements. The input's length is no sufficient
// limit, because an element may be much larger in memory than in its encoding.
func readList[T any](r *wire.Reader, what string, limit int, element func(*wire.Reader) T) []T {
	count := r.Count(what)
	if count > limit {
		r.Fail("%s is %d, expected at most %d", what, count, limit)
	}
	if count == 0 || r.Failed() {
		return nil
	}
	list := make([]T, 0, count)
	for len(list) < count && !r.Failed() {
		list = append(list, element(r))
	}
	return list
}

func readBlock(r *wire.Reader, maxBytes int) Block {
	b := Block{View: r.Uvarint("the view"), Parent: readRef(r)}
	r.ShareStrings()
	b.Commands = readList(r, "the number of commands", maxBytes/commandOverhead, func(r *wire.Reader) string { return r.String("a command") })
	if size := b.size(); size > maxBytes {
		r.Fail("the commands count as %d bytes, but Codec.MaxBlockBytes is %d", size, maxBytes)
	}
	return b
}

func readRef(r *wire.Reader) Ref {
	ref := Ref{View: r.Uvarint("the view")}
	digest := r.String("the digest")
	if len(digest) != len(ref.Digest) {
		r.Fail("the digest has %d bytes, expected %d", len(digest), len(ref.Digest))
	}
	copy(ref.Digest[:], digest)
	return ref
}

func readStatement(r *wire.Reader) Statement {
	return Statement{Kind(r.AtMost("the kind of vote", uint64(Finalize))), readRef(r)}
}

func readSignature(r *wire.Reader) Signature { return Signature{r.Node(), readSignatureBytes(r)} }

func readSignatureBytes(r *wire.Reader) string {
	s := r.String("the signature")
	if len(s) > maxSignatureBytes {
		r.Fail("the signature has %d bytes, expected at most %d", len(s), maxSignatureBytes)
	}
	return s
}
