package store

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
)

// The scratch keys lie on both sides of the first split, with no others between them.
var (
	scratchKeys = []string{"a~", "b", "b!"}
	scratchSpan = kv.Span{Key: "a~", End: "b!!"}
)

// scratch is what is known about the scratch keys.
type scratch struct {
	// begun counts the transactions, and open those that may still take effect.
	begun, open int
	// content is what the last one has left, or "" if that is not known.
	content string
}

// tryConditional runs a random conditional transaction between two reads, and
// compares its results with those of a kv.State that has the same content.
func (w *workload) tryConditional(ctx context.Context, c *service.Client) error {
	txn, s := w.drawTxn(scratchKeys), &w.scratch
	all := []kv.Op{kv.Get(scratchSpan)}
	txn.Then, txn.Else = slices.Concat(all, txn.Then, all), slices.Concat(all, txn.Else, all)
	before := *s
	*s = scratch{begun: s.begun + 1, open: s.open + 1}
	a, err := conditional.Call(ctx, c, txn)
	if err == nil || w.NotApplied("a conditional transaction", err) {
		s.open--
	}
	if err != nil {
		return err
	}
	if want := expect(a.Results[0].Pairs, txn); a.Outcome != want.Outcome || show(a.Results...) != show(want.Results...) {
		w.Failf(service.APIContract, "at %s, %+v returns %v %s, expected %v %s", c.Name, txn, a.Outcome, show(a.Results...), want.Outcome, show(want.Results...))
	}
	if before.open > 0 || s.begun > before.begun+1 {
		return nil
	}
	if got := show(a.Results[0]); before.content != "" && got != before.content {
		w.Failf(service.Linearizability, "%s finds %s, but the last transaction has left %s", c.Name, got, before.content)
	}
	s.content = show(a.Results[len(a.Results)-1])
	return nil
}

func expect(content []kv.Pair, txn kv.Txn) kv.Answer {
	model := kv.NewState()
	for _, p := range content {
		model.Apply(0, kv.Command{Do: &kv.Txn{Then: []kv.Op{kv.Put(p.Key, p.Value)}}}.Encode())
	}
	a, err := kv.DecodeAnswer(model.Apply(0, kv.Command{Do: &txn}.Encode()))
	if err != nil {
		panic(err) // the state has encoded it
	}
	return a
}

// show leaves out revisions, which differ between shards.
func show(results ...kv.Result) string {
	var b strings.Builder
	for _, r := range results {
		fmt.Fprintf(&b, "[%d", r.Count)
		for _, p := range r.Pairs {
			fmt.Fprintf(&b, " %s=%q", p.Key, p.Value)
		}
		b.WriteString("]")
	}
	return b.String()
}

func (w *workload) drawValue() string { return pick(w.Run, "", "x", "y") }

func (w *workload) drawSpan() kv.Span {
	return kv.Span{Key: pick(w.Run, scratchKeys...), End: pick(w.Run, "", scratchSpan.End)}
}

// drawTxn returns a transaction that writes each of some keys at most once.
func (w *workload) drawTxn(keys []string) kv.Txn {
	txn := kv.Txn{Then: w.drawOps(keys), Else: w.drawOps(keys)}
	for range w.Rand().IntN(3) {
		relation := pick(w.Run, kv.Equal, kv.NotEqual, kv.Less, kv.Greater)
		txn.If = append(txn.If, pick(w.Run,
			kv.Condition{Span: w.drawSpan(), Target: kv.Value, Relation: relation, Text: w.drawValue()},
			kv.Condition{Span: w.drawSpan(), Target: kv.Version, Relation: relation}))
	}
	return txn
}

func (w *workload) drawOps(keys []string) (ops []kv.Op) {
	for i, key := range keys {
		op := kv.Op{Kind: kv.KindPut, Span: kv.Span{Key: key}, Previous: w.Rand().IntN(2) == 0}
		switch w.Rand().IntN(10) {
		case 0:
			return append(ops, kv.Nested(w.drawTxn(keys[i:])))
		case 1:
			op.Kind, op.End = kv.KindDelete, scratchSpan.End
			return append(ops, op)
		case 2:
			op.Kind = kv.KindDelete
		case 3:
			op.Keep = pick(w.Run, kv.KeepValue, kv.KeepLease, kv.KeepBoth)
		case 4, 5:
			op = kv.Get(w.drawSpan())
			op.Limit, op.Without = w.Rand().Uint64N(3), pick(w.Run, kv.WithoutNothing, kv.WithoutValues, kv.WithoutPairs)
		default:
			op.Value = w.drawValue()
		}
		ops = append(ops, op)
	}
	return ops
}
