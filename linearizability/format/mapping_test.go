package format_test

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// The commands' tests have the cases of drafts and mappings, in
// cmd/tenet/testdata/histories.

func ExampleDraft() {
	const calls = `client,op,amount,result,start,end
1,incr,1,,10,20
2,incr,3,,30,40
1,get,,2,50,60
`
	ctx := context.Background()
	read := func(o format.Options) (*history.History, error) {
		h, _, err := format.Read(ctx, strings.NewReader(calls), "calls.csv", o)
		return h, err
	}
	_, err := read(format.Options{})
	fmt.Println(err)

	draft := format.Draft(format.Options{}, read, "counter")
	answers := strings.NewReplacer("amount = ?", "amount = input", "initial = ?", "initial = empty", "results = ?", "results = ignored")
	mapping, _ := format.ParseMapping([]byte(answers.Replace(draft)), "calls.map")
	h, _ := read(format.Options{Mapping: mapping})
	counter, _ := model.New("counter", model.Options{})
	v, _ := linearizability.Check(ctx, counter, h, linearizability.Options{})
	fmt.Println(v.Outcome)
	// Output:
	// calls.csv: the field "amount" has no role: expected --field ROLE=NAME or a --mapping; if no such field matters, pass --reading fields=ignored
	// invalid
}

func TestMappingErrors(t *testing.T) {
	for text, want := range map[string]string{
		"[field]":                        "m:1: found \"[field]\": expected [fields]",
		"[outcomes ]":                    "expected [fields]",
		"[fields] x":                     "expected [fields]",
		"[fields]\nwho client":           "m:2: found \"who client\": expected TEXT = MEANING",
		"[fields]\nwho = ? # a comment":  `"who" is not filled in`,
		"[fields]\nwho = user":           "expected one of client, op",
		"[fields]\nt = start weeks":      "expected a unit",
		"[fields]\na = key\n\"a\" = key": `m:3: "a" has two lines`,
		"[events]\ngo = start":           "expected one of call, return",
		"[outcomes err]\nx = maybe":      "expected one of ok, fail",
		"[patterns]\nline = (":           "expected a regular expression",
		"[patterns]\nline = (.*)":        "with named groups",
		"[readings]\nresults = rows":     "results=ignored|outcome",
		"[fields]\na = op of put":        "expected a unit",
		"[fields]\na = records by value": "expected one of key, client",
		"[fields]\na = key by client":    "expected a unit",
		"[fields]\n* = key":              "expected one of -, records",
		"header = yes":                   "expected one of none",
		"color = red":                    "expected one of format, model",
		"format = xml":                   "expected one of jepsen-edn",
		strings.Repeat("#", 1<<20+1):     "at most 1 MiB",
	} {
		_, err := format.ParseMapping([]byte(text), "m")
		require.ErrorContains(t, err, want)
		require.ErrorAs(t, err, new(*history.Error))
	}
}

func TestOutcomePatterns(t *testing.T) {
	m, err := format.ParseMapping([]byte("[outcomes error]\r\n\"a * b*c\" = fail # a comment\r\n`a = #` = ok\r\n"), "m")
	require.NoError(t, err)
	for text, want := range map[string]history.Status{
		"a 1 b2c": history.Fail, "a  bc": history.Fail, "a = #": history.OK, "a 1 b2cd": history.Info, "a bc": history.Info,
	} {
		file := "client,op,value,error,start,end\n1,put,1," + text + ",1,2\n"
		h, _, err := format.Read(t.Context(), strings.NewReader(file), "calls.csv", format.Options{Mapping: m, Readings: "error-texts=unknown"})
		require.NoError(t, err)
		assert.Equal(t, want, h.Operations[0].Status, text)
	}
}

func TestNoDraftForBrokenSyntax(t *testing.T) {
	read := readerOf([]byte(`{"op":"put","start":1,"end":2} {"op":`))
	_, err := read(format.Options{})
	require.Error(t, err)
	require.Empty(t, format.Draft(format.Options{}, read, ""))
}

func readerOf(text []byte) func(format.Options) (*history.History, error) {
	return func(o format.Options) (*history.History, error) {
		h, _, err := format.Read(context.Background(), bytes.NewReader(text), "file", o)
		return h, err
	}
}

// mappedSeed has a mapping before the form feed, and an input after it.
const mappedSeed = "[fields]\nk = event\nx.n = txn\nv = if-version\n[patterns]\nx = (?P<n>.)\n[outcomes e]\n* = not-found\n\f" +
	"client=1 k=call op=put key=a x=1 value=1 v=0\nclient=1 k=return e=\n"

// fuzzMapping reads any bytes as a mapping and as records in every syntax. A draft
// must be a mapping, apart from its question marks.
func fuzzMapping(t *testing.T, text []byte) {
	opts := format.Options{MaxForm: 1 << 16, MaxDepth: 100}
	if before, after, found := bytes.Cut(text, []byte("\f")); found {
		opts.Mapping, _ = format.ParseMapping(before, "mapping")
		text = after
	}
	read := readerOf(text)
	for _, opts.Format = range []format.Format{format.CallsCSV, format.CallsJSON, format.CallsEDN, format.CallsLog} {
		if h, err := read(opts); err == nil {
			require.NoError(t, h.Validate())
		}
		var filled []string
		for line := range strings.Lines(format.Draft(opts, read, "")) {
			if !strings.Contains(line, " = ?") {
				filled = append(filled, line)
			}
		}
		_, err := format.ParseMapping([]byte(strings.Join(filled, "")), "draft")
		require.NoError(t, err, "%s", filled)
	}
}
