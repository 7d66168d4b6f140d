package trace_test

import (
	"fmt"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/trace"
)

func TestUnmatchedUseIsNoViolation(t *testing.T) {
	const spec = `---- MODULE M ----
VARIABLE z
Init == z = 0
Put(v) == z' = v
Look == z = 2 /\ UNCHANGED z
Via(v) == Put(v)
When(c, A) == c /\ A
Next == Look \/ Put(1) \/ %s
====`
	const (
		accepted, violation = "accepted", "violation"
		one, two            = `"Put","args":[1]`, `"Put","args":[2]`
	)
	for name, c := range map[string]struct {
		branch string
		events []string
		want   string // a verdict, or the position of the use
	}{
		"conjunction":        {`(z = 1 /\ Put(2))`, []string{one, two}, "M.tla:8:37"},
		"IF":                 {`IF z = 1 THEN Put(2) ELSE FALSE`, []string{one, two}, "M.tla:8:41"},
		"CASE":               {`CASE z = 1 -> Put(2) [] OTHER -> FALSE`, []string{one, two}, "M.tla:8:41"},
		"LET definition":     {`LET A == Put(2) IN A`, []string{one, two}, "M.tla:8:36"},
		"argument":           {`When(z = 1, Put(2))`, []string{one, two}, "M.tla:8:39"},
		"shared definition":  {`Via(3) \/ (z = 1 /\ Via(2))`, []string{one, two}, "M.tla:6:11"},
		"later event blocks": {`(z = 1 /\ Put(2))`, []string{one, `"Put"`, `"Look"`}, "M.tla:8:37"},
		"use not needed":     {`(z = 1 /\ Put(2))`, []string{one, one}, accepted},
		"LET body":           {`LET v == 2 IN Put(v)`, []string{one, two}, accepted},
		"use not reached":    {`(z = 1 /\ Put(2))`, []string{`"Look"`, two}, violation},
		"direct uses":        {`(\E v \in {3} : Via(v) \/ LET w == v IN Put(w))`, []string{one, two}, violation},
		"ENABLED":            {`(ENABLED Put(2) /\ UNCHANGED z)`, []string{one, two}, violation},
	} {
		t.Run(name, func(t *testing.T) {
			m, err := tla.Load(fstest.MapFS{"M.tla": {Data: fmt.Appendf(nil, spec, c.branch)}, "M.cfg": {Data: []byte("INIT Init NEXT Next")}}, "M.cfg")
			require.NoError(t, err)
			text := header("a", 1)
			for i, e := range c.events {
				text += fmt.Sprintf(`{"id":[1,%d],"action":%s}`+"\n", i+1, e)
			}
			r, err := m.CheckRecording(t.Context(), trace.Options{}, writeFiles(t, t.TempDir(), map[string]string{"a": text}))
			if c.want == accepted || c.want == violation {
				require.NoError(t, err)
				require.Equal(t, c.want == violation, r.Failure != nil)
				return
			}
			require.ErrorAs(t, err, new(*trace.RecordingError))
			require.ErrorContains(t, err, "a.ndjson:3: no verdict: events cannot match the use of Put at "+c.want+",")
		})
	}
}
