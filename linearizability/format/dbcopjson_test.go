package format_test

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/format"
)

// The errors of encoding/json differ between versions of Go. Ours must not.
func TestDbcopJSONTellsTruncationFromWrongSyntax(t *testing.T) {
	const text = `{"info": "x", "data": [[{"events": [["w", 0, 1]], "committed": true}, {"events": [], "committed": false}], []]}`
	for name, wrap := range map[string]func(io.Reader) io.Reader{
		"byte by byte":           iotest.OneByteReader,
		"EOF with the last data": iotest.DataErrReader,
	} {
		t.Run(name, func(t *testing.T) {
			read := func(text string) error {
				_, _, err := format.Read(t.Context(), wrap(strings.NewReader(text)), "x", format.Options{Format: format.DbcopJSON})
				return err
			}
			require.NoError(t, read(text))
			for end := range len(text) {
				require.ErrorContains(t, read(text[:end]), "found the end of the input", text[:end])
				require.ErrorContains(t, read(text[:end]+"\x01"), "expected JSON", text[:end])
			}
		})
	}
}
