package main

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestHistoryCases runs the commands of testdata/histories/cases.txt, whose
// first lines describe its format, and those of accepted.txt and readings.txt.
func TestHistoryCases(t *testing.T) {
	t.Run("cases", func(t *testing.T) { require.Greater(t, runHistoryCases(t, "cases.txt"), 100) })
	t.Run("accepted", func(t *testing.T) { require.Greater(t, runHistoryCases(t, "accepted.txt"), 50) })
	t.Run("readings", func(t *testing.T) { require.Greater(t, runHistoryCases(t, "readings.txt"), 50) })
}

// runHistoryCases runs the commands of a file, and returns their number.
func runHistoryCases(t *testing.T, name string) int {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "histories"))))
	t.Chdir(dir)
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	var command, output, file string
	files, commands := map[string]string{}, 0
	for line := range strings.Lines(strings.ReplaceAll(string(text), "\r\n", "\n")) {
		marker, rest, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		switch marker {
		case "", "#":
		case "file":
			file = rest
			require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o700))
		case "|":
			files[file] += rest + "\n"
			require.NoError(t, os.WriteFile(file, []byte(files[file]), 0o600))
		case "+":
			assert.Contains(t, output, rest, command)
		case "-":
			assert.NotContains(t, output, rest, command)
		default:
			args, input, _ := strings.Cut(rest, " < ")
			stdin, _ := os.ReadFile(input)
			code, out, errs := tenet(t, string(stdin), strings.Fields("history "+args)...)
			command, output = rest, out+errs
			commands++
			assert.Equal(t, marker, strconv.Itoa(code), "%s\n%s", command, output)
			require.False(t, strings.ContainsAny(output, "\x1b\u009b\u202e"), "%s\n%q", command, output)
		}
	}
	return commands
}
