package main

import (
	"github.com/spf13/cobra"
)

func newVisualize() *cobra.Command {
	f := &checkFlags{}
	command := &cobra.Command{
		Use:   "visualize FILE...",
		Short: "Draw a history and its verdict as an HTML page",
		Long: `Visualize checks a history and writes an HTML page, whatever the verdict. The page shows the failing
operations of a violation, or the order that explains a valid history. It is one file and works
offline.

The exit codes are the same as for check.`,
		Example:           `  tenet history visualize --model cas-register --output history.html history.edn`,
		Args:              cobra.MinimumNArgs(1),
		ValidArgsFunction: completeFiles,
		RunE:              f.run,
	}
	f.input.register(command)
	f.model.register(command, objectNames())
	f.limits.register(command)
	f.workload.register(command)
	command.Flags().BoolVar(&f.json, "json", false, "print the verdict as one JSON object")
	command.Flags().StringVarP(&f.page, "output", "o", "history.html", "file for the page")
	return command
}
