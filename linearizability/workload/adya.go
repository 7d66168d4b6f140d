package workload

import "github.com/tenet-go/tenet/linearizability/history"

// adyaG2 is the check of jepsen.tests.adya: two transactions each check whether
// a key has a row in one of two tables, and insert one if it has none. If both
// succeed, this is write skew on predicates (Adya's G2), which serializability
// forbids. The values of inserts are [key [a b]], or [a b] on independent keys.
var adyaG2 = check{
	name:        "adya-g2",
	description: "of the inserts for one key, of which each saw that there was none, one succeeds at most",
	functions:   []string{"insert"},
	untimed:     true,
	judge:       judgeG2,
}

func judgeG2(r *run) error {
	first := map[history.Value]int32{}
	keys, inserted := map[history.Value]bool{}, 0
	for _, i := range r.ops {
		op := r.op(i)
		key := history.Nil // all operations have one key already
		if r.key.IsNil() {
			pair := op.Input.Elems()
			if op.Input.Kind() != history.KindList || len(pair) != 2 || pair[1].Kind() != history.KindList {
				return r.callErrorf(i, "insert: expected [key [a b]], found the %s %s", op.Input.Kind(), brief(op.Input))
			}
			key = pair[0]
		}
		keys[key] = true
		if op.Status != history.OK {
			continue
		}
		inserted++
		if earlier, twice := first[key]; twice {
			r.find("G2", []int32{earlier, i}, "%s and %s both succeeded for one key, though each was to see that there was no row", r.name(earlier), r.name(i))
			continue
		}
		first[key] = i
	}
	r.count("keys", len(keys))
	r.count("inserted", inserted)
	return nil
}
