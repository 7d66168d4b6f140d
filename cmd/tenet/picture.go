package main

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/internal/check/rundiagram"
)

// pictureFile is the flag --page of the commands that draw a run.
type pictureFile string

func (p *pictureFile) register(command *cobra.Command, what string) {
	command.Flags().StringVar((*string)(p), "page", "", "draw "+what+" as an HTML page in this `file`")
}

// write writes the diagram that draw returns, if the flag asks for a page. draw
// returns nil if there is nothing to draw. write prints its own error, and
// callers return it only if they have no other, so that it hides no verdict.
func (p pictureFile) write(command *cobra.Command, draw func() *diagram.Diagram) error {
	if p == "" || p == "none" { // as for histories
		return nil
	}
	d := draw()
	if d == nil {
		fmt.Fprintf(command.ErrOrStderr(), "tenet: %s was not written: there is no counterexample to draw\n", p)
		return nil
	}
	err := p.checkReplaceable()
	if err == nil {
		err = d.WriteFile(string(p))
	}
	if err != nil {
		fmt.Fprintf(command.ErrOrStderr(), "tenet: --page: %v\n", err)
		return exitCode(exitUsage)
	}
	fmt.Fprintf(command.ErrOrStderr(), "page: %s\n", p)
	return nil
}

// checkReplaceable protects the first input of "--page rec/*.ndjson".
func (p pictureFile) checkReplaceable() error {
	name := string(p)
	if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() && info.Size() > 0 && filepath.Ext(name) != ".html" {
		return fmt.Errorf("%s exists and is not replaced: expected a new file, or a name that ends in .html", name)
	}
	return nil
}

// writeViolation is write for a violation of the explorer, which may be nil.
func (p pictureFile) writeViolation(command *cobra.Command, system *explore.System, v *explore.Violation, replay string) error {
	return p.write(command, func() *diagram.Diagram {
		if v == nil {
			return nil
		}
		d := rundiagram.OfViolation(system, v)
		d.Command = replay
		return d
	})
}
