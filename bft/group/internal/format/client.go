// Package format has the encodings and signatures of package group, for Tenet's
// own tests and that package. Decoders accept any bytes, and verify nothing.
package format

import (
	"crypto/ed25519"

	"github.com/tenet-go/tenet/internal/wire"
)

// Limits of the encodings, in bytes unless they count items.
const (
	MaxCommand  = 256 << 10
	MaxOps      = 1024 // in a batch
	MaxBatch    = MaxCommand + 4*MaxOps + 256
	MaxResult   = 1 << 20
	MaxResponse = 2*MaxResult + 4*MaxOps + 256
	MaxBlock    = 1 << 20
	// MaxMessage bounds a message between nodes.
	MaxMessage = MaxBlock + 1024
)

// Session identifies one group.Client.
type Session struct {
	// Client is the index of the key in the membership.
	Client uint32
	// Generation is the number of sessions of that key that had expired when
	// this one began. Nonce is random.
	Generation, Nonce uint64
}

// ID identifies a batch.
type ID struct {
	Session
	Seq uint64
}

// AppendTo appends the encoding to b.
func (id ID) AppendTo(b []byte) []byte {
	return wire.AppendUints(b, uint64(id.Client), id.Generation, id.Nonce, id.Seq)
}

// ReadID reads what ID.AppendTo wrote.
func ReadID(r *wire.Reader) ID {
	return ID{Session{uint32(r.AtMost("client", 1<<20)), r.Uvarint("generation"), r.Uvarint("nonce")}, r.Uvarint("sequence number")}
}

// Op is a command or a query.
type Op struct {
	Query bool
	Text  string
}

// AppendTo appends the encoding to b.
func (o Op) AppendTo(b []byte) []byte { return wire.AppendString(wire.AppendBool(b, o.Query), o.Text) }

// Signed is a signature, followed by the bytes that it covers.
type Signed string

// Split returns the two parts. They are empty if s is too short.
func (s Signed) Split() (signature, body string) {
	if len(s) < ed25519.SignatureSize {
		return "", ""
	}
	return string(s[:ed25519.SignatureSize]), string(s[ed25519.SignatureSize:])
}

// Batch is operations of one session under one signature.
type Batch struct {
	ID
	Ops    []Op
	Signed Signed
}

// SignBatch returns the encoding of a batch.
func (k *Keys) SignBatch(id ID, ops []Op) Signed {
	body := string(wire.AppendList(id.AppendTo(nil), ops))
	return Signed(k.Sign(OfBatch, body) + body)
}

// VerifyBatch reports whether the client that a batch names has signed it.
func (k *Keys) VerifyBatch(b *Batch) bool {
	signature, body := b.Signed.Split()
	return int(b.Client) < len(k.Clients) && k.verify(k.Clients[b.Client], OfBatch, body, signature)
}

// DecodeBatch is the inverse of SignBatch.
func DecodeBatch(s Signed) (*Batch, error) {
	_, body := s.Split()
	r := wire.OfString(body)
	if len(s) > MaxBatch {
		r.Fail("%d bytes, expected at most %d", len(s), MaxBatch)
	}
	b := &Batch{ID: ReadID(r), Signed: s}
	b.Ops = make([]Op, count(r, "operations", MaxOps))
	for i := range b.Ops {
		b.Ops[i] = Op{r.Bool("query"), r.String("operation")}
	}
	return wire.Finish(r, "batch", b)
}

// count reads the length of a list of at most limit items.
func count(r *wire.Reader, what string, limit int) int {
	n := r.Count(what)
	if n > limit {
		r.Fail("%d %s, expected at most %d", n, what, limit)
		return 0
	}
	return n
}

// Status is how an operation has ended.
type Status uint8

// The statuses.
const (
	Done      Status = iota
	TooLarge         // the result had more than MaxResult bytes
	NoQuerier        // the state machine serves no queries
)

// Result is the outcome of an operation.
type Result struct {
	Status Status
	Text   string
}

// QueryPanicked is the result of a query that has panicked. It lacks the panic's value,
// because all nodes must send and store the same bytes. It has no status of its own,
// because an older client would then discard the results of the whole batch.
var QueryPanicked = Result{Status: NoQuerier, Text: "panic"}

// AppendTo appends the encoding to b.
func (r Result) AppendTo(b []byte) []byte {
	return wire.AppendString(append(b, byte(r.Status)), r.Text)
}

// Response is what all correct nodes send for a batch.
type Response struct {
	ID
	// Current is 0, or the key's generation if the session has expired.
	Current uint64
	// Results belong to a prefix of the operations. The others were not executed.
	Results []Result
}

// Encode returns the bytes that a node sends. They are not signed: the connection
// authenticates the node, and no one passes a response on.
func (r Response) Encode() string {
	return string(wire.AppendList(wire.AppendUint(r.ID.AppendTo(nil), r.Current), r.Results))
}

// DecodeResponse is the inverse of Response.Encode.
func DecodeResponse(body string) (Response, error) {
	r := wire.OfString(body)
	a := Response{ID: ReadID(r), Current: r.Uvarint("current generation")}
	a.Results = make([]Result, count(r, "results", MaxOps))
	for i := range a.Results {
		a.Results[i] = Result{Status(r.AtMost("status", uint64(NoQuerier))), r.String("result")}
	}
	return wire.Finish(r, "response", a)
}
