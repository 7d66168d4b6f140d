package explain

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
)

// Anomaly is a well-known pattern of two transactions, each of which would have
// to precede the other. The names are those of Berenson et al., "A Critique of
// ANSI SQL Isolation Levels" (1995), except for the stale read.
type Anomaly struct {
	// Name is "lost update", "read skew", "write skew" or "stale read".
	Name string
	// Ops are the transactions, as positions in History.Operations.
	Ops []int32
	// Labels has for each of Ops the reads and writes that form the anomaly.
	Labels []string
}

// maxSuspects is the number of transactions among which a pair is sought. The
// failing part ends at the violation, so its last transactions are enough.
const maxSuspects = 256

// conflict is an anomaly as a pattern finds it.
type conflict struct {
	name, sentence string
	pair           [2]party
}

// party is a transaction of a conflict, with the labels of the steps that matter.
type party struct {
	*transaction
	steps []string
}

// patterns are in the order of preference. A read of a repeated value can look stale
// when it comes from a concurrent transaction, so read skew is tried first.
var patterns = []func(r *prover, a, b *transaction) *conflict{
	(*prover).lostUpdate,
	(*prover).readSkew,
	(*prover).staleRead,
	(*prover).writeSkew,
}

// nameAnomaly describes the violation as a known anomaly, if two transactions of the
// failing part form one.
func (e *Explanation) nameAnomaly(ctx context.Context, p *engine.Problem, s part, failing int32) {
	r := newProver(ctx, p)
	if r == nil {
		return
	}
	c := r.findConflict(r.suspects(s, failing))
	if c == nil {
		return
	}
	e.Pattern, e.Sentence = c.name, c.name+": "+c.sentence
	e.Anomaly = &Anomaly{Name: c.name}
	slices.SortFunc(c.pair[:], func(a, b party) int { return cmp.Compare(a.op, b.op) })
	for _, t := range c.pair {
		e.Anomaly.Ops = append(e.Anomaly.Ops, p.Index[t.op])
		e.Anomaly.Labels = append(e.Anomaly.Labels, strings.Join(t.steps, ", "))
	}
}

// suspects returns committed transactions of the failing part: the failing one, then
// those that write a key which it reads, then the others. Within each group, the last
// to return is first.
func (r *prover) suspects(s part, failing int32) []*transaction {
	read := map[history.Value]bool{}
	for _, e := range r.all[failing].reads {
		read[e.Key] = true
	}
	var groups [3][]*transaction
	for _, i := range s.ops {
		switch t := &r.all[i]; {
		case !t.committed():
		case i == failing:
			groups[0] = append(groups[0], t)
		case slices.ContainsFunc(t.writes, func(e history.Entry) bool { return read[e.Key] }):
			groups[1] = append(groups[1], t)
		default:
			groups[2] = append(groups[2], t)
		}
	}
	for _, group := range groups {
		slices.SortFunc(group, func(a, b *transaction) int { return cmp.Compare(b.ret, a.ret) })
	}
	all := slices.Concat(groups[:]...)
	return all[:min(len(all), maxSuspects)]
}

// findConflict returns a conflict of the first suspect that has one, or nil.
func (r *prover) findConflict(suspects []*transaction) *conflict {
	for i, a := range suspects {
		for _, pattern := range patterns {
			for _, b := range suspects[i+1:] {
				if c := cmp.Or(pattern(r, a, b), pattern(r, b, a)); c != nil {
					return c
				}
			}
		}
	}
	return nil
}

// lostUpdate finds a value that two transactions have both read and replaced.
func (r *prover) lostUpdate(first, second *transaction) *conflict {
	// In this order, the second transaction is the one that has overwritten the other.
	if first.ret > second.ret {
		return nil
	}
	for _, read := range second.reads {
		if r.spent(len(first.reads)) {
			return nil
		}
		if !slices.Contains(first.reads, read) || !r.misses(first, read, second) || !r.misses(second, read, first) {
			continue
		}
		sentence := fmt.Sprintf("%s and %s both read %s, and both committed a new value: %s and %s. Neither saw the other's write, so one of the two writes is lost.",
			r.name(first), r.name(second), r.entry(read), r.written(first, read.Key), r.written(second, read.Key))
		return &conflict{"lost update", sentence, [2]party{
			{first, []string{r.read(read), r.write(first, read.Key)}},
			{second, []string{r.read(read), r.write(second, read.Key)}},
		}}
	}
	return nil
}

// staleRead finds a read that misses a transaction which had returned.
func (r *prover) staleRead(reader, writer *transaction) *conflict {
	if writer.ret > reader.call {
		return nil
	}
	// The model's initial value is not enough: the writer may be an operation that
	// only stands for the state of a used store.
	read, found := r.missed(reader, writer)
	if !found || !r.wasThereBefore(read, writer) {
		return nil
	}
	sentence := fmt.Sprintf("%s read %s, although %s had changed that to %s and returned before the read began.",
		r.name(reader), r.entry(read), r.name(writer), r.written(writer, read.Key))
	return &conflict{"stale read", sentence, [2]party{
		{reader, []string{r.read(read)}},
		{writer, []string{r.write(writer, read.Key)}},
	}}
}

// readSkew finds a transaction that sees one write of another, and misses a second.
func (r *prover) readSkew(reader, writer *transaction) *conflict {
	if writer.ret < reader.call {
		return nil // the old value alone is a stale read
	}
	old, found := r.missed(reader, writer)
	if !found {
		return nil
	}
	for _, seen := range reader.reads {
		if !r.sees(reader, seen, writer) {
			continue
		}
		sentence := fmt.Sprintf("%s saw only a part of the transaction of %s. It read %s, which that transaction wrote, but also %s, which that transaction changed to %s.",
			r.name(reader), r.name(writer), r.entry(seen), r.entry(old), r.written(writer, old.Key))
		return &conflict{"read skew", sentence, [2]party{
			{reader, []string{r.read(old), r.read(seen)}},
			{writer, []string{r.write(writer, old.Key), r.write(writer, seen.Key)}},
		}}
	}
	return nil
}

// writeSkew finds two transactions, each of which misses a write of the other.
func (r *prover) writeSkew(a, b *transaction) *conflict {
	ofA, found := r.missed(a, b)
	if !found {
		return nil
	}
	ofB, found := r.missed(b, a)
	if !found || ofA.Key == ofB.Key {
		return nil
	}
	sentence := fmt.Sprintf("%s read %s, which %s changed to %s. That transaction read %s, which the first changed to %s. Neither saw the other's write, so neither can come first.",
		r.name(a), r.entry(ofA), r.name(b), r.written(b, ofA.Key), r.entry(ofB), r.written(a, ofB.Key))
	return &conflict{"write skew", sentence, [2]party{
		{a, []string{r.read(ofA), r.write(a, ofB.Key)}},
		{b, []string{r.read(ofB), r.write(b, ofA.Key)}},
	}}
}

// missed returns the first read of a transaction that misses a write of another.
func (r *prover) missed(reader, writer *transaction) (history.Entry, bool) {
	for _, read := range reader.reads {
		if r.spent(1) {
			break
		}
		if r.misses(reader, read, writer) {
			return read, true
		}
	}
	return history.Entry{}, false
}

// name returns a text such as "process 1 (line 41)".
func (r *prover) name(t *transaction) string {
	op := r.p.Operation(t.op)
	if op.CallLine <= 0 {
		return op.Who()
	}
	return fmt.Sprintf("%s (line %d)", op.Who(), op.CallLine)
}

// entry returns a text such as `"alice" = 100`, or only the value of a counter.
func (r *prover) entry(e history.Entry) string {
	value := display.Shorten(e.Value.String())
	if e.Key.IsNil() {
		return value
	}
	return display.Shorten(e.Key.String()) + " = " + value
}

func (r *prover) written(t *transaction, key history.Value) string {
	value, _ := r.lookUp(t.writes, key)
	return display.Shorten(value.String())
}

// read returns the label of a read.
func (r *prover) read(e history.Entry) string { return "read " + r.entry(e) }

// write returns the label of a transaction's write to a key.
func (r *prover) write(t *transaction, key history.Value) string {
	value, _ := r.lookUp(t.writes, key)
	return "write " + r.entry(history.Entry{Key: key, Value: value})
}
