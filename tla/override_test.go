package tla_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
)

func TestJavaOverridesAreRefused(t *testing.T) {
	const override, program = "import tlc2.value.impl.IntValue;", "import java.net.Socket;"
	for _, c := range []struct {
		added, content string
		want           *tla.OverrideError
	}{
		{"lib/Digest.class", "", &tla.OverrideError{Module: "Digest", File: "lib/Digest.class", Loadable: true}},
		{"m/Digest.class", "", &tla.OverrideError{Module: "Digest", File: "m/Digest.class", Loadable: true}},
		{"m/M.class", "", &tla.OverrideError{Module: "M", File: "m/M.class", Loadable: true}},
		{"m/tlc2/overrides/Digest.class", "", &tla.OverrideError{Module: "Digest", File: "m/tlc2/overrides/Digest.class"}},
		{"lib/Digest.java", override, &tla.OverrideError{Module: "Digest", File: "lib/Digest.java"}},
		{"lib/Digest.java m/Digest.class", override, &tla.OverrideError{Module: "Digest", File: "m/Digest.class", Loadable: true}},
		{"lib/Digest.java", program, nil},
		{"m/Unused.class m/Unused.tla", "", nil},
		{"m/Digest.class/file", "", nil},
	} {
		files := fstest.MapFS{
			"m/M.cfg":        {Data: []byte("INIT Init NEXT Next")},
			"m/M.tla":        {Data: []byte("---- MODULE M ----\nEXTENDS Digest\nVARIABLE x\nInit == x = 0\nNext == x' \\in {0, Hash(1)}\n====")},
			"lib/Digest.tla": {Data: []byte("---- MODULE Digest ----\nHash(n) == n\n====")},
		}
		for file := range strings.FieldsSeq(c.added) {
			files[file] = &fstest.MapFile{Data: []byte(c.content)}
		}

		_, err := tla.Load(files, "m/M.cfg", tla.WithLibrary("lib"))
		if c.want == nil {
			require.NoError(t, err, c.added)
		} else {
			var refused *tla.OverrideError
			require.ErrorAs(t, err, &refused, c.added)
			require.Equal(t, c.want, refused)
		}

		m, err := tla.Load(files, "m/M.cfg", tla.WithLibrary("lib"), tla.IgnoreJava())
		require.NoError(t, err)
		r, err := m.Check(t.Context(), check.Options{})
		require.NoError(t, err)
		require.Equal(t, check.OK, r.Verdict)
	}
}
