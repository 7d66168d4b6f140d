package logs_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"
)

// layout is a way in which scripts write their logs.
type layout struct {
	name string
	// write returns the content of each file.
	write func(calls []call) map[string]string
	// meanings has the author's answer to each line of a draft mapping, where it
	// differs from that in commonMeanings.
	meanings map[string]string
	// onlyTotals is true if the log shows no more than the bank's total.
	onlyTotals bool
	// flags are in every command of the script's author.
	flags []string
	// onlyHealthy is true if the check of those flags may allow what a replica does.
	onlyHealthy bool
}

var (
	table   = layout{name: "table", write: writeTable, meanings: map[string]string{"separator": ";"}}
	logged  = layout{name: "slog", write: writeSlog, meanings: map[string]string{"time": "end"}}
	command = layout{name: "commands", write: writeCommands}
	events  = layout{name: "events", write: writeEvents}

	stepLists = layout{name: "steps", write: writeSteps}

	// The workload checks.
	jepsenSet     = layout{name: "jepsen-set", write: writeEvents, flags: []string{"--model=jepsen-set"}}
	jepsenQueue   = layout{name: "jepsen-queue", write: writeEvents, flags: []string{"--model=jepsen-queue"}, onlyHealthy: true}
	jepsenCounter = layout{name: "jepsen-counter", write: writeAdds, flags: []string{"--model=jepsen-counter"}}

	callLayouts = []layout{
		table,
		logged,
		command,
		events,
		{name: "workers", write: writeWorkers, meanings: map[string]string{"add-results": "unit"}},
	}
	bankLayouts = []layout{
		table,
		logged,
		{name: "maps", write: writeMaps},
		stepLists,
		{name: "transfers", write: writeTransfers, meanings: map[string]string{"model": "jepsen-bank"}, onlyTotals: true},
	}
)

// object is a JSON object.
type object = map[string]any

func jsonLine(o any) string {
	text, err := json.Marshal(o)
	if err != nil {
		panic(err) // the test logs only plain values
	}
	return string(text) + "\n"
}

// writeTable writes CSV, with nanoseconds since 1970. A set is one cell.
func writeTable(calls []call) map[string]string {
	cell := func(v any) string {
		switch v := v.(type) {
		case nil:
			return ""
		case []string:
			return strings.Join(v, ";")
		}
		return fmt.Sprint(v)
	}
	hasTxns := calls[0].txn > 0

	var b strings.Builder
	if hasTxns {
		b.WriteString("txn,")
	}
	b.WriteString("client,op,key,value,result,start,end,error\n")
	for _, c := range calls {
		if hasTxns {
			fmt.Fprintf(&b, "%d,", c.txn)
		}
		failure := ""
		if c.aborted {
			failure = errConflict.Error()
		}
		fmt.Fprintf(&b, "%d,%s,%s,%s,%s,%d,%d,%s\n", c.client, c.op, c.key, cell(c.arg), cell(c.result), c.start.UnixNano(), c.end.UnixNano(), failure)
	}
	return map[string]string{"calls.csv": b.String()}
}

// writeSlog logs each call when it ends, with Go's standard logger. That cuts the
// time to milliseconds, but not the duration.
func writeSlog(calls []call) map[string]string {
	var b bytes.Buffer
	handler := slog.NewTextHandler(&b, nil)
	for _, c := range calls {
		r := slog.NewRecord(c.end, slog.LevelInfo, "done", 0)
		r.Add("thread", c.client, "op", c.op)
		if c.txn > 0 {
			r.Add("txn", c.txn)
		}
		if c.key != "" {
			r.Add("key", c.key)
		}
		if c.arg != nil {
			r.Add("value", c.arg)
		}
		if c.aborted {
			r.Add("err", errConflict)
		}
		r.Add("result", c.result, "took", c.end.Sub(c.start))
		_ = handler.Handle(context.Background(), r) // a buffer does not fail
	}
	return map[string]string{"script.log": b.String()}
}

var redisWords = map[string]string{
	"put": "SET", "get": "GET", "delete": "DEL", "incr": "INCR", "decr": "DECR", "push": "RPUSH", "pop": "LPOP",
	"add": "SADD", "members": "SMEMBERS", "lock": "LOCK", "unlock": "UNLOCK",
}

// writeCommands writes JSON as a wrapper around a client library does. The key is
// the first argument.
func writeCommands(calls []call) map[string]string {
	var b strings.Builder
	for _, c := range calls {
		args := []any{c.key}
		if c.arg != nil {
			args = append(args, c.arg)
		}
		b.WriteString(jsonLine(object{
			"ts": c.start.Format("2006-01-02T15:04:05.000000"), "latency_ms": float64(c.end.Sub(c.start).Microseconds()) / 1000,
			"worker": c.client, "cmd": redisWords[c.op], "args": args, "reply": c.result,
		}))
	}
	return map[string]string{"commands.jsonl": b.String()}
}

var textbookWords = map[string]string{
	"put": "write", "get": "read", "incr": "increment", "decr": "decrement", "push": "enqueue", "pop": "dequeue",
	"members": "read", "lock": "acquire", "unlock": "release",
}

// writeEvents writes a line of JSON before each call, and one after it. It omits
// the new value of a counter.
func writeEvents(calls []call) map[string]string {
	type event struct {
		at   time.Time
		line string
	}
	var lines []event
	for _, c := range calls {
		add := func(at time.Time, kind, field string, value any) {
			line := object{"time": at.UnixNano(), "event": kind, "client": c.client, "op": cmp.Or(textbookWords[c.op], c.op), "key": c.key, field: value}
			lines = append(lines, event{at, jsonLine(line)})
		}
		if c.op == "incr" || c.op == "decr" {
			c.result = nil
		}
		add(c.start, "call", "value", c.arg)
		add(c.end, "return", "result", c.result)
	}
	slices.SortStableFunc(lines, func(a, b event) int { return a.at.Compare(b.at) })

	var b strings.Builder
	for _, e := range lines {
		b.WriteString(e.line)
	}
	return map[string]string{"events.jsonl": b.String()}
}

// writeAdds is writeEvents for a counter that only grows, with the words of Jepsen.
func writeAdds(calls []call) map[string]string {
	calls = slices.Clone(calls)
	for i := range calls {
		switch c := &calls[i]; {
		case c.op == "incr":
			c.op = "add"
			c.arg = 1
			c.result = nil
		case c.result == nil: // the counter does not exist yet
			c.result = 0
		}
	}
	return writeEvents(calls)
}

// writeWorkers writes a file for each client, as a Python script does: with tabs,
// seconds since 1970, and one column for the argument or else the result.
func writeWorkers(calls []call) map[string]string {
	seconds := func(t time.Time) string { return fmt.Sprintf("%d.%06d", t.Unix(), t.Nanosecond()/1000) }
	files := map[string]string{}
	for _, c := range calls {
		value := c.arg
		if value == nil {
			value = c.result
		}
		name := fmt.Sprintf("worker-%d.tsv", c.client)
		files[name] = cmp.Or(files[name], "worker\top\tkey\tvalue\tstart\tend\n")
		files[name] += fmt.Sprintf("%d\t%s\t%s\t%s\t%s\t%s\n", c.client, c.op, c.key, python(value), seconds(c.start), seconds(c.end))
	}
	return files
}

// python returns what Python's str prints. A list is in JSON.
func python(v any) string {
	switch v := v.(type) {
	case nil:
		return "None"
	case bool:
		return map[bool]string{true: "True", false: "False"}[v]
	case []string:
		return strings.TrimSpace(jsonLine(v))
	}
	return fmt.Sprint(v)
}

// summary is what a script knows about a whole transaction.
type summary struct {
	client        int
	start, end    int64
	committed     bool
	reads, writes map[string]int
	// steps has ["r", key, value], ["w", key, value] and ["append", key, element].
	steps [][]any
}

// summaries returns the transactions in the order of their ends.
func summaries(calls []call) (ended []*summary) {
	open := map[int]*summary{}
	for _, c := range calls {
		s := open[c.txn]
		switch {
		case c.op == "begin":
			open[c.txn] = &summary{client: c.client, start: c.start.UnixNano(), reads: map[string]int{}, writes: map[string]int{}, steps: [][]any{}}
		case c.aborted:
			// The rollback follows.
		case c.op == "select":
			s.reads[c.key], _ = c.result.(int)
			s.steps = append(s.steps, []any{"r", c.key, c.result})
		case c.op == "append":
			s.steps = append(s.steps, []any{"append", c.key, c.arg})
		case c.op == "update":
			s.writes[c.key], _ = c.arg.(int)
			s.steps = append(s.steps, []any{"w", c.key, c.arg})
		default:
			s.end = c.end.UnixNano()
			s.committed = c.op == "commit"
			ended = append(ended, s)
		}
	}
	return ended
}

// record returns the fields that all logs of whole transactions have.
func (s *summary) record(success string) object {
	status := "aborted"
	if s.committed {
		status = success
	}
	return object{"client": s.client, "start": s.start, "end": s.end, "status": status}
}

// writeMaps writes the balances that each transaction read and wrote.
func writeMaps(calls []call) map[string]string {
	var b strings.Builder
	for _, s := range summaries(calls) {
		r := s.record("committed")
		r["reads"] = s.reads
		r["writes"] = s.writes
		b.WriteString(jsonLine(r))
	}
	return map[string]string{"bank.jsonl": b.String()}
}

// writeSteps writes each transaction as a list of steps, as Jepsen does.
func writeSteps(calls []call) map[string]string {
	var b strings.Builder
	for _, s := range summaries(calls) {
		r := s.record("ok")
		r["op"] = "txn"
		r["value"] = s.steps
		b.WriteString(jsonLine(r))
	}
	return map[string]string{"bank.jsonl": b.String()}
}

// writeTransfers writes the transfers and the audits, as the application sees them.
func writeTransfers(calls []call) map[string]string {
	var b strings.Builder
	for _, s := range summaries(calls) {
		r := s.record("ok")
		switch {
		case len(s.reads) == len(accounts):
			r["op"] = "read"
			r["value"] = s.reads
		case len(s.writes) == 2:
			debit, credit := s.steps[len(s.steps)-2], s.steps[len(s.steps)-1]
			from := fmt.Sprint(debit[1])
			r["op"] = "transfer"
			r["value"] = object{"from": from, "to": credit[1], "amount": s.reads[from] - s.writes[from]}
		default:
			continue
		}
		b.WriteString(jsonLine(r))
	}
	return map[string]string{"bank.jsonl": b.String()}
}
