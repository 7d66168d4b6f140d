package counter

import (
	"encoding/binary"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/wire"
)

// Digest lists the version of each share that a replica knows. A peer with
// later versions responds with a [Delta]. A Digest is immutable.
type Digest struct{ versions []mark }

type mark struct {
	replica Replica
	version uint64
}

// Version returns the known version of a replica's share, or 0.
func (d Digest) Version(r Replica) uint64 {
	at, found := slices.BinarySearchFunc(d.versions, r, func(m mark, r Replica) int { return m.replica.Compare(r) })
	if !found {
		return 0
	}
	return d.versions[at].version
}

// All yields the replicas in order, each with its known version.
func (d Digest) All() iter.Seq2[Replica, uint64] {
	return func(yield func(Replica, uint64) bool) {
		for _, m := range d.versions {
			if !yield(m.replica, m.version) {
				return
			}
		}
	}
}

// String lists the versions, as in digest [1 v3, 2 v5].
func (d Digest) String() string {
	words := make([]string, len(d.versions))
	for i, m := range d.versions {
		words[i] = fmt.Sprintf("%v v%d", m.replica, m.version)
	}
	return "digest [" + strings.Join(words, ", ") + "]"
}

// Delta is a set of complete shares. It is safe to lose, duplicate or delay. A
// Delta is immutable.
type Delta struct {
	kind   kind
	shares []Share // in the order of the replicas
}

// kind distinguishes counters.
type kind struct {
	name    string
	bounded bool
}

// one names the counter in a sentence.
func (k kind) one() string {
	if k.name == "" {
		return fmt.Sprintf("a %v without a name", k)
	}
	return fmt.Sprintf("the %v", k)
}

func (k kind) String() string {
	what := "counter"
	if k.bounded {
		what = "bounded counter"
	}
	if k.name != "" {
		what = fmt.Sprintf("%s %q", what, k.name)
	}
	return what
}

// Empty reports whether the delta has no shares, and need not be sent.
func (d Delta) Empty() bool { return len(d.shares) == 0 }

// Shares returns the shares, sorted by replica.
func (d Delta) Shares() []Share { return slices.Clone(d.shares) }

// String lists the shares.
func (d Delta) String() string {
	words := make([]string, len(d.shares))
	for i := range d.shares {
		words[i] = d.shares[i].String()
	}
	return fmt.Sprintf("delta of %v [%s]", d.kind, strings.Join(words, "; "))
}

// The first byte of digests and deltas, which are also the messages of a Node.
const (
	tagDigest = iota + 1
	tagDelta
	tagBoundedDelta
)

// AppendTo appends the canonical encoding to b.
func (d Digest) AppendTo(b []byte) []byte {
	b = binary.AppendUvarint(append(b, tagDigest), uint64(len(d.versions)))
	for _, m := range d.versions {
		b = binary.AppendUvarint(m.replica.AppendTo(b), m.version)
	}
	return b
}

// AppendTo appends the canonical encoding to b.
func (d Delta) AppendTo(b []byte) []byte {
	tag := byte(tagDelta)
	if d.kind.bounded {
		tag = tagBoundedDelta
	}
	b = binary.AppendUvarint(append(b, tag), uint64(len(d.kind.name)))
	return appendShares(append(b, d.kind.name...), d.shares)
}

// DecodeDigest decodes the output of [Digest.AppendTo] and rejects any other
// input.
func DecodeDigest(b []byte) (Digest, error) {
	r := wire.NewReader(b)
	if tag := r.Byte("the kind of message"); tag != tagDigest {
		r.Fail("tag %d is not a digest, expected %d", tag, tagDigest)
	}
	return wire.Finish(r, "counter: digest", readDigest(r))
}

func readDigest(r *wire.Reader) Digest {
	d := Digest{make([]mark, r.CountOf("the number of versions", 3))}
	for i := range d.versions {
		m := mark{readReplica(r), r.Uvarint("a version")}
		if i > 0 && !d.versions[i-1].replica.before(m.replica) {
			r.Fail("replica %v after %v, expected them to ascend", m.replica, d.versions[i-1].replica)
		}
		if m.version == 0 {
			r.Fail("version 0 of replica %v, expected at least 1", m.replica)
		}
		d.versions[i] = m
	}
	return d
}

// DecodeDelta decodes the output of [Delta.AppendTo] and rejects any other
// input.
func DecodeDelta(b []byte) (Delta, error) {
	d, err := readDelta(b)
	if err != nil {
		return Delta{}, fmt.Errorf("counter: delta: %w", err)
	}
	return d, nil
}

func readDelta(b []byte) (Delta, error) {
	r := wire.NewReader(b)
	tag := r.Byte("the kind of message")
	if tag != tagDelta && tag != tagBoundedDelta {
		r.Fail("tag %d is not a delta, expected %d or %d", tag, tagDelta, tagBoundedDelta)
	}
	d := Delta{kind{r.String("the name of the counter"), tag == tagBoundedDelta}, readShares(r)}
	return d, r.End()
}

// digest returns the versions of all shares.
func (s *state) digest() Digest {
	d := Digest{make([]mark, len(s.shares))}
	for i := range s.shares {
		d.versions[i] = mark{s.shares[i].Replica, s.shares[i].Version}
	}
	return d
}

// missing returns the shares of which a digest has no version, or an earlier
// one.
func (s *state) missing(d Digest) []Share {
	var shares []Share
	at := 0
	for i := range s.shares {
		share := &s.shares[i]
		for at < len(d.versions) && d.versions[at].replica.before(share.Replica) {
			at++
		}
		if at == len(d.versions) || d.versions[at].replica != share.Replica || d.versions[at].version < share.Version {
			shares = append(shares, *share)
		}
	}
	return shares
}
