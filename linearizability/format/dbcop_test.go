package format_test

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
)

const dbcopJSON = `{
  "params": {"id": 0, "n_node": 2}, "info": "generated", "start": "2026-01-01T00:00:00+00:00",
  "data": [
    [{"events": [{"Write": {"variable": 0, "version": 1}}, {"Read": {"variable": 1, "version": null}}], "committed": true},
     {"events": [["w", "x", 2]], "committed": false}],
    [],
    [{"events": [["r", 0, 1], ["r", "x", null]], "committed": true}]
  ]
}
`

const dbcopText = `// session 1
[x:=1 y==?] [z:=3]!
---
// session 2

[x==1] // and no more
`

func TestReadDbcopOfToday(t *testing.T) {
	for _, c := range []struct {
		format     format.Format
		text, want string
	}{
		{format.DbcopJSON, dbcopJSON, `0/4 ok [[:w 0 1] [:r 1 nil]] [[:w 0 1] [:r 1 nil]]
0/5 fail [[:w "x" 2]] nil
2/7 ok [[:r 0 1] [:r "x" nil]] [[:r 0 1] [:r "x" nil]]
`},
		{format.DbcopJSON, dbcopJSON[strings.Index(dbcopJSON, "[\n") : len(dbcopJSON)-2], `0/2 ok [[:w 0 1] [:r 1 nil]] [[:w 0 1] [:r 1 nil]]
0/3 fail [[:w "x" 2]] nil
2/5 ok [[:r 0 1] [:r "x" nil]] [[:r 0 1] [:r "x" nil]]
`},
		{format.DbcopText, dbcopText, `0/2 ok [[:w "x" 1] [:r "y" nil]] [[:w "x" 1] [:r "y" nil]]
0/2 fail [[:w "z" 3]] nil
1/6 ok [[:r "x" 1]] [[:r "x" 1]]
`},
	} {
		h, info, err := format.Read(context.Background(), strings.NewReader(c.text), "x", format.Options{})
		require.NoError(t, err)
		require.Equal(t, strings.Contains(c.text, `"params"`), strings.Contains(info.Notes, `ignored field "params"`))
		info.Notes = ""
		require.Equal(t, format.Info{Format: c.format, Model: "transactions", Init: history.Int(0), Bytes: int64(len(c.text))}, info)
		require.True(t, h.Untimed)
		require.NoError(t, h.Validate())
		require.Equal(t, c.want, told(h))
	}
}

func TestMalformedDbcopOfToday(t *testing.T) {
	event := func(e string) string { return "[[\n{\"events\": [" + e + "], \"committed\": true}]]" }
	const anEvent = `x:2: expected an event {"Read": {"variable": 0, "version": 1}}`
	for _, c := range []struct {
		format     format.Format
		text, want string
	}{
		{format.DbcopJSON, "", "expected the end of the list of sessions, found the end of the input"},
		{format.DbcopJSON, "3", `expected a list of sessions, or an object that has it under "data"`},
		{format.DbcopJSON, `{"info": 1}`, `an object that has it under "data"`},
		{format.DbcopJSON, `{"data": 1}`, "expected a list of sessions, found 1"},
		{format.DbcopJSON, "[\n\n{}]", "x:3: expected a session, which is a list of transactions, found {"},
		{format.DbcopJSON, "[[\n1]]", "x:2: expected a transaction"},
		{format.DbcopJSON, `[[{"events": []}]]`, `expected a transaction {"events": [...], "committed": true}`},
		{format.DbcopJSON, "[[]] 1", "expected the end of the input after the sessions"},
		{format.DbcopJSON, "[[", "found the end of the input"},
		{format.DbcopJSON, "[[\n}", "x:2: expected JSON"},
		{format.DbcopJSON, event(`{"Write": {"variable": 0, "version": null}}`), anEvent},
		{format.DbcopJSON, event(`{"Read": {"variable": 0, "version": -1}}`), anEvent},
		{format.DbcopJSON, event(`{"Read": {"variable": [0], "version": 1}}`), anEvent},
		{format.DbcopJSON, event(`["x", 0, 1]`), anEvent},
		{format.DbcopJSON, event(`["r", 0]`), anEvent},
		{format.DbcopText, "[x:=1]\n[x=1]", `x:2: expected a transaction such as [x:=1 y==2 z==?], or a line of hyphens between sessions, found "[x=1]"`},
		{format.DbcopText, "[x:=?]", "x:1: expected a transaction"},
		{format.DbcopText, "[1x:=1]", "x:1: expected a transaction"},
		{format.DbcopText, "[x:=1", "x:1: expected a transaction"},
	} {
		_, _, err := format.Read(context.Background(), strings.NewReader(c.text), "x", format.Options{Format: c.format})
		require.ErrorAs(t, err, new(*history.Error), "%s %q", c.format, c.text)
		require.ErrorContains(t, err, c.want, "%s %q", c.format, c.text)
	}
}
