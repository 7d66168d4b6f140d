package main

// This program is a node or a client of an application that asks for shared entries. It
// must use only the API of dd5ee4ed, which ignores that request.

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"strings"

	"github.com/tenet-go/tenet/replicated"
)

var (
	version = flag.Uint64("version", 1, "the application's version")
	dial    = flag.String("dial", "", "be a client of these `addresses`")
)

// feed has a line with the log index and the text of each command.
type feed struct{ lines string }

func (*feed) ApplicationVersion() uint64   { return *version }
func (*feed) SharedEntriesVersion() uint64 { return *version }

func (f *feed) Apply(index uint64, command string) string {
	f.lines += fmt.Sprintln(index, command)
	return command
}

func (f *feed) Snapshot() io.WriterTo { return strings.NewReader(f.lines) }

func (f *feed) Restore(r io.Reader) error {
	lines, err := io.ReadAll(r)
	f.lines = string(lines)
	return err
}

// appendTo sends the words of a request as a batch, and returns those that have succeeded.
func appendTo(to replicated.BatchDoer) func(context.Context, string) (string, error) {
	return func(ctx context.Context, request string) (string, error) {
		var applied []string
		for _, r := range to.DoBatch(ctx, strings.Fields(request)) {
			if r.Err == nil {
				applied = append(applied, r.Value)
			}
		}
		return strings.Join(applied, " "), nil
	}
}

func main() {
	config := replicated.Flags(flag.CommandLine)
	flag.Parse()
	config.Logger = slog.Default()
	ctx := lifetime()
	if *dial != "" {
		client, err := replicated.Dial(ctx, strings.Split(*dial, ","), replicated.ClientConfig{})
		exitOn(err)
		handle("/append", appendTo(client))
		go serve()
		<-ctx.Done()
		return
	}

	f := new(feed)
	node, err := replicated.Start(ctx, f, *config)
	exitOn(err)
	handle("/append", appendTo(node))
	handle("/read", func(ctx context.Context, _ string) (lines string, _ error) {
		err := node.Read(ctx, func() { lines = f.lines })
		return lines, err
	})
	go serve()
	exitOn(node.Wait(ctx))
}
