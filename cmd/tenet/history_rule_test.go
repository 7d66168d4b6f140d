//go:build extended

package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// inTurn returns a CSV file of calls such as "get x 1", one after the other.
func inTurn(calls ...string) string {
	file := "client,op,key,value,start,end\n"
	for i, c := range calls {
		file += fmt.Sprintf("a,%s,%d,%d\n", strings.ReplaceAll(c, " ", ","), 20*i, 20*i+10)
	}
	return file
}

// inJSON returns the events of a call, in a format that does not imply a new store.
func inJSON(f, argument, result string) string {
	const event = `{"process":0,"type":%q,"f":%q,"value":%s}` + "\n"
	return fmt.Sprintf(event, "invoke", f, argument) + fmt.Sprintf(event, "ok", f, result)
}

func TestInitialValueRule(t *testing.T) {
	future := inTurn("get cart order-71", "put cart order-71", "get cart order-71")
	garbage := inTurn("get k1 nil", "get k2 nil", "put k1 alpha", "get k3 lpha", "get k1 alpha")
	casFirst := func(old string) string {
		return recorded("0 invoke cas ["+old+" 3]", "0 ok cas ["+old+" 3]", "1 invoke read nil", "1 ok read 3")
	}
	failedZero := recorded("0 invoke write 0", "0 fail write 0", "1 invoke read nil", "1 ok read 0")
	stale := recorded("0 invoke write 1", "0 ok write 1", "0 invoke write 2", "0 ok write 2", "1 invoke read nil", "1 ok read 1")
	duringWrite := inTurn("write x 1") + "b,read,x,130,5,15\n"
	asks := []string{"--reading initial=default", "--init any"}
	asksBlank := []string{"--reading initial=default", "--reading initial=empty"}
	const convention = "the convention of this format"
	runVerdicts(t, []verdictCase{
		{"a read from the future", future, "-m kv", exitUndecided, asks},
		{"in a new store", future, "-m kv --init nil", exitViolated, nil},
		{"in a used store", future, "-m kv --init any", exitHolds, []string{`initial    the initial value of key "cart"`}},
		{"in one of Jepsen's transactions", recorded("0 invoke txn [[:read 1 nil]]", "0 ok txn [[:read 1 7]]", "0 invoke txn [[:write 1 7]]", "0 ok txn [[:write 1 7]]"),
			"-m multi-register", exitViolated, []string{convention}},
		{"another key gets the value later", inTurn("get x 7", "put y 7"), "-m kv", exitUndecided, asks},
		{"or has got it before", inTurn("put y 7", "get x 7"), "-m kv", exitUndecided, asks},
		{"accounts that start alike", inTurn("get a 100", "put a 90", "get b 100", "put a 100", "put b 100"), "-m kv", exitUndecided, asks},
		{"with their value", inTurn("get a 100", "put a 90", "get b 100", "put a 100", "put b 100"), "-m kv --init 100", exitHolds, nil},
		{"accounts that were loaded", inTurn("get a 100", "get b 50", "put a 100", "put b 50"), "-m kv --init any", exitHolds, nil},
		{"which sequential consistency allows", recorded("0 invoke read nil", "0 ok read 7", "1 invoke write 7", "1 ok write 7"),
			"-m register --consistency sequential", exitHolds, nil},

		{"garbage beside empty keys", garbage, "-m kv", exitUndecided, asks},
		{"beside a first append", inTurn("append x a", "get x a", "get y b", "get z c"), "-m kv", exitUndecided, asks},
		{"beside a new counter", inTurn("read x 0", "read y 77"), "-m counter", exitUndecided, asks},

		// No format says whether a missing key reads as 0.
		{"a cas finds 0", casFirst("0"), "-m cas-register", exitUndecided, asksBlank},
		{"also in a stream", casFirst("0"), "-m cas-register --follow", exitUndecided, asksBlank},
		{"before the model is named", casFirst("0"), "", exitUsage, nil},
		{"with the answer", casFirst("0"), "-m cas-register --reading initial=empty", exitHolds, []string{"a missing key reads as 0"}},
		{"a cas of unknown outcome expects 0", strings.Replace(casFirst("0"), ":ok", ":info", 1), "-m cas-register", exitUndecided, asksBlank},
		{"a write of 0 has failed", failedZero, "-m register", exitUndecided, asksBlank},
		{"in a store without zeros", failedZero, "-m register --reading initial=default", exitViolated, nil},
		{"and a later read is stale", failedZero + stale, "-m register", exitViolated, []string{"never written"}},

		{"a cas finds another value", casFirst("9"), "-m cas-register", exitViolated, []string{convention}},
		{"in a stream", casFirst("9"), "-m cas-register --follow", exitViolated, []string{convention}},
		{"of a used store", casFirst("9"), "-m cas-register --init any", exitHolds, []string{"the initial value is 9"}},
		{"a write of another value has failed", recorded("0 invoke write 3", "0 fail write 3", "1 invoke read nil", "1 ok read 3"),
			"-m register", exitViolated, []string{convention}},

		{"registers that differ", inTurn("read x 5", "read y 9"), "-m register", exitUndecided, asks},
		{"counters that differ", inTurn("read x 5", "read y 9"), "-m counter", exitUndecided, asks},
		{"and were in use", inTurn("read x 5", "read y 9"), "-m counter --init any", exitHolds, nil},
		{"a read during a write", duringWrite, "-m register", exitUndecided, asks},
		{"one changes before it is read", inTurn("read x 5", "add y 1", "read y 10"), "-m counter", exitUndecided, asks},
		{"and fits no start", inTurn("read x 5", "add y 1", "read y 10", "read y 11"), "-m counter", exitViolated, []string{"read -> 11"}},
		{"and another fits no start", inTurn("read x 5", "add y 1", "read y 10", "add x 1", "add x 1", "read x 6"), "-m counter", exitViolated, []string{`key "x"`}},
	})
}

func TestTheFirstRecordMayBeLarge(t *testing.T) {
	const record = `{"client":0,"op":%q,"key":"k","value":%q,"start":%d,"end":%d}` + "\n"
	value := strings.Repeat("x", 200_000)
	file := fmt.Sprintf(record, "put", value, 1, 2) + fmt.Sprintf(record, "get", value, 3, 4)
	runVerdicts(t, []verdictCase{{"200 KB", file, "-m kv", exitHolds, nil}})
}

// TestInitialValueRuleOfLongStreams has the decisive events before and after those that --follow keeps.
func TestInitialValueRuleOfLongStreams(t *testing.T) {
	call := func(f, key, argument, result string) string {
		const event = "{:process 0, :type :%s, :f :%s, :key %q, :value %s}\n"
		return fmt.Sprintf(event, "invoke", f, key, argument) + fmt.Sprintf(event, "ok", f, key, result)
	}
	get := func(key, result string) string { return call("get", key, "nil", result) }
	put := func(key, value string) string { return call("put", key, value, value) }
	busy := strings.Repeat(put("busy", `"b"`), 5100)
	adds := strings.Repeat(inJSON("add", "1", "1"), 5100)
	const follow = "-m kv --follow"
	runVerdicts(t, []verdictCase{
		{"preloaded", get("x", `"a"`) + busy + get("x", `"a"`), follow + " --init any", exitHolds, nil},
		{"preloaded, in Porcupine's format", get("x", `"a"`) + busy, follow, exitViolated, []string{"the convention of this format"}},
		{"a late preloaded key", get("x", `"a"`) + busy + get("y", `"c"`), follow + " --init any", exitUndecided, []string{"too late"}},
		{"a late zero", busy + get("y", "0"), follow, exitUndecided, []string{"--reading initial=empty"}},
		{"a late empty text, in Porcupine's format", get("x", `""`) + busy + get("y", `""`), follow, exitHolds, []string{`reads as ""`}},
		{"nil, in Porcupine's format", get("x", "nil") + busy + get("y", "nil"), follow, exitHolds, nil},
		{"a stored nil, in Porcupine's format", put("x", `"a"`) + put("x", "nil") + get("x", "nil") + get("y", `""`), "-m kv", exitHolds, []string{`reads as ""`}},
		{"a late counter", adds + inJSON("read", "null", "6100"), "-m counter --follow", exitUndecided, []string{"--init any"}},
		{"a late old element", adds + inJSON("contains", "2", "true"), "-m set --follow", exitUndecided, []string{"--init any"}},
		{"a late lost element", call("add", "s", "2", "2") + strings.Repeat(call("add", "s", "1", "1"), 5100) + call("contains", "s", "2", "false"),
			"-m set --follow", exitViolated, nil},
		{"a late stale read", get("x", `"a"`) + busy + put("x", `"c"`) + get("x", `"a"`), follow + " --init any", exitViolated, nil},
	})
}

// The command has all operations of a short stream, and checks them again to explain
// a doubt. That check must not assume a new store.
func TestShortStreamsOfUsedStores(t *testing.T) {
	var cases []verdictCase
	for name, events := range map[string]string{
		"queue":   inJSON("enqueue", "1", "1") + inJSON("dequeue", "null", "90"),
		"set":     inJSON("add", "1", "1") + inJSON("contains", "2", "true"),
		"mutex":   inJSON("release", "null", "null"),
		"counter": inJSON("add", "1", "1") + inJSON("read", "null", "1001"),
	} {
		flags := "--follow -m " + name
		cases = append(cases,
			verdictCase{name, events, flags, exitUndecided, []string{"--init any"}},
			verdictCase{name + " in use", events, flags + " --reading initial=inferred", exitHolds, nil},
			verdictCase{name + " that was new", events, flags + " --reading initial=default", exitViolated, nil},
		)
	}
	runVerdicts(t, cases)
}

func TestKeysInArgumentsAndFields(t *testing.T) {
	nested := func(argument, result string) string {
		return `[{"op":"put","input":{"key":"p","value":"v1"},"result":null,"start":1.5,"end":1.7},
			{"op":"put","input":{"key":"q","value":"v2"},"result":null,"start":1.8,"end":1.9},
			{"op":"read","input":` + argument + `,"result":` + result + `,"start":2.5,"end":2.7}]`
	}
	whole := nested(`{"key":"p"}`, `{"key":"p","value":"v1"}`)
	pairs := recorded("0 invoke write [:p 1]", "0 ok write [:p 1]", "0 invoke write [:q 2]", "0 ok write [:q 2]", "0 invoke read :p", "0 ok read 1")
	column := func(name string) string {
		return "thread,op," + name + ",value,start,end\n1,put,17,red,10,20\n2,put,42,blue,30,40\n1,get,17,blue,50,60\n"
	}
	asks := []string{"--reading scopes=keys"}
	runVerdicts(t, []verdictCase{
		{"a read names its key", whole, "-m register", exitUndecided, asks},
		{"settled", whole, "-m register --reading scopes=keys", exitHolds, nil},
		{"settled otherwise", whole, "-m register --reading scopes=ignored", exitViolated, nil},
		{"with a bare result", nested(`{"key":"p"}`, `"v1"`), "-m register --reading scopes=keys,replies=literal", exitHolds, nil},
		{"with the result of another key", nested(`{"key":"p"}`, `{"key":"q","value":"v2"}`), "-m register", exitUndecided, asks},
		{"with a bare key", pairs, "-m register", exitUndecided, asks},
		{"in a stream", pairs, "-m register --follow", exitUndecided, []string{"--independent"}},
		{"a pair is the value", recorded("0 invoke write [1 2]", "0 ok write [1 2]", "0 invoke read [1 2]", "0 ok read [1 2]"), "-m register", exitHolds, nil},

		{"a user reads the value of another", column("user_id"), "-m register", exitUsage, []string{"user_id = ?"}},
		{"the field is the key", column("user_id"), "-m register --field key=user_id", exitViolated, nil},
		{"the field is no key", column("user_id"), "-m register --reading fields=ignored", exitHolds, nil},
		{"a node may be the key", column("node"), "-m register", exitUsage, []string{"node = ?"}},
		{"unless there is none", column("node"), "-m register --field key=-", exitHolds, nil},
		{"a level describes the record", column("level"), "-m register", exitHolds, []string{`ignored fields: "level"`}},
	})
}

// keyedCall is a put or get of a store whose keys start empty. The value 0 stands for nil.
type keyedCall struct {
	put        bool
	key, value int
}

// TestHiddenKeys records the keys of a store where the command does not expect them.
// Porcupine is told the keys. The command must ask, and then agree with Porcupine.
func TestHiddenKeys(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	codes := map[int]int{}
	rapid.Check(t, func(r *rapid.T) {
		calls := drawKeyedCalls(r)
		place := rapid.SampledFrom([]string{"argument", "user_id", "color"}).Draw(r, "place")
		file := keyedFile(calls, place)
		args := []string{"history", "check", "--page", "none", "-m", "register", "--init", "nil", "-"}
		code, out, errs := tenet(t, file, args...)
		require.Contains(r, []int{exitUsage, exitUndecided}, code, file+out+errs)

		answer := "--field=key=" + place
		if place == "argument" {
			answer = "--reading=scopes=keys,replies=literal"
		}
		code, out, errs = tenet(t, file, append(args, answer)...)
		require.Equal(r, porcupineCode(calls), code, file+out+errs)
		codes[code]++
	})
	require.Positive(t, codes[exitHolds])
	require.Positive(t, codes[exitViolated])
}

func drawKeyedCalls(t *rapid.T) []keyedCall {
	calls := []keyedCall{{put: true, key: 1, value: 1}}
	values := map[int]int{1: 1}
	for n := range rapid.IntRange(1, 6).Draw(t, "calls") {
		c := keyedCall{put: rapid.Bool().Draw(t, "put"), key: rapid.IntRange(1, 3).Draw(t, "key")}
		if c.put {
			values[c.key] = n + 2
		}
		c.value = values[c.key]
		calls = append(calls, c)
	}
	// The last get may return the value of any call.
	last := keyedCall{key: rapid.IntRange(1, 3).Draw(t, "key")}
	last.value = rapid.SampledFrom([]int{values[last.key], rapid.SampledFrom(calls).Draw(t, "other").value}).Draw(t, "result")
	return append(calls, last)
}

// keyedFile returns calls that run one after the other, with the key in the argument or in a field.
func keyedFile(calls []keyedCall, place string) string {
	var b strings.Builder
	for i, c := range calls {
		op, value := map[bool]string{true: "put", false: "get"}[c.put], "null"
		if c.value != 0 {
			value = fmt.Sprintf(`"v%d"`, c.value)
		}
		fields := fmt.Sprintf(`%q:"k%d","value":%s`, place, c.key, value)
		if pair := fmt.Sprintf(`{"key":"k%d","value":%s}`, c.key, value); place == "argument" && c.put {
			fields = `"input":` + pair + `,"result":null`
		} else if place == "argument" {
			fields = fmt.Sprintf(`"input":{"key":"k%d"},"result":%s`, c.key, pair)
		}
		fmt.Fprintf(&b, `{"client":1,"op":%q,%s,"start":%d,"end":%d}`+"\n", op, fields, 20*i, 20*i+10)
	}
	return b.String()
}

// porcupineCode returns the exit code for Porcupine's verdict.
func porcupineCode(calls []keyedCall) int {
	type store [4]int
	var ops []porcupine.Operation
	for i, c := range calls {
		ops = append(ops, porcupine.Operation{Input: c, Call: int64(2 * i), Return: int64(2*i + 1)})
	}
	step := func(state, input, _ any) (bool, any) {
		s, c := state.(store), input.(keyedCall)
		if c.put {
			s[c.key] = c.value
		}
		return s[c.key] == c.value, s
	}
	if porcupine.CheckOperations(porcupine.Model{Init: func() any { return store{} }, Step: step}, ops) {
		return exitHolds
	}
	return exitViolated
}
