//go:build extended

package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// statements are configurations for testdata/spec/Counter.tla. They cover
// everything that TLC accepts: once, repeated, in several statements, and on
// one line.
var statements = []struct {
	text string
	code int
	// tlc is the exit code of TLC 2.18, if it is different.
	tlc int
}{
	{"CONSTANT Limit = 3 INIT Init NEXT Next", 0, 0},
	{"CONSTANTS Limit = 3 SPECIFICATION Spec", 0, 0},
	{"CONSTANT Limit = 3 CONSTANTS SPECIFICATION Spec INVARIANT INVARIANTS PROPERTY CONSTRAINT", 0, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec INVARIANT InRange INVARIANTS InRange Low", 12, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec INVARIANTS InRange\nINVARIANT\nLow", 12, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec PROPERTY AlwaysLow PROPERTIES Growing", 12, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec PROPERTIES Growing PROPERTY Growing", 13, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec CONSTRAINT InRange CONSTRAINTS Low INVARIANT InRange", 0, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec ACTION_CONSTRAINT InRange ACTION_CONSTRAINTS Low", 0, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Ending CHECK_DEADLOCK FALSE", 0, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Ending CHECK_DEADLOCK TRUE", 11, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec VIEW View INVARIANT Low", 0, 0},
	{"CONSTANT Limit = 3 CONSTANT Low <- InRange SPECIFICATION Spec INVARIANT Low", 0, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec (* a (* comment *) *) INVARIANT Low \\* InRange", 12, 0},
	// Statements that are allowed only once.
	{"CONSTANT Limit = 3 INIT Init INIT Init NEXT Next", 255, 0},
	{"CONSTANT Limit = 3 INIT Init NEXT Next NEXT Next", 255, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec SPECIFICATION Spec", 255, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec VIEW View VIEW View", 255, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec SYMMETRY Same SYMMETRY Same", 255, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec CHECK_DEADLOCK TRUE CHECK_DEADLOCK TRUE", 255, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec CHECK_DEADLOCK yes", 255, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec INIT Init", 151, 0},
	// Missing statements.
	{"CONSTANT Limit = 3 INIT Init", 75, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Init", 75, 0},
	{"CONSTANT Limit = 3", 151, 0},
	{"CONSTANT Limit = 3 NEXT Next", 151, 0},
	{"CONSTANT Limit = 3 SPECIFICATION", 255, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec INVARIANT Nowhere", 151, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Nowhere", 151, 0},
	{"CONSTANT Limit <- Nowhere SPECIFICATION Spec", 151, 0},
	{"CONSTANT Limit = 3 Other <- Low SPECIFICATION Spec", 151, 0},
	{"CONSTANT Limit = 3 Other = 4 SPECIFICATION Spec", 0, 0},
	// Formulas about steps.
	{"CONSTANT Limit = 3 SPECIFICATION Up", 151, 0},
	{"CONSTANT Limit = 3 INIT Up NEXT Next", 75, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec INVARIANT Up", 76, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec INVARIANT Spec", 76, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec CONSTRAINT Up", 75, 0},
	{"CONSTANT Limit = 3 SPECIFICATION Spec VIEW Up", 75, 0},
	// Statements that TLC 2.18 does not have, but later versions have.
	{"CONSTANT Limit = 3 SPECIFICATION Spec POSTCONDITION Counted", 0, 255},
	{"CONSTANT Limit = 3 SPECIFICATION Spec POSTCONDITIONS Counted Larger POSTCONDITION", 10, 255},
	{"CONSTANT Limit = 3 SPECIFICATION Spec POSTCONDITION Counted POSTCONDITION Larger", 10, 255},
	{"CONSTANT Limit = 3 SPECIFICATION Spec ALIAS View", 0, 255},
}

// statement writes a configuration, and returns the arguments to check it.
func statement(t *testing.T, folder, text string) []string {
	t.Helper()
	config := filepath.Join(folder, "statement.cfg")
	require.NoError(t, os.WriteFile(config, []byte(text+"\n"), 0o600))
	return []string{"spec", "check", "-q", "--workers", "1", "--module", "Counter", config}
}

func TestSpecCheckStatements(t *testing.T) {
	folder := counterFolder(t)
	for _, c := range statements {
		code, out, errs := tenet(t, "", statement(t, folder, c.text)...)
		require.Equal(t, c.code, code, "%s\n%s%s", c.text, out, errs)
	}
}

// TestSpecCheckStatementsAreTLCs checks the same configurations with TLC. TLC
// needs Java, and Maven to fetch it, or TLA2TOOLS_JAR: see docs/check/tla.md.
func TestSpecCheckStatementsAreTLCs(t *testing.T) {
	needTLC(t)
	startTLCFaster(t)
	folder := counterFolder(t)
	for _, c := range statements {
		want := c.code
		if c.tlc != 0 {
			want = c.tlc
		}
		code, out, errs := tenet(t, "", append(statement(t, folder, c.text), "--engine", "tlc", "--memory", "256MiB")...)
		require.Equal(t, want, code, "%s\n%s%s", c.text, out, errs)
	}
}

// counterFolder returns a folder with the module Counter.
func counterFolder(t *testing.T) string {
	t.Helper()
	folder := t.TempDir()
	text, err := os.ReadFile("testdata/spec/Counter.tla")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(folder, "Counter.tla"), text, 0o600))
	return folder
}
