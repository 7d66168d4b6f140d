//go:build extended

package check_test

import (
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/check"
)

// checkGuarded checks an action that has a guard before its variable has a value.
func checkGuarded(t *testing.T, guard string) *check.Result {
	t.Helper()
	body := "EXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == (" + guard + `) /\ x' = x`
	r, err := load(t, moduleFiles(body, "INIT Init NEXT Next")).check(check.Options{Workers: 1}, 0)
	require.NoError(t, err)
	return r
}

func TestALargeForAllInAnActionDoesNotOverflowTheStack(t *testing.T) {
	// With a smaller stack, the test needs fewer bindings, and so less memory.
	defer debug.SetMaxStack(debug.SetMaxStack(128 << 20))

	require.Equal(t, check.OK, checkGuarded(t, `\A i \in 1..800000 : i > x`).Verdict)
	require.Equal(t, check.OK, checkGuarded(t, `\A i \in 1..900 : \A j \in 1..900 : i + j > x`).Verdict)
	require.Equal(t, check.Deadlock, checkGuarded(t, `\A i \in 1..800000 : i # 200000 + x`).Verdict)
	require.ErrorContains(t, checkGuarded(t, `\A i \in 1..800000 : 1 \div (200000 + x - i) >= 0`).Err, "\\div")
}

func TestTooLargeAForAllInAnActionIsRefused(t *testing.T) {
	const guard = `\A i \in 1..9000000 : i > x`

	require.ErrorContains(t, checkGuarded(t, guard).Err, `more than 8388608 bindings`)

	// The remedy that the error names.
	require.Equal(t, check.OK, checkGuarded(t, "("+guard+") = TRUE").Verdict)
}
