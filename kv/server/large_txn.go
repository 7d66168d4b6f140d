package server

import (
	"cmp"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/kv"
)

// The store refuses a transaction whose results might exceed kv.MaxAnswer. The
// server then executes it without its pairs, and reads those from the history.

// lookLarge executes such a transaction that only reads.
func (s keys) lookLarge(h *hold, t *kv.Txn) (kv.Answer, error) {
	frozen := s.service.Freeze()
	defer frozen.Close()
	a := frozen.Look(withoutPairs(t))
	if err := cmp.Or(s.storeErr(), a.Err()); err != nil {
		return a, err
	}
	return a, addPairs(h, frozen, t, a)
}

// writeLarge executes such a transaction through the log.
func (s keys) writeLarge(h *hold, t *kv.Txn) (kv.Answer, error) {
	a, err := s.do(h.ctx, s.user(h.ctx), withoutPairs(t))
	if err != nil {
		return a, err
	}
	if err = s.catchUp(h.ctx); err == nil {
		s.view(true, func(state reader) { err = addPairs(h, state, t, a) })
	}
	if u := s.user(h.ctx); !u.may(t) { // the command did not need the permission to read previous pairs
		err = u.denial()
	}
	if err != nil {
		return a, status.Errorf(codes.Aborted, "the transaction was applied at revision %d, but its results cannot be returned: %v", a.Revision, err)
	}
	return a, nil
}

// withoutPairs returns a transaction with the same effect, whose results are counts.
func withoutPairs(t *kv.Txn) *kv.Txn {
	strip := func(ops []kv.Op) []kv.Op {
		ops = slices.Clone(ops)
		for i := range ops {
			switch o := &ops[i]; o.Kind {
			case kv.KindGet:
				o.Without = kv.WithoutPairs
			case kv.KindTxn:
				o.Txn = withoutPairs(o.Txn)
			default:
				o.Previous = false
			}
		}
		return ops
	}
	return &kv.Txn{If: t.If, Then: strip(t.Then), Else: strip(t.Else)}
}

// appendExecuted appends the operations of t that ran, one for each result.
func appendExecuted(ops []kv.Op, t *kv.Txn, held bool, results []kv.Result) []kv.Op {
	branch := t.Else
	if held {
		branch = t.Then
	}
	for _, o := range branch {
		if ops = append(ops, o); o.Kind == kv.KindTxn {
			ops = appendExecuted(ops, o.Txn, results[len(ops)-1].Count == 1, results)
		}
	}
	return ops
}

// addPairs completes the results of withoutPairs(t), from a state that has applied it.
func addPairs(h *hold, state reader, t *kv.Txn, a kv.Answer) error {
	ops := appendExecuted(nil, t, a.Outcome == kv.Done, a.Results)
	changes := func(i int) bool {
		return ops[i].Kind == kv.KindPut || ops[i].Kind == kv.KindDelete && a.Results[i].Count > 0
	}
	before := a.Revision
	for i := range ops {
		if changes(i) {
			before = a.Revision - 1
		}
	}
	return h.fit(func() (err error) {
		view, results := midway{state: state, before: before}, slices.Clone(a.Results)
		for i, o := range ops {
			if o.Kind == kv.KindGet {
				results[i].Pairs, err = view.read(h, o)
			} else if o.Previous {
				results[i].Pairs, err = view.read(h, kv.Get(o.Span))
			}
			if err != nil || h.short {
				return err
			}
			if changes(i) {
				view.changes = append(view.changes, o)
			}
		}
		copy(a.Results, results)
		return nil
	})
}

// midway is the store as an operation sees it in the middle of a transaction. A
// transaction changes a key at most once, so a key that earlier operations have
// changed is as in the transaction's revision, and any other as in the one before.
type midway struct {
	state   reader
	before  uint64
	changes []kv.Op
}

// read returns the pairs of a get, or nothing if they do not fit into h.
func (m midway) read(h *hold, get kv.Op) (pairs []kv.Pair, _ error) {
	if get.Revision != 0 {
		m = midway{state: m.state, before: get.Revision}
	}
	sources := []kv.Op{{Kind: kv.KindGet, Span: get.Span, Without: get.Without, Revision: m.before}}
	for _, o := range m.changes {
		if o.Kind == kv.KindPut && get.Contains(o.Key) {
			sources = append(sources, kv.Op{Kind: kv.KindGet, Span: o.Span, Without: get.Without, Revision: m.before + 1})
		}
	}
	for _, source := range sources {
		for p, err := range m.state.Pairs(source) {
			if err == nil && m.replaced(p) {
				continue
			}
			if err != nil || !h.add(cost(&p)) {
				return nil, err
			}
			if pairs = append(pairs, p); uint64(len(pairs)) == get.Limit {
				break
			}
		}
	}
	slices.SortFunc(pairs, func(a, b kv.Pair) int { return cmp.Compare(a.Key, b.Key) })
	if get.Limit > 0 {
		pairs = pairs[:min(uint64(len(pairs)), get.Limit)]
	}
	return pairs, nil
}

func (m midway) replaced(p kv.Pair) bool {
	return p.ModRevision <= m.before && slices.ContainsFunc(m.changes, func(o kv.Op) bool { return o.Contains(p.Key) })
}
