package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/tlc"
	"github.com/tenet-go/tenet/tla/value"
)

func newSpecWorker() *cobra.Command {
	var o tlc.Options
	var memory string
	command := &cobra.Command{
		Use:   "worker HOST:PORT",
		Args:  cobra.ExactArgs(1),
		Short: "Run a worker for TLC's distributed mode",
		Long: `Worker computes states for a server started with tenet spec check --engine tlc --serve HOST:PORT.
It gets the model from the server, and exits when the check has finished. It needs Java.

The server and the workers use Java RMI on all interfaces, without authentication or encryption.
Run them only on a trusted network.`,
		Example: "  tenet spec worker --memory 32GiB 10.0.0.1:10997",
		RunE: func(command *cobra.Command, args []string) (err error) {
			if o.Memory, err = parseBytes(memory); err != nil {
				return fmt.Errorf("--memory %q: expected a size such as 500MB or 8GiB", memory)
			} else if o.Workers < 0 || o.Workers > check.MaxWorkers {
				return fmt.Errorf("--workers %d: expected 0 to %d", o.Workers, check.MaxWorkers)
			}
			checker, err := tlc.Find(command.Context())
			if err != nil {
				return err
			}
			o.Out = command.ErrOrStderr()
			return checker.Work(command.Context(), args[0], o)
		},
	}
	command.Flags().IntVar(&o.Workers, "workers", 0, "number of threads (default: one per processor)")
	command.Flags().StringVar(&memory, "memory", "0", "size of the Java heap, such as 8GiB (0: Java's default)")
	return command
}

var printedState = regexp.MustCompile(`(?m)^(?:State \d+: <.*|.*the initial state:)\n((?:.+\n?)+)`)

// diagnose returns the violation that the last states of a distributed run show,
// or nil. TLC 2.18 prints these states without naming the property, so the Go
// engine evaluates the properties on them.
// If it finds no violation, the command exits with 255.
func (f *specCheckFlags) diagnose(config, output string) *tlc.Violation {
	m, err := tla.Load(disk{}, filepath.ToSlash(config), tla.IgnoreJava(),
		tla.WithLibrary(f.beside(config)...), tla.WithModule(filepath.ToSlash(f.rootModule(config))))
	if err != nil {
		return nil
	}
	p, e, text := m.Program, m.Program.Evaluator(eval.Host{}), "Distributed TLC reports only the last states of the behavior:\n"
	var before, last eval.State
	for _, printed := range printedState.FindAllStringSubmatch(output, -1) {
		s, err := value.ParseState(printed[1])
		if err != nil || len(s.Names()) != len(p.Variables) {
			return nil
		}
		before, last, text = last, nil, text+"\n"+printed[1]
		for _, name := range p.Variables {
			last = append(last, datum.FromValue(s.Value(name)))
		}
	}
	if last == nil {
		return nil
	}
	for _, q := range p.InitialProperties {
		if holds, err := e.Holds(q, last, nil); err == nil && !holds && strings.Contains(output, "the initial state:") {
			return &tlc.Violation{Property: q.Name, Text: text, ExitCode: 13}
		}
	}
	for _, q := range slices.Concat(p.Invariants, p.StateProperties) {
		if holds, err := e.Holds(q, last, nil); err == nil && !holds {
			return &tlc.Violation{Property: q.Name, Text: text, ExitCode: 12}
		}
	}
	for i := 0; before != nil && i < len(p.StepProperties); i++ {
		if holds, err := e.Holds(p.StepProperties[i], before, last); err == nil && !holds {
			return &tlc.Violation{Property: p.StepProperties[i].Name, Text: text, ExitCode: 13}
		}
	}
	stuck := before == nil && p.CheckDeadlock && !f.noDeadlock
	if err := e.Next(last, func(int, eval.State) bool { stuck = false; return false }); err == nil && stuck {
		return &tlc.Violation{Property: "Deadlock", Text: text, ExitCode: 11}
	}
	return nil
}
