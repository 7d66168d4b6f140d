package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// checkKeep returns an error unless --keep names a file in an existing directory.
// It runs first, so that a long search does not end without a place for its result.
func checkKeep(name string) error {
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		return fmt.Errorf("--keep %s is a directory: expected a file", name)
	}
	// With the separator, Stat also fails if the parent is a file.
	if _, err := os.Stat(filepath.Dir(name) + string(filepath.Separator)); err != nil {
		return fmt.Errorf("--keep %s: %w: expected a file in an existing directory", name, err)
	}
	return nil
}

// refuseRepeats makes a flag of name=value pairs fail if a name is repeated.
func refuseRepeats(command *cobra.Command, name string) {
	flag := command.Flags().Lookup(name)
	flag.Value = uniquePairs{flag.Value, map[string]bool{}}
}

type uniquePairs struct {
	pflag.Value
	seen map[string]bool
}

func (u uniquePairs) Set(pairs string) error {
	for pair := range strings.SplitSeq(pairs, ",") {
		name, _, isPair := strings.Cut(pair, "=")
		if !isPair {
			continue // the rest of a value that has a comma
		}
		if u.seen[name] {
			return fmt.Errorf("%s is set twice: expected one value", name)
		}
		u.seen[name] = true
	}
	return u.Value.Set(pairs)
}
