package counter

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/wire"
)

// Share is one replica's contribution to the counter. Only that replica
// modifies it, incrementing Version each time, so merging keeps the higher
// version.
type Share struct {
	Replica Replica
	Version uint64
	// Total is the sum of the replica's updates, plus the totals that it has taken
	// over from retired replicas.
	Total int64
	// Transfers is nil unless the replica has given rights away, taken over a
	// retired replica's share, or retired.
	Transfers *Transfers
}

// Transfers records the retired replicas whose totals a replica has taken over,
// the rights that it has given to other replicas, and its own retirement. It is
// immutable.
type Transfers struct {
	// Retired holds the replicas whose totals are included in Share.Total. Their
	// own shares are ignored.
	Retired Replicas
	// Given lists the rights given to other replicas, sorted by recipient.
	Given []Gift
	// Closed means that the replica has retired, and that Heir takes over its
	// total.
	Closed bool
	Heir   Replica
}

// Gift is the sum of the rights that one replica has given to another.
type Gift struct {
	To     Replica
	Amount int64
}

var noTransfers Transfers

// transfers returns the transfers, which must not be changed.
func (s *Share) transfers() *Transfers {
	if s.Transfers == nil {
		return &noTransfers
	}
	return s.Transfers
}

// plus returns the next version of the share, with n more.
func (s Share) plus(n int64) (Share, error) {
	sum := s.Total + n
	if (s.Total^sum)&(n^sum) < 0 {
		return s, fmt.Errorf("counter: replica %v: %w: its total is %d, to which %d cannot be added", s.Replica, ErrOverflow, s.Total, n)
	}
	s.Total = sum
	s.Version++
	return s, nil
}

// closed returns the last version of the share.
func (s Share) closed(heir Replica) Share {
	t := *s.transfers()
	t.Closed, t.Heir = true, heir
	s.Transfers = &t
	s.Version++
	return s
}

// giving returns the next version of the share, with more rights given away. It
// returns false if the sum does not fit.
func (s Share) giving(to Replica, amount int64) (Share, bool) {
	t := *s.transfers()
	given, fits := give(slices.Clone(t.Given), Gift{to, amount})
	t.Given = given
	s.Transfers = &t
	s.Version++
	return s, fits
}

func give(all []Gift, g Gift) (sum []Gift, fits bool) {
	at, found := slices.BinarySearchFunc(all, g.To, func(g Gift, to Replica) int { return g.To.Compare(to) })
	if !found {
		return slices.Insert(all, at, g), true
	}
	fits = g.Amount <= math.MaxInt64-all[at].Amount
	all[at].Amount += g.Amount
	return all, fits
}

// inheriting returns the next version of the share, with all that a retired
// replica had. It returns false if the sums do not fit: then the retired share
// stays as it is.
func (s Share) inheriting(retired *Share) (Share, bool) {
	next, err := s.plus(retired.Total)
	if err != nil {
		return s, false
	}
	t, from := *s.transfers(), retired.transfers()
	t.Retired = t.Retired.union(from.Retired).with(retired.Replica)
	t.Given = slices.Clone(t.Given)
	for _, g := range from.Given {
		var fits bool
		if t.Given, fits = give(t.Given, g); !fits {
			return s, false
		}
	}
	next.Transfers = &t
	return next, true
}

// equal reports whether two shares of the same replica and version have the same
// content, as they must.
func (s *Share) equal(o *Share) bool {
	a, b := s.transfers(), o.transfers()
	return s.Total == o.Total && a.Closed == b.Closed && a.Heir == b.Heir && a.Retired.Equal(b.Retired) && slices.Equal(a.Given, b.Given)
}

// String returns the replica, its version and total, and its transfers.
func (s Share) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%v: %d, version %d", s.Replica, s.Total, s.Version)
	t := s.transfers()
	if !t.Retired.Empty() {
		fmt.Fprintf(&b, ", with those of %v", t.Retired)
	}
	for _, g := range t.Given {
		fmt.Fprintf(&b, ", %d given to %v", g.Amount, g.To)
	}
	if t.Closed {
		fmt.Fprintf(&b, ", retired, to %v", t.Heir)
	}
	return b.String()
}

// AppendTo appends the canonical encoding to b.
func (s Share) AppendTo(b []byte) []byte { return s.appendTo(b) }

func (s *Share) appendTo(b []byte) []byte {
	b = s.Replica.AppendTo(b)
	plain := s.Transfers == nil
	b = binary.AppendUvarint(b, s.Version<<1|uint64(wire.Bit(!plain)))
	b = binary.AppendVarint(b, s.Total)
	if plain {
		return b
	}
	t := s.Transfers
	b = t.Retired.appendTo(b)
	b = binary.AppendUvarint(b, uint64(len(t.Given)))
	for _, g := range t.Given {
		b = binary.AppendUvarint(g.To.AppendTo(b), uint64(g.Amount))
	}
	b = append(b, wire.Bit(t.Closed))
	if t.Closed {
		b = t.Heir.AppendTo(b)
	}
	return b
}

// readShares reads a list of shares of different replicas, in order.
func readShares(r *wire.Reader) []Share {
	shares := make([]Share, r.CountOf("the number of shares", 4))
	for i := range shares {
		shares[i] = readShare(r)
		if i > 0 && !shares[i-1].Replica.before(shares[i].Replica) {
			r.Fail("the share of %v after that of %v, expected them to ascend", shares[i].Replica, shares[i-1].Replica)
		}
	}
	return shares
}

func appendShares(b []byte, shares []Share) []byte {
	b = binary.AppendUvarint(b, uint64(len(shares)))
	for i := range shares {
		b = shares[i].appendTo(b)
	}
	return b
}

func readShare(r *wire.Reader) Share {
	s := Share{Replica: readReplica(r)}
	version := r.Uvarint("the version")
	s.Version = version >> 1
	total := r.Uvarint("the total")
	s.Total = int64(total>>1) ^ -int64(total&1) // as binary.AppendVarint writes it
	if s.Version == 0 {
		r.Fail("the share of %v has version 0, expected at least 1", s.Replica)
	}
	if version&1 == 0 {
		return s
	}
	t := &Transfers{Retired: readReplicas(r), Given: readGifts(r), Closed: r.Bool("whether the replica has retired")}
	if t.Closed {
		t.Heir = readReplica(r)
	}
	switch {
	case !t.Closed && len(t.Given) == 0 && t.Retired.Empty():
		r.Fail("the share of %v has a list of transfers, which is empty", s.Replica)
	case t.Retired.Has(s.Replica) || t.Closed && (t.Heir == s.Replica || t.Retired.Has(t.Heir)):
		r.Fail("the share of %v names itself or a retired replica as its heir: %v, %v", s.Replica, t.Retired, t.Heir)
	}
	s.Transfers = t
	return s
}

func readGifts(r *wire.Reader) []Gift {
	gifts := make([]Gift, r.CountOf("the number of gifts", 3))
	for i := range gifts {
		to, amount := readReplica(r), r.Uvarint("the amount of a gift")
		if amount == 0 || amount > math.MaxInt64 {
			r.Fail("a gift of %d, expected 1 to %d", amount, int64(math.MaxInt64))
		}
		gifts[i] = Gift{to, int64(amount)}
		if i > 0 && !gifts[i-1].To.before(to) {
			r.Fail("a gift to %v after one to %v, expected them to ascend", to, gifts[i-1].To)
		}
	}
	return gifts
}
