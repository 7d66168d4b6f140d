//go:build extended

package account_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/format/edn"
	"github.com/tenet-go/tenet/linearizability/history"
)

// samples has a valid history for each check. A call is [function argument
// result], followed by results that are impossible in its place. The result
// :timeout is an unknown outcome.
var samples = map[string]string{
	"register":       registerSample,
	"cc":             registerSample,
	"cas-register":   `[write 5 nil] [cas [5 6] true false] [cas [5 7] false true] [cas [6 8] :timeout] [read nil 6 5 nil]`,
	"multi-register": registersSample,
	"kv": `[get nil nil] [put "a" nil] [get nil "a" "b" nil] [append "b" nil] [cas ["ab" "c"] true false] [cas ["x" "y"] false true]
		[put "z" :timeout] [get nil "c" "ab" nil] [delete nil nil] [get nil nil "c"]`,
	"mutex":        lockSample,
	"semaphore":    lockSample,
	"fenced-mutex": `[acquire nil 5] [release nil true false] [acquire nil 6 5 4] [release nil true]`,
	"counter":      `[add 1 1 2] [add 1 2 1 3] [add 9 :timeout] [add 3 5 3 4] [dec 1 4 5] [read nil 4 5 nil]`,
	"set": `[add 5 true false] [add 5 false true] [contains 5 true false] [add 6 true false] [remove 5 true false] [remove 5 false true]
		[add 7 :timeout] [read nil [6] [5 6] nil]`,
	"queue":              `[enqueue 5 true false] [enqueue 6 true] [enqueue 7 :timeout] [dequeue nil 5 6 nil] [dequeue nil 6 5] [dequeue nil nil 6]`,
	"unordered-queue":    `[enqueue 5 true false] [enqueue 6 true] [dequeue nil 6 7 nil] [dequeue nil 5 6]`,
	"stack":              `[push 5 true false] [push 6 true] [pop nil 6 5 nil] [pop nil 5 6] [pop nil nil 5]`,
	"priority-queue":     `[insert 6 true false] [insert 5 true] [pop nil 5 6 nil] [pop nil 6 5]`,
	"max-priority-queue": `[insert 5 true false] [insert 6 true] [pop nil 6 5 nil] [pop nil 5 6]`,
	"reentrant-mutex":    `[acquire nil true false] [acquire nil true false] [release nil true] [release nil true] [release nil false true]`,
	"bank": `[deposit ["a" 5] true false] [transfer {"from" "a" "to" "b" "amount" 1} true false] [transfer ["a" "b" 2] :timeout]
		[read nil {"a" 4 "b" 1} {"a" 5 "b" 0} {"a" 4 "b" 2}]`,
	"list": `[append 5 true false] [append 6 true] [append 7 :timeout] [read nil [5 6] [6 5] [5] nil]`,
	"etcd": `[txn {"then" [["put" "a" "1"]]} {"revision" 2}] [txn {"then" [["put" "a" "1"]]} {"revision" 3} {"revision" 2}]
		[range {"key" "a"} {"revision" 3 "count" 1 "kvs" [["a" "1" 3 2]]} {"revision" 3 "count" 1 "kvs" [["a" "2" 3 2]]}
		{"revision" 3 "count" 1 "kvs" [["a" "1" 2 2]]} {"revision" 3 "count" 1 "kvs" [["a" "1" 3 1]]} {"revision" 3 "count" 2 "kvs" [["a" "1" 3 2]]}]`,

	"rw-register":  registersSample,
	"transactions": registersSample,
	"list-append": `[txn [["append" 1 5]] [["append" 1 5]]] [txn [["append" 1 6]] :timeout]
		[txn [["r" 1 nil]] [["r" 1 [5]]] [["r" 1 []]] [["r" 1 [5 7]]]]`,

	"adya-g2":        `[insert [1 [5 nil]] true] [insert [1 [nil 6]] :timeout true]`,
	"jepsen-bank":    `[read nil {"a" 5 "b" 5}] [transfer {"from" "a" "to" "b" "amount" 1} nil] [read nil {"a" 4 "b" 6} {"a" 4 "b" 5}]`,
	"broadcast":      `[broadcast 5 nil] [broadcast 6 :timeout] [read nil [5] [] [5 7]]`,
	"causal-reverse": `[write 5 nil] [write 6 nil] [read nil [5 6] [6]]`,
	"echo":           `[echo "a" {"echo" "a"} {"echo" "b"}]`,
	"g-counter":      sumSample,
	"pn-counter":     sumSample,
	"jepsen-counter": sumSample,
	"g-set":          setSample,
	"jepsen-set":     setSample,
	"set-full":       `[add 5 nil] [add 6 :timeout] [read nil [5]] [read nil [5] [] nil]`,
	"jepsen-queue":   queueSample,
	"total-queue":    queueSample,
	"kafka": `[send [["send" "k" 5]] [["send" "k" [0 5]]] [["send" "k" [1 5]]]]
		[poll [["poll"]] [["poll" {"k" [[0 5]]}]] [["poll" {"k" [[0 6]]}]]]`,
	"long-fork": `[txn [["w" 0 1]] [["w" 0 1]]] [txn [["r" 0 nil] ["r" 1 nil]] [["r" 0 1] ["r" 1 nil]]] [txn [["w" 1 1]] [["w" 1 1]]]
		[txn [["r" 0 nil] ["r" 1 nil]] [["r" 0 1] ["r" 1 1]] [["r" 0 nil] ["r" 1 1]]]`,
	"unique-ids": `[generate nil 5] [generate nil 6 5]`,
}

const (
	registerSample  = `[read nil nil] [write 5 true false] [read nil 5 6 nil] [write 6 true] [write 7 :timeout] [read nil 6 5 nil]`
	registersSample = `[txn [["w" 1 5]] [["w" 1 5]]] [txn [["r" 1 nil] ["w" 1 6]] [["r" 1 5] ["w" 1 6]] [["r" 1 7] ["w" 1 6]]]
		[txn [["r" 1 nil]] [["r" 1 6]] [["r" 1 5]]]`
	lockSample  = `[try-lock nil true false] [try-lock nil false true] [unlock nil true false] [try-lock nil true]`
	sumSample   = `[add 2 true false] [add 3 true] [add 1 :timeout] [read nil 5 4 7]`
	setSample   = `[add 5 nil] [add 6 :timeout] [read nil [5] [] [5 7]]`
	queueSample = `[enqueue 5 nil] [enqueue 6 :timeout] [dequeue nil 5 7]`
)

// call is a call of a sample.
type call struct {
	f             string
	input, output history.Value
	impossible    []history.Value
}

var timeout = history.Keyword("timeout")

func (c call) timedOut() bool { return c.output == timeout }

func (c call) reads() bool { return slices.Contains([]string{"read", "get", "dequeue", "pop"}, c.f) }

func parseSample(t *testing.T, text string) []call {
	v, err := edn.Decode([]byte("[" + text + "]"))
	require.NoError(t, err)
	var calls []call
	for _, c := range v.Elems() {
		parts := c.Elems()
		f, _ := parts[0].Text()
		calls = append(calls, call{f, parts[1], parts[2], parts[3:]})
	}
	return calls
}

// historyOf runs calls one after the other. Each timeout has its own process.
func historyOf(calls []call) *history.History {
	h := &history.History{}
	for i, c := range calls {
		at := int64(2 * i)
		op := history.Operation{
			F: c.f, Input: c.input, Output: c.output, Status: history.OK, Final: i == len(calls)-1,
			Call: at, Return: at + 1, CallTime: at, ReturnTime: at + 1, CallLine: int32(at + 1), ReturnLine: int32(at + 2),
		}
		if c.timedOut() {
			op.Process, op.Status, op.Output, op.Return = int64(i+1), history.Info, history.Nil, history.Never
		}
		h.Operations = append(h.Operations, op)
	}
	return h
}
