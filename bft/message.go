package bft

import (
	"crypto/sha256"
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// Digest is the SHA-256 hash of a block's encoding.
type Digest [sha256.Size]byte

// Ref identifies a block. The zero Ref is the genesis block, in view 0.
type Ref struct {
	View   uint64
	Digest Digest
}

// Block is a batch of commands, which may be empty. As a message, it is the
// response to a [Fetch].
type Block struct {
	View     uint64
	Parent   Ref
	Commands []string
}

// Ref hashes the block.
func (b Block) Ref() Ref {
	return Ref{b.View, sha256.Sum256(b.AppendTo(make([]byte, 0, 64+b.size())))}
}

// commandOverhead is what each command counts beyond its length, so that the
// limits in bytes also bound the memory of many short commands.
const commandOverhead = 16

func (b Block) size() (bytes int) {
	for _, c := range b.Commands {
		bytes += len(c) + commandOverhead
	}
	return bytes
}

// Kind is the kind of a vote.
type Kind uint8

// The kinds of votes. The package comment has their rules.
const (
	Notarize Kind = iota
	Nullify
	Finalize
	kinds
)

// Statement is what a vote signs. The digest of a Nullify statement is zero.
type Statement struct {
	Kind Kind
	Ref
}

// Signature is a node's signature of a statement.
type Signature struct {
	Signer machine.NodeID
	Bytes  string
}

// Vote is a signed statement. It is a message and a record.
type Vote struct {
	Statement
	Signature
}

// Conflicts reports whether the votes have one signer, and a correct node never
// signs both. It does not verify the signatures.
func (v Vote) Conflicts(w Vote) bool {
	if v.Signer != w.Signer || v.View != w.View {
		return false
	}
	if v.Kind == w.Kind {
		return v.Digest != w.Digest
	}
	return v.Kind != Notarize && w.Kind != Notarize
}

// Certificate is a statement with the signatures of exactly a quorum, in
// ascending order of signers. It is a message and a record.
type Certificate struct {
	Statement
	Signatures []Signature
}

// Proposal is a block with the signature of its leader's Notarize vote.
type Proposal struct {
	Block     Block
	Signature string
}

// Fetch requests a certified block.
type Fetch struct{ Ref }

// Status reports the sender's progress. The receiver responds with the
// certificates that the sender may lack.
type Status struct {
	// Final is the view of the last committed block, and Base is the view of
	// the last truncated one.
	Final, Base uint64
	// Response is false if the receiver should send its own Status too.
	Response bool
}

func (k Kind) String() string {
	if k >= kinds {
		return fmt.Sprintf("kind %d", uint8(k))
	}
	return [...]string{"notarize", "nullify", "finalize"}[k]
}

// String abbreviates the digest to 48 bits.
func (r Ref) String() string { return fmt.Sprintf("%d/%x", r.View, r.Digest[:6]) }

func (s Statement) String() string {
	if s.Digest == (Digest{}) {
		return fmt.Sprintf("%v %d", s.Kind, s.View)
	}
	return fmt.Sprintf("%v %v", s.Kind, s.Ref)
}

func (b Block) String() string {
	return fmt.Sprintf("block %v %q on %v", b.Ref(), b.Commands, b.Parent)
}

// String abbreviates the signature to 32 bits.
func (s Signature) String() string   { return fmt.Sprintf("%d:%.4x", s.Signer, s.Bytes) }
func (v Vote) String() string        { return fmt.Sprintf("%v by %v", v.Statement, v.Signature) }
func (c Certificate) String() string { return fmt.Sprintf("%v by %v", c.Statement, c.Signatures) }
func (p Proposal) String() string    { return fmt.Sprintf("propose %v, %.4x", p.Block, p.Signature) }
func (f Fetch) String() string       { return "fetch " + f.Ref.String() }

func (s Status) String() string {
	return fmt.Sprintf("status: final %d, base %d, response %t", s.Final, s.Base, s.Response)
}
