// Command node is a node of the kv service for TestRollingUpgrade. It must use
// only the API of commit 20c9781. It exits when its standard input is closed.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"io"
	"log"
	"log/slog"
	"net/http"
	"os"
	"reflect"
	"runtime"
	"sync/atomic"

	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/replicated"
)

// service counts the snapshots that it restores.
type service struct {
	*client.Service
	restored atomic.Int64
}

func (s *service) Restore(r io.Reader) error {
	defer s.restored.Add(1)
	return s.Service.Restore(r)
}

func main() {
	config := replicated.Flags(flag.CommandLine)
	listen := flag.String("http", "", "the `address` for the test")
	flag.Parse()
	config.Logger, config.SnapshotBytes, config.SegmentBytes = slog.Default(), 1<<20, 4<<20
	ctx, stop := context.WithCancel(context.Background())
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		stop()
	}()

	s := &service{Service: client.NewService()}
	node, err := replicated.Start(ctx, s, *config)
	if err != nil {
		log.Fatal(err)
	}
	remote, err := replicated.Dial(ctx, []string{config.Peers[config.ID]}, replicated.ClientConfig{})
	if err != nil {
		log.Fatal(err)
	}
	for path, l := range map[string]client.Log{"/local": s.At(node), "/remote": remote} {
		handle(path+"/do", l.Do)
		handle(path+"/query", l.Query)
	}
	handle("/info", func(context.Context, string) (string, error) {
		start := reflect.ValueOf(replicated.Start).Pointer()
		source, _ := runtime.FuncForPC(start).FileLine(start)
		info, err := json.Marshal(map[string]any{"Source": source, "Restored": s.restored.Load()})
		return string(info), err
	})
	go func() { log.Fatal(http.ListenAndServe(*listen, nil)) }()
	if err := node.Wait(ctx); err != nil {
		log.Fatal(err)
	}
}

func handle(path string, f func(context.Context, string) (string, error)) {
	http.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) {
		var result string
		body, err := io.ReadAll(r.Body)
		if err == nil {
			result, err = f(r.Context(), string(body))
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		_, _ = io.WriteString(w, result)
	})
}
