package main

import (
	"flag"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/protocols"
	"github.com/tenet-go/tenet/twopc/twopctest"
)

// verified has the protocols that tenet verify knows.
var verified = slices.Concat(protocols.All(), codeProofRows, []*evidence.Protocol{wholeNodes})

// explored has the protocols that can be explored: all protocols of tenet
// verify, and an example from a textbook.
var explored = append(protocols.All(), twopctest.TextbookEvidence())

func protocolNames(all []*evidence.Protocol) []string {
	var names []string
	for _, p := range all {
		names = append(names, p.Name)
	}
	return names
}

// systemFlags adds the flags that choose a system to a command. It returns a
// function that returns the flags that were set, in the order of their names.
func systemFlags(command *cobra.Command, register func(*flag.FlagSet)) (chosen func() []string) {
	own := flag.NewFlagSet("", flag.ContinueOnError)
	register(own)
	own.VisitAll(func(f *flag.Flag) { f.Usage = wrapUsage(f.Usage) })
	command.Flags().AddGoFlagSet(own)
	return func() []string {
		var words []string
		command.Flags().Visit(func(f *pflag.Flag) {
			if own.Lookup(f.Name) != nil {
				words = append(words, "--"+f.Name+"="+f.Value.String())
			}
		})
		return words
	}
}

// wrapUsage breaks a flag's description, which may list dozens of models, into
// lines that fit 100 columns next to the flag's name.
func wrapUsage(usage string) string {
	const width = 70
	if len(usage) <= width {
		return usage
	}
	at := strings.LastIndexByte(usage[:width], ' ')
	if at < 0 {
		return usage
	}
	return usage[:at] + "\n" + wrapUsage(usage[at+1:])
}
