//go:build extended

package main

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestMappingForms(t *testing.T) {
	require.Greater(t, runHistoryCases(t, "forms.txt"), 30)
}

// repeated returns the lines of a template, with N replaced by 1 to count.
func repeated(count int, template string) string {
	var b strings.Builder
	for n := 1; n <= count; n++ {
		b.WriteString(strings.ReplaceAll(template, "N", fmt.Sprint(n)))
	}
	return b.String()
}

// TestOneRoundSettlesADraft edits the first draft of each input, and expects a
// verdict. Each input has a violation, which a misread one would hardly show.
func TestOneRoundSettlesADraft(t *testing.T) {
	const screen = 50
	for _, test := range []struct {
		file, input string
		// answers replace each ?, and added is what the draft's comments offer.
		answers, added string
		// model is the answer to that question. The default is kv.
		model string
	}{{
		file:    "many-keys.jsonl",
		input:   repeated(300, `{"client":1,"reads":{"uN":null},"writes":{"uN":N},"start":N0,"end":N5}`+"\n") + `{"client":1,"reads":{"u1":2},"start":9000,"end":9001}`,
		answers: "reads = reads; writes = writes",
	}, {
		file:    "wide.csv",
		input:   "client,op,value,t0,t1" + repeated(100, ",cN") + "\n1,put,1,1,2" + repeated(100, ",N") + "\n2,get,,3,4" + repeated(100, ",N") + "\n",
		answers: "t0 = start; t1 = end; * = -" + repeated(15, "; cN = -"),
	}, {
		file:    "by-key.json",
		input:   "{" + repeated(50, `"kN":[{"op":"put","value":N,"start":1,"end":2}],`) + `"x":[{"op":"put","value":1,"start":1,"end":2},{"op":"get","start":3,"end":4}]}`,
		answers: "* = records by key",
	}, {
		file: "by-client.json",
		input: `{"seed":7,"logs":{"ann":[{"op":"Store","value":1,"start":1,"end":2}],
			"bob":[{"op":"Fetch","value":null,"start":3,"end":4}]}}`,
		answers: "seed = -; logs = records by client; Fetch = get",
	}, {
		file:    "list-of-lists.json",
		input:   "[[" + repeated(30, `{"op":"put","value":N,"start":N0,"end":N1},`) + `{"op":"get","value":1,"start":900,"end":901}],[]]`,
		answers: "* = records by client",
	}, {
		file: "two-lists.json",
		input: `{"nodes":[{"name":"a"}],"title":"t","calls":[{"kind":"W","value":1,"start":1,"end":2},
			{"kind":"R","value":null,"start":3,"end":4}]}`,
		answers: "nodes = -; title = -; calls = records; calls.kind = op",
		added:   "[operations]\nW = put\nR = get",
	}, {
		file: "nested-words.jsonl",
		input: `{"request":{"op":"PutObject","key":"a"},"value":1,"start":1,"end":2}
			{"request":{"op":"GetObject","key":"a"},"err":"gone","start":3,"end":4}`,
		answers: "PutObject = put; GetObject = get; gone = not-found",
	}, {
		file:    "filled.csv",
		input:   "5,<nil>,0.1,0.2\nPerSecond 1 2\n6,<nil>,0.3,0.4\n<nil>,5,0.5,0.6\n",
		answers: "1 = input of put; 2 = output of get; 3 = start; 4 = end",
		added:   "[outcomes 1]\nPerSecond* = skip",
	}, {
		file:    "tuples.json",
		input:   `[[1,"put",5,10,20],[2,"get",null,30,40]]`,
		answers: "0 = client; 1 = op; 2 = value; 3 = start; 4 = end",
	}, {
		file:    "ragged.csv",
		input:   "c1,get,x,10,20\nc1,put,x,30,40,5\nc1,get,x,50,60\n",
		answers: "1 = client; 2 = op; 3 = key; 4 = start; 5 = end; 6 = value",
	}, {
		file:    "only-words.csv",
		input:   "ann,call,put,a\nann,ok,put,a\nbob,call,get,\nbob,ok,get,\n",
		answers: "1 = client; 2 = event; 3 = op; 4 = value",
	}, {
		file:    "stack.log",
		model:   "stack",
		input:   "# stack\npush 1 1 2\npeek -1 3 4\npop 1 5 6\n",
		answers: "1 = op; 2 = value; 3 = start; 4 = end",
		added:   "[outcomes 2]\n-1 = not-found",
	}, {
		file: "monitor-first.edn",
		input: `{:type :info :f :capture :process 0} {:type :info :f :capture :process 0}
			{:type :invoke :f :write :value 5 :process 0} {:type :ok :f :write :value 5 :process 0}
			{:type :invoke :f :read :process 2} {:type :ok :f :read :value nil :process 2}`,
		answers: "capture = skip",
	}} {
		t.Run(test.file, func(t *testing.T) {
			t.Chdir(t.TempDir())
			require.NoError(t, os.WriteFile(test.file, []byte(test.input), 0o600))
			code, _, errs := tenet(t, "", "history", "check", "--page", "none", test.file)
			require.Equal(t, exitUsage, code, errs)
			assert.LessOrEqual(t, strings.Count(errs, "\n"), screen, errs)

			draft := draftIn(errs)
			for answer := range strings.SplitSeq(test.answers, "; ") {
				draft = fillIn(t, draft, answer)
			}
			draft = strings.Replace(draft, "\nmodel = ?", "\nmodel = "+cmp.Or(test.model, "kv"), 1)
			require.NoError(t, os.WriteFile("draft.map", []byte(usualAnswers(draft)+test.added), 0o600))
			code, out, errs := tenet(t, "", "history", "check", "--page", "none", "--mapping", "draft.map", test.file)
			assert.Equal(t, 1, code, "%s%s%s", draft, out, errs)
		})
	}
}
