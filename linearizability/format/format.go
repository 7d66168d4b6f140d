package format

import (
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

// Format is the name of a format.
type Format string

// The formats.
const (
	// JepsenEDN is Jepsen's history.edn: maps {:type :invoke, :f :read,
	// :process 0, :value nil, :time 12, :index 0}, one after the other or in
	// one vector or list.
	JepsenEDN Format = "jepsen-edn"
	// JepsenJSON has the same fields in JSON: an object per line (NDJSON), or
	// an array of them.
	JepsenJSON Format = "jepsen-json"
	// JepsenLog is Jepsen's log, or its history.txt: 3 :invoke :cas [2 2] at
	// the end of a line.
	JepsenLog Format = "jepsen-log"
	// KVLog is Porcupine's text: like JepsenEDN, with a :key in each map.
	KVLog Format = "kv-log"
	// ViolinLog is the log of violin: [1] call add(1), [1] return. Each number
	// identifies one operation.
	ViolinLog Format = "violin-log"
	// EtcdJSON is the operations.json of etcd's robustness tests.
	EtcdJSON Format = "etcd-json"
	// AwditText is AWDIT's text of transactions: r KEY VALUE and w KEY VALUE,
	// with lines of hyphens between transactions and lines of equals signs
	// between sessions.
	AwditText Format = "awdit-text"
	// PlumeText is Plume's text of transactions:
	// r(KEY,VALUE,SESSION,TRANSACTION), and w(...). The transaction number -1
	// stands for all aborted transactions.
	PlumeText Format = "plume-text"
	// Dbcop is DBCop's history.bincode, which holds transactions, or the
	// directory with this file.
	Dbcop Format = "dbcop"
	// DbcopJSON is the JSON that later versions of DBCop write.
	DbcopJSON Format = "dbcop-json"
	// DbcopText is DBCop's .hist: a transaction is [x:=1 y==2], and lines of
	// hyphens separate sessions.
	DbcopText Format = "dbcop-text"
	// CallsCSV is a table with a header and one row for each call, such as
	// client,op,key,value,start,end. See [Options.Fields] for the columns.
	CallsCSV Format = "calls-csv"
	// CallsJSON has the same records as JSON objects, one after the other or in
	// an array. Porcupine's operations in JSON have this format.
	CallsJSON Format = "calls-json"
	// CallsEDN has the same records as maps in EDN.
	CallsEDN Format = "calls-edn"
	// CallsLog has the same records as lines of NAME=VALUE. With a [Mapping], it
	// is any text with one record per line.
	CallsLog Format = "calls-log"
)

// about describes each format, for messages and help.
var about = []struct {
	format Format
	text   string
}{
	{JepsenEDN, "{:type :invoke, :f :read, :process 0, :value nil}"},
	{JepsenJSON, `{"type":"invoke","f":"read","process":0,"value":null}`},
	{JepsenLog, "INFO  jepsen.util - 0 :invoke :read nil"},
	{KVLog, `{:type :invoke, :f :get, :process 0, :key "7", :value nil}`},
	{ViolinLog, "[1] call add(1)"},
	{EtcdJSON, "operations.json of etcd's robustness tests"},
	{AwditText, "w 0 1 and r 0 1, with lines of ----- between transactions and ===== between sessions"},
	{PlumeText, "w(0,1,2,3): key, value, session, transaction; -1 for those that were aborted"},
	{Dbcop, "history.bincode of DBCop, or the directory that holds it"},
	{DbcopJSON, `[[{"events": [{"Write": {"variable": 0, "version": 1}}], "committed": true}]], or an object with it as "data"`},
	{DbcopText, "[x:=1 y==2], with lines of ----- between sessions: DBCop's .hist"},
	{CallsCSV, "client,op,key,value,start,end: a header, and one row for each call"},
	{CallsJSON, `{"client":"c1","op":"put","key":"x","value":1,"start":10,"end":20}: one object for each call`},
	{CallsEDN, `{:client 1, :op :put, :key "x", :value 1, :start 10, :end 20}: one map for each call`},
	{CallsLog, "client=c1 op=put key=x value=1 start=10 end=20: one line for each call"},
}

// hasRecords reports whether f is one of the formats that a Mapping describes.
func (f Format) hasRecords() bool {
	return f == CallsCSV || f == CallsJSON || f == CallsEDN || f == CallsLog
}

// StartsEmpty reports whether the tools that write the format test a new store. That
// is not so for [JepsenJSON], which scripts write, and Jepsen does not.
func (f Format) StartsEmpty() bool {
	switch f {
	case JepsenEDN, JepsenLog, KVLog, ViolinLog, AwditText, PlumeText, Dbcop, DbcopJSON, DbcopText:
		return true
	default:
		return false
	}
}

// Missing returns what a missing key may read as, besides nil, in the tool that writes the format.
func (f Format) Missing() history.Value {
	if f == KVLog {
		return emptyText
	}
	return history.Nil
}

// Formats returns all formats.
func Formats() []Format {
	formats := make([]Format, len(about))
	for i, a := range about {
		formats[i] = a.format
	}
	return formats
}

// Describe returns a short description of a file in the format. It is empty if
// the format is unknown.
func (f Format) Describe() string {
	for _, a := range about {
		if a.format == f {
			return a.text
		}
	}
	return ""
}

// Parse returns the format with the given name.
func Parse(name string) (Format, error) {
	if f := Format(name); f.Describe() != "" {
		return f, nil
	}
	return "", fmt.Errorf("unknown format %q: expected one of %s", name, names())
}

func names() string {
	var all []string
	for _, f := range Formats() {
		all = append(all, string(f))
	}
	return strings.Join(all, ", ")
}
