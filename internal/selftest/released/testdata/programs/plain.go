package main

// This file, config.go and serve.go must use only the API of release 6.

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/replicated"
)

func init() {
	roles["plain"] = plainNode
	roles["plain-client"] = plainClient
}

// words is a state machine whose commands and state are plain strings.
type words struct{ text string }

func (w *words) Apply(_ uint64, word string) string {
	w.text += word + " "
	return fmt.Sprint(strings.Count(w.text, " "))
}

func (w *words) Query(string) string { return w.text }

func (w *words) Snapshot() io.WriterTo { return strings.NewReader(w.text) }

func (w *words) Restore(r io.Reader) error {
	text, err := io.ReadAll(r)
	w.text = string(text)
	return err
}

// A call sends a command or a query.
type call = func(context.Context, string) (string, error)

func wordList(do, query call) list {
	return list{
		add: func(ctx context.Context, word string) (int, error) {
			length, err := do(ctx, word)
			if err != nil {
				return 0, err
			}
			return strconv.Atoi(length)
		},
		all: func(ctx context.Context) ([]string, error) {
			text, err := query(ctx, "")
			return strings.Fields(text), err
		},
	}
}

func plainNode(ctx context.Context) {
	app := new(words)
	node := must(replicated.Start(ctx, app, parseNode()))
	query := func(ctx context.Context, _ string) (text string, _ error) {
		err := node.Read(ctx, func() { text = app.text })
		return text, err
	}
	handleList(wordList(node.Do, query))
	handleStatus(node)
	serve()
	exitOn(node.Wait(ctx))
}

// plainClient exits with the error of Dial if no node accepts it.
func plainClient(ctx context.Context) {
	addresses, config := parseClient()
	client := must(replicated.Dial(ctx, addresses, config))
	handleList(wordList(client.Do, client.Query))
	serve()
	<-ctx.Done()
}
