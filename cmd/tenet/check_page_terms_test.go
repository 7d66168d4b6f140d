package main

import (
	"html"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/browsertest"
)

// checkWithPage checks a log that has a violation. It returns the report and the page.
func checkWithPage(t *testing.T, name, log string, flags ...string) (report, page, pageFile string) {
	t.Helper()
	dir := t.TempDir()
	file, pageFile := filepath.Join(dir, name), filepath.Join(dir, "page.html")
	require.NoError(t, os.WriteFile(file, []byte(log), 0o600))
	args := append([]string{"history", "check", "--reading", "initial=default", "--page", pageFile, file}, flags...)
	code, report, errs := tenet(t, "", args...)
	require.Equal(t, exitViolated, code, report+errs)
	text, err := os.ReadFile(pageFile)
	require.NoError(t, err)
	return report, string(text), pageFile
}

const staleLog = `client,op,key,value,start,end
alice,SET,x,1,1000,1250
alice,SET,x,2,1300,1550
bob,Fetch,x,1,1600,1850
`

func fetchMapping(t *testing.T) string {
	file := filepath.Join(t.TempDir(), "fetch.map")
	require.NoError(t, os.WriteFile(file, []byte("[operations]\nFetch = get\n"), 0o600))
	return file
}

func TestPageUsesTheTermsOfTheLog(t *testing.T) {
	report, page, _ := checkWithPage(t, "stale.csv", staleLog, "-m", "kv", "--mapping", fetchMapping(t))
	for _, text := range []string{report, html.UnescapeString(page)} {
		require.Contains(t, text, "SET 2 (client alice, line 3)")
		require.Contains(t, text, "Fetch → 1")
		require.NotRegexp(t, `process \d|\bp\d\b|write 2|read -> 1`, text)
	}
	require.Contains(t, page, `<th scope="col">client</th>`)
}

func TestPageShowsOnlyAStatedUnit(t *testing.T) {
	fractions := strings.NewReplacer(",1000", ",1.0", ",1250", ",1.25", ",1300", ",1.3", ",1550", ",1.55", ",1600", ",1.6", ",1850", ",1.85")
	const events = `{"process":0,"type":"invoke","f":"write","value":1,"time":1000}
{"process":0,"type":"ok","f":"write","value":1,"time":1250}
{"process":1,"type":"invoke","f":"read","time":1300}
{"process":1,"type":"ok","f":"read","time":1400}
`
	const jepsen = `{:process 0 :type :invoke :f :write :value 1 :time 1000} {:process 0 :type :ok :f :write :value 1 :time 1250}
{:process 1 :type :invoke :f :read :time 1300} {:process 1 :type :ok :f :read :time 1400}
`
	log := strings.ReplaceAll(staleLog, "Fetch", "get")
	for _, test := range []struct {
		name, log, flag, took string
	}{
		{"integers.csv", log, "", "250"},
		{"fractions.csv", fractions.Replace(log), "", "0.25"},
		{"stated.csv", log, "--time-format=ms", "250.000 ms"},
		{"events.jsonl", events, "", "250"},
		{"followed.jsonl", events, "--follow --idle=1ms", "250"},
		{"history.edn", jepsen, "", "250 ns"},
	} {
		_, page, _ := checkWithPage(t, test.name, test.log, strings.Fields("-m register "+test.flag)...)
		require.Contains(t, page, `<td class="n">`+test.took+`</td>`, test.name)
		if !strings.HasSuffix(test.took, "s") {
			require.NotRegexp(t, `\d (s|ms|µs|ns)\b`, page[strings.Index(page, "<section"):strings.LastIndex(page, "</table>")], test.name)
			require.Contains(t, page, "in the unit of the input", test.name)
		}
	}
}

func TestReportsNameTheClients(t *testing.T) {
	for model, test := range map[string]struct{ name, log, want string }{
		"mutex":           {"lock.csv", "client,op,start,end\nalice,lock,1,2\nbob,lock,3,4\n", "held by client alice"},
		"reentrant-mutex": {"lock.csv", "client,op,start,end\nalice,lock,1,2\nalice,lock,3,4\nalice,unlock,5,6\nbob,lock,7,8\n", "held by client alice"},
		"counter":         {"count.csv", "client,op,value,start,end\nalice,add,2,1,2\nbob,get,1,3,4\n", "get -> 1 (client bob"},
		"jepsen-bank": {"bank.jsonl", `{"client":"alice","op":"read","output":{"a":1},"start":1,"end":2}
{"client":"bob","op":"read","output":{"a":2},"start":3,"end":4}`, "the read of client bob"},
		"list-append": {"txn.jsonl", `{"client":"alice","op":"txn","value":[["append","x",1]],"start":1000,"end":1250}
{"client":"bob","op":"txn","value":[["r","x",[]]],"start":1500,"end":1750}
{"client":"carol","op":"txn","value":[["r","x",[1]]],"start":2000,"end":2250}`, "client bob, line 2"},
	} {
		report, page, _ := checkWithPage(t, test.name, test.log, "-m", model)
		for _, text := range []string{strings.Join(strings.Fields(report), " "), html.UnescapeString(page)} {
			require.Contains(t, text, test.want, model)
			require.NotRegexp(t, `process \d|250 ?ns`, text, model)
		}
	}
}

const markupName = "<img src=x onerror=alert(1)>"

func TestNamesStayText(t *testing.T) {
	log := strings.NewReplacer("alice", markupName, "bob", "\x1b[2Jbob", "Fetch", "get").Replace(staleLog)
	report, page, _ := checkWithPage(t, "stale.csv", log, "-m", "kv")
	require.Contains(t, page, html.EscapeString(markupName))
	require.NotContains(t, page, "<img")
	require.NotContains(t, report+page, "\x1b")
}

func TestBrowserShowsTheTermsOfTheLog(t *testing.T) {
	b := browsertest.New(t)
	_, _, file := checkWithPage(t, "stale.csv", strings.ReplaceAll(staleLog, "alice", markupName), "-m", "kv", "--mapping", fetchMapping(t))
	b.Open("file://" + file)
	require.Equal(t, "0", b.Count("img"))
	require.Contains(t, b.Text("#failing text"), markupName+"|")
	b.Click("#failing .op.earliest")
	require.Contains(t, b.Text("#details"), "client bob")
	require.Contains(t, b.Text("#details"), "took 250 input")
}
