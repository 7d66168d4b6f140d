//go:build extended

package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPageRelatesItsCountsOfOperations(t *testing.T) {
	const calls = "op,value,start,end,status\nwrite,1,1,2,ok\nwrite,2,3,4,aborted\nread,2,5,6,ok\n"
	file := filepath.Join(t.TempDir(), "page.html")
	code, _, errs := tenet(t, calls, "history", "check", "-m", "register", "--init", "nil", "--page", file, "-")
	require.Equal(t, exitViolated, code, errs)
	page, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Contains(t, string(page), "<dd>3 (2 checked; the rest cannot affect the verdict)</dd>")
	require.Contains(t, string(page), "of the history&#39;s 3.")
}
