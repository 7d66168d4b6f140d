package initial

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/history"
)

// plain is a source whose operations have one access each.
type plain struct{}

func (plain) AppendAccesses(list []Access, op *history.Operation) []Access {
	kinds := map[string]Kind{"finds": Finds, "expects": Expects, "writes": Writes, "changes": Changes}
	return append(list, Access{Kind: kinds[op.F], Key: op.Key, Value: op.Input})
}

// historyOf parses successful operations such as "1-4 x finds 7".
func historyOf(t *testing.T, lines []string) *history.History {
	h := &history.History{}
	for _, text := range lines {
		op := history.Operation{Status: history.OK}
		var key string
		var value int64
		_, err := fmt.Sscanf(text, "%d-%d %s %s %d", &op.Call, &op.Return, &key, &op.F, &value)
		require.NoError(t, err)
		op.Key, op.Input = history.Keyword(key), history.Int(value)
		h.Operations = append(h.Operations, op)
	}
	return h
}

func TestWhatAKeyShows(t *testing.T) {
	for name, c := range map[string]struct {
		ops []string
		// want is the value that x shows, or "hidden".
		want string
	}{
		"found first":               {[]string{"1-2 x finds 7", "3-4 x writes 7"}, "7"},
		"beside another write":      {[]string{"1-4 x writes 8", "2-3 x finds 7"}, "7"},
		"beside a write of it":      {[]string{"1-4 x finds 7", "3-5 x writes 7"}, "hidden"},
		"a shorter find precedes":   {[]string{"1-9 x finds 7", "2-3 x finds 7", "4-5 x writes 7"}, "7"},
		"written to another key":    {[]string{"1-2 y writes 7", "3-4 x finds 7"}, "7"},
		"after a write":             {[]string{"1-2 x writes 8", "3-4 x finds 7"}, "hidden"},
		"beside a change":           {[]string{"1-3 x finds 7", "3-4 x changes 1"}, "hidden"},
		"changed only after a find": {[]string{"1-2 x finds 7", "3-4 x changes 1", "5-6 x finds 8"}, "7"},
		"only expected":             {[]string{"1-2 x expects 7"}, "hidden"},
	} {
		clues := Of(plain{}, historyOf(t, c.ops))
		got := "hidden"
		for _, f := range clues.Shown() {
			got = f.Value.String()
		}
		require.Equal(t, c.want, got, name)
	}
}

// A stream passes all its operations to the clues.
func TestCluesOfALongHistoryStaySmall(t *testing.T) {
	c := New(plain{})
	for i := range int64(1000) {
		c.Add(&history.Operation{F: "finds", Key: history.Keyword("x"), Input: history.Int(7), Status: history.OK, Call: 4 * i, Return: 4*i + 1})
		c.Add(&history.Operation{F: "writes", Key: history.Keyword("y"), Input: history.Int(i), Status: history.OK, Call: 4*i + 2, Return: 4*i + 3})
	}
	require.Len(t, c.finds, 1)
	require.Len(t, c.written, 1)
}
