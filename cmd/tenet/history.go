package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/model"
	"github.com/tenet-go/tenet/linearizability/transaction"
	"github.com/tenet-go/tenet/linearizability/transaction/causal"
	"github.com/tenet-go/tenet/linearizability/workload"
)

func newHistory() *cobra.Command {
	command := &cobra.Command{
		Use:   "history",
		Args:  cobra.NoArgs,
		RunE:  func(command *cobra.Command, _ []string) error { return command.Help() },
		Short: "Check, convert, generate, shrink and visualize histories",
		Long: `A history records the calls of a system's clients: when each call started, when and how it ended,
and its argument and result. FILE may be - for standard input, a gzip file, the directory of a Jepsen
or Maelstrom run, or the report directory of an etcd robustness test.

` + formatsHelp() + "\n" + modelsHelp(),
	}
	command.AddCommand(newCheck(), newConvert(), newGenerate(), newShrink(), newVisualize())
	return command
}

func formatsHelp() string {
	var b strings.Builder
	b.WriteString("Formats (detected, or set with --format):\n")
	for _, f := range format.Formats() {
		fmt.Fprintf(&b, "  %-13s %s\n", f, f.Describe())
	}
	return b.String()
}

func modelsHelp() string {
	var b strings.Builder
	b.WriteString("Object models (--model), for linearizability and sequential consistency:\n")
	for _, m := range model.Catalog() {
		fmt.Fprintf(&b, "  %-15s %s\n", m.Name, m.Summary)
		for _, o := range m.Operations {
			fmt.Fprintf(&b, "  %15s   %s\n", "", o)
		}
	}
	b.WriteString("\nTransaction models (--model), for isolation levels (--consistency):\n")
	for _, m := range transaction.Models() {
		fmt.Fprintf(&b, "  %-15s %s\n", m, m.Summary())
		fmt.Fprintf(&b, "  %15s   levels: %s\n", "", strings.Join(m.LevelNames(), ", "))
	}
	fmt.Fprintf(&b, "\nCausal consistency and session guarantees (--consistency) for the models %s:\n  %s\n  Use + to combine monotonic-reads with other session guarantees.\n",
		strings.Join(causalModels, " and "), strings.Join(causal.Names(), ", "))
	b.WriteString("\nWorkload checks of Jepsen and Maelstrom (--model):\n")
	for _, name := range workload.Names() {
		check, err := workload.New(name)
		if err != nil {
			continue
		}
		fmt.Fprintf(&b, "  %-15s %s\n", name, check.Description())
	}
	b.WriteString("\nMaelstrom's lin-kv, txn-list-append and txn-rw-register are aliases of cas-register, list-append and rw-register.\n")
	return b.String()
}

// objectNames returns the names of the models of objects and of the workload
// checks. Their violations are parts of the history.
func objectNames() []string { return append(model.Names(), workload.Names()...) }

// checkNames returns the models that tenet history check accepts.
func checkNames() []string { return append(objectNames(), transaction.ModelNames()...) }
