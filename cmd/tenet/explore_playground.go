package main

import (
	"flag"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/explorer"
)

// servePlayground serves the explorer for a user who has set no bounds.
func servePlayground(command *cobra.Command, p *evidence.Protocol, address string) error {
	system, tours, err := playground(p)
	if err != nil {
		return err
	}
	return explorer.Serve(command.Context(), system, tours, address, command.OutOrStdout())
}

// playground returns a system to play with, and its tours. The default bounds
// are so tight that a search ends soon. A person who clicks needs crashes.
func playground(p *evidence.Protocol) (*explore.System, []*explorer.Tour, error) {
	if p.Name == "raft" {
		return raftPlayground(p)
	}
	known := flag.NewFlagSet(p.Name, flag.ContinueOnError)
	p.Flags(known)
	if known.Lookup("crashes") != nil {
		system, err := p.System("--crashes=3")
		return system, nil, err
	}
	// This protocol has only fixed models.
	for _, m := range p.Models {
		system, err := p.System("--model=" + m.Name)
		if err != nil || system.Faults.Crashes > 0 {
			return system, nil, err
		}
	}
	if len(p.Models) > 0 {
		system, err := p.System("--model=" + p.Models[0].Name)
		return system, nil, err
	}
	system, err := p.System()
	return system, nil, err
}
