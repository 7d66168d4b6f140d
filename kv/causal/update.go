package causal

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/wire"
)

// The maximum lengths of keys and values, in bytes.
const (
	MaxKey   = 1 << 16
	MaxValue = 1 << 20
)

// Overhead is the fixed cost of an update against the limits in Config, in
// bytes. Its key and value are added to it.
const Overhead = 128

// Update is a write accepted by a node. It is immutable.
type Update struct {
	// Dot identifies the update by its node and sequence number.
	Dot clock.Dot
	// Rank is the number of updates that this one depends on, plus one. It is
	// therefore higher than the rank of each dependency.
	Rank uint64
	// Value is added to the values of Key, unless Delete is set.
	Key, Value string
	Delete     bool
	// Replaces identifies the values of Key that the update removes.
	Replaces clock.Vector
}

// Compare orders updates by rank, then dot. The order is the same on all nodes
// and puts each update after its dependencies.
func (u *Update) Compare(o *Update) int {
	return cmp.Or(cmp.Compare(u.Rank, o.Rank), u.Dot.Compare(o.Dot))
}

// byKey is the order of the values of an image.
func byKey(a, b *Update) int { return cmp.Or(strings.Compare(a.Key, b.Key), a.Compare(b)) }

func (u *Update) size() int { return Overhead + len(u.Key) + len(u.Value) }

func (u *Update) String() string {
	return fmt.Sprintf("%v rank %d %s replaces %v", u.Dot, u.Rank, change(u.Key, u.Value, u.Delete), u.Replaces)
}

func change(key, value string, deletes bool) string {
	if deletes && value == "" {
		return fmt.Sprintf("delete %q", key)
	} else if deletes {
		return fmt.Sprintf("delete %q=%q", key, value)
	}
	return fmt.Sprintf("%q=%q", key, value)
}

// AppendTo appends the canonical encoding to b.
func (u *Update) AppendTo(b []byte) []byte {
	b = binary.AppendUvarint(u.Dot.AppendTo(b), u.Rank)
	b = wire.AppendBool(wire.AppendString(b, u.Key), u.Delete)
	if !u.Delete {
		b = wire.AppendString(b, u.Value)
	}
	return u.Replaces.AppendTo(b)
}

// fitting returns as many of the first updates as fit into limit bytes, and at
// least one.
func fitting(updates []*Update, limit int) []*Update {
	for i, u := range updates {
		if limit -= u.size(); limit < 0 && i > 0 {
			return updates[:i:i]
		}
	}
	return updates[:len(updates):len(updates)]
}

// Covers reports whether v contains every event of o.
func Covers(v, o clock.Vector) bool {
	order := v.Compare(o)
	return order == clock.Equal || order == clock.After
}

func list(updates []*Update) string {
	words := make([]string, len(updates))
	for i, u := range updates {
		words[i] = u.String()
	}
	return "[" + strings.Join(words, "; ") + "]"
}
