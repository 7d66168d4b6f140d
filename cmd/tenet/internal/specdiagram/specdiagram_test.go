//go:build extended

package specdiagram_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/cmd/tenet/internal/specdiagram"
	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/trace"
)

func draw(t *testing.T, m *tla.Model) (d *diagram.Diagram, arrows []string) {
	r, err := m.Check(t.Context(), check.Options{Workers: 1})
	require.NoError(t, err)
	require.NotEmpty(t, r.Trace)
	d = specdiagram.Of("", m, r)
	for _, a := range d.Arrows {
		arrows = append(arrows, fmt.Sprintf("%s%d %s%d %s", d.Lanes[a.From], a.Sent, d.Lanes[a.To], a.Ended, a.Fate))
	}
	return d, arrows
}

func TestLasso(t *testing.T) {
	m, err := tla.Load(os.DirFS("../../../../docs/pictures"), "Retry.cfg", tla.WithTemporal())
	require.NoError(t, err)
	d, arrows := draw(t, m)
	require.Equal(t, []string{"[client]1 [server]2 delivered", "[server]2 [client]3 lost", "[client]5 [server]6 delivered", "[server]6 [client]0 pending"}, arrows)
	require.Equal(t, "Lose", d.Steps[d.Loop].Action)
	require.Equal(t, `<>(state[client] = "done")`, d.Excerpt)
}

func TestInference(t *testing.T) {
	for name, c := range map[string]struct {
		init, next, excerpt string
		lanes, arrows       []string
	}{
		"a set that only grows": {
			`n = <<0, 0>> /\ net = {M(1), M(2)}`, `M(2) \in net /\ n' = [n EXCEPT ![2] = @ + 1] /\ UNCHANGED net`, "n[2] < 2",
			[]string{"[1]", "[2]"}, []string{"[1]0 [2]0 pending", "[1]0 [2]1 delivered", "[1]0 [2]2 duplicate"},
		},
		"a bag": {
			`n = <<0, 0>> /\ net = [m \in {M(1)} |-> 1]`, `n' = [n EXCEPT ![2] = 2] /\ net' = [net EXCEPT ![M(1)] = 0]`, "n[2] < 2",
			[]string{"[1]", "[2]"}, []string{"[1]0 [2]1 delivered"},
		},
		"two copies at once": {
			`n = <<0, 0>> /\ net = [m \in {M(1)} |-> 2]`, `n' = [n EXCEPT ![2] = @ + 1] /\ net' = [net EXCEPT ![M(1)] = @ - 1]`, "n[2] < 2",
			[]string{"[1]", "[2]"}, []string{"[1]0 [2]1 delivered", "[1]0 [2]2 delivered"},
		},
		"a receiver whose state is outside the lanes": {
			`n = <<0, 0>> /\ net = {M(1)}`, `n' = <<0, 2, 0>> /\ net' = {}`, "n[2] < 2", []string{"[1]", "[2]"}, []string{"[1]0 [2]1 removed"},
		},
		"an array is not a set of nodes": {`n = <<0, 0>> /\ net = {}`, `n' = <<1, 0>> /\ UNCHANGED net`, "n[1] = 0", nil, nil},
	} {
		t.Run(name, func(t *testing.T) {
			m, err := tla.Load(fstest.MapFS{
				"S.cfg": {Data: []byte("INIT Init NEXT Next INVARIANT Inv")},
				"S.tla": {Data: fmt.Appendf(nil, "---- MODULE S ----\nEXTENDS Naturals\nVARIABLES n, net\nM(k) == [src |-> 1, dst |-> 2, k |-> k]\n"+
					"Init == %s\nNext == %s\nLow == n[2] < 2\nInv == n[1] = 0 /\\ Low\n====", c.init, c.next)},
			}, "S.cfg")
			require.NoError(t, err)
			d, arrows := draw(t, m)
			require.Equal(t, c.lanes, d.Lanes)
			require.ElementsMatch(t, c.arrows, arrows)
			require.Equal(t, c.excerpt, d.Excerpt)
		})
	}
}

func TestSummaryOfAStep(t *testing.T) {
	const long = `"a text that is too long to be shown whole"`
	for name, c := range map[string]struct{ before, after, want string }{
		"a short set":           {`{1}`, `{1, 2}`, `x = {1, 2}`},
		"an added element":      {`{Long}`, `{Long, "b"}`, `x gains "b"`},
		"a replaced element":    {`{Long, "a"}`, `{Long, "b"}`, `x gains "b", x loses "a"`},
		"a field":               {`[a |-> Long, b |-> 1]`, `[a |-> Long, b |-> 2]`, `x.b = 2`},
		"a set in a function":   {`<<{}, {Long}>>`, `<<{}, {Long, "b"}>>`, `x[2] gains "b"`},
		"too many elements":     {`{}`, `{2 * i : i \in 1..20}`, `x changes`},
		"another domain":        {`<<Long>>`, `<<Long, Long>>`, `x changes`},
		"a value without parts": {`"a"`, `Long`, `x changes`},
	} {
		t.Run(name, func(t *testing.T) {
			m, err := tla.Load(fstest.MapFS{
				"S.cfg": {Data: []byte("INIT Init NEXT Next INVARIANT Inv")},
				"S.tla": {Data: fmt.Appendf(nil, "---- MODULE S ----\nEXTENDS Naturals\nVARIABLES n, x\nLong == %s\n"+
					"Init == n = 0 /\\ x = %s\nNext == n' = 1 /\\ x' = %s\nInv == n = 0\n====", long, c.before, c.after)},
			}, "S.cfg")
			require.NoError(t, err)
			d, _ := draw(t, m)
			require.Equal(t, "n = 1, "+c.want, d.Steps[1].Detail)
		})
	}
}

func TestRejectionEndsWithTheRejectedEvent(t *testing.T) {
	m, err := tla.Load(fstest.MapFS{
		"S.cfg": {Data: []byte("INIT Init NEXT Next")},
		"S.tla": {Data: []byte("---- MODULE S ----\nEXTENDS Naturals\nVARIABLE n\nInit == n = 0\nNext == n' = n + 1\n====")},
	}, "S.cfg")
	require.NoError(t, err)
	events := `{"state": {"n": 0}}` + "\n" + `{"state": {"n": 1}}` + "\n" + `{"state": {"n": 5}}` + "\n"
	r, err := trace.Check(t.Context(), m.Program, strings.NewReader(events), trace.Options{})
	require.NoError(t, err)
	d := specdiagram.OfRejection("", m.Program, r)
	require.Len(t, d.Steps, 3)
	require.Equal(t, diagram.Step{Lane: diagram.NoLane, Kind: diagram.Rejected, Action: "Event", Detail: "not allowed: line 3"}, d.Steps[2])
}
