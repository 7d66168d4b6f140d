package main

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"
)

func TestTheKeySurvivesTheLossOfANode(t *testing.T) {
	defer goleak.VerifyNone(t)
	t.Chdir(t.TempDir())
	out, err := os.Create("out")
	require.NoError(t, err)
	defer func(stdout *os.File) { os.Stdout = stdout }(os.Stdout)
	os.Stdout = out
	main()
	main() // on the same data directories
	require.NoError(t, out.Close())
	printed, err := os.ReadFile("out")
	require.NoError(t, err)
	require.Equal(t, "hello\nhello\n", string(printed))
}
