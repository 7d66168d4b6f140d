// Each other file of this directory, together with this one, is a program for
// TestRollingUpgrade. It serves the test over HTTP.
package main

import (
	"context"
	"flag"
	"io"
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"
)

var listen = flag.String("http", "", "the `address` for the test")

// lifetime ends with SIGTERM, or when standard input is closed.
func lifetime() context.Context {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		stop()
	}()
	return ctx
}

func serve() { log.Fatal(http.ListenAndServe(*listen, nil)) }

func exitOn(err error) {
	if err != nil {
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
