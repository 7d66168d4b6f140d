//go:build extended

package account_test

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
)

// record is the fields of a call, by name.
type record map[string]history.Value

// A spelling is a way in which programs log results. It changes the record of
// a call, which begins with the fields output and error.
type spelling struct {
	name string
	// readings gives the spelling its meaning, if the defaults may not.
	readings string
	// tables is true if only formats with one record per call have the spelling.
	tables bool
	change func(c call, r record)
}

var (
	yes, no = history.Bool(true), history.Bool(false)
	text    = history.String
)

var spellings = []spelling{
	{"plain", "", false, func(call, record) {}},
	{"echo", "", false, func(c call, r record) { r["output"] = cmp.Or(r["output"], c.input) }},
	{"1 and 0", "", false, func(c call, r record) {
		if n, isBool := map[history.Value]int64{no: 0, yes: 1}[c.output]; isBool {
			r["output"] = history.Int(n)
		}
	}},
	{"yes and no", "", false, func(c call, r record) {
		if word, isBool := map[history.Value]string{no: "no", yes: "yes"}[c.output]; isBool {
			r["output"] = text(word)
		}
	}},
	{"OK and nil", "", false, func(c call, r record) {
		if c.f == "cas" || c.f == "try-lock" {
			r["output"] = map[history.Value]history.Value{yes: text("OK")}[c.output]
		}
	}},
	{"number under result", "", false, func(c call, r record) {
		if c.f == "add" && c.output.Kind() == history.KindInt {
			r["result"] = r["output"]
			delete(r, "output")
		}
	}},
	{"error OK", "", false, func(_ call, r record) { r["error"] = cmp.Or(r["error"], text("OK")) }},
	{"error not found", "not-found=absent", false, func(c call, r record) {
		if c.reads() && c.output.IsNil() {
			r["error"] = text("key not found")
		}
	}},
	{"error mismatch", "refusals=false", true, func(c call, r record) {
		if c.f == "cas" && c.output == no {
			r["output"], r["error"] = history.Nil, text("value mismatch")
		}
	}},
	{"field swapped", "refusals=false", false, func(c call, r record) {
		if c.f == "cas" {
			r["output"], r["swapped"] = history.Nil, r["output"]
		}
	}},
	{"field exists", "not-found=absent", false, func(c call, r record) {
		if r["exists"] = history.Bool(!c.output.IsNil()); c.reads() && c.output.IsNil() {
			r["output"] = history.Int(0)
		}
	}},
	{"field ok", "not-found=absent,refusals=false", true, func(c call, r record) {
		r["ok"] = history.Bool(!c.timedOut())
		if c.f == "cas" && c.output == no || c.reads() && c.output.IsNil() {
			r["output"], r["ok"] = history.Nil, no
		}
	}},
	{"field status_code", "error-fields=unknown", false, func(c call, r record) { setCode(c, r, "status_code") }},
	{"HTTP status", "", true, func(c call, r record) { setCode(c, r, "status") }},
}

func setCode(c call, r record, field string) {
	delete(r, "error")
	if r[field] = history.Int(200); c.timedOut() {
		r[field], r["output"] = history.Int(503), c.input
	}
}

// A layout writes calls in a format. It returns "" if the format cannot hold them.
type layout func(check string, calls []call, s spelling) string

var layouts = map[format.Format]layout{
	format.CallsCSV:   callsCSV,
	format.CallsJSON:  callsJSON,
	format.CallsEDN:   callsEDN,
	format.CallsLog:   callsLog,
	format.JepsenJSON: events(record.json),
	format.JepsenEDN:  events(record.edn),
	format.KVLog: only(events(func(r record) string { r["key"] = text("k"); return r.edn() }),
		"kv", "register", "cas-register", "cc", "counter", "queue", "set-full"),
	format.JepsenLog: jepsenLog,
	format.ViolinLog: only(plain(written(format.ViolinLog)), "register", "cas-register", "counter", "semaphore", "queue", "unordered-queue", "stack", "priority-queue"),
	format.EtcdJSON:  only(plain(etcdJSON), "etcd"),
	format.AwditText: untimed(written(format.AwditText)),
	format.PlumeText: untimed(written(format.PlumeText)),
	format.Dbcop:     untimed(written(format.Dbcop)),
	format.DbcopJSON: untimed(dbcopJSON),
	format.DbcopText: untimed(dbcopText),
}

func only(l layout, checks ...string) layout {
	return func(check string, calls []call, s spelling) string {
		if !slices.Contains(checks, check) {
			return ""
		}
		return l(check, calls, s)
	}
}

// plain is the layout of a format that has one spelling.
func plain(write func([]call) string) layout {
	return func(_ string, calls []call, s spelling) string {
		if s.name != "plain" {
			return ""
		}
		return write(calls)
	}
}

func untimed(write func([]call) string) layout {
	return only(plain(write), "transactions", "rw-register")
}

func written(f format.Format) func([]call) string {
	return func(calls []call) string {
		var b strings.Builder
		if err := format.Write(&b, f, historyOf(calls)); err != nil {
			panic(err)
		}
		return b.String()
	}
}

func records(calls []call, s spelling) []record {
	var all []record
	for i, op := range historyOf(calls).Operations {
		r := record{
			"process": history.Int(op.Process), "f": text(op.F), "input": op.Input, "output": op.Output, "error": history.Nil,
			"start": history.Int(op.CallTime), "end": history.Int(op.ReturnTime), "final": history.Bool(op.Final),
		}
		if calls[i].timedOut() {
			r["error"] = text("timeout")
		}
		s.change(calls[i], r)
		all = append(all, r)
	}
	return all
}

func (r record) value() history.Value {
	var entries []history.Entry
	for name, v := range r {
		entries = append(entries, history.Entry{Key: history.Keyword(name), Value: v})
	}
	return history.Map(entries...)
}

func (r record) edn() string  { return r.value().String() + "\n" }
func (r record) json() string { return string(r.value().AppendJSON(nil)) + "\n" }

// rows returns records with one column for results.
func rows(calls []call, s spelling) []record {
	all := records(calls, s)
	for _, r := range all {
		r["result"] = cmp.Or(r["result"], r["output"])
		delete(r, "output")
	}
	return all
}

func callsJSON(_ string, calls []call, s spelling) (file string) {
	for _, r := range rows(calls, s) {
		file += r.json()
	}
	return file
}

func callsEDN(_ string, calls []call, s spelling) (file string) {
	for _, r := range rows(calls, s) {
		file += r.edn()
	}
	return file
}

func callsLog(_ string, calls []call, s spelling) (file string) {
	for _, r := range rows(calls, s) {
		for _, name := range slices.Sorted(maps.Keys(r)) {
			cell, _ := r[name].Text()
			file += fmt.Sprintf("%s=%q ", name, cmp.Or(cell, string(r[name].AppendJSON(nil))))
		}
		file += "\n"
	}
	return file
}

func callsCSV(_ string, calls []call, s spelling) string {
	all, union := rows(calls, s), record{}
	for _, r := range all {
		maps.Copy(union, r)
	}
	table := [][]string{slices.Sorted(maps.Keys(union))}
	for _, r := range all {
		var row []string
		for _, name := range table[0] {
			cell, _ := r[name].Text()
			row = append(row, cmp.Or(cell, string(r[name].AppendJSON(nil))))
		}
		table = append(table, row)
	}
	var b strings.Builder
	if err := csv.NewWriter(&b).WriteAll(table); err != nil {
		panic(err)
	}
	return b.String()
}

// events is the layout of Jepsen's events. An error other than a timeout is a failure.
func events(line func(record) string) layout {
	return func(_ string, calls []call, s spelling) (file string) {
		if s.tables {
			return ""
		}
		for _, r := range records(calls, s) {
			file += line(record{"type": history.Keyword("invoke"), "process": r["process"], "f": r["f"], "value": r["input"]})
			types := map[history.Value]string{history.Nil: "ok", text("OK"): "ok", text("timeout"): "info"}
			r["type"] = history.Keyword(cmp.Or(types[r["error"]], "fail"))
			if output, has := r["output"]; has {
				r["value"] = output
			}
			for _, name := range []string{"input", "output", "start", "end"} {
				delete(r, name)
			}
			file += line(r)
		}
		return file
	}
}

// jepsenLog has no place for further fields, such as final.
func jepsenLog(check string, calls []call, s spelling) string {
	if strings.HasPrefix(s.name, "field") || s.name == "number under result" || check == "g-counter" || check == "pn-counter" {
		return ""
	}
	return events(func(r record) string {
		f, _ := r["f"].Text()
		failure, _ := r["error"].Text()
		return fmt.Sprintf("%s\t%s\t:%s\t%s\t%s\n", r["process"], r["type"], f, r["value"], failure)
	})(check, calls, s)
}

func dbcopJSON(calls []call) string {
	var all []string
	for _, c := range calls {
		all = append(all, fmt.Sprintf(`{"events":%s,"committed":true}`, c.output.AppendJSON(nil)))
	}
	return "[[" + strings.Join(all, ",") + "]]"
}

func dbcopText(calls []call) (file string) {
	for _, c := range calls {
		var all []string
		for _, micro := range c.output.Elems() {
			m := micro.Elems()
			all = append(all, fmt.Sprintf("x%s%s%s", m[1], map[history.Value]string{text("r"): "==", text("w"): ":="}[m[0]], m[2]))
		}
		file += "[" + strings.Join(all, " ") + "]\n"
	}
	return file
}

func etcdJSON(calls []call) (file string) {
	for i, c := range calls {
		get := func(name string) history.Value {
			v, _ := c.output.Lookup(text(name))
			return v
		}
		request := `{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation","Put":{"Key":"a","Value":{"Value":"1"}}}]}}`
		response := `"Txn":{"Results":[{}]}`
		if c.f == "range" {
			kv := get("kvs").Elems()[0].Elems()
			request = `{"Type":"range","Range":{"Start":"a","End":""}}`
			response = fmt.Sprintf(`"Range":{"KVs":[{"Key":%s,"Value":{"Value":%s},"ModRevision":%s,"Version":%s}],"Count":%s}`, kv[0], kv[1], kv[2], kv[3], get("count"))
		}
		file += fmt.Sprintf(`{"ClientId":1,"Input":%s,"Call":%d,"Output":{%s,"Revision":%s},"Return":%d}`+"\n", request, 2*i+1, response, get("revision"), 2*i+2)
	}
	return file
}
