//go:build extended

package released

// See services_234cdcbd_test.go: this file must use only the API of that commit.

import (
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
)

// readMappings reads each input of the release's mappings.txt with its mapping,
// and returns the histories as text.
func (e *env) readMappings() string {
	cases := strings.Split(e.read("mappings.txt"), "\n=== ")[1:] // after the introduction
	require.NotEmpty(e, cases)
	for _, c := range cases {
		name, rest, _ := strings.Cut(c, "\n")
		text, input, found := strings.Cut(rest, "\n---\n")
		require.True(e, found, "%s has no input", name)

		mapping, err := format.ParseMapping([]byte(text), name)
		require.NoError(e, err)
		h, info, err := format.Read(e.Context(), strings.NewReader(input), name, format.Options{Mapping: mapping})
		require.NoError(e, err)

		e.printf("=== %s", name)
		e.printf("format %s, model %q, readings %q, untimed %v", info.Format, info.Model, h.Readings, h.Untimed)
		for _, op := range h.Operations {
			e.printOperation(op)
		}
	}
	return e.out.String()
}

func (e *env) printOperation(op history.Operation) {
	var end any = op.Return
	if op.Return == history.Never {
		end = "never"
	}
	e.printf("process %d from %d to %v: %s of key %v with %v: %v %v, final %v",
		op.Process, op.Call, end, op.F, op.Key, op.Input, op.Status, op.Output, op.Final)
}
