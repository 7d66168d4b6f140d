package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
)

// lockQuery has the flags of tenet lock who.
type lockQuery struct {
	connection
	servers []string
	asJSON  bool
}

func newLockWho() *cobra.Command {
	q := &lockQuery{}
	command := &cobra.Command{
		Use:   "who NAME",
		Short: "Show who holds a lock",
		Long: `Who prints the holders of a lock, semaphore or election with their fencing tokens and notes, and
the number of waiting requests. A holder sets its note with tenet lock run --note.

Exit codes: 0 whether the lock is held or free, 125 servers unreachable, 2 usage error.`,
		Example: `  tenet lock who backup
  tenet lock who backup --json --servers 10.0.0.1:7400,10.0.0.2:7400,10.0.0.3:7400`,
		Args: cobra.ExactArgs(1),
		RunE: q.run,
	}
	q.register(command)
	flags := command.Flags()
	flags.StringSliceVar(&q.servers, "servers", []string{defaultLockServer}, "`addresses` of some of the servers")
	flags.BoolVar(&q.asJSON, "json", false, "print JSON")
	return command
}

func (q *lockQuery) run(command *cobra.Command, args []string) error {
	name := args[0]
	if err := lock.CheckName(name); err != nil {
		return err
	}
	holding, err := q.fetch(command.Context(), name)
	if err != nil {
		command.PrintErrf("tenet: no lock service responds at --servers %s: %v\n", strings.Join(q.servers, ","), err)
		return exitCode(exitLockFailed)
	}
	if q.asJSON {
		return json.NewEncoder(command.OutOrStdout()).Encode(reportHolding(name, holding))
	}
	_, err = io.WriteString(command.OutOrStdout(), describeHolding(name, holding))
	return err
}

func (q *lockQuery) fetch(ctx context.Context, name string) (lock.Holding, error) {
	ctx, cancel := context.WithTimeout(ctx, lockServerTimeout)
	defer cancel()
	conn := replicated.NewClient(q.servers, q.client())
	defer conn.Close() //nolint:errcheck // it cannot fail
	locks, err := client.New(conn, client.Config{})
	if err != nil {
		return lock.Holding{}, err
	}
	return locks.Who(ctx, name)
}

// describeHolding quotes the notes, because any client can choose them.
func describeHolding(name string, h lock.Holding) string {
	if len(h.Holders) == 0 {
		return fmt.Sprintf("%q is free\n", name)
	}
	text := fmt.Sprintf("%q is held, with %d waiting\n", name, h.Waiting)
	for _, holder := range h.Holders {
		text += fmt.Sprintf("  token %d, permit %d, note %q\n", holder.Grant.Token, holder.Grant.Permit, holder.Note)
	}
	return text
}

// holdingReport is the output of tenet lock who --json.
type holdingReport struct {
	Name    string         `json:"name"`
	Holders []holderReport `json:"holders"`
	Waiting uint64         `json:"waiting"`
}

type holderReport struct {
	// Token is a string, because many JSON parsers round large numbers.
	Token  string `json:"token"`
	Permit uint64 `json:"permit"`
	Note   string `json:"note"`
}

func reportHolding(name string, h lock.Holding) holdingReport {
	report := holdingReport{Name: name, Holders: []holderReport{}, Waiting: h.Waiting}
	for _, holder := range h.Holders {
		report.Holders = append(report.Holders, holderReport{holder.Grant.Token.String(), holder.Grant.Permit, holder.Note})
	}
	return report
}
