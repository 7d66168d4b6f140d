package tla_test

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
)

func dumpModel(config string) fstest.MapFS {
	return inline(`VARIABLES x, s
Init == x \in {0, 1} /\ s = "a\"b"
Up == x' = x + 1 /\ s' = s
Reset == x' = 0 /\ s' = s
Spec == Init /\ [][Up \/ Reset]_<<x, s>> /\ WF_x(Reset)
Small == x < 3
Tiny == x < 2
Returns == []<>(x >= 0)`, "SPECIFICATION Spec "+config)
}

// dump returns the dump of a model, with names in the place of fingerprints.
func dump(t *testing.T, files fstest.MapFS, workers int, d check.Dump) string {
	t.Helper()
	m, err := tla.Load(files, "M.cfg", tla.WithTemporal())
	require.NoError(t, err)
	var text strings.Builder
	d.To = &text
	_, err = m.Check(t.Context(), check.Options{Workers: workers, Dump: d})
	require.NoError(t, err)
	var ids []string
	return regexp.MustCompile(`-?\d{10,}`).ReplaceAllStringFunc(text.String(), func(id string) string {
		if !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
		return fmt.Sprint("N", slices.Index(ids, id))
	})
}

func TestDumpOfTheGraph(t *testing.T) {
	const want = `strict digraph DiskGraph {
edge [colorscheme="paired12"]
nodesep=0.35;
subgraph cluster_graph {
color="white";
N0 [label="/\\ x = 0\n/\\ s = \"a\\\"b\"",style = filled]
N1 [label="/\\ x = 1\n/\\ s = \"a\\\"b\"",style = filled]
N0 -> N1 [label="Up",color="2",fontcolor="2"];
N0 -> N0 [label="Reset",color="3",fontcolor="3"];
N1 -> N2 [label="Up",color="2",fontcolor="2"];
N2 [label="/\\ x = 2\n/\\ s = \"a\\\"b\""];
N1 -> N0 [label="Reset",color="3",fontcolor="3"];
N2 -> N0 [label="Reset",color="3",fontcolor="3"];
{rank = same; N0;N1;}
{rank = same; N2;}
}
subgraph cluster_legend {graph[style=bold];label = "Next State Actions" style="solid"
node [ labeljust="l",colorscheme="paired12",style=filled,shape=record ]
"Up" [label="Up",fillcolor=2]
"Reset" [label="Reset",fillcolor=3]
}}
`
	styled := check.Dump{Graph: true, ActionLabels: true, Colorize: true}
	require.Equal(t, want, dump(t, dumpModel("CONSTRAINT Small"), 1, styled))
	require.Equal(t, want, dump(t, dumpModel("CONSTRAINT Small PROPERTY Returns"), 1, styled))

	early := dump(t, dumpModel("INVARIANT Tiny"), 1, check.Dump{Graph: true})
	require.Contains(t, early, `N1 -> N2 [label="",color="black",fontcolor="black"];`)
	require.True(t, strings.HasSuffix(early, "{rank = same; N2;}\n}\n}\n"), early)
}

func TestDumpOfTheStates(t *testing.T) {
	const want = "State 1:\n/\\ x = 0\n/\\ s = \"a\\\"b\"\n\nState 2:\n/\\ x = 1\n/\\ s = \"a\\\"b\"\n\n"
	require.Equal(t, want, dump(t, dumpModel("CONSTRAINT Tiny"), 1, check.Dump{}))

	wide := inline(`VARIABLE x Init == x \in 1..2000 Next == x' = -x`, "INIT Init NEXT Next")
	text := dump(t, wide, 3, check.Dump{})
	require.Equal(t, 4000, strings.Count(text, ":\nx = "))
	require.Contains(t, text, "State 4000:")
}

func TestADumpThatFailsEndsTheSearch(t *testing.T) {
	for _, config := range []string{"", "CONSTRAINT Tiny"} { // an infinite model, and one that fits in a buffer
		m, err := tla.Load(dumpModel(config), "M.cfg")
		require.NoError(t, err)
		reader, writer := io.Pipe()
		require.NoError(t, reader.Close())
		_, err = m.Check(t.Context(), check.Options{Dump: check.Dump{To: writer}})
		require.ErrorIs(t, err, io.ErrClosedPipe)
	}
}
