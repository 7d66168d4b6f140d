package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/twopc/coordinator"
)

const maxInDoubtBytes = 64 << 20

func newInDoubt() *cobra.Command {
	command := &cobra.Command{
		Use:   "indoubt",
		Short: "List and resolve in-doubt transactions across databases",
		Long: `These commands query the URL at which an application serves the Handler of its sqltx.Manager or
coordinator.Coordinator. See docs/build/transactions.md.`,
	}
	timeout := command.PersistentFlags().Duration("timeout", time.Minute, "time limit")
	command.AddCommand(newInDoubtList(timeout), newInDoubtResolve(timeout))
	return command
}

func newInDoubtList(timeout *time.Duration) *cobra.Command {
	var asJSON bool
	command := &cobra.Command{
		Use:   "list URL",
		Short: "List the transactions that have prepared branches",
		Long: `List prints each unfinished transaction with its state, the reason and its prepared branches. That
includes transactions in progress. Only the states unvouched and damaged need an operator.

If a database is down, the list is incomplete, and the exit code is 2.`,
		Example: `  tenet indoubt list http://localhost:8080/transactions`,
		Args:    cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			status, body, err := callCoordinator(command.Context(), *timeout, http.MethodGet, args[0], nil)
			if err != nil {
				return err
			}
			var list inDoubtList
			if json.Unmarshal(body, &list) != nil || list.Transactions == nil && list.Error == "" {
				return fmt.Errorf("no list of transactions in the response (status %d): use the URL of the coordinator's Handler", status)
			}
			if asJSON {
				fmt.Fprintf(command.OutOrStdout(), "%s", body)
			} else {
				list.print(command.OutOrStdout())
			}
			if list.Error != "" {
				return errors.New(list.Error)
			}
			return nil
		},
	}
	command.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return command
}

type inDoubtList struct {
	Transactions []coordinator.Transaction `json:"transactions"`
	Error        string                    `json:"error"`
}

func (l inDoubtList) print(out io.Writer) {
	if len(l.Transactions) == 0 && l.Error == "" {
		fmt.Fprintln(out, "no transaction is in doubt")
	}
	for _, t := range l.Transactions {
		fmt.Fprintf(out, "%s  %s\n  %s\n", t.ID, t.State, t.Reason)
		for _, branch := range slices.Sorted(maps.Keys(t.Branches)) {
			fmt.Fprintf(out, "  prepared in %s: %s\n", t.Branches[branch], branch)
		}
	}
}

func newInDoubtResolve(timeout *time.Duration) *cobra.Command {
	return &cobra.Command{
		Use:   "resolve URL ID commit|abort",
		Short: "Decide a transaction whose outcome the log does not have",
		Long: `Resolve logs a decision, and applies it to the prepared branches. It refuses to contradict the log.
The wrong decision breaks atomicity: follow the advice of tenet indoubt list.`,
		Example: `  tenet indoubt resolve http://localhost:8080/transactions "$id" commit`,
		Args:    cobra.ExactArgs(3),
		RunE: func(command *cobra.Command, args []string) error {
			form := url.Values{"id": {args[1]}, "outcome": {args[2]}}
			status, body, err := callCoordinator(command.Context(), *timeout, http.MethodPost, args[0], form)
			if err != nil {
				return err
			}
			if status != http.StatusNoContent {
				return fmt.Errorf("%.1000s (status %d)", strings.TrimSpace(string(body)), status)
			}
			fmt.Fprintf(command.OutOrStdout(), "resolved %s: %s\n", args[1], args[2])
			return nil
		},
	}
}

func callCoordinator(ctx context.Context, timeout time.Duration, method, address string, form url.Values) (status int, body []byte, err error) {
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	request, err := http.NewRequestWithContext(ctx, method, address, strings.NewReader(form.Encode()))
	if err != nil {
		return 0, nil, err
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := (&http.Client{Timeout: timeout}).Do(request)
	if err != nil {
		return 0, nil, err
	}
	body, err = io.ReadAll(http.MaxBytesReader(nil, response.Body, maxInDoubtBytes))
	return response.StatusCode, body, errors.Join(err, response.Body.Close())
}
