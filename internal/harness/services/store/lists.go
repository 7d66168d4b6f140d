package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/transaction"
	"github.com/tenet-go/tenet/linearizability/transaction/explain"
	"github.com/tenet-go/tenet/linearizability/transaction/proof"
)

// lists are keys that transactions read and append to. Package transaction checks
// that their history is strictly serializable.
type lists struct {
	*service.Run
	keys       []string
	known      map[string]string // a recent list of each key
	operations []*history.Operation
	// events orders calls and returns, and numbers the elements of lists.
	events int64
	// earlier counts the transactions of histories that have ended.
	earlier tally
	// expose gets the pairs that clients have read or written.
	expose func(...kv.Pair)
}

func newLists(r *service.Run) *lists {
	l := &lists{Run: r, known: map[string]string{}}
	for i := range r.Int("shards") * r.Int("keys") {
		l.keys = append(l.keys, fmt.Sprintf("%c%d", 'a'+i/r.Int("keys"), i))
	}
	return l
}

func (l *lists) event() int64 {
	l.events++
	return l.events
}

func microOp(verb, key string, v history.Value) history.Value {
	return history.List(history.Keyword(verb), history.String(key), v)
}

func elements(text string) (list []history.Value) {
	for field := range strings.FieldsSeq(text) {
		n, _ := strconv.ParseInt(field, 10, 64) // 0 was never appended
		list = append(list, history.Int(n))
	}
	return list
}

// reads returns the steps that have read these lists.
func (l *lists) reads(pairs []kv.Pair) (steps []history.Value) {
	for _, p := range pairs {
		if slices.Contains(l.keys, p.Key) { // or it is of an earlier history
			l.known[p.Key] = p.Value
			l.expose(p)
			steps = append(steps, microOp("r", p.Key, history.List(elements(p.Value)...)))
		}
	}
	return steps
}

// recorded is a transaction in the history.
type recorded struct {
	lists *lists
	by    string
	op    *history.Operation
}

// record adds a transaction of unknown outcome.
func (l *lists) record(by string, call int64, steps []history.Value) recorded {
	r := recorded{l, by, &history.Operation{
		Process: int64(len(l.operations)), F: "txn", Status: history.Info,
		Call: call, Return: history.Never, CallTime: history.NoTime, ReturnTime: history.NoTime,
	}}
	r.setSteps(steps)
	l.operations = append(l.operations, r.op)
	return r
}

func (r recorded) setSteps(steps []history.Value) {
	r.op.Input, r.op.Output = history.List(steps...), history.List(steps...)
}

func (r recorded) end(s history.Status) {
	r.lists.Logf("%s: process %d, from event %d to %d: %v %v", r.by, r.op.Process, r.op.Call, r.lists.events+1, s, r.op.Input)
	if s != history.Info {
		r.op.Status, r.op.Return = s, r.lists.event()
	}
}

// saw records that pairs were the content of a span, at one moment since call.
func (l *lists) saw(by string, call int64, span kv.Span, pairs []kv.Pair) {
	var found []kv.Pair
	for _, key := range l.keys {
		if span.Contains(key) {
			found = append(found, find(pairs, key))
		}
	}
	if len(found) > 0 {
		l.record(by, call, l.reads(found)).end(history.OK)
	}
}

func (l *lists) status(err error) history.Status {
	switch {
	case err == nil:
		return history.OK
	case errors.Is(err, errOwnWrite):
		l.Failf(service.APIContract, "%v", err)
	case errors.Is(err, errDeclined) || l.NotApplied("a transaction", err):
		return history.Fail
	}
	return history.Info
}

func (l *lists) shuffled() []string {
	keys := slices.Clone(l.keys)
	l.Rand().Shuffle(len(keys), func(i, j int) { keys[i], keys[j] = keys[j], keys[i] })
	return keys
}

func (l *lists) operate(ctx context.Context, c *service.Client) error {
	random, keys := l.Rand(), l.shuffled()
	switch choice := random.IntN(32); {
	case choice < 5:
		return l.view(ctx, c)
	case choice < 11: // a writer makes the view read a snapshot, and races with that
		return beside(ctx, c, l.view, func(ctx context.Context, c *service.Client) error { return l.appends(ctx, c, 12) })
	case choice < 21:
		f := l.draw(keys[:1+random.IntN(min(len(keys), 3))], 1+random.IntN(7))
		f.Decline = random.IntN(16) == 0
		return l.run(ctx, c, f)
	case choice < 27:
		return l.appends(ctx, c, 1+random.IntN(2))
	case choice == 27:
		return l.readAll(ctx, c)
	}
	return l.read(ctx, c, kv.Span{Key: keys[0]})
}

// draw returns a function that reads keys, and appends to those whose bit is set in writes.
func (l *lists) draw(keys []string, writes int) (f function) {
	for i, key := range keys {
		s := step{Key: key, Span: kv.Span{Key: key}}
		if l.Rand().IntN(8) == 0 {
			// The range leaves out the first register. A put would wait behind its claim,
			// and so behind the queue for the hot lists, for longer than a probe may take.
			s.Span = kv.Span{Key: l.keys[0], End: busyKeys.End}
		}
		if writes>>i&1 != 0 {
			s.Element, s.Verify = l.event(), l.Rand().IntN(4) == 0
		}
		if l.Rand().IntN(2) == 0 {
			s.Pause = l.Jitter(l.Duration("pause"))
		}
		f.Steps = append(f.Steps, s)
	}
	if len(keys) > 1 && l.Rand().IntN(3) == 0 {
		f.Together = 2 + l.Rand().IntN(len(keys)-1)
	}
	return f
}

func (l *lists) view(ctx context.Context, c *service.Client) error {
	f := l.draw(l.shuffled(), 0)
	f.View = true
	return l.run(ctx, c, f)
}

// appendTo appends to lists in one transaction, without pauses.
func (l *lists) appendTo(ctx context.Context, c *service.Client, keys ...string) error {
	var f function
	for _, key := range keys {
		f.Steps = append(f.Steps, step{Key: key, Span: kv.Span{Key: key}, Element: l.event()})
	}
	return l.run(ctx, c, f)
}

func (l *lists) appendToAll(ctx context.Context, c *service.Client) error {
	return l.appendTo(ctx, c, l.keys...)
}

func (l *lists) run(ctx context.Context, c *service.Client, f function) error {
	var appends []history.Value
	for _, s := range f.Steps {
		if s.Element != 0 {
			appends = append(appends, microOp("append", s.Key, history.Int(s.Element)))
		}
	}
	f.Call = l.event()
	if len(appends) == 0 { // the events have its reads
		_, err := transact.Call(ctx, c, f)
		l.status(err)
		return err
	}
	r := l.record(c.Name, f.Call, appends)
	pairs, err := transact.Call(ctx, c, f)
	r.setSteps(slices.Concat(l.reads(pairs), appends))
	r.end(l.status(err))
	return err
}

// read reads outside of a function.
func (l *lists) read(ctx context.Context, c *service.Client, span kv.Span) error {
	call := l.event()
	pairs, err := read(ctx, c, span)
	if err == nil {
		l.saw(c.Name, call, span, pairs)
	}
	return err
}

func (l *lists) readAll(ctx context.Context, c *service.Client) error {
	return l.read(ctx, c, busyKeys)
}

// appends makes conditional writes one after the other, with no read before them.
func (l *lists) appends(ctx context.Context, c *service.Client, count int) error {
	for range count {
		call, key := l.event(), pick(l.Run, l.keys...)
		unchanged := kv.Condition{Span: kv.Span{Key: key}, Target: kv.Value, Relation: kv.Equal, Text: l.known[key]}
		if unchanged.Text == "" {
			unchanged = kv.Missing(key)
		}
		r := l.record(c.Name, call, []history.Value{microOp("append", key, history.Int(call))})
		put, get := kv.Put(key, fmt.Sprint(l.known[key], " ", call)), kv.Get(kv.Span{Key: key})
		a, err := conditional.Call(ctx, c, kv.Txn{If: []kv.Condition{unchanged}, Then: []kv.Op{put, get}, Else: []kv.Op{get}})
		switch {
		case err != nil:
			r.end(l.status(err))
			return err
		case a.Outcome == kv.Otherwise:
			r.end(history.Fail)
		default:
			r.end(history.OK)
		}
		l.expose(a.Results[len(a.Results)-1].Pairs...)
		l.known[key] = find(a.Results[len(a.Results)-1].Pairs, key).Value
	}
	return nil
}

// longHistory is the number of transactions after which a check begins new lists.
const longHistory = 4000

// check reads all lists at each node, and checks the history.
func (l *lists) check() {
	l.Eventually(func() error { return l.Everywhere(l.readAll) })
	if l.checkHistory(); len(l.operations) < longHistory {
		return
	}
	old := slices.Clone(l.keys)
	for i := range l.keys {
		l.keys[i] += "+"
	}
	l.restart(nil)
	for _, key := range old {
		purge(l.Run, kv.Span{Key: key})
	}
}

// restart begins a new history, in which the lists have this content at first.
func (l *lists) restart(content []kv.Pair) {
	l.earlier, l.operations = l.count(), nil
	clear(l.known)
	var appends []history.Value
	for _, key := range l.keys {
		for _, element := range elements(find(content, key).Value) {
			appends = append(appends, microOp("append", key, element))
		}
	}
	if len(appends) > 0 {
		l.record("a restore", l.event(), appends).end(history.OK)
	}
}

// count counts the calls, however often their functions have run.
func (l *lists) count() tally {
	outcomes := map[int64]history.Status{}
	for _, op := range slices.Backward(l.operations) {
		outcomes[op.Call] = op.Status
	}
	sum := l.earlier
	for _, s := range slices.Sorted(maps.Values(outcomes)) {
		switch s {
		case history.OK:
			sum.done++
		case history.Info:
			sum.unknown++
		}
	}
	return sum
}

const strictSerializability = "strict serializability"

func (l *lists) checkHistory() {
	h := &history.History{Name: "lists", Readings: "initial=default"}
	for _, op := range l.operations {
		h.Operations = append(h.Operations, *op)
	}
	slices.SortStableFunc(h.Operations, func(a, b history.Operation) int { return cmp.Compare(a.Call, b.Call) })
	v, err := transaction.Check(context.Background(), h, transaction.Options{Model: transaction.ListAppend, OnlyLevel: true})
	if err != nil {
		panic(err) // the history is well-formed
	}
	if v.Outcome == engine.Valid || v.Vacuous() { // availability is another promise
		return
	}
	var why strings.Builder
	if len(v.Findings) > 0 {
		err = explain.Text(&why, v.History, []proof.Finding{v.Findings[0].Finding}, 0)
	}
	l.Failf(strictSerializability, "%v: %s%v", v.Outcome, v.Why, errors.Join(errors.New(why.String()), err))
}
