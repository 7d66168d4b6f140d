//go:build extended

package spec_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/mutants/matrix"
)

// write writes a model with a bug into a folder: the modules and the
// configuration. The only property in the configuration is the one that the bug
// breaks. write reports whether this property is temporal and not an invariant.
func write(t *testing.T, m *matrix.Patch, folder string) (temporal bool) {
	t.Helper()
	mutant, err := m.Mutant("..", matrix.Spec)
	require.NoError(t, err)
	own := filepath.Dir(strings.TrimPrefix(m.File, "spec/"))
	for _, from := range []string{own, "abstract"} {
		files, err := filepath.Glob(filepath.Join(from, "*.tla"))
		require.NoError(t, err)
		for _, file := range files {
			text, changed := mutant.Files["spec/"+filepath.ToSlash(file)]
			if !changed {
				text, err = os.ReadFile(file)
				require.NoError(t, err)
			}
			require.NoError(t, os.WriteFile(filepath.Join(folder, filepath.Base(file)), text, 0o600))
		}
	}
	config, err := os.ReadFile(filepath.Join(own, m.Model+".cfg"))
	require.NoError(t, err)
	rest, temporal := withoutProperties(string(config), m.Property)
	kind := "INVARIANT "
	if temporal {
		kind = "PROPERTY "
	}
	require.NoError(t, os.WriteFile(filepath.Join(folder, m.Model+".cfg"), []byte(rest+kind+m.Property+"\n"), 0o600))
	return temporal
}

// withoutProperties returns a configuration without its invariants and
// properties. It reports whether the named property is temporal and not an
// invariant.
func withoutProperties(config, property string) (rest string, temporal bool) {
	var b strings.Builder
	section := ""
	for line := range strings.Lines(config) {
		if !strings.HasPrefix(line, " ") {
			section = strings.TrimSpace(line)
		}
		switch {
		case strings.HasPrefix(section, "PROPERT"):
			temporal = temporal || slices.Contains(strings.Fields(line), property)
		case !strings.HasPrefix(section, "INVARIANT"):
			b.WriteString(line)
		}
	}
	return b.String(), temporal
}
