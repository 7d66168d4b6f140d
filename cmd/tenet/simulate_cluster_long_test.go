//go:build extended

package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestVerifyPrintsTheContract(t *testing.T) {
	code, out, errs := tenet(t, "", "verify", "cluster", "--only", "detector")
	require.Equal(t, exitHolds, code, out+errs)
	require.Regexp(t, `service +consistent +one cluster .* operable\ndetector( +(ok|fails|n/a)){10}\n`, out)
	require.Contains(t, out, "does not apply: overload (detector): ")
}
