package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// The mistakes in this file are warnings, because releases accept them.

// usableKeep returns the file of --keep, or "" for a temporary file if it is not a
// file in an existing directory. So a long search does not lose its result.
func usableKeep(command *cobra.Command, name string) string {
	_, err := os.Stat(filepath.Dir(name) + string(filepath.Separator))
	if info, statErr := os.Stat(name); statErr == nil && info.IsDir() {
		err = errors.New("it is a directory")
	}
	if err != nil {
		command.PrintErrf("warning: --keep %s: %v; a violation is saved to a temporary file\n", name, err)
		return ""
	}
	return name
}

// warnOfRepeats makes a flag of name=value pairs warn if a name is repeated.
func warnOfRepeats(command *cobra.Command, name string) {
	flag := command.Flags().Lookup(name)
	flag.Value = uniquePairs{flag.Value, command, name, map[string]bool{}}
}

type uniquePairs struct {
	pflag.Value
	command *cobra.Command
	flag    string
	seen    map[string]bool
}

func (u uniquePairs) Set(pairs string) error {
	for pair := range strings.SplitSeq(pairs, ",") {
		name, _, _ := strings.Cut(pair, "=")
		if u.seen[name] {
			u.command.PrintErrf("warning: --%s %s replaces an earlier value of %s\n", u.flag, pair, name)
		}
		u.seen[name] = true
	}
	return u.Value.Set(pairs)
}
