package main

import (
	"io"
	"os"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/tenet-go/tenet/internal/terminal"
)

// asTerminal returns the terminal that w writes to, or nil.
func asTerminal(w io.Writer) *os.File {
	if f, ok := terminal.Raw(w).(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		return f
	}
	return nil
}

// dataOut returns standard output for data that another program reads. Control
// characters are escaped only on a terminal.
func dataOut(command *cobra.Command) io.Writer {
	if out := command.OutOrStdout(); asTerminal(out) != nil {
		return out
	}
	return terminal.Raw(command.OutOrStdout())
}

// warn prints a warning to standard error.
func warn(command *cobra.Command, format string, args ...any) {
	command.PrintErrf("tenet: warning: "+format+"\n", args...)
}
