package main

import (
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

func newConvert() *cobra.Command {
	var input inputFlags
	var to, output string
	command := &cobra.Command{
		Use:   "convert FILE...",
		Short: "Write a history in another format",
		Long: `Convert reads a history in any format and writes it in another. It is an error if the output
format cannot represent the history. In JSON, keywords become strings and sets become lists.

The formats awdit-text, plume-text and dbcop hold transactions on non-negative integers. They drop
times, and transactions of unknown outcome that no read observed. awdit-text also drops failed
transactions. A history without times cannot be converted to a format that lists invocations and
completions.`,
		Example: `  tenet history convert --to jepsen-json history.edn > history.ndjson
  tenet history convert --to jepsen-edn --output history.edn etcd_000.log
  tenet history convert --to plume-text rw-register.edn > history.txt`,
		Args:              cobra.MinimumNArgs(1),
		ValidArgsFunction: completeFiles,
		RunE: func(command *cobra.Command, args []string) error {
			target, err := format.Parse(to)
			if err != nil {
				return fmt.Errorf("--to: %w", err)
			}
			h, info, err := input.read(command.Context(), command, args)
			if err != nil {
				return input.withDraft(command.Context(), command, args, "", err)
			}
			printNotes(command, info.Notes)
			if info.Format == format.AwditText {
				if err := nothingUnwritten(h, target); err != nil {
					return err
				}
			}
			return writeHistory(command, h, target, output)
		},
	}
	input.register(command)
	command.Flags().StringVar(&to, "to", string(format.JepsenJSON), "output format")
	command.Flags().StringVarP(&output, "output", "o", "-", "file to write; - is standard output")
	return command
}

// printNotes prints notes about the input to standard error.
func printNotes(command *cobra.Command, notes string) {
	for _, note := range notesOf(notes) {
		fmt.Fprintf(command.ErrOrStderr(), "note: %s\n", note)
	}
}

// nothingUnwritten returns an error if a transaction read 0 and no transaction
// wrote it. AWDIT's text has no initial values, but in the formats that it can
// be converted to, 0 would be the initial value.
func nothingUnwritten(h *history.History, target format.Format) error {
	decoded, err := txn.Decode(h, txn.Options{})
	if err != nil {
		return err
	}
	for i := range decoded.Versions {
		if v := &decoded.Versions[i]; v.Txn == txn.Nobody && v.Value == history.Int(0) {
			return fmt.Errorf("%s: key %s is read as 0, which no transaction wrote; %s would hide this anomaly, because it treats 0 as the initial value",
				h.Name, decoded.Keys[v.Key], target)
		}
	}
	return nil
}

// writeHistory writes a history to a file, or to standard output if the path is -.
func writeHistory(command *cobra.Command, h *history.History, f format.Format, path string) error {
	if path == "-" {
		return format.Write(dataOut(command), f, h)
	}
	// The format may not be able to represent the history. That must not destroy the
	// file, which can be the input.
	if _, err := os.Stat(path); err == nil {
		if err := format.Write(io.Discard, f, h); err != nil {
			return err
		}
	}
	return createFile(path, func(w io.Writer) error { return format.Write(w, f, h) })
}

// createFile writes a file. If that fails, it removes the file.
func createFile(path string, write func(io.Writer) error) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	err = write(file)
	if closed := file.Close(); err == nil {
		err = closed
	}
	if err != nil {
		if removed := os.Remove(path); removed != nil {
			return fmt.Errorf("%w (and %s is incomplete: %w)", err, path, removed)
		}
	}
	return err
}
