package linearizability_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// tally is a Porcupine model of a counter. An input is the amount to add, and
// the output is the new value.
var tally = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, input, output any) (bool, any) {
		next := state.(int) + input.(int)
		return output == next, next
	},
	DescribeOperation: func(input, output any) string { return fmt.Sprintf("add(%v) = <%v>", input, output) },
}

// pageOf returns the page of a verdict.
func pageOf(t *testing.T, v *linearizability.Verdict) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "verdict.html")
	require.NoError(t, v.WritePage(file))
	html, err := os.ReadFile(file)
	require.NoError(t, err)
	return string(html)
}

func TestPorcupineVerdictsAreSentencesAndPages(t *testing.T) {
	// The operations are not in the order of their calls.
	ops := func(second int) []porcupine.Operation {
		return []porcupine.Operation{
			{ClientId: 1, Input: 2, Output: second, Call: 20, Return: 30},
			{ClientId: 0, Input: 1, Output: 1, Call: 0, Return: 10},
		}
	}
	for _, c := range []struct {
		ops             []porcupine.Operation
		sentence, drawn string
	}{
		{ops(3), `^The history of 2 operations is linearizable\.$`, "add(2) = &lt;3&gt;"},
		{ops(2), `^The history of 2 operations is not linearizable: add\(2\) = <2> .* cannot be placed`, "add(1) = &lt;1&gt;"},
		{nil, `^It is undecided whether the history of 0 operations is linearizable: \w`, "undecided"},
	} {
		v, err := linearizability.CheckPorcupine(t.Context(), tally, c.ops, linearizability.Options{})
		require.NoError(t, err)
		require.Regexp(t, c.sentence, fmt.Sprint(v))
		require.Equal(t, fmt.Sprint(v), fmt.Sprint(*v))
		require.Contains(t, pageOf(t, v), c.drawn)
	}
}

// The positions of events are not the indexes of operations.
func TestPageOfPorcupineEvents(t *testing.T) {
	var events []porcupine.Event
	for id, output := range []int{1, 2, 2} {
		events = append(events,
			porcupine.Event{Kind: porcupine.CallEvent, Id: id, Value: 1},
			porcupine.Event{Kind: porcupine.ReturnEvent, Id: id, Value: output})
	}
	v, err := linearizability.CheckPorcupineEvents(t.Context(), tally, events, linearizability.Options{})
	require.NoError(t, err)
	require.EqualValues(t, 4, v.Explanation.Earliest)
	require.Contains(t, pageOf(t, v), "add(1) = &lt;1&gt;")
}

func TestVerdictOfCheckNamesTheKey(t *testing.T) {
	key := history.String("x")
	h := &history.History{Operations: []history.Operation{
		{Process: 0, F: "put", Key: key, Input: history.String("a"), Call: 0, Return: 1, Status: history.OK},
		{Process: 0, F: "put", Key: key, Input: history.String("b"), Call: 2, Return: 3, Status: history.OK},
		{Process: 1, F: "get", Key: key, Output: history.String("a"), Call: 4, Return: 5, Status: history.OK},
	}}
	m, err := model.New("kv", model.Options{})
	require.NoError(t, err)
	v, err := linearizability.Check(t.Context(), m, h, linearizability.Options{})
	require.NoError(t, err)
	require.Contains(t, v.String(), `is not linearizable: on key "x", `)
	require.Contains(t, pageOf(t, v), "verdict invalid")
	require.ErrorIs(t, v.WritePage(filepath.Join(t.TempDir(), "missing", "verdict.html")), os.ErrNotExist)
}
