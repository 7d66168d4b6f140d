//go:build extended

package models

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestRowsAndConfigurationsMustMatch(t *testing.T) {
	spec := fstest.MapFS{
		"a/MCOne.cfg": {},
		"a/README.md": {Data: []byte("| `MCOne` (liveness only) | 2 nodes | 1,234 | 5,678 | 9 |\n| `MCOne` | edges | 1 | 2 | 3 |\n")},
	}
	all, err := Read(spec)
	require.NoError(t, err)
	require.Equal(t, []Model{{Name: "a/MCOne", Liveness: true, Distinct: 1234, Generated: 5678, Depth: 9}}, all)

	spec["a/MCTwo.cfg"] = &fstest.MapFile{}
	_, err = Read(spec)
	require.ErrorContains(t, err, "a/MCTwo.cfg is not in the table of a/README.md")

	delete(spec, "a/MCOne.cfg")
	_, err = Read(spec)
	require.ErrorContains(t, err, "a/README.md lists a model without a configuration")
}
