package rundiagram

import (
	"flag"
	"path/filepath"

	"github.com/tenet-go/tenet/explore"
)

// TB is the part of [testing.TB] that [Log] uses.
type TB interface {
	Helper()
	Logf(format string, args ...any)
	ArtifactDir() string
}

// Log implements picture.Log. Fuzz targets call it directly, because package
// picture also has a server, and go test -fuzz would compile net/http again.
func Log(t TB, system *explore.System, v *explore.Violation) {
	t.Helper()
	if v == nil {
		return
	}
	file := filepath.Join(t.ArtifactDir(), "counterexample.html")
	if err := OfViolation(system, v).WriteFile(file); err != nil {
		t.Logf("cannot write the picture: %v", err)
	} else if kept := flag.Lookup("test.artifacts"); kept != nil && kept.Value.String() == "false" {
		t.Logf("run go test with -artifacts to keep a picture of this counterexample")
	} else {
		t.Logf("picture: %s", file)
	}
}
