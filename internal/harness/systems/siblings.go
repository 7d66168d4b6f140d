package systems

import (
	"context"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/kv"
)

// siblingRun is the workload and the checks of a kv.Weak. The value of a write
// is its number, and a set of writes is a bit set of those numbers.
//
// Each operation has a past: the writes that it must reflect. The consistency
// model decides which operations share one.
type siblingRun struct {
	*hosted[kv.Weak]
	writes []*siblingWrite
	// durable are the writes that were acknowledged or read.
	durable big.Int
}

type siblingWrite struct {
	kv.Write
	// past has this write, and those that come with it.
	past *big.Int
	// replaces are the writes that it must replace. A blind write may replace
	// all with a number below until: those that began before it was
	// acknowledged or read.
	replaces []int
	until    int
	refused  error
}

var siblingKeys = []string{"a", "b", "c", "d", "e"}

// operate reads a key, or replaces or deletes what it reads, or writes blindly.
func (r *siblingRun) operate(ctx context.Context, p *sim.Process, store kv.Weak, past *big.Int) error {
	w := &siblingWrite{Write: kv.Write{Key: siblingKeys[p.Rand().IntN(len(siblingKeys))]}}
	switch kind := p.Rand().IntN(10); kind {
	case 0:
		_, err := store.Keys(ctx, "")
		return r.readOnly(err)
	case 1:
		w.Blind, w.until = true, math.MaxInt
		for i, old := range r.writes {
			if old.Key == w.Key && past.Bit(i) == 1 {
				w.replaces = append(w.replaces, i)
			}
		}
	default:
		before := new(big.Int).Set(past)
		found, err := store.Read(ctx, w.Key)
		if err != nil {
			return r.readOnly(err)
		}
		r.w.Logf("%s: read %s: %v", p.Name, w.Key, found.Values)
		if w.replaces, err = r.explain(w.Key, found.Values, before); err != nil {
			r.w.Failf("a read reflects its past", "%s: %v", p.Name, err)
		}
		past.Or(past, before)
		if kind < 6 {
			return nil
		}
		w.Context, w.Delete = found.Context, kind == 6
	}
	id := len(r.writes)
	w.Value, w.past, r.writes = strconv.Itoa(id), new(big.Int).SetBit(past, id, 1), append(r.writes, w)
	err := store.Write(ctx, w.Write)
	r.w.Logf("%s: write %d to %s (blind %v, delete %v, replaces %v): %v", p.Name, id, w.Key, w.Blind, w.Delete, w.replaces, err)
	if err == nil {
		past.SetBit(past, id, 1)
		r.durable.SetBit(&r.durable, id, 1)
		w.until = min(w.until, len(r.writes))
	} else if r.notApplied(err) {
		if w.refused = err; r.durable.Bit(id) == 1 {
			r.w.Failf(`"not applied" is true`, "write %d was read, and then returns: %v", id, err)
		}
	}
	return err
}

// explain checks the values of a key against a past, to which it adds theirs.
// It returns their numbers.
func (r *siblingRun) explain(key string, values []string, past *big.Int) (found []int, _ error) {
	for _, value := range values {
		id, err := strconv.Atoi(value)
		if err != nil || id >= len(r.writes) || r.writes[id].Key != key || r.writes[id].Delete || slices.Contains(found, id) {
			return nil, fmt.Errorf("key %s has the values %v, but %q was not written to it, or only once", key, values, value)
		}
		if refused := r.writes[id].refused; refused != nil {
			return nil, fmt.Errorf("key %s has the value %d, whose write has returned: %w", key, id, refused)
		}
		found = append(found, id)
		past.Or(past, r.writes[id].past)
		r.durable.SetBit(&r.durable, id, 1)
		r.writes[id].until = min(r.writes[id].until, len(r.writes))
	}
	// A write is accounted for if it is found, is a deletion, or may have been
	// replaced by one that is accounted for. What a blind write has replaced
	// took effect before it, and so cannot account for later writes.
	accounted, below := make([]bool, len(r.writes)), 0
	var account func(int)
	account = func(id int) {
		if w := r.writes[id]; !accounted[id] && w.Key == key && w.refused == nil {
			accounted[id] = true
			for _, old := range w.replaces {
				account(old)
			}
			below = max(below, w.until)
		}
	}
	for id, w := range r.writes {
		if w.Delete || slices.Contains(found, id) {
			account(id)
		}
	}
	for id, w := range r.writes {
		switch {
		case w.Key != key || past.Bit(id) == 0:
		case !accounted[id] && id >= below:
			return nil, fmt.Errorf("key %s has the values %v, and lacks %d, which none of them has replaced", key, values, id)
		case slices.ContainsFunc(found, func(old int) bool { return slices.Contains(w.replaces, old) }):
			return nil, fmt.Errorf("key %s has the values %v, although write %d has replaced %v", key, values, id, w.replaces)
		}
	}
	return found, nil
}

// check waits until all nodes have the same values in the same order, and those
// reflect all durable writes.
func (r *siblingRun) check() {
	r.w.Eventually(func() error {
		first := map[string][]string{}
		return r.everywhere(func(ctx context.Context, store kv.Weak) error {
			keys, err := store.Keys(ctx, "")
			if err != nil {
				return err
			}
			for _, key := range siblingKeys {
				found, err := store.Read(ctx, key)
				if err == nil {
					_, err = r.explain(key, found.Values, new(big.Int).Set(&r.durable))
				}
				if err != nil {
					return err
				}
				if other, read := first[key]; read && !slices.Equal(other, found.Values) || slices.Contains(keys, key) != (len(found.Values) > 0) {
					return fmt.Errorf("the keys are %v, and key %s has the values %v, but %v at the node before", keys, key, found.Values, other)
				}
				first[key] = found.Values
			}
			return nil
		})
	})
}
