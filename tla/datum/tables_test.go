//go:build extended

package datum

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// The test of a stored checkpoint in package check has tables of another process.
func TestImportedTables(t *testing.T) {
	record, fields := NewRecord(NewShape([]string{"kind", "who"}))
	fields[0], fields[1] = String("vote"), Tuple([]Datum{Model("n1"), Int(-7)})
	var y Dictionary
	for _, b := range [][]byte{AppendTo(nil, record), y.AppendTo(nil, record)} {
		decode, err := ImportTables(y.ExportTables())
		require.NoError(t, err)
		got, rest, err := decode(b)
		require.NoError(t, err)
		require.Empty(t, rest)
		require.True(t, Equal(record, got))
	}
	for name, b := range map[string][]byte{
		"empty": {}, "short text": {1, 5, 'a'}, "domain that is no set": {0, 1, codeTrue}, "empty domain": {0, 1, codeFewSet},
		"unknown text": {0, 1, codeFewSet + 1, codeFewString}, "atom as a word": {0, 0, 0, codeTrue}, "word out of range": {0, 0, 0xff, 0x7f, codeFewSet},
	} {
		_, err := ImportTables(b)
		require.Error(t, err, name)
	}
}
