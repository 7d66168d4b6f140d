package explain

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/certificate"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// txn returns a committed transaction with steps such as "r a 100, w a 90".
func txn(call, ret int64, steps string) history.Operation {
	var list []history.Value
	for step := range strings.SplitSeq(steps, ", ") {
		words := strings.Fields(step)
		n, _ := strconv.Atoi(words[2])
		list = append(list, history.List(history.Keyword(words[0]), history.String(words[1]), history.Int(int64(n))))
	}
	value := history.List(list...)
	return history.Operation{F: "txn", Input: value, Output: value, Call: call, Return: ret, Status: history.OK}
}

// incr returns an increment of a counter with its result.
func incr(call, ret, sum int64) history.Operation {
	return history.Operation{F: "incr", Output: history.Int(sum), Call: call, Return: ret, Status: history.OK}
}

func timedOut(op history.Operation) history.Operation {
	op.Status, op.Return, op.Output = history.Info, history.Never, history.Nil
	return op
}

// problemOf gives each operation a process and a line, which count from 1. All
// keys start as 100.
func problemOf(t *testing.T, ops []history.Operation) *engine.Problem {
	name := "multi-register"
	if ops[0].F == "incr" {
		name = "counter"
	}
	m, err := model.New(name, model.Options{Init: history.Int(100), HasInit: true})
	require.NoError(t, err)
	for i := range ops {
		ops[i].Process, ops[i].CallLine = int64(i+1), int32(i+1)
	}
	return newProblem(t, model.WithSums(m, model.Sums{}), &history.History{Operations: ops})
}

func TestAnomalies(t *testing.T) {
	// After these transfers, every balance has been there before.
	repeats := []history.Operation{
		txn(1, 2, "r a 100, r b 100, w a 90, w b 110"),
		txn(3, 4, "r a 90, r b 110, w a 100, w b 100"),
		txn(5, 6, "r a 100, r b 100, w a 90, w b 110"),
		txn(7, 12, "r a 90, r b 110, w a 100, w b 100"),
	}
	after := func(ops ...history.Operation) []history.Operation { return slices.Concat(repeats, ops) }

	for _, c := range []struct {
		name     string
		ops      []history.Operation
		want     *Anomaly
		sentence string
	}{
		{
			"lost update", after(txn(20, 25, "r a 100, r b 100, w a 90, w b 110"), txn(21, 24, "r a 100, r c 100, w a 95, w c 105")),
			&Anomaly{"lost update", []int32{4, 5}, []string{`read "a" = 100, write "a" = 90`, `read "a" = 100, write "a" = 95`}},
			`lost update: process 6 (line 6) and process 5 (line 5) both read "a" = 100, and both committed a new value: 95 and 90.`,
		},
		{
			"lost update that begins while the value is written", after(txn(10, 25, "r a 100, w a 90"), txn(11, 24, "r a 100, w a 90")),
			&Anomaly{"lost update", []int32{4, 5}, []string{`read "a" = 100, write "a" = 90`, `read "a" = 100, write "a" = 90`}}, "",
		},
		{
			"lost update of a blind write", []history.Operation{txn(1, 5, "w a 7"), txn(2, 6, "r a 7, w a 8"), txn(3, 7, "r a 7, w a 9")},
			&Anomaly{"lost update", []int32{1, 2}, []string{`read "a" = 7, write "a" = 8`, `read "a" = 7, write "a" = 9`}}, "",
		},
		{
			"lost update of a counter", []history.Operation{incr(1, 2, 101), incr(3, 6, 102), incr(4, 5, 102)},
			&Anomaly{"lost update", []int32{1, 2}, []string{"read 101, write 102", "read 101, write 102"}}, "both read 101,",
		},
		{
			"read skew", after(txn(20, 25, "r a 100, r b 110, r c 100"), txn(21, 24, "r a 100, r b 100, w a 90, w b 110")),
			&Anomaly{"read skew", []int32{4, 5}, []string{`read "a" = 100, read "b" = 110`, `write "a" = 90, write "b" = 110`}},
			`It read "b" = 110, which that transaction wrote, but also "a" = 100, which that transaction changed to 90.`,
		},
		{
			"write skew", after(txn(20, 25, "r b 100, w a 90"), txn(21, 24, "r a 100, w b 90")),
			&Anomaly{"write skew", []int32{4, 5}, []string{`read "b" = 100, write "a" = 90`, `read "a" = 100, write "b" = 90`}},
			`process 5 (line 5) read "b" = 100, which process 6 (line 6) changed to 90.`,
		},
		{
			"stale read", after(txn(20, 21, "r a 90, r b 110")),
			&Anomaly{"stale read", []int32{3, 4}, []string{`write "a" = 100`, `read "a" = 90`}},
			`process 5 (line 5) read "a" = 90, although process 4 (line 4) had changed that to 100`,
		},
		{"a value that was never written", after(txn(20, 21, "r a 777, r b 100")), nil, ""},
		{
			"a third transaction may have restored the value",
			after(timedOut(txn(19, 0, "w a 100")), txn(20, 25, "r a 100, w a 90"), txn(21, 24, "r a 100, w a 95"), txn(30, 31, "r a 777")), nil, "",
		},
		{
			"an addition without a result may have restored the value",
			[]history.Operation{incr(1, 4, 101), incr(2, 5, 101), timedOut(history.Operation{F: "decr", Call: 3}), incr(6, 7, 777)}, nil, "",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := problemOf(t, c.ops)
			e, err := Explain(background, p, bruteForce, nil)
			require.NoError(t, err)
			require.Equal(t, c.want, e.Anomaly, e.Sentence)
			require.Contains(t, e.Sentence, c.sentence)

			verdict, err := certificate.CheckWitness(background, p.Model, p.History, p.Index, e.Part, certificate.DefaultBudget)
			require.NoError(t, err)
			require.Equal(t, certificate.Certified, verdict, "the part is still a proof")
		})
	}
}

// randomBank returns linearizable transactions on two keys with three values. They
// take effect in the order of the result, and many overlap.
func randomBank(random *rand.Rand) []history.Operation {
	state := map[string]int{"a": 100, "b": 100}
	var ops []history.Operation
	for i := range int64(7) {
		var reads, writes []string
		for _, key := range []string{"a", "b"} {
			if random.IntN(4) > 0 {
				reads = append(reads, "r "+key+" "+strconv.Itoa(state[key]))
			}
			if random.IntN(2) == 0 || len(reads) == 0 {
				state[key] = 99 + random.IntN(3)
				writes = append(writes, "w "+key+" "+strconv.Itoa(state[key]))
			}
		}
		// Adding i keeps the times apart.
		moment := 1000 + 100*i
		op := txn(moment-10*(1+random.Int64N(25))+i, moment+10*(1+random.Int64N(25))+i, strings.Join(slices.Concat(reads, writes), ", "))
		if len(writes) > 0 && random.IntN(8) == 0 {
			op = timedOut(op)
		}
		op.ReturnLine = int32(i) // the place in the order
		ops = append(ops, op)
	}
	slices.SortFunc(ops, func(a, b history.Operation) int { return int(a.Call - b.Call) })
	return ops
}

// An anomaly is a cycle of such proofs, so none is named in a linearizable history.
func TestProvedOrdersHoldInALinearization(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	provedByValues := 0
	for range 800 {
		p := problemOf(t, randomBank(random))
		r := newProver(background, p)
		var committed []*transaction
		for i := range r.all {
			a := &r.all[i]
			if a.committed() {
				committed = append(committed, a)
			}
			for k := range r.all {
				b := &r.all[k]
				if a == b || !r.precedes(a, b, proofDepth) {
					continue
				}
				require.Less(t, p.Operation(a.op).ReturnLine, p.Operation(b.op).ReturnLine, "%v", p.History.Operations)
				if a.ret > b.call {
					provedByValues++
				}
			}
		}
		require.Nil(t, r.findConflict(committed), "%v", p.History.Operations)
	}
	require.Greater(t, provedByValues, 400)
}
