package format

import (
	"crypto/ed25519"
	"fmt"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/internal/wire"
)

// MaxNodes is the size of the largest cluster.
const MaxNodes = 31

// Snapshot describes the state after a block.
type Snapshot struct {
	bft.Checkpoint
	// Size and Hash are the length and the SHA-256 hash of the state's encoding.
	Size uint64
	Hash bft.Digest
}

func (s Snapshot) appendTo(b []byte) []byte {
	b = wire.AppendUints(b, s.Height, s.View, s.Size)
	return wire.AppendString(wire.AppendString(b, string(s.Digest[:])), string(s.Hash[:]))
}

// Certificate is a snapshot's description with signatures, in ascending order
// of signers. It is valid with f+1, of which one is by a correct node.
type Certificate struct {
	Snapshot
	Signatures []bft.Signature
}

// SignSnapshot returns the signature of a description.
func (k *Keys) SignSnapshot(s Snapshot) string { return k.Sign(OfCheckpoint, string(s.appendTo(nil))) }

// VerifyCertificate reports whether c has exactly that many valid signatures.
func (k *Keys) VerifyCertificate(c Certificate, signers int) bool {
	if len(c.Signatures) != signers {
		return false
	}
	body := string(c.appendTo(nil))
	for i, s := range c.Signatures {
		if i > 0 && s.Signer <= c.Signatures[i-1].Signer || !k.Verify(s.Signer, OfCheckpoint, body, s.Bytes) {
			return false
		}
	}
	return true
}

// AppendTo appends the encoding to b.
func (c Certificate) AppendTo(b []byte) []byte {
	b = wire.AppendUint(c.appendTo(b), len(c.Signatures))
	for _, s := range c.Signatures {
		b = wire.AppendString(wire.AppendUint(b, s.Signer), s.Bytes)
	}
	return b
}

// ReadCertificate reads what Certificate.AppendTo wrote.
func ReadCertificate(r *wire.Reader) (c Certificate) {
	c.Height, c.View, c.Size = r.Uvarint("height"), r.Uvarint("view"), r.AtMost("size", 1<<62)
	for _, d := range []*bft.Digest{&c.Digest, &c.Hash} {
		if s := r.String("digest"); copy(d[:], s) != len(d) || len(s) != len(d) {
			r.Fail("a digest has %d bytes, expected %d", len(s), len(d))
		}
	}
	for range count(r, "signatures", MaxNodes) {
		s := bft.Signature{Signer: r.Node(), Bytes: r.String("signature")}
		if len(s.Bytes) != ed25519.SignatureSize {
			r.Fail("a signature has %d bytes, expected %d", len(s.Bytes), ed25519.SignatureSize)
		}
		c.Signatures = append(c.Signatures, s)
	}
	return c
}

// Kind is the kind of a Message.
type Kind uint8

// The kinds, and the fields that each uses.
const (
	Stable  Kind = iota // Certificate: of the snapshot that the sender serves
	Vote                // Certificate: of its newest snapshot, with only its signature
	Fetch               // Height and Offset: a request for a chunk of a snapshot
	Chunk               // Height, Offset and Data, which is empty if the sender lacks it
	Forward             // Data: a client's batch that has waited long
	// A release without the next two drops them.
	AskDecoded // a request for HasDecoded
	HasDecoded // Data: the sender's Decoded
)

// Message is a message between nodes, other than those of the core.
type Message struct {
	Kind           Kind
	Certificate    Certificate
	Height, Offset uint64
	Data           string
}

func (m Message) String() string {
	return fmt.Sprintf("message of kind %d: %v, height %d, offset %d, %d bytes", m.Kind, m.Certificate, m.Height, m.Offset, len(m.Data))
}

// AppendTo appends the encoding to b.
func (m Message) AppendTo(b []byte) []byte {
	return wire.AppendString(wire.AppendUints(m.Certificate.AppendTo(append(b, byte(m.Kind))), m.Height, m.Offset), m.Data)
}

// DecodeMessage is the inverse of Message.AppendTo.
func DecodeMessage(b []byte) (Message, error) {
	r := wire.NewReader(b)
	m := Message{Kind(r.AtMost("kind", uint64(HasDecoded))), ReadCertificate(r), r.Uvarint("height"), r.Uvarint("offset"), r.String("data")}
	return wire.Finish(r, "message", m)
}
