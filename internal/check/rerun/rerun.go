// Package rerun writes the command that repeats a test of the running binary.
package rerun

import (
	"os"
	"runtime/debug"
	"strings"
)

// Command returns a go test command for the tests that pattern matches. It names
// the package and the build tags: without them, go test may find no such test,
// and pass.
func Command(pattern string) string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{}
	}
	return command(info, pattern)
}

func command(info *debug.BuildInfo, pattern string) string {
	words := []string{"go test", location(info)}
	for _, setting := range info.Settings {
		if setting.Key == "-tags" {
			words = append(words, "-tags="+setting.Value)
		}
	}
	words = append(words, "-run="+quote(pattern))
	return strings.Join(words, " ")
}

// location returns the arguments that select the package. An import path is
// preferred, because it is the same in every checkout.
func location(info *debug.BuildInfo) string {
	path, isTest := strings.CutSuffix(info.Path, ".test")
	if isTest && path != "command-line-arguments" {
		return path
	}
	// go test runs a test in the directory of its package.
	dir, err := os.Getwd()
	if err != nil {
		return "."
	}
	return "-C " + quote(dir)
}

// quote makes text one word for a shell.
func quote(text string) string {
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
