package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/remote"
)

// maxValue is more than any server takes.
const maxValue = 32 << 20

// spanned adds the flag --prefix, and returns what makes a span of a key.
func spanned(command *cobra.Command) func(key string) kv.Span {
	prefix := command.Flags().Bool("prefix", false, "treat KEY as a prefix")
	return func(key string) kv.Span {
		if *prefix {
			return kv.Prefix(key)
		}
		return kv.Span{Key: key}
	}
}

// field quotes a text if it has what would break a line of fields with tabs
// between them.
func field(s string) string {
	if strings.HasPrefix(s, `"`) || strings.ContainsFunc(s, func(r rune) bool { return !strconv.IsPrint(r) || r == '\uFFFD' }) {
		return strconv.Quote(s)
	}
	return s
}

func newGet() *cobra.Command {
	command := &cobra.Command{Use: "get KEY", Short: "Print the value of a key, or list the keys with a prefix", Args: cobra.ExactArgs(1)}
	span, get := spanned(command), kv.Op{Kind: kv.KindGet}
	command.Flags().Uint64Var(&get.Revision, "revision", 0, "read at this `revision`")
	command.Flags().Uint64Var(&get.Limit, "limit", 0, "print at most this `number` of keys")
	long := command.Flags().BoolP("long", "l", false, "also print the revision and key for a single key")
	return connected(command, func(ctx context.Context, conn *clientv3.Client, args []string) error {
		get.Span = span(args[0])
		a, err := remote.New(conn).Get(ctx, get, 0)
		if err != nil {
			return err
		}
		if get.End == "" && a.Results[0].Count == 0 {
			return fmt.Errorf("%q: %w", get.Key, kv.ErrNotFound)
		}
		for _, p := range a.Results[0].Pairs {
			line := p.Value
			if get.End != "" || *long {
				line = fmt.Sprintf("%d\t%s\t%s", p.ModRevision, field(p.Key), field(p.Value))
			}
			if _, err := fmt.Fprintln(command.OutOrStdout(), line); err != nil {
				return err
			}
		}
		return nil
	})
}

func newPut() *cobra.Command {
	command := &cobra.Command{Use: "put KEY [VALUE]", Short: "Set a key to VALUE, or to standard input", Args: cobra.RangeArgs(1, 2)}
	revision := command.Flags().Uint64("if-revision", 0, "write only if the key was last modified at this `revision` (0: only if it does not exist)")
	var value []byte
	command.PreRunE = func(_ *cobra.Command, args []string) (err error) {
		if len(args) == 2 {
			value = []byte(args[1])
		} else if value, err = io.ReadAll(io.LimitReader(command.InOrStdin(), maxValue)); len(value) == maxValue {
			return fmt.Errorf("the value has %d bytes or more, expected fewer", maxValue)
		}
		return err
	}
	return connected(command, func(ctx context.Context, conn *clientv3.Client, args []string) error {
		t := kv.Txn{Then: []kv.Op{kv.Put(args[0], string(value))}}
		if command.Flags().Changed("if-revision") {
			t.If = []kv.Condition{kv.Unchanged(args[0], *revision)}
		}
		a, err := remote.New(conn).Txn(ctx, t)
		if err != nil {
			return err
		}
		if a.Outcome == kv.Otherwise {
			return fmt.Errorf("%q: %w", args[0], kv.ErrChanged)
		}
		fmt.Fprintf(command.OutOrStdout(), "revision %d\n", a.Revision)
		return nil
	})
}

func newDel() *cobra.Command {
	command := &cobra.Command{Use: "del KEY", Short: "Delete a key, or all keys with a prefix", Args: cobra.ExactArgs(1)}
	span := spanned(command)
	return connected(command, func(ctx context.Context, conn *clientv3.Client, args []string) error {
		a, err := remote.New(conn).Txn(ctx, kv.Txn{Then: []kv.Op{kv.Delete(span(args[0]))}})
		if err == nil {
			fmt.Fprintf(command.OutOrStdout(), "%d deleted, revision %d\n", a.Results[0].Count, a.Revision)
		}
		return err
	})
}

func newWatch() *cobra.Command {
	command := &cobra.Command{Use: "watch KEY", Short: "Print changes until Ctrl-C: revision, put or del, key, value", Args: cobra.ExactArgs(1)}
	span := spanned(command)
	from := command.Flags().Uint64("from", 0, "start at this `revision` instead of the next one")
	return connected(command, func(_ context.Context, conn *clientv3.Client, args []string) error {
		for change, err := range remote.New(conn).Watch(command.Context(), span(args[0]), *from) {
			if err != nil && command.Context().Err() == nil {
				return err
			}
			for _, p := range change.Pairs {
				line := "del\t" + field(p.Key)
				if p.Version > 0 {
					line = "put\t" + field(p.Key) + "\t" + field(p.Value)
				}
				if _, err := fmt.Fprintf(command.OutOrStdout(), "%d\t%s\n", change.Revision, line); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

func newCompact() *cobra.Command {
	command := &cobra.Command{Use: "compact REVISION", Short: "Discard the history before a revision", Args: cobra.ExactArgs(1)}
	return connected(command, func(ctx context.Context, conn *clientv3.Client, args []string) error {
		revision, err := strconv.ParseUint(args[0], 10, 63)
		if err != nil {
			return fmt.Errorf("the revision is %q, expected a number", args[0])
		}
		_, err = conn.Compact(ctx, int64(revision))
		return err
	})
}

func newStatus() *cobra.Command {
	command := &cobra.Command{Use: "status", Short: "Print the status of each endpoint", Args: cobra.NoArgs}
	return connected(command, func(ctx context.Context, conn *clientv3.Client, _ []string) error {
		lines, errs := make([]string, len(conn.Endpoints())), make([]error, len(conn.Endpoints()))
		var asking sync.WaitGroup
		for i, endpoint := range conn.Endpoints() {
			asking.Go(func() {
				s, err := conn.Status(ctx, endpoint)
				if err != nil {
					errs[i] = fmt.Errorf("%s: %w", endpoint, err)
					return
				}
				state := fmt.Sprintf("node %d leads", s.Leader)
				if len(s.Errors) > 0 {
					state = strings.Join(s.Errors, ", ")
				}
				lines[i] = fmt.Sprintf("%s: node %d, revision %d, %d of %d MiB, %s\n", endpoint, s.Header.GetMemberId(), s.Header.GetRevision(), s.DbSizeInUse>>20, s.DbSizeQuota>>20, state)
			})
		}
		asking.Wait()
		fmt.Fprint(command.OutOrStdout(), strings.Join(lines, ""))
		return errors.Join(errs...)
	})
}
