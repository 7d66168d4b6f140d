//go:build extended

package main

import (
	"errors"
	"flag"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/tenet-go/tenet/tla/tlc"
)

var compareWithTLC = flag.Bool("tlc", false, "compare exit codes with those of TLC, which takes a minute")

// needTLC skips a test unless -tlc is given.
func needTLC(t *testing.T) {
	t.Helper()
	if !*compareWithTLC {
		t.Skip("-tlc compares with TLC: go test -tags extended ./cmd/tenet -run AreTLCs -tlc")
	}
	if _, err := tlc.Find(t.Context()); errors.Is(err, tlc.ErrUnavailable) {
		t.Skip(err)
	}
}

// startTLCFaster lets Java keep the classes that TLC loads, and compile them less
// well, for the rest of the test: small models take TLC hardly longer than its
// start. Versions of Java that cannot do so ignore it.
func startTLCFaster(t *testing.T) {
	t.Helper()
	archive := filepath.Join(t.TempDir(), "classes.jsa")
	options := func(use string) {
		t.Setenv("JDK_JAVA_OPTIONS", fmt.Sprintf(`-XX:+IgnoreUnrecognizedVMOptions -XX:TieredStopAtLevel=1 "-XX:%s=%s"`, use, archive))
	}
	options("ArchiveClassesAtExit")
	do(t, "spec", "check", "-q", "--engine", "tlc", "--memory", "256MiB", "--module", "Counter", "testdata/spec/holds.cfg")
	options("SharedArchiveFile")
}
