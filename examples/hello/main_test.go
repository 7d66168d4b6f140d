package main

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"
)

func TestCountSurvivesARestart(t *testing.T) {
	defer goleak.VerifyNone(t)
	t.Chdir(t.TempDir())
	out, err := os.Create("out")
	require.NoError(t, err)
	defer func(stdout *os.File) { os.Stdout = stdout }(os.Stdout)
	os.Stdout = out
	main()
	main()
	require.NoError(t, out.Close())
	printed, err := os.ReadFile("out")
	require.NoError(t, err)
	require.Equal(t, "run 1\nrun 2\n", string(printed))
}
